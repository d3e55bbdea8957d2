//! How much help a learner had in finishing a lesson.

use dojo_lesson::{Goal, Lesson, Step};
use serde::{Deserialize, Serialize};

use super::{Counter, Tally};

/// What a finished attempt shows about the learner, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Achievement {
    /// **Show me** worked on at least one required step.
    Watched,
    /// The learner entered the commands, with instructions or other help.
    Completed,
    /// The learner finished the lesson's unaided version without a hint or an undo.
    Unaided,
}

impl Achievement {
    /// Returns what an attempt with this tally earns when it's finished.
    pub fn of(lesson: &Lesson, tally: &Tally) -> Self {
        let was_demonstrated = lesson.steps.iter().any(|step| {
            !step.optional && !only_connects(step) && tally.get(Counter::ShowMeLines(&step.id)) > 0
        });
        let had_help = tally.get(Counter::Hints) > 0 || tally.get(Counter::Undone) > 0;
        if was_demonstrated {
            Self::Watched
        } else if lesson.unaided && !had_help {
            Self::Unaided
        } else {
            Self::Completed
        }
    }

    /// Returns the name in JSON and CSV output. Scripts depend on these, so don't change them.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Watched => "watched",
            Self::Completed => "completed",
            Self::Unaided => "unaided",
        }
    }

    /// Returns the word that learners see.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Watched => "Watched",
            Self::Completed => "Completed",
            Self::Unaided => "Unaided",
        }
    }
}

/// Returns `true` for a step that the **Connect** shortcut would complete anyway.
fn only_connects(step: &Step) -> bool {
    let Goal::WithMessage(goal, _) = &step.goal else {
        return false;
    };
    matches!(&**goal, Goal::Event(event) if event.name == "connected")
}
