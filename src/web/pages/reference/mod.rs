//! The Reference page: one search over errors, commands, terms, answers, lessons, and guides.
//!
//! The URL names the open entry. The query stays in memory, because a pasted error can contain
//! account IDs or passwords.

mod entry;
pub(super) mod guide_list;
pub(super) mod scenarios;
mod sentences;
mod suggestions;

use std::{cell::Cell, ptr};

use dojo_base::text::pluralize;
use dojo_reference::{Article, Match, QUERY_BYTES_MAX, guides::HelpTopic};
use yew::prelude::*;

use super::footer::footer;
use crate::web::{
    addresses::{self, Route, reference_hash},
    browser,
    elements::{list, marked_up, page},
    ui::{Badge, EmptyState, Icon, Tone},
};

const HELP: &str = "Paste an error, ask a question, or search for a command or term. What you type stays in your \
     browser.";

thread_local! {
    /// The search that led to a guide. A guide replaces this page, and Back should find the results.
    static INTERRUPTED_QUERY: Cell<Option<AttrValue>> = const { Cell::new(None) };
}

#[derive(PartialEq, Properties)]
pub(super) struct ReferenceProps {
    /// The open entry's path, or an empty string to show the best match.
    pub path: String,
}

#[function_component]
pub(super) fn Reference(ReferenceProps { path }: &ReferenceProps) -> Html {
    let query = use_state_eq(|| INTERRUPTED_QUERY.take().unwrap_or_default());
    use_effect_with((*query).clone(), |query| {
        let query = query.clone();
        move || {
            if matches!(Route::parse(&browser::hash()), Route::Guide(_)) {
                INTERRUPTED_QUERY.set(Some(query));
            }
        }
    });
    let results = use_memo((*query).clone(), |query| {
        dojo_reference::find_matches(query)
    });
    let sentences = sentences::use_matching_sentences(&query, &results);
    use_effect_with(path.clone(), |path| {
        if !path.is_empty() {
            browser::focus(entry::TITLE_ID);
        } else if !browser::is_touch_screen() {
            browser::focus("reference-query");
        }
    });
    let set_query = query.setter();
    let has_path = !path.is_empty();
    let oninput = move |event: InputEvent| {
        set_query.set(browser::event_value(&event).into());
        if has_path {
            browser::replace(addresses::REFERENCE);
        }
    };

    let is_search = !query.trim().is_empty();
    let open = if has_path {
        Article::find(path)
    } else {
        results.first().map(Match::article)
    };
    let sentence = |index: usize| sentences.get(index)?.as_deref();
    let details = match open {
        Some(article) => match results.iter().position(|it| ptr::eq(it.article(), article)) {
            Some(index) => entry::render(article, results[index].is_similar(), sentence(index)),
            None => entry::render(article, false, None),
        },
        None if has_path || is_search => nothing_found(has_path, &query),
        None => suggestions::suggestions(),
    };
    let choices = if results.is_empty() {
        contents(open)
    } else {
        let items = (results.iter().enumerate())
            .map(|(index, it)| item(it.article(), it.is_similar(), sentence(index), open));
        list("ul", "", "Results", items.collect())
    };
    let body = html! {
        <>
            <h1 class="visually-hidden">{ "Reference" }</h1>
            <div class="lookup-search" role="search">
                <textarea
                    id="reference-query"
                    rows="2"
                    aria-label="Search the reference"
                    aria-describedby="reference-help"
                    placeholder="Search the reference"
                    autocomplete="off"
                    autocapitalize="off"
                    spellcheck="false"
                    value={(*query).clone()}
                    {oninput}
                />
                <p id="reference-help" class="help">{ HELP }</p>
                <p class="visually-hidden" role="status">
                    { is_search.then(|| pluralize(results.len(), "result")) }
                </p>
            </div>
            <div class="lookup">
                <div class="lookup-list">{ choices }</div>
                { details }
            </div>
        </>
    };
    page("page-wide", vec![body, footer(HelpTopic::Reference)])
}

/// Lists every entry, with a collapsed section for each kind.
fn contents(open: Option<&Article>) -> Html {
    let kinds = dojo_reference::articles().chunk_by(|a, b| a.kind() == b.kind());
    let sections = kinds.map(|articles| {
        let name = match articles[0].body {
            dojo_reference::Body::Manual => "About HSM Dojo".to_owned(),
            dojo_reference::Body::Guide(_) => "Guide sections".to_owned(),
            _ => format!("{}s", articles[0].kind()),
        };
        let items = articles
            .iter()
            .map(|article| item(article, false, None, open));
        html! {
            <details>
                <summary>{ format!("{name} ({})", articles.len()) }</summary>
                { list("ul", "", &name, items.collect()) }
            </details>
        }
    });
    sections.collect()
}

fn item(
    article: &'static Article,
    is_similar: bool,
    sentence: Option<&str>,
    open: Option<&Article>,
) -> Html {
    let is_open = open.is_some_and(|open| ptr::eq(open, article));
    let (label, tone) = if is_similar {
        (
            format!("Similar {}", article.kind().to_lowercase()),
            Tone::Warning,
        )
    } else {
        (article.kind().to_owned(), Tone::Neutral)
    };
    html! {
        <li>
            <a href={reference_hash(&article.path())} aria-current={is_open.then_some("true")}>
                <strong>{ &*article.title }</strong>
                <Badge {label} {tone} />
                <span class="help">{ &*article.caption }</span>
                if let Some(sentence) = sentence {
                    <span class="help">{ marked_up(sentence) }</span>
                }
            </a>
        </li>
    }
}

fn nothing_found(has_path: bool, query: &str) -> Html {
    let (title, advice) = if has_path {
        (
            "This entry doesn't exist",
            "Check the link, or search for the entry.",
        )
    } else if query.len() > QUERY_BYTES_MAX {
        (
            "The text is larger than 1 MB",
            "Paste only the lines around the error.",
        )
    } else {
        (
            "No match",
            "The reference covers only AWS CloudHSM and HSM Dojo. Try the line that has the error, \
             or a few words such as \"change password.\"",
        )
    };
    html! { <EmptyState icon={Icon::Search} {title}><p>{ advice }</p></EmptyState> }
}
