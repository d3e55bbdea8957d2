//! The file in which the processes of one `hsm-dojo run` record what went wrong.
//!
//! Runs can share a state file and its logs, so neither of those can say which run made a call.

use std::{
    fs::File,
    io::{self, BufRead, BufReader, Write},
    path::{Path, PathBuf},
};

use dojo_world::UnsupportedCalls;
use serde::{Deserialize, Serialize};

use crate::{environment, installation::Installation, paths::absolute};

/// The log's name, in the lab's directory of links.
const FILE_NAME: &str = ".run-log";

/// Something to tell the user when the run ends. It never includes a call's arguments.
#[derive(Debug, Serialize, Deserialize)]
pub enum Entry {
    /// An operation that failed, and why.
    Rejected(String),
    /// An operation that succeeded here, but might not on CloudHSM.
    Warning(String),
    /// Calls that weren't simulated, and the state file that they were made against.
    Unsimulated(PathBuf, UnsupportedCalls),
    /// A process was stopped while it could still write to the run's output.
    OutputLost,
}

/// An append-only file with one [`Entry`] on each line.
#[derive(Clone, Debug)]
pub struct RunLog(PathBuf);

impl RunLog {
    /// Creates an empty log for the tools in `installation`.
    pub fn create(installation: &Installation) -> io::Result<Self> {
        let path = Self::path_in(installation);
        File::create(&path).map(|_| Self(path))
    }

    /// Returns the log of the run that this process is part of, if any. A tool from the run's own
    /// installation finds it even if a test runner has cleared the environment.
    pub fn find(installation: Option<&Installation>) -> Option<Self> {
        let installed = installation.map(Self::path_in);
        let path = installed.filter(|path| path.exists());
        path.or_else(environment::run_log).map(Self)
    }

    fn path_in(installation: &Installation) -> PathBuf {
        absolute(&installation.file).with_file_name(FILE_NAME)
    }

    /// Returns the value for `HSM_DOJO_RUN_LOG`.
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Adds `entry` in a single write, so that processes don't interleave. Errors are ignored,
    /// because the run may already have ended.
    pub fn append(&self, entry: &Entry) {
        if let Ok(line) = serde_json::to_string(entry)
            && let Ok(mut file) = File::options().append(true).open(&self.0)
        {
            let _ = file.write_all((line + "\n").as_bytes());
        }
    }

    /// Returns the entries, oldest first.
    pub fn read(&self) -> io::Result<impl Iterator<Item = Entry> + use<>> {
        let lines = BufReader::new(File::open(&self.0)?).lines();
        let lines = lines.map_while(Result::ok);
        Ok(lines.filter_map(|line| serde_json::from_str(&line).ok()))
    }
}
