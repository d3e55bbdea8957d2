//! Parses the subset of Markdown that lessons and tasks use: paragraphs, lists, tables, code, and
//! emphasis.

use std::{mem, ops::Range};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use crate::{Block, Document, Inline};

const CONTROL_CHARACTERS: &str = "the text can't contain tabs or control characters";

/// The outcome of parsing Markdown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Parsed {
    /// The text that could be parsed. It's incomplete if there are errors.
    pub document: Document,
    /// Markdown that can't be displayed.
    pub errors: Vec<Issue>,
    /// Markdown that's accepted, but that won't look the way the author expects.
    pub warnings: Vec<Issue>,
}

/// A problem with one line of Markdown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Issue {
    /// The 1-based line number within the Markdown text.
    pub line: usize,
    /// What's wrong and how to fix it.
    pub message: &'static str,
}

/// Parses Markdown and lists everything in it that lessons don't support.
pub fn parse(text: &str) -> Parsed {
    parse_with(text, Options::ENABLE_TABLES)
}

/// Parses text that must be a single paragraph. Fails with a message for the author if it isn't.
pub(super) fn parse_paragraph(text: &str) -> Result<Vec<Inline>, String> {
    let mut parsed = parse_with(text, Options::empty());
    if let Some(error) = parsed.errors.first() {
        return Err(error.message.to_owned());
    }
    match parsed.document.0.as_mut_slice() {
        [Block::Paragraph(inlines)] => Ok(mem::take(inlines)),
        _ => Err("the text must be a single paragraph, with no lists or code blocks".into()),
    }
}

fn parse_with(text: &str, options: Options) -> Parsed {
    let mut errors: Vec<_> = text
        .match_indices(|c: char| c.is_control() && c != '\n')
        .map(|(offset, _)| (offset, CONTROL_CHARACTERS))
        .collect();

    let mut builder = DocumentBuilder::default();
    for (event, range) in Parser::new_ext(text, options).into_offset_iter() {
        if let Err(message) = builder.add_event(event) {
            errors.push((range.start, message));
        }
    }
    Parsed {
        document: Document(builder.blocks),
        errors: locate(text, errors),
        warnings: locate(text, warnings(text, options)),
    }
}

/// Converts `(byte offset, message)` pairs to issues, in order and without repeats.
fn locate(text: &str, problems: Vec<(usize, &'static str)>) -> Vec<Issue> {
    let newlines: Vec<_> = text.match_indices('\n').map(|(offset, _)| offset).collect();
    let mut issues: Vec<_> = problems
        .into_iter()
        .map(|(offset, message)| Issue {
            line: newlines.partition_point(|newline| *newline < offset) + 1,
            message,
        })
        .collect();
    issues.sort_by_key(|issue| (issue.line, issue.message));
    issues.dedup();
    issues
}

/// Finds Markdown that's displayed as plain text or not at all. These aren't errors, because
/// existing lessons that contain them must keep loading.
fn warnings(text: &str, options: Options) -> Vec<(usize, &'static str)> {
    let extensions =
        Options::ENABLE_STRIKETHROUGH | Options::ENABLE_TASKLISTS | Options::ENABLE_FOOTNOTES;
    let events = Parser::new_ext(text, options | extensions).into_offset_iter();
    let mut found: Vec<_> = events
        .reference_definitions()
        .iter()
        .map(|(_, link)| {
            (
                link.span.start,
                "links aren't supported, so this line is hidden",
            )
        })
        .collect();

    let mut columns = 0;
    for (event, range) in events {
        let message = match event {
            Event::Start(Tag::Table(alignments)) => {
                columns = alignments.len();
                continue;
            }
            Event::Start(Tag::TableRow) if cell_count(text, &range) > columns => {
                "this row has more cells than the table's header, so the extra cells are hidden; \
                 to put a | inside a cell, write \\|"
            }
            Event::Start(Tag::Strikethrough) if text[range.clone()].starts_with("~~") => {
                "strikethrough isn't supported, so learners will see the ~~ characters"
            }
            Event::TaskListMarker(_) => {
                "checkboxes aren't supported, so learners will see the square brackets"
            }
            Event::FootnoteReference(_) => {
                "footnotes aren't supported, so learners will see the square brackets"
            }
            _ => continue,
        };
        found.push((range.start, message));
    }
    found
}

fn cell_count(text: &str, row: &Range<usize>) -> usize {
    let row = text[row.clone()].replace("\\|", "");
    row.trim().trim_matches('|').split('|').count()
}

#[derive(Default)]
struct DocumentBuilder {
    blocks: Vec<Block>,
    /// The text of the paragraph, list item, or table cell that's being built.
    inlines: Vec<Inline>,
    /// A constructor for each open emphasis span, with the innermost last.
    styles: Vec<fn(String) -> Inline>,
    lists: Vec<OpenList>,
    code: Option<String>,
    /// The rows of the table that's being built, starting with its header.
    rows: Vec<Vec<Vec<Inline>>>,
}

struct OpenList {
    /// The number of the first entry in `items`, or `None` for a bulleted list.
    start: Option<u64>,
    items: Vec<Vec<Inline>>,
    /// Whether text belongs to a list item. This is `false` after a code block or table.
    in_item: bool,
}

impl DocumentBuilder {
    fn add_event(&mut self, event: Event) -> Result<(), &'static str> {
        match event {
            Event::Start(tag) => self.start(&tag)?,
            Event::End(tag) => self.end(tag),
            Event::Text(text) => self.add_text(&text),
            Event::Code(code) => self.inlines.push(Inline::Code(code.to_string())),
            Event::SoftBreak | Event::HardBreak => self.add_text(" "),
            Event::Html(_) | Event::InlineHtml(_) => {
                return Err(
                    "HTML isn't supported; put backticks around any text in angle brackets",
                );
            }
            Event::Rule => return Err("horizontal rules aren't supported; remove this line"),
            _ => return Err("this Markdown isn't supported"),
        }
        Ok(())
    }

    fn start(&mut self, tag: &Tag) -> Result<(), &'static str> {
        match tag {
            // The paragraphs in a list item are joined into one.
            Tag::Paragraph if !self.inlines.is_empty() => self.add_text(" "),
            Tag::List(start) => {
                self.interrupt_list();
                self.lists.push(OpenList {
                    start: *start,
                    items: Vec::new(),
                    in_item: false,
                });
                if self.lists.len() > 1 {
                    return Err("a list can't be inside another list; use a single level");
                }
            }
            Tag::Item => {
                if let Some(list) = self.lists.last_mut() {
                    list.in_item = true;
                }
            }
            Tag::CodeBlock(_) => {
                self.interrupt_list();
                self.code = Some(String::new());
            }
            Tag::Table(_) => self.interrupt_list(),
            Tag::TableHead | Tag::TableRow => self.rows.push(Vec::new()),
            Tag::Strong => self.styles.push(Inline::Strong),
            Tag::Emphasis => self.styles.push(Inline::Emphasis),
            Tag::Heading { .. } => return Err("headings aren't supported; use **bold text**"),
            Tag::BlockQuote(_) => return Err("block quotes aren't supported; remove the >"),
            Tag::Link { .. } => return Err("links aren't supported; put the URL in backticks"),
            Tag::Image { .. } => return Err("images aren't supported"),
            _ => {}
        }
        Ok(())
    }

    fn end(&mut self, tag: TagEnd) {
        let in_item = self.lists.last().is_some_and(|list| list.in_item);
        match tag {
            TagEnd::Paragraph if in_item => {}
            TagEnd::Paragraph | TagEnd::Heading(_) | TagEnd::Item => self.end_text(),
            TagEnd::List(_) => {
                self.interrupt_list();
                self.lists.pop();
            }
            TagEnd::CodeBlock => {
                let code = self.code.take().unwrap_or_default();
                self.blocks.push(Block::Code(code.trim_end().to_owned()));
            }
            TagEnd::TableCell => {
                if let Some(row) = self.rows.last_mut() {
                    row.push(mem::take(&mut self.inlines));
                }
            }
            TagEnd::Table => {
                let mut rows = mem::take(&mut self.rows).into_iter();
                self.blocks.push(Block::Table {
                    header: rows.next().unwrap_or_default(),
                    rows: rows.collect(),
                });
            }
            TagEnd::Strong | TagEnd::Emphasis => _ = self.styles.pop(),
            _ => {}
        }
    }

    /// Finishes the current list item or paragraph.
    fn end_text(&mut self) {
        let inlines = mem::take(&mut self.inlines);
        match self.lists.last_mut() {
            Some(list) if list.in_item => {
                list.items.push(inlines);
                list.in_item = false;
            }
            _ if inlines.is_empty() => {}
            _ => self.blocks.push(Block::Paragraph(inlines)),
        }
    }

    /// Adds the list items so far to the document. A list can hold only text, so a code block or
    /// table splits it in two, and the second part continues the numbering.
    fn interrupt_list(&mut self) {
        self.end_text();
        let Some(list) = self.lists.last_mut().filter(|list| !list.items.is_empty()) else {
            return;
        };
        let items = mem::take(&mut list.items);
        self.blocks.push(match &mut list.start {
            Some(next) => {
                let start = *next;
                *next += items.len() as u64;
                Block::NumberedList { start, items }
            }
            None => Block::List(items),
        });
    }

    /// Appends to the current code block or text, merging adjacent text of the same style.
    fn add_text(&mut self, text: &str) {
        if let Some(code) = &mut self.code {
            code.push_str(text);
            return;
        }

        let style = self.styles.last().copied().unwrap_or(Inline::Text);
        let inline = style(text.to_owned());
        match (self.inlines.last_mut(), &inline) {
            (Some(Inline::Text(last)), Inline::Text(_))
            | (Some(Inline::Strong(last)), Inline::Strong(_))
            | (Some(Inline::Emphasis(last)), Inline::Emphasis(_)) => last.push_str(text),
            _ => self.inlines.push(inline),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(text: &str) -> Vec<Inline> {
        vec![Inline::Text(text.to_owned())]
    }

    fn blocks(markdown: &str) -> Vec<Block> {
        let parsed = parse(markdown);
        assert_eq!((parsed.errors, parsed.warnings), (vec![], vec![]));
        parsed.document.0
    }

    #[test]
    fn numbered_list_continues_after_a_code_block() {
        assert_eq!(
            blocks("3. One\n4. Run:\n\n       ls\n\n   Then wait.\n5. Two\n\n   parts"),
            [
                Block::NumberedList {
                    start: 3,
                    items: vec![text("One"), text("Run:")]
                },
                Block::Code("ls".to_owned()),
                Block::Paragraph(text("Then wait.")),
                Block::NumberedList {
                    start: 5,
                    items: vec![text("Two parts")]
                },
            ]
        );
    }

    #[test]
    fn table_has_a_header_and_padded_rows() {
        assert_eq!(
            blocks("| User | Password |\n| --- | --- |\n| `a\\|b` | x |\n| bob |"),
            [Block::Table {
                header: vec![text("User"), text("Password")],
                rows: vec![
                    vec![vec![Inline::Code("a|b".to_owned())], text("x")],
                    vec![text("bob"), Vec::new()],
                ],
            }]
        );
    }

    #[test]
    fn bold_text_resumes_after_nested_emphasis() {
        let expected = vec![
            Inline::Strong("a ".to_owned()),
            Inline::Emphasis("b".to_owned()),
            Inline::Strong(" c".to_owned()),
        ];
        assert_eq!(blocks("**a *b* c**"), [Block::Paragraph(expected)]);
    }

    #[test]
    fn every_unsupported_construct_is_reported_at_its_line() {
        let markdown = "# Title\n\n> Quote\n\n[a](b) <b>c</b>\n\n- a\n  - b\n\n---\n\n\
                        ~~old~~ ~/a~\n\n- [ ] Do\n\n| a |\n| - |\n| b | c |\n\n[d]: e";
        let parsed = parse(markdown);
        let summarize = |issues: &[Issue]| -> Vec<_> {
            issues
                .iter()
                .map(|issue| (issue.line, issue.message.split(' ').next().unwrap()))
                .collect()
        };
        assert_eq!(
            summarize(&parsed.errors),
            [
                (1, "headings"),
                (3, "block"),
                (5, "HTML"),
                (5, "links"),
                (8, "a"),
                (10, "horizontal")
            ]
        );
        assert_eq!(
            summarize(&parsed.warnings),
            [
                (12, "strikethrough"),
                (14, "checkboxes"),
                (18, "this"),
                (20, "links")
            ]
        );
    }
}
