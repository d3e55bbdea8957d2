//! The parts of cmd's and PowerShell's state that hold the learner's [text](crate::shell::text).

use super::{
    ast::{Node, Test},
    state::{Cmd, LoopValues, PendingPrompt, Task},
};
use crate::shell::text::{Edit, ShellText};

impl ShellText for Cmd {
    fn edit_text(&mut self, edit: Edit) {
        self.variables.edit_text(edit);
        self.for_variables.edit_text(edit);
        self.pending_input.edit_text(edit);
        self.tasks.edit_text(edit);
        if let Some(PendingPrompt::Variable(_, prompt)) = &mut self.pending_prompt {
            prompt.edit_text(edit);
        }
        if let Some(powershell) = &mut self.powershell {
            powershell.variables.edit_text(edit);
            powershell.line.edit_text(edit);
        }
    }
}

impl ShellText for Task {
    fn edit_text(&mut self, edit: Edit) {
        match self {
            Self::Run(node) | Self::LoopOverOutput { body: node, .. } => node.edit_text(edit),
            Self::ContinueList(_, nodes) => nodes.edit_text(edit),
            Self::ContinueLoop(running) => {
                running.body.edit_text(edit);
                running.saved_variables.edit_text(edit);
                if let LoopValues::Strings(values) = &mut running.values {
                    values.edit_text(edit);
                }
            }
            Self::Batch(batch) => {
                batch.lines.edit_text(edit);
                batch.arguments.edit_text(edit);
                batch.saved_variables.edit_text(edit);
            }
            Self::RestoreStreams(_) | Self::AssignOutput(..) => {}
        }
    }
}

impl ShellText for Node {
    fn edit_text(&mut self, edit: Edit) {
        match self {
            Self::Command(line) => line.edit_text(edit),
            Self::List(_, nodes) | Self::Pipe(nodes) => nodes.edit_text(edit),
            Self::Redirected(node, redirections) => {
                node.edit_text(edit);
                redirections.edit_text(edit);
            }
            Self::If {
                condition,
                then,
                otherwise,
            } => {
                condition.test.edit_text(edit);
                then.edit_text(edit);
                if let Some(otherwise) = otherwise {
                    otherwise.edit_text(edit);
                }
            }
            Self::For { set, body, .. } => {
                set.edit_text(edit);
                body.edit_text(edit);
            }
        }
    }
}

impl ShellText for Test {
    fn edit_text(&mut self, edit: Edit) {
        match self {
            Self::Exist(word) | Self::ErrorLevel(word) => word.edit_text(edit),
            Self::Compare(left, _, right) => {
                left.edit_text(edit);
                right.edit_text(edit);
            }
            Self::Defined(_) => {}
        }
    }
}
