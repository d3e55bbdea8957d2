//! The bar above a terminal: which terminal is shown, and tools to read it.

use yew::prelude::*;

use super::plain;
use crate::{
    lab::{FIRST_TERMINAL, TerminalId},
    view::Settings,
    web::{
        browser,
        effects::when_drawn,
        elements::{bool_attribute, group, keyed, quiet_button, toggle},
        state::{Action, LabHandle},
    },
};

/// Sizes of the terminal's text from small to large, as the setting spells them.
const SIZES: [&str; 5] = ["85", "100", "115", "135", "160"];

/// Returns the bar. `before` is the view from before that for a projector.
pub fn bar(handle: &LabHandle, on_find: &Callback<()>, before: &mut &'static str) -> Html {
    let model = handle.model();
    let plain = Callback::from({
        let handle = handle.clone();
        move |_| plain::open(&handle, None)
    });
    // A list of its own, in which all elements have keys.
    let mut choices = vec![
        model
            .terminals()
            .iter()
            .map(|terminal| choice(handle, terminal.id))
            .collect::<Html>(),
    ];
    choices.push(html! {
        <button type="button" class="quiet" title="Open another terminal on the same machine"
            aria-label="Open another terminal" onclick={act(handle, handle.terminal_id(), Action::OpenTerminal)}>
            { "+" }
        </button>
    });
    let (lesson, cluster) = beside(handle.settings());
    let projector = handle.settings().is("view", "projector");
    if !projector {
        *before = handle.settings().word("view");
    }
    let views = vec![
        view(
            handle,
            "left",
            "Left panel",
            lesson,
            beside_word(!lesson, cluster),
        ),
        view(
            handle,
            "right",
            "Cluster panel",
            cluster,
            beside_word(lesson, !cluster),
        ),
        view(
            handle,
            "top",
            "Projector view",
            projector,
            if projector { before } else { "projector" },
        ),
    ];
    let tools = vec![
        size(handle, "Smaller text", "A−", -1),
        size(handle, "Larger text", "A+", 1),
        quiet_button("Search", None, on_find.reform(|_| ())),
        quiet_button("Plain text", None, plain),
    ];
    html! {
        <div class="terminal-bar">
            <div class="terminal-choices" role="group" aria-label="Terminals">{ for choices }</div>
            <div class="terminal-views" role="group" aria-label="View">{ for views }</div>
            <div class="terminal-tools" role="group" aria-label="Terminal tools">{ for tools }</div>
        </div>
    }
}

/// Returns the button that shows a terminal, and the one that closes it, unless it is the first.
fn choice(handle: &LabHandle, terminal: TerminalId) -> Html {
    let pressed = terminal == handle.model().shown();
    let machine = if handle.model().is_connected() {
        "Client instance"
    } else {
        "Local computer"
    };
    let text = match terminal {
        FIRST_TERMINAL => machine.to_owned(),
        _ => format!("Terminal {terminal}"),
    };
    let mut parts = vec![toggle(
        &text,
        pressed,
        act(handle, terminal, Action::ShowTerminal),
    )];
    if terminal != FIRST_TERMINAL {
        let name = format!("Close terminal {terminal}");
        parts.push(quiet_button(
            "×",
            Some(name),
            act(handle, terminal, Action::CloseTerminal),
        ));
    }
    keyed(
        &terminal.to_string(),
        group("span", "terminal-choice", parts),
    )
}

/// Shows, opens or closes a terminal. The one that is shown then gets the focus, because the button may be gone.
fn act(handle: &LabHandle, terminal: TerminalId, action: Action) -> Callback<MouseEvent> {
    let handle = handle.at(terminal);
    Callback::from(move |_| {
        handle.act(action.clone());
        let handle = handle.clone();
        when_drawn(move || browser::focus_terminal(handle.model().shown()));
    })
}

/// Returns whether the setting shows the lesson and the cluster beside the terminal.
fn beside(settings: Settings) -> (bool, bool) {
    let view = settings.word("view");
    (
        matches!(view, "all" | "lesson"),
        matches!(view, "all" | "cluster"),
    )
}

/// Returns the word of the setting that shows these panes.
const fn beside_word(lesson: bool, cluster: bool) -> &'static str {
    match (lesson, cluster) {
        (true, true) => "all",
        (true, false) => "lesson",
        (false, true) => "cluster",
        (false, false) => "none",
    }
}

/// Returns a button that shows or hides panes. The style sheet draws its sign.
fn view(
    handle: &LabHandle,
    side: &'static str,
    name: &'static str,
    pressed: bool,
    wanted: &'static str,
) -> Html {
    let handle = handle.clone();
    let onclick = Callback::from(move |_| handle.choose("view", wanted));
    html! {
        <button type="button" class={classes!("view", side)} aria-pressed={bool_attribute(pressed)} aria-label={name}
            title={name} {onclick} />
    }
}

/// Returns the button that makes the text of all terminals smaller or larger by one size.
fn size(handle: &LabHandle, label: &'static str, sign: &'static str, step: isize) -> Html {
    let wanted = next_size(handle.settings(), step);
    let onclick = Callback::from({
        let handle = handle.clone();
        move |_| {
            if let Some(wanted) = wanted {
                handle.choose("terminal", wanted);
            }
        }
    });
    // The accessible name begins with the visible text, for those who control the page by voice.
    html! {
        <button type="button" class="quiet" aria-label={format!("{sign} {label}")} title={label}
            disabled={wanted.is_none()} {onclick}>
            { sign }
        </button>
    }
}

/// Returns the next size in this direction; `None` at the end.
fn next_size(settings: Settings, step: isize) -> Option<&'static str> {
    let now = SIZES
        .iter()
        .position(|size| settings.is("terminal", size))?;
    SIZES.get(now.checked_add_signed(step)?).copied()
}
