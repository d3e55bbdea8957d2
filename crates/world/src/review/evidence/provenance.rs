//! Where the evidence about a real cluster came from.

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use crate::{Import, World};

/// The files that describe a real cluster.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Provenance {
    /// The ID of the cluster's AWS account, if a file shows it.
    pub account: Option<String>,
    /// The files that were used, in order of name.
    pub files: Vec<InputFile>,
    /// The names of the script's files that were too old to use.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub set_aside: Vec<String>,
}

/// The name of the built-in sample's only file.
pub const SAMPLE_FILE: &str = "sample-collection.txt";

/// The account in AWS's examples and in the sample, which no customer has.
const EXAMPLE_ACCOUNT: &str = "111122223333";

/// What a file's time is the time of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Dating {
    /// The collection script's first command.
    Collected,
    /// The last change to a loose file, which may be long after its command ran.
    Modified,
    /// One of those. Version 0.3.0 didn't record which.
    #[default]
    Unknown,
}

impl Dating {
    /// Returns the word that goes before the time, such as `Collected`.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Collected => "Collected",
            Self::Modified => "Last modified",
            Self::Unknown => "Saved",
        }
    }
}

/// A command that the collection script ran.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Command {
    /// The command as the file has it.
    pub text: String,
    /// When it finished.
    pub time: Option<LabTime>,
}

/// A file that a part was read from.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Source {
    /// The file's name.
    pub file: String,
    /// The file's time, if that's known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub saved: Option<LabTime>,
    /// What that time means.
    pub dating: Dating,
    /// The commands whose output was read. A loose file has none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub commands: Vec<Command>,
}

impl Source {
    /// Returns the file's name, with its time if it has one.
    pub fn label(&self) -> String {
        let dating = self.dating.label().to_lowercase();
        match self.saved {
            Some(time) => format!("{} ({dating} {})", self.file, time.format("%F %H:%M UTC")),
            None => self.file.clone(),
        }
    }
}

/// One file that an import used.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct InputFile {
    /// The file's name.
    pub name: String,
    /// The SHA-256 checksum of its bytes, in hexadecimal.
    pub checksum: String,
    /// The file's time, if it has a command's output and that's known.
    pub saved: Option<LabTime>,
    /// What that time means.
    #[serde(default)]
    pub dating: Dating,
    /// A sentence for each of the script's commands that failed. It marks code with backticks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub failures: Vec<String>,
    /// What the collection script skipped. This text marks code with backticks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
}

impl Provenance {
    /// Returns the earliest and latest times of the files that are dated this way.
    pub fn period(&self, dating: Dating) -> Option<(LabTime, LabTime)> {
        let files = self.files.iter().filter(|file| file.dating == dating);
        let times = files.filter_map(|file| file.saved);
        times.clone().min().zip(times.max())
    }

    /// Returns the latest time that any file has, and what it means.
    pub fn latest(&self) -> Option<(LabTime, Dating)> {
        let times = self
            .files
            .iter()
            .filter_map(|it| Some((it.saved?, it.dating)));
        times.max_by_key(|(time, _)| *time)
    }
}

impl Import {
    /// Returns `None` if version 0.2.0 made the copy.
    pub fn provenance(&self) -> Option<&Provenance> {
        Some(&self.record()?.shown.provenance)
    }
}

impl World {
    /// Returns `true` if this is a copy of the built-in sample instead of a real cluster.
    pub fn is_sample_copy(&self) -> bool {
        let provenance = self.import.as_deref().and_then(Import::provenance);
        provenance.is_some_and(|it| {
            it.account.as_deref() == Some(EXAMPLE_ACCOUNT)
                && matches!(&it.files[..], [file] if file.name == SAMPLE_FILE)
        })
    }
}
