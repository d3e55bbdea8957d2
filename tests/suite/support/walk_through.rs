//! The walk-throughs of `docs/reference/host.md` 15 and 16, typed line by line. The journeys do the same in a browser.
//!
//! Where the reference has only a note in brackets in place of output, or ends, only the next prompt is compared.

/// The lines on Linux whose output is compared.
pub const COMPARED_ON_LINUX: usize = 19;

/// The identifier of the cluster in the text. A lab has one of its own.
const CLUSTER: &str = "cluster-igklspoyj5v";

/// A terminal on the client instance.
pub trait Typewriter {
    /// The prompt, with its trailing blank.
    fn prompt(&self) -> String;

    /// Everything above the prompt.
    fn output(&self) -> String;

    /// Types a line, and waits for the next prompt.
    fn type_line(&mut self, line: &str);
}

/// Returns the block of a section of `host.md`, by its number.
pub fn section(number: u8) -> String {
    let text = std::fs::read_to_string(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/docs/reference/host.md"
    ))
    .unwrap();
    let (_, section) = text
        .split_once(&format!("\n## {number}. Golden walk-through, "))
        .unwrap();
    section.split("```").nth(1).unwrap().trim().to_owned()
}

/// Types what comes after the prompts of a text, and compares the rest of it with the terminal. Returns the number of
/// lines whose output was compared.
pub fn play(text: &str, terminal: &mut impl Typewriter) -> usize {
    let (mut compared, mut lines) = (0, text.lines().peekable());
    while let Some(line) = lines.next() {
        let (prompt, before) = (terminal.prompt(), terminal.output());
        let typed = line
            .strip_prefix(&prompt)
            .unwrap_or_else(|| panic!("{line:?} has not the prompt {prompt:?}"));
        let own = before
            .split_once("\"ClusterId\": \"")
            .map_or(CLUSTER, |(_, rest)| &rest[..CLUSTER.len()]);
        let typed = &typed.replace(CLUSTER, own);
        terminal.type_line(typed);
        while terminal.prompt().contains("pass phrase") || terminal.prompt().ends_with("]:") {
            terminal.type_line(if terminal.prompt().ends_with("]:") {
                "US"
            } else {
                "kiyomizu"
            });
        }
        let next = terminal.prompt();
        let (mut notes, mut expected) = (Vec::new(), Vec::new());
        while let Some(line) = lines.next_if(|line| !line.starts_with(&next)) {
            let is_note = line.starts_with("    (") || line.starts_with("...");
            if is_note { &mut notes } else { &mut expected }.push(line);
        }
        let is_told = !expected.is_empty() || notes.is_empty() && lines.peek().is_some();
        if next == "> " || !is_told {
            continue;
        }
        let output = terminal.output();
        let printed = output.trim_end().strip_prefix(before.trim_end()).unwrap();
        let expected = format!("{prompt}{typed}\n{}", expected.join("\n"));
        assert_eq!(printed.trim(), expected.trim());
        compared += 1;
    }
    compared
}
