//! Runs Lighthouse against the release build. `make audit` and `make bench` install Lighthouse.

use std::process::{Command, Stdio};

use dojo_test_support::root;
use serde_json::Value;

use crate::driver::isolate;

/// The factor that Lighthouse slows the processor by unless it's told otherwise.
pub const DEFAULT_SLOWDOWN: u32 = 4;

/// A summary of one Lighthouse run.
pub struct Report {
    /// A `(category, score)` pair for each requested category. Scores range from 0 to 100.
    pub scores: Vec<(String, f64)>,
    /// A description of each audit that didn't get a perfect score.
    pub failed_audits: Vec<String>,
    /// Lighthouse's measure of this computer's speed.
    #[allow(
        dead_code,
        reason = "only the benchmark, which also includes this file, uses it"
    )]
    pub benchmark_index: f64,
}

/// Audits the page at `url` in the given Lighthouse categories, such as `accessibility`.
pub fn audit(url: &str, categories: &[&str], slowdown: u32) -> Report {
    let program = root().join(".tools/node_modules/.bin/lighthouse");
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let mut command = Command::new(&program);
    isolate(&mut command, directory.path());

    let output = command
        .args([url, "--quiet", "--output=json"])
        .arg(format!("--only-categories={}", categories.join(",")))
        .arg(format!("--chrome-flags={}", chrome_flags()))
        .arg(format!("--throttling.cpuSlowdownMultiplier={slowdown}"))
        .stdin(Stdio::null())
        .stderr(Stdio::inherit())
        .output()
        .unwrap_or_else(|error| {
            panic!(
                "{}: {error}; run `make audit` to install it",
                program.display()
            )
        });
    let report: Value =
        serde_json::from_slice(&output.stdout).expect("Lighthouse should print JSON");

    let scores = categories
        .iter()
        .map(|&name| (name.to_owned(), score(&report["categories"][name]) * 100.0))
        .collect();
    Report {
        scores,
        failed_audits: failed_audits(&report),
        benchmark_index: report["environment"]["benchmarkIndex"]
            .as_f64()
            .expect("the report should have a benchmark index"),
    }
}

/// Returns the Chromium flags from `webdriver.json`, so that Lighthouse runs the browser the same
/// way as the other tests.
fn chrome_flags() -> String {
    let config: Value = serde_json::from_str(include_str!("../../webdriver.json"))
        .expect("webdriver.json should be valid JSON");
    let flags = config["goog:chromeOptions"]["args"]
        .as_array()
        .expect("the browser options should have an `args` array");
    flags
        .iter()
        .filter_map(Value::as_str)
        .collect::<Vec<_>>()
        .join(" ")
}

/// Returns the score of a category or audit, from 0 to 1. A missing score counts as 0.
fn score(result: &Value) -> f64 {
    result["score"].as_f64().unwrap_or_default()
}

fn failed_audits(report: &Value) -> Vec<String> {
    let audits = report["audits"]
        .as_object()
        .expect("the report should list its audits");
    audits
        .values()
        .filter(|audit| audit["score"].as_f64().is_some_and(|score| score < 1.0))
        .map(|audit| {
            format!(
                "{} ({:.2}) {}",
                audit["id"],
                score(audit),
                audit["displayValue"].as_str().unwrap_or("")
            )
        })
        .collect()
}
