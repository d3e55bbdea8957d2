//! Replays the walk-throughs in `docs/reference/host.md` §15 and 16 and checks their output.
//!
//! Where the reference has a note in parentheses instead of output, only the next prompt is
//! checked.

use crate::Terminal;

/// The expected number of commands whose output is checked in the Linux walk-through.
pub const LINUX_CHECKED_COMMANDS: usize = 19;

/// The example cluster ID in `host.md`. Before a command is typed, this ID is replaced with the one
/// that the lab generated.
const REFERENCE_CLUSTER_ID: &str = "cluster-igklspoyj5v";

/// A terminal that can replay a walk-through, either in-process or in a browser.
pub trait WalkThroughTerminal {
    /// Returns the current prompt, including its trailing space.
    fn prompt(&self) -> String;

    /// Returns everything above the prompt.
    fn output(&self) -> String;

    /// Types a line and waits for the next prompt.
    fn type_line(&mut self, line: &str);
}

/// Returns the transcript in section `number` of `host.md`.
pub fn section(number: u8) -> String {
    let text = std::fs::read_to_string(crate::root().join("docs/reference/host.md")).unwrap();
    let (_, section) = text
        .split_once(&format!("\n## {number}. End-to-end walkthrough on "))
        .unwrap();
    section.split("```").nth(1).unwrap().trim().to_owned()
}

/// Types each command in `transcript` and asserts that the terminal's output matches.
///
/// Returns the number of commands whose output was checked.
pub fn play(transcript: &str, terminal: &mut impl WalkThroughTerminal) -> usize {
    let mut compared = 0;
    let mut lines = transcript.lines().peekable();
    while let Some(line) = lines.next() {
        let prompt = terminal.prompt();
        let earlier_output = terminal.output();
        let Some(command) = line.strip_prefix(&prompt) else {
            panic!("{line:?} doesn't start with the prompt {prompt:?}");
        };
        let cluster_id = match earlier_output.split_once("\"ClusterId\": \"") {
            Some((_, rest)) => &rest[..REFERENCE_CLUSTER_ID.len()],
            None => REFERENCE_CLUSTER_ID,
        };
        let command = command.replace(REFERENCE_CLUSTER_ID, cluster_id);
        terminal.type_line(&command);
        answer_openssl_prompts(terminal);

        let next_prompt = terminal.prompt();
        let mut has_note = false;
        let mut expected = Vec::new();
        while let Some(line) = lines.next_if(|line| !line.starts_with(&next_prompt)) {
            if line.starts_with("    (") || line.starts_with("...") {
                has_note = true;
            } else {
                expected.push(line);
            }
        }

        // If the transcript shows no output for a command, expect none. Skip the check if a note
        // replaces the output or the transcript ends here.
        let is_documented = !expected.is_empty() || (!has_note && lines.peek().is_some());
        if next_prompt == "> " || !is_documented {
            continue;
        }

        let output = terminal.output();
        let printed = output
            .trim_end()
            .strip_prefix(earlier_output.trim_end())
            .unwrap();
        let expected = format!("{prompt}{command}\n{}", expected.join("\n"));
        assert_eq!(printed.trim(), expected.trim());
        compared += 1;
    }
    compared
}

/// Answers OpenSSL's prompts for a passphrase or a subject field, which the transcripts leave out.
fn answer_openssl_prompts(terminal: &mut impl WalkThroughTerminal) {
    while terminal.prompt().contains("pass phrase") || terminal.prompt().ends_with("]:") {
        let answer = if terminal.prompt().ends_with("]:") {
            "US"
        } else {
            "kiyomizu"
        };
        terminal.type_line(answer);
    }
}

impl WalkThroughTerminal for Terminal {
    fn prompt(&self) -> String {
        Self::prompt(self)
    }

    fn output(&self) -> String {
        self.screen
            .strip_suffix(&Self::prompt(self))
            .unwrap()
            .to_owned()
    }

    fn type_line(&mut self, line: &str) {
        self.play(&[line]);
    }
}
