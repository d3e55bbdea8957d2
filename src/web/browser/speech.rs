//! Sends plain text to screen readers.

use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::{Element, Node};

use super::{create_element, element};

/// The ID of the live region that the root component renders.
pub(crate) const ANNOUNCER_ID: &str = "announcer";

/// How long a message stays in the page. A busy screen reader can be slow to fetch it, but someone
/// who reads the page shouldn't find everything twice.
const MESSAGE_MS: u32 = 10_000;

const SILENT: &str = "button, .row, .definition, .explain, dialog, [hidden], [aria-hidden=true]";
const BLOCKS: &str = "p, li, h2, h3, pre, tr, summary, legend, label";
const CELLS: &str = "th, td, .badge";

/// Announces `text` after any earlier messages. Each message is a new element with a single text
/// node, because screen readers reorder the parts of anything richer.
pub(crate) fn announce(text: &str) {
    if let Some((region, message)) = element(ANNOUNCER_ID).zip(create_element("p")) {
        message.set_text_content(Some(text));
        _ = region.append_child(&message);
        Timeout::new(MESSAGE_MS, move || message.remove()).forget();
    }
}

/// Returns the text in `element` without its controls, with a line for each block. Unlike
/// `innerText`, this works in a pane that the layout has hidden.
pub(crate) fn spoken_text(element: &Element) -> String {
    let mut text = String::new();
    append_children(element, &mut text);
    text.trim().to_owned()
}

fn append_children(parent: &Node, text: &mut String) {
    for node in std::iter::successors(parent.first_child(), Node::next_sibling) {
        let Some(element) = node.dyn_ref::<Element>() else {
            text.extend(node.text_content());
            continue;
        };
        let is = |selector| element.matches(selector).unwrap_or_default();
        if is(SILENT) {
            continue;
        }
        append_children(&node, text);
        if is(CELLS) {
            text.push(' ');
        } else if is(BLOCKS) && !text.ends_with('\n') {
            text.push('\n');
        }
    }
}
