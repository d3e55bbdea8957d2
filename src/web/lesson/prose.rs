//! Renders lesson text. The text always goes into text nodes, so it can't inject markup.

use yew::prelude::*;

use crate::{
    course::{Block, Document, Inline},
    web::{
        browser,
        effects::{CLIPBOARD_BLOCKED, copy_then},
        elements::{group, quiet_button, text_element, text_node},
        state::{Action, LabHandle},
    },
};

/// Renders `document` after filling in its placeholders with values from the lab.
pub fn lesson_prose(handle: &LabHandle, document: &Document) -> Html {
    let filled = handle
        .model()
        .lab()
        .fill_placeholders(document, handle.terminal_id());
    prose(handle, &filled)
}

/// Renders a document's paragraphs, lists, and code blocks without filling in placeholders.
pub fn prose(handle: &LabHandle, document: &Document) -> Html {
    let blocks = document.0.iter().map(|block| render_block(handle, block));
    group("div", "prose", blocks.collect())
}

fn render_block(handle: &LabHandle, block: &Block) -> Html {
    match block {
        Block::Paragraph(inlines) => paragraph(inlines),
        Block::List(items) => group("ul", "", items.iter().map(|item| list_item(item)).collect()),
        Block::Code(code) => code_block(handle, code),
    }
}

/// Renders code with buttons to copy it or insert it at the prompt.
///
/// Inserting doesn't run the command. Multiline code is meant for a shell or file outside the lab,
/// so it can only be copied.
fn code_block(handle: &LabHandle, code: &str) -> Html {
    // Show the line count so that learners don't mistake a wrapped line for several lines and press
    // Enter partway through it.
    let line_count = match code.lines().count() {
        1 => "1 line".to_owned(),
        count => format!("{count} lines"),
    };
    let mut controls = vec![text_element("span", "line-count", &line_count)];
    if !code.contains('\n') {
        controls.push(insert_button(handle, code));
    }
    controls.push(copy_button(handle, code));

    let lines = code.split_inclusive('\n').map(code_line).collect();
    let pre = group("pre", "", vec![group("code", "", lines)]);
    group("div", "code-block", vec![pre, group("p", "row", controls)])
}

fn insert_button(handle: &LabHandle, code: &str) -> Html {
    let accessible_name = format!("Insert in terminal: {code}");
    let handle = handle.clone();
    let code = code.to_owned();
    let onclick = Callback::from(move |_| {
        handle.dispatch(Action::Fill(code.clone()));
        browser::focus_terminal(handle.terminal_id());
    });
    quiet_button("Insert", Some(accessible_name), onclick)
}

fn copy_button(handle: &LabHandle, code: &str) -> Html {
    let accessible_name = format!("Copy: {code}");
    let handle = handle.clone();
    let code = code.to_owned();
    let onclick = Callback::from(move |_| {
        let on_success = Action::Notify("Copied.");
        copy_then(
            &handle,
            &code,
            on_success,
            Action::Notify(CLIPBOARD_BLOCKED),
        );
    });
    quiet_button("Copy", Some(accessible_name), onclick)
}

/// Renders a line of code with preferred wrap points. It wraps between words if possible, otherwise
/// after a path separator, and in the middle of a name only as a last resort.
fn code_line(line: &str) -> Html {
    let mut children = Vec::new();
    for token in line.split_inclusive([' ', '\n']) {
        let word = token.trim_end_matches([' ', '\n']);
        let whitespace = &token[word.len()..];

        let mut segments = Vec::new();
        for segment in word.split_inclusive(['/', '\\']) {
            segments.push(text_element("span", "segment", segment));
            segments.push(group("wbr", "", Vec::new()));
        }
        children.push(group("span", "word", segments));
        children.push(text_node(whitespace));
    }
    group("span", "code-line", children)
}

pub fn paragraph(inlines: &[Inline]) -> Html {
    group("p", "", inlines.iter().map(render_inline).collect())
}

pub fn list_item(inlines: &[Inline]) -> Html {
    group("li", "", inlines.iter().map(render_inline).collect())
}

fn render_inline(inline: &Inline) -> Html {
    match inline {
        Inline::Text(text) => text_node(text),
        Inline::Code(code) => text_element("code", "", code),
        Inline::Strong(text) => text_element("strong", "", text),
        Inline::Emphasis(text) => text_element("em", "", text),
    }
}
