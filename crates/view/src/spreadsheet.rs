//! Writes CSV in which every cell stays text.

use csv::{QuoteStyle, Terminator, WriterBuilder};
use dojo_base::text::{escape_bidi, escape_control};

/// Characters that make a spreadsheet treat a cell as a formula, including their full-width forms.
const FORMULA_PREFIXES: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// Formats `rows` as CSV, starting with a byte order mark so that spreadsheets detect UTF-8.
pub fn write(headers: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> String {
    // In some locales, spreadsheets treat an unquoted semicolon as a separator. Quote every field.
    let mut writer = WriterBuilder::new()
        .quote_style(QuoteStyle::Always)
        .terminator(Terminator::CRLF)
        .from_writer(Vec::new());

    // Writing to a `Vec` can't fail, so it's safe to ignore errors.
    _ = writer.write_record(headers);
    for row in rows {
        _ = writer.write_record(row.iter().map(|cell| escape_cell(cell)));
    }

    let bytes = writer.into_inner().unwrap_or_default();
    "\u{feff}".to_owned() + &String::from_utf8_lossy(&bytes)
}

/// Prevents formula injection by putting an apostrophe before anything that looks like a formula.
///
/// The text after each semicolon is checked too, because some spreadsheets split there even inside
/// quotes.
fn escape_cell(cell: &str) -> String {
    let mut escaped = String::new();
    for segment in escape_bidi(&escape_control(cell)).split_inclusive(';') {
        let content = segment.trim_start_matches(|c: char| c.is_whitespace() || c == '"');
        if content.starts_with(FORMULA_PREFIXES) {
            escaped.push('\'');
        }
        escaped.push_str(segment);
    }
    escaped
}
