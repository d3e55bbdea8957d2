//! Works out whether stopping a script early would affect anything besides its output.

use super::{
    Frame, Shell,
    script::{CommandStep, Step},
};

const HARMLESS_COMMANDS: &str = ": [ break continue echo exit false printf read return test true";

impl Shell {
    /// Returns `true` if the commands that are left are known to do nothing but print.
    pub(crate) fn only_prints(&self) -> bool {
        // When a pipeline's stage is a simple command, only the outer shell runs the `ERR` trap.
        let can_run_trap = !self.bash.traps.is_empty() && !self.is_simple_stage();
        !can_run_trap
            && !self.bash.is_interactive()
            && self.bash.readers.is_empty()
            && self
                .bash
                .frames
                .iter()
                .all(|frame| self.is_harmless_frame(frame))
    }

    fn is_harmless_frame(&self, frame: &Frame) -> bool {
        // A loop can go back to earlier steps.
        let first = if frame.loops.is_empty() {
            frame.next
        } else {
            0
        };
        let mut steps = frame.script.iter().enumerate().skip(first);
        steps.all(|(index, step)| match step {
            Step::Command(command) => self.is_harmless_command(command),
            Step::For { words, .. } => {
                index < frame.next || !words.iter().flatten().any(|it| runs_command(it))
            }
            Step::Case { word, patterns, .. } => {
                !runs_command(word) && !patterns.iter().any(|(it, _)| runs_command(it))
            }
            Step::Test(words) => !words.iter().any(|it| runs_command(it)),
            Step::Arithmetic(text) | Step::Evaluate(text) => !runs_command(text),
            Step::Boundary
            | Step::CheckStatus
            | Step::Condition(_)
            | Step::CountedLoop { .. }
            | Step::EndLoop
            | Step::Jump(_)
            | Step::JumpUnless(..)
            | Step::Line(_)
            | Step::Loop(_)
            | Step::NextWord
            | Step::Repeat
            | Step::SetPipeStatus
            | Step::SetStatus(_) => true,
            _ => false,
        })
    }

    fn is_harmless_command(&self, command: &CommandStep) -> bool {
        let has_harmless_name = command.words.first().is_none_or(|name| {
            HARMLESS_COMMANDS.split(' ').any(|it| it == name)
                && !self.bash.functions.contains_key(name)
        });
        let has_plain_assignments = command
            .assignments
            .iter()
            .all(|it| it.subscript.is_none() && it.elements.is_none() && !runs_command(&it.value));
        has_harmless_name
            && has_plain_assignments
            && command.redirections.is_empty()
            && !command.words.iter().any(|it| runs_command(it))
    }
}

/// Returns `true` if expanding `word` might run a command.
fn runs_command(word: &str) -> bool {
    let without_arithmetic = word.replace("$((", "");
    ["$(", "<(", ">(", "`"]
        .iter()
        .any(|opening| without_arithmetic.contains(opening))
}
