//! Word expansion: braces, tildes, parameters, command substitution, arithmetic, field splitting,
//! globbing, and quote removal (`docs/reference/host.md` §4).
//!
//! A command substitution has to run as a child process, and the shell can't block while it waits.
//! Instead, expansion stops with [`Halt::NeedsOutput`]. The interpreter runs the command, stores
//! its output, and restarts the step. This repeats until every substitution in the step has run.

mod arithmetic;
mod braces;
mod fields;
mod here_documents;
mod lists;
mod operators;
mod parameter;
mod patterns;
mod pieces;
mod replacement;

use dojo_base::{clock::LabTime, event::ToolEvent, passwords::stand_ins};

pub(super) use self::{arithmetic::escape_subscript, braces::has_brace_expansion};
use self::{
    fields::{Field, Segment, join},
    lists::Position,
};
use super::Halt;
use super::parser::{
    parameters::Expression,
    words::{self, Context, Piece, WordError},
};
use crate::{
    kernel::{
        context::ProgramContext,
        run::{BROKEN_PIPE, INTERRUPTED},
    },
    shell::{
        Shell,
        bash::{
            Version,
            variables::{DEFAULT_IFS, is_identifier},
            warn,
        },
    },
};

/// The maximum number of bytes that one word can expand to. A real machine has a similar limit on a
/// command's arguments.
pub(crate) const EXPANSION_BYTES_MAX: usize = 2 << 20;

/// How deeply variables can refer to each other in arithmetic and indirect expansions.
const REFERENCE_DEPTH_MAX: usize = 16;

/// How many such references one step can follow. Depth alone allows exponentially many.
const REFERENCES_MAX: usize = 10_000;

/// Bash 4.2 ignores this text instead of reporting a bad substitution.
const TEXT_AFTER_SUBSCRIPT: &str = "unexpected text after a subscript in ${…}";

/// Expands the words of one script step.
///
/// The step restarts after each command substitution runs, and stored outputs are matched to
/// substitutions by position. Callers must therefore expand the words in the same order every time.
pub(super) struct Expander<'a, 'b> {
    pub shell: &'a mut Shell,
    pub context: &'a mut ProgramContext<'b>,
    /// How many command substitutions have been encountered so far while expanding this step.
    pub substitutions_used: usize,
    /// The number of punctuation characters in the arithmetic expressions being evaluated.
    pub arithmetic_punctuation: usize,
    /// Whether values are only passed on, so a [stand-in](dojo_base::passwords) will do.
    pub passes_values_on: bool,
    /// Whether the step can still be restarted. It can't once a built-in has begun to run.
    can_restart: bool,
    position: Position,
    nesting_depth: usize,
    reference_depth: usize,
    reference_count: usize,
}

impl<'a, 'b> Expander<'a, 'b> {
    pub(super) fn new(shell: &'a mut Shell, context: &'a mut ProgramContext<'b>) -> Self {
        Self {
            shell,
            context,
            substitutions_used: 0,
            arithmetic_punctuation: 0,
            passes_values_on: false,
            can_restart: true,
            position: Position::Argument,
            nesting_depth: 0,
            reference_depth: 0,
            reference_count: 0,
        }
    }

    /// Creates an expander for the subscripts and expressions in a built-in's arguments.
    pub(crate) fn for_built_in(shell: &'a mut Shell, context: &'a mut ProgramContext<'b>) -> Self {
        Self {
            can_restart: false,
            ..Self::new(shell, context)
        }
    }

    pub(super) fn version(&self) -> Version {
        Version::of(self.context)
    }

    /// Calls `expand` to follow a reference from one variable to another.
    pub(super) fn nested<T>(
        &mut self,
        expand: impl FnOnce(&mut Self) -> Result<T, Halt>,
    ) -> Result<T, Halt> {
        self.reference_count += 1;
        if self.reference_depth == REFERENCE_DEPTH_MAX || self.reference_count > REFERENCES_MAX {
            return Err(Halt::Error(
                "expression recursion level exceeded".to_owned(),
            ));
        }
        self.reference_depth += 1;
        let result = expand(self);
        self.reference_depth -= 1;
        result
    }

    /// Applies every expansion to a command argument. The result can have any number of fields.
    pub(crate) fn expand_fields(&mut self, word: &str) -> Result<Vec<String>, Halt> {
        self.fields(word, true)
    }

    /// Like [`Self::expand_fields`], for a word in an array literal.
    pub(crate) fn expand_element_fields(&mut self, word: &str) -> Result<Vec<String>, Halt> {
        self.fields(word, self.version() == Version::V4_2)
    }

    fn fields(&mut self, word: &str, is_argument: bool) -> Result<Vec<String>, Halt> {
        let mut fields: Vec<String> = Vec::new();
        let mut total_bytes = 0;
        for alternative in braces::expand(word, self.version())? {
            let first_new = fields.len();
            let segments = if is_argument && alternative == word {
                self.argument_segments(word)?
            } else {
                self.segments(&alternative)?
            };
            for field in self.split(&alternative, segments)? {
                fields.extend(self.glob(field)?);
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
    pub(crate) fn expand_string(&mut self, word: &str) -> Result<String, Halt> {
        within_limit(join(self.segments(word)?).text)
    }

    /// Expands the value in an assignment, where a tilde can also follow a colon.
    pub(crate) fn expand_assigned_value(&mut self, word: &str) -> Result<String, Halt> {
        self.at(Position::Assignment, |it| it.expand_value(word))
    }

    /// Like [`Self::expand_assigned_value`], for an argument of a command such as `local`.
    pub(crate) fn expand_declared_value(&mut self, word: &str) -> Result<String, Halt> {
        let position = match self.version() {
            Version::V4_2 => Position::Bash4Declaration,
            Version::V5_2 => Position::Assignment,
        };
        self.at(position, |it| it.expand_value(word))
    }

    fn at<T>(&mut self, position: Position, expand: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.position, position);
        let result = expand(self);
        self.position = outer;
        result
    }

    fn expand_value(&mut self, word: &str) -> Result<String, Halt> {
        within_limit(join(self.value_segments(word)?).text)
    }

    /// An argument that looks like an assignment, such as `of=~/key`, has its tildes expanded too.
    fn argument_segments(&mut self, word: &str) -> Result<Vec<Segment>, Halt> {
        match word.split_once('=') {
            Some((name, value)) if is_identifier(name) && value.contains('~') => {
                let mut segments = vec![Segment::literal(format!("{name}="))];
                segments.extend(self.value_segments(value)?);
                Ok(segments)
            }
            _ => self.segments(word),
        }
    }

    fn value_segments(&mut self, word: &str) -> Result<Vec<Segment>, Halt> {
        self.segments_in(word, Context::Value)
    }

    /// Shows a notice about a `feature` that's only approximated. The command keeps running.
    pub(super) fn warn(&mut self, feature: &str) {
        warn(feature, self.context.console);
    }

    /// Expands the word after `<<<`. Bash 4.2 splits it into fields and rejoins them with spaces.
    pub(crate) fn expand_here_string(&mut self, word: &str) -> Result<String, Halt> {
        if self.version() == Version::V5_2 {
            return self.expand_assigned_value(word);
        }
        let segments = self.segments(word)?;
        let fields = self.split_at_separators(segments);
        let texts: Vec<_> = fields.into_iter().map(|field| field.text).collect();
        within_limit(texts.join(" "))
    }

    fn segments(&mut self, word: &str) -> Result<Vec<Segment>, Halt> {
        self.segments_in(word, Context::Word)
    }

    fn segments_in(&mut self, word: &str, context: Context) -> Result<Vec<Segment>, Halt> {
        let mut segments = Vec::new();
        self.push_pieces(self.parse(word, context)?, context, &mut segments)?;
        Ok(segments)
    }

    /// Splits the `segments` that `word` expanded to.
    fn split(&mut self, word: &str, segments: Vec<Segment>) -> Result<Vec<Field>, Halt> {
        if !word.contains('$') || !last_dollar_is_literal(&self.parse(word, Context::Word)?) {
            return Ok(self.split_at_separators(segments));
        }
        if could_have_list(&self.parse(word, Context::Word)?) {
            return Err(Halt::unsupported(
                "an unquoted literal $ after a list or a nested expansion",
            ));
        }
        Ok(vec![join(segments)])
    }

    fn split_at_separators(&mut self, segments: Vec<Segment>) -> Vec<Field> {
        let separators = self.shell.field_separators(self.context);
        for segment in &segments {
            if let Segment::Text {
                text, splits: true, ..
            } = segment
            {
                self.warn_about_separators(&separators, text);
                if separators != DEFAULT_IFS || stand_ins(text).any(|it| it.1.may_have_space()) {
                    self.context.examine(text);
                }
            }
        }
        fields::split(segments, &separators)
    }

    /// Shows a warning if splitting `text` depends on whether a control character is whitespace.
    pub(super) fn warn_about_separators(&mut self, separators: &str, text: &str) {
        let uncertain = match self.version() {
            Version::V4_2 => "\r\x0c",
            Version::V5_2 => "\x0b",
        };
        if uncertain
            .chars()
            .any(|it| separators.contains(it) && text.contains(it))
        {
            self.warn("a carriage return, form feed, or vertical tab in IFS");
        }
    }

    fn parse<'w>(&self, word: &'w str, context: Context) -> Result<Vec<Piece<'w>>, Halt> {
        match words::parse(word, context) {
            Ok(pieces) => Ok(pieces),
            Err(WordError::Syntax(error)) => Err(error.into()),
            Err(WordError::BadSubstitution(text)) => {
                if text.contains(']') {
                    self.version().reject_if_4_2(TEXT_AFTER_SUBSCRIPT)?;
                }
                Err(Halt::bad_substitution(text))
            }
        }
    }

    /// Converts the output of `feature` to a shell string, which ends at the first NUL byte.
    pub(super) fn decode(&mut self, feature: &str, bytes: &[u8]) -> String {
        let bytes = bytes.split(|byte| *byte == 0).next().unwrap_or_default();
        self.context.report_invalid_utf_8(feature, bytes);
        String::from_utf8_lossy(bytes).into_owned()
    }

    /// Returns the stored result of the next command or process substitution. Fails with `request`
    /// if the command hasn't run yet.
    fn substitute(&mut self, request: Halt) -> Result<String, Halt> {
        if !self.can_restart {
            let feature = "command substitution in a quoted subscript or expression";
            return Err(Halt::Unsupported(feature.to_owned()));
        }
        let output = self
            .shell
            .bash
            .substitutions
            .get(self.substitutions_used)
            .cloned();
        self.substitutions_used += 1;
        output.ok_or(request)
    }

    /// Returns the time when expansion first reached this point, even if the step has restarted.
    pub(super) fn now(&self) -> LabTime {
        let bash = &self.shell.bash;
        match bash.times_before_substitution.get(self.substitutions_used) {
            Some(time)
                if self.can_restart && self.substitutions_used < bash.substitutions.len() =>
            {
                *time
            }
            _ => self.context.now(),
        }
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
        // After a signal, a real `EXIT` trap sees the status of the last command that finished.
        if matches!(status, INTERRUPTED | BROKEN_PIPE) && self.shell.is_in_exit_trap() {
            self.warn("$? in an EXIT trap after Ctrl-C or a closed pipe");
        }
        self.context.console.report(ToolEvent::StatusRead {
            failed: status != 0,
        });
        status
    }
}

/// Returns `true` for a word such as `^$name$`, which Bash doesn't split into fields.
fn last_dollar_is_literal(pieces: &[Piece]) -> bool {
    pieces
        .iter()
        .rev()
        .take_while(|piece| {
            !matches!(
                piece,
                Piece::Parameter(_) | Piece::Command(_) | Piece::Arithmetic(_)
            )
        })
        .any(|piece| matches!(piece, Piece::Text(text) if text.contains('$')))
}

fn could_have_list(pieces: &[Piece]) -> bool {
    pieces.iter().any(|piece| match piece {
        Piece::DoubleQuoted(inner) => could_have_list(inner),
        Piece::Parameter(Expression::Conditional(_, it)) if it.word.contains('$') => true,
        Piece::Parameter(expression) => expression.could_be_list(),
        _ => false,
    })
}

fn within_limit(text: String) -> Result<String, Halt> {
    if text.len() > EXPANSION_BYTES_MAX {
        return Err(Halt::out_of_memory(text.len()));
    }
    Ok(text)
}
