//! Wraps preformatted lines to fit the terminal, breaking between words or after a `/` in a path.

/// The minimum wrap width, in columns. On a narrower terminal, rows overflow onto the next line.
const MIN_WIDTH: usize = 20;

/// Splits a line into rows of at most `width` characters. Continuation rows are indented so that
/// they line up with a table's second column, if there is one.
pub fn rows(line: &str, width: usize) -> Vec<String> {
    let width = width.max(MIN_WIDTH);
    // Limit indentation so that there's always room for text.
    let max_indent = width / 2;
    let continuation = " ".repeat(hanging_indent(line).min(max_indent));

    let mut rows = Vec::new();
    let mut rest = " ".repeat(leading_spaces(line).min(max_indent)) + line.trim_start_matches(' ');
    while let Some((limit, _)) = rest.char_indices().nth(width) {
        let offset = break_offset(&rest, leading_spaces(&rest), limit);
        let next = rest.split_off(offset);
        rows.push(rest.trim_end_matches(' ').to_owned());
        rest = format!("{continuation}{}", next.trim_start_matches(' '));
    }
    rows.push(rest);
    rows
}

/// Returns the byte offset at which to break `row`, between `indent` and `limit`. Prefers the last
/// space, then the position after the last slash, and falls back to `limit` itself.
fn break_offset(row: &str, indent: usize, limit: usize) -> usize {
    let space = row.as_bytes()[indent..=limit]
        .iter()
        .rposition(|byte| *byte == b' ')
        .map(|offset| indent + offset);
    let after_slash = row[indent..limit]
        .rfind('/')
        .filter(|offset| *offset > 0)
        .map(|offset| indent + offset + 1);
    space.or(after_slash).unwrap_or(limit)
}

/// Returns the indent for a line's continuation rows. A gap of two or more spaces marks the start
/// of a table's second column.
fn hanging_indent(line: &str) -> usize {
    let indent = leading_spaces(line);
    match line[indent..].find("  ").map(|offset| indent + offset) {
        Some(gap) => gap + leading_spaces(&line[gap..]),
        None if indent > 0 => indent + 2,
        None => 0,
    }
}

fn leading_spaces(text: &str) -> usize {
    text.len() - text.trim_start_matches(' ').len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn breaks_between_words_and_after_slashes() {
        for (line, expected) in [
            ("", &[""][..]),
            ("exactly twenty chars", &["exactly twenty chars"]),
            (
                "one two three four five six",
                &["one two three four", "five six"],
            ),
            (
                "twenty-characters-at once",
                &["twenty-characters-at", "once"],
            ),
            (
                "    /opt/cloudhsm/bin/x /opt/cfg",
                &["    /opt/cloudhsm/", "      bin/x /opt/cfg"],
            ),
            (
                "see /opt/cloudhsm/etc/customerCA.crt",
                &["see", "/opt/cloudhsm/etc/", "customerCA.crt"],
            ),
            (
                "a-name-without-any-place-to-break",
                &["a-name-without-any-p", "lace-to-break"],
            ),
            (
                "/no-other-slash-is-there",
                &["/no-other-slash-is-t", "here"],
            ),
            (
                ":audit   show the audit logs",
                &[":audit   show the", "         audit logs"],
            ),
            ("                       the rest", &["          the rest"]),
            (
                "                       the rest is below",
                &["          the rest", "          is below"],
            ),
            ("ééééé ééééé ééééé ééééé", &["ééééé ééééé ééééé", "ééééé"]),
        ] {
            assert_eq!(rows(line, 20), expected, "{line}");
        }
    }
}
