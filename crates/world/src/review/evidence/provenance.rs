//! Where the evidence about a real cluster came from.

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use crate::Import;

/// The files that describe a real cluster.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Provenance {
    /// The ID of the cluster's AWS account, if a file shows it.
    pub account: Option<String>,
    /// The files that were used, in order of name.
    pub files: Vec<InputFile>,
}

/// One file that an import used.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct InputFile {
    /// The file's name.
    pub name: String,
    /// The SHA-256 checksum of its bytes, in hexadecimal.
    pub checksum: String,
    /// When its commands ran, if it has any and that's known.
    pub saved: Option<LabTime>,
    /// What the collection script skipped or couldn't read. This text marks code with backticks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
}

impl Provenance {
    /// Returns when the oldest and the newest file were saved.
    pub fn period(&self) -> Option<(LabTime, LabTime)> {
        let times = self.files.iter().filter_map(|file| file.saved);
        times.clone().min().zip(times.max())
    }
}

impl Import {
    /// Returns `None` if version 0.2.0 made the copy.
    pub fn provenance(&self) -> Option<&Provenance> {
        Some(&self.record()?.shown.provenance)
    }
}
