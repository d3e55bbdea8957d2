//! The line at the prompt: what the program printed last, its prompt, and a native input.

use std::borrow::Cow;

use dojo_base::text::undirected;
use wasm_bindgen::JsCast;
use web_sys::{ClipboardEvent, HtmlInputElement};
use yew::prelude::*;

use super::{
    editing,
    history_search::{Search, search_words},
    line_keys::{on_key, submit_character},
    names::name,
};
use crate::{
    lab::PromptKind,
    web::{
        browser,
        elements::text_node,
        state::{Action, LabHandle},
    },
};

/// The properties of a prompt line.
#[derive(Clone, PartialEq, Properties)]
pub struct PromptLineProps {
    /// The lab, at this terminal.
    pub handle: LabHandle,
    /// Another terminal is shown.
    pub hidden: bool,
}

/// The prompt and the input.
#[function_component]
pub fn PromptLine(PromptLineProps { handle, hidden }: &PromptLineProps) -> Html {
    let (screen, terminal) = (&handle.terminal().screen, handle.terminal_id());
    let input = use_node_ref();
    let choices = use_state_eq(Vec::<String>::new);
    let search = use_state_eq(|| None::<Search>);
    let prompt = screen.prompt();
    let masked = prompt.is_some_and(|prompt| prompt.kind == PromptKind::Hidden);
    use_input(handle, &input, masked, !hidden);
    let text = screen.open_line().plain() + prompt.map_or("", |prompt| &prompt.text);
    let prompt_id = format!("terminal-{terminal}-prompt");
    let placeholder = match prompt.map(|prompt| prompt.kind) {
        Some(PromptKind::Key) => Some("Space: next page, q: quit"),
        // On an empty screen, nothing else says where to type.
        kind => (screen.is_empty() && kind != Some(PromptKind::Hidden))
            .then_some("Type a command and press Enter"),
    };
    let onkeydown = on_key(handle, choices.setter(), &search);
    let onpaste = on_paste(handle);
    let oninput = Callback::from({
        let (handle, choices, search) = (handle.clone(), choices.setter(), search.clone());
        move |event: InputEvent| {
            choices.set(Vec::new());
            show_whole(&event);
            let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
                return;
            };
            match &*search {
                Some(now) => search.set(Some(Search {
                    text: input.value(),
                    skip: 0,
                    ..now.clone()
                })),
                None => submit_character(&handle, &input),
            }
        }
    });
    let onselectionchange = Callback::from(|event: Event| show_whole(&event));
    html! {
        <>
            <div class={classes!("prompt-line", prompt.is_none().then_some("busy"))}>
                <span class="prompt" id={prompt_id.clone()}>{ text_node(&text) }</span>
                <input ref={input} id={browser::terminal_input(terminal)} type={if masked { "password" } else { "text" }}
                    aria-label={name(terminal, " input")} {placeholder} aria-describedby={prompt_id} enterkeyhint="send"
                    autocapitalize="off" autocorrect="off" autocomplete="off" spellcheck="false"
                    {onkeydown} {onpaste} {oninput} {onselectionchange} />
                <span class="whole" aria-hidden="true" hidden=true><span /><span /><span /></span>
            </div>
            <p class="choices" role="status" aria-label="Completions">{ text_node(&choices.join("   ")) }</p>
            <p class="choices" role="status" aria-label="History search">
                { text_node(&search_words(handle, &search)) }
            </p>
            <p class="choices" role="status" aria-label="Queued lines">
                { waiting_words(handle.model().waiting_lines(terminal)) }
            </p>
        </>
    }
}

/// Fills the input on request, and moves the focus there on wide screens. A hidden entry is removed with its prompt,
/// also by an undo: otherwise it would become readable.
#[hook]
fn use_input(handle: &LabHandle, input: &NodeRef, masked: bool, shown: bool) {
    use_effect_with((masked, input.clone()), |(masked, input)| {
        let input = input.cast::<HtmlInputElement>().filter(|_| *masked);
        move || {
            if let Some(input) = input {
                browser::write(&input, "");
            }
        }
    });
    use_effect_with((handle.terminal_id(), shown), |(terminal, shown)| {
        if *shown && browser::is_wide() {
            browser::focus_terminal(*terminal);
        }
    });
    use_effect_with(
        (handle.terminal().fill().clone(), input.clone()),
        |(fill, input)| {
            if let Some(input) = input.cast::<HtmlInputElement>().filter(|_| fill.number > 0) {
                editing::fill(&input, &fill.text);
                if fill.select {
                    editing::select_placeholder(&input);
                }
            }
        },
    );
}

/// Shows a line that is wider than its input as text that breaks, with its caret or selection, in place of the input. A
/// line with characters that change its direction is shown in the same way. A hidden entry is never shown.
fn show_whole(event: &Event) {
    let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
        return;
    };
    let Some(whole) = input.next_element_sibling() else {
        return;
    };
    // The names are valid. Without the text, the input has its own width.
    _ = whole.set_attribute("hidden", "");
    let is_directed = matches!(undirected(&input.value()), Cow::Owned(_));
    let is_cut =
        (is_directed || input.scroll_width() > input.client_width()) && input.type_() != "password";
    let parts = if is_cut {
        editing::parts(&input)
    } else {
        Default::default()
    };
    for (index, part) in (0..).zip(&parts) {
        if let Some(element) = whole.children().item(index) {
            element.set_text_content(Some(&undirected(part)));
        }
    }
    if is_cut {
        _ = whole.remove_attribute("hidden");
        whole.scroll_into_view_with_bool(false);
    }
}

/// Returns what is shown below the line while lines wait.
fn waiting_words(count: usize) -> String {
    match count {
        0 => String::new(),
        1 => "1 line queued. Press Ctrl-C to discard it.".to_owned(),
        count => format!("{count} lines queued. Press Ctrl-C to discard them."),
    }
}

/// Submits each complete line of a pasted text. The rest stays in the input.
fn on_paste(handle: &LabHandle) -> Callback<Event> {
    let handle = handle.clone();
    Callback::from(move |event: Event| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
            return;
        };
        let pasted = event
            .dyn_ref::<ClipboardEvent>()
            .and_then(ClipboardEvent::clipboard_data);
        let text = pasted
            .and_then(|data| data.get_data("text").ok())
            .unwrap_or_default();
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        if !text.contains('\n') {
            return;
        }
        event.prevent_default();
        let whole = editing::insert(&input, &text);
        let mut lines: Vec<String> = whole.split('\n').map(str::to_owned).collect();
        let rest = lines.pop().unwrap_or_default();
        editing::fill(&input, &rest);
        handle.act(Action::Submit(lines));
    })
}
