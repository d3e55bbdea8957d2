//! Access to the browser. Every function also works in a browser that lacks the feature, and says so in its result.

mod clipboard;
mod dialogs;
mod document;
mod files;
mod network;
mod promise;
mod window;
mod worker;

pub use clipboard::copy;
pub use dialogs::{close_dialog, open_dialog, print};
pub use document::{
    add_page_link, as_in_field, element, event_value, field_value, focus, focus_is_within, focus_terminal,
    focus_terminal_in_place, has_draft, has_selection, icon, in_dialog, input_value, is_writing, keeps_still,
    mark_root, root_mark, script, selected_text, set_root_style, set_title, show, terminal_input, typed, write,
};
pub use files::{FileUrl, chosen_file, download, file_url, read_text};
pub use network::fetch_text;
pub use promise::when_settled;
pub use window::{WIDE, follow_keyboard, go, hash, is_wide, micros, parameter, reload, restart_at_home, seed, width};
pub use worker::Worker;
