//! The lab's terminals.
//!
//! [`terminals`] renders a toolbar, and a scrollback and prompt line for each terminal. The
//! scrollback comes from a [`Screen`](dojo_view::Screen), which groups output into blocks (one
//! per command) and blocks into pages. A block or page is rendered again only when it changes, so
//! long sessions stay fast.
//!
//! The prompt line is a native `<input>`, so input methods, on-screen keyboards, pasting, and
//! screen readers all work as usual.

mod auto_scroll;
mod block;
mod clipboard;
mod double_click;
mod early_input;
mod editing;
mod find;
mod history_search;
mod line_keys;
mod names;
mod page;
mod pane;
mod password_field;
mod plain_text;
mod prompt_line;
mod ruler;
mod toolbar;
mod touch;
mod unsent;

pub(super) use auto_scroll::{show_latest_output, show_prompt};
pub(super) use find::search_bar;
pub use pane::terminals;
