//! Decides what runs after a script or a block exits.

use std::rc::Rc;

use dojo_lab::{Input, ReplayRunner};

use super::{StepRun, Trace, Unrun, gaps::GapKind};
use crate::{Source, Status, Stop, document::Command};

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Handles a statement that would have ended the shell. `earlier_problems` is how many problems
    /// the step had before the statement.
    ///
    /// The rehearsal continues past a failure that may only be due to a program that the lab lacks,
    /// or to a guess, so that the rest is still tested.
    pub(super) fn note_exit(&mut self, earlier_problems: usize) {
        let (line, ledger) = (self.trace.line, &self.state.ledger);
        let problems = &ledger.current.problems[earlier_problems..];
        if self.state.read_as != Source::BashScript {
            let is_logout = ["exit", "logout"].contains(&self.trace.text.trim());
            if !self.trace.has_failed
                && problems.is_empty()
                && (self.state.read_as != Source::Runbook || !is_logout)
            {
                self.state.exit_line = Some(line);
            }
            return;
        }

        let mut causes = problems.iter().filter_map(|it| it.gap.as_ref());
        let lacks_input = ledger.find_gap(&[GapKind::Input]).is_some()
            || causes.any(|gap| gap.kind == GapKind::Tolerated);
        self.state.is_exit_in_doubt = if problems
            .iter()
            .any(|it| it.finding.status == Status::Failed)
        {
            false
        } else if !self.trace.has_failed && self.trace.stopped.is_none() {
            ledger
                .find_gap(&[GapKind::Program, GapKind::Input])
                .is_some()
        } else if lacks_input {
            true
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
        let reason = if self.state.is_exit_in_doubt {
            Unrun::Doubt
        } else {
            self.warn(
                line,
                "The script exits here, so the commands after it didn't run.",
            );
            Unrun::AfterExit
        };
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
            if self.state.is_exit_in_doubt {
                for call in std::mem::take(&mut self.trace.preview) {
                    self.check_unrun(&call, Unrun::Doubt);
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
