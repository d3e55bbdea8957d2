//! Reads the settings that earlier releases saved.

/// Parses text such as `theme=dark text=115` into `(ID, value)` pairs.
pub(crate) fn settings(text: &str) -> Vec<(String, String)> {
    text.split_whitespace()
        .filter_map(|pair| pair.split_once('='))
        .map(|(id, value)| (id.to_owned(), value.to_owned()))
        .collect()
}
