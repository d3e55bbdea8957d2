//! Checks goals and checkpoints after each command of an input that runs several.
//!
//! Everything that a learner can see waits for [`Progress::observe`] at the end of the input: coach
//! notes, scripted changes, and the news that a step is complete.

use std::collections::BTreeSet;

use dojo_base::{console::Console, event::ToolEvent};
use dojo_lesson::{Goal, Lesson, Step};

use super::{MatchableEvent, Progress, Scene};

/// What the current input's earlier commands did. It's empty between inputs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct EarlierCommands {
    /// The progress before the input, or `None` if no command has been checked yet.
    pub start: Option<Box<Progress>>,
    /// The events that goals have already been matched against.
    pub events: Vec<MatchableEvent>,
    /// The IDs of the steps that the commands completed.
    pub completed: Vec<String>,
    /// How many of the console's events are in `events`.
    reported: usize,
    /// How many bytes of the console's output are in `events`.
    printed: usize,
    /// How many of the console's events [`Self::has_evidence`] has looked at.
    scanned: usize,
    /// The names of the events and AWS operations in the lesson's goals and checkpoints.
    watched: BTreeSet<String>,
}

impl EarlierCommands {
    /// Takes all of an input's `events`, and returns what the earlier commands don't account for.
    pub(super) fn unseen(&self, events: &[ToolEvent]) -> Vec<MatchableEvent> {
        let convert = |event: &ToolEvent| match event {
            ToolEvent::Printed { text } => printed(text.get(self.printed..)?),
            event => Some(event.into()),
        };
        let events = events.iter().skip(self.reported);
        events.filter_map(convert).collect()
    }

    fn watches(&self, name: &str) -> bool {
        self.watched.contains(name)
    }

    /// Returns `true` if an event since the previous call is in a goal or may have changed a cluster.
    fn has_evidence(&mut self, events: &[ToolEvent]) -> bool {
        let start = std::mem::replace(&mut self.scanned, events.len());
        events.iter().skip(start).any(|event| match event {
            ToolEvent::Changed(..) | ToolEvent::ProgramEnded { .. } => true,
            ToolEvent::ServiceResponded { operation } => {
                self.watches(operation)
                    || self.watches(event.name())
                    || !["describe-", "get-", "list-"]
                        .iter()
                        .any(|verb| operation.starts_with(verb))
            }
            event => self.watches(event.name()),
        })
    }

    /// Returns the events and the complete lines of output since the previous call.
    fn read(&mut self, console: &Console) -> Vec<MatchableEvent> {
        let mut events = self.unseen(console.events());
        self.reported = console.events().len();
        if self.watches("printed") {
            let text = console.printed_since(self.printed);
            if let Some(end) = text.rfind('\n') {
                events.extend(printed(&text[..=end]));
                self.printed += end + 1;
            }
        }
        events
    }
}

fn printed(text: &str) -> Option<MatchableEvent> {
    let text = text.to_owned();
    (!text.is_empty()).then(|| (&ToolEvent::Printed { text }).into())
}

impl Progress {
    /// Checks the lesson's goals in the middle of an input. `console` has everything that the input
    /// has produced so far.
    pub(crate) fn observe_command(&mut self, lesson: &Lesson, scene: &Scene, console: &Console) {
        if self.earlier.start.is_none() {
            self.earlier.start = Some(Box::new(self.clone()));
            let goals = lesson.steps.iter().flat_map(Step::conditions);
            for pattern in goals.flat_map(Goal::event_patterns) {
                let operation = pattern.fields.iter().find(|(name, _)| name == "operation");
                let name = operation.map_or(&pattern.name, |(_, operation)| operation);
                self.earlier.watched.insert(name.clone());
            }
        }
        // Checking goals takes longer than running `echo` or `touch`, which adds up in a loop.
        let is_routine = scene
            .session
            .is_some_and(|session| session.is_at_shell() && session.is_in_loop());
        if !self.earlier.has_evidence(console.events()) && is_routine {
            return;
        }

        let mut events = self.earlier.read(console);
        events.extend(self.new_audit_events(scene));
        if self.earlier.watches("review-finding") || self.earlier.watches("review-warning") {
            events.extend(self.new_findings(lesson, scene));
        }
        let step_matches: Vec<_> = lesson
            .steps
            .iter()
            .filter(|step| !self.done().contains(&step.id))
            .map(|step| (step, self.new_matches(&step.goal, &events, scene)))
            .collect();
        self.update_checkpoints(lesson, &events, scene);
        // Later steps wait for the end of the input, unless this command matched one of their events.
        let mut is_reached = true;
        for (step, matches) in step_matches {
            let can_complete =
                (is_reached || !matches.is_empty()) && !self.waits_for_end_of_input(lesson, step);
            if self.update_step(step, matches, scene, can_complete) {
                self.complete(step);
                self.earlier.completed.push(step.id.clone());
            } else if !step.optional && !self.predates(step.since) {
                is_reached = false;
            }
        }
        self.earlier.events.append(&mut events);
    }

    /// Returns `true` if completing `step` would change the world under a running script, or would
    /// finish the lesson before the rest of the line could count against it.
    fn waits_for_end_of_input(&self, lesson: &Lesson, step: &Step) -> bool {
        let triggers_change = lesson
            .changes
            .iter()
            .any(|change| [change.after.as_ref(), change.until.as_ref()].contains(&Some(&step.id)));
        triggers_change || self.is_last_required(lesson, step) || lesson.ends_on_confirmation(step)
    }
}
