//! The paths through the lessons, one for each tool, one from an empty account and one for keys: where each begins,
//! what comes next, and its lessons in order.

use yew::prelude::*;

use crate::{
    course,
    course::{Entry, SHELL_BASICS, drill},
    web::{
        addresses::lesson_hash,
        elements::{group, link, text_element},
        storage::ProgressBook,
    },
};

/// The lessons for one tool.
struct Path {
    /// Name of the tool.
    tool: &'static str,
    /// Who needs it.
    for_whom: &'static str,
    /// What those learners have.
    title: &'static str,
    /// What the tool is.
    about: &'static str,
    /// The words of the button that begins it; empty for a path that follows the others.
    begin: &'static str,
    /// Whether a lesson belongs to it.
    has: fn(&Entry) -> bool,
}

/// `docs/reference/cloudhsm-cli.md` 14 has the dates.
const PATHS: [Path; 4] = [
    Path {
        tool: "CMU",
        for_whom: "For older clusters, existing runbooks, and other clouds.",
        title: "Older clusters and other clouds: CMU",
        about: "CloudHSM Management Utility (CMU) is part of Client SDK 3. SDK versions 3.4.4 and earlier have \
            reached end of support, and the HSM type they use was retired on March 31, 2026.",
        begin: "Activate with CMU",
        has: |lesson| lesson.client == "sdk-3",
    },
    Path {
        tool: "CloudHSM CLI",
        for_whom: "For new clusters that use Client SDK 5.",
        title: "New clusters: Client SDK 5",
        about: "These lessons use CloudHSM CLI.",
        begin: "Activate with CloudHSM CLI",
        has: |lesson| ["sdk-5", "both"].contains(&lesson.client) && !lesson.is_about_keys(),
    },
    Path {
        tool: "AWS CLI",
        for_whom: "Start here if you don't have a cluster yet.",
        title: "Set up a cluster from scratch",
        about: "In an empty AWS account, create a cluster, prove you own it, and set up the client.",
        begin: "Create a cluster",
        has: |lesson| lesson.client == "none",
    },
    Path {
        tool: "Key management",
        for_whom: "",
        title: "Keys",
        about: "Generate and use keys with CloudHSM CLI.",
        begin: "",
        has: Entry::is_about_keys,
    },
];

/// Returns true for a lesson that can be taken in place of the one before it.
fn is_variant(lesson: &Entry) -> bool {
    lesson.host == "windows"
}

impl Path {
    fn lessons(&self) -> Vec<&'static Entry> {
        let is_apart = |entry: &Entry| {
            drill::is_template(entry.id) || entry.is_repair() || entry.id == SHELL_BASICS
        };
        let is_its = |entry: &&Entry| !is_apart(entry) && (self.has)(entry);
        course::catalogue().iter().filter(is_its).collect()
    }

    /// Returns the lesson to take next: one that is begun, or the first after the last complete one, or one that was
    /// left out. `None` before the path is begun, and at its end.
    fn next(&self, book: &ProgressBook) -> Option<&'static Entry> {
        let lessons = self.lessons();
        let stages: Vec<_> = lessons.chunk_by(|_, lesson| is_variant(lesson)).collect();
        let is_complete =
            |stage: &[&Entry]| stage.iter().any(|lesson| book.lesson(lesson.id).complete);
        lessons
            .iter()
            .copied()
            .rfind(|lesson| is_begun(lesson, book))
            .or_else(|| {
                let (before, after) =
                    stages.split_at(stages.iter().rposition(|stage| is_complete(stage))?);
                after
                    .iter()
                    .chain(before)
                    .find(|stage| !is_complete(stage))
                    .map(|stage| stage[0])
            })
    }
}

fn is_begun(lesson: &Entry, book: &ProgressBook) -> bool {
    let record = book.lesson(lesson.id);
    !record.complete && !record.done.is_empty()
}

/// Returns the beginnings of the paths, as choices of equal rank.
pub fn beginnings() -> Html {
    let choice = |path: &Path| {
        let start = link(
            "button primary",
            &lesson_hash(path.lessons()[0].id),
            path.begin,
        );
        group("div", "", vec![start, text_element("p", "", path.for_whom)])
    };
    group(
        "div",
        "begin",
        PATHS
            .iter()
            .filter(|path| !path.begin.is_empty())
            .map(choice)
            .collect(),
    )
}

/// Returns what comes next with each tool that the learner has begun with; nothing at the first visit.
pub fn next_steps(book: &ProgressBook) -> Html {
    let shell = course::catalogue()
        .iter()
        .find(|lesson| lesson.id == SHELL_BASICS && is_begun(lesson, book));
    let all = PATHS
        .iter()
        .map(|path| (path.tool, path.next(book)))
        .chain([("Shell", shell)]);
    let step = |(tool, lesson): (&str, Option<&Entry>)| {
        let lesson = lesson?;
        let word = if is_begun(lesson, book) {
            "Continue"
        } else {
            "Next"
        };
        let go = link(
            "",
            &lesson_hash(lesson.id),
            &format!("{word}: {}", lesson.title),
        );
        Some(group(
            "p",
            "next-step",
            vec![
                text_element("span", "eyebrow", &format!("{tool} lessons")),
                go,
            ],
        ))
    };
    all.filter_map(step).collect()
}

/// Returns the lessons of all paths.
pub fn lists(book: &ProgressBook) -> Html {
    let section = |path: &Path| {
        let next = path.next(book).map(|next| next.id);
        let rows = path
            .lessons()
            .into_iter()
            .map(|lesson| row(lesson, book, next == Some(lesson.id)));
        let list = html! { <ol class="lessons" role="list">{ for rows }</ol> };
        let title = link("", &lesson_hash(path.lessons()[0].id), path.title);
        let parts = vec![
            group("h2", "", vec![title]),
            text_element("p", "help", path.about),
            list,
        ];
        group("section", "lesson-group", parts)
    };
    PATHS.iter().map(section).collect()
}

/// Returns the drills that are one mistake each.
pub fn repairs(book: &ProgressBook) -> Html {
    let item = |drill: &Entry| {
        let said = text_element(
            "span",
            "progress-word",
            if book.lesson(drill.id).complete {
                " Completed"
            } else {
                ""
            },
        );
        group(
            "li",
            "",
            vec![link("", &lesson_hash(drill.id), drill.title), said],
        )
    };
    let drills = group(
        "ul",
        "road-drills",
        course::catalogue()
            .iter()
            .filter(|entry| entry.is_repair())
            .map(item)
            .collect(),
    );
    group(
        "details",
        "mistakes",
        vec![
            text_element("summary", "", "Troubleshooting scenarios"),
            drills,
        ],
    )
}

fn row(lesson: &Entry, book: &ProgressBook, is_next: bool) -> Html {
    let record = book.lesson(lesson.id);
    let (state, said) = match (record.complete, record.done.len().min(lesson.steps)) {
        (true, _) => ("complete", "Completed".to_owned()),
        (false, 0) if is_next => ("next", format!("Next (takes {} min)", lesson.minutes)),
        (false, 0) => ("new", format!("{} min", lesson.minutes)),
        (false, done) => ("next", format!("{done} of {} steps", lesson.steps)),
    };
    let mut parts = vec![
        group(
            "h3",
            "",
            vec![link("", &lesson_hash(lesson.id), lesson.title)],
        ),
        text_element("span", "progress-word", &said),
    ];
    parts.extend((!is_variant(lesson)).then(|| text_element("p", "", lesson.summary)));
    let variant = if is_variant(lesson) { " variant" } else { "" };
    group("li", &format!("lesson-card {state}{variant}"), parts)
}
