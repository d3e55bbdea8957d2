//! The panes of a lab. Where there is room for one only, buttons choose which is shown.

use yew::prelude::*;

use crate::web::{
    addresses::LabAddress, browser, dock::EDITOR, effects::when_drawn, elements::toggle,
    state::LabHandle,
};

/// A pane.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Pane {
    /// The lesson, or the worlds of the sandbox.
    Lesson,
    /// The terminals.
    Terminal,
    /// The cluster.
    Cluster,
}

impl Pane {
    /// The panes in their order.
    pub const ALL: [Self; 3] = [Self::Lesson, Self::Terminal, Self::Cluster];

    /// Returns the class of the page that shows this pane.
    pub const fn class(self) -> &'static str {
        match self {
            Self::Lesson => "show-lesson",
            Self::Terminal => "show-terminal",
            Self::Cluster => "show-cluster",
        }
    }

    /// Returns the id of its element.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Lesson => "pane-lesson",
            Self::Terminal => "pane-terminal",
            Self::Cluster => "pane-cluster",
        }
    }

    const fn label(self, address: LabAddress) -> &'static str {
        match (self, address) {
            (Self::Lesson, LabAddress::Sandbox { .. }) => "Scenarios",
            (Self::Lesson, _) => "Lesson",
            (Self::Terminal, _) => "Terminal",
            (Self::Cluster, _) => "Cluster",
        }
    }
}

/// Returns the pane that is shown. Choosing the terminal moves the focus there. What the page itself puts into the
/// terminal shows the terminal, too; a demonstration leaves the focus where it is, because on a touch screen the focus
/// would open a keyboard.
#[hook]
pub fn use_pane(address: LabAddress, handle: &LabHandle) -> UseStateHandle<Pane> {
    let pane = use_state_eq(|| {
        if matches!(address, LabAddress::Sandbox { .. }) {
            Pane::Terminal
        } else {
            Pane::Lesson
        }
    });
    let first = use_mut_ref(|| true);
    let (terminal, demonstrates) = (
        handle.terminal_id(),
        handle.model().demonstration().is_some(),
    );
    use_effect_with(*pane, move |pane| {
        if !first.replace(false) && *pane == Pane::Terminal && !demonstrates {
            browser::focus_terminal(terminal);
        }
    });
    let setter = pane.setter();
    use_effect_with(handle.model().terminal_requests(), move |requests| {
        if *requests > 0 {
            setter.set(Pane::Terminal);
        }
    });
    use_effect_with(handle.model().is_paused(), move |is_paused| {
        if *is_paused {
            when_drawn(move || browser::focus_terminal(terminal));
        }
    });
    use_editor(handle, pane.setter());
    pane
}

/// Moves the focus into the field in which a program such as `vi` edits a file, and back into the terminal when the
/// program has ended.
#[hook]
fn use_editor(handle: &LabHandle, pane: UseStateSetter<Pane>) {
    let terminal = handle.terminal_id();
    let path = handle
        .model()
        .lab()
        .editing(terminal)
        .map(|editing| editing.path);
    let edits = use_mut_ref(|| false);
    use_effect_with(path, move |path| {
        if path.is_some() {
            pane.set(Pane::Cluster);
            when_drawn(|| browser::focus(EDITOR));
        } else if *edits.borrow() {
            pane.set(Pane::Terminal);
            when_drawn(move || browser::focus_terminal(terminal));
        }
        edits.replace(path.is_some());
    });
}

/// Returns the buttons that choose a pane.
pub fn pane_buttons(address: LabAddress, current: Pane, show: &Callback<Pane>) -> Html {
    let button = |pane: Pane| {
        toggle(
            pane.label(address),
            pane == current,
            show.reform(move |_| pane),
        )
    };
    html! { <nav class="tabs" aria-label="Panels">{ for Pane::ALL.map(button) }</nav> }
}
