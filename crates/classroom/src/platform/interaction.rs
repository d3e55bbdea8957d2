//! The mistakes, answers, and outcomes that are reported to the LMS along with the score.

use dojo_lab::{
    Lab,
    course::{Achievement, Counter},
};
use dojo_lesson::{Lesson, Question, QuestionKind};
use dojo_view::quiz;
use serde::{Deserialize, Serialize};

use crate::results::Claim;

/// The maximum description length that a SCORM 2004 platform must accept, in characters. Longer
/// text is truncated.
const MAX_TEXT_CHARS: usize = 250;

const ELLIPSIS: &str = "...";

const QUESTION_PREFIX: &str = "question-";

/// A mistake, an answer, or a completed drill or unaided version. Each is reported to the LMS once
/// per enrollment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interaction {
    /// `mistake-NOTE`, `question-LESSON-QUESTION`, or the ID of a drill or an unaided version.
    pub id: String,
    /// The mistake's takeaway, the question, the drill's problems, or the unaided version's title.
    pub description: String,
    /// The text reported as the learner's response. For a drill, it summarizes the attempt. For a
    /// mistake, it repeats `description`, because SCORM 1.2 has no description field.
    pub response: String,
    /// `true` for a right answer, a drill completed without **Show me**, or an Unaided attempt.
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
        let claim = Claim::of_lab(lesson, lab);
        let findings: Vec<_> = lesson
            .findings
            .iter()
            .map(|finding| dojo_lesson::plain_sentence(finding))
            .collect();
        Self {
            id: lesson.id.clone(),
            description: truncate(&findings.join(" ")),
            response: format!("{}: {}", claim.status(), claim.stats()),
            is_correct: claim.shown.is_empty(),
        }
    }

    pub(super) fn unaided(lesson: &Lesson, lab: &Lab, achievement: Achievement) -> Self {
        let claim = Claim::of_lab(lesson, lab);
        Self {
            id: lesson.id.clone(),
            description: truncate(&lesson.title),
            response: format!("{}: {}", achievement.label(), claim.stats()),
            is_correct: achievement == Achievement::Unaided,
        }
    }

    /// Returns `None` if `answer` isn't in the form that the question asks for.
    pub(super) fn answer(lesson_id: &str, question: &Question, answer: &str) -> Option<Self> {
        let answer = answer.trim();
        let response = match &question.kind {
            // The options are shuffled for each learner, so a number would mean nothing.
            QuestionKind::MultipleChoice(options) => {
                let index = answer.parse::<usize>().ok()?.checked_sub(1)?;
                dojo_lesson::plain_sentence(&options.get(index)?.text)
            }
            QuestionKind::ShortAnswer { .. } => answer.to_owned(),
        };
        Some(Self {
            id: format!("{QUESTION_PREFIX}{lesson_id}-{}", question.id),
            description: truncate(&dojo_lesson::plain_sentence(&question.text)),
            response: truncate(&response),
            is_correct: quiz::check(question, answer)?.correct,
        })
    }

    /// Returns the key used to track whether this interaction has been sent. An attempt without
    /// help gets a different key, so it's reported even after an assisted one. A question has only
    /// one key, because only its first answer counts.
    pub fn key(&self) -> String {
        if self.is_correct && !self.id.starts_with(QUESTION_PREFIX) {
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
