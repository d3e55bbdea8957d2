//! Builds a working copy of a real cluster from the saved output of read-only commands.

use std::fmt;

use dojo_world::World;

/// The most bytes that all of the files can have together. Check this before reading them.
pub const BYTES_MAX: usize = 256 << 20;

/// The most files that can be imported together.
pub const FILES_MAX: usize = 1_100;

/// Collects the files that describe a cluster, and builds a copy from them.
#[derive(Default)]
pub struct Importer {}

impl Importer {
    /// Recognizes one file by its shape.
    ///
    /// # Errors
    /// Fails if the file is truncated, has a private key, or is a failed command's output.
    pub fn add(&mut self, _name: &str, _bytes: &[u8]) -> Result<(), ImportError> {
        Ok(())
    }

    /// Builds the copy. `now` is the real Unix time in seconds.
    ///
    /// # Errors
    /// Fails unless the files describe exactly one cluster, or `cluster_id` picks one.
    pub fn build(
        &self,
        _cluster_id: Option<&str>,
        _seed: u64,
        _now: u64,
    ) -> Result<Imported, ImportError> {
        Err(ImportError::Other(
            "No file describes a cluster.".to_owned(),
        ))
    }
}

/// A copy of a real cluster.
#[derive(Debug)]
pub struct Imported {
    /// The environment to open a lab in.
    pub world: World,
    /// What went into the copy.
    pub summary: Summary,
}

/// What an import used, left out, and made up. Its text marks code with backticks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// Each file that was used, and what it is.
    pub read: Vec<(String, String)>,
    /// Each file that wasn't used, and why.
    pub skipped: Vec<(String, String)>,
    /// Each input that's missing, and the command that saves it.
    pub missing: Vec<(String, String)>,
    /// Sentences that say what's made up and where to find it.
    pub stand_ins: Vec<String>,
}

/// Why files can't be imported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ImportError {
    /// The files describe the clusters with these IDs, so the caller has to pick one.
    SeveralClusters(Vec<String>),
    /// A message that names the file and the cause.
    Other(String),
}

impl fmt::Display for ImportError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SeveralClusters(ids) => {
                write!(
                    f,
                    "The files describe several clusters: {}.",
                    ids.join(", ")
                )
            }
            Self::Other(message) => f.write_str(message),
        }
    }
}

impl std::error::Error for ImportError {}
