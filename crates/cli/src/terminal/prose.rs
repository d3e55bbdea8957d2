//! Formats lesson text for a terminal. Prose is word-wrapped, and code blocks are left as is.

use std::iter;

use dojo_lesson::{Block, Document, Inline};
use textwrap::{Options, WordSplitter};

use super::screen::CODE_INDENT;

/// Formats a document as lines of up to `width` characters. Code and long words can exceed that.
pub(crate) fn lines(document: &Document, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for block in &document.0 {
        if !lines.is_empty() {
            lines.push(String::new());
        }
        match block {
            Block::Paragraph(inlines) => lines.extend(wrap(&plain(inlines), "", width)),
            Block::List(items) => lines.extend(
                items
                    .iter()
                    .flat_map(|item| wrap(&plain(item), "- ", width)),
            ),
            Block::NumberedList { start, items } => {
                for (index, item) in (0..).zip(items) {
                    let bullet = format!("{}. ", start.saturating_add(index));
                    lines.extend(wrap(&plain(item), &bullet, width));
                }
            }
            // Columns rarely fit in a terminal, so each row becomes a list of labeled values.
            Block::Table { header, rows } => {
                for row in rows {
                    for (index, (label, cell)) in header.iter().zip(row).enumerate() {
                        let text = format!("{}: {}", plain(label), plain(cell));
                        lines.extend(wrap(&text, if index == 0 { "- " } else { "  " }, width));
                    }
                }
            }
            Block::Code(code) => {
                lines.extend(code.lines().map(|line| format!("{CODE_INDENT}{line}")));
            }
        }
    }
    lines
}

/// Converts formatted text to plain text. Emphasis is dropped, and code is put in backticks.
pub(crate) fn plain(inlines: &[Inline]) -> String {
    let text = |inline: &Inline| match inline {
        Inline::Text(text) | Inline::Strong(text) | Inline::Emphasis(text) => text.clone(),
        Inline::Code(code) => format!("`{code}`"),
    };
    inlines.iter().map(text).collect()
}

/// Word-wraps text with a hanging indent. The first line starts with `bullet`, and the others are
/// indented to match. Always returns at least one line.
pub(crate) fn wrap(text: &str, bullet: &str, width: usize) -> Vec<String> {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let options = Options::new(width.saturating_sub(bullet.len()))
        .break_words(false)
        .word_splitter(WordSplitter::NoHyphenation);
    let indent = " ".repeat(bullet.len());
    let prefixes = iter::once(bullet).chain(iter::repeat(&*indent));
    let rows = prefixes.zip(textwrap::wrap(&text, options));
    rows.map(|(prefix, row)| format!("{prefix}{row}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wraps_paragraphs_and_lists_but_not_code() {
        let words = |text: &str| Inline::Text(text.to_owned());
        let document = Document(vec![
            Block::Paragraph(vec![
                words("one two "),
                Inline::Code("three".to_owned()),
                words(" four"),
            ]),
            Block::List(vec![vec![words("five six seven")], vec![words("eight")]]),
            Block::Code("a line of code that is long\n  x".to_owned()),
        ]);
        let expected = [
            "one two",
            "`three`",
            "four",
            "",
            "- five six",
            "  seven",
            "- eight",
            "",
            "    a line of code that is long",
            "      x",
        ];
        assert_eq!(lines(&document, 10), expected);
    }

    #[test]
    fn numbers_list_items_and_labels_table_cells() {
        let cells = |texts: [&str; 2]| texts.map(|text| vec![Inline::Text(text.into())]).to_vec();
        let document = Document(vec![
            Block::NumberedList {
                start: 2,
                items: cells(["one", "two"]),
            },
            Block::Table {
                header: cells(["User", "Type"]),
                rows: vec![cells(["bob", "CU"])],
            },
        ]);
        let expected = ["2. one", "3. two", "", "- User: bob", "  Type: CU"];
        assert_eq!(lines(&document, 80), expected);
    }
}
