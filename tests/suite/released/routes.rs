//! Lists the web app's URLs by the kind of page that they open. The router runs only in a browser,
//! so `tests/browser/addresses.rs` checks that each released URL still opens that page.

use dojo_lab::course::{self, COURSES, Entry, Exercise, drill::Level};
use dojo_machine::Flavour;
use dojo_runbook::Runbook;
use dojo_world::Preset;

use crate::support::{released::Names, runbook::all_runbooks};

/// URLs that don't depend on the catalog, after the name of their `Route` variant.
const FIXED: [(&str, &str); 25] = [
    ("Check", "#/check"),
    ("Glossary", "#/glossary"),
    ("Home", "#/"),
    ("Instructors", "#/instructors"),
    ("Instructors", "#/instructors/answers"),
    ("Instructors", "#/instructors/lesson"),
    ("Instructors", "#/instructors/new-task"),
    ("Instructors", "#/instructors/reference"),
    ("Instructors", "#/instructors/results"),
    ("Lab", "#/lesson/drill-4711"),
    ("Lab", "#/lesson/drill-easy-4711?exam=30"),
    ("Lab", "#/lesson/users?exam=30"),
    ("Lab", "#/sandbox"),
    ("Practice", "#/practice"),
    ("Reference", "#/reference"),
    ("Reference", "#/reference/error/user-missing"),
    ("Rehearse", "#/rehearse"),
    ("Result", "#/result/drill-easy-4711"),
    ("Result", "#/result/users"),
    ("Runbooks", "#/runbooks"),
    ("TaskEditor", "#/instructors/task"),
    ("TaskEditor", "#/instructors/task?preset=single&host=linux"),
    ("Tasks", "#/task/text"),
    ("Tasks", "#/tasks"),
    ("Worksheet", "#/worksheet"),
];

#[test]
fn every_id_in_a_released_url_still_exists() {
    let mut urls = Names::default();
    for (page, url) in FIXED {
        urls.add(page, [url]);
    }
    for course in &COURSES {
        urls.add("Course", [format!("#/course/{}", course.id)]);
        urls.add("CourseSummary", [format!("#/summary/{}", course.id)]);
        if course.has_runbook() {
            urls.add("CourseRunbook", [format!("#/runbook/{}", course.id)]);
        }
    }
    for lesson in course::catalog().iter().flat_map(Entry::with_unaided) {
        urls.add("Lab", [format!("#/lesson/{}", lesson.id)]);
        if Runbook::exists(lesson.id) {
            urls.add("Runbook", [format!("#/runbook/{}", lesson.id)]);
        }
    }
    for runbook in all_runbooks() {
        let id = course::practice::id(&runbook.id);
        assert!(Exercise::find_practice(&id).is_some(), "{id}");
        urls.add("Lab", [format!("#/lesson/{id}")]);
    }
    let drill = |level: Level| format!("#/lesson/drill-{}-4711", level.name());
    urls.add("Lab", Level::ALL.map(drill));
    let preset = |preset: Preset| format!("#/sandbox?preset={}", preset.id());
    urls.add("Lab", Preset::ALL.map(preset));
    let host = |host: Flavour| format!("#/sandbox?host={}", host.id());
    urls.add("Lab", Flavour::ALL.map(host));
    urls.assert_includes_release("routes.txt");
}
