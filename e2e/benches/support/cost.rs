//! Measures the time and peak memory of one `hsm-dojo` command.
//!
//! The operating system reports one peak memory figure for all of a process's children, so each run
//! needs its own parent. The benchmark starts itself again as that helper process.

use std::{env, path::Path, process::Command, time::Instant};

use dojo_test_support::executable;
use nix::sys::resource::{UsageWho, getrusage};
use serde_json::json;

const MEASURE_FLAG: &str = "--measure-one-run";

#[derive(Clone, Copy)]
pub(crate) struct Cost {
    pub millis: f64,
    pub megabytes: f64,
}

impl Cost {
    /// Starts a helper process, which gets `path` and `line` from [`request`].
    pub(crate) fn measure(path: &Path, line: &str) -> Self {
        let output = Command::new(env::current_exe().unwrap())
            // Otherwise, the helper would start Cargo and count its time and memory.
            .env("CARGO_BIN_EXE_hsm-dojo", executable())
            .arg(MEASURE_FLAG)
            .arg(path)
            .arg(line)
            .output()
            .unwrap();
        assert!(
            output.status.success(),
            "{}",
            String::from_utf8_lossy(&output.stderr)
        );
        let (millis, megabytes) = serde_json::from_slice(&output.stdout).unwrap();
        Self { millis, megabytes }
    }

    pub(crate) fn median(costs: impl Iterator<Item = Self>) -> Self {
        let costs: Vec<_> = costs.collect();
        let median = |field: fn(Self) -> f64| {
            let mut values: Vec<f64> = costs.iter().copied().map(field).collect();
            values.sort_by(f64::total_cmp);
            values[values.len() / 2]
        };
        Self {
            millis: median(|cost| cost.millis),
            megabytes: median(|cost| cost.megabytes),
        }
    }
}

impl std::fmt::Display for Cost {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:7.1} ms {:6.1} MB", self.millis, self.megabytes)
    }
}

/// Returns the arguments of [`Cost::measure`] if this process is a helper.
pub(crate) fn request(args: &[String]) -> Option<(&Path, &str)> {
    match args {
        [_, flag, path, line] if flag == MEASURE_FLAG => Some((Path::new(path), line)),
        _ => None,
    }
}

/// Calls `run`, which starts the command, and prints its cost for [`Cost::measure`] to read.
pub(crate) fn report<T>(run: impl FnOnce() -> T) {
    let start = Instant::now();
    run();
    let millis = start.elapsed().as_secs_f64() * 1e3;

    let bytes_per_unit = if cfg!(target_os = "macos") {
        1.0
    } else {
        1024.0
    };
    let megabytes =
        getrusage(UsageWho::RUSAGE_CHILDREN).unwrap().max_rss() as f64 * bytes_per_unit / 1e6;
    println!("{}", json!([millis, megabytes]));
}
