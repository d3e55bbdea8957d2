//! Writes the library's log.

use std::{
    ffi::OsString,
    fs::{self, OpenOptions},
    io::{self, Write},
    path::{Path, PathBuf},
    process,
    sync::atomic::{AtomicU64, Ordering},
    time::UNIX_EPOCH,
};

use dojo_base::clock::LabTime;
use dojo_cluster::client::log::{EXPLANATION_MODULE, Level};
use dojo_pkcs11::{config::Logging, log::Entry};
use dojo_store::{
    paths::{absolute, directory_of},
    run_log::{self, RunLog},
};

/// The real library's directory for logs.
const RUN: &str = "/opt/cloudhsm/run/";

pub(super) struct LogFile {
    /// The path without its date, or `None` to write to standard error.
    path: Option<PathBuf>,
    logging: Logging,
    /// Gets the explanation of each error and warning, whatever the log level is.
    run_log: Option<RunLog>,
}

impl LogFile {
    /// A log that's configured to be in `/opt/cloudhsm/run` goes in `run_directory` instead.
    pub(crate) fn new(logging: Logging, run_directory: &Path, run_log: Option<RunLog>) -> Self {
        let path = logging
            .file
            .as_deref()
            .map(|file| match file.strip_prefix(RUN) {
                Some(name) => run_directory.join(name),
                None => absolute(Path::new(file)),
            });
        Self {
            path,
            logging,
            run_log,
        }
    }

    pub(crate) fn includes(&self, level: Level) -> bool {
        level <= self.logging.level
    }

    /// Appends `entries` in a single write, so that threads and processes don't interleave them. If
    /// the file can't be written, they go to standard error instead.
    pub(crate) fn write(&self, entries: &[Entry]) {
        if let Some(run_log) = &self.run_log {
            for entry in entries.iter().filter(|it| it.module == EXPLANATION_MODULE) {
                match entry.level {
                    Level::Error => run_log.append(&run_log::Entry::Rejected(entry.text.clone())),
                    Level::Warn => run_log.append(&run_log::Entry::Warning(entry.text.clone())),
                    Level::Info | Level::Debug => {}
                }
            }
        }

        let elapsed = UNIX_EPOCH.elapsed().unwrap_or_default();
        let now = LabTime::from_unix_seconds(elapsed.as_secs())
            .plus_micros(elapsed.subsec_micros().into());
        let text: String = entries
            .iter()
            .filter(|entry| self.includes(entry.level))
            .map(|entry| entry.format(now, process::id(), thread_number()))
            .collect();
        if text.is_empty() {
            return;
        }

        let suffix = now.format(self.logging.suffix_format);
        if self
            .path
            .as_ref()
            .is_none_or(|path| append(path, &suffix, &text).is_err())
        {
            // There's nowhere left to report a failure.
            _ = io::stderr().write_all(text.as_bytes());
        }
    }
}

fn append(path: &Path, suffix: &str, text: &str) -> io::Result<()> {
    let mut name = OsString::from(path);
    name.push(suffix);
    fs::create_dir_all(directory_of(path))?;
    OpenOptions::new()
        .create(true)
        .append(true)
        .open(name)?
        .write_all(text.as_bytes())
}

/// Numbers the threads in the order that they first write to the log.
fn thread_number() -> u64 {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    thread_local! {
        static NUMBER: u64 = NEXT.fetch_add(1, Ordering::Relaxed);
    }
    NUMBER.with(|number| *number)
}
