//! Runs a terminal's program without waiting for real time to pass.

use dojo_base::{clock::LabTime, console::Effect};

use super::{Input, Lab, TerminalId};

/// Stands in for a front end's timer by answering each [`Effect::WakeAt`] with a tick.
///
/// The driver doesn't borrow the lab, so the caller can inspect, save, or replace it between steps.
#[derive(Debug)]
pub struct Driver {
    terminal: TerminalId,
    next: Option<Step>,
    busy_turns_left: Option<usize>,
}

#[derive(Debug)]
enum Step {
    Apply(LabTime, Input),
    Report(Vec<Effect>),
}

impl Driver {
    /// Creates a driver whose first step applies `input` at time `at`.
    pub fn new(at: LabTime, terminal: TerminalId, input: Input) -> Self {
        Self {
            terminal,
            next: Some(Step::Apply(at, input)),
            busy_turns_left: None,
        }
    }

    /// Creates a driver whose first step enters `line` at the lab's current time.
    pub fn line(lab: &Lab, terminal: TerminalId, line: &str) -> Self {
        Self::new(lab.world().clock, terminal, Input::Line(line.to_owned()))
    }

    /// Creates a driver whose first step returns `effects`, which the lab has already produced.
    pub fn after(terminal: TerminalId, effects: Vec<Effect>) -> Self {
        Self {
            terminal,
            next: Some(Step::Report(effects)),
            busy_turns_left: None,
        }
    }

    /// Presses Ctrl-C once a program such as `yes` has taken `turns` turns without waiting for the
    /// clock. Cryptographic jobs don't count, or key generation would look like an endless loop.
    #[must_use]
    pub fn interrupt_after(mut self, turns: usize) -> Self {
        self.busy_turns_left = Some(turns);
        self
    }

    /// Applies the next input and returns its effects. Returns `None` if the program has ended or
    /// needs something other than a tick, which the caller can [send](Self::send).
    pub fn step(&mut self, lab: &mut Lab) -> Option<Vec<Effect>> {
        let effects = match self.next.take()? {
            Step::Apply(at, input) => lab.apply(at, self.terminal, input),
            Step::Report(effects) => effects,
        };
        if let Some(&Effect::WakeAt(due)) = effects.last() {
            if let Some(turns) = &mut self.busy_turns_left
                && due <= lab.world().clock
                && lab.awaited_job(self.terminal).is_none()
            {
                *turns = turns.saturating_sub(1);
            }
            let input = match self.busy_turns_left {
                Some(0) => Input::Interrupt,
                _ => Input::Tick,
            };
            self.send(due, input);
        }
        Some(effects)
    }

    /// Makes the next step apply `input` at time `at`, replacing any tick.
    pub fn send(&mut self, at: LabTime, input: Input) {
        self.next = Some(Step::Apply(at, input));
    }

    /// Returns the time of the next input, if there is one.
    pub fn due(&self) -> Option<LabTime> {
        match self.next {
            Some(Step::Apply(at, _)) => Some(at),
            _ => None,
        }
    }

    /// Runs the remaining steps and returns their effects, without the wake-ups that it answered.
    pub fn finish(mut self, lab: &mut Lab) -> Vec<Effect> {
        std::iter::from_fn(|| self.step(lab))
            .flatten()
            .filter(|effect| !matches!(effect, Effect::WakeAt(_)))
            .collect()
    }
}
