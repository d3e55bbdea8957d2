//! Replays each tool's key command examples from `docs/reference` and compares the output. Only
//! values that vary between runs are masked: handles, key material, signatures, and certificates.

mod cli;
mod cmu;
mod kmu;

use std::fs;

/// Reads the reference page `name`.
fn reference(name: &str) -> String {
    fs::read_to_string(format!(
        "{}/docs/reference/{name}.md",
        env!("CARGO_MANIFEST_DIR")
    ))
    .unwrap()
}

/// Returns the contents of the fenced code blocks in a Markdown document.
fn blocks(markdown: &str) -> Vec<String> {
    markdown
        .split("\n```\n")
        .skip(1)
        .step_by(2)
        .map(|block| format!("{block}\n"))
        .collect()
}

/// Finds the first example whose command line starts with `command` in the reference page `name`,
/// and returns its output.
fn published_output(name: &str, command: &str) -> String {
    for block in blocks(&reference(name)) {
        let Some((first_line, output)) = block.split_once('\n') else {
            continue;
        };
        let Some((_prompt, line)) = first_line.split_once(['>', ':']) else {
            continue;
        };
        if line.trim().starts_with(command) {
            return output.to_owned();
        }
    }
    panic!("the reference has no example of {command}");
}
