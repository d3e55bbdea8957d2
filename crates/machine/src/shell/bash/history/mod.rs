//! The command history and the `history` built-in.

mod expansion;
mod quotes;
mod reference;
mod words;

use self::quotes::Quotes;
pub use self::words::last_word;
use super::{Bash, Expander, Halt, Mode, Shell};
use crate::kernel::context::ProgramContext;

/// The maximum number of history entries. It's small because history is part of each saved session.
const HISTORY_MAX: usize = 100;

/// The entry in `named_options` for `set +H`. It's inverted because expansion starts out on.
pub(crate) const NO_EXPANSION_OPTION: &str = "nohistexpand";

impl Bash {
    pub(super) fn expands_history(&self) -> bool {
        self.started_interactively() && !self.has_named_option(NO_EXPANSION_OPTION)
    }

    /// Adds `command` unless it repeats the previous one. Amazon Linux sets `HISTCONTROL=ignoredups`.
    pub(super) fn add_to_history(&mut self, command: &str) {
        let command = join_continued_lines(command);
        let is_repeat = self.history.back() == Some(&command) && !command.contains('\n');
        if command.is_empty() || is_repeat || !self.is_interactive() {
            return;
        }
        self.history.push_back(command);
        if self.history.len() > HISTORY_MAX {
            self.history.pop_front();
            self.history_offset += 1;
        }
    }
}

impl Shell {
    pub(super) fn run_history(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let count = match arguments {
            [] => usize::MAX,
            [option] if option == "-c" => {
                self.bash.history.clear();
                self.bash.history_offset = 0;
                return Ok(0);
            }
            [count] if !count.starts_with('-') => count
                .trim()
                .parse()
                .map_err(|_| Halt::Error(format!("{count}: numeric argument required")))?,
            _ => {
                return Err(Halt::Unsupported(format!(
                    "history {}",
                    arguments.join(" ")
                )));
            }
        };

        let skipped = self.bash.history.len().saturating_sub(count);
        let entries = self.bash.history.clone();
        for (index, command) in entries.iter().enumerate().skip(skipped) {
            let number = self.bash.history_offset + index + 1;
            context.print_line(&format!("{number:>5}  {command}"));
            self.warn_if_multiline(command, context);
        }
        if count > entries.len() {
            self.report_dropped_history(context);
        }
        Ok(0)
    }

    /// Shows a notice if a real shell might remember more commands than this one does.
    fn report_dropped_history(&self, context: &mut ProgramContext) {
        let is_nested = matches!(
            self.bash.mode.original(),
            Mode::Interactive | Mode::UserLogin
        );
        if self.bash.history_offset > 0 || is_nested {
            context.console.notice_once(format!(
                "This lab remembers only the last {HISTORY_MAX} commands in the current shell. A real \
                 machine keeps more and saves them in ~/.bash_history."
            ));
        }
    }

    fn warn_if_multiline(&mut self, command: &str, context: &mut ProgramContext) {
        if command.contains('\n') {
            Expander::new(self, context).warn("how history joins the lines of a command");
        }
    }
}

/// Removes the line continuations from `command`, unless it has other line breaks too.
pub(crate) fn join_continued_lines(command: &str) -> String {
    let mut joined = String::new();
    let mut quotes = Quotes::default();
    for character in command.chars() {
        match character {
            '\n' if quotes.is_escaping() && quotes.open.is_none() => _ = joined.pop(),
            '\n' => return command.to_owned(),
            _ => joined.push(character),
        }
        quotes.advance_with_nesting(character);
    }
    joined
}
