//! A block of commands, with buttons for getting them into the terminal.

use yew::prelude::*;

use crate::{
    view,
    web::{
        browser,
        effects::CLIPBOARD_BLOCKED,
        elements::{group, text_element, text_node},
        state::{Action, LabHandle},
        ui::{Button, CopyButton, Icon, Variant},
    },
};

/// Renders code with buttons to copy it or insert it at the prompt. Inserting never runs anything.
///
/// A long shell command is displayed and copied with line continuations, but inserted as one line.
pub fn code_block(handle: &LabHandle, code: &str) -> Html {
    let displayed = view::break_long_commands(code, handle.model().lab().start().flavour);

    let on_insert = {
        let handle = handle.clone();
        let lines = view::input_lines(code);
        move |_| {
            handle.dispatch(Action::Insert(lines.clone()));
            browser::focus_terminal(handle.terminal_id());
        }
    };
    let handle = handle.clone();
    let on_blocked = move |()| handle.dispatch(Action::Notify(CLIPBOARD_BLOCKED));

    html! {
        <div class="code-block">
            // Wrapping would hide where each of several lines really ends, so they scroll instead.
            if displayed.contains('\n') {
                <pre class="multiline" tabindex="0"><code>{ text_node(&displayed) }</code></pre>
            } else {
                <pre><code>{ code_line(&displayed) }</code></pre>
            }
            <div class="row">
                // The line may wrap on screen, and pressing Enter at the wrap would run half of it.
                if view::is_long_line(&displayed) {
                    <span class="code-note">{ "Enter this as one command" }</span>
                }
                <CopyButton text={displayed.clone()} {on_blocked} />
                <Button
                    label="Insert in terminal"
                    name={format!("Insert in terminal: {code}")}
                    icon={Icon::Terminal}
                    variant={Variant::Quiet}
                    onclick={on_insert}
                />
            </div>
        </div>
    }
}

/// Renders a line of code with preferred wrap points. It wraps between words if possible, otherwise
/// after a path separator, and in the middle of a name only as a last resort.
fn code_line(line: &str) -> Html {
    let mut children = Vec::new();
    for token in line.split_inclusive(' ') {
        let word = token.trim_end_matches(' ');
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
