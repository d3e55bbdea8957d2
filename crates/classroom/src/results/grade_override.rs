//! An instructor's replacement for a computed grade.

use dojo_base::{bytes::to_hex, saved};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::{AttemptEntry, ResultFile};

const REASON_CHARS_MAX: usize = 500;

/// The points that an instructor gave a result, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GradeOverride {
    /// The points that count instead of the computed ones.
    pub points: usize,
    /// Any part of a point beyond those, from an override that was entered as a percentage.
    #[serde(skip)]
    pub hundredths: usize,
    /// The instructor's explanation, which is exported with the grade.
    pub reason: String,
}

impl GradeOverride {
    /// Validates what the instructor typed for an exercise that's worth `total` points.
    ///
    /// # Errors
    /// Returns a message for the instructor about the first invalid field.
    pub fn parse(points: &str, reason: &str, total: usize) -> Result<Self, String> {
        let points = points
            .trim()
            .parse()
            .ok()
            .filter(|points| *points <= total)
            .ok_or_else(|| format!("Enter a whole number of points from 0 to {total}."))?;
        let reason = parse_reason(reason)?;
        Ok(Self {
            points,
            hundredths: 0,
            reason,
        })
    }

    /// Formats the points, as in `9` or `9.9`.
    pub fn points_text(&self) -> String {
        let text = format!("{}.{:02}", self.points, self.hundredths);
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    }

    /// Returns the points as a percentage of `total`, rounded down.
    pub(super) fn percent_of(&self, total: usize) -> Option<usize> {
        let hundredths = self
            .points
            .saturating_mul(100)
            .saturating_add(self.hundredths);
        Some(hundredths.checked_div(total)?.min(100))
    }

    /// Converts a percentage to the same score out of `total`.
    pub(super) fn out_of(&self, total: usize) -> Self {
        let hundredths = self.points.min(100).saturating_mul(total);
        Self {
            points: hundredths / 100,
            hundredths: hundredths % 100,
            reason: self.reason.clone(),
        }
    }
}

/// Validates the reason that the instructor typed for an override or an excuse.
///
/// # Errors
/// Returns a message for the instructor if it's blank or too long.
pub fn parse_reason(text: &str) -> Result<String, String> {
    match text.trim().chars().count() {
        0 => Err("Enter a reason.".to_owned()),
        1..=REASON_CHARS_MAX => Ok(text.trim().to_owned()),
        _ => Err(format!(
            "The reason can't be longer than {REASON_CHARS_MAX} characters."
        )),
    }
}

/// The saved form of a [`GradeOverride`], which keeps its percentage if a ticket's total changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredOverride {
    points: usize,
    reason: String,
    /// What the ticket was worth. Records without this date from when it was worth one point.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    out_of: Option<usize>,
    /// Whether this can't stand in for a missed exam. In older records, it did.
    #[serde(default)]
    pub(super) is_only_for_attempt: bool,
}

impl StoredOverride {
    /// Returns the ID to store an override of `attempt` under, which doesn't contain the learner's
    /// name. It stays the same if they continue the attempt or change their name's case.
    pub fn id(result: &ResultFile, attempt: Option<&AttemptEntry>) -> String {
        let attempt = attempt.map(|it| (it.start.seed, it.start.exam, it.number));
        let identity = (result.name.to_lowercase(), &result.exercise, attempt);
        to_hex(&Sha256::digest(saved::write(&identity))[..16])
    }

    /// Prepares to save `grade` for a [checked](super::check) result.
    pub fn new(grade: &GradeOverride, result: &ResultFile) -> Self {
        Self {
            points: grade.points,
            reason: grade.reason.clone(),
            out_of: result.ticket_points,
            is_only_for_attempt: true,
        }
    }

    /// Converts the override to a [checked](super::check) result's total, rounding up.
    pub fn for_result(self, result: &ResultFile) -> GradeOverride {
        let out_of = self.out_of.unwrap_or(1).max(1);
        let scale = |total| {
            self.points
                .saturating_mul(total)
                .div_ceil(out_of)
                .min(total)
        };
        GradeOverride {
            points: result.ticket_points.map_or(self.points, scale),
            hundredths: 0,
            reason: self.reason,
        }
    }
}
