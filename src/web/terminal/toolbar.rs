//! The toolbar above a terminal, with controls for switching terminals, toggling the side panes,
//! and reading output.

use dojo_lab::{FIRST_TERMINAL, TerminalId};
use dojo_machine::MachineId;
use dojo_view::Settings;
use yew::prelude::*;

use super::plain_text;
use crate::web::{
    deferred,
    effects::act_and_focus,
    elements::{group, keyed, quiet_button, toggle},
    state::{Action, LabHandle},
    ui::{Button, Icon, Menu, Variant},
};

/// The choices for the terminal's text size, as percentages in ascending order.
const TEXT_SIZES: [&str; 5] = ["85", "100", "115", "135", "160"];

/// Renders a terminal's toolbar.
///
/// `previous_view` holds the `view` setting to restore when projector view is turned off. This
/// function updates it whenever projector view isn't active.
pub(crate) fn toolbar(
    handle: &LabHandle,
    on_search: &Callback<()>,
    previous_view: &mut &'static str,
) -> Html {
    // Yew ignores `key` attributes unless every sibling has one, so the tabs go in their own list.
    let tabs: Html = handle
        .model()
        .terminals()
        .iter()
        .map(|terminal| terminal_tab(handle, terminal.id))
        .collect();
    let open_button = match deferred::practice_pages(handle.model().lab()) {
        Some(pages) => (pages.practice_terminals)(handle),
        None => html! {
            <Button
                label="+"
                name="Open another terminal"
                title="Open another terminal on the same machine"
                variant={Variant::Quiet}
                onclick={act_and_focus(handle, handle.terminal_id(), Action::OpenTerminal)}
            />
        },
    };
    let switcher = [tabs, open_button];

    let on_plain_text = {
        let handle = handle.clone();
        Callback::from(move |_| plain_text::open(&handle, None))
    };
    let [sidebar, cluster, projector] = view_toggles(handle, previous_view);

    html! {
        <div class="terminal-toolbar">
            <div class="terminal-tabs" role="group" aria-label="Terminals">
                { for switcher }
            </div>
            <div class="terminal-views" role="group" aria-label="View">
                { sidebar }
                { cluster }
            </div>
            <div class="terminal-tools" role="group" aria-label="Terminal tools">
                { quiet_button("Search", None, on_search.reform(|_| ())) }
                <Menu label="More">
                    { text_size_button(handle, "Larger text", 1) }
                    { text_size_button(handle, "Smaller text", -1) }
                    { quiet_button("Plain text", None, on_plain_text) }
                    <div class="terminal-views">{ projector }</div>
                </Menu>
            </div>
        </div>
    }
}

/// Renders the button that switches to a terminal. Every terminal but the first also gets a close
/// button.
fn terminal_tab(handle: &LabHandle, terminal: TerminalId) -> Html {
    let is_selected = terminal == handle.model().active_terminal();
    let lab = handle.model().lab();
    let machine = match lab.machine_of(terminal) {
        MachineId::Instance => "Client instance",
        MachineId::Laptop => "Local computer",
    };
    let label = match terminal {
        FIRST_TERMINAL => machine.to_owned(),
        _ if lab.is_runbook_practice() => format!("{terminal}: {machine}"),
        _ => format!("Terminal {terminal}"),
    };

    let on_select = act_and_focus(handle, terminal, Action::ShowTerminal);
    let mut buttons = vec![toggle(&label, is_selected, on_select)];
    if terminal != FIRST_TERMINAL {
        let accessible_name = format!("Close terminal {terminal}");
        let on_close = act_and_focus(handle, terminal, Action::CloseTerminal);
        buttons.push(quiet_button("×", Some(accessible_name), on_close));
    }
    keyed(
        &terminal.to_string(),
        group("span", "terminal-tab", buttons),
    )
}

/// Renders the buttons that toggle the lesson pane, the cluster panel, and projector view.
fn view_toggles(handle: &LabHandle, previous_view: &mut &'static str) -> [Html; 3] {
    let view = handle.settings().value("view");
    let shows_lesson = matches!(view, "all" | "lesson");
    let shows_cluster = matches!(view, "all" | "cluster");
    let is_projector = view == "projector";
    if !is_projector {
        *previous_view = view;
    }

    let lesson_toggled = view_with_panes(!shows_lesson, shows_cluster);
    let cluster_toggled = view_with_panes(shows_lesson, !shows_cluster);
    let projector_toggled = if is_projector {
        *previous_view
    } else {
        "projector"
    };
    let toggle = |icon: Icon, label: &'static str, name: &'static str, pressed: bool, view| {
        let handle = handle.clone();
        let onclick = move |_| handle.change_setting("view", view);
        html! { <Button {label} {name} {icon} {pressed} variant={Variant::Quiet} {onclick} /> }
    };
    [
        toggle(
            Icon::PanelLeft,
            "Sidebar",
            "Sidebar",
            shows_lesson,
            lesson_toggled,
        ),
        toggle(
            Icon::PanelBottom,
            "Cluster",
            "Cluster panel",
            shows_cluster,
            cluster_toggled,
        ),
        toggle(
            Icon::Screen,
            "Projector",
            "Projector view",
            is_projector,
            projector_toggled,
        ),
    ]
}

/// Returns the `view` setting for the given visibility of the lesson pane and cluster panel.
const fn view_with_panes(lesson: bool, cluster: bool) -> &'static str {
    match (lesson, cluster) {
        (true, true) => "all",
        (true, false) => "lesson",
        (false, true) => "cluster",
        (false, false) => "none",
    }
}

/// Renders a button that makes every terminal's text larger (`step` is 1) or smaller (-1).
fn text_size_button(handle: &LabHandle, label: &'static str, step: isize) -> Html {
    let next_size = next_text_size(handle.settings(), step);
    let handle = handle.clone();
    let onclick = Callback::from(move |_| {
        if let Some(size) = next_size {
            handle.change_setting("terminal", size);
        }
    });

    html! { <Button {label} variant={Variant::Quiet} disabled={next_size.is_none()} {onclick} /> }
}

/// Returns the text size `step` positions away from the current one in [`TEXT_SIZES`], or `None` if
/// that's out of range.
fn next_text_size(settings: Settings, step: isize) -> Option<&'static str> {
    let current = TEXT_SIZES
        .iter()
        .position(|size| settings.is("terminal", size))?;
    TEXT_SIZES.get(current.checked_add_signed(step)?).copied()
}
