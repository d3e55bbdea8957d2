//! What takes the place of a program that was saved without its state.
//!
//! Only a program knows which of its strings are passwords and which are, for example, a key in
//! hexadecimal. Saving therefore never edits a program's state. If a known password appears in it,
//! all of it is left out, and the session has to be interrupted when it's reopened.

use dojo_base::{
    passwords::{PasswordMemory, has_stand_in},
    program::{Event, Outcome},
    saved::Value,
};
use serde::Serialize;

use super::{
    context::ProgramContext,
    program::{Program, open_state},
    run::{INTERRUPTED, Interactive, Run},
};
use crate::Extension;

#[derive(Clone, Default, Serialize)]
pub(crate) struct Unsaved {
    /// Finds the state in the [`PasswordMemory`] that it was saved with, if that still exists.
    #[serde(rename = "unsaved")]
    key: String,
}

impl Unsaved {
    /// Returns `None` if `state` is a program's own.
    pub(super) fn read(state: &Value) -> Option<Self> {
        let key = state.get("unsaved")?.as_str()?.to_owned();
        Some(Self { key })
    }
}

impl Interactive for Unsaved {}

impl Run for Unsaved {
    fn handle(&mut self, _: Event, _: &mut ProgramContext) -> Outcome {
        Outcome::Exited(INTERRUPTED)
    }
}

impl Program {
    pub(crate) fn is_unsaved(&self) -> bool {
        self.downcast::<Unsaved>().is_some()
    }

    /// Discards the state of any program but a shell.
    pub(crate) fn forget_state(&mut self) {
        if let Self::Other(_, state) = self {
            *state = Some(Box::<Unsaved>::default());
        }
    }

    /// Moves the state to `memory` if it has one of the passwords there.
    pub(super) fn withhold_state(&mut self, memory: &PasswordMemory) {
        if let Self::Other(_, Some(state)) = self
            && !state.is_always_saved()
            && let tree = state.save()
            && any_string(&tree, &|text| !memory.find(text).is_empty())
        {
            *state = Box::new(Unsaved {
                key: memory.hold_state(tree),
            });
        }
    }

    /// Gives the program whatever `memory` has of its state and its passwords. Returns `true` if
    /// something is still missing.
    pub(super) fn recall_state(&mut self, memory: &PasswordMemory, extension: &Extension) -> bool {
        let held = self.downcast::<Unsaved>();
        let held = held.map(|unsaved| memory.held_state(&unsaved.key));
        let Self::Other(installed, Some(state)) = self else {
            return false;
        };
        let mut tree = match held {
            Some(Some(tree)) => tree,
            Some(None) => return true,
            None => state.save(),
        };
        recall_strings(&mut tree, memory);
        if tree != state.save()
            && let Ok(recalled) = open_state(installed.id, &tree, extension)
        {
            *state = recalled;
        }
        self.is_unsaved() || any_string(&tree, &has_stand_in)
    }
}

/// Returns `true` if `matches` accepts one of the string values in `tree`.
pub(crate) fn any_string(tree: &Value, matches: &dyn Fn(&str) -> bool) -> bool {
    match tree {
        Value::String(text) => matches(text),
        Value::Array(items) => items.iter().any(|item| any_string(item, matches)),
        Value::Object(fields) => fields.values().any(|value| any_string(value, matches)),
        _ => false,
    }
}

/// A program has stand-ins if it started while their passwords were forgotten.
fn recall_strings(tree: &mut Value, memory: &PasswordMemory) {
    match tree {
        Value::String(text) => *text = memory.recall(text).into_owned(),
        Value::Array(items) => items.iter_mut().for_each(|it| recall_strings(it, memory)),
        Value::Object(map) => map.values_mut().for_each(|it| recall_strings(it, memory)),
        _ => {}
    }
}
