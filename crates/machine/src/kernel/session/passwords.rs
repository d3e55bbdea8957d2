//! Keeps known passwords out of a saved session, and puts them back in a restored one.

use dojo_base::{
    passwords::{PasswordMemory, has_stand_in},
    saved::{self, Value},
};

use super::{SavedSession, Session};
use crate::{
    Extension,
    kernel::{passwords::is_viewer, program::Program},
};

/// A session's link to its lab's passwords. It isn't saved, and doesn't affect equality.
#[derive(Clone, Debug, Default)]
pub(super) struct Passwords {
    pub memory: Option<PasswordMemory>,
    /// Whether the lab is prompting for a password in place of the session's own prompt.
    pub is_asking: bool,
    /// Set while a restored session may have stand-ins.
    has_forgotten: bool,
}

impl PartialEq for Passwords {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Passwords {
    pub(super) fn restored() -> Self {
        Self {
            has_forgotten: true,
            ..Self::default()
        }
    }
}

impl Session {
    /// Makes the session leave the passwords in `memory` out whenever it's saved, and gives it the
    /// text of any that it was saved without.
    pub fn use_passwords(&mut self, memory: &PasswordMemory, extension: &Extension) {
        if self.passwords.has_forgotten {
            self.recall_passwords(memory, extension);
        }
        self.passwords.memory = Some(memory.clone());
    }

    fn recall_passwords(&mut self, memory: &PasswordMemory, extension: &Extension) {
        self.passwords.memory = None;
        let mut tree = saved::to_value(self);
        let (mut has_changed, mut has_forgotten) = (false, false);
        for_each_string(&mut tree, &mut |text| {
            if has_stand_in(text) {
                let recalled = memory.recall(text).into_owned();
                has_forgotten |= has_stand_in(&recalled);
                has_changed |= std::mem::replace(text, recalled) != *text;
            }
        });
        if has_changed
            && let Ok(saved) = saved::from_value::<SavedSession>(&tree)
            && let Ok(session) = saved.open(extension)
        {
            *self = session;
        }
        self.passwords.has_forgotten = has_forgotten;
    }

    /// Returns `true` if [`Self::use_passwords`] has left any stand-ins.
    pub fn has_forgotten_passwords(&self) -> bool {
        self.passwords.has_forgotten
    }

    /// Notes the passwords that a program had already been given when the session was saved. OpenSSL
    /// notes its own, because it has often finished with them.
    pub fn note_passwords_in_use(&self, memory: &PasswordMemory) {
        for process in self.processes.leaves() {
            if let Program::Other(_, Some(state)) = &process.program
                && !is_viewer(process.program.name())
                && process.program.name() != "openssl"
            {
                memory.need(&saved::write(&state.save(None)));
            }
        }
    }

    /// Shows or removes the lab's own prompt for a forgotten password.
    pub fn set_asking(&mut self, is_asking: bool) {
        self.passwords.is_asking = is_asking;
    }
}

fn for_each_string(tree: &mut Value, visit: &mut dyn FnMut(&mut String)) {
    match tree {
        Value::String(text) => visit(text),
        Value::Array(items) => items.iter_mut().for_each(|it| for_each_string(it, visit)),
        Value::Object(map) => map.values_mut().for_each(|it| for_each_string(it, visit)),
        _ => {}
    }
}
