//! Splits a guide's section into sentences, for a search result to quote.

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use super::GuideSection;

impl GuideSection {
    /// Returns the sentences of the section's paragraphs, lists, and table rows, with code in
    /// backticks. This reads the [full text](Self::markdown).
    pub(crate) fn sentences(&self) -> Vec<String> {
        sentences(self.markdown())
    }
}

fn sentences(markdown: &str) -> Vec<String> {
    let mut sentences = Vec::new();
    let mut sentence = String::new();
    let mut finish = |sentence: &mut String| {
        let text = sentence.trim().trim_end_matches(':');
        if !text.is_empty() {
            sentences.push(text.to_owned());
        }
        sentence.clear();
    };
    let mut events = Parser::new_ext(markdown, Options::ENABLE_TABLES);
    while let Some(event) = events.next() {
        match event {
            Event::Start(
                tag
                @ (Tag::Heading { .. } | Tag::CodeBlock(_) | Tag::TableHead | Tag::Image { .. }),
            ) => {
                let end = Event::End(tag.to_end());
                events.find(|event| *event == end);
            }
            Event::Text(text) => {
                for piece in text.split_inclusive(". ") {
                    sentence += piece;
                    if piece.ends_with(". ") {
                        finish(&mut sentence);
                    }
                }
            }
            Event::Code(code) => sentence += &format!("`{code}`"),
            Event::SoftBreak | Event::HardBreak | Event::End(TagEnd::TableCell)
                if sentence.ends_with('.') =>
            {
                finish(&mut sentence);
            }
            Event::SoftBreak | Event::HardBreak => sentence.push(' '),
            Event::End(TagEnd::TableCell) => sentence += ": ",
            Event::Start(Tag::List(_))
            | Event::End(TagEnd::Paragraph | TagEnd::Item | TagEnd::TableRow) => {
                finish(&mut sentence);
            }
            _ => {}
        }
    }
    sentences
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_prose_becomes_sentences() {
        let markdown = "## Title\n\nChoose **Save**. It writes\n`a. b`.\nThen run:\n\n    ls\n\n\
                        - One\n- ![A picture](a.png)\n\n\
                        | Key | Effect |\n| --- | --- |\n| Tab | Completes it. Try it. |\n";
        assert_eq!(
            sentences(markdown),
            [
                "Choose Save.",
                "It writes `a. b`.",
                "Then run",
                "One",
                "Tab: Completes it.",
                "Try it."
            ]
        );
    }
}
