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
mod width_watcher;
mod window;
mod worker;

pub(crate) use calendar::local_time;
pub use calendar::{now, now_millis};
pub use clipboard::copy;
pub use dialogs::{close_dialog, print};
pub(crate) use dialogs::{is_showing_dialog, open_dialog};
pub(crate) use document::{
    add_nav_link, element_as, event_value, focus_at_top, focus_first, focus_terminal,
    focus_terminal_without_scrolling, has_selection, has_unsaved_edits, icon_url, input_value,
    is_dialog_open, is_field_focused, is_touch_screen, normalize_newlines, prefers_reduced_motion,
    remove_preview, reveal, reveal_in_terminal, script_url, scroll_into_view, select_all,
    selected_text, set_input_value, set_title, terminal_input_id,
};
pub use document::{
    create_element, element, field_value, focus, focus_is_within, root_data, set_root_data,
    set_root_style,
};
pub use files::download;
pub(crate) use files::{
    download_with_exact_name, dropped_files, file_url, read_exchange_file, read_text,
    take_selected_files,
};
pub(crate) use files::{read_bytes, read_whole_file};
pub(crate) use network::fetch_text;
pub(crate) use offsets::{byte_offset, utf16_range};
pub(crate) use promise::{await_callback, when_settled};
pub(crate) use scroll_watcher::ScrollWatcher;
pub(crate) use speech::{ANNOUNCER_ID, announce, spoken_text};
pub(crate) use width_watcher::WidthWatcher;
pub(crate) use window::{
    base_url, fit_above_keyboard, is_wide, query_parameter, restart_at_home, scroll_to_top,
    when_idle,
};
pub use window::{hash, micros, navigate, reload, replace, seed, width};
pub use worker::Worker;
