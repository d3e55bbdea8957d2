//! The page where an author opens a lesson file, runs its tests, and shares it.

use std::rc::Rc;

use dojo_base::text::escape_control;
use dojo_cluster::assets::Certificates;
use yew::prelude::*;

use super::{
    subpage,
    watch::{self, Source, WatchedFile, use_watched_file},
};
use crate::{
    authoring::{LessonFile, LessonTests, SCHEMA, TEMPLATE, TestFailure},
    view,
    web::{
        browser,
        elements::{button, group, list, primary_button, status, text_element},
        lesson::ShareForm,
        ui::{Card, DropZone, Feedback, Tone},
    },
};

const LEAD: &str = "A lesson is a single TOML file. Download the template, edit it, and then open \
    it here to test and share it. See docs/lesson-format.md in the HSM Dojo documentation for all \
    the available fields, including the conditions and events that a lesson can check for.";

const TESTS_NEED_CRYPTO: &str = "This lesson generates keys or signatures, so its tests can't run \
    in the browser. Run them from the command line instead: hsm-dojo lesson check FILE";

#[derive(Clone, PartialEq, Properties)]
pub struct AuthorPageProps {
    /// The HSM certificates for running tests, or `None` until they've been fetched.
    pub certificates: Option<Rc<Certificates>>,
}

/// The "Write a custom lesson" page. Once a file is open, the page has a section for each host
/// (Linux or Windows) that the lesson supports.
#[function_component]
pub fn AuthorPage(AuthorPageProps { certificates }: &AuthorPageProps) -> Html {
    let watched = use_watched_file();

    let downloads = vec![
        download_button("Download template", "lesson.toml", TEMPLATE),
        download_button("Download JSON Schema", "lesson.schema.json", SCHEMA),
    ];

    let open = Callback::from(|files: Vec<_>| {
        if let Some(file) = files.into_iter().next() {
            watch::start(Source::File(file));
        }
    });
    let mut content = vec![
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
        && let Ok(versions) = file.versions
    {
        for index in 0..versions.len() {
            let version = Version {
                all: Rc::clone(&versions),
                index,
                revision: file.revision,
            };
            content.push(html! {
                <VersionSection {version} certificates={certificates.clone()} />
            });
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

/// One host's version (Linux or Windows) of the open lesson.
#[derive(Clone)]
struct Version {
    all: Rc<[LessonFile]>,
    index: usize,
    /// The [`WatchedFile::revision`] that this version was loaded from.
    revision: u64,
}

impl Version {
    fn get(&self) -> &LessonFile {
        &self.all[self.index]
    }

    /// Returns the lesson's title, followed by its host if another version has the same title.
    fn heading(&self) -> String {
        let lesson = self.get().custom_lesson.lesson();
        let same_title = self
            .all
            .iter()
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
    certificates: Option<Rc<Certificates>>,
}

struct TestRun {
    /// The [`WatchedFile::revision`] that was tested. The outcome is hidden once the file changes.
    revision: u64,
    summary: Feedback,
    failures: Vec<TestFailure>,
}

/// A section with controls for opening, testing, and sharing one version of the lesson.
#[function_component]
fn VersionSection(props: &VersionProps) -> Html {
    let version = &props.version;
    let revision = version.revision;
    let last_run = use_state(|| None);

    let on_test = {
        let version = version.clone();
        let certificates = props.certificates.clone();
        let set_last_run = last_run.setter();
        Callback::from(move |_| set_last_run.set(Some(run_tests(&version, certificates.clone()))))
    };
    let on_open = {
        let version = version.clone();
        Callback::from(move |_| browser::navigate(&watch::prepare_lab(version.get()).hash()))
    };
    let lesson = Rc::clone(&version.get().custom_lesson);

    let current_run = last_run.as_ref().filter(|run| run.revision == revision);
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
            { failures }
            <h3>{ "Share the lesson" }</h3>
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
    let message = match &file.versions {
        Ok(versions) => format!(
            "Loaded {name} ({}) with no errors.{reload_note}",
            view::pluralize(versions[0].custom_lesson.lesson().steps.len(), "step")
        ),
        Err(reason) => format!("Couldn't load {name}: {reason}."),
    };
    let tone = if file.versions.is_ok() {
        Tone::Success
    } else {
        Tone::Danger
    };
    Feedback::new(tone, escape_control(&message))
}

fn run_tests(version: &Version, certificates: Option<Rc<Certificates>>) -> TestRun {
    let tests = LessonTests::new(version.get(), certificates, None).run_all();
    let (summary, failures) = if tests.skipped_job() {
        (Feedback::new(Tone::Warning, TESTS_NEED_CRYPTO), Vec::new())
    } else if tests.failures.is_empty() {
        (Feedback::success(tests.summary()), Vec::new())
    } else {
        (Feedback::error(tests.summary()), tests.failures)
    };
    TestRun {
        revision: version.revision,
        summary,
        failures,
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
