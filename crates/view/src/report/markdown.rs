//! Formats the report as a Markdown file, in which names from the user's files stay text.

use std::iter;

use dojo_base::text::{escape_bidi, escape_control};
use dojo_world::review::check_label;

use super::{Cell, Problem, Question, Report, SCOPE, SCRIPT_NOTES_TITLE, Style, Table};

impl Report {
    /// Returns the whole report as Markdown.
    pub fn markdown(&self) -> String {
        let totals: Vec<_> = self.totals.iter().map(|(_, it)| it.as_str()).collect();
        let identity = self.identity.iter();
        let mut blocks = vec![
            format!("# {}", text(&self.title)),
            format!("Checks: {}.", totals.join(", ")),
            lines(identity.map(|(label, value)| format!("- **{label}:** {}", text(value)))),
        ];
        blocks.extend(self.remarks.iter().map(|remark| format!("> {remark}")));

        blocks.push("## Findings".to_owned());
        if self.problems.is_empty() {
            blocks.push("The checks that could be made found no problems.".to_owned());
        }
        blocks.extend(self.problems.iter().flat_map(problem));
        if !self.needs_data.is_empty() {
            let item = |it: &Question| {
                let (reason, advice) = (marked_up(&it.reason), marked_up(&it.advice));
                format!("- **{}:** {reason}. {advice}", it.checks.join(", "))
            };
            blocks.extend([
                "## Needs more data".to_owned(),
                lines(self.needs_data.iter().map(item)),
            ]);
        }
        if !self.script_notes.is_empty() {
            let notes = self
                .script_notes
                .iter()
                .map(|it| format!("- {}", marked_up(it)));
            blocks.extend([format!("## {SCRIPT_NOTES_TITLE}"), lines(notes)]);
        }
        if !self.by_hand.is_empty() {
            let item = |it: &Question| {
                format!(
                    "- [ ] **{}:** {}",
                    it.checks.join(", "),
                    marked_up(&it.advice)
                )
            };
            blocks.extend([
                "## Check by hand".to_owned(),
                lines(self.by_hand.iter().map(item)),
            ]);
        }
        blocks.extend(iter::once(&self.keys).chain(&self.tables).flat_map(table));
        blocks.extend(["## Scope".to_owned(), SCOPE.to_owned()]);
        blocks.join("\n\n") + "\n"
    }
}

fn lines(lines: impl Iterator<Item = String>) -> String {
    lines.collect::<Vec<_>>().join("\n")
}

fn problem(
    Problem {
        check,
        finding,
        keys,
    }: &Problem,
) -> Vec<String> {
    let mut blocks = vec![format!(
        "### {}: {}",
        finding.label(),
        marked_up(&finding.title)
    )];
    let evidence: Vec<_> = finding.evidence.iter().map(|it| code(&it.file)).collect();
    let notes = [
        ("Check", format!("{} (`{check}`)", check_label(*check))),
        ("Risk", marked_up(&finding.risk)),
        ("Keys", marked_up(&keys.join(", "))),
        ("Evidence", evidence.join(", ")),
        (finding.advice_label(), marked_up(&finding.fix)),
    ];
    for (label, note) in notes.iter().filter(|(_, note)| !note.is_empty()) {
        blocks.push(format!("**{label}:** {note}"));
    }
    // The block is indented, because its text could close a fence.
    let commands = finding.command.iter();
    blocks
        .extend(commands.map(|it| lines(it.lines().map(|line| format!("    {}", one_line(line))))));
    blocks
}

fn table(table: &Table) -> Vec<String> {
    let mut blocks = vec![format!("## {}", table.title), marked_up(&table.caption)];
    if table.rows.is_empty() {
        return blocks;
    }
    let cell = |Cell { style, text: value }: &Cell| {
        match style {
            Style::Plain => text(value),
            Style::Alert => format!("**{}**", text(value)),
            Style::Name => code(value),
            Style::MarkedUp => marked_up(value),
        }
        .replace('|', "\\|")
    };
    let header = [
        table.columns.join(" | "),
        vec!["---"; table.columns.len()].join(" | "),
    ];
    let rows = (table.rows.iter()).map(|row| row.iter().map(cell).collect::<Vec<_>>().join(" | "));
    blocks.push(lines(
        header
            .into_iter()
            .chain(rows)
            .map(|row| format!("| {row} |")),
    ));
    blocks
}

fn one_line(text: &str) -> String {
    escape_bidi(&escape_control(text)).replace('\n', " ")
}

fn text(text: &str) -> String {
    let mut escaped = String::new();
    for character in one_line(text).chars() {
        if r"\`*_[]<>&#~$".contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

/// Puts `text` in a code span, between more backticks than it has in a row.
fn code(text: &str) -> String {
    let text = one_line(text);
    match text.split(|it| it != '`').map(str::len).max() {
        Some(longest @ 1..) => format!("{0} {text} {0}", "`".repeat(longest + 1)),
        _ => format!("`{text}`"),
    }
}

/// Escapes everything but the spans that backticks mark as code.
fn marked_up(source: &str) -> String {
    let pieces = source.split('`').zip([false, true].into_iter().cycle());
    pieces
        .map(|(piece, is_code)| {
            if is_code && !piece.is_empty() {
                code(piece)
            } else {
                text(piece)
            }
        })
        .collect()
}
