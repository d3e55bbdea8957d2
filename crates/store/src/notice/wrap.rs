//! Wraps preformatted lines to fit the terminal, breaking between words or after a `/` in a path.

use textwrap::{Options, WordSeparator, WordSplitter, core::Word};

/// The minimum wrap width, in columns. On a narrower terminal, rows overflow onto the next line.
const MIN_WIDTH: usize = 20;

/// Splits a line into rows of at most `width` characters. Continuation rows are indented so that
/// they line up with a table's second column, if there is one.
pub fn rows(line: &str, width: usize) -> Vec<String> {
    let width = width.max(MIN_WIDTH);
    // Limit indentation so that there's always room for text.
    let indent = |columns: usize| " ".repeat(columns.min(width / 2));
    let (first, continuation) = (indent(leading_spaces(line)), indent(hanging_indent(line)));

    // A word that's too long for any row starts a new one.
    let mut text = String::new();
    for word in line.trim_start_matches(' ').split_inclusive(' ') {
        if !text.is_empty() && Word::from(word).width > width - continuation.len() {
            text.push('\n');
        }
        text += word;
    }
    let options = Options::new(width)
        .initial_indent(&first)
        .subsequent_indent(&continuation)
        .word_separator(WordSeparator::Custom(words))
        .word_splitter(WordSplitter::NoHyphenation);
    let rows = textwrap::wrap(&text, options);
    rows.into_iter().map(String::from).collect()
}

/// Splits `line` at its spaces, and after the slashes in its first word, which may not fit a row.
fn words(line: &str) -> Box<dyn Iterator<Item = Word<'_>> + '_> {
    let first_word = line.split(' ').next().unwrap_or_default();
    let (directories, rest) = line.split_at(
        first_word
            .rfind('/')
            .filter(|&it| it > 0)
            .map_or(0, |it| it + 1),
    );
    let directories = directories.split_inclusive('/').map(Word::from);
    Box::new(directories.chain(WordSeparator::AsciiSpace.find_words(rest)))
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
