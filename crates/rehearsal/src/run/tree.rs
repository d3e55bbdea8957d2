//! Answers questions about the shell's record of one statement.

use std::{iter, ops::Index};

use dojo_base::{
    event::{Rejection, ToolEvent},
    record::{Check, Command, Kind, ROOT, Record},
};
use dojo_world::Tool;

use super::coach;
use crate::{invocation::Invocation, syntax};

/// The status of a program whose reader stopped early, as `head` does.
const BROKEN_PIPE: i32 = 141;

pub(super) struct Tree<'r> {
    commands: &'r [Command],
    /// Each command's words, starting with the program that it was meant to run.
    pub calls: Vec<Invocation>,
    pub children: Vec<Vec<usize>>,
    /// How each exit status is used, without regard to the command's ancestors.
    pub checks: Vec<Check>,
    /// The step's pass condition.
    pub expected: Option<&'r str>,
}

impl Index<usize> for Tree<'_> {
    type Output = Command;

    fn index(&self, index: usize) -> &Command {
        &self.commands[index]
    }
}

impl<'r> Tree<'r> {
    /// `is_tested` is set if the next statement tests how this one ended.
    pub(super) fn new(record: &'r Record, is_tested: bool) -> Self {
        let commands = record.commands();
        let mut tree = Self {
            commands,
            calls: commands.iter().map(invocation).collect(),
            children: vec![Vec::new(); commands.len()],
            checks: commands.iter().map(|command| command.check).collect(),
            expected: None,
        };
        for (index, command) in commands.iter().enumerate().skip(1) {
            let only_prints = ["echo", "printf"].contains(&tree.calls[index].program());
            let reads = |event: &ToolEvent| matches!(event, ToolEvent::StatusRead { .. });
            if !only_prints
                && (command.events.iter().any(reads) || syntax::reads_status(&command.source))
            {
                tree.mark_status_read(command.parent);
            }
            tree.children[command.parent].push(index);
        }
        if is_tested {
            tree.mark_status_read(ROOT);
        }
        tree
    }

    fn mark_status_read(&mut self, parent: usize) {
        if let Some(&last) = self.children[parent].last()
            && !self[last].exits_on_error
        {
            self.checks[last] = Check::Condition;
        }
    }

    /// Returns the indexes in the order that the commands ended, so [`ROOT`] is last.
    pub(crate) fn post_order(&self) -> Vec<usize> {
        let mut order = self.descendants(ROOT);
        order.reverse();
        order
    }

    /// Returns `index` and then its ancestors, apart from [`ROOT`].
    pub(crate) fn lineage(&self, index: usize) -> impl Iterator<Item = usize> {
        iter::successors(Some(index), |at| Some(self[*at].parent)).take_while(|at| *at != ROOT)
    }

    /// Returns `true` if `index` is in a pipeline, a subshell, or a substitution.
    pub(super) fn is_inner(&self, index: usize) -> bool {
        self.lineage(index)
            .any(|at| matches!(self[at].kind, Kind::Stage | Kind::Substitution))
    }

    /// Returns how the script uses the failure of `index`.
    pub(super) fn check(&self, index: usize) -> Check {
        self.lineage(index)
            .map(|at| self.checks[at])
            .max()
            .unwrap_or_default()
    }

    /// Returns `true` if what `index` prints goes into a variable, an argument, or a file.
    pub(super) fn is_captured(&self, index: usize) -> bool {
        let is_file = |path: &String| !path.starts_with("/dev/");
        self.lineage(index)
            .any(|at| self[at].kind == Kind::Substitution || self[at].outputs.iter().any(is_file))
    }

    /// Returns `index` and everything that it ran.
    pub(super) fn descendants(&self, index: usize) -> Vec<usize> {
        let mut found = Vec::new();
        let mut stack = vec![index];
        while let Some(at) = stack.pop() {
            found.push(at);
            stack.extend(&self.children[at]);
        }
        found
    }

    /// Returns `true` if `set -e` was on for `index`, or for the statement as a whole.
    pub(crate) fn exits_on_error(&self, index: usize) -> bool {
        let last = self.children[ROOT].last().copied();
        let mut lineage = self.lineage(index).chain(last.filter(|_| index == ROOT));
        lineage.any(|at| self[at].exits_on_error)
    }

    pub(super) fn has_failed(&self, index: usize) -> bool {
        self[index]
            .status
            .is_some_and(|status| status != 0 && status != BROKEN_PIPE)
    }

    /// Returns the error that `index` reported, preferring one that shows a misspelling.
    pub(super) fn rejection(&self, index: usize) -> Option<&'r Rejection> {
        let all = coach::rejections(&self.commands[index].events);
        all.min_by_key(|it| !coach::is_misspelled(it))
    }

    pub(super) fn silent_failure(&self, index: usize) -> Option<&'static str> {
        self[index].events.iter().find_map(coach::silent_failure)
    }

    pub(super) fn copy_mistake(&self) -> Option<&'static str> {
        self[ROOT].events.iter().find_map(coach::copy_mistake)
    }

    /// Returns the HSM tool whose prompt `index` was entered at.
    pub(super) fn tool(&self, index: usize) -> Option<Tool> {
        tool_of(&self[index])
    }

    pub(super) fn is_cloudhsm(&self, index: usize) -> bool {
        let call = &self.calls[index];
        match self[index].kind {
            Kind::Simple => call.is_cloudhsm(),
            Kind::ToolLine => !call.words.is_empty(),
            _ => false,
        }
    }

    /// Returns the CloudHSM commands that `index` was given to run, in its arguments or input.
    pub(super) fn wrapped(&self, index: usize) -> Vec<Invocation> {
        let mut call = self.calls[index].clone();
        let stage = self[index].parent;
        if self[stage].kind == Kind::Stage {
            let stages = self.children[self[stage].parent].iter();
            let writers = stages
                .take_while(|at| **at != stage)
                .flat_map(|at| &self.children[*at]);
            for writer in writers {
                call.document
                    .extend([&syntax::printed(&self.calls[*writer]), "\n"]);
            }
        }
        syntax::wrapped(&call)
    }
}

fn tool_of(command: &Command) -> Option<Tool> {
    Invocation::new(command.words.first())
        .started_tool()
        .filter(|_| command.kind == Kind::ToolLine)
}

pub(super) fn invocation(command: &Command) -> Invocation {
    if let Some(tool) = tool_of(command) {
        return syntax::tool_command(tool, &command.source);
    }
    let mut call = Invocation {
        words: command.words.clone(),
        assignments: command.assignments.clone(),
        inputs: command.inputs.clone(),
        outputs: command.outputs.clone(),
        document: command.document.clone(),
    };
    let has_option = call.words.get(1).is_none_or(|word| word.starts_with('-'));
    match call.program() {
        "declare" | "export" | "local" | "readonly" | "typeset" => {
            let declared = command
                .words
                .iter()
                .filter_map(|word| syntax::assignment(word));
            call.assignments.extend(declared);
            call.words.truncate(1);
        }
        // An error stopped the expansion, so only the variables' names are known.
        "" if call.assignments.is_empty() && command.status.is_some_and(|it| it != 0) => {
            let written = command.source.split(' ').filter_map(syntax::assignment);
            call.assignments
                .extend(written.map(|(name, _)| (name, String::new())));
        }
        // One program stands in for all of PowerShell's cmdlets.
        "cmdlet" => _ = call.words.remove(0),
        "builtin" | "command" | "exec" if !has_option => _ = call.words.remove(0),
        // A program that couldn't be started has no record of its own.
        _ if call.is_launcher() => {
            let missing = coach::rejections(&command.events).next();
            let start =
                missing.and_then(|it| call.words.iter().position(|word| *word == it.command));
            call.words.drain(..start.unwrap_or(0));
        }
        _ => {}
    }
    call
}
