//! Asks for a password that a command needs, if the lab has been reopened since it was entered.
//!
//! While a terminal has any forgotten passwords, each input first runs on a copy of the lab. If
//! that needs one, the input is held until the learner enters the password. The prompt and its
//! answers aren't recorded, and a reload drops the held input.

use std::ops::ControlFlow;

use dojo_base::{
    clock::LabTime,
    console::{Console, Effect},
    passwords::{has_stand_in, stand_ins},
    saved,
    text::{Meaning, Text},
};
use dojo_machine::{LineUse, PasswordPlace};

use super::masks::{Masks, describe_mask, fill_masks};
use crate::{Input, Lab, State, TerminalId, terminals::first_line};

const ENTER_AGAIN: &str = "Passwords aren't saved, so enter it again, or press Ctrl-C to cancel.";
const WRONG: &str = "That isn't the password that you entered earlier. Try again, or press Ctrl-C \
    to cancel.";
const CANNOT_ASK: &str = "This command was canceled because it needs a password that was entered \
    in an earlier session. Passwords aren't saved, so set it again first.";
const FROM_INSTRUCTOR: &str = "This command was canceled because it needs the text of a password \
    that the task's author entered. The task has only its hash, which is enough to log in.";
const ONLY_A_MASK: &str = "This line didn't run, because ******** only hides a password. Enter it \
    again with the password itself.";

/// How far a trial follows a command. Anything that it needs later is asked for when it gets there.
const TRIAL_BUDGET: u32 = 2_000;
const JOB_COST: u32 = 1;
const TIMER_COST: u32 = 20;
const BUSY_TURN_COST: u32 = 500;

/// The inputs that are waiting for a password.
#[derive(Clone, Debug, Default)]
pub(crate) struct Asking {
    held: Vec<(TerminalId, Held)>,
    /// The commands that the Up arrow key may recall with masks, with stand-ins instead.
    pub(super) recallable: Vec<String>,
    pub(super) is_restored: bool,
    is_impossible: bool,
}

#[derive(Clone, Debug)]
struct Held {
    input: Input,
    /// The stand-ins that the answer has to match.
    wanted: Vec<String>,
    /// Whether the answer takes the place of a mask in the line.
    fills_mask: bool,
    prompt: String,
}

impl Asking {
    /// Call this with a state that has just been loaded.
    pub(crate) fn for_restored(state: &State) -> Self {
        let history = state.sessions.values().flat_map(|it| it.history());
        let lines = history.filter(|(_, line)| has_stand_in(line));
        Self {
            recallable: lines.map(|(_, line)| line.to_owned()).collect(),
            is_restored: true,
            ..Self::default()
        }
    }

    pub(super) fn prompt(&self, terminal: TerminalId) -> Option<String> {
        let (_, held) = self.held.iter().find(|(id, _)| *id == terminal)?;
        Some(held.prompt.clone())
    }

    pub(crate) fn cancel(&mut self, terminal: TerminalId) {
        self.held.retain(|(id, _)| *id != terminal);
    }
}

/// An input that's ready to be handled.
pub(crate) struct Prepared {
    pub input: Input,
    /// The line as it's shown, or `None` if it's already on the screen.
    pub echo: Option<Text>,
    /// The line with stand-ins for its passwords.
    pub recorded: String,
}

impl Prepared {
    pub(super) fn without_line(input: Input) -> Self {
        Self {
            input,
            echo: None,
            recorded: String::new(),
        }
    }
}

impl Lab {
    /// Cancels a command that needs a forgotten password instead of asking for it. Call this if the
    /// input is piped, because the next line isn't the answer.
    pub fn never_ask_for_passwords(&mut self) {
        self.asking.is_impossible = true;
    }

    /// Returns `true` if the prompt in `terminal` is the lab's own, for a forgotten password.
    pub fn is_asking_for_password(&self, terminal: TerminalId) -> bool {
        self.asking.prompt(terminal).is_some()
    }

    /// Returns the input to handle, or breaks if it was rejected or is waiting for a password.
    pub(crate) fn prepare(
        &mut self,
        at: LabTime,
        terminal: TerminalId,
        input: Input,
        console: &mut Console,
    ) -> ControlFlow<(), Prepared> {
        if matches!(input, Input::Undo | Input::Redo | Input::Reset) {
            self.asking.held.clear();
        }
        self.share_passwords();
        if !input.is_for_program() {
            return ControlFlow::Continue(Prepared::without_line(input));
        }
        let position = self.asking.held.iter().position(|(id, _)| *id == terminal);
        let held = position.map(|position| self.asking.held.remove(position).1);
        let prepared = match (held, input) {
            // No program has seen the line, so there's nothing to interrupt.
            (Some(held), Input::Interrupt | Input::EndOfInput) if held.input.line().is_some() => {
                let text = Text::of(Meaning::Typed, "^C");
                console.emit(Effect::Typed {
                    text,
                    newline: true,
                });
                ControlFlow::Break(())
            }
            (_, Input::Interrupt) | (Some(_), Input::EndOfInput) => {
                ControlFlow::Continue(Prepared::without_line(Input::Interrupt))
            }
            (Some(held), Input::Line(line)) => self.answer(at, terminal, held, &line, console),
            (Some(held), _) => self.hold(terminal, held),
            (None, input) => {
                let echo = input.line().map(|line| self.echo(terminal, line));
                self.check(at, terminal, input, echo, console)
            }
        };
        self.share_passwords();
        prepared
    }

    fn hold(&mut self, terminal: TerminalId, held: Held) -> ControlFlow<(), Prepared> {
        self.asking.held.push((terminal, held));
        ControlFlow::Break(())
    }

    fn answer(
        &mut self,
        at: LabTime,
        terminal: TerminalId,
        mut held: Held,
        answer: &str,
        console: &mut Console,
    ) -> ControlFlow<(), Prepared> {
        console.emit(Effect::Typed {
            text: Text::default(),
            newline: true,
        });
        let matches = self.matching_stand_ins(first_line(answer), &held);
        if matches.is_empty() {
            console.notice(WRONG);
            return self.hold(terminal, held);
        }
        if let (true, Input::Line(line)) = (held.fills_mask, &mut held.input) {
            *line = fill_masks(line, &matches);
            self.asking.recallable.push(line.clone());
        }
        self.share_passwords();
        self.check(at, terminal, held.input, None, console)
    }

    /// Remembers and returns the stand-ins in `wanted` that are for `answer`, or else for parts of it.
    /// Quotes and variables can divide a password, and the learner may add a PIN's username.
    fn matching_stand_ins(&self, answer: &str, held: &Held) -> Vec<String> {
        let salt = &self.world().salt;
        let mut matches = Vec::new();
        for (start, _) in answer.char_indices() {
            for (_, stand_in) in held.wanted.iter().flat_map(|word| stand_ins(word)) {
                if let Some(part) = answer.get(start..start + stand_in.bytes)
                    && salt.stand_in(part) == stand_in.word
                {
                    if part == answer {
                        return vec![salt.conceal(part)];
                    }
                    matches.push(part);
                }
            }
        }
        matches.dedup();
        // Nothing else in the answer would reach the command, so it can't be part of the password.
        let rest =
            (matches.iter()).fold(answer.to_owned(), |rest, part| rest.replacen(part, "", 1));
        let rest = rest.rsplit(':').next().unwrap_or_default();
        if held.fills_mask && !rest.chars().all(|it| "'\"\\^`".contains(it)) {
            return Vec::new();
        }
        matches.into_iter().map(|part| salt.conceal(part)).collect()
    }

    fn check(
        &mut self,
        at: LabTime,
        terminal: TerminalId,
        mut input: Input,
        echo: Option<Text>,
        console: &mut Console,
    ) -> ControlFlow<(), Prepared> {
        let is_live = !self.world().salt.accepts_stand_ins && self.record.is_none();
        let mut masks = Masks::None;
        if let (true, Input::Line(line)) = (is_live, &mut input) {
            masks = self.resolve_masks(terminal, line);
        }
        let fills_mask = matches!(masks, Masks::OneOf(_));
        let wanted = match masks {
            Masks::OneOf(candidates) => candidates,
            Masks::None => {
                let recorded = self.remember_passwords(terminal, &input);
                self.share_passwords();
                let needed = if is_live {
                    self.needed_passwords(at, terminal, &input)
                } else {
                    Vec::new()
                };
                if needed.is_empty() {
                    if self.is_unknown_command(terminal, &input) {
                        // A replay has only the stand-in, and both must fail in the same way.
                        input = Input::Line(recorded.clone());
                    }
                    return ControlFlow::Continue(Prepared {
                        input,
                        echo,
                        recorded,
                    });
                }
                needed
            }
        };

        if let Some(text) = echo {
            let newline = self.prompt(terminal).is_some_and(|it| it.echoes());
            console.emit(Effect::Typed { text, newline });
        }
        if let Some(reason) = self.reason_not_to_ask(&wanted) {
            console.notice(reason);
            // A command that's already running can't continue, but a line can just be dropped.
            return match input.line() {
                Some(_) => ControlFlow::Break(()),
                None => ControlFlow::Continue(Prepared::without_line(Input::Interrupt)),
            };
        }
        let (request, prompt) = match input.line().filter(|_| fills_mask) {
            Some(line) => describe_mask(line),
            None => self.describe_password(terminal, &wanted[0]),
        };
        console.notice(format!("{request} {ENTER_AGAIN}"));
        let held = Held {
            input,
            wanted,
            fills_mask,
            prompt,
        };
        self.hold(terminal, held)
    }

    fn is_unknown_command(&self, terminal: TerminalId, input: &Input) -> bool {
        let (Input::Line(line), Some(session)) = (input, self.session(terminal)) else {
            return false;
        };
        matches!(
            session.line_use(line, self.world()),
            LineUse::UnknownCommand
        ) && !session.is_standalone()
    }

    /// Returns a sentence that says which password `stand_in` is for, and the prompt for it.
    fn describe_password(&self, terminal: TerminalId, stand_in: &str) -> (String, String) {
        let place = self
            .session(terminal)
            .and_then(|it| it.find_password(stand_in));
        let (which, prompt) = match place {
            Some(PasswordPlace::Variable(name)) => (
                format!("the password that you put in {name}"),
                format!("Password in {name}: "),
            ),
            _ if self.world().has_access_key(stand_in) => (
                "the secret access key that you gave aws configure".to_owned(),
                "Secret access key: ".to_owned(),
            ),
            Some(PasswordPlace::Command(line)) => (
                format!("the password that you typed in \"{line}\""),
                "Password from that command: ".to_owned(),
            ),
            None => (
                "the password that you gave it before the lab was reopened".to_owned(),
                "Password for this command: ".to_owned(),
            ),
        };
        (format!("This command needs {which}."), prompt)
    }

    fn reason_not_to_ask(&self, wanted: &[String]) -> Option<&'static str> {
        let task = (self.custom_lesson.as_ref()).map_or_else(String::new, saved::write);
        if wanted.is_empty() {
            Some(ONLY_A_MASK)
        } else if wanted.iter().all(|stand_in| task.contains(stand_in)) {
            Some(FROM_INSTRUCTOR)
        } else {
            self.asking.is_impossible.then_some(CANNOT_ASK)
        }
    }

    /// Runs `input` on a copy of the lab, and returns the forgotten passwords that it needs.
    fn needed_passwords(&self, at: LabTime, terminal: TerminalId, input: &Input) -> Vec<String> {
        let Some(session) = self.session(terminal).filter(|session| {
            session.has_forgotten_passwords()
                || input.line().is_some_and(has_stand_in)
                || self.world().has_forgotten_access_key()
        }) else {
            return Vec::new();
        };
        self.passwords.take_needed();
        session.note_passwords_in_use(&self.passwords);
        if let Some(line) = input.line() {
            self.note_misplaced_stand_ins(terminal, line);
        }

        let mut trial = self.clone();
        trial.attempts.clear();
        let (mut at, mut input) = (at, input.clone());
        let mut budget = if input.line().is_some() {
            TRIAL_BUDGET
        } else {
            0
        };
        let mut needed = self.passwords.take_needed();
        while needed.is_empty() {
            let prepared = Prepared {
                recorded: input.line().unwrap_or_default().to_owned(),
                ..Prepared::without_line(std::mem::replace(&mut input, Input::Tick))
            };
            let effects = trial.handle(at, terminal, prepared, Console::default());
            needed = self.passwords.take_needed();
            let Some(&Effect::WakeAt(due)) = effects.last() else {
                break;
            };
            let cost = match trial.awaited_job(terminal) {
                Some(_) => JOB_COST,
                None if due > trial.world().clock => TIMER_COST,
                None => BUSY_TURN_COST,
            };
            let Some(left) = budget.checked_sub(cost) else {
                break;
            };
            (at, budget) = (due, left);
        }
        needed
    }
}
