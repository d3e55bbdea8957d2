//! Runs one step's commands, standing in for the person at the keyboard.

mod answers;
mod blame;
mod chores;
mod coach;
mod indirect;
mod judge;
mod ledger;
mod needs;
mod outside;
mod proofreading;
mod routing;
mod typing;
mod waiting;

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_base::{event::ToolEvent, program::InputKind, text::MASK};
use dojo_lab::lab::{Input, Lab, LineError, ReplayRunner, TerminalId};
use dojo_world::host::Tool;

pub(crate) use self::ledger::{Problem, StepRecord, Subject};
use self::{indirect::Indirect, ledger::Ledger, needs::Need, outside::Created};
use crate::{
    Outcome, Place, Status, Step, Stop,
    document::{Answer, Command, Target},
    offers::Offer,
    placeholders::{self, Placeholders},
    secrets, syntax,
};

/// How often to run a step that says to repeat it until it passes.
const REPEATS_MAX: usize = 10;

/// Everything that carries over from one step to the next. Undo restores a copy.
#[derive(Clone, Debug)]
pub(crate) struct State {
    pub lab: Lab,
    /// The lab's values that have been used, by key. They don't change afterward.
    pub offered: Rc<BTreeMap<String, String>>,
    pub ledger: Ledger,
    /// Whether the starting point was inferred, and so lacks the reader's own keys and directories.
    is_inferred: bool,
    created: Rc<Created>,
    indirect: Rc<Indirect>,
    /// The line and name of a slow AWS operation that the runbook hasn't waited for yet.
    unawaited: Option<(usize, &'static str)>,
    place: Place,
    terminal: TerminalId,
    source: Rc<str>,
    assumes_path: bool,
    assumes_region: bool,
    aliases: crate::start::Aliases,
    has_started_tool: bool,
    /// How many commands had to be stopped because they didn't finish.
    timeouts: u32,
    /// The passwords that the runbook has typed, for answering a login prompt that it leaves blank.
    passwords: Rc<BTreeSet<String>>,
    passphrase: Option<String>,
}

/// What the current command has done so far.
#[derive(Default)]
struct Trace {
    /// The command, with its placeholders filled in.
    text: String,
    /// The command as the runbook has it.
    written: String,
    line: usize,
    output: String,
    events: Vec<ToolEvent>,
    notices: Vec<String>,
    unsimulated: Option<String>,
    /// Why the command was interrupted.
    stopped: Option<&'static str>,
    has_failed: bool,
    has_guessed_password: bool,
}

pub(crate) struct StepRun<'a, R> {
    state: &'a mut State,
    runner: &'a mut R,
    placeholders: &'a Placeholders,
    values: &'a BTreeMap<String, String>,
    outcome: Outcome,
    trace: Trace,
    /// The HSM tool that the current command is typed into.
    tool: Option<Tool>,
    is_cloudhsm: bool,
    /// Whether the step's previous command left a tool waiting for input.
    has_open_tool: bool,
    /// Everything that the step has printed, for checking a pass condition.
    output: String,
    transcript_bytes: usize,
}

impl<'a, R: ReplayRunner> StepRun<'a, R> {
    pub fn new(
        state: &'a mut State,
        runner: &'a mut R,
        placeholders: &'a Placeholders,
        values: &'a BTreeMap<String, String>,
    ) -> Self {
        state.lab.set_certificates(Rc::clone(runner.certificates()));
        Self {
            state,
            runner,
            placeholders,
            values,
            outcome: Outcome::default(),
            trace: Trace::default(),
            tool: None,
            is_cloudhsm: false,
            has_open_tool: false,
            output: String::new(),
            transcript_bytes: 0,
        }
    }

    /// Runs `step`. `earlier_output` is what the steps before it in the same section printed.
    pub async fn run(mut self, step: &Step, earlier_output: String) -> Result<Outcome, Stop> {
        self.output = earlier_output;
        self.outcome.status = Status::Skipped;
        for _ in 0..if step.repeats { REPEATS_MAX } else { 1 } {
            for command in &step.commands {
                self.run_command(command, step).await?;
            }
            if self.is_continuing() {
                self.interrupt().await?;
                self.report(Status::Failed, "The command is incomplete. Check its quotation marks, backslashes, and closing line.".into());
            }
            if self.missing_output(step).is_none() || self.outcome.status != Status::Ran {
                break;
            }
        }
        if self.outcome.status == Status::Ran
            && let Some(expected) = self.missing_output(step)
        {
            let needs: Vec<_> = step
                .commands
                .iter()
                .flat_map(needs::of_check)
                .chain([Need::User(expected.to_lowercase())])
                .collect();
            self.report_failure(
                format!("The step passes only if the output shows `{expected}`."),
                &needs,
            );
        }
        self.state.lab.clear_undo_history();
        Ok(self.outcome)
    }

    fn missing_output<'s>(&self, step: &'s Step) -> Option<&'s str> {
        let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        step.expected
            .as_deref()
            .filter(|expected| !words(&self.output).contains(&words(expected)))
    }

    fn is_continuing(&self) -> bool {
        self.input_kind() == Some(InputKind::Continuation)
    }

    fn begin_command(&mut self, command: &Command) {
        self.trace = Trace {
            line: command.line,
            text: command.text.clone(),
            written: command.text.clone(),
            ..Trace::default()
        };
        self.tool = match self.target_of(command) {
            Target::Tool(tool) => Some(tool),
            Target::Foreground => self.state.open_tool(),
            _ => None,
        };
        self.is_cloudhsm = self.tool.is_some() || self.state.indirect.uses_cloudhsm(&command.text);
    }

    async fn run_command(&mut self, command: &Command, step: &Step) -> Result<(), Stop> {
        if !self.is_continuing() {
            self.begin_command(command);
        }
        if !command.runs_on(self.state.lab.world().instance.flavour) {
            if command.has_alternative {
                self.outcome
                    .note("Skipped the commands for the other operating system.");
            } else {
                self.report(
                    Status::NotSimulated,
                    "This command is written for the other operating system.".into(),
                );
            }
            return Ok(());
        }
        if !self.is_cloudhsm
            && let Some(notice) = outside::required_program(command, self.state.lab.world())
        {
            self.report(Status::NotSimulated, notice);
            return Ok(());
        }
        if let Err(name) = self.take_offers(command) {
            let explanation = format!(
                "The lab has no value for `{name}` yet. Create the resource first, or supply a value."
            );
            self.report_unless_caused(
                Status::Inconclusive,
                explanation,
                &[Need::Cluster, Need::Key],
            );
            return Ok(());
        }
        let slots = self.placeholders.in_command(command);
        let text = placeholders::fill(&command.text, &slots, |key| self.value(key));
        let shown = placeholders::fill(&command.text, &slots, |key| {
            if self.is_secret(key) {
                MASK
            } else {
                self.value(key)
            }
        });
        let text = self.with_own_login(text);
        if let Some(error) = text.lines().find_map(LineError::check) {
            self.report(Status::NotSimulated, error.to_string());
            return Ok(());
        }
        let mut answers = command
            .answers
            .iter()
            .map(|answer| Answer {
                question: answer.question.clone(),
                text: placeholders::fill(
                    &answer.text,
                    &self.placeholders.in_answer(&answer.text),
                    |key| self.value(key),
                ),
            })
            .collect();
        if !self.is_continuing() && !self.route(command, step.place).await? {
            return Ok(());
        }
        // Routing may have returned to a terminal where a tool is open.
        self.tool = self.tool.or(self.state.open_tool());
        self.is_cloudhsm |= self.tool.is_some();
        self.do_chores(&text).await?;
        for ((line, shown), number) in text.lines().zip(shown.lines()).zip(command.line..) {
            if !self.is_continuing() {
                self.trace = Trace {
                    line: number,
                    written: command.text.clone(),
                    ..Trace::default()
                };
            }
            let line: &str = &self.state.translate(line);
            self.trace.text.extend([line, "\n"]);
            self.enter(line, shown).await?;
            self.answer_prompts(&mut answers).await?;
            if !self.is_continuing() {
                self.judge(step.expected.as_deref());
                self.wait_for_aws();
            }
        }
        self.has_open_tool = self.state.open_tool().is_some();
        if command.connects()
            && !self.session().is_some_and(|session| session.is_connected())
            && self.trace.has_failed
        {
            self.send(Input::Connect).await?;
        }
        Ok(())
    }

    /// Looks up the lab's values for `command`. Fails with the name of one that doesn't exist.
    fn take_offers(&mut self, command: &Command) -> Result<(), String> {
        let in_answers = command
            .answers
            .iter()
            .flat_map(|answer| self.placeholders.in_answer(&answer.text));
        for slot in self
            .placeholders
            .in_command(command)
            .into_iter()
            .chain(in_answers)
        {
            let key = slot.placeholder.key();
            if !self.values.contains_key(&key) && !self.state.offered.contains_key(&key) {
                let offer = self.placeholders.by_key.get(&key).and_then(Offer::of);
                let value = offer
                    .and_then(|offer| offer.value(self.state.lab.world()))
                    .ok_or(slot.placeholder.name)?;
                Rc::make_mut(&mut self.state.offered).insert(key, value);
            }
        }
        Ok(())
    }

    /// Replaces Ubuntu's default user with Amazon Linux's when a command gives them a file.
    fn with_own_login(&mut self, text: String) -> String {
        let is_for_ubuntu = |call: &syntax::Invocation| {
            call.program() == "chown" && (call.has("ubuntu") || call.has("ubuntu:ubuntu"))
        };
        if !self.state.is_inferred || !syntax::invocations(&text).iter().any(is_for_ubuntu) {
            return text;
        }
        self.outcome
            .note("The user `ubuntu` stands for the lab's `ec2-user`.");
        text.replace("ubuntu", "ec2-user")
    }

    fn value(&self, key: &str) -> &str {
        self.values
            .get(key)
            .or(self.state.offered.get(key))
            .map_or("", String::as_str)
    }

    fn is_secret(&self, key: &str) -> bool {
        self.placeholders
            .by_key
            .get(key)
            .is_some_and(|placeholder| placeholder.is_secret)
    }

    fn mask(&self, text: &str) -> String {
        secrets::mask(text, self.values, self.placeholders)
    }
}
