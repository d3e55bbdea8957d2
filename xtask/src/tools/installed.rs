//! Runs the real build tools.

use std::{path::PathBuf, process::Command};

use anyhow::{Context, Result, ensure};

use super::{Bindings, Effort, MAIN_SCRIPT, Tools};
use crate::{compressed::Encoding, files::Files};

/// wasm-opt warns that it skips label names, but its output has no names anyway.
const IGNORED_WARNING: &str = "warning: unknown name subsection with id 3 ";

/// The tools on the `PATH`, where the Makefile puts the pinned versions.
pub(crate) struct Installed;

impl Tools for Installed {
    fn split(&self, module: &[u8]) -> Result<Files> {
        let mut command = Command::new("wasm-split-cli");
        command.args(["--out-name", "main", "app.wasm", "out"]);
        transform(&mut command, &Files::from([("app.wasm", module)]))
    }

    fn bind(&self, stem: &str, module: &[u8], flags: &[&str]) -> Result<Bindings> {
        let input = format!("{stem}.wasm");
        let mut command = Command::new("wasm-bindgen");
        command
            .args(flags)
            .args(["--no-typescript", "--out-dir=out", &input]);
        let mut output = transform(&mut command, &Files::from([(input.as_str(), module)]))?;
        Ok(Bindings {
            script: output.text(&format!("{stem}.js"))?.to_owned(),
            module: output.remove(&format!("{stem}_bg.wasm"))?,
        })
    }

    fn optimize(&self, module: &[u8], effort: Effort) -> Result<Vec<u8>> {
        let more_passes: &[&str] = match effort {
            Effort::Normal => &[],
            Effort::Thorough => &["--flatten", "--rereloop", "-Oz", "-Oz"],
        };
        let mut command = Command::new("wasm-opt");
        command
            .args(["--low-memory-unused", "--zero-filled-memory", "-Oz"])
            .args(more_passes)
            .args(["--strip-producers", "--strip-target-features"])
            // Browsers compile a whole function on its first call, so inlining large, rarely used
            // code delays startup.
            .args(["--one-caller-inline-max-function-size", "25"])
            .arg("--reorder-functions-by-name")
            .args(["module.wasm", "-o", "out/module.wasm"]);
        transform(&mut command, &Files::from([("module.wasm", module)]))?.remove("module.wasm")
    }

    fn compress(&self, content: &[u8], encoding: Encoding) -> Result<Vec<u8>> {
        let input = tempfile::NamedTempFile::new()?;
        fs_err::write(&input, content)?;
        let (program, no_metadata) = match encoding {
            Encoding::Brotli => ("brotli", "--no-copy-stat"),
            Encoding::Gzip => ("gzip", "--no-name"),
        };
        run(Command::new(program)
            .args(["--best", "--stdout", no_metadata])
            .arg(input.path()))
    }

    fn minify(&self, sources: &Files, flags: &[&str]) -> Result<String> {
        let mut command = Command::new("esbuild");
        command
            .args(["--log-level=warning", "--minify", "--outdir=out"])
            .args(flags)
            .arg(MAIN_SCRIPT);
        let output = transform(&mut command, sources)?;
        Ok(output.text(MAIN_SCRIPT)?.to_owned())
    }
}

/// Asks Cargo for its target directory, which users can configure.
pub(crate) fn target_directory() -> Result<PathBuf> {
    let mut command = Command::new("cargo");
    command.args(["metadata", "--locked", "--no-deps", "--format-version=1"]);
    let metadata: serde_json::Value = serde_json::from_slice(&run(&mut command)?)?;
    metadata["target_directory"]
        .as_str()
        .map(PathBuf::from)
        .context("cargo metadata didn't report a target directory")
}

/// Runs `command` in a temporary directory that holds `inputs`, and returns the files that it
/// writes to `out/`.
fn transform(command: &mut Command, inputs: &Files) -> Result<Files> {
    let directory = tempfile::tempdir()?;
    let out = directory.path().join("out");
    inputs.write(directory.path())?;
    fs_err::create_dir(&out)?;
    run(command.current_dir(&directory))?;
    Files::read(&out)
}

/// Returns the standard output of `command` and passes its diagnostics through.
fn run(command: &mut Command) -> Result<Vec<u8>> {
    let program = command.get_program().display().to_string();
    let output = command.output().with_context(|| {
        format!("couldn't start {program}; run this task through Make, which provides the tools")
    })?;
    for line in String::from_utf8_lossy(&output.stderr).lines() {
        if !line.starts_with(IGNORED_WARNING) {
            eprintln!("{line}");
        }
    }
    ensure!(
        output.status.success(),
        "{program} failed ({})",
        output.status
    );
    Ok(output.stdout)
}
