//! Word expansion: braces, tildes, parameters, command substitution, arithmetic, field splitting,
//! globbing, and quote removal (`docs/reference/host.md` §4).
//!
//! A command substitution has to run as a child process, and the shell can't block while it waits.
//! Instead, expansion stops with [`Halt::NeedsOutput`]. The interpreter runs the command, stores
//! its output, and restarts the step. This repeats until every substitution in the step has run.

mod braces;
mod parameter;

use brush_parser::{
    ParserOptions,
    word::{self, TildeExpr, WordPiece, WordPieceWithSource},
};
use dojo_base::event::ToolEvent;
use regex_lite::Regex;

use self::parameter::is_all_arguments;
use crate::{
    kernel::context::ProgramContext,
    shell::{Shell, arithmetic, pattern::Pattern},
    support::{
        escapes,
        expression::{self, Syntax},
    },
};

/// The maximum number of bytes that one word can expand to. A real machine has a similar limit on a
/// command's arguments.
pub const EXPANSION_BYTES_MAX: usize = 2 << 20;

/// Why the interpreter couldn't finish a script step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The step needs a command substitution's output. Holds the command, which the interpreter
    /// runs before restarting the step.
    NeedsOutput(String),
    /// A recoverable error. The shell prints this message and skips the rest of the top-level
    /// command.
    Error(String),
    /// A fatal error. The shell prints this message and aborts the whole script.
    Fatal(String),
    /// The step uses a feature that isn't simulated. Contains the feature's user-facing name.
    Unsupported(String),
}

impl Halt {
    /// Returns the error for a value that exceeds a size limit. It imitates Bash's message for
    /// running out of memory.
    pub fn out_of_memory(bytes: usize) -> Self {
        Self::Error(format!("xrealloc: cannot allocate {bytes} bytes"))
    }

    fn argument_list_too_long() -> Self {
        Self::Error("Argument list too long".to_owned())
    }

    fn bad_substitution(word: &str) -> Self {
        Self::Error(format!("{word}: bad substitution"))
    }
}

/// A piece of a word that has been expanded but not yet split into fields.
enum Segment {
    Text {
        text: String,
        /// Whether the text was quoted, which makes its glob characters literal.
        quoted: bool,
        /// Whether the text is subject to field splitting.
        splits: bool,
    },
    /// The boundary between two arguments in the expansion of `$@`.
    FieldBreak,
}

impl Segment {
    /// Creates a segment that's exempt from field splitting and globbing.
    fn literal(text: String) -> Self {
        Self::Text {
            text,
            quoted: true,
            splits: false,
        }
    }

    /// Creates a segment for the result of a parameter expansion or command substitution. Unless
    /// `quoted` is set, the text is subject to field splitting and globbing.
    fn substituted(text: String, quoted: bool) -> Self {
        Self::Text {
            text,
            quoted,
            splits: !quoted,
        }
    }
}

/// One field of an expanded word, stored both as plain text and as a glob pattern.
#[derive(Default)]
struct Field {
    text: String,
    /// The field as a glob pattern, with any quoted glob characters escaped.
    pattern: String,
    /// Whether the field has an unquoted glob character.
    is_glob: bool,
}

impl Field {
    fn push(&mut self, character: char, quoted: bool) {
        let is_wildcard = matches!(character, '*' | '?' | '[');
        self.is_glob |= is_wildcard && !quoted;
        if quoted && (is_wildcard || matches!(character, ']' | '\\')) {
            self.pattern.push('\\');
        }
        self.pattern.push(character);
        self.text.push(character);
    }

    fn push_str(&mut self, text: &str, quoted: bool) {
        for character in text.chars() {
            self.push(character, quoted);
        }
    }
}

/// Expands the words of one script step.
///
/// The step restarts after each command substitution runs, and stored outputs are matched to
/// substitutions by position. Callers must therefore expand the words in the same order every time.
pub struct Expander<'a, 'b> {
    pub shell: &'a mut Shell,
    pub context: &'a mut ProgramContext<'b>,
    /// How many command substitutions have been encountered so far while expanding this step.
    pub substitutions_used: usize,
}

impl<'a, 'b> Expander<'a, 'b> {
    pub fn new(shell: &'a mut Shell, context: &'a mut ProgramContext<'b>) -> Self {
        Self {
            shell,
            context,
            substitutions_used: 0,
        }
    }

    /// Applies every expansion to a command argument. The result can have any number of fields.
    pub fn expand_fields(&mut self, word: &str) -> Result<Vec<String>, Halt> {
        let mut fields: Vec<String> = Vec::new();
        let mut total_bytes = 0;
        for alternative in braces::expand(word)? {
            let first_new = fields.len();
            let segments = self.segments(&alternative)?;
            let separators = self.shell.field_separators(self.context);
            for field in split_fields(segments, &separators) {
                let paths = if field.is_glob {
                    Pattern::new(&field.pattern).glob(self.context)
                } else {
                    Vec::new()
                };
                if paths.is_empty() {
                    fields.push(field.text);
                } else {
                    fields.extend(paths);
                }
            }

            for field in &fields[first_new..] {
                total_bytes += field.len() + 1;
            }
            if total_bytes > EXPANSION_BYTES_MAX {
                return Err(Halt::argument_list_too_long());
            }
        }
        Ok(fields)
    }

    /// Expands a word into a single string, without brace expansion, field splitting, or globbing.
    /// This is how assignment values and redirection targets are expanded.
    pub fn expand_string(&mut self, word: &str) -> Result<String, Halt> {
        let text = join(self.segments(word)?).text;
        if text.len() > EXPANSION_BYTES_MAX {
            return Err(Halt::out_of_memory(text.len()));
        }
        Ok(text)
    }

    /// Expands a word into a glob pattern in which the quoted parts match literally.
    pub fn expand_pattern(&mut self, word: &str) -> Result<Pattern, Halt> {
        Ok(Pattern::new(&join(self.segments(word)?).pattern))
    }

    /// Expands the right side of `=~` and compiles it as an extended regular expression.
    pub fn expand_regex(&mut self, word: &str) -> Result<Regex, Halt> {
        let text = self.expand_string(word)?;
        expression::translate(&text, Syntax::Extended)
            .and_then(|translated| expression::compile(&translated, false))
            .map_err(|_| Halt::Error("syntax error in conditional expression".to_owned()))
    }

    /// Expands the body of a here-document whose delimiter wasn't quoted.
    pub fn expand_here_document(&mut self, body: &str) -> Result<String, Halt> {
        let body = remove_line_continuations(body);
        let pieces = word::parse_heredoc(&body, &ParserOptions::default())
            .map_err(|_| Halt::bad_substitution(&body))?;
        let mut segments = Vec::new();
        self.push_pieces(pieces, true, &mut segments)?;
        Ok(join(segments).text)
    }

    /// Expands an arithmetic expression as if it were in double quotes, then evaluates it.
    pub fn expand_arithmetic(&mut self, expression: &str) -> Result<i64, Halt> {
        let text = self.expand_string(&format!("\"{expression}\""))?;
        arithmetic::evaluate(&text, self)
    }

    fn segments(&mut self, word: &str) -> Result<Vec<Segment>, Halt> {
        let mut segments = Vec::new();
        self.push_pieces(parse_word(word)?, false, &mut segments)?;
        Ok(segments)
    }

    /// Expands the pieces of a parsed word and appends the results to `segments`. `quoted` is
    /// `true` inside double quotes or a here-document.
    fn push_pieces(
        &mut self,
        pieces: Vec<WordPieceWithSource>,
        quoted: bool,
        segments: &mut Vec<Segment>,
    ) -> Result<(), Halt> {
        for piece in pieces {
            match piece.piece {
                WordPiece::Text(text) => segments.push(Segment::Text {
                    text,
                    quoted,
                    splits: false,
                }),
                WordPiece::SingleQuotedText(text) => segments.push(Segment::literal(text)),
                WordPiece::AnsiCQuotedText(text) => {
                    let (bytes, _) = escapes::unescape(&text, escapes::EscapeDialect::Format);
                    let unescaped = String::from_utf8_lossy(&bytes).into_owned();
                    segments.push(Segment::literal(unescaped));
                }
                // A backslash before a newline is a line continuation.
                WordPiece::EscapeSequence(text) if text == "\\\n" => {}
                WordPiece::EscapeSequence(text) => {
                    segments.push(Segment::literal(text[1..].to_owned()));
                }
                // With no arguments, `"$@"` expands to no fields rather than to one empty field.
                WordPiece::DoubleQuotedSequence(inner)
                    if self.shell.bash.arguments.is_empty() && is_only_all_arguments(&inner) => {}
                WordPiece::DoubleQuotedSequence(inner)
                | WordPiece::GettextDoubleQuotedSequence(inner) => {
                    // Quotes produce a field even if there's nothing between them.
                    segments.push(Segment::literal(String::new()));
                    self.push_pieces(inner, true, segments)?;
                }
                WordPiece::TildeExpansion(tilde) => {
                    segments.push(Segment::literal(self.expand_tilde(&tilde)));
                }
                WordPiece::ParameterExpansion(expression) => {
                    self.push_parameter(expression, quoted, segments)?;
                }
                WordPiece::CommandSubstitution(command) => {
                    let output = self.substitute_command(command)?;
                    segments.push(Segment::substituted(output, quoted));
                }
                WordPiece::BackquotedCommandSubstitution(escaped) => {
                    let command = escaped
                        .replace("\\`", "`")
                        .replace("\\$", "$")
                        .replace("\\\\", "\\");
                    let output = self.substitute_command(command)?;
                    segments.push(Segment::substituted(output, quoted));
                }
                WordPiece::ArithmeticExpression(expression) => {
                    let number = self.expand_arithmetic(&expression.value)?;
                    segments.push(Segment::literal(number.to_string()));
                }
            }
        }
        Ok(())
    }

    /// Returns the stored output of the next command substitution. Fails with [`Halt::NeedsOutput`]
    /// if the command hasn't run yet.
    fn substitute_command(&mut self, command: String) -> Result<String, Halt> {
        let output = self
            .shell
            .bash
            .substitutions
            .get(self.substitutions_used)
            .cloned();
        self.substitutions_used += 1;
        output.ok_or(Halt::NeedsOutput(command))
    }

    /// Returns the value of `$?` and reports a [`ToolEvent::StatusRead`] event.
    ///
    /// Running a command substitution changes the shell's status and restarts the step. So in
    /// `echo $? $(false)`, the `$?` expands to the status saved before the substitution ran.
    fn read_last_status(&mut self) -> i32 {
        let bash = &self.shell.bash;
        let next = self.substitutions_used;
        let status = match bash.statuses_before_substitution.get(next) {
            Some(status) if next < bash.substitutions.len() => *status,
            _ => self.shell.status,
        };
        self.context.console.report(ToolEvent::StatusRead {
            failed: status != 0,
        });
        status
    }

    fn expand_tilde(&self, tilde: &TildeExpr) -> String {
        let variable = |name| self.shell.variable(name, self.context).unwrap_or_default();
        match tilde {
            TildeExpr::Home => variable("HOME"),
            TildeExpr::WorkingDir => variable("PWD"),
            TildeExpr::OldWorkingDir => variable("OLDPWD"),
            TildeExpr::UserHome(user) if user == "root" => "/root".to_owned(),
            TildeExpr::UserHome(user) if *user == self.context.machine().user => variable("HOME"),
            TildeExpr::UserHome(user) => format!("~{user}"),
            TildeExpr::NthDirFromTopOfDirStack { n, .. }
            | TildeExpr::NthDirFromBottomOfDirStack { n } => format!("~{n}"),
        }
    }
}

fn parse_word(word: &str) -> Result<Vec<WordPieceWithSource>, Halt> {
    let pieces =
        word::parse(word, &ParserOptions::default()).map_err(|_| Halt::bad_substitution(word))?;

    // The parser treats a malformed expansion such as `${a b}` as plain text, but Bash rejects it.
    let is_malformed = pieces
        .iter()
        .any(|piece| is_text_starting_with(piece, "${"))
        || pieces.windows(2).any(|pair| {
            is_text_starting_with(&pair[0], "$") && is_text_starting_with(&pair[1], "{")
        });
    if is_malformed {
        return Err(Halt::bad_substitution(word));
    }
    Ok(pieces)
}

fn is_text_starting_with(piece: &WordPieceWithSource, prefix: &str) -> bool {
    matches!(&piece.piece, WordPiece::Text(text) if text.starts_with(prefix))
}

fn is_only_all_arguments(pieces: &[WordPieceWithSource]) -> bool {
    let [only] = pieces else {
        return false;
    };
    matches!(&only.piece, WordPiece::ParameterExpansion(expression) if is_all_arguments(expression))
}

/// Removes each unescaped backslash at the end of a line, joining that line to the next.
fn remove_line_continuations(text: &str) -> String {
    let mut joined = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        if let Some(content) = line.strip_suffix('\n')
            && content.chars().rev().take_while(|c| *c == '\\').count() % 2 == 1
        {
            joined += &content[..content.len() - 1];
        } else {
            joined += line;
        }
    }
    joined
}

/// Concatenates segments into a single field, with a space for each field break.
fn join(segments: Vec<Segment>) -> Field {
    let mut field = Field::default();
    for segment in segments {
        match segment {
            Segment::Text { text, quoted, .. } => field.push_str(&text, quoted),
            Segment::FieldBreak => field.push(' ', true),
        }
    }
    field
}

/// Performs field splitting. `separators` is the value of `IFS`.
fn split_fields(segments: Vec<Segment>, separators: &str) -> Vec<Field> {
    let mut fields = Vec::new();
    let mut current: Option<Field> = None;
    for segment in segments {
        match segment {
            Segment::FieldBreak => fields.push(current.take().unwrap_or_default()),
            Segment::Text {
                text,
                quoted,
                splits: true,
            } => {
                for character in text.chars() {
                    if !separators.contains(character) {
                        current.get_or_insert_default().push(character, quoted);
                    } else if character.is_whitespace() {
                        fields.extend(current.take());
                    } else {
                        // A non-whitespace separator can produce an empty field.
                        fields.push(current.take().unwrap_or_default());
                    }
                }
            }
            Segment::Text {
                text,
                quoted,
                splits: false,
            } => {
                if quoted || !text.is_empty() {
                    current.get_or_insert_default().push_str(&text, quoted);
                }
            }
        }
    }
    fields.extend(current);
    fields
}
