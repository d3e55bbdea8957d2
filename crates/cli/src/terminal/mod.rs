//! The real terminal: reading keys, editing a line, and printing.

pub(crate) mod editor;
pub(crate) mod key;
pub(crate) mod keyboard;
pub(crate) mod line;
pub(crate) mod prose;
pub(crate) mod screen;
pub(crate) mod wrap;
