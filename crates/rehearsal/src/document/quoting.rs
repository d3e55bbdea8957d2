//! Follows enough of Bash's syntax to tell where a command ends and which parts are quoted.
//!
//! The shell's own parser can't do this, because placeholders such as `<cluster ID>` aren't Bash.

/// How the shell treats the text at some position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Quoting {
    None,
    Single,
    Double,
    Comment,
    /// The body of a here-document that expands variables.
    Document,
    /// An escaped character, or a body that doesn't expand variables.
    Literal,
}

#[derive(Default)]
pub(crate) struct Scanner {
    /// The open quotes and parentheses.
    stack: Vec<Quoting>,
    /// The open here-document's delimiter and quoting.
    document: Option<(String, Quoting)>,
    /// How many compound commands, such as loops, are open.
    depth: usize,
    is_continued: bool,
}

impl Scanner {
    pub(crate) fn is_open(&self) -> bool {
        self.is_continued || self.depth > 0 || self.document.is_some() || !self.stack.is_empty()
    }

    pub(crate) fn is_in_document(&self) -> bool {
        self.document.is_some()
    }

    /// Reads a line, and returns the quoting at each of its bytes.
    pub(crate) fn scan(&mut self, line: &str) -> Vec<Quoting> {
        if let Some((delimiter, quoting)) = &self.document {
            let quoting = *quoting;
            if line.trim() == delimiter {
                self.document = None;
            }
            let previous_bytes = " ".bytes().chain(line.bytes()).take(line.len());
            return previous_bytes
                .map(|byte| {
                    if byte == b'\\' {
                        Quoting::Literal
                    } else {
                        quoting
                    }
                })
                .collect();
        }
        // An apostrophe in a placeholder isn't a quotation mark.
        let quotings =
            self.scan_quotes(&regex!(r"(<\w[\w ]*)'([\w ]*>)").replace_all(line, "${1}_$2"));
        let bare: String = line
            .char_indices()
            .filter_map(|(at, c)| match quotings[at] {
                Quoting::None => Some(c),
                Quoting::Comment => None,
                _ => Some('_'),
            })
            .collect();
        if let Some(start) =
            regex!(r#"(?:^|[^<])(<<)-? *(['"\\]?)([A-Za-z_][\w-]*)"#).captures(line)
            && start
                .get(1)
                .is_some_and(|operator| quotings[operator.start()] == Quoting::None)
        {
            let quoting = if start[2].is_empty() {
                Quoting::Document
            } else {
                Quoting::Literal
            };
            self.document = Some((start[3].to_owned(), quoting));
        }
        for command in bare.split([';', '&', '|', '(', ')']) {
            match command
                .split_whitespace()
                .find(|word| !["do", "then", "else"].contains(word))
            {
                Some("if" | "for" | "while" | "until" | "case" | "{") => self.depth += 1,
                Some("function") if command.contains(" {") => self.depth += 1,
                Some("fi" | "done" | "esac" | "}") => self.depth = self.depth.saturating_sub(1),
                _ => {}
            }
        }
        self.is_continued = bare.ends_with('\\')
            || bare.trim_end().ends_with('|')
            || bare.trim_end().ends_with("&&");
        quotings
    }

    fn scan_quotes(&mut self, line: &str) -> Vec<Quoting> {
        let mut quotings = Vec::with_capacity(line.len());
        let mut previous = b' ';
        let mut bytes = line.bytes();
        while let Some(byte) = bytes.next() {
            let quoting = self.stack.last().copied().unwrap_or(Quoting::None);
            if quoting == Quoting::None && byte == b'#' && previous.is_ascii_whitespace() {
                quotings.resize(line.len(), Quoting::Comment);
                break;
            }
            quotings.push(quoting);
            match (quoting, byte) {
                (Quoting::Single, b'\'') | (Quoting::Double, b'"') | (Quoting::None, b')') => {
                    _ = self.stack.pop();
                }
                (Quoting::Single, _) => {}
                (_, b'\\') => quotings.extend(bytes.next().map(|_| Quoting::Literal)),
                (Quoting::None, b'\'') => self.stack.push(Quoting::Single),
                (Quoting::None, b'"') => self.stack.push(Quoting::Double),
                (_, b'(') if quoting == Quoting::None || previous == b'$' => {
                    self.stack.push(Quoting::None);
                }
                _ => {}
            }
            previous = byte;
        }
        quotings
    }
}
