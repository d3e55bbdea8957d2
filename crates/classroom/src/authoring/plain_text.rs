//! Converts task instructions from the plain text of older drafts to Markdown.

/// Returns Markdown that looks the way `text` did in an older draft. There, blank lines separated
/// paragraphs, `- ` started a list item, two spaces started code, and backticks marked inline code.
///
/// Lines that the instructor numbered by hand become a numbered list.
pub(super) fn to_markdown(text: &str) -> String {
    let mut markdown = String::new();
    let mut previous = Kind::Blank;
    let mut last_block = Kind::Blank;
    for line in text.replace('\t', "    ").lines() {
        let kind = Kind::of(line);
        if kind != previous && kind != Kind::Blank && previous != Kind::Blank {
            markdown.push('\n');
        }
        markdown += &match kind {
            Kind::Blank => String::new(),
            // After a list, code needs extra indentation to stay code.
            Kind::Code if last_block == Kind::Item => format!("      {}", line.trim()),
            Kind::Code => format!("    {}", line.trim()),
            Kind::Item => format!("- {}", escape(line[2..].trim_start())),
            Kind::Prose => escape(line.trim_start()),
        };
        markdown.push('\n');
        previous = kind;
        if matches!(kind, Kind::Item | Kind::Prose) {
            last_block = kind;
        }
    }
    markdown.trim_end().to_owned()
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Blank,
    Code,
    Item,
    Prose,
}

impl Kind {
    fn of(line: &str) -> Self {
        if line.trim().is_empty() {
            Self::Blank
        } else if line.starts_with("  ") {
            Self::Code
        } else if line.starts_with("- ") {
            Self::Item
        } else {
            Self::Prose
        }
    }
}

/// Escapes the characters outside backticks that Markdown would treat as formatting.
fn escape(line: &str) -> String {
    let mut escaped = String::new();
    let mut in_code = false;
    for (index, c) in line.char_indices() {
        in_code ^= c == '`';
        let is_special = "\\*_<[&|~".contains(c) || (index == 0 && "#>+-=".contains(c));
        if is_special && !in_code {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}
