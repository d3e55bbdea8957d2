//! Input and output on the real terminal.
//!
//! [`Keyboard`](keyboard::Keyboard) owns standard input, signals, and the terminal's settings, and
//! [`Screen`](screen::Screen) prints a program's effects. Both also work with pipes. At a shell
//! prompt on a terminal, [`LineEditor`](editor::LineEditor) builds on them to provide history and
//! tab completion.

pub(crate) mod editor;
pub(crate) mod key;
pub(crate) mod keyboard;
pub(crate) mod line;
pub(crate) mod prose;
pub(crate) mod screen;
pub(crate) mod wrap;
