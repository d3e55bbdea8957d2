//! The interface between a front end's text area and the editor that it imitates.

use super::TextBuffer;

/// A key that's pressed in an editor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "most variants are the names of keys")]
pub enum EditorKey {
    Char(char),
    /// A lowercase letter that's pressed with Ctrl.
    Ctrl(char),
    Enter,
    Escape,
    Backspace,
    Delete,
    Left,
    Right,
    Up,
    Down,
    Home,
    End,
}

/// What the front end should do after a key is pressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyResponse {
    /// Let the text area handle the key as usual, for example by typing it.
    Unhandled,
    /// Show the buffer, which might have changed.
    Handled,
    /// Save the file and keep the editor open.
    Write,
    /// Save the file and close the editor.
    WriteAndQuit,
    /// Close the editor without saving.
    Quit,
}

/// The file that's open in an editor.
#[derive(Clone, Copy, Debug)]
pub struct OpenFile<'a> {
    /// The path to show in messages.
    pub path: &'a str,
    /// The editor's text, as it would be saved.
    pub contents: &'a str,
    /// Whether `contents` differs from the saved file.
    pub is_modified: bool,
}

/// The key bindings and status line of a terminal editor.
pub trait EditorKeys {
    /// Handles a key. `is_modified` says whether `buffer` has unsaved changes.
    fn press(&mut self, key: EditorKey, buffer: &mut TextBuffer, is_modified: bool) -> KeyResponse;

    /// Returns `true` if characters are inserted into the text, instead of being commands.
    fn is_typing(&self) -> bool;

    /// Returns the text for the line at the bottom of the editor.
    fn status(&self, file: OpenFile<'_>) -> String;

    /// Returns the part of a file's contents that the editor displays.
    fn displayed<'a>(&self, contents: &'a str) -> &'a str;

    /// Returns the file contents for the displayed `text`, including the final newline.
    fn contents(&self, text: &str) -> String;
}

/// Presses `keys` in a buffer whose cursor is marked with `|`. Returns the marked buffer and the
/// response to the last key. `⎋` is Escape, and `^` is Ctrl unless it's the last character.
#[cfg(test)]
pub(super) fn press_all(
    editor: &mut impl EditorKeys,
    text: &str,
    keys: &str,
) -> (String, KeyResponse) {
    let mut buffer = TextBuffer::marked(text);
    let original = buffer.text().to_owned();
    let mut response = KeyResponse::Handled;
    let mut characters = keys.chars();
    while let Some(character) = characters.next() {
        let key = match character {
            '⎋' => EditorKey::Escape,
            '⌫' => EditorKey::Backspace,
            '\n' => EditorKey::Enter,
            '^' => characters
                .next()
                .map_or(EditorKey::Char('^'), EditorKey::Ctrl),
            _ => EditorKey::Char(character),
        };
        let is_modified = buffer.text() != original;
        response = editor.press(key, &mut buffer, is_modified);
        if response == KeyResponse::Unhandled && editor.is_typing() {
            buffer.insert(&character.to_string());
        }
    }
    (buffer.to_marked(), response)
}
