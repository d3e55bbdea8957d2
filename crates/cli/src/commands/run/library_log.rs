//! Reads what the PKCS #11 library logged during a run. An application sees only a return code, so
//! the log is the only place that has the cause.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, BufRead, BufReader, Seek, SeekFrom},
    path::{Path, PathBuf},
};

use dojo_cluster::client::log::EXPLANATION_MODULE;

const FILE_PREFIX: &str = "cloudhsm-pkcs11.log";
const CAUSES_MAX: usize = 5;

pub(super) struct LibraryLog {
    directory: PathBuf,
    /// The length of each file when the run began.
    earlier: BTreeMap<PathBuf, u64>,
}

impl LibraryLog {
    /// Ignores what the logs in `directory` already contain.
    pub(super) fn follow(directory: PathBuf) -> Self {
        let earlier = lengths(&directory);
        Self { directory, earlier }
    }

    /// Returns the last few distinct explanations of errors, or of warnings if there are no errors.
    pub(super) fn last_causes(&self) -> Vec<String> {
        let marker = format!("[{EXPLANATION_MODULE}][][] ");
        let (mut errors, mut warnings) = (Vec::new(), Vec::new());
        for line in self.new_lines() {
            let Some((header, cause)) = line.split_once(&marker) else {
                continue;
            };
            let causes: &mut Vec<String> = match header.split(' ').nth(1) {
                Some("ERROR") => &mut errors,
                Some("WARN") => &mut warnings,
                _ => continue,
            };
            causes.retain(|known| known != cause);
            causes.push(cause.to_owned());
            causes.drain(..causes.len().saturating_sub(CAUSES_MAX));
        }
        if errors.is_empty() { warnings } else { errors }
    }

    /// Adds each log to the end of the file with the same name in `directory`.
    pub(super) fn append_to(&self, directory: &Path) -> io::Result<()> {
        for path in lengths(&self.directory).into_keys() {
            let copy = directory.join(path.file_name().unwrap_or_default());
            let mut copy = File::options().create(true).append(true).open(copy)?;
            io::copy(&mut File::open(path)?, &mut copy)?;
        }
        Ok(())
    }

    fn new_lines(&self) -> impl Iterator<Item = String> {
        let files = lengths(&self.directory).into_keys().filter_map(|path| {
            let mut file = File::open(&path).ok()?;
            let start = self.earlier.get(&path).copied().unwrap_or(0);
            file.seek(SeekFrom::Start(start)).ok()?;
            Some(BufReader::new(file))
        });
        files.flat_map(|file| file.lines().map_while(Result::ok))
    }
}

/// A log's name ends with its date, so the oldest comes first.
fn lengths(directory: &Path) -> BTreeMap<PathBuf, u64> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries
        .filter(|entry| entry.file_name().to_string_lossy().starts_with(FILE_PREFIX))
        .filter_map(|entry| Some((entry.path(), entry.metadata().ok()?.len())))
        .collect()
}
