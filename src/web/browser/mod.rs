//! Thin wrappers around browser APIs.
//!
//! If the browser lacks or blocks a feature, these functions return `None` or a default value, or
//! do nothing, instead of panicking.

mod calendar;
mod clipboard;
mod dialogs;
mod document;
mod files;
mod network;
mod promise;
mod window;
mod worker;

pub use calendar::{local_time, now, now_millis};
pub use clipboard::copy;
pub use dialogs::{close_dialog, open_dialog, print};
pub use document::{
    add_page_link, as_in_field, element, event_value, field_value, focus, focus_is_within,
    focus_terminal, focus_terminal_in_place, has_selection, has_unsaved_edits, icon, in_dialog,
    input_value, is_writing, mark_root, prefers_reduced_motion, root_mark, script, selected_text,
    set_root_style, set_title, show, terminal_input, typed, write,
};
pub use files::{
    FileUrl, chosen_file, download, file_url, read_handed, read_text, take_selected_files,
};
pub use network::fetch_text;
pub use promise::{called_back, when_settled};
pub use window::{
    WIDE_MIN_WIDTH, fit_above_keyboard, go, hash, is_wide, micros, page_address, parameter, reload,
    replace, restart_at_home, seed, width,
};
pub use worker::Worker;
