//! Tracks which of the lab page's three panes is selected. A narrow layout shows only that pane.

use yew::prelude::*;

use crate::web::{
    addresses::LabAddress, browser, effects::after_render, elements::toggle, panel::EDITOR_ID,
    state::LabHandle,
};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pane {
    /// The lesson pane. A lab with no lesson has the sandbox pane or the task editor here.
    Lesson,
    Terminal,
    Cluster,
}

impl Pane {
    /// Every pane, from left to right.
    pub(super) const ALL: [Self; 3] = [Self::Lesson, Self::Terminal, Self::Cluster];

    /// Returns the CSS class to apply to the lab page while this pane is selected.
    pub(super) const fn class(self) -> &'static str {
        match self {
            Self::Lesson => "show-lesson",
            Self::Terminal => "show-terminal",
            Self::Cluster => "show-cluster",
        }
    }

    /// Returns the pane's HTML `id`, for use in ARIA attributes and for moving focus.
    pub(super) const fn id(self) -> &'static str {
        match self {
            Self::Lesson => "pane-lesson",
            Self::Terminal => "pane-terminal",
            Self::Cluster => "pane-cluster",
        }
    }
}

/// Returns the selected pane and keeps keyboard focus in sync with it.
///
/// Selecting the terminal focuses its input. The terminal is also selected automatically when the
/// app inserts a command. A demonstration doesn't move focus, because that would open the keyboard
/// on a touch screen.
#[hook]
pub(crate) fn use_selected_pane(
    address: LabAddress,
    in_task_editor: bool,
    handle: &LabHandle,
) -> UseStateHandle<Pane> {
    let pane = use_state_eq(|| {
        if matches!(address, LabAddress::Sandbox { .. }) && !in_task_editor {
            Pane::Terminal
        } else {
            Pane::Lesson
        }
    });
    let is_first_render = use_mut_ref(|| true);
    let terminal = handle.terminal_id();
    let is_demonstrating = handle.model().demonstration().is_some();
    use_effect_with(*pane, move |pane| {
        let was_first_render = is_first_render.replace(false);
        if !was_first_render && *pane == Pane::Terminal && !is_demonstrating {
            browser::focus_terminal(terminal);
        }
    });

    let set_pane = pane.setter();
    use_effect_with(handle.model().reveal_requests(), move |requests| {
        if *requests > 0 {
            set_pane.set(Pane::Terminal);
        }
    });

    // A paused demonstration is waiting for the learner to type a password, so focus the terminal.
    use_effect_with(handle.model().is_demonstration_paused(), move |is_paused| {
        if *is_paused {
            after_render(move || browser::focus_terminal(terminal));
        }
    });

    use_editor_focus(handle, pane.setter());
    pane
}

/// Focuses the editor when a program such as `vi` opens a file, and focuses the terminal again when
/// the program exits.
#[hook]
fn use_editor_focus(handle: &LabHandle, pane: UseStateSetter<Pane>) {
    let terminal = handle.terminal_id();
    let path = handle
        .model()
        .lab()
        .editing(terminal)
        .map(|editing| editing.path);
    let was_editing = use_mut_ref(|| false);
    use_effect_with(path, move |path| {
        if path.is_some() {
            pane.set(Pane::Cluster);
            after_render(|| browser::focus(EDITOR_ID));
        } else if *was_editing.borrow() {
            pane.set(Pane::Terminal);
            after_render(move || browser::focus_terminal(terminal));
        }
        was_editing.replace(path.is_some());
    });
}

/// Renders the buttons that switch between panes in a narrow layout. `left_label` names the first
/// pane.
pub(crate) fn pane_buttons(left_label: &str, selected: Pane, show_pane: &Callback<Pane>) -> Html {
    let buttons = Pane::ALL.map(|pane| {
        let label = match pane {
            Pane::Lesson => left_label,
            Pane::Terminal => "Terminal",
            Pane::Cluster => "Cluster",
        };
        let onclick = show_pane.reform(move |_| pane);
        toggle(label, pane == selected, onclick)
    });
    html! { <nav class="pane-switcher" aria-label="Panels">{ for buttons }</nav> }
}
