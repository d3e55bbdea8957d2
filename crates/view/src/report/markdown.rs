//! Formats the report as a Markdown file, in which names from the user's files stay text.

use std::iter;

use dojo_base::text::{escape_bidi, escape_control};
use dojo_world::review::{Guidance, check_label};

use super::{
    BY_HAND_TITLE, Cell, NEEDS_DATA_TITLE, NO_FINDINGS, Problem, Report, SCOPE, SCRIPT_NOTES_TITLE,
    Style, Table,
};

impl Report {
    /// Returns the whole report as Markdown.
    pub fn markdown(&self) -> String {
        let mut blocks = self.summary();
        if !self.problems.is_empty() {
            blocks.push("## Findings".to_owned());
            blocks.extend(iter::zip(1.., &self.problems).flat_map(problem));
        }
        let needs_data = self.needs_data.iter().map(|it| {
            let (reason, advice) = (marked_up(&it.reason), marked_up(&it.advice));
            format!(
                "- **{reason}.** {advice} Affects: {}.",
                it.checks.join(", ")
            )
        });
        let notes = (self.script_notes.iter()).map(|it| format!("- {}", marked_up(it)));
        let by_hand = (self.by_hand.iter()).map(|it| {
            format!(
                "- [ ] **{}:** {}",
                it.checks.join(", "),
                marked_up(&it.advice)
            )
        });
        for (title, items) in [
            (NEEDS_DATA_TITLE, lines(needs_data)),
            (SCRIPT_NOTES_TITLE, lines(notes)),
            (BY_HAND_TITLE, lines(by_hand)),
        ] {
            if !items.is_empty() {
                blocks.extend([format!("## {title}"), items]);
            }
        }
        blocks.extend(iter::once(&self.keys).chain(&self.tables).flat_map(table));
        blocks.extend(["## Scope".to_owned(), SCOPE.to_owned()]);
        blocks.join("\n\n") + "\n"
    }

    fn summary(&self) -> Vec<String> {
        let totals: Vec<_> = self.totals.iter().map(|(_, it)| it.as_str()).collect();
        let identity = self.identity.iter();
        let mut blocks = vec![
            format!("# {}", text(&self.title)),
            format!("{} checks: {}.", self.check_count, totals.join(", ")),
            lines(identity.map(|(label, value)| format!("- **{label}:** {}", text(value)))),
        ];
        blocks.extend(self.remarks.iter().map(|remark| format!("> {remark}")));
        blocks.push("## Summary".to_owned());
        let line = |(number, Problem { check, finding, .. }): (usize, &Problem)| {
            let (label, title) = (finding.label(), marked_up(&finding.title));
            let heading = format!("{number}. {}", check_label(*check));
            format!(
                "{number}. **{label}:** {title} ({})",
                link("details", &heading)
            )
        };
        match self.problems.first() {
            None => blocks.push(NO_FINDINGS.to_owned()),
            Some(first) => blocks.extend([
                lines(iter::zip(1.., &self.problems).map(line)),
                format!(
                    "**Start with 1.** {} {}",
                    marked_up(&first.risk),
                    marked_up(&first.finding.fix)
                ),
            ]),
        }
        let open: Vec<_> = self.open_sections().map(|it| link(it, it)).collect();
        blocks.extend((!open.is_empty()).then(|| format!("Also read: {}", open.join(", "))));
        blocks
    }
}

/// Links to `heading` by the anchor that Markdown viewers give it.
fn link(label: &str, heading: &str) -> String {
    let anchor = heading.to_lowercase().replace(['.', '\''], "");
    format!("[{label}](#{})", anchor.replace(' ', "-"))
}

fn lines(lines: impl Iterator<Item = String>) -> String {
    lines.collect::<Vec<_>>().join("\n")
}

fn problem((number, problem): (usize, &Problem)) -> Vec<String> {
    let Problem { check, finding, .. } = problem;
    let note = |label: &str, note: &str| format!("**{label}:** {}", marked_up(note));
    let mut blocks = vec![
        format!("### {number}. {}", check_label(*check)),
        format!("{} (`{check}`)", note(finding.label(), &finding.title)),
        note("Risk", &problem.risk),
    ];
    if !problem.keys.is_empty() {
        blocks.push(note("Keys", &problem.keys.join(", ")));
    }
    blocks.push(note(finding.advice_label(), &finding.fix));
    for group in finding.command_groups() {
        if !group.caution.is_empty() {
            blocks.push(format!("**{}**", group.caution));
        }
        // The block is indented, because its text could close a fence.
        let commands = group.commands.lines();
        blocks.push(lines(
            commands.map(|line| format!("    {}", one_line(line))),
        ));
    }
    if !problem.evidence.is_empty() {
        let items = problem
            .evidence
            .iter()
            .map(|it| format!("- {}", marked_up(it)));
        blocks.extend(["**Evidence:**".to_owned(), lines(items)]);
    }
    let Guidance { name, url } = Guidance::of(*check);
    let url = url.map_or_default(|url| format!(" ({url})"));
    blocks.push(format!("**Guidance:** {name}{url}"));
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
            Style::Link => value.clone(),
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
