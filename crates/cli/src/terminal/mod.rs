//! Input and output on the real terminal.
//!
//! [`Keyboard`](keyboard::Keyboard) owns standard input, signals, and the terminal's settings.
//! [`Screen`](screen::Screen) prints a simulated program's output. Both also work with pipes. On a
//! terminal, [`LineEditor`](editor::LineEditor) builds on them to provide history and tab
//! completion at the shell prompt.

pub(crate) mod editor;
pub(crate) mod key;
pub(crate) mod keyboard;
pub(crate) mod line;
pub(crate) mod prose;
pub(crate) mod screen;
