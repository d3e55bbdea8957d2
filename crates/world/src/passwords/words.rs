//! Splits a shell command into words, and keeps track of where each character came from.
//!
//! The shells' own parsers reject unfinished commands and discard positions, so this is a small,
//! forgiving scanner. It never expands or runs anything.

use std::mem;

use dojo_machine::Syntax;

/// The programs that a here-document is only text to. Any other could be an HSM tool by any name.
const DOCUMENT_READERS: [&str; 6] = ["awk", "cat", "grep", "jq", "sed", "tee"];

/// One character of a word.
#[derive(Clone, Copy)]
pub(super) struct Letter {
    pub character: char,
    /// Where the character starts in the command, in bytes. This includes its escape character.
    pub start: usize,
    pub end: usize,
    /// Whether the character stands for itself, unlike those in `$name`.
    pub is_literal: bool,
}

pub(super) type Word = Vec<Letter>;

pub(super) fn letters(text: &str) -> Word {
    let letter = |(start, character): (usize, char)| Letter {
        character,
        start,
        end: start + character.len_utf8(),
        is_literal: true,
    };
    text.char_indices().map(letter).collect()
}

pub(super) fn text(word: &[Letter]) -> String {
    word.iter().map(|letter| letter.character).collect()
}

/// Returns the words of each simple command in `text`, without quotes or redirections.
pub(super) fn commands(text: &[Letter], syntax: Syntax) -> Vec<Vec<Word>> {
    let mut scanner = Scanner {
        rest: text,
        syntax,
        command: Command::default(),
        enclosing: Vec::new(),
        finished: Vec::new(),
        delimiters: Vec::new(),
        is_in_comment: false,
        document_start: 0,
        pipeline_start: 0,
    };
    while let Some(letter) = scanner.next() {
        scanner.read(letter);
    }
    scanner.end_command();
    while let Some(outer) = scanner.enclosing.pop() {
        scanner.command = outer;
        scanner.end_command();
    }
    scanner.finished
}

#[derive(Default)]
struct Command {
    words: Vec<Word>,
    word: Option<Word>,
    quote: Option<char>,
    /// What the next word is for, if it isn't an argument.
    redirection: Option<Redirection>,
    is_in_backticks: bool,
}

enum Redirection {
    File,
    HereDocument,
}

struct Scanner<'a> {
    rest: &'a [Letter],
    syntax: Syntax,
    command: Command,
    /// The commands that contain the current one in a substitution.
    enclosing: Vec<Command>,
    finished: Vec<Vec<Word>>,
    /// The lines that end the here-documents that start after this line.
    delimiters: Vec<String>,
    is_in_comment: bool,
    /// The number of finished commands before the latest one with a here-document.
    document_start: usize,
    /// The number of finished commands before the current pipeline.
    pipeline_start: usize,
}

impl Scanner<'_> {
    fn next(&mut self) -> Option<Letter> {
        self.next_if(&|_| true)
    }

    fn next_if(&mut self, is_wanted: &dyn Fn(char) -> bool) -> Option<Letter> {
        let (first, rest) = self.rest.split_first()?;
        is_wanted(first.character).then(|| {
            self.rest = rest;
            *first
        })
    }

    fn peek(&self) -> char {
        self.rest.first().map_or('\n', |letter| letter.character)
    }

    fn read(&mut self, letter: Letter) {
        use Syntax::{Bash, Cmd, PowerShell};

        let is_word_start = self.command.word.is_none();
        match (self.syntax, self.command.quote, letter.character) {
            _ if !letter.is_literal => self.push(letter),
            (_, quote, '\n') if quote.is_none() || self.is_in_comment => self.end_line(),
            // A stand-in can't span lines.
            (_, _, '\n') => self.push_special(letter),
            (_, Some(quote), character) if quote == character => self.command.quote = None,
            (_, Some('\''), _) => self.push(letter),
            (Bash, Some(_), '\\') if !"$`\"\\\n".contains(self.peek()) => self.push(letter),
            (Bash, _, '\\') | (Cmd, None, '^') | (PowerShell, _, '`') => self.escape(letter),
            (Bash | PowerShell, _, '$') => self.dollar(letter),
            (Cmd, _, '%') => self.percent(letter),
            (Bash, _, '`') if self.command.is_in_backticks => self.close(letter),
            (Bash, _, '`') => {
                self.enclosing.push(mem::take(&mut self.command));
                self.command.is_in_backticks = true;
            }
            (Bash, _, '!') if !" \t\n=\"".contains(self.peek()) => {
                self.push_special(letter);
                self.take_special(1, &|next| "!$^*".contains(next));
            }
            (_, Some(_), _) => self.push(letter),
            (_, None, '"') | (Bash | PowerShell, None, '\'') => {
                self.command.quote = Some(letter.character);
                self.command.word.get_or_insert_default();
            }
            // A command that's commented out still has its passwords.
            (Bash | PowerShell, None, '#') if is_word_start => {
                self.is_in_comment = true;
                self.push_special(letter);
            }
            (Bash, None, '(') => self.enclosing.push(mem::take(&mut self.command)),
            (Bash, None, ')') if self.enclosing.is_empty() => self.discard_patterns(),
            (Bash, None, ')') => self.close(letter),
            (_, None, '|') => self.end_command(),
            (_, None, '&') | (Bash | PowerShell, None, ';') => self.end_pipeline(),
            (Bash, None, '{' | ',' | '}') if letter.character == '{' || self.has_brace() => {
                self.push_special(letter);
            }
            (_, None, '<' | '>') => self.redirect(letter),
            (_, None, ' ' | '\t') | (PowerShell, None, '(' | ')' | ',') => self.end_word(),
            (_, None, _) => self.push(letter),
        }
    }

    fn push(&mut self, letter: Letter) {
        self.command.word.get_or_insert_default().push(letter);
    }

    /// Adds a character of an expansion, which can't separate a name from its value.
    fn push_special(&mut self, mut letter: Letter) {
        letter.is_literal = false;
        if matches!(letter.character, ':' | '=') {
            letter.character = '_';
        }
        self.push(letter);
    }

    fn take_special(&mut self, count_max: usize, is_wanted: &dyn Fn(char) -> bool) {
        for _ in 0..count_max {
            let Some(letter) = self.next_if(is_wanted) else {
                break;
            };
            self.push_special(letter);
        }
    }

    fn escape(&mut self, escape: Letter) {
        if let Some(letter) = self.next().filter(|letter| letter.character != '\n') {
            self.push(Letter {
                start: escape.start,
                ..letter
            });
        }
    }

    fn dollar(&mut self, dollar: Letter) {
        let is_bash = self.syntax == Syntax::Bash;
        let is_in_name =
            |it: char| it.is_ascii_alphanumeric() || it == '_' || (!is_bash && it == ':');
        match self.peek() {
            '(' if is_bash => {
                self.next();
                self.enclosing.push(mem::take(&mut self.command));
            }
            '{' => {
                self.push_special(dollar);
                self.take_special(usize::MAX, &|next| next != '}');
                self.take_special(1, &|_| true);
            }
            // In `$'...'`, a backslash starts an escape sequence, which is left to the shell.
            '\'' if is_bash && self.command.quote.is_none() => {
                self.next();
                while let Some(letter) = self.next().filter(|it| it.character != '\'') {
                    if letter.character == '\\' {
                        self.push_special(letter);
                        self.take_special(1, &|_| true);
                        self.take_special(4, &|next| next.is_ascii_hexdigit());
                    } else {
                        self.push(letter);
                    }
                }
            }
            next if is_bash && (next.is_ascii_digit() || "$?#@*!-".contains(next)) => {
                self.push_special(dollar);
                self.take_special(1, &|_| true);
            }
            next if is_in_name(next) => {
                self.push_special(dollar);
                self.take_special(usize::MAX, &is_in_name);
            }
            _ => self.push(dollar),
        }
    }

    fn percent(&mut self, percent: Letter) {
        let name = self.rest.iter().take_while(|it| it.character != ' ');
        match name.map(|it| it.character).position(|it| it == '%') {
            Some(length) => {
                self.push_special(percent);
                self.take_special(length + 1, &|_| true);
            }
            None => self.push(percent),
        }
    }

    fn redirect(&mut self, operator: Letter) {
        // The `2` in `2>` is a file descriptor, not an argument.
        let is_descriptor = |word: &mut Word| matches!(text(word).as_str(), "0" | "1" | "2");
        self.command.word.take_if(is_descriptor);
        self.end_word();

        let mut operator = String::from(operator.character);
        while let Some(letter) = self.next_if(&|next| "<>&".contains(next)) {
            operator.push(letter.character);
        }
        self.command.redirection = Some(if operator == "<<" {
            self.next_if(&|next| next == '-');
            self.document_start = self.finished.len();
            Redirection::HereDocument
        } else {
            Redirection::File
        });
    }

    fn end_word(&mut self) {
        let Some(word) = self.command.word.take() else {
            return;
        };
        match self.command.redirection.take() {
            None => self.command.words.push(word),
            Some(Redirection::HereDocument) => self.delimiters.push(text(&word)),
            Some(Redirection::File) => {}
        }
    }

    fn end_command(&mut self) {
        self.end_word();
        self.command.redirection = None;
        self.finished.push(mem::take(&mut self.command.words));
    }

    fn end_pipeline(&mut self) {
        self.end_command();
        self.pipeline_start = self.finished.len();
    }

    /// Drops what came before an unmatched `)`, which is the patterns of a `case` branch.
    fn discard_patterns(&mut self) {
        self.command = Command::default();
        self.finished.truncate(self.pipeline_start);
    }

    /// Returns `true` if the current word may have a brace expansion.
    fn has_brace(&self) -> bool {
        let mut letters = self.command.word.iter().flatten();
        letters.any(|letter| letter.character == '{' && !letter.is_literal)
    }

    /// Ends a substitution or subshell, whose output is unknown but still part of a word.
    fn close(&mut self, letter: Letter) {
        self.end_command();
        self.command = self.enclosing.pop().unwrap_or_default();
        self.push_special(letter);
    }

    /// Ends the command, and skips any here-documents that are only text. The lines of the others
    /// are scanned as commands.
    fn end_line(&mut self) {
        self.end_pipeline();
        self.command.quote = None;
        self.is_in_comment = false;
        if self.delimiters.is_empty() {
            return;
        }
        let may_run_document = |words: &Vec<Word>| {
            let name = words
                .iter()
                .map(|word| text(word))
                .find(|word| word != "sudo");
            name.is_some_and(|name| !DOCUMENT_READERS.contains(&name.as_str()))
        };
        let mut delimiters = mem::take(&mut self.delimiters);
        if self
            .finished
            .iter()
            .skip(self.document_start)
            .any(may_run_document)
        {
            delimiters.clear();
        }
        for delimiter in delimiters {
            while !self.rest.is_empty() {
                let length = self
                    .rest
                    .iter()
                    .take_while(|it| it.character != '\n')
                    .count();
                let line = text(&self.rest[..length]);
                self.rest = self.rest.get(length + 1..).unwrap_or_default();
                if line.trim_start_matches('\t') == delimiter {
                    break;
                }
            }
        }
    }
}
