//! Assembles the toolbar and each terminal's scrollback and prompt line.

use dojo_view::{SAVED_LINES, SCREEN_LINES};
use wasm_bindgen::JsCast;
use web_sys::{ClipboardEvent, Element, HtmlInputElement};
use yew::prelude::*;

use super::{
    auto_scroll::use_auto_scroll,
    double_click::extend_selection,
    find::search_field_id,
    names::{accessible_name, output_id},
    page::scrollback,
    plain_text,
    prompt_line::PromptLine,
    ruler::use_ruler,
    toolbar::toolbar,
    touch::touch_row,
};
use crate::web::{
    browser, deferred,
    effects::after_render,
    state::LabHandle,
    ui::{Button, Icon},
};

/// Renders all of the lab's terminals and hides all but the active one.
///
/// Hidden terminals stay mounted so that they keep their state, such as a partially typed line.
pub fn terminals(handle: &LabHandle) -> Html {
    let can_search = deferred::learner_pages().is_some();
    html! { <><Terminals handle={handle.clone()} {can_search} />{ plain_text::dialog() }</> }
}

#[derive(PartialEq, Properties)]
struct TerminalsProps {
    /// Causes a render when the search bar has loaded.
    can_search: bool,
    handle: LabHandle,
}

/// The terminals share one toolbar. If a tab disappeared along with its terminal, a screen reader
/// would miss that the focus had moved to the other prompt.
#[function_component]
fn Terminals(TerminalsProps { handle, .. }: &TerminalsProps) -> Html {
    let model = handle.model();
    let terminal = model.active_terminal();
    let active = handle.for_terminal(terminal);
    let searched = use_state_eq(|| None);
    let previous_view = use_mut_ref(|| "all");
    let set_searched = searched.setter();
    let open_search = Callback::from(move |()| {
        set_searched.set(Some(terminal));
        after_render(move || browser::focus(&search_field_id(terminal)));
    });
    let set_searched = searched.setter();
    let close_search = Callback::from(move |()| {
        set_searched.set(None);
        browser::focus_terminal(terminal);
    });

    // Yew ignores `key` attributes unless every sibling has one, so the terminals go in their own
    // list. Without keys, a new terminal could reuse a closed terminal's elements.
    let panes: Html = model
        .terminals()
        .iter()
        .map(|terminal| {
            let id = terminal.id;
            let hidden = id != model.active_terminal();
            html! { <TerminalPane key={id} handle={handle.for_terminal(id)} {hidden} /> }
        })
        .collect();
    html! {
        <div class="terminals">
            { toolbar(&active, &open_search, &mut previous_view.borrow_mut()) }
            if *searched == Some(terminal) {
                if let Some(pages) = deferred::learner_pages() {
                    { (pages.search_bar)(&active, close_search) }
                } else {
                    <p class="find">{ "Loading…" }</p>
                }
            }
            { panes }
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct TerminalPaneProps {
    /// A lab handle that's scoped to this pane's terminal, even when another terminal is visible.
    handle: LabHandle,
    hidden: bool,
}

#[function_component]
fn TerminalPane(TerminalPaneProps { handle, hidden }: &TerminalPaneProps) -> Html {
    let terminal = handle.terminal_id();
    let screen = &handle.terminal().screen;
    let auto_scroll = use_auto_scroll(handle.terminal().submitted_lines());
    let ruler = use_ruler(auto_scroll.on_resize);

    let on_jump = Callback::from(move |_| {
        auto_scroll.jump_to_latest.emit(());
        browser::focus_terminal(terminal);
    });

    html! {
        <section
            class="terminal"
            aria-label={accessible_name(terminal, "")}
            hidden={*hidden}
            data-busy={screen.prompt().is_none().to_string()}
        >
            <div
                class="scroller"
                ref={auto_scroll.scroller}
                onscroll={auto_scroll.on_scroll}
                onclick={on_output_click(handle)}
                ondblclick={|event: MouseEvent| extend_selection(&event)}
                oncopy={Callback::from(copy_exact_text)}
            >
                { ruler }
                <div class="terminal-content" translate="no">
                    if screen.is_truncated() {
                        <p class="truncation-notice" translate="yes">{ truncation_notice() }</p>
                    }
                    <div
                        role="log"
                        id={output_id(terminal)}
                        aria-label={accessible_name(terminal, " output")}
                        aria-live="off"
                        class="log"
                    >
                        { scrollback(screen) }
                    </div>
                    <PromptLine handle={handle.clone()} hidden={*hidden} />
                </div>
            </div>
            if auto_scroll.is_scrolled_up {
                <Button
                    class="jump-to-latest"
                    label="Jump to latest"
                    icon={Icon::ChevronDown}
                    onclick={on_jump}
                />
            }
            { touch_row(handle) }
        </section>
    }
}

/// Returns the click handler for a terminal's output. Clicking the button above long output opens
/// the plain text dialog, and clicking anywhere else focuses the prompt.
///
/// The prompt isn't focused while text is selected, because that would clear the selection. It's
/// also focused without scrolling, so that both clicks of a double-click land on the same word.
fn on_output_click(handle: &LabHandle) -> Callback<MouseEvent> {
    let handle = handle.clone();
    Callback::from(move |event: MouseEvent| {
        let block_id = event
            .target_dyn_into::<Element>()
            .and_then(|element| element.get_attribute("data-open"))
            .and_then(|id| id.parse().ok());
        if let Some(block_id) = block_id {
            plain_text::open(&handle, Some(block_id));
        } else if !browser::has_selection() {
            browser::focus_terminal_without_scrolling(handle.terminal_id());
        }
    })
}

/// Handles a `copy` event by putting the exact selected text on the clipboard. By default, the
/// browser would add line breaks between elements.
fn copy_exact_text(event: Event) {
    let Some(event) = event.dyn_ref::<ClipboardEvent>() else {
        return;
    };
    let is_in_input = event
        .target()
        .is_some_and(|target| target.has_type::<HtmlInputElement>());
    if !is_in_input
        && let Some(text) = browser::selected_text()
        && let Some(data) = event.clipboard_data()
        && data.set_data("text/plain", &text).is_ok()
    {
        event.prevent_default();
    }
}

fn truncation_notice() -> String {
    format!(
        "Older output was discarded. The terminal keeps the last {SCREEN_LINES} lines of output. \
         If you reload the page, up to {SAVED_LINES} of the most recent lines are restored."
    )
}
