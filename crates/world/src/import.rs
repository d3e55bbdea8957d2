//! The record that marks a [`World`](crate::World) as a copy of a real cluster.

use dojo_base::clock::LabTime;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use serde::{Deserialize, Serialize};

/// Every user's made-up password in a copy of a real cluster.
pub const COPY_PASSWORD: &str = "DojoCopy1";

/// What the files that a real cluster was copied from do and don't show.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Import {
    /// When the files were imported.
    pub at: LabTime,
    /// The basis for each review check. A check that isn't listed is skipped.
    pub checks: Vec<Basis>,
}

/// What one review check has to go on in a copy of a real cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Basis {
    /// The check that this describes.
    pub check: ReviewCheck,
    /// The names of the files that the check's data came from.
    pub evidence: Vec<String>,
    /// The most urgent result that the files can't support, if any. It's reported as skipped, and so
    /// is every less urgent result. `MustFix` means that the check would only examine stand-ins.
    pub doubts: Option<ReviewStatus>,
    /// What the files don't show, as the title for a skipped finding.
    pub gap: String,
    /// How to make the check by hand, or which file to add.
    pub advice: String,
}
