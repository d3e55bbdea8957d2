//! Follows pages of the manual from top to bottom, each in one Bash session.
//!
//! Every `sh` block must succeed. A `text` block is the standard output of the block before it.

use std::{env, fs, os::unix::fs::symlink, path::Path};

use dojo_e2e::{moto::PYTHON, real_programs};
use tempfile::{TempDir, tempdir};

use crate::support::{executable, native::run, root, server::isolated};

/// Stops at the first failure, and stops any servers that the examples left running.
const PRELUDE: &str = r#"set -euo pipefail
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
"#;

/// The ASCII record separator, which the session prints after each example.
const END_OF_EXAMPLE: char = '\x1e';

struct Example<'a> {
    commands: &'a str,
    output: Option<&'a str>,
}

/// Extracts the examples from `markdown`. Panics on any code block that would go untested.
fn examples(markdown: &str) -> Vec<Example<'_>> {
    for line in markdown.split("```").step_by(2).flat_map(str::lines) {
        assert!(
            !line.starts_with("    ") && !line.starts_with("~~~"),
            "put this example in an `sh` block: {line}"
        );
    }

    let mut examples: Vec<Example> = Vec::new();
    for block in markdown.split("```").skip(1).step_by(2) {
        match (block.split_once('\n'), examples.last_mut()) {
            (Some(("sh", commands)), _) => examples.push(Example {
                commands,
                output: None,
            }),
            (Some(("text", output)), Some(example)) if example.output.is_none() => {
                example.output = Some(output);
            }
            _ => panic!("this block is neither an example nor its output: {block}"),
        }
    }
    examples
}

struct Session {
    directory: TempDir,
    /// The only directory on the `PATH`, so that an example can't start the real AWS CLI.
    programs: TempDir,
}

impl Session {
    /// Creates an empty working directory, with only `hsm-dojo`, Bash, and `programs` available.
    fn new(programs: &[&str]) -> Self {
        let session = Self {
            directory: tempdir().unwrap(),
            programs: tempdir().unwrap(),
        };
        session.add_program("hsm-dojo", Path::new(executable()));
        for name in ["bash"].iter().chain(programs) {
            let path = env::split_paths(&env::var_os("PATH").unwrap())
                .map(|directory| directory.join(name))
                .find(|path| path.is_file())
                .unwrap_or_else(|| panic!("{name} isn't installed"));
            session.add_program(name, &path);
        }
        session
    }

    fn add_program(&self, name: &str, path: &Path) {
        symlink(path, self.programs.path().join(name)).unwrap();
    }

    /// Runs the examples in `page`. Each command in `skipped` names exactly one block to leave out.
    fn follow(&self, page: &str, skipped: &[&str]) {
        let markdown = fs::read_to_string(root().join(page)).unwrap();
        let mut examples = examples(&markdown);
        for command in skipped {
            let count = examples.len();
            examples.retain(|example| !example.commands.contains(command));
            assert_eq!(count - examples.len(), 1, "blocks that run {command}");
        }
        assert!(!examples.is_empty(), "{page} has no examples");

        let mut script = PRELUDE.to_owned();
        for example in &examples {
            script += &format!("{}printf {END_OF_EXAMPLE}\n", example.commands);
        }
        let mut bash = isolated(self.programs.path().join("bash"), self.directory.path());
        bash.args(["--norc", "-c", &script])
            .env("PATH", self.programs.path());
        let result = run(bash, "");

        let mut remaining = result.stdout.as_str();
        for Example { commands, output } in examples {
            let Some((printed, rest)) = remaining.split_once(END_OF_EXAMPLE) else {
                panic!("{page}:\n{commands}\n{remaining}{}", result.stderr);
            };
            if let Some(shown) = output {
                assert_eq!(printed, shown, "{page}:\n{commands}");
            }
            remaining = rest;
        }
    }
}

#[test]
fn examples_in_the_command_guide_work_in_order() {
    real_programs::require("jq");
    Session::new(&["env", "jq"]).follow("docs/native.md", &[]);
}

#[test]
fn examples_in_the_ci_guide_work_in_order() {
    real_programs::require("openssl");
    let session = Session::new(&["cp", "grep", "mkfifo", "openssl", "sh", "sleep"]);
    session.add_program("python3", &PYTHON);
    fs::copy(
        root().join("examples/aws/create_cluster.py"),
        session.directory.path().join("create_cluster.py"),
    )
    .unwrap();

    session.follow(
        "docs/ci.md",
        &[
            // The session uses the pinned packages instead.
            "pip install",
            // This takes minutes, so `make test-opentofu` tests the same configuration.
            "tofu apply",
        ],
    );
}
