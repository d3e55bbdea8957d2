//! Connects a `<textarea>` to the editor key bindings in [`dojo_view::editing`].

use dojo_view::editing::{EditorKey, TextBuffer};
use web_sys::{HtmlTextAreaElement, KeyboardEvent};

use crate::web::browser;

/// Returns the key that was pressed, or `None` if it's always left to the browser, as Tab is.
pub(crate) fn editor_key(event: &KeyboardEvent) -> Option<EditorKey> {
    if event.is_composing() || event.meta_key() {
        return None;
    }
    Some(match event.key().as_str() {
        "Enter" => EditorKey::Enter,
        "Escape" => EditorKey::Escape,
        "Backspace" => EditorKey::Backspace,
        "Delete" => EditorKey::Delete,
        "ArrowLeft" => EditorKey::Left,
        "ArrowRight" => EditorKey::Right,
        "ArrowUp" => EditorKey::Up,
        "ArrowDown" => EditorKey::Down,
        "Home" => EditorKey::Home,
        "End" => EditorKey::End,
        // Windows reports the AltGr key, which types characters, as Ctrl-Alt.
        name if event.ctrl_key() && !event.alt_key() => EditorKey::Ctrl(name.parse().ok()?),
        name => EditorKey::Char(name.parse().ok()?),
    })
}

/// Returns the text, with the cursor at the start of the selection.
pub(super) fn read(field: &HtmlTextAreaElement) -> TextBuffer {
    let mut buffer = TextBuffer::new(field.value());
    let start = field.selection_start().ok().flatten().unwrap_or(0);
    buffer.move_to(browser::byte_offset(buffer.text(), start));
    buffer
}

pub(crate) fn has_selection(field: &HtmlTextAreaElement) -> bool {
    field.selection_start().ok().flatten() != field.selection_end().ok().flatten()
}

/// Shows the buffer's text and cursor. A block cursor is drawn by selecting one character.
pub(super) fn write(field: &HtmlTextAreaElement, buffer: &TextBuffer, is_block_cursor: bool) {
    if field.value() != buffer.text() {
        field.set_value(buffer.text());
    }
    let under_cursor = buffer.after_cursor().chars().next();
    let width = under_cursor
        .filter(|_| is_block_cursor)
        .map_or(0, char::len_utf8);
    let cursor = buffer.cursor();
    let [start, end] = browser::utf16_range(buffer.text(), cursor..cursor + width);
    // This can't fail for a text area.
    _ = field.set_selection_range(start, end);
    scroll_to_cursor(field, buffer);
}

/// Scrolls the cursor into view, which browsers don't do when a script moves it. This relies on a
/// monospaced font and on lines not wrapping.
fn scroll_to_cursor(field: &HtmlTextAreaElement, buffer: &TextBuffer) {
    let lines = || buffer.text().split('\n');
    let widest = lines().map(|line| line.chars().count()).max().unwrap_or(0);
    field.set_scroll_top(scroll_position(
        (
            buffer.before_cursor().matches('\n').count(),
            lines().count(),
        ),
        (field.client_height(), field.scroll_height()),
        field.scroll_top(),
    ));
    field.set_scroll_left(scroll_position(
        (buffer.column(), widest),
        (field.client_width(), field.scroll_width()),
        field.scroll_left(),
    ));
}

/// Returns the scroll position nearest to `current` that shows cell `index` and its neighbors, if
/// `count` cells take up `total` pixels and `visible` pixels fit.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_precision_loss,
    reason = "pixel positions are small"
)]
fn scroll_position(
    (index, count): (usize, usize),
    (visible, total): (i32, i32),
    current: i32,
) -> i32 {
    let edge =
        |cells: f64| (f64::from(total) * (index as f64 + cells) / count.max(1) as f64) as i32;
    current.max(edge(2.0) - visible).min(edge(-1.0))
}
