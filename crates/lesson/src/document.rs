//! Formatted lesson text, as compiled from Markdown.

use serde::{Deserialize, Serialize};

/// Formatted text made up of paragraphs, lists, tables, and code blocks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Document(pub Vec<Block>);

/// A top-level element of a [`Document`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Block {
    /// A paragraph, which the front end wraps to fit.
    Paragraph(Vec<Inline>),
    /// A bulleted list in which each item is a sequence of inline elements. Lists can't be nested.
    #[serde(rename = "points")]
    List(Vec<Vec<Inline>>),
    /// A numbered list.
    NumberedList {
        /// The number of the first item.
        start: u64,
        /// The text of each item.
        items: Vec<Vec<Inline>>,
    },
    /// A table with a header row.
    Table {
        /// The heading of each column.
        header: Vec<Vec<Inline>>,
        /// The remaining rows, each a list of cells.
        rows: Vec<Vec<Vec<Inline>>>,
    },
    /// A code block, which is shown verbatim.
    #[serde(rename = "listing")]
    Code(String),
}

/// A run of text with a single style, within a paragraph, list item, or table cell.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Inline {
    /// Text with no formatting.
    #[serde(rename = "words")]
    Text(String),
    /// Inline code, such as a command or its output.
    Code(String),
    /// Bold text, written as `**text**` in Markdown.
    Strong(String),
    /// Italic text, written as `*text*` in Markdown.
    Emphasis(String),
}

/// Converts a sentence to plain text, dropping its formatting.
pub fn plain_sentence(sentence: &[Inline]) -> String {
    sentence
        .iter()
        .map(|inline| match inline {
            Inline::Text(text)
            | Inline::Code(text)
            | Inline::Strong(text)
            | Inline::Emphasis(text) => text.as_str(),
        })
        .collect()
}
