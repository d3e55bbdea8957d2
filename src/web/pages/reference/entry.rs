//! The open entry on the Reference page.

use dojo_reference::{Answer, Article, Body, Cause, Command, ErrorEntry, UNTESTED_ADVICE};
use yew::prelude::*;

use crate::web::{
    addresses::{self, guide_hash, lesson_hash, reference_hash, runbook_hash},
    elements::{description_list, link, link_button, marked_up, table, text_element},
    storage::ExamSession,
    ui::{Badge, Callout, Tone, Variant},
};

pub(crate) const TITLE_ID: &str = "reference-title";

const COLUMNS: [&str; 3] = ["If you see", "Cause", "Fix"];

/// Set `is_similar` if the entry matches the search only in part. `sentence` is the one in a
/// guide that matched.
pub(super) fn render(article: &'static Article, is_similar: bool, sentence: Option<&str>) -> Html {
    let (label, tone) = match article.body {
        Body::Error(error) if error.wordings.iter().any(|it| it.attested) => {
            ("Wording from public sources", Tone::Success)
        }
        Body::Error(_) => ("Inferred wording", Tone::Warning),
        Body::Command(command) => (command.tool_name(), Tone::Neutral),
        _ => (article.kind(), Tone::Neutral),
    };
    // A guide's summary is in plain text.
    let sentence = sentence.filter(|it| !article.summary.contains(&it.replace('`', "")));
    let details = match article.body {
        Body::Error(entry) => error(entry),
        Body::Command(entry) => command(entry),
        Body::Term => html! { <p>{ link(addresses::GLOSSARY, "Open the glossary") }</p> },
        Body::Lesson(lesson) => html! {
            <>
                { recap(article) }
                <p class="row">
                    { link_button(Variant::Primary, &lesson_hash(lesson.id), "Start lesson") }
                    { lesson.unaided.map(|it| link(&lesson_hash(it.id), "Try it unaided")) }
                </p>
            </>
        },
        Body::Runbook => html! {
            <p>{ link_button(Variant::Primary, &runbook_hash(&article.id), "Open runbook") }</p>
        },
        Body::Answer(entry) => answer(entry, related(article)),
        Body::Guide(section) => html! {
            <p>{ link_button(Variant::Primary, &guide_hash(section.id()), "Read this section") }</p>
        },
        Body::Manual => related(article),
    };
    html! {
        <article class="card lookup-entry" aria-labelledby={TITLE_ID}>
            if is_similar {
                <Callout tone={Tone::Warning} title="Similar match">
                    <p>{ "This entry matches only part of your search, so it might not apply." }</p>
                </Callout>
            }
            <div class="section-header">
                <h2 id={TITLE_ID} tabindex="-1">{ &*article.title }</h2>
                <Badge {label} {tone} />
            </div>
            <p>{ marked_up(&article.summary) }</p>
            if let Some(sentence) = sentence {
                <p><strong>{ "Matched: " }</strong>{ marked_up(sentence) }</p>
            }
            { details }
            <p class="help">{ link(&reference_hash(&article.path()), "Link to this entry") }</p>
        </article>
    }
}

fn error(error: &'static ErrorEntry) -> Html {
    let rows = error.causes.iter().map(|cause| {
        let cells =
            COLUMNS
                .into_iter()
                .zip([marked_up(&cause.sign), marked_up(&cause.cause), fix(cause)]);
        cells
            .map(|(label, cell)| html! { <td data-label={label}>{ cell }</td> })
            .collect()
    });
    let wordings = error.wordings.iter().map(|wording| {
        html! {
            <li>
                { &*wording.tool }{ (!wording.attested).then_some(" (inferred)") }
                <pre translate="no">{ &*wording.text }</pre>
            </li>
        }
    });
    html! {
        <>
            { table(&COLUMNS, rows.collect()) }
            <p class="help">{ UNTESTED_ADVICE }</p>
            if let Some(id) = &error.practice {
                <p>{ link_button(Variant::Primary, &lesson_hash(id), "Practice this") }</p>
            }
            <details>
                <summary>{ "Wording in each tool" }</summary>
                <ul role="list">{ for wordings }</ul>
            </details>
            { sources(&error.sources) }
        </>
    }
}

fn fix(cause: &Cause) -> Html {
    html! {
        <>
            { marked_up(&cause.fix) }
            { cause.caution.as_deref().map(caution) }
        </>
    }
}

fn answer(answer: &'static Answer, related: Html) -> Html {
    html! {
        <>
            { for answer.details.iter().map(|text| html! { <p>{ marked_up(text) }</p> }) }
            { answer.caution.as_deref().map(caution) }
            { related }
            { sources(&answer.sources) }
        </>
    }
}

fn related(article: &Article) -> Html {
    let items = article.related().into_iter().map(|other| {
        let link = link(&reference_hash(&other.path()), &other.title);
        html! { <li>{ link }{ " " }<Badge label={other.kind()} /></li> }
    });
    titled_list("Related", "", items.collect())
}

fn recap(article: &Article) -> Html {
    // The Reference stays open during an exam, and these points would give away answers.
    if !ExamSession::in_progress().is_empty() {
        return Html::default();
    }
    let points = article.recap().iter();
    let items = points.map(|point| html! { <li>{ marked_up(point) }</li> });
    titled_list("Main points", "bullet-list", items.collect())
}

/// Renders nothing if there are no items. A list without a class has no bullets.
fn titled_list(title: &'static str, class: &'static str, items: Vec<Html>) -> Html {
    html! {
        if !items.is_empty() {
            <h3>{ title }</h3>
            <ul {class} role={class.is_empty().then_some("list")}>{ for items }</ul>
        }
    }
}

fn caution(text: &str) -> Html {
    html! { <p class="lookup-caution"><strong>{ "Caution: " }</strong>{ marked_up(text) }</p> }
}

fn sources(sources: &'static [String]) -> Html {
    let sources = sources.iter().map(|source| {
        html! {
            <li>
                if source.starts_with("https://") {
                    <a href={&**source} rel="noreferrer">{ &**source }</a>
                } else {
                    { marked_up(source) }
                }
            </li>
        }
    });
    html! {
        <details>
            <summary>{ "Sources" }</summary>
            <ul role="list">{ for sources }</ul>
        </details>
    }
}

fn command(command: &'static Command) -> Html {
    let params = command.row.params.iter();
    let params: Vec<_> = params.map(|(name, help)| (&**name, help.clone())).collect();
    let equivalents = command.equivalents().map(|other| {
        let href = reference_hash(&format!("command/{}", other.id));
        html! { <p>{ format!("In {}: ", other.tool_name()) }{ link(&href, &other.row.name) }</p> }
    });
    html! {
        <>
            if let Some(note) = command.note {
                <p>{ marked_up(note) }</p>
            }
            <h3>{ "Syntax" }</h3>
            <pre translate="no">{ &*command.row.syntax }</pre>
            if !params.is_empty() {
                { description_list(&params) }
            }
            if !command.examples.is_empty() {
                <h3>{ if command.examples.len() == 1 { "Example" } else { "Examples" } }</h3>
                { for command.examples.iter().map(|example| text_element("pre", "", example)) }
            }
            if let Some(file) = command.file {
                <h3>{ "File format" }</h3>
                <pre translate="no">{ file }</pre>
            }
            { for equivalents }
        </>
    }
}
