//! Decides what runs after a script or a block exits.

use std::rc::Rc;

use dojo_lab::{Input, ReplayRunner};

use super::{State, StepRun, Trace, Unrun};
use crate::{Source, Status, Stop, document::Command};

impl State {
    /// Returns `true` if nothing has changed, and no failure explains that.
    pub(super) fn has_skipped_every_change(&self) -> bool {
        let mut problems = self.ledger.records().flat_map(|record| &record.problems);
        !self.has_changed && problems.all(|it| it.finding.status != Status::Failed)
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Handles a statement that would have ended the shell. `doubt` is a line that could be why.
    /// `earlier_problems` is how many problems the step had before the statement.
    ///
    /// The rehearsal continues past a failure that's only due to a program that the lab lacks.
    pub(super) fn note_exit(&mut self, doubt: Option<usize>, earlier_problems: usize) {
        let line = self.trace.line;
        if self.state.read_as != Source::BashScript {
            let is_logout = ["exit", "logout"].contains(&self.trace.text.trim());
            if !self.trace.has_failed
                && doubt.is_none()
                && (self.state.read_as != Source::Runbook || !is_logout)
            {
                self.state.exit_line = Some(line);
            }
            return;
        }

        let problems = &self.state.ledger.current.problems[earlier_problems..];
        let lacks_input = |line: &usize| self.state.unknown_inputs.contains_key(line);
        let missing_input = problems.iter().filter_map(|it| it.cause).find(lacks_input);
        self.state.exit_doubt = if problems
            .iter()
            .any(|it| it.finding.status == Status::Failed)
        {
            None
        } else if self.trace.stopped.is_some() {
            Some(line)
        } else if !self.trace.has_failed {
            doubt
        } else if missing_input.is_some() {
            missing_input
        } else {
            return;
        };
        self.state.exit_line.get_or_insert(line);
    }

    /// Returns `true`, after saying so, if an earlier exit keeps `command` from running.
    pub(super) fn is_past_exit(&mut self, command: &Command) -> bool {
        let Some(line) = self.state.exit_line else {
            return false;
        };
        self.outcome.status = self.outcome.status.max(Status::Skipped);
        if self.state.exit_doubt.is_none() {
            let text = "The script exits here, so the commands after it didn't run.";
            self.warn(line, text);
        }
        let reason = self.state.exit_doubt.map_or(Unrun::AfterExit, Unrun::Doubt);
        self.check_unrun_command(command, reason);
        true
    }

    /// Runs a Bash script's `EXIT` trap, unless the script stopped for lack of an input. Then lets
    /// AWS finish, so that the report shows the script's full effect.
    pub(super) async fn end_script(&mut self) -> Result<(), Stop> {
        if let Some(source) = self.state.trap.take() {
            self.trace = Trace {
                line: source.line,
                source,
                preview: Rc::make_mut(&mut self.state.preview).end(),
                is_ending: true,
                ..Trace::default()
            };
            self.state.restart_record();
            if let Some(doubt) = self.state.exit_doubt {
                for call in std::mem::take(&mut self.trace.preview) {
                    self.check_unrun(&call, Unrun::Doubt(doubt));
                }
            } else {
                self.run_to_prompt(Input::EndOfInput).await?;
                self.answer_prompts(&mut Vec::new()).await?;
                self.judge();
            }
        }
        self.check_saved_csrs();
        self.state.lab.wait_for_aws();
        Ok(())
    }
}
