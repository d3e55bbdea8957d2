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

/// The commands in some text, and the input that it gives them.
#[derive(Default)]
pub(super) struct Scan {
    /// The words of each simple command, without quotes or redirections.
    pub commands: Vec<Vec<Word>>,
    /// The here-documents and here-strings that could be meant for an HSM tool.
    pub inputs: Vec<Input>,
}

/// A here-document or a here-string.
pub(super) struct Input {
    /// The words of the command that reads it.
    pub reader: Vec<Word>,
    pub text: Word,
    /// Whether the shell has yet to process the expansions and escapes in `text`.
    expands: bool,
}

impl Input {
    /// Returns the lines as the command gets them, apart from the values of any expansions.
    pub(super) fn lines(&self) -> Vec<Word> {
        let text = if self.expands {
            &mark_expansions(&self.text)
        } else {
            &self.text
        };
        text.split(is_newline).map(Word::from).collect()
    }
}

pub(super) fn scan(text: &[Letter], syntax: Syntax) -> Scan {
    let mut scanner = Scanner::new(text, syntax);
    scanner.read_all();
    scanner.end_command();
    while let Some(outer) = scanner.enclosing.pop() {
        scanner.command = outer;
        scanner.end_command();
    }
    scanner.read_inputs();
    Scan {
        commands: scanner.finished,
        inputs: scanner.inputs,
    }
}

/// Marks the expansions in a here-document, which is like text in double quotes.
fn mark_expansions(document: &[Letter]) -> Word {
    let mut scanner = Scanner::new(document, Syntax::Bash);
    // No character ends this quote.
    scanner.command.quote = Some('\n');
    scanner.read_all();
    let outermost = scanner.enclosing.into_iter().next();
    outermost
        .unwrap_or(scanner.command)
        .word
        .unwrap_or_default()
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
    HereDocument { expands: bool },
    HereString,
}

/// Input whose reader isn't known until the end of the line.
enum PendingInput {
    Document { delimiter: String, expands: bool },
    String(Word),
}

struct Scanner<'a> {
    rest: &'a [Letter],
    syntax: Syntax,
    command: Command,
    /// The commands that contain the current one in a substitution.
    enclosing: Vec<Command>,
    finished: Vec<Vec<Word>>,
    inputs: Vec<Input>,
    /// This line's input, each with the number of finished commands before the one that has it.
    pending: Vec<(usize, PendingInput)>,
    is_in_comment: bool,
    /// The number of finished commands before the current pipeline.
    pipeline_start: usize,
}

impl<'a> Scanner<'a> {
    fn new(text: &'a [Letter], syntax: Syntax) -> Self {
        Self {
            rest: text,
            syntax,
            command: Command::default(),
            enclosing: Vec::new(),
            finished: Vec::new(),
            inputs: Vec::new(),
            pending: Vec::new(),
            is_in_comment: false,
            pipeline_start: 0,
        }
    }

    fn read_all(&mut self) {
        while let Some(letter) = self.next() {
            self.read(letter);
        }
    }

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
                    if letter.character == '\\' && self.next_if(&|next| next == 'n').is_some() {
                        let character = '\n';
                        self.push_special(Letter {
                            character,
                            ..letter
                        });
                    } else if letter.character == '\\' {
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
        self.command.redirection = Some(match operator.as_str() {
            "<<" => {
                self.next_if(&|next| next == '-');
                let first = self
                    .rest
                    .iter()
                    .map(|it| it.character)
                    .find(|it| *it != ' ');
                let expands = !matches!(first, Some('\'' | '"' | '\\'));
                Redirection::HereDocument { expands }
            }
            "<<<" => Redirection::HereString,
            _ => Redirection::File,
        });
    }

    fn end_word(&mut self) {
        let Some(word) = self.command.word.take() else {
            return;
        };
        let input = match self.command.redirection.take() {
            None => return self.command.words.push(word),
            Some(Redirection::File) => return,
            Some(Redirection::HereString) => PendingInput::String(word),
            Some(Redirection::HereDocument { expands }) => {
                let delimiter = text(&word);
                PendingInput::Document { delimiter, expands }
            }
        };
        self.pending.push((self.finished.len(), input));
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

    fn end_line(&mut self) {
        self.end_pipeline();
        self.command.quote = None;
        self.is_in_comment = false;
        self.read_inputs();
    }

    /// Reads the here-documents that follow a line. Keeps those, and the line's here-strings, unless
    /// they're only text.
    fn read_inputs(&mut self) {
        let may_run_input = |words: &&Vec<Word>| {
            let mut words = words.iter().map(|word| text(word));
            let name = words.find(|word| word != "sudo");
            name.is_some_and(|name| !DOCUMENT_READERS.contains(&name.as_str()))
        };
        for (start, input) in mem::take(&mut self.pending) {
            let (text, expands) = match input {
                PendingInput::String(mut word) => {
                    // The reader gets each line as a command of its own.
                    for letter in &mut word {
                        letter.is_literal |= is_newline(letter);
                    }
                    (word, false)
                }
                PendingInput::Document { delimiter, expands } => {
                    (self.document(&delimiter), expands)
                }
            };
            if let Some(reader) = self.finished.iter().skip(start).find(may_run_input) {
                let reader = reader.clone();
                self.inputs.push(Input {
                    reader,
                    text,
                    expands,
                });
            }
        }
    }

    fn document(&mut self, delimiter: &str) -> Word {
        let mut document = Word::new();
        loop {
            // `<<-` removes these, and they mean nothing to a tool anyway.
            while self.next_if(&|next| next == '\t').is_some() {}
            let Some(line) = self.rest.split_inclusive(is_newline).next() else {
                return document;
            };
            self.rest = &self.rest[line.len()..];
            if text(line).trim_end_matches('\n') == delimiter {
                return document;
            }
            document.extend(line);
        }
    }
}

fn is_newline(letter: &Letter) -> bool {
    letter.character == '\n'
}
