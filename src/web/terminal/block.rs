//! Renders a block, which is one command and its output.

use std::rc::Rc;

use dojo_base::text::{Meaning, Span, Text};
use dojo_view::{Block, simulator_lines::is_notice};
use yew::prelude::*;

/// If a block has more lines than this, its output is rendered as plain text instead of as one
/// styled element per line.
const MAX_STYLED_LINES: usize = 1_000;

/// The number of lines in each segment of plain text. The browser lays out full segments on demand,
/// and `.segment.full` in `terminal.css` reserves this many lines for each.
const SEGMENT_LINES: usize = 100;

#[derive(Clone, Properties)]
pub(crate) struct BlockProps {
    pub block: Rc<Block>,
    /// Whether this is the screen's last block. If so, its final line is unfinished, and
    /// `PromptLine` renders that line in front of the prompt.
    pub is_last: bool,
}

impl PartialEq for BlockProps {
    /// Compares blocks by pointer, because comparing the text of thousands of blocks would be slow.
    /// Changing a block always creates a new allocation.
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.block, &other.block) && self.is_last == other.is_last
    }
}

#[function_component]
pub(crate) fn BlockView(BlockProps { block, is_last }: &BlockProps) -> Html {
    let lines = match block.lines.split_last() {
        Some((_, finished)) if *is_last => finished,
        _ => block.visible_lines(),
    };
    if lines.is_empty() {
        return Html::default();
    }

    // In a long block, only the first line (the prompt and command) keeps its styling.
    let (styled, unstyled) = if lines.len() > MAX_STYLED_LINES {
        lines.split_at(1)
    } else {
        (lines, &[][..])
    };
    let styled_lines = styled
        .iter()
        .enumerate()
        .map(|(index, line)| styled_line(index, line, index + 1 == lines.len()));

    // Yew ignores `key` attributes unless every sibling has one, so the keyed lines go in their own
    // fragment.
    html! {
        <div class="block" role="group" aria-label={format!("Command {}", block.id + 1)}>
            <>{ for styled_lines }</>
            if !unstyled.is_empty() {
                { long_output(block.id, unstyled) }
            }
        </div>
    }
}

fn styled_line(index: usize, line: &Text, ends_block: bool) -> Html {
    // The block's last newline is hidden so that it takes no space, but it stays in the DOM so that
    // it's included in copied text.
    let newline = if ends_block {
        html! { <span hidden=true>{ "\n" }</span> }
    } else {
        html! { "\n" }
    };
    if is_notice(line) {
        let text = html! { <span class="simulator-notice" translate="yes">{ line.plain() }</span> };
        return html! { <span key={index} class="line">{ text }{ newline }</span> };
    }
    let class = classes!(
        "line",
        (ends_block && line.is_empty()).then_some("blank"),
        is_table_row(line).then_some("tabular")
    );

    // Without a key, Yew would reuse this element for a different line when lines are added, and
    // a screen reader would lose its place.
    html! { <span key={index} {class}>{ for line.0.iter().map(styled_span) }{ newline }</span> }
}

/// Renders a span with the CSS class that corresponds to `span.meaning`. Ordinary output, by far
/// the most common kind, is a bare text node.
fn styled_span(span: &Span) -> Html {
    let class = match span.meaning {
        Meaning::Output => return html! { &span.text },
        Meaning::Prompt => "prompt",
        Meaning::Typed => "typed",
        Meaning::Secret => "secret",
    };
    html! { <span {class}>{ &span.text }</span> }
}

/// Returns `true` if `line` appears to be laid out in columns, so wrapping would garble it.
fn is_table_row(line: &Text) -> bool {
    line.0
        .iter()
        .any(|span| span.meaning == Meaning::Output && span.text.trim().contains("    "))
}

/// Renders long output, preceded by a button that opens it in the plain text dialog.
///
/// The button's visible label comes from the style sheet, so it isn't part of the output's text.
fn long_output(block_id: u64, lines: &[Text]) -> Html {
    html! {
        <>
            <button
                type="button"
                class="open-plain-text"
                data-open={block_id.to_string()}
                aria-label={format!("View these {} lines as plain text", lines.len())}
            ></button>
            <div class="block">{ unstyled_lines(lines) }</div>
        </>
    }
}

/// Renders lines as plain text.
///
/// The text is split into segments that the browser lays out only when they scroll into view.
pub(crate) fn unstyled_lines<'a>(lines: impl IntoIterator<Item = &'a Text>) -> Html {
    let mut segments = Vec::new();
    let mut text = String::new();
    let mut line_count = 0;
    for line in lines {
        for span in &line.0 {
            text.push_str(&span.text);
        }
        text.push('\n');

        line_count += 1;
        if line_count == SEGMENT_LINES {
            segments.push(html! { <div class="segment full">{ std::mem::take(&mut text) }</div> });
            line_count = 0;
        }
    }
    if line_count > 0 {
        segments.push(html! { <div class="segment">{ text }</div> });
    }
    segments.into_iter().collect()
}
