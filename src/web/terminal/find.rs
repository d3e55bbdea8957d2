//! The search bar for a terminal's scrollback.
//!
//! Matches are marked with the CSS Custom Highlight API, so searching never changes the output's
//! DOM. Browsers that lack the API still scroll from match to match.

use dojo_lab::TerminalId;
use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Document, KeyboardEvent, Node, Range};
use yew::prelude::*;

use super::names::output_id;
use crate::web::{
    browser,
    elements::quiet_button,
    state::LabHandle,
    ui::{Button, Icon, Variant},
};

const MAX_MATCHES: usize = 2_000;

/// The value of `NodeFilter.SHOW_TEXT`, which limits a tree walker to text nodes.
const SHOW_TEXT: u32 = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Target {
    Newest,
    Previous,
    Next,
}

#[derive(Clone, PartialEq, Properties)]
struct SearchBarProps {
    handle: LabHandle,
    on_close: Callback<()>,
}

pub(crate) fn search_field_id(terminal: TerminalId) -> String {
    format!("terminal-{terminal}-find")
}

pub(crate) fn search_bar(handle: &LabHandle, on_close: Callback<()>) -> Html {
    html! { <SearchBar handle={handle.clone()} {on_close} /> }
}

#[function_component]
fn SearchBar(SearchBarProps { handle, on_close }: &SearchBarProps) -> Html {
    let terminal = handle.terminal_id();
    let status = use_state_eq(String::new);
    let current_index = use_mut_ref(|| 0_usize);
    use_effect_with((), move |()| {
        browser::focus(&search_field_id(terminal));
        || highlight_matches(&[], None)
    });

    let go_to = {
        let status = status.setter();
        Callback::from(move |target| {
            status.set(go_to_match(
                terminal,
                &mut current_index.borrow_mut(),
                target,
            ));
        })
    };
    html! {
        <div class="find" role="search" aria-label="Terminal search">
            <input
                id={search_field_id(terminal)}
                type="search"
                aria-label="Search for"
                placeholder="Search the output"
                autocomplete="off"
                spellcheck="false"
                oninput={go_to.reform(|_| Target::Newest)}
                onkeydown={on_key_down(&go_to, on_close)}
            />
            { arrow_button(&go_to, "Previous match", Icon::ChevronUp, Target::Previous) }
            { arrow_button(&go_to, "Next match", Icon::ChevronDown, Target::Next) }
            <span role="status" aria-label="Search results">{ &*status }</span>
            { quiet_button("×", Some("Close search".to_owned()), on_close.reform(|_| ())) }
        </div>
    }
}

fn on_key_down(go_to: &Callback<Target>, on_close: &Callback<()>) -> Callback<KeyboardEvent> {
    let go_to = go_to.clone();
    let on_close = on_close.clone();
    Callback::from(move |event: KeyboardEvent| match event.key().as_str() {
        // A search starts at the newest match, so Enter moves up through older output.
        "Enter" if event.shift_key() => go_to.emit(Target::Next),
        "Enter" => go_to.emit(Target::Previous),
        "Escape" => on_close.emit(()),
        _ => {}
    })
}

fn arrow_button(go_to: &Callback<Target>, label: &'static str, icon: Icon, target: Target) -> Html {
    let onclick = go_to.reform(move |_| target);
    html! { <Button name={label} title={label} {icon} variant={Variant::Quiet} {onclick} /> }
}

/// Sets `index` to the `target` match and scrolls to it. Returns a status such as "3 of 12".
///
/// The search runs again on every call, because the output might have changed.
fn go_to_match(terminal: TerminalId, index: &mut usize, target: Target) -> String {
    let query = browser::input_value(&search_field_id(terminal));
    let matches = find_matches(terminal, &query).unwrap_or_default();
    let Some(last) = matches.len().checked_sub(1) else {
        highlight_matches(&[], None);
        return if query.is_empty() {
            String::new()
        } else {
            "No matches".to_owned()
        };
    };

    *index = match target {
        Target::Newest => last,
        Target::Next if *index >= last => 0,
        Target::Next => *index + 1,
        Target::Previous if *index == 0 => last,
        Target::Previous => (*index - 1).min(last),
    };
    let current = &matches[*index];
    highlight_matches(&matches, Some(current));
    scroll_to_center(current);

    if matches.len() == MAX_MATCHES && target == Target::Newest {
        format!("{MAX_MATCHES}+ matches, newest first")
    } else {
        format!("{} of {}", *index + 1, matches.len())
    }
}

/// Searches a terminal's output for `query`, ignoring ASCII case. Returns up to [`MAX_MATCHES`] of
/// the most recent matches, oldest first.
///
/// Returns `None` if `query` is empty or the output isn't in the DOM.
fn find_matches(terminal: TerminalId, query: &str) -> Option<Vec<Range>> {
    if query.is_empty() {
        return None;
    }
    let query = query.to_ascii_lowercase();
    let output = browser::element(&output_id(terminal))?;
    let document = web_sys::window()?.document()?;
    let walker = document
        .create_tree_walker_with_what_to_show(&output, SHOW_TEXT)
        .ok()?;

    let mut matches = Vec::new();
    while let Ok(Some(node)) = walker.next_node() {
        let text = node.node_value().unwrap_or_default();
        for (start, _) in text.to_ascii_lowercase().match_indices(&query) {
            matches.extend(text_range(&document, &node, &text, start, query.len()));
        }
    }
    let excess = matches.len().saturating_sub(MAX_MATCHES);
    Some(matches.split_off(excess))
}

/// Creates a DOM range within the text node `node`, whose contents are `text`. `start` and `len`
/// are in bytes, and are converted to the DOM's UTF-16 offsets.
fn text_range(
    document: &Document,
    node: &Node,
    text: &str,
    start: usize,
    len: usize,
) -> Option<Range> {
    let to_utf16 = |end: usize| {
        Some(u32::try_from(text.get(..end)?.encode_utf16().count()).unwrap_or(u32::MAX))
    };
    let range = document.create_range().ok()?;
    range.set_start(node, to_utf16(start)?).ok()?;
    range.set_end(node, to_utf16(start + len)?).ok()?;
    Some(range)
}

/// Scrolls the terminal so that `range` is vertically centered.
fn scroll_to_center(range: &Range) {
    let Some(parent) = range
        .start_container()
        .ok()
        .and_then(|node| node.parent_element())
    else {
        return;
    };
    let Ok(Some(scroller)) = parent.closest(".scroller") else {
        return;
    };

    // A segment of long output isn't laid out until it's near the viewport, so bring it into view
    // before measuring.
    if parent.class_list().contains("segment") {
        parent.scroll_into_view();
    }

    let bounds = range.get_bounding_client_rect();
    let viewport = scroller.get_bounding_client_rect();
    let distance = bounds.top() - viewport.top() - viewport.height() / 2.0;
    scroller.set_scroll_top(scroller.scroll_top().saturating_add(distance as i32));
}

/// Highlights every range in `matches` and gives `current` a separate style. Any previous
/// highlights are cleared.
fn highlight_matches(matches: &[Range], current: Option<&Range>) {
    // Ignore the error if the browser doesn't support highlights.
    if set_highlight("found", matches.iter()).is_ok() {
        _ = set_highlight("found-now", current.into_iter());
    }
}

/// Calls `CSS.highlights.set(name, new Highlight(...ranges))`.
fn set_highlight<'a>(name: &str, ranges: impl Iterator<Item = &'a Range>) -> Result<(), JsValue> {
    let global = js_sys::global();
    let constructor: Function = Reflect::get(&global, &"Highlight".into())?.dyn_into()?;
    let ranges: Array = ranges.collect();
    let highlight = Reflect::construct(&constructor, &ranges)?;

    let css = Reflect::get(&global, &"CSS".into())?;
    let registry = Reflect::get(&css, &"highlights".into())?;
    let set: Function = Reflect::get(&registry, &"set".into())?.dyn_into()?;
    set.call2(&registry, &name.into(), &highlight).map(drop)
}
