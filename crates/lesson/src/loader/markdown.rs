//! Parses the subset of Markdown that lessons use: paragraphs, lists, code, and emphasis.

use pulldown_cmark::{Event, Parser, Tag, TagEnd};

use crate::{Block, Document, Inline};

/// Parses Markdown into a document. Fails with a message for the author if the text uses anything
/// that lessons don't support.
pub(super) fn parse_document(text: &str) -> Result<Document, String> {
    if text.chars().any(|c| c.is_control() && c != '\n') {
        return Err("the text can't contain tabs or control characters".into());
    }

    let mut builder = DocumentBuilder::default();
    for event in Parser::new(text) {
        builder.add_event(event)?;
    }
    Ok(Document(builder.blocks))
}

pub(super) fn parse_paragraph(text: &str) -> Result<Vec<Inline>, String> {
    match parse_document(text)?.0.as_mut_slice() {
        [Block::Paragraph(inlines)] => Ok(std::mem::take(inlines)),
        _ => Err("the text must be a single paragraph, with no lists or code blocks".into()),
    }
}

#[derive(Default)]
struct DocumentBuilder {
    blocks: Vec<Block>,
    style: Style,
    in_list: bool,
    in_code_block: bool,
}

#[derive(Clone, Copy, Default)]
enum Style {
    #[default]
    Plain,
    Strong,
    Emphasis,
}

impl DocumentBuilder {
    fn add_event(&mut self, event: Event) -> Result<(), String> {
        match event {
            Event::Start(Tag::Paragraph) if !self.in_list => {
                self.blocks.push(Block::Paragraph(Vec::new()));
            }
            Event::Start(Tag::Paragraph) | Event::End(TagEnd::Paragraph | TagEnd::Item) => {}
            Event::Start(Tag::List(_)) if !self.in_list => {
                self.in_list = true;
                self.blocks.push(Block::List(Vec::new()));
            }
            Event::Start(Tag::Item) => self.start_list_item()?,
            Event::End(TagEnd::List(_)) => self.in_list = false,
            Event::Start(Tag::CodeBlock(_)) => {
                self.in_code_block = true;
                self.blocks.push(Block::Code(String::new()));
            }
            Event::End(TagEnd::CodeBlock) => self.end_code_block(),
            Event::Start(Tag::Strong) => self.style = Style::Strong,
            Event::Start(Tag::Emphasis) => self.style = Style::Emphasis,
            Event::End(TagEnd::Strong | TagEnd::Emphasis) => self.style = Style::Plain,
            Event::Text(code) if self.in_code_block => self.add_code(&code),
            Event::Text(text) => self.add_text(&text)?,
            Event::Code(code) => self.add_inline(Inline::Code(code.to_string()))?,
            Event::SoftBreak | Event::HardBreak => self.add_text(" ")?,
            Event::Html(_) | Event::InlineHtml(_) | Event::Start(Tag::HtmlBlock) => {
                return Err(
                    "HTML isn't supported; put backticks around any text in angle brackets".into(),
                );
            }
            _ => {
                return Err(
                    "the text contains unsupported Markdown; use only paragraphs, single-level \
                     lists, code, and emphasis"
                        .into(),
                );
            }
        }
        Ok(())
    }

    fn start_list_item(&mut self) -> Result<(), String> {
        let Some(Block::List(items)) = self.blocks.last_mut() else {
            return Err("a list can't continue after a code block".into());
        };
        items.push(Vec::new());
        Ok(())
    }

    fn add_code(&mut self, code: &str) {
        if let Some(Block::Code(block)) = self.blocks.last_mut() {
            block.push_str(code);
        }
    }

    fn end_code_block(&mut self) {
        self.in_code_block = false;
        if let Some(Block::Code(block)) = self.blocks.last_mut() {
            block.truncate(block.trim_end().len());
        }
    }

    fn add_text(&mut self, text: &str) -> Result<(), String> {
        let text = text.to_owned();
        let inline = match self.style {
            Style::Plain => Inline::Text(text),
            Style::Strong => Inline::Strong(text),
            Style::Emphasis => Inline::Emphasis(text),
        };
        self.add_inline(inline)
    }

    /// Appends to the current paragraph or list item, merging adjacent text of the same style.
    fn add_inline(&mut self, inline: Inline) -> Result<(), String> {
        let inlines = match self.blocks.last_mut() {
            Some(Block::Paragraph(inlines)) => Some(inlines),
            Some(Block::List(items)) => items.last_mut(),
            Some(Block::Code(_)) | None => None,
        };
        let inlines = inlines.ok_or("a list item can't have more text after a code block")?;

        match (inlines.last_mut(), &inline) {
            (Some(Inline::Text(last)), Inline::Text(text))
            | (Some(Inline::Strong(last)), Inline::Strong(text))
            | (Some(Inline::Emphasis(last)), Inline::Emphasis(text)) => last.push_str(text),
            _ => inlines.push(inline),
        }
        Ok(())
    }
}
