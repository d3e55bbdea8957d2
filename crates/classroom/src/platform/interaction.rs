//! The mistakes and drill outcomes that are reported to the LMS along with the score.

use dojo_lab::{
    course::{Counter, Lesson},
    lab::Lab,
};
use dojo_view::view;

use crate::results::Claim;

/// The maximum description length that a SCORM 2004 platform must accept, in characters. Longer
/// text is truncated.
const MAX_TEXT_CHARS: usize = 250;

const ELLIPSIS: &str = "...";

/// A mistake or a completed drill. Each is reported to the LMS once per enrollment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interaction {
    /// Either `mistake-` followed by a coach note's ID, or a drill ID such as `drill-easy-4711`.
    pub id: String,
    /// The takeaway from the mistake, or the problems that the drill contained.
    pub description: String,
    /// The text reported as the learner's response. For a drill, it summarizes the attempt. For a
    /// mistake, it repeats `description`, because SCORM 1.2 has no description field.
    pub response: String,
    /// `true` only for a drill that the learner completed without **Show me**.
    pub is_correct: bool,
}

impl Interaction {
    /// Lists the mistakes in the lab's current attempt. If the lesson is a completed drill, the
    /// list ends with the drill's outcome.
    pub fn from_lab(lab: &Lab) -> Vec<Self> {
        let Some(lesson) = lab.lesson() else {
            return Vec::new();
        };

        let mut interactions = Vec::new();
        for note in &lesson.coach {
            if let Some(takeaway) = &note.takeaway
                && lab.tally().get(Counter::Note(&note.id)) > 0
            {
                interactions.push(Self::mistake(&note.id, takeaway));
            }
        }
        if lab.is_complete() && !lesson.findings.is_empty() {
            interactions.push(Self::drill(lesson, lab));
        }
        interactions
    }

    fn mistake(note_id: &str, takeaway: &str) -> Self {
        let description = truncate(takeaway);
        Self {
            id: format!("mistake-{note_id}"),
            response: description.clone(),
            description,
            is_correct: false,
        }
    }

    fn drill(lesson: &Lesson, lab: &Lab) -> Self {
        let claim = Claim::new(lesson, &lab.outcome());
        let findings: Vec<_> = lesson
            .findings
            .iter()
            .map(|finding| view::plain_sentence(finding))
            .collect();
        Self {
            id: lesson.id.clone(),
            description: truncate(&findings.join(" ")),
            response: format!("{}: {}", claim.status(), claim.stats()),
            is_correct: claim.shown.is_empty(),
        }
    }

    /// Returns the key used to track whether this interaction has been sent. A drill completed
    /// without **Show me** gets a different key, so a later unassisted attempt is also reported.
    pub fn key(&self) -> String {
        if self.is_correct {
            format!("{} alone", self.id)
        } else {
            self.id.clone()
        }
    }
}

fn truncate(text: &str) -> String {
    if text.chars().count() <= MAX_TEXT_CHARS {
        return text.to_owned();
    }
    let prefix: String = text.chars().take(MAX_TEXT_CHARS - ELLIPSIS.len()).collect();
    prefix + ELLIPSIS
}
