//! Renders lesson text. The text always goes into text nodes, so it can't inject markup.

use dojo_lab::course::{Exercise, drill};
use dojo_lesson::{Block, Document, Inline};
use yew::prelude::*;

use super::code_block::{CopyableCode, code_block, plain_code};
use crate::web::{
    deferred,
    elements::{group, text_element, text_node},
    state::LabHandle,
};

/// The longest word of code that fits on one line of a phone.
const UNBROKEN_WORD_MAX: usize = 32;

/// Renders `document` after filling in its placeholders with values from the lab.
pub(crate) fn lesson_prose(handle: &LabHandle, document: &Document) -> Html {
    let filled = handle
        .model()
        .lab()
        .fill_placeholders(document, handle.terminal_id());
    prose(handle, &filled)
}

/// Renders a document's text and code blocks without filling in placeholders.
///
/// The first mention of each glossary term is marked, once the glossary has loaded.
pub(crate) fn prose(handle: &LabHandle, document: &Document) -> Html {
    prose_around(handle, document, Html::default(), &Document::default())
}

/// Like [`prose`], for a document in two parts with `insert` between them.
pub(super) fn prose_around(
    handle: &LabHandle,
    lead: &Document,
    insert: Html,
    rest: &Document,
) -> Html {
    let mut seen = Vec::new();
    let mut sentence = |inlines: &[Inline]| match deferred::learner_pages() {
        Some(pages) => (pages.with_terms)(inlines, &mut seen),
        None => inline_html(inlines),
    };
    let can_insert = !handle.model().lab().is_unaided();
    let blocks = lead.0.iter().chain(&rest.0).map(|block| match block {
        Block::Code(code) if can_insert && ticket_table(handle) != Some(block) => {
            code_block(handle, code)
        }
        // Typing a URL from a ticket doesn't show any skill.
        Block::Code(code) if code.contains("https://") => {
            html! { <CopyableCode code={code.clone()} /> }
        }
        _ => render_block(block, &mut sentence),
    });
    let mut blocks: Vec<_> = blocks.collect();
    blocks.insert(lead.0.len(), insert);
    group("div", "prose", blocks)
}

/// Returns a built-in drill's table of users and passwords, which doesn't belong in the terminal.
pub(super) fn ticket_table(handle: &LabHandle) -> Option<&Block> {
    let lab = handle.model().lab();
    let lesson = lab.lesson().filter(|_| lab.custom_lesson().is_none())?;
    if !drill::is_template(Exercise::find(&lesson.id)?.entry.id) {
        return None;
    }
    lesson
        .text
        .0
        .iter()
        .find(|block| matches!(block, Block::Code(_)))
}

/// Renders a block, using `sentence` for the text of each paragraph, list item, and table cell.
fn render_block(block: &Block, sentence: &mut dyn FnMut(&[Inline]) -> Html) -> Html {
    let mut each = |tag, sentences: &[Vec<Inline>]| -> Vec<Html> {
        sentences
            .iter()
            .map(|inlines| group(tag, "", vec![sentence(inlines)]))
            .collect()
    };
    match block {
        Block::Paragraph(inlines) => group("p", "", vec![sentence(inlines)]),
        Block::List(items) => group("ul", "", each("li", items)),
        Block::NumberedList { start, items } => {
            html! { <ol start={start.to_string()}>{ for each("li", items) }</ol> }
        }
        Block::Table { header, rows } => {
            let head = group("thead", "", vec![group("tr", "", each("th", header))]);
            let rows = rows.iter().map(|row| group("tr", "", each("td", row)));
            let table = group("table", "", vec![head, group("tbody", "", rows.collect())]);
            // A wide table scrolls, so keyboard users need to be able to focus it.
            html! { <div class="prose-table" tabindex="0">{ table }</div> }
        }
        Block::Code(code) => plain_code(code),
    }
}

pub(super) fn inline_html(inlines: &[Inline]) -> Html {
    inlines.iter().map(render_inline).collect()
}

pub(crate) fn paragraph(inlines: &[Inline]) -> Html {
    group("p", "", inlines.iter().map(render_inline).collect())
}

pub(crate) fn list_item(inlines: &[Inline]) -> Html {
    group("li", "", inlines.iter().map(render_inline).collect())
}

pub(crate) fn render_inline(inline: &Inline) -> Html {
    match inline {
        Inline::Text(text) => text_node(text),
        Inline::Code(code) => inline_code(code),
        Inline::Strong(text) => text_element("strong", "", text),
        Inline::Emphasis(text) => text_element("em", "", text),
    }
}

/// Lets code wrap between its words, but not at an option's hyphens.
fn inline_code(code: &str) -> Html {
    let words = code.split_inclusive(' ').map(|token| {
        let word = token.trim_end();
        let class = if word.len() <= UNBROKEN_WORD_MAX {
            "unbroken"
        } else {
            ""
        };
        html! { <>{ text_element("span", class, word) }{ text_node(&token[word.len()..]) }</> }
    });
    group("code", "", words.collect())
}
