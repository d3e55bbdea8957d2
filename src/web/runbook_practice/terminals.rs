//! Opens a practice lab's terminals on either machine.

use dojo_lab::{FIRST_TERMINAL, Input, Lab, TerminalId};
use dojo_machine::MachineId;
use dojo_runbook::Terminal;
use yew::prelude::*;

use crate::web::{
    browser,
    effects::{act_and_focus, after_render},
    state::{Action, LabHandle},
    ui::{Button, Icon, Variant},
};

/// Renders the toolbar's buttons that open another terminal.
pub(crate) fn open_buttons(handle: &LabHandle) -> Html {
    let button = |label, name, machine| {
        html! { <Button {label} {name} variant={Variant::Quiet} onclick={open(handle, machine)} /> }
    };
    html! {
        <>
            { button("+ Instance", "Instance: open another terminal", MachineId::Instance) }
            { button("+ Local", "Local: open another terminal", MachineId::Laptop) }
        </>
    }
}

/// Returns `true` if the active terminal can serve as `terminal`.
pub(super) fn is_showing(handle: &LabHandle, terminal: Terminal) -> bool {
    can_serve_as(handle.model().lab(), handle.terminal_id(), terminal)
}

fn can_serve_as(lab: &Lab, id: TerminalId, terminal: Terminal) -> bool {
    match terminal {
        Terminal::First => id == FIRST_TERMINAL,
        _ => id != FIRST_TERMINAL && lab.machine_of(id) == machine(terminal),
    }
}

fn machine(terminal: Terminal) -> MachineId {
    match terminal {
        Terminal::Local => MachineId::Laptop,
        Terminal::First | Terminal::New | Terminal::Second => MachineId::Instance,
    }
}

/// Renders a button that shows `terminal`, or opens it if necessary. There's none if it's showing.
pub(super) fn switch_button(handle: &LabHandle, terminal: Terminal) -> Option<Html> {
    if is_showing(handle, terminal) {
        return None;
    }
    let lab = handle.model().lab();
    let existing = lab.terminals().find(|id| can_serve_as(lab, *id, terminal));
    let (label, onclick) = match existing {
        Some(id) => (
            "Switch to that terminal",
            act_and_focus(handle, id, Action::ShowTerminal),
        ),
        None => ("Open that terminal", open(handle, machine(terminal))),
    };
    Some(html! { <p><Button {label} icon={Icon::Terminal} {onclick} /></p> })
}

fn open(handle: &LabHandle, machine: MachineId) -> Callback<MouseEvent> {
    let id = handle.model().lab().next_terminal();
    let handle = handle.clone();
    Callback::from(move |_| {
        handle.dispatch(Action::OpenTerminal);
        if machine == MachineId::Instance {
            handle.for_terminal(id).input(Input::Connect);
        }
        after_render(move || browser::focus_terminal(id));
    })
}
