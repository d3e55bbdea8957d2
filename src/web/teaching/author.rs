//! The page for the author of a lesson: it reads the file, plays its tests, and hands it out.

use std::rc::Rc;

use dojo_base::text::visible;
use dojo_cluster::assets::Certificates;
use yew::prelude::*;

use super::{
    following::{self, Followed, Source, use_followed},
    titled,
};
use crate::{
    authoring::{Flaw, SCHEMA, TEMPLATE, Trial, Written},
    view,
    web::{
        browser,
        elements::{button, file_button, group, list, primary_button, status, text_element},
        lesson::HandOut,
    },
};

const LEAD: &str = "A lesson is a single TOML file. Download the template, edit it, and then open it here to test and \
    share it. See docs/lesson-format.md in the HSM Dojo documentation for all the available fields, including the \
    conditions and events that a lesson can check for.";

const NEEDS_KEYS: &str = "This lesson generates keys or signatures, so its tests can't run in the browser. \
    Run them from the command line instead: hsm-dojo lesson check FILE";

/// The properties of the page.
#[derive(Clone, PartialEq, Properties)]
pub struct AuthorProps {
    /// The certificates of the devices; `None` until they have been fetched.
    pub certificates: Option<Rc<Certificates>>,
}

/// The page.
#[function_component]
pub fn Author(AuthorProps { certificates }: &AuthorProps) -> Html {
    let followed = use_followed();
    let download = |label, name: &'static str, text: &'static str| {
        button(
            label,
            Callback::from(move |_| browser::download(name, text)),
        )
    };
    let open = Callback::from(|files: Vec<_>| {
        files
            .into_iter()
            .take(1)
            .map(Source::File)
            .for_each(following::follow)
    });
    let mut buttons = vec![file_button("Open lesson file", ".toml", false, open)];
    if following::has_handles() {
        buttons.insert(
            0,
            primary_button("Open and watch file", Callback::from(|_| following::pick())),
        );
    }
    let mut parts = vec![
        group(
            "p",
            "row",
            vec![
                download("Download template", "lesson.toml", TEMPLATE),
                download("Download JSON Schema", "lesson.schema.json", SCHEMA),
            ],
        ),
        group("p", "row", buttons),
        status(&followed.as_ref().map(words).unwrap_or_default()),
    ];
    if let Some(Followed {
        versions: Ok(versions),
        revision,
        ..
    }) = followed
    {
        for index in 0..versions.len() {
            let version = Version {
                all: Rc::clone(&versions),
                index,
                revision,
            };
            parts.push(html! { <VersionSection {version} certificates={certificates.clone()} /> });
        }
    }
    titled("", "Write a custom lesson", LEAD, parts)
}

/// The version of the open lesson for one host.
#[derive(Clone)]
struct Version {
    all: Rc<[Written]>,
    index: usize,
    /// Counts how often the file has been read.
    revision: u64,
}

impl Version {
    fn written(&self) -> &Written {
        &self.all[self.index]
    }

    /// Returns the lesson's title, followed by its host if that's the only way to tell the versions apart.
    fn heading(&self) -> String {
        let lesson = self.written().own.lesson();
        let same_title = self
            .all
            .iter()
            .filter(|other| other.own.lesson().title == lesson.title)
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

/// Controls to open, test and share one version of the lesson.
#[function_component]
fn VersionSection(
    VersionProps {
        version,
        certificates,
    }: &VersionProps,
) -> Html {
    // The revision that was tested, with the summary and failures of that run.
    let tested = use_state(|| None);
    let revision = version.revision;
    let run_tests = {
        let version = version.clone();
        let certificates = certificates.clone();
        let tested = tested.setter();
        Callback::from(move |_| {
            tested.set(Some((
                revision,
                test(version.written(), certificates.clone()),
            )))
        })
    };
    let enter = {
        let version = version.clone();
        Callback::from(move |_| browser::go(&following::enter(version.written()).hash()))
    };
    let own = Rc::clone(&version.written().own);
    let (summary, flaws) = tested
        .as_ref()
        .filter(|(of, _)| *of == revision)
        .map(|(_, outcome)| outcome.clone())
        .unwrap_or_default();
    group(
        "section",
        "form",
        vec![
            text_element("h2", "", &version.heading()),
            group(
                "p",
                "row",
                vec![
                    primary_button("Open lesson", enter),
                    button("Run tests", run_tests),
                ],
            ),
            status(&summary),
            if flaws.is_empty() {
                Html::default()
            } else {
                list(
                    "ul",
                    "cards",
                    "Failed tests",
                    flaws.iter().map(flaw).collect(),
                )
            },
            text_element("h2", "", "Share the lesson"),
            html! { <HandOut make={Callback::from(move |()| Ok(Rc::clone(&own)))} {revision} /> },
        ],
    )
}

fn words(
    Followed {
        name,
        versions,
        is_live,
        ..
    }: &Followed,
) -> String {
    let live = if *is_live {
        " The file reloads whenever you save it, even while you're in the lesson."
    } else {
        ""
    };
    let words = match versions {
        Ok(versions) => {
            format!(
                "Loaded {name} ({}) with no errors.{live}",
                view::counted(versions[0].own.lesson().steps.len(), "step")
            )
        }
        Err(why) => format!("Couldn't load {name}: {why}."),
    };
    visible(&words).into_owned()
}

fn test(written: &Written, certificates: Option<Rc<Certificates>>) -> (String, Vec<Flaw>) {
    let trial = Trial::new(written, certificates, None).all();
    if trial.lacked_job() {
        (NEEDS_KEYS.to_owned(), Vec::new())
    } else {
        (trial.summary(), trial.flaws)
    }
}

fn flaw(
    Flaw {
        line,
        message,
        screen,
    }: &Flaw,
) -> Html {
    group(
        "li",
        "",
        vec![
            text_element("p", "", &format!("Line {line}: {message}")),
            text_element("pre", "", &screen.join("\n")),
        ],
    )
}
