//! What a lesson says in a terminal: the current step, reached steps, hints and the coach's notes.
//!
//! It reads the lab and remembers only what was said already.

use std::collections::BTreeSet;

use dojo_lab::{
    course::{Document, Hint, HintLadder, Hints, Lesson, Step, StepState},
    lab::{Lab, PromptKind, TerminalId},
    view,
};

use crate::terminal::prose;

/// Remembers what was said.
#[derive(Debug, Default)]
pub(crate) struct Coach {
    /// Ids of the steps that were reached at the last update.
    reached: BTreeSet<String>,
    /// Id of the step that was shown last.
    shown: Option<String>,
    /// Hints shown for that step.
    hints: HintLadder,
    /// The lesson was complete at the last update.
    complete: bool,
    /// What was said last about what is missing of the current step.
    missing: Vec<String>,
}

impl Coach {
    /// Returns the lines for a terminal that opens: the lesson and its current step.
    pub fn opening(&mut self, lab: &Lab, at: TerminalId, width: usize) -> Vec<String> {
        if lab.lesson().is_none() {
            return Vec::new();
        }
        let mut lines = sheet(lab, at, width);
        lines.push(String::new());
        lines.extend(prose::wrap(COLON_COMMANDS, "", width));
        self.catch_up(lab);
        lines.push(String::new());
        lines.extend(self.next_step(lab, at, width));
        lines
    }

    /// Returns the lines to say before the next prompt, below everything that an input has printed: what was reached,
    /// and the step to do next where that has changed. Whatever else is to be said about the present step has its place
    /// at the end.
    pub fn after_input(&mut self, lab: &Lab, at: TerminalId, width: usize) -> Vec<String> {
        let Some(lesson) = lab.lesson() else {
            return Vec::new();
        };
        let now = reached(lab);
        let new = lesson
            .steps
            .iter()
            .filter(|step| now.contains(&step.id) && !self.reached.contains(&step.id));
        let mut lines: Vec<String> = new.flat_map(|step| done(lab, step, at, width)).collect();
        let was_complete = self.complete;
        self.catch_up(lab);
        if self.complete && !was_complete {
            lines.extend(finish(lab, lesson, width));
        }
        if lab
            .current_step()
            .is_some_and(|step| self.shown.as_ref() != Some(&step.id))
        {
            lines.push(String::new());
            lines.extend(self.next_step(lab, at, width));
        }
        // In the middle of a question everything is still open.
        if lab
            .prompt(at)
            .is_some_and(|prompt| prompt.kind == PromptKind::Command)
        {
            let missing = missing(lab, at, width, false);
            if missing != self.missing {
                lines.extend(missing.iter().cloned());
                self.missing = missing;
            }
        }
        lines
    }

    /// Takes over the progress of the lab without saying anything: an undo reaches nothing new.
    pub fn catch_up(&mut self, lab: &Lab) {
        self.reached = reached(lab);
        self.complete = lab.is_complete();
    }

    /// Returns the next hint for the current step; the last hint again if all are shown.
    pub fn hint(&mut self, lab: &Lab, at: TerminalId, width: usize) -> Vec<String> {
        if lab.current_step().is_none() {
            return vec![no_step(lab)];
        }
        let hints = lab.hints(at);
        match self.hints.climb(&hints) {
            Some(Hint::Situation(situation)) => titled(
                view::SITUATION.to_owned(),
                &lab.filled(&situation.text, at),
                width,
            ),
            Some(Hint::Step { .. }) | None => self.last_hint(lab, at, &hints, width),
        }
    }

    fn last_hint(&self, lab: &Lab, at: TerminalId, hints: &Hints, width: usize) -> Vec<String> {
        let shown = self.hints.shown(hints);
        match shown.last() {
            Some(hint) => titled(
                format!("Hint {} of {}", shown.len(), hints.total()),
                &lab.filled(hint, at),
                width,
            ),
            None => vec!["This step doesn't have any hints.".to_owned()],
        }
    }

    /// Returns the current step in full, and begins with its hints.
    fn next_step(&mut self, lab: &Lab, at: TerminalId, width: usize) -> Vec<String> {
        self.shown = lab.current_step().map(|step| step.id.clone());
        self.hints = HintLadder::default();
        step(lab, at, width)
    }
}

/// What a lesson says about the commands for the simulator when it opens.
const COLON_COMMANDS: &str = "Simulator commands start with a colon and work at any command prompt. Use :connect to \
    connect to the client instance, :hint to get a hint, :step to see the current step again, and :done to check your \
    work. Use :terminal to switch between two terminals and :sheet to see this introduction again. Run :help for the \
    full list.";

/// Says that a step is done, with its text if the learner has not seen that.
fn done(lab: &Lab, step: &Step, at: TerminalId, width: usize) -> Vec<String> {
    let mut lines = vec![format!("Done: {}", step.title)];
    if lab
        .steps_done_ahead()
        .iter()
        .any(|ahead| ahead.id == step.id)
    {
        lines.extend(titled(
            view::AHEAD.to_owned(),
            &lab.filled(&step.text, at),
            width,
        ));
    }
    lines
}

/// Returns the current step in full.
pub(crate) fn step(lab: &Lab, at: TerminalId, width: usize) -> Vec<String> {
    let (Some(step), Some(position)) = (lab.current_step(), view::step_position(lab)) else {
        return vec![no_step(lab)];
    };
    let mut lines = vec![format!("{position}: {}{}", step.title, optional(step))];
    if let Some(why) = &step.irreversible {
        lines.extend(prose::wrap(why, "! ", width));
        lines.push(String::new());
    }
    lines.extend(prose::lines(&lab.step_text(step, at), width));
    if step.by_word {
        lines.push("Run :done when you're finished.".to_owned());
    }
    lines
}

/// Returns why the current step is not reached; nothing before it was tried, unless the learner `asks`.
pub(crate) fn missing(lab: &Lab, at: TerminalId, width: usize, asks: bool) -> Vec<String> {
    if asks && lab.current_step().is_none() {
        return vec![no_step(lab)];
    }
    let sentences = lab.missing(at, asks);
    let items = sentences
        .iter()
        .flat_map(|said| prose::wrap(&prose::plain(said), "- ", width));
    let items: Vec<_> = items.collect();
    let head = (!items.is_empty()).then(|| view::MISSING.to_owned());
    head.into_iter().chain(items).collect()
}

/// Returns the introduction of a lesson, which is the handover sheet of a drill.
pub(crate) fn sheet(lab: &Lab, at: TerminalId, width: usize) -> Vec<String> {
    let Some(lesson) = lab.lesson() else {
        return vec![no_step(lab)];
    };
    let mut lines = vec![lesson.title.clone(), String::new()];
    lines.extend(prose::lines(&lab.filled(&lesson.text, at), width));
    lines
}

fn titled(title: String, text: &Document, width: usize) -> Vec<String> {
    let mut lines = vec![title];
    lines.extend(prose::lines(text, width));
    lines
}

fn optional(step: &Step) -> &'static str {
    if step.optional { " (optional)" } else { "" }
}

/// Returns the end of a lesson: the next lesson, what was wrong in a drill, and the summary.
fn finish(lab: &Lab, lesson: &Lesson, width: usize) -> Vec<String> {
    let mut lines = vec![format!("Lesson complete: {}", lesson.title)];
    lines.extend(
        lesson
            .next
            .as_ref()
            .map(|next| format!("Next lesson: hsm-dojo --lesson {next}")),
    );
    if !lesson.findings.is_empty() {
        lines.push(format!("{}:", view::FINDINGS));
        lines.extend(
            lesson
                .findings
                .iter()
                .flat_map(|said| prose::wrap(&prose::plain(said), "- ", width)),
        );
    }
    lines.extend(summary(lab, width));
    lines
}

/// Returns what the attempt took, and what its mistakes teach.
fn summary(lab: &Lab, width: usize) -> Vec<String> {
    let Some(summary) = view::summary(lab) else {
        return Vec::new();
    };
    let facts: Vec<String> = summary
        .facts
        .iter()
        .map(|(name, value)| format!("{name}: {value}."))
        .collect();
    let mut lines = prose::wrap(&facts.join(" "), "", width);
    lines.extend(
        summary
            .lessons()
            .flat_map(|lesson| prose::wrap(&lesson, "- ", width)),
    );
    lines
}

/// Lists the steps with their states.
pub(crate) fn steps(lab: &Lab) -> Vec<String> {
    let line = |(step, state): (&Step, StepState)| {
        format!("{:>7}  {}{}", state.word(), step.title, optional(step))
    };
    match lab.lesson() {
        Some(_) => lab.steps().into_iter().map(line).collect(),
        None => vec![no_step(lab)],
    }
}

/// Returns the lines of a coach's note.
pub(crate) fn note(lab: &Lab, at: TerminalId, id: &str, width: usize) -> Vec<String> {
    let Some(note) = lab.lesson().and_then(|lesson| lesson.note(id)) else {
        return Vec::new();
    };
    let mut lines = prose::lines(&lab.filled(&note.text, at), width);
    if lab.is_dead_end(at) {
        lines.push(
            "At a command prompt, run :undo to undo your last command or :reset to start over."
                .to_owned(),
        );
    }
    lines
}

fn reached(lab: &Lab) -> BTreeSet<String> {
    let done = lab
        .steps()
        .into_iter()
        .filter(|(_, state)| *state == StepState::Done);
    done.map(|(step, _)| step.id.clone()).collect()
}

/// Says why there is no current step.
fn no_step(lab: &Lab) -> String {
    let words = match lab.lesson() {
        Some(_) => "You've completed every step in this lesson.",
        None => {
            "You're in the sandbox, which has no steps. To see the available lessons, exit and run 'hsm-dojo \
            --list'."
        }
    };
    words.to_owned()
}
