//! Types into the terminal and reads its prompt and output.

use dojo_test_support::walk_through::WalkThroughTerminal;
use serde_json::json;
use thirtyfour::{Key, TypingData};

use super::Page;

/// A snapshot of the terminal's `<input>` element.
#[derive(Clone, Debug, PartialEq, Eq, serde::Deserialize)]
pub struct TerminalInput {
    /// The input's `type` attribute: `password` if the prompt hides typing, or `text` otherwise.
    pub r#type: String,
    pub value: String,
    pub focused: bool,
}

impl Page {
    /// Returns the terminal's prompt, or `None` if the terminal isn't waiting for a line.
    pub fn prompt(&self) -> Option<String> {
        self.eval("page.prompt()")
    }

    /// Waits until the terminal's prompt exactly matches `prompt`.
    #[track_caller]
    pub fn await_prompt(&self, prompt: &str) {
        self.wait_until(&format!("the prompt {prompt:?}"), || {
            self.prompt().as_deref() == Some(prompt)
        });
    }

    /// Returns the terminal's scrollback, without the current prompt or the final newline.
    pub fn output(&self) -> String {
        let text = self
            .eval::<Option<String>>("page.output()")
            .unwrap_or_default();
        text.strip_suffix('\n').unwrap_or(&text).to_owned()
    }

    /// Waits until the scrollback equals `expected`. On a timeout, reports the first line that
    /// differs.
    #[track_caller]
    pub fn await_output(&self, expected: &str) {
        let matched = self.poll(|| (self.output() == expected).then_some(()));
        if matched.is_none() {
            crate::transcript::assert_same_lines(&self.output(), expected);
        }
    }

    /// Waits for the terminal's input element to exist, and returns its state.
    #[track_caller]
    pub fn input(&self) -> TerminalInput {
        self.wait_for("the terminal's input", || self.eval("page.input()"))
    }

    /// Enters a line and waits for the terminal to echo it, but not for the command to finish.
    #[track_caller]
    pub fn type_line(&self, line: &str) {
        let before = self.output();
        self.submit(line);
        self.wait_until(&format!("the echo of {line:?}"), || self.output() != before);
    }

    /// Like [`Page::type_line`], but taps the prompt to focus it, as a phone user would.
    #[track_caller]
    pub fn type_line_by_touch(&self, line: &str) {
        let before = self.output();
        self.tap_prompt();
        self.wait_until("the prompt to have focus", || self.input().focused);
        self.submit_at_focus(line);
        self.wait_until(&format!("the echo of {line:?}"), || self.output() != before);
    }

    #[track_caller]
    fn tap_prompt(&self) {
        self.tap_on("named('Terminal input')");
    }

    /// Focuses the terminal, inserts `line` all at once, and presses Enter. This is much faster
    /// than sending a keystroke for each character.
    #[track_caller]
    fn submit(&self, line: &str) {
        self.focus_terminal();
        self.submit_at_focus(line);
    }

    /// Inserts `line` into whichever terminal has focus, and presses Enter.
    #[track_caller]
    pub fn submit_at_focus(&self, line: &str) {
        if !line.is_empty() {
            self.insert_text(line);
        }
        self.press(Key::Enter);
    }

    /// Enters `line`, then waits until the command finishes and the terminal shows `prompt`.
    #[track_caller]
    pub fn run(&self, line: &str, prompt: &str) {
        self.await_response(line, prompt, || self.submit(line));
    }

    /// Like [`Page::run`], but sends a real keystroke for each character.
    #[track_caller]
    pub fn run_with_keystrokes(&self, line: &str, prompt: &str) {
        self.await_response(line, prompt, || self.type_text(line + Key::Enter));
    }

    /// Calls `send_line`, then waits until the scrollback has changed and the terminal shows
    /// `prompt`. `line` is used only in the timeout message.
    #[track_caller]
    fn await_response(&self, line: &str, prompt: &str, send_line: impl FnOnce()) {
        let before = self.output();
        send_line();
        self.wait_until(&format!("the prompt {prompt:?} after {line:?}"), || {
            let (output, current_prompt): (String, Option<String>) =
                self.eval("[page.output() ?? '', page.prompt()]");
            let has_new_output = output.strip_suffix('\n').unwrap_or(&output) != before;
            has_new_output && current_prompt.as_deref() == Some(prompt)
        });
    }

    /// Focuses the terminal and sends `text` as keystrokes, without adding Enter.
    #[track_caller]
    pub fn type_text(&self, text: impl Into<TypingData>) {
        self.focus_terminal();
        self.send_keys(text);
    }

    /// Inserts text into the focused element without key events, as an on-screen keyboard does.
    #[track_caller]
    fn insert_text(&self, text: &str) {
        let inserted = self.execute(
            "return document.execCommand('insertText', false, arguments[0])",
            vec![json!(text)],
        );
        assert_eq!(
            inserted,
            json!(true),
            "no focused element accepted {text:?}"
        );
    }

    /// Focuses the terminal's input if it doesn't already have focus.
    #[track_caller]
    pub fn focus_terminal(&self) {
        if !self.input().focused {
            self.with_element("named('Terminal input')", async |input| input.focus().await);
        }
    }

    /// Pastes `text` into the terminal through the real clipboard, using Ctrl-C and Ctrl-V.
    #[track_caller]
    pub fn paste(&self, text: &str) {
        let add_selected_text_area = "const area = document.createElement('textarea');
            area.value = arguments[0];
            document.body.append(area);
            area.select();
            window.pasted = area;";
        self.execute(add_selected_text_area, vec![json!(text)]);
        self.press_with(Key::Control, "c");
        self.execute("window.pasted.remove()", Vec::new());

        self.focus_terminal();
        self.press_with(Key::Control, "v");
    }

    /// Replaces the text in the terminal's input field without sending key events, as an input
    /// method editor (IME) or a browser extension does.
    #[track_caller]
    pub fn set_input(&self, text: &str) {
        let script = "const [input] = [...document.querySelectorAll('input')]
                .filter(input => input.ariaLabel === 'Terminal input');
            input.value = arguments[0];
            input.dispatchEvent(new Event('input', { bubbles: true }));
            input.focus();";
        self.execute(script, vec![json!(text)]);
    }

    /// Waits until the terminal's input holds exactly `text`.
    #[track_caller]
    pub fn await_input(&self, text: &str) {
        self.wait_until(&format!("{text:?} in the input"), || {
            self.input().value == text
        });
    }
}

impl WalkThroughTerminal for Page {
    fn prompt(&self) -> String {
        // Key generation prints a line of dots and plus signs, which isn't a prompt.
        let is_prompt = |prompt: &String| !prompt.ends_with(['.', '+']);
        self.wait_for("a prompt", || Self::prompt(self).filter(is_prompt))
    }

    fn output(&self) -> String {
        Self::output(self)
    }

    fn type_line(&mut self, line: &str) {
        Self::type_line(self, line);
    }
}
