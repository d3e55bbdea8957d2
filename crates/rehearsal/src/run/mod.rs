//! Runs one step's commands, standing in for the person at the keyboard.
//!
//! The lab records what each statement ran, and [`judge`] goes by that record alone. The statement's
//! text is read only to find the commands that never ran.

mod answers;
mod blame;
mod chores;
mod coach;
mod copies;
mod excerpt;
mod excuses;
mod exiting;
mod explaining;
mod files;
mod filling;
mod gaps;
mod guesses;
mod inputs;
mod judge;
mod ledger;
mod outside;
mod overview;
mod proofreading;
mod routing;
mod site;
mod state;
mod tree;
mod typing;
mod unreached;
mod unrun;
mod untested;
mod waiting;

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_base::program::InputKind;
use dojo_lab::{Input, LineError, ReplayRunner};
use dojo_world::Tool;

use self::{filling::Filled, site::Written, unrun::Unrun};
pub(crate) use self::{
    gaps::{Gap, GapKind},
    ledger::{Problem, StepRecord, Subject},
    state::State,
};
use crate::{
    Outcome, Source, Status, Step, Stop,
    document::{Command, Target},
    placeholders::Placeholders,
    syntax::Call,
};

/// How often to run a step that says to repeat it until it passes.
const REPEATS_MAX: usize = 10;

/// The most lines of a statement that are typed one by one. Bash parses all of them after each.
const TYPED_LINES_MAX: usize = 30;

/// The current statement, and what's known about it beyond the lab's record.
#[derive(Default)]
struct Trace {
    /// The statement, with its placeholders filled in.
    text: String,
    source: Written,
    line: usize,
    /// The commands that the text seems to have.
    preview: Vec<Call>,
    output: String,
    /// Why the statement was interrupted.
    stopped: Option<&'static str>,
    has_failed: bool,
    has_exited: bool,
    /// Whether this is the end of a script, where only its `EXIT` trap runs.
    is_ending: bool,
    /// The commands that opened an editor, by their index in the record.
    edits: BTreeSet<usize>,
    /// The commands whose password the rehearsal had to guess.
    guessed_passwords: BTreeSet<usize>,
    /// What was wrong, if anything, with each command that's been checked in a separate lab.
    proofread: BTreeMap<Vec<String>, Option<String>>,
}

pub(crate) struct StepRun<'a, R> {
    state: &'a mut State,
    runner: &'a mut R,
    placeholders: &'a Placeholders,
    values: &'a BTreeMap<String, String>,
    step: &'a Step,
    outcome: Outcome,
    trace: Trace,
    /// The HSM tool that the current command is typed into.
    tool: Option<Tool>,
    is_last_in_script: bool,
    is_last_in_step: bool,
    /// Whether the next command follows with no chance to wait for AWS.
    is_pasted: bool,
    mentions_wait: bool,
    /// Whether the next command tests how the current one ended.
    is_tested: bool,
    /// The HSM tool that the commands that didn't run would have left open.
    unrun_tool: Option<Tool>,
    /// Whether the step's previous command left a tool waiting for input.
    has_open_tool: bool,
    /// The name of a placeholder whose made-up value the step has used.
    made_up_value: Option<String>,
    /// Everything that the step has printed, for checking a pass condition.
    output: String,
    /// What the step's last statement with any output printed, before the current one.
    previous_output: String,
    transcript_bytes: usize,
}

impl<'a, R: ReplayRunner> StepRun<'a, R> {
    pub(crate) fn new(
        state: &'a mut State,
        runner: &'a mut R,
        placeholders: &'a Placeholders,
        values: &'a BTreeMap<String, String>,
        step: &'a Step,
    ) -> Self {
        state.lab.set_certificates(Rc::clone(runner.certificates()));
        Self {
            state,
            runner,
            placeholders,
            values,
            step,
            outcome: Outcome::default(),
            trace: Trace::default(),
            tool: None,
            is_last_in_script: false,
            is_last_in_step: false,
            is_pasted: false,
            mentions_wait: waiting::mentions_wait(&[&step.title, &step.text, &step.code]),
            is_tested: false,
            unrun_tool: None,
            has_open_tool: false,
            made_up_value: None,
            output: String::new(),
            previous_output: String::new(),
            transcript_bytes: 0,
        }
    }

    /// Runs the step. `earlier_output` is what the steps before it in the same section printed.
    pub(crate) async fn run(mut self, earlier_output: String) -> Result<Outcome, Stop> {
        let step = self.step;
        self.output = earlier_output;
        self.outcome.status = Status::Skipped;
        if step.is_guess {
            let text = "The rehearsal guessed that this block has commands.";
            let gap =
                Gap::new(step.line, GapKind::Input, text).remedy("label it `shell` or `output`");
            self.state.ledger.add_unclear(gap, String::new());
        }
        for _ in 0..if step.repeats { REPEATS_MAX } else { 1 } {
            self.state
                .exit_line
                .take_if(|_| self.state.read_as == Source::Runbook);
            for (index, command) in step.commands.iter().enumerate() {
                if self.is_past_exit(command) {
                    continue;
                }
                let next = step.commands.get(index + 1);
                self.is_last_in_step = next.is_none();
                self.is_tested = next.is_some_and(Command::tests_status);
                self.is_last_in_script = self.state.read_as != Source::Runbook
                    && command.line == self.state.overview.last_line;
                self.plan_wait(command, next);
                self.run_command(command).await?;
            }
            if self.is_continuing() {
                self.interrupt().await?;
                let explanation = "The command is incomplete. Check its quotation marks, backslashes, and closing line.";
                let site = self.statement();
                if step.is_guess {
                    self.report(&site, self.unless_gap(explanation.to_owned()));
                } else {
                    self.report_failure(&site, explanation);
                }
            }
            if self.missing_output().is_none() || self.outcome.status != Status::Ran {
                break;
            }
        }
        if std::mem::take(&mut self.state.is_rushed) {
            self.state.lab.wait_for_aws();
        }
        if self.is_last_in_script || self.state.exit_line.is_some() {
            self.end_script().await?;
        }
        let has_ended = self.state.exit_line.is_some() && self.state.read_as != Source::Runbook;
        self.check_output();
        self.finish(has_ended);
        self.state.lab.clear_undo_history();
        for span in &mut self.outcome.transcript.0 {
            span.text = self.state.secrets.mask(&span.text);
        }
        Ok(self.outcome)
    }

    /// Checks the step's spelling without running it.
    pub(crate) fn skip(mut self) {
        let step = self.step;
        let reason = if step.is_on_request {
            Unrun::OnRequest
        } else {
            Unrun::Skipped
        };
        for command in &step.commands {
            self.check_unrun_command(command, reason);
        }
        self.finish(false);
    }

    /// Reports whatever no later step could change. `has_exited` is set once a script has ended.
    fn finish(&mut self, has_exited: bool) {
        let is_last = self.step.line == self.state.overview.last_step;
        self.report_unexcused(has_exited || is_last);
        if is_last {
            self.check_for_a_change();
        }
    }

    fn missing_output(&self) -> Option<&'a str> {
        let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        let expected = self.step.expected.as_deref()?;
        (!words(&self.output).contains(&words(expected))).then_some(expected)
    }

    fn check_output(&mut self) {
        let Some(expected) = self
            .missing_output()
            .filter(|_| (Status::Ran..=Status::NotSimulated).contains(&self.outcome.status))
        else {
            return;
        };
        let explanation = self.mask(&format!(
            "The step passes only if the output shows `{expected}`."
        ));
        let site = self.statement();
        // The statement's commands are already counted, so the last one takes this result.
        let last = self.state.ledger.current.cloudhsm.last_entry();
        if let Some(entry) = last.filter(|it| site.is_cloudhsm && it.key().0 == site.line) {
            entry.remove();
        }
        if let Some(guess) = self.guess_behind_check() {
            let text = format!("{explanation} {}", self.mask(&guess));
            self.report_gap(
                &site,
                Status::Inconclusive,
                Gap::new(site.line, GapKind::Failure, text),
            );
        } else {
            self.report(&site, self.unless_gap(explanation));
        }
    }

    fn is_continuing(&self) -> bool {
        self.input_kind() == Some(InputKind::Continuation)
    }

    /// Starts a statement at the line `offset` of `command`.
    fn begin_statement(&mut self, command: &Command, offset: usize) {
        let line = command.line + offset;
        if !self.trace.output.is_empty() {
            self.previous_output = std::mem::take(&mut self.trace.output);
        }
        self.trace = Trace {
            line,
            source: Written::new(line, command.text.lines().skip(offset)),
            ..Trace::default()
        };
        self.state.restart_record();
    }

    /// Reads `text` as the statement that's about to run.
    fn preview(&mut self, text: &str) {
        let target = self.tool.map_or(Target::Shell, Target::Tool);
        self.trace.preview = Rc::make_mut(&mut self.state.preview).read(text, target, None);
        Rc::make_mut(&mut self.state.secrets).add_written(text);
    }

    /// Reports a command that the rehearsal can't even type.
    fn report_unrun(&mut self, command: &Command, status: Status, explanation: &str) {
        self.preview(&command.text);
        let kind = match status {
            Status::NotSimulated => GapKind::Program,
            _ => GapKind::Input,
        };
        self.report_gap(
            &self.statement(),
            status,
            Gap::new(command.line, kind, explanation),
        );
    }

    async fn run_command(&mut self, command: &Command) -> Result<(), Stop> {
        let is_new = !self.is_continuing();
        if is_new {
            self.begin_statement(command, 0);
            self.tool = match self.target_of(command) {
                Target::Tool(tool) => Some(tool),
                Target::Foreground => self.state.open_tool(),
                _ => None,
            };
        }
        if !command.runs_on(self.state.lab.world().instance.flavour) {
            if command.has_alternative {
                self.outcome
                    .note("Skipped the commands for the other operating system.");
                self.check_unrun_command(command, Unrun::OtherSystem);
            } else {
                let explanation = "This command is written for the other operating system.";
                self.report_unrun(command, Status::NotSimulated, explanation);
            }
            return Ok(());
        }
        let filled = match self.fill(command) {
            Ok(filled) => filled,
            Err(name) => {
                let explanation = format!(
                    "The lab has no value for `{name}` yet. Create the resource first, or supply a value."
                );
                self.report_unrun(command, Status::Inconclusive, &explanation);
                return Ok(());
            }
        };
        if let Some(error) = filled.text.lines().find_map(LineError::check) {
            self.report_unrun(command, Status::NotSimulated, &error.to_string());
            return Ok(());
        }
        if is_new {
            self.preview(&filled.text);
            if !self.route(command, self.step.place).await? {
                return Ok(());
            }
            // Routing may have returned to a terminal where a tool is open.
            self.tool = self.tool.or(self.state.open_tool());
            self.do_chores().await?;
        }
        self.type_command(command, filled).await?;
        self.has_open_tool = self.state.open_tool().is_some();
        if command.connects()
            && !self.session().is_some_and(|session| session.is_connected())
            && self.trace.has_failed
        {
            self.send(Input::Connect).await?;
        }
        Ok(())
    }

    async fn type_command(&mut self, command: &Command, mut filled: Filled) -> Result<(), Stop> {
        let shown: Vec<_> = filled.shown.lines().collect();
        let lines: Vec<_> = filled
            .text
            .lines()
            .map(|line| self.state.translate(line))
            .collect();
        let mut preview = std::mem::take(&mut self.trace.preview);
        for word in preview
            .iter_mut()
            .flat_map(|call| &mut call.invocation.words)
        {
            *word = self.state.translate(word);
        }
        if !self.is_continuing() {
            self.begin_statement(command, 0);
        }

        let last = lines.len().min(shown.len()).saturating_sub(1);
        // Blank lines make `$LINENO`, error messages, and the record agree with the file.
        if self.state.read_as == Source::BashScript && command.line > 1 {
            let blank = "\n".repeat(command.line - 2);
            self.state.lab.type_ahead(self.state.terminal, &blank);
        }
        let is_long =
            last > TYPED_LINES_MAX || (self.state.read_as == Source::BashScript && last > 0);
        let is_ahead = is_long && self.type_ahead(&lines[..last], &shown[..last]);
        for (offset, (line, shown)) in lines.iter().zip(shown).enumerate() {
            if offset > 0 && !is_ahead && !self.is_continuing() {
                self.begin_statement(command, offset);
            }
            self.trace.text.extend([line, "\n"]);
            if is_ahead && offset < last {
                continue;
            }
            if offset == last {
                // The commands of the statements before this one would seem not to have run.
                preview.retain(|_| self.trace.line == command.line);
                self.trace.preview = std::mem::take(&mut preview);
            }
            self.enter(line, shown).await?;
            self.answer_prompts(&mut filled.answers).await?;
            if !self.is_continuing() {
                self.judge();
            }
        }
        Ok(())
    }

    fn mask(&self, text: &str) -> String {
        let text = self.state.secrets.mask(text);
        self.placeholders.mask(&text, self.values)
    }
}
