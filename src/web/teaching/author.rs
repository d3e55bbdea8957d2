//! The page where an author opens a lesson file, runs its tests, and shares it.

use std::rc::Rc;

use dojo_base::text::escape_control;
use dojo_classroom::authoring::{
    CLI_TEMPLATE, CheckedFile, LessonFile, LessonTests, SCHEMA, TEMPLATE, TestFailure,
};
use dojo_lesson::loader::LessonError;
use yew::{platform::spawn_local, prelude::*};

use super::{
    page_hash,
    runner::BrowserRunner,
    subpage,
    watch::{self, Source, WatchedFile, use_watched_file},
};
use crate::web::{
    browser,
    elements::{button, group, list, marked_up, primary_button, status, text_element},
    lesson::ShareForm,
    ui::{Badge, Callout, Card, DropZone, Feedback, ProgressBar, Tone},
};

const LEAD: &str = "A lesson is a single TOML file. Download a template, edit it in any text \
    editor, and then open it here to test and share it.";

const WORKER_FAILED: &str = "Couldn't finish the tests because the cryptography module isn't \
    available. Check your connection and try again.";

/// The "Write a custom lesson" page. Once a file is open, the page has a section for each host
/// (Linux or Windows) that the lesson supports.
#[function_component]
pub(crate) fn AuthorPage() -> Html {
    let watched = use_watched_file();

    let downloads = vec![
        download_button("Download CMU template", "lesson.toml", TEMPLATE),
        download_button(
            "Download CloudHSM CLI template",
            "lesson.toml",
            CLI_TEMPLATE,
        ),
        download_button("Download JSON Schema", "lesson.schema.json", SCHEMA),
    ];
    let reference = html! {
        <p>
            { "For every field, goal, and limit, see the " }
            <a href={page_hash("reference")}>{ "lesson format reference" }</a>
            { "." }
        </p>
    };

    let open = Callback::from(|files: Vec<_>| {
        if let Some(file) = files.into_iter().next() {
            watch::start(Source::File(file));
        }
    });
    let mut content = vec![
        reference,
        group("p", "row", downloads),
        html! { <DropZone label="Open lesson file" accept=".toml" on_files={open} /> },
    ];
    if watch::supports_file_handles() {
        let pick = button(
            "Open and watch file",
            Callback::from(|_| watch::pick_file()),
        );
        let help = text_element("span", "help", "Reloads the lesson whenever you save it.");
        content.push(group("p", "row", vec![pick, help]));
    }
    content.push(status(watched.as_ref().map(status_message)));
    if let Some(file) = watched
        && let Ok(checked) = file.checked
    {
        content.push(problem_list(&checked));
        for index in 0..checked.all_versions().count() {
            let version = Version {
                file: Rc::clone(&checked),
                index,
                revision: file.revision,
            };
            content.push(
                html! { <VersionSection key={format!("{}-{index}", file.revision)} {version} /> },
            );
        }
    }
    subpage("", "Write a custom lesson", LEAD, content)
}

fn download_button(label: &str, file_name: &'static str, text: &'static str) -> Html {
    button(
        label,
        Callback::from(move |_| browser::download(file_name, text)),
    )
}

/// Lists the file's errors and warnings together, in the order that they appear in the file.
fn problem_list(checked: &CheckedFile) -> Html {
    let errors = checked.errors.iter().map(|it| (it, "Error", Tone::Danger));
    let warnings = checked
        .warnings
        .iter()
        .map(|it| (it, "Warning", Tone::Warning));
    let mut problems: Vec<_> = errors.chain(warnings).collect();
    if problems.is_empty() {
        return Html::default();
    }

    problems.sort_by_key(|(problem, ..)| problem.line);
    let items = problems.into_iter().map(|(problem, label, tone)| {
        let LessonError { line, message, .. } = problem;
        html! {
            <li>
                <Badge {label} {tone} />
                <strong>{ format!("Line {line}") }</strong>
                <span>{ marked_up(message) }</span>
            </li>
        }
    });
    list("ul", "lesson-problems", "Problems", items.collect())
}

/// One host's version (Linux or Windows) of the open lesson.
#[derive(Clone)]
struct Version {
    file: Rc<CheckedFile>,
    index: usize,
    /// The [`WatchedFile::revision`] that this version was loaded from.
    revision: u64,
}

impl Version {
    fn get(&self) -> &LessonFile {
        self.file
            .all_versions()
            .nth(self.index)
            .expect("the index came from this file")
    }

    /// Returns the lesson's title, followed by its host if another version has the same title.
    fn heading(&self) -> String {
        let lesson = self.get().custom_lesson.lesson();
        let same_title = self
            .file
            .all_versions()
            .filter(|other| other.custom_lesson.lesson().title == lesson.title)
            .count();
        if same_title > 1 {
            format!("{} ({})", lesson.title, lesson.host)
        } else {
            lesson.title.clone()
        }
    }
}

impl PartialEq for Version {
    fn eq(&self, other: &Self) -> bool {
        self.index == other.index && self.revision == other.revision
    }
}

#[derive(PartialEq, Properties)]
struct VersionProps {
    version: Version,
}

struct TestRun {
    summary: Feedback,
    /// The number of tests run and the total, until the run ends.
    progress: Option<(usize, usize)>,
    failures: Vec<TestFailure>,
}

/// A section with controls for opening, testing, and sharing one version of the lesson. The tests
/// start right away, because a lesson that loads might still be impossible to finish.
#[function_component]
fn VersionSection(props: &VersionProps) -> Html {
    let version = &props.version;
    let revision = version.revision;
    let last_run = use_state(|| None::<TestRun>);
    let current_run = last_run.as_ref();
    let progress = current_run.and_then(|run| run.progress);
    let is_running = progress.is_some();

    let set_last_run = last_run.setter();
    use_effect_with(version.clone(), |version| {
        spawn_local(run_tests(version.clone(), set_last_run));
    });

    let on_test = {
        let version = version.clone();
        let set_last_run = last_run.setter();
        Callback::from(move |_| {
            if !is_running {
                spawn_local(run_tests(version.clone(), set_last_run.clone()));
            }
        })
    };
    let on_open = {
        let version = version.clone();
        Callback::from(move |_| browser::navigate(&watch::prepare_lab(version.get()).hash()))
    };
    let lesson = Rc::clone(&version.get().custom_lesson);

    let failures = match current_run {
        Some(run) if !run.failures.is_empty() => {
            let cards = run.failures.iter().map(failure_card).collect();
            list("ul", "cards", "Failed tests", cards)
        }
        _ => Html::default(),
    };
    let buttons = vec![
        primary_button("Open lesson", on_open),
        button("Run tests", on_test),
    ];

    html! {
        <Card tag="section" heading="h2" title={version.heading()}>
            { group("p", "row", buttons) }
            { status(current_run.map(|run| run.summary.clone())) }
            if let Some((value, max)) = progress {
                <ProgressBar name="Tests run" {value} {max} />
            }
            { failures }
            <h3>{ "Share the lesson" }</h3>
            if current_run.is_some_and(|run| !run.failures.is_empty()) {
                <Callout tone={Tone::Warning}>
                    <p>{ "Fix the failing tests first, or learners might get stuck." }</p>
                </Callout>
            }
            <ShareForm build={Callback::from(move |()| Ok(Rc::clone(&lesson)))} {revision} />
        </Card>
    }
}

fn status_message(file: &WatchedFile) -> Feedback {
    let name = &file.name;
    let reload_note = if file.auto_reloads {
        " The file reloads whenever you save it, even while you're in the lesson."
    } else {
        ""
    };
    let (tone, message) = match &file.checked {
        Err(reason) => (Tone::Danger, format!("Couldn't load {name}: {reason}.")),
        Ok(checked) => match checked.versions.first() {
            Some(version) => {
                let steps = dojo_base::text::pluralize(version.authored.lesson.steps.len(), "step");
                (Tone::Info, format!("Loaded {name} ({steps}).{reload_note}"))
            }
            None if file.auto_reloads => (
                Tone::Danger,
                format!("Couldn't load {name}. Fix the errors below, then save it."),
            ),
            None => (
                Tone::Danger,
                format!("Couldn't load {name}. Fix the errors below, then open it again."),
            ),
        },
    };
    Feedback::new(tone, escape_control(&message))
}

/// Runs the lesson's tests, reporting the progress and then the outcome through `set_run`.
async fn run_tests(version: Version, set_run: UseStateSetter<Option<TestRun>>) {
    let report = |summary, progress, failures| {
        set_run.set(Some(TestRun {
            summary,
            progress,
            failures,
        }));
    };
    let on_progress = |done, total| {
        let summary = Feedback::new(Tone::Info, "Running tests…");
        report(summary, Some((done, total)), Vec::new());
    };

    on_progress(0, 1);
    let mut runner = BrowserRunner::new().await;
    match LessonTests::run_with(version.get(), &mut runner, on_progress).await {
        Some(tests) if tests.failures.is_empty() => {
            report(Feedback::success(tests.summary()), None, Vec::new());
        }
        Some(tests) => report(Feedback::error(tests.summary()), None, tests.failures),
        None => report(Feedback::error(WORKER_FAILED), None, Vec::new()),
    }
}

fn failure_card(failure: &TestFailure) -> Html {
    let heading = format!("Line {}: {}", failure.line, failure.message);
    html! {
        <Card tag="li">
            { text_element("p", "", &heading) }
            { text_element("pre", "", &failure.screen.join("\n")) }
        </Card>
    }
}
