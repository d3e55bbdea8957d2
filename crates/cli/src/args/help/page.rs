//! Lays out a help page as plain text or as roff.

use crate::terminal::prose;

/// The line width for help text, in columns. On a narrower terminal, the text is rewrapped when
/// it's printed.
const WIDTH: usize = 80;

pub(super) type Page = Vec<Block>;

pub(super) enum Block {
    /// A label for the block that follows.
    Heading(&'static str),
    Text(String),
    /// Rows of `(term, description)` pairs.
    Table(Vec<(String, String)>),
    /// Command lines, which aren't wrapped.
    Code(Vec<String>),
}

impl Block {
    pub(super) fn text(text: impl Into<String>) -> Self {
        Self::Text(text.into())
    }

    pub(super) fn table(
        rows: impl IntoIterator<Item = (impl Into<String>, impl Into<String>)>,
    ) -> Self {
        Self::Table(
            rows.into_iter()
                .map(|(term, description)| (term.into(), description.into()))
                .collect(),
        )
    }

    pub(super) fn code(lines: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self::Code(lines.into_iter().map(Into::into).collect())
    }
}

/// Formats a page as plain text, wrapping paragraphs and tables to `WIDTH` columns.
pub(super) fn text(page: &[Block]) -> String {
    let mut lines = Vec::new();
    for block in page {
        match block {
            Block::Heading(heading) => {
                lines.push(format!("{heading}:"));
                continue;
            }
            Block::Text(text) => lines.extend(prose::wrap(text, "", WIDTH)),
            Block::Table(rows) => {
                let width = rows
                    .iter()
                    .map(|(term, _)| term.len())
                    .max()
                    .unwrap_or_default();
                for (term, description) in rows {
                    lines.extend(prose::wrap(
                        description,
                        &format!("  {term:width$}  "),
                        WIDTH,
                    ));
                }
            }
            Block::Code(code) => lines.extend(code.iter().map(|line| format!("  {line}"))),
        }
        lines.push(String::new());
    }
    lines.join("\n")
}

/// Formats a page as the body of a man page section.
pub(super) fn roff(page: &[Block]) -> String {
    let row = |(term, description): &(String, String)| {
        format!(".TP\n\\fB{}\\fR\n{}\n", escape(term), escape(description))
    };
    let block = |block: &Block| match block {
        Block::Heading(heading) => format!(".SS {}\n", escape(heading)),
        Block::Text(text) => format!(".PP\n{}\n", escape(text)),
        Block::Table(rows) => rows.iter().map(row).collect(),
        Block::Code(lines) => format!(".PP\n.nf\n{}\n.fi\n", escape(&lines.join("\n"))),
    };
    page.iter().map(block).collect()
}

/// Escapes characters that roff would treat as markup or replace with typographic equivalents.
pub(super) fn escape(text: &str) -> String {
    text.replace('\\', "\\e")
        .replace('-', "\\-")
        .replace('\'', "\\(aq")
}
