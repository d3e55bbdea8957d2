//! The learning paths on the home page, which group the lessons by tool or topic and suggest what
//! to take next.

use yew::prelude::*;

use crate::{
    course::{self, Entry, SHELL_BASICS, drill},
    web::{
        addresses::lesson_hash,
        elements::{group, link, text_element},
        storage::SavedProgress,
    },
};

struct LearningPath {
    /// The learning path's short name for use in labels, such as "CMU" in "CMU lessons".
    name: &'static str,
    /// A description of the path's intended audience, shown below the start button.
    audience: &'static str,
    title: &'static str,
    description: &'static str,
    /// The start button's label, or `None` if learners should take another path first.
    start_label: Option<&'static str>,
    includes: fn(&Entry) -> bool,
}

/// The learning paths, in display order. The HSM retirement date in the descriptions comes from
/// `docs/reference/cloudhsm-cli.md` §14.
const PATHS: [LearningPath; 4] = [
    LearningPath {
        name: "CMU",
        audience: "For older clusters, existing runbooks, and other clouds.",
        title: "Older clusters and other clouds: CMU",
        description: "CloudHSM Management Utility (CMU) is part of Client SDK 3. SDK versions \
            3.4.4 and earlier have reached end of support, and the HSM type they use was retired \
            on March 31, 2026.",
        start_label: Some("Activate with CMU"),
        includes: |lesson| lesson.client == "sdk-3",
    },
    LearningPath {
        name: "CloudHSM CLI",
        audience: "For new clusters that use Client SDK 5.",
        title: "New clusters: Client SDK 5",
        description: "These lessons use CloudHSM CLI.",
        start_label: Some("Activate with CloudHSM CLI"),
        includes: |lesson| ["sdk-5", "both"].contains(&lesson.client) && !lesson.is_about_keys(),
    },
    LearningPath {
        name: "AWS CLI",
        audience: "Start here if you don't have a cluster yet.",
        title: "Set up a cluster from scratch",
        description: "In an empty AWS account, create a cluster, prove you own it, and set up the \
            client.",
        start_label: Some("Create a cluster"),
        includes: |lesson| lesson.client == "none",
    },
    LearningPath {
        name: "Key management",
        audience: "",
        title: "Keys",
        description: "Generate and use keys with CloudHSM CLI.",
        start_label: None,
        includes: Entry::is_about_keys,
    },
];

/// Returns `true` if `lesson` is the Windows version of the preceding lesson in the catalog.
fn is_variant(lesson: &Entry) -> bool {
    lesson.host == "windows"
}

/// Returns `true` for catalog entries that the home page lists outside the learning paths.
fn is_standalone(entry: &Entry) -> bool {
    drill::is_template(entry.id) || entry.is_repair_drill() || entry.id == SHELL_BASICS
}

fn is_in_progress(lesson: &Entry, progress: &SavedProgress) -> bool {
    let record = progress.lesson(lesson.id);
    !record.complete && !record.done.is_empty()
}

impl LearningPath {
    fn lessons(&self) -> Vec<&'static Entry> {
        course::catalog()
            .iter()
            .filter(|entry| !is_standalone(entry) && (self.includes)(entry))
            .collect()
    }

    /// Returns the lesson to suggest, or `None` if the path hasn't been started or is finished.
    ///
    /// In order of preference, this picks a lesson that's in progress, the lesson after the last
    /// completed one, or a lesson that the learner skipped.
    fn next_lesson(&self, progress: &SavedProgress) -> Option<&'static Entry> {
        let lessons = self.lessons();
        if let Some(lesson) = lessons
            .iter()
            .rfind(|lesson| is_in_progress(lesson, progress))
        {
            return Some(lesson);
        }

        // A stage is a lesson together with its variants. Completing any of them is enough.
        let stages: Vec<_> = lessons.chunk_by(|_, lesson| is_variant(lesson)).collect();
        let is_complete = |stage: &[&Entry]| {
            stage
                .iter()
                .any(|lesson| progress.lesson(lesson.id).complete)
        };
        let last_complete = stages.iter().rposition(|stage| is_complete(stage))?;
        let (before, after) = stages.split_at(last_complete);
        after
            .iter()
            .chain(before)
            .find(|stage| !is_complete(stage))
            .map(|stage| stage[0])
    }
}

/// Renders a start button for each path that's suitable for new learners. The button opens the
/// path's first lesson.
pub fn start_buttons() -> Html {
    let cards = PATHS.iter().filter_map(|path| {
        let label = path.start_label?;
        let children = vec![
            link("button primary", &lesson_hash(path.lessons()[0].id), label),
            text_element("p", "", path.audience),
        ];
        Some(group("div", "", children))
    });
    group("div", "start-buttons", cards.collect())
}

/// Renders a link to the next lesson in each path that the learner has started.
pub fn next_lessons(progress: &SavedProgress) -> Html {
    let mut links = Vec::new();
    for path in &PATHS {
        if let Some(lesson) = path.next_lesson(progress) {
            links.push(next_lesson_link(path.name, lesson, progress));
        }
    }

    let shell_basics = course::catalog()
        .iter()
        .find(|lesson| lesson.id == SHELL_BASICS && is_in_progress(lesson, progress));
    if let Some(lesson) = shell_basics {
        links.push(next_lesson_link("Shell", lesson, progress));
    }
    links.into_iter().collect()
}

fn next_lesson_link(path_name: &str, lesson: &Entry, progress: &SavedProgress) -> Html {
    let prefix = if is_in_progress(lesson, progress) {
        "Continue"
    } else {
        "Next"
    };
    let label = format!("{prefix}: {}", lesson.title);
    let children = vec![
        text_element("span", "eyebrow", &format!("{path_name} lessons")),
        link("", &lesson_hash(lesson.id), &label),
    ];
    group("p", "next-step", children)
}

/// Renders a section for each path, listing its lessons and the learner's progress in them.
pub fn lesson_lists(progress: &SavedProgress) -> Html {
    PATHS
        .iter()
        .map(|path| path_section(path, progress))
        .collect()
}

fn path_section(path: &LearningPath, progress: &SavedProgress) -> Html {
    let lessons = path.lessons();
    let next_id = path.next_lesson(progress).map(|lesson| lesson.id);
    let cards = lessons
        .iter()
        .map(|lesson| lesson_card(lesson, progress, next_id == Some(lesson.id)));

    let title = link("", &lesson_hash(lessons[0].id), path.title);
    let children = vec![
        group("h2", "", vec![title]),
        text_element("p", "help", path.description),
        html! { <ol class="lessons" role="list">{ for cards }</ol> },
    ];
    group("section", "lesson-group", children)
}

fn lesson_card(lesson: &Entry, progress: &SavedProgress, is_next: bool) -> Html {
    let record = progress.lesson(lesson.id);
    let steps_done = record.done.len().min(lesson.steps);
    let (state, status) = if record.complete {
        ("complete", "Completed".to_owned())
    } else if steps_done > 0 {
        ("next", format!("{steps_done} of {} steps", lesson.steps))
    } else if is_next {
        ("next", format!("Next (takes {} min)", lesson.minutes))
    } else {
        ("new", format!("{} min", lesson.minutes))
    };

    let title = link("", &lesson_hash(lesson.id), lesson.title);
    let mut children = vec![
        group("h3", "", vec![title]),
        text_element("span", "progress-label", &status),
    ];
    if !is_variant(lesson) {
        children.push(text_element("p", "", lesson.summary));
    }
    let variant = if is_variant(lesson) { " variant" } else { "" };
    group("li", &format!("lesson-card {state}{variant}"), children)
}

/// Renders the collapsible list of troubleshooting scenarios, each of which has one mistake to fix.
pub fn troubleshooting_list(progress: &SavedProgress) -> Html {
    let items = course::catalog()
        .iter()
        .filter(|entry| entry.is_repair_drill())
        .map(|scenario| troubleshooting_item(scenario, progress));
    let children = vec![
        text_element("summary", "", "Troubleshooting scenarios"),
        group("ul", "troubleshooting-list", items.collect()),
    ];
    group("details", "troubleshooting", children)
}

fn troubleshooting_item(scenario: &Entry, progress: &SavedProgress) -> Html {
    let is_complete = progress.lesson(scenario.id).complete;
    let status = if is_complete { " Completed" } else { "" };
    let children = vec![
        link("", &lesson_hash(scenario.id), scenario.title),
        text_element("span", "progress-label", status),
    ];
    group("li", "", children)
}
