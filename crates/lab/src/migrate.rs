//! Brings labs, attempts, and custom lessons from earlier releases up to date.

use std::{mem, rc::Rc};

use dojo_base::{
    saved,
    text::{MASK, has_mask},
};
use dojo_lesson::{EventPattern, Lesson};

use crate::{FIRST_TERMINAL, Input, Lab, Start, state::State};

/// The lessons whose attempts at revision 1 didn't record it.
const UNRECORDED_REVISION_1: [&str; 5] = [
    "back-up-and-restore",
    "install-and-configure",
    "install-and-configure-windows",
    "second-admin-and-hsm",
    "tear-down",
];

/// The lowest revision of a built-in scenario whose exam is graded on the final state. An earlier
/// exam earned a point for each step.
pub(crate) const FIRST_FINAL_STATE_SCENARIO: u32 = 2;

/// Returns the revision to replay an attempt at. Releases up to 0.1.2 didn't always record one.
pub(crate) fn replayed_revision(start: &Start, recorded: Option<u32>) -> u32 {
    let id = start.lesson.as_deref().unwrap_or_default();
    let lowest = u32::from(UNRECORDED_REVISION_1.contains(&id));
    recorded.unwrap_or(0).max(lowest)
}

/// Lets a custom lesson that uses `since` without declaring a revision keep everything in it.
pub(crate) fn declare_revision(lesson: &mut Lesson) {
    lesson.revision = lesson.revision.max(lesson.highest_since());
}

/// Converts matched events that were saved by index. An index is dropped if its meaning is unknown.
pub(crate) fn match_events_by_content(state: &mut State, lesson: Option<&Lesson>) {
    let Some((progress, lesson)) = state.progress.as_mut().zip(lesson) else {
        return;
    };
    let digest = mem::take(&mut progress.indexed_digest);
    for (id, indexes) in mem::take(&mut progress.matched_indexes) {
        let patterns = indexed_patterns(lesson, &digest, &id).unwrap_or_default();
        for &pattern in indexes.iter().filter_map(|index| patterns.get(*index)) {
            let matched = progress.matched_events.entry(id.clone()).or_default();
            matched.push(pattern.clone());
        }
    }
}

/// Returns the patterns that the step or checkpoint `id` had when the goals digest was `digest`.
fn indexed_patterns<'a>(
    lesson: &'a Lesson,
    digest: &str,
    id: &str,
) -> Option<Vec<&'a EventPattern>> {
    if digest != lesson.goals_digest {
        let events = lesson.indexed_events.as_ref()?;
        events.digests.iter().find(|it| *it == digest)?;
        return Some(events.goals.get(id)?.iter().collect());
    }
    let mut checkpoints = lesson.steps.iter().flat_map(|step| &step.checkpoints);
    let goal = match lesson.step(id) {
        Some(step) => &step.goal,
        None => &checkpoints.find(|it| it.id == id)?.goal,
    };
    Some(goal.event_patterns())
}

/// Works out how a finished surprise ended, which releases up to 0.1.2 didn't save.
pub(crate) fn record_missing_ending(lab: &mut Lab) {
    lab.record_ending();
}

impl Lab {
    /// Presses Ctrl-C wherever a line is holding up the lesson, and asks for the work to be checked.
    /// Replay does this for an earlier release, which completed a lesson in the middle of a line.
    pub fn stop_running_lines(&mut self) {
        let now = self.world().clock;
        for id in self.terminals().collect::<Vec<_>>() {
            if !self.is_complete() && self.unfinished_terminal(id) == Some(id) {
                self.apply(now, id, Input::Interrupt);
                self.apply(now, FIRST_TERMINAL, Input::Check);
            }
        }
    }

    /// Returns a warning if this lab's files or shell state may have been damaged by an earlier
    /// release, which masked anything that looked like a password when saving. Only the first call
    /// can return the warning.
    pub fn take_mask_notice(&mut self) -> Option<String> {
        for snapshot in self.history.snapshots_mut() {
            if !snapshot.state.world.whole {
                Rc::make_mut(&mut snapshot.state).world.whole = true;
            }
        }
        let world = &mut self.state.world;
        if world.whole {
            return None;
        }
        world.whole = true;

        let mut paths = world.instance.files.masked_paths();
        paths.extend(world.laptop.files.masked_paths());
        let files = paths.join(", ");

        let mut advice = String::new();
        if !files.is_empty() {
            advice += &format!(" Check these files and restore any missing text: {files}.");
        }
        if has_mask(saved::write(&self.state.sessions).as_bytes()) {
            advice += " Check your shell variables and history, and press Ctrl-C to cancel any \
                       unfinished command.";
        }
        if advice.is_empty() {
            return None;
        }

        Some(format!(
            "This lab was saved by an earlier version of HSM Dojo, which replaced anything that \
             looked like a password with {MASK}.{advice}"
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        course::{self, Exercise},
        save::SavedLab,
    };

    /// Opens `lesson` from a save in which the `look` step matched the event at index 0.
    fn matched_after_opening(lesson: &Lesson, digest: &str) -> Vec<String> {
        let start = Start::lesson(Exercise::find(&lesson.id).unwrap(), 1).unwrap();
        let lesson = Some(Rc::new(lesson.clone()));
        let indexed = format!(r#""happened":{{"look":[0,99]}},"goals":"{digest}""#);
        let text = Lab::new(start, lesson.clone()).save();
        let text = text.replace(r#""happened":{},"goals":"""#, &indexed);
        let converted = SavedLab::read(&text).unwrap().open(lesson.clone()).save();
        let lab = SavedLab::read(&converted).unwrap().open(lesson);
        let matched = lab.progress().unwrap().matched_events.values().flatten();
        matched.map(|pattern| pattern.name.clone()).collect()
    }

    #[test]
    fn an_index_means_what_it_meant_when_it_was_saved() {
        let mut lesson = course::built_in("first-key").unwrap();
        for digest in ["afb4fff6", "23054b19"] {
            assert_eq!(matched_after_opening(&lesson, digest), ["keys-listed"]);
        }
        assert!(matched_after_opening(&lesson, "00000000").is_empty());

        lesson.goals_digest = "edited".to_owned();
        for step in &mut lesson.steps {
            step.goal = dojo_lesson::Goal::AnyOf(Vec::new());
        }
        assert_eq!(matched_after_opening(&lesson, "23054b19"), ["keys-listed"]);
    }
}
