//! The man page: the usage text in the language of `man`.

use super::help::{EXAMPLES, SUMMARY, sections};

/// Returns the page.
pub(super) fn text() -> String {
    let sections =
        sections().into_iter().map(|(title, text)| format!(".SH {}\n{}", title.to_uppercase(), roff(title, &text)));
    let name = format!("hsm\\-dojo \\- {}", escaped(SUMMARY));
    let version = escaped(env!("CARGO_PKG_VERSION"));
    let head = format!(".TH HSM\\-DOJO 1 \"\" \"HSM Dojo {version}\" \"\"\n.SH NAME\n{name}\n");
    head + &sections.collect::<String>()
}

/// Returns a section of the usage text in the language of `man`. A row of a list is indented by two blanks, and its
/// continuation by more.
fn roff(title: &str, text: &str) -> String {
    let line = |line: &str| {
        let words = line.trim_start();
        match (line.len() - words.len(), words.split_once("  ")) {
            (0, _) if words.is_empty() => ".PP\n".to_owned(),
            (2, _) if title == EXAMPLES => format!(".nf\n{}\n.fi\n", escaped(words)),
            (2, Some((term, what))) => format!(".TP\n\\fB{}\\fR\n{}\n", escaped(term), escaped(what.trim_start())),
            (2, None) => format!(".TP\n\\fB{}\\fR\n", escaped(words)),
            _ => escaped(words) + "\n",
        }
    };
    text.lines().map(line).collect()
}

/// Returns words without the characters that mean something to `man`.
fn escaped(words: &str) -> String {
    words.replace('\\', "\\e").replace('-', "\\-").replace('\'', "\\(aq")
}
