//! The prompt line: any unfinished line of output, the program's prompt, and a native `<input>`.

use std::borrow::Cow;

use dojo_base::{console::PromptKind, text::escape_bidi};
use dojo_view::editing::Readline;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::{
    clipboard::{copy_lines, on_paste},
    early_input::use_early_input,
    editing,
    history_search::{HistorySearch, SEARCH_PROMPT, search_status},
    line_keys::{on_key_down, submit_if_single_key},
    names::{accessible_name, prompt_id},
    password_field::use_field_switch,
    unsent::{self, use_unsent_line},
};
use crate::web::{
    browser,
    effects::act_and_focus,
    elements::text_node,
    state::{Action, LabHandle},
    ui::Button,
};

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PromptLineProps {
    /// The lab handle scoped to this terminal, which isn't necessarily the visible one.
    pub handle: LabHandle,
    pub hidden: bool,
}

/// A terminal's prompt and input field. Any tab completions, history search status, and queued
/// input are shown below the prompt.
#[function_component]
pub(crate) fn PromptLine(PromptLineProps { handle, hidden }: &PromptLineProps) -> Html {
    let screen = &handle.terminal().screen;
    let terminal = handle.terminal_id();
    let input = use_node_ref();
    let completions = use_state_eq(Vec::<String>::new);
    let search = use_state_eq(|| None::<HistorySearch>);
    let readline = use_mut_ref(Readline::default);
    let prompt = screen.prompt();
    let kind = prompt.map(|prompt| prompt.kind);
    let is_masked = kind == Some(PromptKind::Hidden);
    use_field_switch(handle, &input, is_masked);
    use_input_effects(handle, &input, !hidden);
    use_unsent_line(handle, &input);
    use_early_input(handle, &input);

    let prompt_text = if search.is_some() {
        SEARCH_PROMPT.to_owned()
    } else {
        screen.partial_line().plain() + prompt.map_or("", |prompt| &prompt.text)
    };
    let input_type = if is_masked { "password" } else { "text" };
    let placeholder = if kind == Some(PromptKind::Key) {
        Some("Space: next page, q: quit")
    } else if screen.is_empty() && !is_masked {
        // Show a placeholder, since an empty screen gives no other hint about where to type.
        Some("Type a command")
    } else {
        None
    };

    let search_help = (search.as_ref()).and_then(|it| it.query.is_empty().then_some("yes"));

    let onkeydown = on_key_down(handle, completions.setter(), &search, readline);
    let onpaste = on_paste(handle);
    let oninput = on_input(handle, completions.setter(), &search);
    let onselectionchange = Callback::from(|event: Event| update_wrapped_line(&event));
    html! {
        <>
            <div class={classes!("prompt-line", prompt.is_none().then_some("busy"))}>
                // As the input's description, each new prompt would be spoken before the output.
                <span class="prompt" id={prompt_id(terminal)}>{ text_node(&prompt_text) }</span>
                <input
                    key={input_type}
                    ref={input}
                    id={browser::terminal_input_id(terminal)}
                    type={input_type}
                    aria-label={accessible_name(terminal, " input")}
                    {placeholder}
                    enterkeyhint="send"
                    autocapitalize="off"
                    autocorrect="off"
                    autocomplete="off"
                    spellcheck="false"
                    {onkeydown}
                    {onpaste}
                    oncopy={copy_lines}
                    oncut={copy_lines}
                    {oninput}
                    {onselectionchange}
                />
                <span class="wrapped-line" aria-hidden="true" hidden=true>
                    <span /><span /><span />
                </span>
            </div>
            <p class="prompt-status" role="status" aria-label="Completions">
                { text_node(&completions.join("   ")) }
            </p>
            <p class="prompt-status" role="status" aria-label="History search" translate={search_help}>
                { text_node(&search_status(handle, search.as_ref())) }
            </p>
            <p class="prompt-status" role="status" aria-label="Queued lines" translate="yes">
                { queue_status(handle) }
            </p>
            if handle.terminal().paste_status().is_some() {
                <p class="prompt-status" translate="yes">
                    <Button
                        label="Discard"
                        name="Discard waiting lines"
                        onclick={act_and_focus(handle, terminal, Action::DiscardPaste)}
                    />
                </p>
            }
        </>
    }
}

/// Keeps the input's text and focus in sync with the model.
#[hook]
fn use_input_effects(handle: &LabHandle, input: &NodeRef, is_visible: bool) {
    // Focus the terminal when it becomes visible, but only in the wide layout.
    use_effect_with(
        (handle.terminal_id(), is_visible),
        |&(terminal, is_visible)| {
            if is_visible && browser::is_wide() {
                browser::focus_terminal(terminal);
            }
        },
    );

    // Fill the input whenever the model asks to, such as when a command is recalled from the
    // history. A request number of 0 means that there hasn't been a request yet.
    let request = handle.terminal().fill().clone();
    use_effect_with((request, input.clone()), |(request, input)| {
        if request.number > 0
            && let Some(input) = input.cast::<HtmlInputElement>()
        {
            editing::set_line(&input, &request.text);
            if request.select {
                editing::select_placeholder(&input);
            }
        }
    });
}

fn on_input(
    handle: &LabHandle,
    completions: UseStateSetter<Vec<String>>,
    search: &UseStateHandle<Option<HistorySearch>>,
) -> Callback<InputEvent> {
    let handle = handle.clone();
    let search = search.clone();
    Callback::from(move |event: InputEvent| {
        completions.set(Vec::new());
        update_wrapped_line(&event);

        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
            return;
        };
        unsent::remember(&handle, &input);
        match &*search {
            Some(current) => search.set(Some(HistorySearch {
                query: input.value(),
                skip: 0,
                ..current.clone()
            })),
            None => submit_if_single_key(&handle, &input),
        }
    })
}

/// Shows a wrapped copy of the typed line when it's too long for the `<input>`, which can't wrap.
/// The copy mirrors the caret position or selection.
///
/// The copy also appears if the text has line breaks, or bidirectional formatting characters, which
/// are shown as escape codes. Passwords are never shown.
fn update_wrapped_line(event: &Event) {
    let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
        return;
    };
    let Some(wrapped) = input.next_element_sibling() else {
        return;
    };

    // Hide the copy first so that the input is measured at its normal width. The result can be
    // ignored, because this fails only for an invalid attribute name.
    _ = wrapped.toggle_attribute_with_force("hidden", true);
    let text = editing::text(&input);
    let has_controls = text.contains('\n') || matches!(escape_bidi(&text), Cow::Owned(_));
    // Measuring forces a layout, which isn't needed when Enter has just cleared the line.
    let overflows = !text.is_empty() && input.scroll_width() > input.client_width();
    let needs_copy = (has_controls || overflows) && input.type_() != "password";

    let segments = if needs_copy {
        editing::split_at_selection(&input)
    } else {
        Default::default()
    };
    for (index, segment) in (0..).zip(&segments) {
        if let Some(span) = wrapped.children().item(index) {
            span.set_text_content(Some(&escape_bidi(segment)));
        }
    }
    if needs_copy {
        _ = wrapped.remove_attribute("hidden");
        browser::reveal_in_terminal(&wrapped);
        // The caret is at the end, so the last line mustn't touch the terminal's edge.
        if segments.last().is_some_and(|after| after.is_empty()) {
            super::show_prompt();
        }
    }
}

fn queue_status(handle: &LabHandle) -> String {
    if let Some(status) = handle.terminal().paste_status() {
        return status;
    }
    let queued = handle.model().queued_lines(handle.terminal_id());
    match (queued, handle.terminal().lines_to_insert()) {
        (0, 0) => String::new(),
        (0, 1) => "1 more line to insert after this one. Press Ctrl-C to cancel.".to_owned(),
        (0, count) => {
            format!("{count} more lines to insert, one at a time. Press Ctrl-C to cancel.")
        }
        (1, _) => "1 line queued. Press Ctrl-C to discard it.".to_owned(),
        (count, _) => format!("{count} lines queued. Press Ctrl-C to discard them."),
    }
}
