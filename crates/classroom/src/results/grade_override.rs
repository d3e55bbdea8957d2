//! An instructor's replacement for a computed grade.

use serde::{Deserialize, Serialize};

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
