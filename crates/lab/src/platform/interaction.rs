//! What a platform is told besides the score: the mistakes that were made, and how a drill has ended.

use crate::{course::Counter, lab::Lab, results::Claim, view};

/// Characters of a text. SCORM 2004 promises room for so many.
const TEXT_MAX: usize = 250;

/// A mistake or a drill. Each is told once in an enrolment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interaction {
    /// `mistake-` and the id of the coach's note, or the id of the drill with its number.
    pub id: String,
    /// What the mistake teaches, or what was wrong in the drill.
    pub description: String,
    /// What the learner did. SCORM 1.2 has no description, so for a mistake it is that again.
    pub response: String,
    /// The drill was repaired without `Show me`.
    pub is_right: bool,
}

impl Interaction {
    /// Returns those of the present attempt in a lab.
    pub fn of(lab: &Lab) -> Vec<Self> {
        let Some(lesson) = lab.lesson() else {
            return Vec::new();
        };
        let made = lesson
            .coach
            .iter()
            .filter(|note| lab.tally().of(Counter::Note(&note.id)) > 0);
        let mistakes = made.filter_map(|note| {
            let teaches = short(note.teaches.as_ref()?);
            Some(Self {
                id: format!("mistake-{}", note.id),
                description: teaches.clone(),
                response: teaches,
                is_right: false,
            })
        });
        let drill = (lab.is_complete() && !lesson.findings.is_empty()).then(|| {
            let claim = Claim::of(lesson, &lab.outcome());
            let findings: Vec<_> = lesson
                .findings
                .iter()
                .map(|said| view::plain_sentence(said))
                .collect();
            let (response, is_right) = (
                format!("{}: {}", claim.words(), claim.counts()),
                claim.shown.is_empty(),
            );
            Self {
                id: lesson.id.clone(),
                description: short(&findings.join(" ")),
                response,
                is_right,
            }
        });
        mistakes.chain(drill).collect()
    }

    /// Returns the name under which it counts as told. A drill that was shown can still be repaired alone.
    pub fn name(&self) -> String {
        if self.is_right {
            format!("{} alone", self.id)
        } else {
            self.id.clone()
        }
    }
}

fn short(text: &str) -> String {
    match text.chars().count() > TEXT_MAX {
        true => text.chars().take(TEXT_MAX - 3).collect::<String>() + "...",
        false => text.to_owned(),
    }
}
