//! Checks the spelling of the CloudHSM commands that don't run, and lists them.

use std::rc::Rc;

use dojo_lab::ReplayRunner;
use dojo_world::Tool;

use super::{
    StepRun, blame::Diagnosis, excerpt, gaps::GapKind, proofreading::is_meant_for_cloudhsm,
    site::Site, unreached::runs_cloudhsm,
};
use crate::{
    Status,
    document::{Command, Target, resembles_tool_command},
    secrets,
    syntax::{self, Call},
};

const NO_CHANGE: &str = "This didn't run, and neither did any other change. Check the test that leads to \
    it, or start from a cluster that needs the change.";
const EMPTY_LOOP: &str =
    "This change is in a loop, and it never ran. Check what the loop goes through.";

/// Why a command didn't run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unrun {
    AfterExit,
    Branch,
    /// The command might have run if the lab had no gaps.
    Doubt,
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
        if let Some(diagnosis) = self.misspelling(&site) {
            return self.add_problem(&site, diagnosis);
        }
        let is_left_out = ![Unrun::OnRequest, Unrun::OtherSystem, Unrun::Skipped].contains(&reason);
        let is_skipped_change = is_left_out && call.is_change();
        let could_be_lab = self
            .state
            .ledger
            .find_gap(&[GapKind::Program, GapKind::Input]);
        if reason == Unrun::Doubt || (is_skipped_change && could_be_lab.is_some()) {
            return self.report_unreached(&site, "This didn't run.");
        } else if is_skipped_change && reason == Unrun::Branch && call.repeats {
            return self.report_unreached(&site, EMPTY_LOOP);
        } else if is_skipped_change {
            self.state.skipped_change.get_or_insert(site.clone());
        }
        let text = match reason {
            Unrun::AfterExit => "This comes after an exit.",
            Unrun::Branch | Unrun::Doubt => "This is in a branch, loop, or trap that didn't run.",
            Unrun::OnRequest => "This is in a rollback, cleanup, or troubleshooting section.",
            Unrun::OtherSystem => "This is for another operating system.",
            Unrun::Skipped => "You skipped this step.",
            Unrun::Uncalled => "This is in a function that's never called by name.",
            Unrun::Unread => "The tool stopped before it read this.",
        };
        let command = excerpt::abridge(self.mask(&site.written).lines());
        (self.state.ledger.current.unrun).insert((site.line, command), text);
    }

    /// Call this at the end. A document that has changes can't pass without making one.
    pub(super) fn check_for_a_change(&mut self) {
        let site = self.state.skipped_change.take();
        let has_failed = self.state.ledger.find_gap(&[GapKind::Failure]).is_some();
        if let Some(site) = site.filter(|_| !self.state.has_changed && !has_failed) {
            self.report_unreached(&site, NO_CHANGE);
        }
    }

    fn report_unreached(&mut self, site: &Site, text: &str) {
        let diagnosis = Diagnosis {
            status: Status::Inconclusive,
            ..self.unless_gap(text.to_owned())
        };
        self.add_problem(site, diagnosis);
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
