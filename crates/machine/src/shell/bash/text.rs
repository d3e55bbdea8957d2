//! The parts of Bash's state that hold the learner's [text](crate::shell::text).

use super::{
    Bash,
    array::Array,
    frame::Frame,
    script::{Assignment, Step},
    variables::Variable,
};
use crate::shell::text::{Edit, ShellText};

impl ShellText for Bash {
    fn edit_text(&mut self, edit: Edit) {
        self.variables.edit_text(edit);
        self.aliases.edit_text(edit);
        self.functions.edit_text(edit);
        self.history.edit_text(edit);
        self.pending_input.edit_text(edit);
        self.undo_log.edit_text(edit);
        self.frames.edit_text(edit);
        self.arguments.edit_text(edit);
        self.substitutions.edit_text(edit);
        self.pending_read.edit_text(edit);
        self.traps.edit_text(edit);
        self.parent_traps.edit_text(edit);
        for reader in &mut self.readers {
            reader.script.edit_text(edit);
        }
    }
}

impl ShellText for Variable {
    fn edit_text(&mut self, edit: Edit) {
        self.value.edit_text(edit);
        self.hidden_export.edit_text(edit);
        match &mut self.array {
            Some(Array::Indexed(elements)) => elements.edit_text(edit),
            Some(Array::Associative(elements)) => {
                for (key, value) in elements {
                    key.edit_text(edit);
                    value.edit_text(edit);
                }
            }
            None => {}
        }
    }
}

impl ShellText for Frame {
    fn edit_text(&mut self, edit: Edit) {
        self.script.edit_text(edit);
        self.saved_arguments.edit_text(edit);
        self.saved_variables.edit_text(edit);
        self.saved_error_trap.edit_text(edit);
        for running in &mut self.loops {
            running.words.edit_text(edit);
        }
        if let Some(suspension) = &mut self.suspension {
            suspension.error_trap.edit_text(edit);
        }
    }
}

impl ShellText for Assignment {
    fn edit_text(&mut self, edit: Edit) {
        self.subscript.edit_text(edit);
        self.value.edit_text(edit);
        for (key, value) in self.elements.iter_mut().flatten() {
            key.edit_text(edit);
            value.edit_text(edit);
        }
    }
}

impl ShellText for Step {
    fn edit_text(&mut self, edit: Edit) {
        match self {
            Self::Command(command) => {
                command.assignments.edit_text(edit);
                command.words.edit_text(edit);
                command.arrays.edit_text(edit);
                command.redirections.edit_text(edit);
            }
            Self::Pipeline(stages) => stages.edit_text(edit),
            Self::Subshell(script, redirections) | Self::Group(script, redirections) => {
                script.edit_text(edit);
                redirections.edit_text(edit);
            }
            Self::DefineFunction(_, script) => script.edit_text(edit),
            Self::For { words, .. } => words.edit_text(edit),
            Self::Test(words) => words.edit_text(edit),
            Self::Case { word, patterns, .. } => {
                word.edit_text(edit);
                for (pattern, _) in patterns {
                    pattern.edit_text(edit);
                }
            }
            Self::Evaluate(text)
            | Self::Arithmetic(text)
            | Self::Notice(text)
            | Self::Unsupported(text)
            | Self::SyntaxError(text) => text.edit_text(edit),
            Self::Not
            | Self::Jump(_)
            | Self::JumpUnless(..)
            | Self::Loop(_)
            | Self::CountedLoop { .. }
            | Self::Condition(_)
            | Self::Negation(_)
            | Self::Line(_)
            | Self::CheckStatus
            | Self::NextWord
            | Self::Repeat
            | Self::EndLoop
            | Self::SetStatus(_)
            | Self::SetPipeStatus
            | Self::StartTimer
            | Self::PrintTime
            | Self::PrintPosixTime
            | Self::ForegroundNotice
            | Self::Exit
            | Self::ExitOnError
            | Self::RequireExtglob
            | Self::Boundary => {}
        }
    }
}
