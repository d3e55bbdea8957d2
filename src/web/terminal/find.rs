//! The search bar for a terminal's scrollback.
//!
//! Matches are marked with the CSS Custom Highlight API, so searching never changes the output's
//! DOM. Browsers that lack the API still scroll from match to match.

use dojo_lab::TerminalId;
use gloo::timers::callback::Timeout;
use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Document, KeyboardEvent, Node, Range};
use yew::prelude::*;

use super::{
    auto_scroll::stay_in_place,
    names::{output_id, prompt_id},
};
use crate::web::{
    browser,
    elements::quiet_button,
    state::LabHandle,
    ui::{Button, Icon, Variant},
};

const MAX_MATCHES: usize = 2_000;

/// The room to leave beside a match that's scrolled in from the side, in CSS pixels.
const MATCH_MARGIN: f64 = 24.0;

/// How long the browser gets to lay out the old output around a match, which can move it.
const SETTLE_MS: u32 = 100;

/// The value of `NodeFilter.SHOW_TEXT`, which limits a tree walker to text nodes.
const SHOW_TEXT: u32 = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Target {
    Newest,
    Previous,
    Next,
}

/// The match that the terminal has scrolled to.
#[derive(Default)]
struct Selection {
    index: usize,
    /// Centers the match again once it has settled.
    settling: Option<Timeout>,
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
    let selection = use_mut_ref(Selection::default);
    use_effect_with((), move |()| {
        browser::focus(&search_field_id(terminal));
        || highlight_matches(&[], None)
    });

    let go_to = {
        let status = status.setter();
        Callback::from(move |target| {
            status.set(go_to_match(terminal, &mut selection.borrow_mut(), target));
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

/// Selects the `target` match and scrolls to it. Returns a status such as "3 of 12".
///
/// The search runs again on every call, because the output might have changed.
fn go_to_match(terminal: TerminalId, selection: &mut Selection, target: Target) -> String {
    let Selection { index, settling } = selection;
    *settling = None;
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
    let current = current.clone();
    *settling = Some(Timeout::new(SETTLE_MS, move || {
        scroll_to_center(&current);
    }));

    if matches.len() == MAX_MATCHES && target == Target::Newest {
        format!("{MAX_MATCHES}+ matches, newest first")
    } else {
        format!("{} of {}", *index + 1, matches.len())
    }
}

/// A terminal's text, and the DOM nodes that it came from.
#[derive(Default)]
struct ScreenText {
    text: String,
    /// Each text node, and the byte offset in `text` at which it starts.
    nodes: Vec<(usize, Node)>,
}

impl ScreenText {
    /// Reads the scrollback and then the prompt. Returns `None` if they aren't in the DOM.
    fn read(document: &Document, terminal: TerminalId) -> Option<Self> {
        let mut screen = Self::default();
        for id in [output_id(terminal), prompt_id(terminal)] {
            let walker = document
                .create_tree_walker_with_what_to_show(browser::element(&id)?.as_ref(), SHOW_TEXT)
                .ok()?;
            while let Ok(Some(node)) = walker.next_node() {
                let start = screen.text.len();
                screen.text.push_str(&node.node_value().unwrap_or_default());
                screen.nodes.push((start, node));
            }
        }
        Some(screen)
    }

    /// Creates the DOM range for a nonempty range of bytes, which can span several nodes.
    fn range(&self, document: &Document, start: usize, end: usize) -> Option<Range> {
        // Returns the node that has `byte`, and the UTF-16 distance from its start to `offset`.
        let position = |byte: usize, offset: usize| {
            let count = self.nodes.partition_point(|(start, _)| *start <= byte);
            let (node_start, node) = self.nodes[..count].last()?;
            let units = self.text.get(*node_start..offset)?.encode_utf16().count();
            Some((node, u32::try_from(units).ok()?))
        };
        let range = document.create_range().ok()?;
        let (node, offset) = position(start, start)?;
        range.set_start(node, offset).ok()?;
        let (node, offset) = position(end - 1, end)?;
        range.set_end(node, offset).ok()?;
        Some(range)
    }
}

/// Searches a terminal for `query`, ignoring ASCII case. Returns up to [`MAX_MATCHES`] of the most
/// recent matches, oldest first.
///
/// Returns `None` if `query` is empty or the terminal isn't in the DOM.
fn find_matches(terminal: TerminalId, query: &str) -> Option<Vec<Range>> {
    if query.is_empty() {
        return None;
    }
    let document = web_sys::window()?.document()?;
    let mut screen = ScreenText::read(&document, terminal)?;
    screen.text.make_ascii_lowercase();
    let mut matches: Vec<_> = (screen.text.rmatch_indices(&query.to_ascii_lowercase()))
        .take(MAX_MATCHES)
        .filter_map(|(start, text)| screen.range(&document, start, start + text.len()))
        .collect();
    matches.reverse();
    Some(matches)
}

/// Scrolls the terminal so that `range` is vertically centered, and sideways only if it has to.
fn scroll_to_center(range: &Range) -> Option<()> {
    let parent = range.start_container().ok()?.parent_element()?;
    let scroller = parent.closest(".scroller").ok()??;

    // A segment of long output isn't laid out until it's near the viewport, so bring it into view
    // before measuring.
    if parent.class_list().contains("segment") {
        parent.scroll_into_view();
    }
    scroller.set_scroll_left(0);

    let bounds = range.get_bounding_client_rect();
    let viewport = scroller.get_bounding_client_rect();
    let overhang = bounds.right() - viewport.left() - f64::from(scroller.client_width());
    let sideways = if overhang > 0.0 {
        overhang + MATCH_MARGIN
    } else {
        0.0
    };
    let down = bounds.top() - viewport.top() - viewport.height() / 2.0;
    scroller.scroll_by_with_x_and_y(sideways, down);
    stay_in_place(&scroller);
    Some(())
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
