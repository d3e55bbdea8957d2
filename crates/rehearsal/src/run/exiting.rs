//! Decides what runs after a script or a block exits.

use dojo_lab::{Input, ReplayRunner};

use super::{StepRun, Trace};
use crate::{Status, Stop, document::Command};

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Handles a statement that would have ended the shell. `doubt` is a line that could be why.
    /// `earlier_problems` is how many problems the step had before the statement.
    ///
    /// The rehearsal continues past a failure that's only due to a program that the lab lacks.
    pub(super) fn note_exit(&mut self, doubt: Option<usize>, earlier_problems: usize) {
        let line = self.trace.line;
        if !self.state.is_bash_file {
            let is_logout = ["exit", "logout"].contains(&self.trace.text.trim());
            if !self.trace.has_failed && doubt.is_none() && (self.state.is_script || !is_logout) {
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
        if let Some(doubt) = self.state.exit_doubt {
            self.begin_statement(command, 0);
            self.preview(&command.text);
            let site = self.statement();
            if site.is_cloudhsm {
                self.report_dependent(&site, "a result", doubt);
            }
        } else {
            let text = "The script exits here, so the commands after it didn't run.";
            self.warn(line, text);
        }
        true
    }

    /// Runs a Bash script's `EXIT` trap, unless the script stopped for lack of an input.
    pub(super) async fn end_script(&mut self) -> Result<(), Stop> {
        let trap = self.state.trap.take();
        let Some(source) = trap.filter(|_| self.state.exit_doubt.is_none()) else {
            return Ok(());
        };
        self.trace = Trace {
            line: source.line,
            source,
            is_ending: true,
            ..Trace::default()
        };
        self.state.lab.restart_record();
        self.run_to_prompt(Input::EndOfInput).await?;
        self.answer_prompts(&mut Vec::new()).await?;
        self.judge();
        Ok(())
    }
}
