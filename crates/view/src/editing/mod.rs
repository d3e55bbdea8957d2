//! Text editing that doesn't depend on a front end: the command line's Readline keys and tab
//! completion, and the basic keys of `vi` and `nano`.

mod buffer;
mod completion;
mod editor_keys;
mod nano;
mod readline;
mod selection;
mod vi;

pub use buffer::TextBuffer;
pub use completion::complete;
pub use editor_keys::{EditorKey, EditorKeys, KeyResponse, OpenFile};
pub use nano::Nano;
pub use readline::{Edit, Readline};
pub use selection::word_at;
pub use vi::Vi;
