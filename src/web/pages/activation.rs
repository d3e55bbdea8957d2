//! The switches that choose one of the four activation lessons, or its runbook.

use yew::prelude::*;

use crate::web::ui::Segmented;

/// The tools, as `(start of the ID, label)` pairs. The first is the default.
const TOOLS: [(&str, &str); 2] = [
    ("activate", "CMU"),
    ("activate-cloudhsm-cli", "CloudHSM CLI"),
];

/// The operating systems, as `(end of the ID, label)` pairs. The first is the default.
const SYSTEMS: [(&str, &str); 2] = [("linux", "Linux"), ("windows", "Windows")];

/// A tool and an operating system to activate a cluster with.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Activation {
    tool: usize,
    system: usize,
}

impl Activation {
    pub(super) fn all() -> impl Iterator<Item = Self> {
        (0..TOOLS.len())
            .flat_map(|tool| (0..SYSTEMS.len()).map(move |system| Self { tool, system }))
    }

    /// Returns the ID that the lesson and its runbook share.
    pub(super) fn id(self) -> String {
        format!("{}-{}", TOOLS[self.tool].0, SYSTEMS[self.system].0)
    }

    /// Names the choice, as in "CMU on Linux".
    pub(super) fn label(self) -> String {
        format!("{} on {}", TOOLS[self.tool].1, SYSTEMS[self.system].1)
    }

    pub(super) const fn uses_cli(self) -> bool {
        self.tool != 0
    }
}

/// Renders the switches that update `choice`, followed by the `button` that opens it.
pub(super) fn switches(choice: &UseStateHandle<Activation>, button: Html) -> Html {
    let current = **choice;
    let (set_tool, set_system) = (choice.setter(), choice.setter());
    let on_tool = move |id| {
        let tool = usize::from(id != TOOLS[0].0);
        set_tool.set(Activation { tool, ..current });
    };
    let on_system = move |id| {
        let system = usize::from(id != SYSTEMS[0].0);
        set_system.set(Activation { system, ..current });
    };
    html! {
        <div class="activation-choices">
            <Segmented
                id="tool"
                name="Tool"
                options={TOOLS.to_vec()}
                value={TOOLS[current.tool].0}
                on_change={on_tool}
            />
            <Segmented
                id="system"
                name="Operating system"
                options={SYSTEMS.to_vec()}
                value={SYSTEMS[current.system].0}
                on_change={on_system}
            />
            { button }
        </div>
    }
}
