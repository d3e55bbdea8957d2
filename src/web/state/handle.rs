//! The handle that components use to read the model and dispatch actions.

use dojo_lab::{Input, TerminalId};
use dojo_view::Settings;
use yew::prelude::*;

use super::{Action, Model, Terminal, TimedAction};
use crate::web::{addresses::LabAddress, browser};

/// A handle through which a component reads the open lab's model and dispatches actions. Each
/// handle is bound to one terminal.
///
/// A handle is a snapshot: it keeps the model from the render that created it. Handles from before
/// and after an action compare unequal, so passing one as a property triggers a render.
#[derive(Clone, PartialEq)]
pub struct LabHandle {
    address: LabAddress,
    model: UseReducerHandle<Model>,
    settings: Settings,
    on_settings_change: Callback<Settings>,
    terminal: TerminalId,
}

impl LabHandle {
    /// Creates a handle that's bound to the active terminal.
    pub fn new(
        address: LabAddress,
        model: UseReducerHandle<Model>,
        settings: Settings,
        on_settings_change: Callback<Settings>,
    ) -> Self {
        let terminal = model.active_terminal();
        Self {
            address,
            model,
            settings,
            on_settings_change,
            terminal,
        }
    }

    /// Returns a copy of this handle that's bound to `terminal`.
    #[must_use]
    pub(crate) fn for_terminal(&self, terminal: TerminalId) -> Self {
        Self {
            terminal,
            ..self.clone()
        }
    }

    /// Returns the learner's settings, which are shared by all labs.
    pub fn settings(&self) -> Settings {
        self.settings
    }

    /// Sets the setting named `setting` to `value` and saves the change.
    pub(crate) fn change_setting(&self, setting: &str, value: &str) {
        self.on_settings_change
            .emit(self.settings.with(setting, value));
    }

    /// Returns the ID of the terminal that this handle's actions apply to.
    pub(crate) fn terminal_id(&self) -> TerminalId {
        self.terminal
    }

    /// Returns this handle's terminal. If that terminal was just closed, returns the first one.
    pub fn terminal(&self) -> &Terminal {
        let terminals = self.model.terminals();
        // The first terminal can't be closed, so the list is never empty.
        terminals
            .iter()
            .find(|terminal| terminal.id == self.terminal)
            .unwrap_or(&terminals[0])
    }

    /// Returns the address that identifies the lab in URLs and storage.
    pub fn address(&self) -> LabAddress {
        self.address
    }

    /// Returns the model as of the render that created this handle.
    pub fn model(&self) -> &Model {
        &self.model
    }

    /// Dispatches an action, tagged with the current time and this handle's terminal.
    pub fn dispatch(&self, action: Action) {
        self.model.dispatch(TimedAction {
            micros: browser::micros(),
            terminal: self.terminal,
            action,
        });
    }

    /// Passes `input` to the lab by dispatching an [`Action::Input`] for this handle's terminal.
    pub fn input(&self, input: Input) {
        self.dispatch(Action::Input(input));
    }

    /// Returns a click handler that dispatches `action`.
    pub(crate) fn on_click(&self, action: Action) -> Callback<MouseEvent> {
        let handle = self.clone();
        Callback::from(move |_| handle.dispatch(action.clone()))
    }

    /// Returns a click handler that passes `input` to the lab.
    pub(crate) fn on_click_input(&self, input: Input) -> Callback<MouseEvent> {
        self.on_click(Action::Input(input))
    }
}
