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
        let reason = reason.trim().to_owned();
        match reason.chars().count() {
            0 => Err("Enter a reason for the override.".to_owned()),
            1..=REASON_CHARS_MAX => Ok(Self { points, reason }),
            _ => Err(format!(
                "The reason can't be longer than {REASON_CHARS_MAX} characters."
            )),
        }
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
            reason: self.reason,
        }
    }
}
