//! Passes input to the lab and records the result, stopping any command that doesn't finish.

use std::rc::Rc;

use dojo_base::{
    console::Effect,
    event::ToolEvent,
    program::{FileFailure, InputKind},
    record::Record,
    text::{Meaning, escape_control},
};
use dojo_lab::{Driver, Input, ReplayRunner};
use dojo_world::Session;

use super::{StepRun, tree};
use crate::{Source, Stop, invocation::Invocation};

/// How many turns a command gets. Each endless loop halves this for the rest of the rehearsal, down
/// to [`TURNS_MIN`], so that a runbook full of them still ends soon.
const TURNS_MAX: usize = 1_000;
const TURNS_MIN: usize = 30;

/// Marks a script's commands in the transcript, although a script has no prompt.
const SCRIPT_PROMPT: &str = "$ ";

const UNFINISHED: &str = "The command didn't finish within a rehearsal's limit, which is 8 MB of output \
    and about 200 HSM operations or 1,000 waits. If it waits for something, check that this can happen. If it's a long loop, \
    try it with fewer items.";

/// How many extra turns a cryptographic job counts for.
const JOB_TURNS: usize = 3;
const OUTPUT_BYTES_MAX: usize = 8_000_000;
const TRANSCRIPT_BYTES_MAX: usize = 100_000;

impl<R: ReplayRunner> StepRun<'_, R> {
    pub(super) fn session(&self) -> Option<&Session> {
        self.state.lab.session(self.state.terminal)
    }

    pub(super) fn is_at_powershell(&self) -> bool {
        self.session().is_some_and(|it| it.is_at_powershell())
    }

    pub(super) fn input_kind(&self) -> Option<InputKind> {
        self.session()?.input_kind()
    }

    /// Returns the index in the record, and the words, of the command that's waiting for input.
    pub(super) fn waiting_command(&self) -> (usize, Invocation) {
        let record = self.state.lab.command_record();
        let waiting = record.zip(self.session()).map(|(record, session)| {
            let index = session.waiting_command(record, self.state.lab.world());
            (index, tree::invocation(&record.commands()[index]))
        });
        waiting.unwrap_or_default()
    }

    /// Gives the shell the first `lines` of a long statement at once. Returns `false` if it can't.
    pub(super) fn type_ahead(&mut self, lines: &[String], shown: &[&str]) -> bool {
        let prompt = self.state.lab.prompt(self.state.terminal);
        if !self
            .state
            .lab
            .type_ahead(self.state.terminal, &lines.join("\n"))
        {
            return false;
        }
        let mut prompt = prompt.map(|it| it.text).unwrap_or_default();
        if self.state.read_as == Source::BashScript {
            prompt = SCRIPT_PROMPT.into();
        }
        for line in shown {
            self.show(Meaning::Prompt, &self.mask(&prompt));
            prompt = "> ".into();
            self.show(Meaning::Typed, &format!("{}\n", escape_control(line)));
        }
        true
    }

    /// Types `line`. The transcript gets `shown` instead.
    pub(super) async fn enter(&mut self, line: &str, shown: &str) -> Result<(), Stop> {
        if let Some(prompt) = self.state.lab.prompt(self.state.terminal) {
            let starts_command = self.state.read_as == Source::BashScript
                && self.trace.text.trim_end() == line.trim_end();
            let text = if starts_command {
                SCRIPT_PROMPT
            } else {
                &prompt.text
            };
            self.show(Meaning::Prompt, &self.mask(text));
            if prompt.echoes() {
                self.show(Meaning::Typed, &format!("{}\n", escape_control(shown)));
            } else {
                Rc::make_mut(&mut self.state.passwords).insert(line.to_owned());
            }
        }
        for span in self.state.lab.echo(self.state.terminal, line).0 {
            if span.meaning == Meaning::Secret {
                Rc::make_mut(&mut self.state.passwords).insert(span.text);
            }
        }
        self.run_to_prompt(Input::Line(line.to_owned())).await
    }

    pub(super) async fn run_to_prompt(&mut self, input: Input) -> Result<(), Stop> {
        if !self.send(input).await? {
            self.state.timeouts += 1;
            self.trace.stopped = Some(UNFINISHED);
            self.interrupt().await?;
        }
        Ok(())
    }

    /// Presses Ctrl-C, and replaces the shell if that isn't enough.
    pub(super) async fn interrupt(&mut self) -> Result<(), Stop> {
        self.show(Meaning::Typed, "^C\n");
        if !self.send(Input::Interrupt).await? || self.input_kind() != Some(InputKind::Command) {
            self.state
                .open_shell(self.state.lab.machine_of(self.state.terminal));
        }
        Ok(())
    }

    /// Applies `input` and runs to the next prompt. Returns `false` if the program is still busy.
    pub(super) async fn send(&mut self, input: Input) -> Result<bool, Stop> {
        let mut driver = Driver::new(self.state.lab.world().clock, self.state.terminal, input);
        let mut turns = TURNS_MAX.unbounded_shr(self.state.timeouts).max(TURNS_MIN);
        let mut output = String::new();
        let mut before = self.state.lab.world().clock;
        while turns > 0
            && output.len() < OUTPUT_BYTES_MAX
            && !self.state.lab.command_record().is_some_and(Record::is_full)
            && let Some(effects) = driver.step(&mut self.state.lab)
        {
            let now = self.state.lab.world().clock;
            // A script can poll for as long as AWS takes.
            turns -= usize::from(now == before || !self.state.is_aws_busy());
            before = now;
            for effect in effects {
                match effect {
                    Effect::Print(text) | Effect::PrintError(text) => output += &text.plain(),
                    Effect::Exit(status) => {
                        self.trace.has_exited = true;
                        self.trace.has_failed |= status != 0;
                    }
                    Effect::Prompt(prompt) => self.output += &prompt.text,
                    Effect::Edit(_) => {
                        self.trace.edits.insert(self.waiting_command().0);
                        driver.send(now, Input::File(Err(FileFailure)));
                    }
                    Effect::RunJob(job) => {
                        turns = turns.saturating_sub(JOB_TURNS);
                        let result = self.runner.run(&job).await.ok_or(Stop::Interrupted)?;
                        driver.send(now, Input::Job(job, result));
                    }
                    _ => {}
                }
            }
            if !self.runner.pause().await {
                return Err(Stop::Interrupted);
            }
        }
        let events = self.state.lab.collect_events();
        self.state.has_started_tool |= events
            .iter()
            .any(|event| matches!(event, ToolEvent::ProgramStarted { .. }))
            && self.session().is_some_and(|session| !session.is_at_shell());
        self.show(
            Meaning::Output,
            &self.placeholders.mask(&output, self.values),
        );
        self.trace.output += &output;
        if self.output.len() < OUTPUT_BYTES_MAX {
            self.output += &output;
        }
        Ok(driver.due().is_none())
    }

    fn show(&mut self, meaning: Meaning, text: &str) {
        let end = text.floor_char_boundary(TRANSCRIPT_BYTES_MAX - self.transcript_bytes);
        self.transcript_bytes += end;
        self.outcome.transcript.push(meaning, &text[..end]);
        if end < text.len() {
            self.outcome
                .note("The transcript has only the first 100 KB of this step's output.");
        }
    }
}
