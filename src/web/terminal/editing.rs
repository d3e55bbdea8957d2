//! Reads and changes the text and caret of the prompt line's `<input>`.

use std::ops::Range;

use dojo_base::text::find_placeholder;
use dojo_view::editing::TextBuffer;
use web_sys::HtmlInputElement;

use crate::web::browser;

/// Stands for a line break in the input, which can't hold one. Both are one UTF-16 code unit, so
/// caret positions aren't affected.
const LINE_BREAK: &str = "\u{2028}";

/// Returns the input's text, which has several lines after a paste or a multiline command is recalled.
pub(super) fn text(input: &HtmlInputElement) -> String {
    if input.type_() == "password" {
        input.value()
    } else {
        input.value().replace(LINE_BREAK, "\n")
    }
}

fn set_text(input: &HtmlInputElement, text: &str) {
    browser::set_input_value(input, &text.replace('\n', LINE_BREAK));
}

/// Lets `edit` change the input's text and caret position.
pub(super) fn modify(input: &HtmlInputElement, edit: impl FnOnce(&mut TextBuffer)) {
    let [before, selected, after] = split_at_selection(input);
    let mut line = TextBuffer::from_parts(&(before + &selected), &after);
    edit(&mut line);

    if line.text() != text(input) {
        set_text(input, line.text());
    }
    place_caret(input, line.before_cursor().encode_utf16().count());
}

/// Replaces the input's text and moves the caret to the end.
pub(crate) fn set_line(input: &HtmlInputElement, text: &str) {
    set_text(input, text);
    place_caret(input, text.encode_utf16().count());
}

/// Selects the line's first placeholder, such as `<YourPassword>`, so that typing replaces it.
pub(crate) fn select_placeholder(input: &HtmlInputElement) {
    if let Some(range) = find_placeholder(&input.value()) {
        select(input, range);
    }
}

/// Selects a byte range of the input's text.
pub(super) fn select(input: &HtmlInputElement, range: Range<usize>) {
    let [start, end] = browser::utf16_range(&input.value(), range);
    // This fails only for input types that don't support selection.
    _ = input.set_selection_range(start, end);
}

/// Returns the text before, inside, and after the selection. If nothing is selected, the line is
/// split at the caret.
pub(crate) fn split_at_selection(input: &HtmlInputElement) -> [String; 3] {
    let line = text(input);
    let offset = |position: Result<Option<u32>, _>| match position {
        Ok(Some(units)) => browser::byte_offset(&line, units),
        _ => line.len(),
    };
    let start = offset(input.selection_start());
    let end = offset(input.selection_end()).max(start);
    [&line[..start], &line[start..end], &line[end..]].map(str::to_owned)
}

/// Returns the line as it would read after inserting `text`. Doesn't change the input.
pub(crate) fn line_with_insertion(input: &HtmlInputElement, text: &str) -> String {
    let [before, _, after] = split_at_selection(input);
    before + text + &after
}

/// Replaces the selection with `text`, and moves the caret to the end of `text`.
pub(crate) fn replace_selection(input: &HtmlInputElement, text: &str) {
    let [before, _, after] = split_at_selection(input);
    let before = before + text;
    set_text(input, &format!("{before}{after}"));
    place_caret(input, before.encode_utf16().count());
}

pub(crate) fn has_selection(input: &HtmlInputElement) -> bool {
    input.selection_start().ok().flatten() != input.selection_end().ok().flatten()
}

/// Returns `true` if the selection is the one that [`select_placeholder`] makes.
pub(super) fn is_placeholder_selected(input: &HtmlInputElement) -> bool {
    let [before, selected, _] = split_at_selection(input);
    find_placeholder(&text(input)) == Some(before.len()..before.len() + selected.len())
}

fn place_caret(input: &HtmlInputElement, index: usize) {
    let index = u32::try_from(index).unwrap_or(u32::MAX);
    // This fails only for input types that don't support selection.
    _ = input.set_selection_range(index, index);
}
