//! Prints commands to standard error for `set -x`.

use dojo_base::SIMULATOR;

use super::{
    Expander, Shell,
    built_ins::is_declaration,
    quoting,
    script::{CommandStep, Step},
};
use crate::kernel::context::ProgramContext;

impl Shell {
    /// Prints a simple command whose assignments and words have been expanded.
    pub(super) fn trace(
        &mut self,
        variables: &[(String, String)],
        words: &[String],
        context: &mut ProgramContext,
    ) {
        let parts: Vec<String> = variables
            .iter()
            .map(|(name, value)| match value.as_str() {
                "" => format!("{name}="),
                _ => format!("{name}={}", quoting::for_trace(value)),
            })
            .chain(words.iter().map(|word| quoting::for_trace(word)))
            .collect();
        if parts.is_empty() {
            return;
        }

        // A prefix that can't be expanded here, such as one that runs a command, is printed as is.
        let prefix = self.variable("PS4", context).unwrap_or_default();
        let expanded = Expander::for_built_in(self, context).expand_here_document(&prefix);
        context.print_error_line(&(expanded.unwrap_or(prefix) + &parts.join(" ")));
    }

    /// Shows a notice the first time that real Bash would print `step` differently for `set -x`.
    pub(super) fn report_untraced(&mut self, step: &Step, context: &mut ProgramContext) {
        // A rehearsal doesn't judge the trace.
        if !self.bash.has_option('x')
            || self.bash.has_reported_untraced
            || self.bash.is_from_terminal
        {
            return;
        }
        self.bash.has_reported_untraced = match step {
            Step::Command(command) => {
                !is_plain(command)
                    || self.is_in_error_or_signal_trap()
                    || self
                        .variable("PS4", context)
                        .is_some_and(|it| it.contains(['(', '`', '\\']))
            }
            Step::Arithmetic(_)
            | Step::Case { .. }
            | Step::Evaluate(_)
            | Step::For { .. }
            | Step::Test(_) => true,
            _ => false,
        };
        if self.bash.has_reported_untraced {
            context.console.not_simulated(format!(
                "{SIMULATOR} doesn't simulate set -x for compound commands, and it simplifies how \
                 assignments, nested commands, and PS4 are printed. The commands still run."
            ));
        }
    }
}

/// Returns `true` if Bash traces `command` as one line, and runs nothing nested inside it.
fn is_plain(command: &CommandStep) -> bool {
    let has_substitution = |word: &String| {
        ["$(", "<(", ">(", "`"]
            .iter()
            .any(|it| word.replace("$((", "").contains(it))
    };
    match (&*command.assignments, &*command.words) {
        ([], [name, ..]) => {
            !is_declaration(name)
                && !matches!(name.as_str(), "." | "eval" | "source")
                && !command.words.iter().any(has_substitution)
        }
        ([only], []) => {
            only.elements.is_none()
                && only.subscript.is_none()
                && !only.appends
                && !has_substitution(&only.value)
        }
        _ => false,
    }
}
