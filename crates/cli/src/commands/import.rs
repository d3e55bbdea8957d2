//! `--from`: reads the files that describe a real cluster, and reports what the copy
//! of that cluster is based on.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, Read},
    path::{Path, PathBuf},
    time::UNIX_EPOCH,
};

use dojo_base::text::{escape_control, pluralize};
use dojo_import::{
    BYTES_MAX, FILES_MAX, HEAD_BYTES, ImportError, Imported, Importer, Summary, UNRELATED,
    is_unrelated,
};
use dojo_store::lab_clock::unix_now;

use crate::{failure::Failure, terminal::screen::CODE_INDENT};

/// Builds a copy of the cluster that `paths` describe. `state` is the state file's path, which can
/// be in one of the directories.
pub(super) fn build(
    paths: &[PathBuf],
    state: Option<&Path>,
    cluster_id: Option<&str>,
    seed: u64,
) -> Result<Imported, Failure> {
    let mut importer = Importer::default();
    let mut names = BTreeSet::new();
    let mut all_skipped = Vec::new();
    for from in paths {
        let Listing { files, skipped } = Listing::of(from, state)?;
        all_skipped.extend(skipped);
        for (name, path) in &files {
            if !names.insert(name.clone()) {
                let reason = format!("there are two files named {name}. Rename or remove one.");
                return Err(rejected(from, &reason));
            }
            // If a file has grown past the limit since it was listed, the importer rejects it.
            let bytes =
                read(path, BYTES_MAX + 1).map_err(|error| unreadable(from, name, &error))?;
            importer
                .add(name, &bytes, modified(path))
                .map_err(|error| failure(from, &error))?;
        }
    }
    let mut imported = importer
        .build(cluster_id, seed, unix_now())
        .map_err(|error| failure(&paths[0], &error))?;
    imported.summary.skipped.extend(all_skipped);
    Ok(imported)
}

/// Returns a file's modification time in Unix seconds.
fn modified(path: &Path) -> Option<u64> {
    let time = fs::metadata(path).ok()?.modified().ok()?;
    Some(time.duration_since(UNIX_EPOCH).ok()?.as_secs())
}

/// A directory's entries, sorted by name.
#[derive(Default)]
struct Listing {
    /// The name and path of each file to read.
    files: Vec<(String, PathBuf)>,
    /// The name of every other entry, with the reason for skipping it.
    skipped: Vec<(String, String)>,
}

impl Listing {
    /// Lists a directory's files, or one file.
    fn of(path: &Path, state: Option<&Path>) -> Result<Self, Failure> {
        let metadata = fs::metadata(path);
        let metadata =
            metadata.map_err(|error| rejected(path, &format!("can't read it: {error}.")))?;
        if metadata.is_dir() {
            return Self::of_directory(path, state);
        } else if metadata.len() > BYTES_MAX as u64 {
            let reason = format!("the file is larger than {} MiB.", BYTES_MAX >> 20);
            return Err(rejected(path, &reason));
        }
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        Ok(Self {
            files: vec![(name.into_owned(), path.to_owned())],
            skipped: Vec::new(),
        })
    }

    /// Reads at most the start of each file. Fails as soon as they exceed a limit.
    fn of_directory(directory: &Path, state: Option<&Path>) -> Result<Self, Failure> {
        let unlistable =
            |error| rejected(directory, &format!("can't read the directory: {error}."));
        let state = state.and_then(|path| path.canonicalize().ok());
        let mut listing = Self::default();
        let mut bytes = 0_u64;
        for (index, entry) in fs::read_dir(directory).map_err(unlistable)?.enumerate() {
            if index == FILES_MAX {
                return Err(over_limit(directory, &format!("{FILES_MAX} files")));
            }
            let entry = entry.map_err(unlistable)?;
            let path = entry.path();
            let name = entry.file_name().to_string_lossy().into_owned();
            let reason = match fs::metadata(&path) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => {
                    "It's a link to a file that doesn't exist."
                }
                Err(error) => return Err(unreadable(directory, &name, &error)),
                Ok(metadata) if metadata.is_dir() => "Subdirectories aren't read.",
                // Reading anything but a regular file could block.
                Ok(metadata) if !metadata.is_file() => "It's a pipe or a device.",
                Ok(metadata) if metadata.len() == 0 && is_lock_file(&name) => continue,
                Ok(_) if state.is_some() && path.canonicalize().ok() == state => {
                    "It's the state file."
                }
                Ok(metadata)
                    if metadata.len() > HEAD_BYTES as u64
                        && read(&path, HEAD_BYTES).is_ok_and(|head| is_unrelated(&head)) =>
                {
                    UNRELATED
                }
                Ok(metadata) => {
                    bytes = bytes.saturating_add(metadata.len());
                    if bytes > BYTES_MAX as u64 {
                        let limit = format!("{} MiB of files", BYTES_MAX >> 20);
                        return Err(over_limit(directory, &limit));
                    }
                    listing.files.push((name, path));
                    continue;
                }
            };
            listing.skipped.push((name, reason.to_owned()));
        }

        if listing.files.is_empty() {
            return Err(rejected(
                directory,
                "there are no files directly in this directory. Save at least the output of 'aws \
                 cloudhsmv2 describe-clusters' there.",
            ));
        }
        listing.files.sort();
        listing.skipped.sort();
        Ok(listing)
    }
}

/// Recognizes the locks that HSM Dojo leaves next to a state file. They're empty, so the importer
/// would take them for the output of a failed command.
fn is_lock_file(name: &str) -> bool {
    name.ends_with(".lock") || (name.starts_with('.') && name.contains(".hsm-dojo-"))
}

/// Reads at most `limit` bytes.
fn read(path: &Path, limit: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?
        .take(limit as u64)
        .read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn failure(directory: &Path, error: &ImportError) -> Failure {
    let ImportError::SeveralClusters(ids) = error else {
        return rejected(directory, &error.to_string());
    };
    let mut lines = vec![format!(
        "The files describe {} clusters. To choose one, add one of these options:",
        ids.len()
    )];
    lines.extend(
        ids.iter()
            .map(|id| format!("{CODE_INDENT}--cluster-id {}", escape_control(id))),
    );
    Failure::Usage(lines.join("\n"))
}

fn over_limit(directory: &Path, limit: &str) -> Failure {
    let reason = format!(
        "the directory has more than {limit}. Move anything that doesn't describe the cluster out \
         of it."
    );
    rejected(directory, &reason)
}

fn unreadable(directory: &Path, name: &str, error: &io::Error) -> Failure {
    rejected(directory, &format!("can't read {name}: {error}."))
}

fn rejected(directory: &Path, reason: &str) -> Failure {
    let message = format!("--from {}: {reason}", directory.display());
    Failure::Input(format!(
        "{}\nNothing was written.",
        escape_control(&message)
    ))
}

/// Says what was read, skipped, missing, and made up. The result has no final newline.
pub(super) fn describe(summary: &Summary) -> String {
    let mut lines = Vec::new();
    for (verb, files) in [("Read", &summary.read), ("Skipped", &summary.skipped)] {
        if !files.is_empty() {
            lines.push(format!("{verb} {}:", pluralize(files.len(), "file")));
            lines.extend(files.iter().map(|(name, text)| format!("  {name}: {text}")));
        }
    }
    if !summary.missing.is_empty() {
        lines.push("Missing, so the review may skip some checks:".to_owned());
        for (what, command) in &summary.missing {
            lines.extend([format!("  {what}"), format!("{CODE_INDENT}{command}")]);
        }
    }
    if !summary.stand_ins.is_empty() {
        lines.push("Made up for the copy:".to_owned());
        lines.extend(summary.stand_ins.iter().map(|text| format!("  {text}")));
    }
    // Escaping each line keeps a newline in a name from starting a line of its own.
    let escaped: Vec<_> = lines.iter().map(|line| escape_control(line)).collect();
    escaped.join("\n")
}

/// Suggests commands to run on the copy in the state file at `state`.
pub(super) fn next_steps(state: &Path) -> String {
    let needs_no_quotes = |c: char| c.is_ascii_alphanumeric() || "/._-".contains(c);
    let file = state
        .to_str()
        .filter(|path| path.chars().all(needs_no_quotes))
        .unwrap_or("FILE");
    format!(
        "Next, review the copy, open a shell on it, or rehearse a runbook:\n\
         {CODE_INDENT}hsm-dojo review {file}\n\
         {CODE_INDENT}hsm-dojo --state {file}\n\
         {CODE_INDENT}hsm-dojo rehearse RUNBOOK --state {file}"
    )
}
