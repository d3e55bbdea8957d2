//! Checks the spelling of the CloudHSM commands that don't run, and lists them.

use std::rc::Rc;

use dojo_lab::ReplayRunner;
use dojo_world::Tool;

use super::{
    StepRun, excerpt, proofreading::is_meant_for_cloudhsm, site::Site, unreached::runs_cloudhsm,
};
use crate::{
    Status,
    document::{Command, Target, resembles_tool_command},
    secrets,
    syntax::{self, Call},
};

/// Why a command didn't run.
#[derive(Clone, Copy)]
pub(super) enum Unrun {
    AfterExit,
    Branch,
    /// The command might have run if this line could have been tested.
    Doubt(usize),
    OnRequest,
    OtherSystem,
    Skipped,
    Uncalled,
    /// The command is in a tool's input, but the tool never got to it.
    Unread,
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// If `call` is a CloudHSM command, reports it as misspelled or lists it as not having run.
    pub(super) fn check_unrun(&mut self, call: &Call, reason: Unrun) {
        let tool = call.tool.filter(|_| !call.is_cloudhsm());
        let is_tool_command = |it: &String| !it.starts_with('#') && resembles_tool_command(it);
        let is_command = match tool {
            // A tool's input can also have comments, answers, and passwords.
            Some(_) => call.words.first().is_some_and(is_tool_command),
            None => runs_cloudhsm(call) && !call.is_launcher() && !call.program().starts_with('-'),
        };
        if !is_command {
            return;
        }
        let site = self.written_site(call, tool);
        let text = match reason {
            Unrun::Doubt(line) => return self.report_dependent(&site, "a result", line),
            Unrun::AfterExit if call.is_change() && self.state.has_skipped_every_change() => {
                let text = "The script exits before it changes anything, so this never ran. Check \
                            the test before the exit, or start from a cluster that needs the change.";
                return self.report_unless_caused(&site, Status::Inconclusive, text, &[]);
            }
            Unrun::AfterExit => "This comes after an exit.",
            Unrun::Branch => "This is in a branch, loop, or trap that didn't run.",
            Unrun::OnRequest => "This is in a rollback, cleanup, or troubleshooting section.",
            Unrun::OtherSystem => "This is for another operating system.",
            Unrun::Skipped => "You skipped this step.",
            Unrun::Uncalled => "This is in a function that's never called by name.",
            Unrun::Unread => "The tool stopped before it read this.",
        };
        if !self.report_misspelling(&site) {
            let command = excerpt::abridge(self.mask(&site.written).lines());
            (self.state.ledger.current.unrun).insert((site.line, command), text);
        }
    }

    /// Checks everything in a statement that's never typed.
    pub(super) fn check_unrun_command(&mut self, command: &Command, reason: Unrun) {
        self.begin_statement(command, 0);
        let target = match (command.target, self.unrun_tool.or(self.state.open_tool())) {
            (Target::Foreground, Some(tool)) => Target::Tool(tool),
            (target, _) => target,
        };
        Rc::make_mut(&mut self.state.secrets).add_written(&command.text);
        let text = self.state.translate(&command.text);
        for call in Rc::make_mut(&mut self.state.preview).read_unrun(&text, target) {
            self.unrun_tool = call.tool.filter(|_| call.document.is_empty());
            self.check_unrun(&call, reason);
        }
        self.check_uncalled_functions(&command.text);
    }

    /// Checks the functions that `text` defines and that nothing calls.
    pub(super) fn check_uncalled_functions(&mut self, text: &str) {
        let overview = Rc::clone(&self.state.overview);
        let bodies = syntax::functions(text).filter_map(|name| overview.uncalled.get(&name));
        for call in bodies.flatten() {
            self.check_unrun(call, Unrun::Uncalled);
        }
    }

    fn written_site(&self, call: &Call, tool: Option<Tool>) -> Site {
        let mut calls = vec![call.invocation.clone()];
        calls.extend(syntax::wrapped(call));
        Site {
            line: self.line_of(call, tool).unwrap_or(self.trace.line),
            written: secrets::mask_written(&call.words.join(" ")),
            calls,
            tool,
            is_cloudhsm: true,
            is_certain: call.is_certain && (is_meant_for_cloudhsm(call) || tool.is_some()),
            is_literal: call.is_literal,
            ..Site::default()
        }
    }

    /// Finds the line that has the most of the words of `call`, in this statement or in a function.
    fn line_of(&self, call: &Call, tool: Option<Tool>) -> Option<usize> {
        let words = &call.words[usize::from(tool.is_none())..];
        let sources = (self.state.functions.values()).chain([&self.trace.source]);
        let lines = sources.flat_map(|source| (source.line..).zip(source.lines.iter()));
        let scored = lines.filter_map(|(line, text)| {
            let count = words.iter().take_while(|word| text.contains(*word)).count();
            (count > 0).then_some((count, line))
        });
        Some(scored.max()?.1)
    }
}
