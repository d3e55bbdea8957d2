//! Parses the URL fragment to decide which page to show.

use dojo_lab::course::{Course, Exercise, practice};
use gloo::events::EventListener;
use yew::prelude::*;

use super::{LabAddress, lesson_hash};
use crate::web::browser;

/// The URL fragment of the home page.
pub const HOME: &str = "#/";

/// The URL fragment of the Practice page.
pub const PRACTICE: &str = "#/practice";

/// The URL fragment of the default sandbox.
pub const SANDBOX: &str = "#/sandbox";

/// The URL fragment of the password worksheet.
pub(crate) const WORKSHEET: &str = "#/worksheet";

/// The URL fragment of the glossary.
pub(crate) const GLOSSARY: &str = "#/glossary";

/// The URL fragment of the learner's list of tasks and custom lessons.
pub(crate) const TASKS: &str = "#/tasks";

/// The URL fragment of the overview page for instructors.
pub(crate) const INSTRUCTORS: &str = "#/instructors";

pub(crate) const RUNBOOKS: &str = "#/runbooks";
pub(crate) const REHEARSE: &str = "#/rehearse";
pub(crate) const CHECK: &str = "#/check";
pub(crate) const REFERENCE: &str = "#/reference";

/// Returns the URL fragment of a reference entry, given a path such as `error/user-missing`.
pub(crate) fn reference_hash(path: &str) -> String {
    format!("{REFERENCE}/{path}")
}

/// Returns the URL fragment of a course's page.
pub(crate) fn course_hash(course: &Course) -> String {
    format!("#/course/{}", course.id)
}

/// Returns the URL fragment of the learner's summary for a course.
pub(crate) fn course_summary_hash(course: &Course) -> String {
    format!("#/summary/{}", course.id)
}

/// Returns the URL fragment of the runbook for the built-in lesson or course with this ID.
pub(crate) fn runbook_hash(id: &str) -> String {
    format!("#/runbook/{id}")
}

/// Returns the URL fragment of the practice lab for the runbook with this ID.
pub(crate) fn practice_hash(runbook: &str) -> String {
    lesson_hash(&practice::id(runbook))
}

/// A page of the app, parsed from the URL fragment.
#[derive(Clone, Debug, PartialEq)]
pub enum Route {
    /// The home page, which lists the courses.
    Home,
    /// A course's page, which lists its lessons.
    Course(&'static Course),
    /// The printable summary of the learner's progress in a course.
    CourseSummary(&'static Course),
    /// The page that lists the troubleshooting scenarios and drills.
    Practice,
    /// The lab page for a lesson, drill, task, exam, or sandbox.
    Lab(LabAddress),
    /// The password worksheet. The string is the cluster ID to prefill, which may be empty.
    Worksheet(String),
    /// The glossary.
    Glossary,
    /// The list of built-in runbooks.
    Runbooks,
    /// The page that runs the user's own runbook.
    Rehearse,
    /// The page that reviews a real cluster.
    Check,
    /// The runbook for a built-in lesson.
    Runbook(Exercise),
    /// The runbook for a course.
    CourseRunbook(&'static Course),
    /// The page that shows the learner's result for the lab at this address.
    Result(LabAddress),
    /// The learner's task list (`None`), or a link to a shared task. For a link, the string is the
    /// part of the URL after `task/`.
    Tasks(Option<String>),
    /// The task editor, next to the terminal of the sandbox at this address.
    TaskEditor(LabAddress),
    /// Any other instructor page.
    Instructors(InstructorPage),
    /// A URL that doesn't match any page. The string is its fragment, for the error message.
    Unknown(String),
    /// The Reference page. The string is the open entry's path, which may be empty.
    Reference(String),
    /// A user guide. The string is the ID of the section to open, such as `instructors/give-an-exam`.
    Guide(String),
}

/// A page under `#/instructors`, apart from the task editor.
#[derive(Clone, Debug, PartialEq)]
pub enum InstructorPage {
    /// The Teach page, which links to the others.
    Overview,
    /// The page that verifies a class's results. The string is the URL's query.
    Results(String),
    /// The answer key for drills. The string is the drill's ID, which may be empty.
    Answers(String),
    /// The instructor's tasks, and the presets that a new one can start from.
    NewTask,
    /// The page that tests a custom lesson.
    CustomLesson,
    /// The lesson format reference. The string is a heading's anchor, which may be empty.
    LessonFormat(String),
    /// A name that doesn't match any page.
    Unknown(String),
}

impl InstructorPage {
    fn parse(name: &str, query: &str) -> Self {
        let query = query.to_owned();
        match name {
            "results" => Self::Results(query),
            "answers" => Self::Answers(query),
            "new-task" => Self::NewTask,
            "lesson" => Self::CustomLesson,
            "reference" => Self::LessonFormat(query),
            _ => Self::Unknown(name.to_owned()),
        }
    }
}

impl Route {
    /// Parses a URL fragment, with or without the leading `#`.
    pub fn parse(hash: &str) -> Self {
        let decoded = percent_decode(hash.strip_prefix('#').unwrap_or(hash));
        // A link in an email often picks up the punctuation that follows it.
        let link = decoded.trim_end_matches(['.', ',', ';', ':', '!', ')', '>', '"', '\'']);
        let (path, query) = link.split_once('?').unwrap_or((link, ""));
        let path = path.trim_matches('/');

        let lab = match path.split_once('/') {
            None if path.is_empty() => return Self::Home,
            None if path == "practice" => return Self::Practice,
            Some(("course", id)) => match Course::find(id) {
                Some(course) => return Self::Course(course),
                None => None,
            },
            Some(("summary", id)) => match Course::find(id) {
                Some(course) => return Self::CourseSummary(course),
                None => None,
            },
            None if path == "sandbox" => LabAddress::sandbox(query),
            None if path == "worksheet" => return Self::Worksheet(query.to_owned()),
            None if path == "runbooks" => return Self::Runbooks,
            None if path == "rehearse" => return Self::Rehearse,
            None if path == "check" => return Self::Check,
            Some(("sandbox", name)) => LabAddress::cluster_copy(name),
            None if path == "glossary" => return Self::Glossary,
            None if path == "reference" => return Self::Reference(String::new()),
            Some(("reference", entry)) => match entry.strip_prefix("guide/") {
                Some(section) => return Self::Guide(section.to_owned()),
                None => return Self::Reference(entry.to_owned()),
            },
            Some(("runbook", id)) => match (Exercise::find(id), Course::find(id)) {
                (Some(exercise), _) => return Self::Runbook(exercise),
                (_, Some(course)) if course.has_runbook() => return Self::CourseRunbook(course),
                _ => None,
            },
            None if path == "tasks" => return Self::Tasks(None),
            None if path == "instructors" => return Self::Instructors(InstructorPage::Overview),
            Some(("task", link)) => return Self::Tasks(Some(format!("{link}?{query}"))),
            Some(("instructors", "task")) => match LabAddress::sandbox(query) {
                Some(sandbox) => return Self::TaskEditor(sandbox),
                None => None,
            },
            Some(("instructors", page)) => {
                return Self::Instructors(InstructorPage::parse(page, query));
            }
            Some(("lesson", id)) => LabAddress::lesson(id),
            Some(("result", id)) => {
                LabAddress::lesson(id).filter(|lab| lab.practiced_runbook().is_none())
            }
            _ => None,
        };
        let Some(lab) = lab.and_then(|lab| lab.with_query(query)) else {
            return Self::Unknown(format!("#{decoded}"));
        };

        if path.starts_with("result") {
            Self::Result(lab.with_exam(None))
        } else {
            Self::Lab(lab)
        }
    }

    /// Returns the window title, such as `Your tasks · HSM Dojo`.
    pub fn title(&self) -> String {
        let page = match self {
            Self::Home => return "HSM Dojo".to_owned(),
            Self::Course(course) => course.title,
            Self::CourseSummary(course) => &format!("Summary: {}", course.title),
            Self::Practice => "Practice",
            Self::Lab(address) => &address.title(),
            Self::Worksheet(_) => "Password worksheet",
            Self::Runbooks => "Runbooks",
            Self::Rehearse => "Rehearse a runbook",
            Self::Check => "Check a cluster",
            Self::Glossary => "Glossary",
            Self::Reference(_) | Self::Guide(_) => "Reference",
            Self::Runbook(exercise) => &format!("Runbook: {}", exercise.title()),
            Self::CourseRunbook(course) => &format!("Runbook: {}", course.title),
            Self::Result(_) => "Your result",
            Self::Tasks(_) => "Your tasks",
            Self::TaskEditor(_) => "Create a task",
            Self::Instructors(_) => "Teach",
            Self::Unknown(_) => "Page not found",
        };
        format!("{page} · HSM Dojo")
    }
}

/// Decodes percent-encoded text, or returns it unchanged if the encoding is malformed.
fn percent_decode(text: &str) -> String {
    js_sys::decode_uri_component(text).map_or_else(|_| text.to_owned(), String::from)
}

/// Returns the current route and re-renders the component whenever the route changes.
#[hook]
pub(crate) fn use_route() -> Route {
    let route = use_state_eq(|| Route::parse(&browser::hash()));
    let setter = route.setter();
    use_effect_with((), move |()| {
        let window = web_sys::window();
        let listener = window.map(|window| {
            EventListener::new(&window, "hashchange", move |_| {
                setter.set(Route::parse(&browser::hash()));
            })
        });
        move || drop(listener)
    });
    (*route).clone()
}
