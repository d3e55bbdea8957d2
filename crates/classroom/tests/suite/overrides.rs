//! Which of an instructor's saved overrides applies, including those from earlier releases.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::saved;
use dojo_classroom::results::{
    CourseReport, CourseResult, GradeOverride, LessonGrade, LessonOverride, LessonVersion,
    OverrideStore, ResultFile, StoredOverride, Submissions, grades, migrate::original_override_ids,
};
use dojo_lab::{Input, course::Course};

use crate::support::{
    learner::{DATE, Learner},
    run_job,
};

const COURSE: &str = "operate-with-cmu";

/// The first lesson in [`COURSE`].
const LESSON: &str = "activate-linux";

#[derive(Clone, Debug, Default, PartialEq)]
struct MemoryStore {
    attempts: BTreeMap<String, StoredOverride>,
    lessons: BTreeMap<String, GradeOverride>,
    originals: BTreeMap<String, StoredOverride>,
}

fn set<T: Clone>(records: &mut BTreeMap<String, T>, id: &str, value: Option<&T>) {
    match value {
        Some(value) => records.insert(id.to_owned(), value.clone()),
        None => records.remove(id),
    };
}

impl OverrideStore for MemoryStore {
    fn attempt(&self, id: &str) -> Option<StoredOverride> {
        self.attempts.get(id).cloned()
    }

    fn set_attempt(&mut self, id: &str, stored: Option<&StoredOverride>) {
        set(&mut self.attempts, id, stored);
    }

    fn lessons(&self) -> BTreeMap<String, GradeOverride> {
        self.lessons.clone()
    }

    fn set_lesson(&mut self, id: &str, grade: Option<&GradeOverride>) {
        set(&mut self.lessons, id, grade);
    }

    fn original_ids(&self) -> BTreeSet<String> {
        self.originals.keys().cloned().collect()
    }

    fn move_original(&mut self, original_id: &str, id: &str) {
        let stored = self.originals.remove(original_id).unwrap();
        self.attempts.insert(id.to_owned(), stored);
    }
}

fn grade(points: usize, reason: &str) -> GradeOverride {
    GradeOverride::parse(&points.to_string(), reason, LessonOverride::TOTAL).unwrap()
}

fn oral_exam() -> GradeOverride {
    grade(1, "Oral exam")
}

/// Returns [`oral_exam`] as releases through 0.2.0 stored it.
fn older_record() -> StoredOverride {
    saved::read(r#"{"points":1,"reason":"Oral exam"}"#).unwrap()
}

fn learner() -> Learner {
    let mut learner = Learner::start(LESSON, 1, None);
    learner.play(&["pwd"]);
    learner
}

fn open(files: &[String]) -> Submissions {
    let mut class = Submissions::default();
    for (number, text) in files.iter().enumerate() {
        let name = format!("{number}.json");
        class.append(Submissions::check_blocking(&name, text, run_job).unwrap());
    }
    class
}

/// Opens one learner's course result, which has only practice for [`LESSON`].
fn practice() -> Submissions {
    let mut file = CourseResult::new("Gus", DATE, Course::find(COURSE).unwrap());
    file.add_result(learner().result("Gus"));
    open(&[file.to_json().unwrap()])
}

fn assign_exam(class: &mut Submissions) {
    for version in LessonVersion::all(Course::find(COURSE).unwrap().lessons()[0]) {
        class.set_assigned_exam(version, true);
    }
}

fn lesson(class: &Submissions) -> LessonGrade {
    CourseReport::all(class, &grades(&class.results))[0].rows[0].lessons[0].clone()
}

fn set_lesson_override(class: &mut Submissions, points: Option<usize>, store: &mut MemoryStore) {
    let id = lesson(class).lesson_override.id;
    class.set_lesson_override(&id, points.map(|it| grade(it, "Project")), Some(store));
    class.load_overrides(store);
}

fn set_override(class: &mut Submissions, grade: Option<GradeOverride>, store: &mut MemoryStore) {
    class.set_override(0, grade, Some(store));
    class.load_overrides(store);
}

fn overrides(class: &Submissions) -> Vec<Option<GradeOverride>> {
    let results = class.results.iter();
    results.map(|it| it.grade_override.clone()).collect()
}

fn replaced(class: &Submissions, store: &MemoryStore) -> Option<GradeOverride> {
    class.replaced_override(&grades(&class.results)[0], store)
}

fn attempt_id(result: &ResultFile) -> String {
    StoredOverride::id(result, result.graded())
}

#[test]
fn a_lesson_override_wins_until_it_is_removed() {
    let mut store = MemoryStore::default();
    let mut class = practice();
    set_override(&mut class, Some(oral_exam()), &mut store);
    set_lesson_override(&mut class, Some(100), &mut store);
    assert_eq!(lesson(&class).percent, Some(100));
    let full_credit = grade(class.total_points(0), "Project");
    assert_eq!(overrides(&class), [Some(full_credit)]);

    set_lesson_override(&mut class, None, &mut store);
    assert_eq!(lesson(&class).grade_override, Some(oral_exam()));
}

#[test]
fn setting_or_removing_an_attempt_override_clears_the_lesson_override() {
    for grade in [Some(oral_exam()), None] {
        let mut store = MemoryStore::default();
        let mut class = practice();
        set_lesson_override(&mut class, Some(55), &mut store);
        set_override(&mut class, grade.clone(), &mut store);
        assert_eq!(store.lessons, BTreeMap::new());
        assert_eq!(lesson(&class).grade_override, grade);
    }
}

#[test]
fn overriding_practice_keeps_the_override_of_a_missed_exam() {
    let mut store = MemoryStore::default();
    let mut class = practice();
    assign_exam(&mut class);
    set_lesson_override(&mut class, Some(55), &mut store);
    set_override(&mut class, Some(oral_exam()), &mut store);
    assert_eq!(lesson(&class).percent, Some(55));
    assert_eq!(overrides(&class), [Some(oral_exam())]);
}

#[test]
fn overrides_apply_without_a_store() {
    let mut class = practice();
    let id = lesson(&class).lesson_override.id;
    class.set_lesson_override(&id, Some(grade(55, "Project")), None::<&mut MemoryStore>);
    assert_eq!(lesson(&class).percent, Some(55));
    class.set_override(0, Some(oral_exam()), None::<&mut MemoryStore>);
    assert_eq!(lesson(&class).grade_override, Some(oral_exam()));
}

#[test]
fn an_override_applies_to_every_file_with_the_same_attempt() {
    let mut learner = learner();
    let first = learner.result("Gus");
    let continued = learner.play(&["ls"]).result("Gus");
    let classmate = learner.result("Cy");
    let mut class = open(&[first.write(), continued.write(), classmate.write()]);
    let expected = [Some(oral_exam()), Some(oral_exam()), None];

    let mut store = MemoryStore::default();
    set_override(&mut class, Some(oral_exam()), &mut store);
    assert_eq!(overrides(&class), expected);

    // Only the second file has all of the inputs that 0.1.2 made this ID from.
    let mut ids = original_override_ids(&continued, continued.graded());
    let mut store = MemoryStore::default();
    store.originals.insert(ids.pop().unwrap(), older_record());
    class.load_overrides(&mut store);
    assert_eq!(overrides(&class), expected);
    assert_eq!(store.originals, BTreeMap::new());
}

#[test]
fn a_replaced_override_is_reported_until_the_new_attempt_is_overridden_or_cleared() {
    let mut learner = learner();
    let mut store = MemoryStore::default();
    let mut class = open(&[learner.result("Gus").write()]);
    set_override(&mut class, Some(oral_exam()), &mut store);
    assert_eq!(replaced(&class, &store), None);

    let retried = learner.send(Input::Reset).play(&["ls"]).result("Gus");
    let mut class = open(&[retried.write()]);
    class.load_overrides(&mut store);
    assert_eq!(overrides(&class), [None]);
    assert_eq!(replaced(&class, &store), Some(oral_exam()));

    for grade in [Some(grade(2, "Second try")), None] {
        let mut store = store.clone();
        let expected = Vec::from_iter(grade.as_ref().map(|_| attempt_id(&retried)));
        set_override(&mut class, grade, &mut store);
        assert_eq!(replaced(&class, &store), None);
        assert_eq!(Vec::from_iter(store.attempts.into_keys()), expected);
    }
}

#[test]
fn an_override_from_0_2_0_keeps_its_score_for_a_missed_exam_and_migrates_once() {
    let mut class = practice();
    let mut store = MemoryStore::default();
    let id = attempt_id(&class.results[0].result);
    store.attempts.insert(id, older_record());
    let original = store.clone();
    class.load_overrides(&mut store);
    assert_eq!(store, original, "no exam was missed");

    assign_exam(&mut class);
    class.load_overrides(&mut store);
    let percent = 100 / class.total_points(0);
    assert_eq!(lesson(&class).percent, Some(percent));
    let saved = Vec::from_iter(store.lessons().into_values());
    assert_eq!(saved, [grade(percent, "Oral exam")]);

    // A second migration would bring the lesson's override back.
    set_lesson_override(&mut class, None, &mut store);
    assert_eq!(lesson(&class).percent, Some(0));
    assert_eq!(overrides(&class), [Some(oral_exam())]);
}

#[test]
fn an_override_from_0_2_0_does_not_replace_a_lesson_override() {
    let mut class = practice();
    let mut store = MemoryStore::default();
    assign_exam(&mut class);
    let id = attempt_id(&class.results[0].result);
    store.attempts.insert(id, older_record());
    set_lesson_override(&mut class, Some(55), &mut store);
    assert_eq!(lesson(&class).percent, Some(55));
}
