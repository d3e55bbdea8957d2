//! Expands the pieces of a parsed word.

use super::{Expander, Halt, Segment};
use crate::{
    shell::bash::{
        Version,
        parser::{
            parameters::Expression,
            scanner::first_unit,
            words::{Context, Piece},
        },
        variables::is_identifier_char,
    },
    support::escapes,
};

/// How deeply quotes and expansions can be nested. Each level uses more of the stack.
const NESTING_MAX: usize = 40;

/// The accounts that Amazon Linux comes with, other than `root` and `ec2-user`.
const SYSTEM_USERS: &str =
    "adm bin chrony daemon dbus ftp games halt lp mail nobody operator shutdown sshd sync";

impl Expander<'_, '_> {
    /// Expands `pieces` and appends the results to `segments`.
    pub(super) fn push_pieces(
        &mut self,
        pieces: Vec<Piece>,
        context: Context,
        segments: &mut Vec<Segment>,
    ) -> Result<(), Halt> {
        if self.nesting_depth > NESTING_MAX {
            return Err(Halt::unsupported("expansions nested this deeply"));
        }
        self.nesting_depth += 1;
        let result = pieces
            .into_iter()
            .try_for_each(|piece| self.push_piece(piece, context, segments));
        self.nesting_depth -= 1;
        result
    }

    fn push_piece(
        &mut self,
        piece: Piece,
        context: Context,
        segments: &mut Vec<Segment>,
    ) -> Result<(), Halt> {
        let quoted = context.is_quoted();
        let segment = match piece {
            Piece::Text(text) => Segment::Text {
                text: text.to_owned(),
                quoted,
                splits: matches!(context, Context::Operand | Context::ValueOperand),
            },
            // A backslash before a newline is a line continuation.
            Piece::Escaped('\n') => return Ok(()),
            Piece::Escaped(character)
                if context == Context::QuotedOperand && !"$`\"\\}".contains(character) =>
            {
                Segment::literal(format!("\\{character}"))
            }
            Piece::Escaped(character) => Segment::literal(character.to_string()),
            Piece::SingleQuoted(text) if quoted => {
                segments.push(Segment::literal("'".to_owned()));
                self.push_pieces(self.parse(text, Context::QuotedOperand)?, context, segments)?;
                Segment::literal("'".to_owned())
            }
            Piece::SingleQuoted(text) => Segment::literal(text.to_owned()),
            Piece::AnsiQuoted(text) => {
                let bytes = escapes::unescape_quoted(text, self.version());
                escapes::report_latin_1_bug(text, self.context);
                Segment::literal(self.decode("$'…'", &bytes))
            }
            Piece::DoubleQuoted(inner) => return self.push_double_quoted(inner, segments),
            Piece::Tilde(name) => {
                let directory = self.tilde_directory(name).filter(|_| !quoted);
                if !quoted && SYSTEM_USERS.split(' ').any(|user| user == name) {
                    self.warn("the home directories of system users");
                }
                Segment::literal(directory.unwrap_or_else(|| format!("~{name}")))
            }
            Piece::Parameter(expression) => {
                return self.push_parameter(expression, quoted, segments);
            }
            // Bash doesn't run an empty command, so `$?` keeps its value.
            Piece::Command(command) if is_empty_command(&command, self.version()) => {
                Segment::substituted(String::new(), quoted)
            }
            Piece::Command(command) => {
                let output = self.substitute(Halt::NeedsOutput(command))?;
                Segment::substituted(output, quoted)
            }
            Piece::ProcessOutput(_) | Piece::ProcessInput(_) if quoted => {
                return Err(Halt::unsupported("a process substitution inside \"${…}\""));
            }
            Piece::ProcessOutput(command) | Piece::ProcessInput(command)
                if command.is_empty()
                    || (self.version() == Version::V5_2 && command.trim_ascii().is_empty()) =>
            {
                return Ok(());
            }
            Piece::ProcessOutput(command) => {
                Segment::literal(self.substitute(Halt::NeedsFile(command.to_owned()))?)
            }
            Piece::ProcessInput(command) => {
                Segment::literal(self.substitute(Halt::NeedsReader(command.to_owned()))?)
            }
            Piece::Arithmetic(expression) => {
                Segment::substituted(self.arithmetic_in_word(expression)?.to_string(), quoted)
            }
        };
        segments.push(segment);
        Ok(())
    }

    fn push_double_quoted(
        &mut self,
        pieces: Vec<Piece>,
        segments: &mut Vec<Segment>,
    ) -> Result<(), Halt> {
        if pieces.iter().any(has_reparsed_text) {
            return Err(Halt::unsupported("this use of $'…' inside \"${…}\""));
        }
        let mut contents = Vec::new();
        self.push_pieces(pieces, Context::DoubleQuotes, &mut contents)?;
        // Quotes produce a field even if they're empty, except around an empty list.
        let has_empty_list = contents.iter().any(|it| matches!(it, Segment::EmptyList));
        if !has_empty_list || !contents.iter().all(Segment::is_empty) {
            segments.push(Segment::literal(String::new()));
            segments.extend(contents);
        }
        Ok(())
    }

    fn tilde_directory(&self, name: &str) -> Option<String> {
        let variable = |name| self.shell.variable(name, self.context);
        let machine = self.context.machine();
        let home = || self.context.files().style().display(&machine.home);
        match name {
            "" => variable("HOME").or_else(|| Some(home())),
            // The directory stack's only entry is the working directory.
            "+" | "0" | "+0" | "-0" => variable("PWD"),
            "-" => variable("OLDPWD"),
            "root" => Some("/root".to_owned()),
            _ => (name == machine.user).then(home),
        }
    }
}

fn is_empty_command(command: &str, version: Version) -> bool {
    match version {
        Version::V4_2 => matches!(command, "" | "\n"),
        Version::V5_2 => command.trim_matches([' ', '\t', '\n']).is_empty(),
    }
}

/// Inside `"${...}"`, Bash can decode `$'...'` and then parse the result again. Returns `true` if
/// that could extend a variable's name, as in `$a$'b'`, or turn a default value into syntax.
fn has_reparsed_text(piece: &Piece) -> bool {
    let words = match piece {
        Piece::Parameter(expression) => expression.operands(),
        Piece::Command(command) if command.contains("${") => vec![command.as_str()],
        _ => return false,
    };
    let is_conditional = matches!(piece, Piece::Parameter(Expression::Conditional(..)));
    words.iter().any(|word| {
        word.match_indices("$'").any(|(index, _)| {
            let (before, rest) = word.split_at(index);
            let text = first_unit(rest)[2..].strip_suffix('\'').unwrap_or_default();
            let follows_name = before.trim_end_matches(is_identifier_char).ends_with('$');
            (follows_name && text.starts_with(is_identifier_char))
                || (is_conditional && text.contains(['$', '`', '"', '\'', '}']))
        })
    })
}
