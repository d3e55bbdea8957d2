//! Visits the text that a shell holds for the learner, which is where a password can end up.
//!
//! That's the values of variables, and the commands that are remembered or running. It's never a
//! name, a path, or a setting, because changing one of those could break the shell.

use std::{
    collections::{BTreeMap, VecDeque},
    rc::Rc,
};

use dojo_base::bytes::Bytes;

use super::{Shell, redirection::Redirection};

/// Returns the replacement for some text, or `None` to keep it.
pub(crate) type Edit<'a> = &'a mut dyn FnMut(&str) -> Option<String>;

/// A part of a shell's state that can hold the learner's text.
pub(crate) trait ShellText {
    /// Offers each piece of text to `edit`.
    fn edit_text(&mut self, edit: Edit);
}

impl ShellText for String {
    fn edit_text(&mut self, edit: Edit) {
        if let Some(edited) = edit(self) {
            *self = edited;
        }
    }
}

/// Binary data is left alone.
impl ShellText for Bytes {
    fn edit_text(&mut self, edit: Edit) {
        if let Some(edited) = str::from_utf8(&self.0).ok().and_then(edit) {
            self.0 = edited.into_bytes();
        }
    }
}

impl<T: ShellText> ShellText for Option<T> {
    fn edit_text(&mut self, edit: Edit) {
        self.as_mut_slice().edit_text(edit);
    }
}

impl<T: ShellText> ShellText for [T] {
    fn edit_text(&mut self, edit: Edit) {
        for item in self {
            item.edit_text(edit);
        }
    }
}

impl<T: ShellText> ShellText for Vec<T> {
    fn edit_text(&mut self, edit: Edit) {
        self.as_mut_slice().edit_text(edit);
    }
}

impl<T: ShellText> ShellText for VecDeque<T> {
    fn edit_text(&mut self, edit: Edit) {
        self.make_contiguous().edit_text(edit);
    }
}

impl<T: ShellText + Clone> ShellText for Rc<[T]> {
    fn edit_text(&mut self, edit: Edit) {
        Rc::make_mut(self).edit_text(edit);
    }
}

/// A key is a name, so only the values are text.
impl<K, T: ShellText> ShellText for BTreeMap<K, T> {
    fn edit_text(&mut self, edit: Edit) {
        for value in self.values_mut() {
            value.edit_text(edit);
        }
    }
}

/// A name and its value.
impl<T: ShellText> ShellText for (String, T) {
    fn edit_text(&mut self, edit: Edit) {
        self.1.edit_text(edit);
    }
}

impl ShellText for Redirection {
    fn edit_text(&mut self, edit: Edit) {
        match self {
            Self::Read(word) | Self::Write { file: word, .. } => word.edit_text(edit),
            Self::HereDocument { text, .. } | Self::HereString(text) => text.edit_text(edit),
            Self::Duplicate { .. } => {}
        }
    }
}

impl ShellText for Shell {
    fn edit_text(&mut self, edit: Edit) {
        self.bash.edit_text(edit);
        self.cmd.edit_text(edit);
    }
}
