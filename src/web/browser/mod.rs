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
mod offsets;
mod promise;
mod scroll_watcher;
mod speech;
mod window;
mod worker;

pub use calendar::{local_time, now, now_millis};
pub use clipboard::copy;
pub use dialogs::{close_dialog, is_showing_dialog, open_dialog, print};
pub use document::{
    add_nav_link, create_element, element, element_as, event_value, field_value, focus,
    focus_is_within, focus_terminal, focus_terminal_without_scrolling, has_selection,
    has_unsaved_edits, icon_url, input_value, is_dialog_open, is_field_focused, is_touch_screen,
    normalize_newlines, prefers_reduced_motion, reveal, root_data, script_url, scroll_into_view,
    selected_text, set_input_value, set_root_data, set_root_style, set_title, terminal_input_id,
};
pub(crate) use document::{focus_first, select_all};
pub(crate) use files::read_bytes;
pub use files::{
    FileUrl, download, dropped_files, file_url, read_exchange_file, read_text, take_selected_files,
};
pub use network::fetch_text;
pub use offsets::{byte_offset, utf16_range};
pub use promise::{await_callback, when_settled};
pub(crate) use scroll_watcher::ScrollWatcher;
pub(crate) use speech::{ANNOUNCER_ID, announce, spoken_text};
pub use window::{
    WIDE_MIN_WIDTH, base_url, fit_above_keyboard, hash, is_wide, micros, navigate, query_parameter,
    reload, replace, restart_at_home, scroll_to_top, seed, when_idle, width,
};
pub use worker::Worker;
