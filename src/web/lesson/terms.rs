//! Marks glossary terms in lesson text. Choosing a term shows its definition below the text.

use dojo_lesson::Inline;
use dojo_view::Term;
use yew::prelude::*;

use super::prose::render_inline;
use crate::web::{
    addresses,
    elements::{marked_up, text_node},
};

/// A run of text, and the glossary term that it names, if any.
type Piece = (Inline, Option<&'static Term>);

/// Renders the contents of a paragraph or list item. Terms in `seen` aren't marked, and newly
/// marked terms are added to it.
pub(crate) fn with_terms(inlines: &[Inline], seen: &mut Vec<&'static Term>) -> Html {
    let mut pieces = Vec::new();
    for inline in inlines {
        let (text, style): (_, fn(String) -> Inline) = match inline {
            Inline::Text(text) => (text, Inline::Text),
            Inline::Strong(text) => (text, Inline::Strong),
            Inline::Code(_) | Inline::Emphasis(_) => {
                pieces.push((inline.clone(), None));
                continue;
            }
        };
        let marked = dojo_view::mark_terms(text, seen).into_iter();
        pieces.extend(marked.map(|(text, term)| (style(text.to_owned()), term)));
    }
    html! { <Sentence {pieces} /> }
}

#[derive(PartialEq, Properties)]
struct SentenceProps {
    pieces: Vec<Piece>,
}

#[function_component]
fn Sentence(SentenceProps { pieces }: &SentenceProps) -> Html {
    let chosen = use_state_eq(|| None);
    // The component is reused when the step changes, so the chosen term might be gone.
    let open = chosen.filter(|term| pieces.iter().any(|(_, other)| *other == Some(*term)));

    let text = pieces.iter().map(|(inline, term)| match term {
        Some(term) => term_button(inline, term, open == Some(term), chosen.setter()),
        None => render_inline(inline),
    });
    html! {
        <>
            { for text }
            if let Some(term) = open {
                <span class="definition" role="note" aria-label="Definition">
                    <strong>{ text_node(term.name) }</strong>
                    <span>{ marked_up(term.definition) }</span>
                    <a href={addresses::GLOSSARY} target="_blank">
                        { "Glossary (opens in a new tab)" }
                    </a>
                </span>
            }
        </>
    }
}

/// Renders a term that shows or hides its definition. It isn't a `<button>`, because a button's
/// text can't wrap with the sentence around it.
fn term_button(
    label: &Inline,
    term: &'static Term,
    is_open: bool,
    choose: UseStateSetter<Option<&'static Term>>,
) -> Html {
    let toggle = Callback::from(move |()| choose.set((!is_open).then_some(term)));
    let onclick = toggle.reform(|_| ());
    let onkeydown = move |event: KeyboardEvent| {
        let key = event.key();
        if key == "Enter" || key == " " || (key == "Escape" && is_open) {
            event.prevent_default();
            toggle.emit(());
        }
    };
    html! {
        <span
            class="term"
            role="button"
            tabindex="0"
            aria-expanded={is_open.to_string()}
            aria-description={is_open.then(|| term.definition.replace('`', ""))}
            {onclick}
            {onkeydown}
        >
            { render_inline(label) }
        </span>
    }
}
