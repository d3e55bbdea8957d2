//! A row of buttons for the terminal keys that on-screen keyboards lack.

use dojo_lab::TerminalId;
use dojo_machine::Flavour;
use web_sys::{HtmlInputElement, KeyboardEvent, KeyboardEventInit};
use yew::prelude::*;

use super::editing;
use crate::web::{browser, state::LabHandle};

/// The keystroke that a button simulates.
enum Stroke {
    /// A special key, identified by its `KeyboardEvent.key` value.
    Key(&'static str),
    /// A Ctrl key combination. Holds the letter.
    Ctrl(&'static str),
    /// A character to insert at the caret.
    Char(&'static str),
}

/// The touch screen shortcut buttons, as `(label, accessible name, keystroke)` tuples.
const BUTTONS: [(&str, &str, Stroke); 12] = [
    ("Tab", "Tab: autocomplete", Stroke::Key("Tab")),
    ("↑", "Up: previous command", Stroke::Key("ArrowUp")),
    ("↓", "Down: next command", Stroke::Key("ArrowDown")),
    ("^C", "Control C: interrupt", Stroke::Ctrl("c")),
    ("^D", "Control D: end of input", Stroke::Ctrl("d")),
    ("^R", "Control R: search command history", Stroke::Ctrl("r")),
    ("\\", "Backslash", Stroke::Char("\\")),
    (":", "Colon", Stroke::Char(":")),
    ("-", "Hyphen", Stroke::Char("-")),
    ("/", "Slash", Stroke::Char("/")),
    ("_", "Underscore", Stroke::Char("_")),
    ("|", "Vertical bar", Stroke::Char("|")),
];

/// Renders a row of buttons for keys such as Tab and Ctrl-C. The style sheet shows the row only on
/// touch screens.
pub(crate) fn touch_row(handle: &LabHandle) -> Html {
    let terminal = handle.terminal_id();
    let lab = handle.model().lab();
    let is_windows = lab.world().machine(lab.machine_of(terminal)).flavour == Flavour::Windows;

    let buttons = BUTTONS
        .iter()
        // Only Windows paths need a backslash or a colon.
        .filter(|(label, ..)| is_windows || !matches!(*label, "\\" | ":"))
        .map(|(label, name, stroke)| {
            let onclick = Callback::from(move |_| press(terminal, stroke));
            html! { <button type="button" aria-label={*name} {onclick}>{ *label }</button> }
        });

    // Keep the buttons from taking focus, which would close the on-screen keyboard.
    let onpointerdown = Callback::from(|event: PointerEvent| event.prevent_default());
    html! {
        <div class="touch-row" role="group" aria-label="Terminal keys" {onpointerdown}>
            { for buttons }
        </div>
    }
}

fn press(terminal: TerminalId, stroke: &Stroke) {
    let Some(input) =
        browser::element_as::<HtmlInputElement>(&browser::terminal_input_id(terminal))
    else {
        return;
    };
    let (key, is_ctrl) = match stroke {
        Stroke::Key(key) => (key, false),
        Stroke::Ctrl(key) => (key, true),
        Stroke::Char(character) => {
            editing::replace_selection(&input, character);
            return;
        }
    };

    // With text selected, Ctrl-C would be left to the browser, which can't copy for this button.
    if is_ctrl {
        editing::modify(&input, |_| {});
    }

    // Dispatch a synthetic event so that the prompt line's usual key bindings apply.
    let init = KeyboardEventInit::new();
    init.set_key(key);
    init.set_ctrl_key(is_ctrl);
    init.set_bubbles(true);
    init.set_cancelable(true);
    if let Ok(event) = KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &init) {
        _ = input.dispatch_event(&event);
    }
}
