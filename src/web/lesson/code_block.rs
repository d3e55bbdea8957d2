//! A block of commands, with buttons for getting them into the terminal.

use yew::prelude::*;

use crate::web::{
    browser,
    effects::CLIPBOARD_BLOCKED,
    elements::{group, text_element, text_node},
    state::{Action, LabHandle},
    ui::{Button, CopyButton, Icon, Variant},
};

/// How a line ends if the command continues on the next one, in Bash and in Command Prompt.
const CONTINUATIONS: [&str; 2] = [" \\", " ^"];

/// Renders code with buttons to copy it or insert it at the prompt. Inserting never runs anything.
///
/// A long shell command is displayed and copied with line continuations, but inserted as one line.
pub(crate) fn code_block(handle: &LabHandle, code: &str) -> Html {
    let displayed = dojo_view::break_long_commands(code, handle.model().lab().start().flavour);

    let on_insert = {
        let handle = handle.clone();
        let lines = dojo_view::input_lines(code);
        move |_| {
            handle.dispatch(Action::Insert(lines.clone()));
            browser::focus_terminal(handle.terminal_id());
        }
    };
    let insert = html! {
        <Button
            label="Insert in terminal"
            name={format!("Insert in terminal: {code}")}
            icon={Icon::Terminal}
            variant={Variant::Quiet}
            onclick={on_insert}
        />
    };
    code_with_action(handle, &displayed, insert)
}

/// Renders `code` as it is, with a **Copy** button and then `action`.
pub(crate) fn code_with_action(handle: &LabHandle, code: &str, action: Html) -> Html {
    let handle = handle.clone();
    let on_blocked = move |()| handle.dispatch(Action::Notify(CLIPBOARD_BLOCKED));
    html! {
        <div class="code-block">
            <pre translate="no"><code>{ for code.split_inclusive('\n').map(code_line) }</code></pre>
            <div class="row">
                // The line may wrap on screen, and pressing Enter at the wrap would run half of it.
                if dojo_view::is_long_line(code) {
                    <span class="code-note">{ "Enter this as one command" }</span>
                }
                // A transcript's output must never be pasted as commands.
                <CopyButton text={dojo_view::input_lines(code).join("\n")} {on_blocked} />
                { action }
            </div>
        </div>
    }
}

/// Renders code with no buttons. Like [`code_block`], it doesn't wrap at an option's hyphens.
pub(super) fn plain_code(code: &str) -> Html {
    html! {
        <pre translate="no" class="command"><code>{ for code.split_inclusive('\n').map(code_line) }</code></pre>
    }
}

/// Properties for [`CopyableCode`].
#[derive(PartialEq, Properties)]
pub(crate) struct CopyableCodeProps {
    pub code: AttrValue,
}

/// A code block with a **Copy** button, for a page that has no terminal.
#[function_component]
pub(crate) fn CopyableCode(CopyableCodeProps { code }: &CopyableCodeProps) -> Html {
    let is_blocked = use_state_eq(|| false);
    let set_blocked = is_blocked.setter();
    html! {
        <div class="code-block">
            <pre translate="no"><code>{ for code.split_inclusive('\n').map(code_line) }</code></pre>
            <div class="row no-print">
                if *is_blocked {
                    <span class="code-note" role="alert">{ CLIPBOARD_BLOCKED }</span>
                }
                <CopyButton text={code} on_blocked={move |()| set_blocked.set(true)} />
            </div>
        </div>
    }
}

/// Renders a line of code with preferred wrap points. It wraps between words if possible, otherwise
/// after a path separator or a comma, and in the middle of a name only as a last resort.
fn code_line(line: &str) -> Html {
    let text = line.trim_end_matches('\n');
    // A continuation character stays with the last word, so that it never wraps by itself.
    let command = CONTINUATIONS
        .iter()
        .find_map(|continuation| text.strip_suffix(continuation))
        .filter(|command| command.ends_with(|last| last != ' '))
        .unwrap_or(text);

    let mut children = Vec::new();
    let mut tokens = command.split_inclusive(' ').peekable();
    while let Some(token) = tokens.next() {
        let word = token.trim_end_matches(' ');
        let mut segments: Vec<_> = word
            .split_inclusive(['/', '\\', ','])
            .map(str::to_owned)
            .collect();
        if tokens.peek().is_none()
            && let Some(last) = segments.last_mut()
        {
            last.push_str(&text[command.len()..]);
        }
        let segments = segments.iter().map(|segment| {
            html! { <>{ text_element("span", "segment", segment) }<wbr /></> }
        });
        children.push(group("span", "word", segments.collect()));
        children.push(text_node(&token[word.len()..]));
    }
    children.push(text_node(&line[text.len()..]));
    group("span", "code-line", children)
}
