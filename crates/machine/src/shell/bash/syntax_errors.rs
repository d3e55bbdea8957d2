//! Reports the errors that the parser finds.

use dojo_base::{SIMULATOR, reason::Reason};

use super::{
    Expander, Mode, Shell, Version,
    parser::{self, ParseError, Program},
};
use crate::kernel::context::ProgramContext;

const SYNTAX_ERROR: i32 = 2;

impl Shell {
    /// Reports the error in `text`, the current script, now that the commands before it have run.
    pub(super) fn report_syntax_error(&mut self, text: &str, context: &mut ProgramContext) {
        let version = Version::of(context);
        // A saved lab can hold a script that only an older release rejected.
        let error = parser::parse(text, version)
            .error
            .unwrap_or(ParseError::Unsupported(
                "resuming this script from an older saved lab",
            ));

        // The exit status depends on what ran the script, so set its own frame aside.
        let frame = self.bash.frames.pop_if(|frame| frame.source.is_none());
        self.print_parse_error(&error, text, context);
        if matches!(error, ParseError::Unsupported(_)) {
            self.status = SYNTAX_ERROR;
            context.reject("", Reason::NotSimulated);
        } else {
            self.status = self.syntax_error_status(&error, version);
            context.reject("", Reason::Syntax);
            self.warn_about_unread_document(text, context);
        }
        if version == Version::V5_2 && !self.bash.exits_on_error() {
            self.bash.reset_pipe_statuses();
        }
        // `eval` and sourced files are checked when they end, but a trap isn't.
        self.bash.errexit_applies = self.bash.frames.last().is_some_and(|caller| caller.is_trap);
        self.bash.frames.extend(frame);
        let would_continue = self.bash.frames.len() > 1
            || (self.bash.is_interactive() && !matches!(error, ParseError::Unsupported(_)));
        if would_continue && self.status != 0 && self.bash.exits_on_error() {
            self.exit_immediately(self.status, context);
        }
    }

    pub(super) fn warn_about_open_document(&self, program: &Program, context: &mut ProgramContext) {
        if let Some(document) = &program.open_document {
            let warning = format!(
                "warning: here-document at line {} delimited by end-of-file (wanted `{}')",
                document.line, document.delimiter
            );
            self.print_error(&warning, context);
        }
    }

    /// Shows a warning if `text`, which has a syntax error, is a typed line that opens a here-document.
    fn warn_about_unread_document(&mut self, text: &str, context: &mut ProgramContext) {
        let opens_document = text.lines().count() == 1 && text.replace("<<<", "").contains("<<");
        if opens_document && self.bash.is_interactive() && Version::of(context) == Version::V4_2 {
            Expander::new(self, context).warn("a here-document after a syntax error");
        }
    }

    fn print_parse_error(&self, error: &ParseError, text: &str, context: &mut ProgramContext) {
        match error {
            ParseError::UnexpectedEnd => {
                let line = text.lines().count() + 1;
                self.print_error_at(line, "syntax error: unexpected end of file", context);
            }
            ParseError::Unclosed { closing, line } => {
                let message = format!("unexpected EOF while looking for matching `{closing}'");
                self.print_error_at(*line, &message, context);
                if Version::of(context) == Version::V4_2 {
                    self.print_parse_error(&ParseError::UnexpectedEnd, text, context);
                }
            }
            ParseError::Unexpected { token, line } => {
                let message = format!("syntax error near unexpected token `{token}'");
                self.print_error_at(*line, &message, context);
                if !self.bash.is_interactive() {
                    let source = text.lines().nth(line - 1).unwrap_or_default();
                    self.print_error_at(*line, &format!("`{source}'"), context);
                }
            }
            ParseError::Inside(construct, error) => {
                self.print_parse_error(error, text, context);
                context.console.notice(format!(
                    "The syntax error is inside {construct}. Real Bash might return a different \
                     status or keep running the script."
                ));
            }
            ParseError::Unsupported(feature) => context.console.not_simulated(format!(
                "{SIMULATOR} doesn't simulate {feature} in Bash. The command wasn't run."
            )),
        }
    }

    fn syntax_error_status(&self, error: &ParseError, version: Version) -> i32 {
        // The text came from `eval`, `source`, or backquotes.
        let is_nested = !self.bash.frames.is_empty() || matches!(self.bash.mode, Mode::Subshell(_));
        match (version, error) {
            _ if self.bash.exits_on_error() => SYNTAX_ERROR,
            (Version::V4_2, _) if is_nested || self.bash.runs_command_string => 1,
            (Version::V5_2, ParseError::Unclosed { .. }) if !is_nested && self.status != 0 => {
                self.status
            }
            _ => SYNTAX_ERROR,
        }
    }
}
