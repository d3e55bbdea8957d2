//! Builds a working copy of a real cluster from the saved output of read-only commands.
//!
//! An [`Importer`] recognizes each file by its shape, picks out what the files say about one
//! cluster, and fills in the rest with stand-ins. The readiness review never sees those, because it
//! reads a separate record of what the files show. The importer does no I/O.

mod aws;
mod backups;
mod certificates;
mod cli;
mod client;
mod collection;
mod copy;
mod facts;
mod hsms;
mod key_lists;
mod keys;
mod material;
mod network;
mod reach;
mod recognize;
mod runs;
mod shown;
mod summary;

use std::{collections::BTreeMap, fmt, mem};

use dojo_base::{
    bytes::to_hex,
    clock::LabTime,
    text::{escape_bidi, escape_control},
};
use dojo_world::{
    World,
    review::evidence::{Command, Dating, InputFile},
};
use sha2::{Digest, Sha256};

use self::{
    collection::Collection,
    facts::Facts,
    recognize::{Document, Recognized},
    runs::Selection,
};

/// The most bytes that all of the files can have together. Check this before reading them.
pub const BYTES_MAX: usize = 256 << 20;

/// The most files that can be imported together, which allows for a key list from every user.
pub const FILES_MAX: usize = 1_100;

/// A file that's larger than this should be tried with [`is_unrelated`] before the rest is read.
pub const HEAD_BYTES: usize = 1 << 20;

/// Why a file is skipped if it [`is_unrelated`].
pub const UNRELATED: &str = "It's large, and doesn't start like a response that the review uses.";

/// Returns `true` if a large file needn't be read, given its first [`HEAD_BYTES`] bytes.
pub fn is_unrelated(head: &[u8]) -> bool {
    !recognize::could_be_related(head)
}

/// Collects the files that describe a cluster, and builds a copy from them.
#[derive(Default)]
pub struct Importer {
    documents: Vec<Sourced>,
    skipped: Vec<(String, String)>,
    /// The files that were recognized, by name.
    files: BTreeMap<String, InputFile>,
    /// The script's files, by name. Their documents have moved to `documents`.
    collections: BTreeMap<String, Collection>,
    file_count: usize,
    byte_count: usize,
}

/// A document and where it came from.
struct Sourced {
    file: String,
    /// The command that the script ran, or `None` in a loose file.
    command: Option<Command>,
    value: Document,
}

impl Importer {
    /// Recognizes one file by its shape. An unrelated file is skipped. `modified` is the file's
    /// modification time in Unix seconds.
    ///
    /// # Errors
    /// Fails if the file is truncated, has a private key, is a failed command's output, comes from
    /// Client SDK 3, or exceeds a limit. The importer is then unchanged.
    pub fn add(
        &mut self,
        name: &str,
        bytes: &[u8],
        modified: Option<u64>,
    ) -> Result<(), ImportError> {
        let file = plain(name);
        if self.file_count >= FILES_MAX || self.byte_count.saturating_add(bytes.len()) > BYTES_MAX {
            return Err(ImportError::Other(format!(
                "You can import at most {FILES_MAX} files, with a total size of {} MB.",
                BYTES_MAX >> 20
            )));
        }

        let recognized =
            recognize::file(name, bytes).map_err(|cause| ImportError::in_file(&file, &cause))?;
        let input = |saved, dating| InputFile {
            name: file.clone(),
            checksum: to_hex(&Sha256::digest(bytes)),
            saved,
            dating,
            notes: Vec::new(),
            failures: Vec::new(),
        };
        match recognized {
            Recognized::Unrelated(reason) => self.skip(name, reason),
            Recognized::Documents(documents) => {
                let seconds = modified.filter(|_| documents.iter().any(Document::is_response));
                let saved = seconds.map(|it| LabTime::from_unix_seconds(it.min(u32::MAX.into())));
                let documents = documents.into_iter().map(|it| (None, it));
                self.keep(input(saved, Dating::Modified), documents);
            }
            Recognized::Collection(mut collection) => {
                if let Some((other, id)) = self.collected_cluster()
                    && id != collection.cluster_id
                {
                    let cause = format!(
                        "is about `{}`, but `{other}` is about `{id}`. Check one cluster at a time.",
                        collection.cluster_id
                    );
                    return Err(ImportError::in_file(&file, &cause));
                }
                let input = InputFile {
                    notes: mem::take(&mut collection.notes),
                    failures: mem::take(&mut collection.failures),
                    ..input(collection.time, Dating::Collected)
                };
                let documents = mem::take(&mut collection.documents).into_iter();
                self.keep(input, documents.map(|(command, it)| (Some(command), it)));
                self.collections.insert(file, collection);
            }
        }
        self.file_count += 1;
        self.byte_count += bytes.len();
        Ok(())
    }

    fn keep(&mut self, file: InputFile, all: impl Iterator<Item = (Option<Command>, Document)>) {
        self.documents.extend(all.map(|(command, value)| Sourced {
            file: file.name.clone(),
            command,
            value,
        }));
        self.files.insert(file.name.clone(), file);
    }

    /// Returns one of the script's files, and the cluster that they're all about.
    fn collected_cluster(&self) -> Option<(&str, &str)> {
        let (file, collection) = self.collections.first_key_value()?;
        Some((file, &collection.cluster_id))
    }

    /// Lists a file in the summary as skipped, without reading it.
    pub fn skip(&mut self, name: &str, reason: &str) {
        self.skipped.push((plain(name), reason.to_owned()));
    }

    /// Builds the copy. `now` is the real Unix time in seconds, which becomes the lab's clock.
    ///
    /// # Errors
    /// Fails if the files contradict each other. Also fails unless they describe exactly one
    /// cluster, or `cluster_id` picks one.
    pub fn build(
        &self,
        cluster_id: Option<&str>,
        seed: u64,
        now: u64,
    ) -> Result<Imported, ImportError> {
        let selection = Selection::of(self);
        let facts = Facts::gather(&selection, cluster_id)?;
        let (world, stand_ins) = copy::build(&facts, seed, now);
        let summary = summary::of(&self.skipped, &facts, stand_ins);
        Ok(Imported { world, summary })
    }
}

/// Makes text from a file safe to show in a message that marks code with backticks.
fn plain(text: &str) -> String {
    const CHARACTERS_MAX: usize = 255;
    let text: String = text.chars().take(CHARACTERS_MAX).collect();
    escape_bidi(&escape_control(&text))
        .replace('`', "'")
        .replace(['\n', '\t'], " ")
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

impl ImportError {
    /// `cause` is the rest of a sentence that starts with the file's name.
    fn in_file(file: &str, cause: &str) -> Self {
        Self::Other(format!("`{file}` {cause}"))
    }

    /// Reports a file that can't be about the same cluster as the others.
    fn mismatch(file: &str, detail: &str) -> Self {
        let cause = format!(
            "{detail}, so the files are from different clusters or were saved at different times. \
             Remove it, or save all of the files again."
        );
        Self::in_file(file, &cause)
    }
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
