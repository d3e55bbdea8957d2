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
        let Some(name) = command.words.first() else {
            return false;
        };
        HARMLESS_COMMANDS.split(' ').any(|it| it == name) && !self.bash.functions.contains_key(name)
// `IFS= read` is the only common use of an assignment with these commands.
&& (command.assignments.is_empty() || name == "read")
&& command.redirections.is_empty() && !command.words.iter().any(|it| runs_command(it))
    }
}

/// Returns `true` if expanding `word` might run a command.
fn runs_command(word: &str) -> bool {
    ["$(", "<(", ">(", "`"]
        .iter()
        .any(|opening| word.contains(opening))
}
