//! Formats a runbook as a Markdown file.

use super::{NOTICE, Runbook, RunbookStep, SIGN_OFF};
use crate::{
    course::{Block, Inline},
    host::Flavour,
};

const BLANK_LINE: &str = "______________________________";

impl Runbook {
    /// Returns the runbook as Markdown, with task list items for the sign-off boxes.
    pub fn to_markdown(&self) -> String {
        let prerequisites = self
            .prerequisites
            .iter()
            .map(|item| format!("- [ ] {}", sentence(item)));
        let mut blocks = vec![
            format!("# Runbook: {}", self.title),
            format!("> {NOTICE}"),
            "## Before you start".to_owned(),
            lines(prerequisites),
        ];
        for part in &self.parts {
            blocks.extend(part.title.iter().map(|title| format!("## {title}")));
            let level = if part.title.is_some() { "###" } else { "##" };
            for step in &part.steps {
                blocks.push(format!("{level} {}. {}", step.number, step.title));
                blocks.extend(step_blocks(step, self.flavour));
            }
        }
        blocks.push("## Sign-off".to_owned());
        blocks.push(lines(
            SIGN_OFF.map(|label| format!("- {label}: {BLANK_LINE}")),
        ));
        blocks.join("\n\n") + "\n"
    }
}

fn step_blocks(step: &RunbookStep, flavour: Flavour) -> Vec<String> {
    let mut blocks = Vec::new();
    if let Some(reason) = &step.irreversible {
        blocks.push(format!("> **You can't undo this step.** {reason}"));
    }
    blocks.extend(step.secrets.iter().map(|secret| secret.instruction()));
    for entry in &step.entries {
        blocks.extend(entry.instruction());
        blocks.extend(entry.code(flavour).as_deref().map(code));
    }
    if let Some(expected) = &step.expected {
        blocks.push(format!("**Look for:** `{expected}`"));
    }
    if let Some(document) = &step.on_failure {
        let mut advice: Vec<_> = document.0.iter().map(block).collect();
        match (document.0.first(), advice.first_mut()) {
            (Some(Block::Paragraph(_)), Some(first)) => first.insert_str(0, "**If it fails:** "),
            _ => advice.insert(0, "**If it fails:**".to_owned()),
        }
        blocks.extend(advice);
    }
    blocks.push("- [ ] Done".to_owned());
    blocks
}

fn block(block: &Block) -> String {
    match block {
        Block::Paragraph(inlines) => sentence(inlines),
        Block::List(items) => lines(items.iter().map(|item| format!("- {}", sentence(item)))),
        Block::NumberedList { start, items } => lines(
            (*start..)
                .zip(items)
                .map(|(number, item)| format!("{number}. {}", sentence(item))),
        ),
        Block::Table { header, rows } => {
            let divider = "| --- ".repeat(header.len()) + "|";
            let body = rows.iter().map(|row| table_row(row));
            lines([table_row(header), divider].into_iter().chain(body))
        }
        Block::Code(text) => code(text),
    }
}

fn table_row(cells: &[Vec<Inline>]) -> String {
    let cells: Vec<_> = cells
        .iter()
        .map(|cell| sentence(cell).replace('|', "\\|"))
        .collect();
    format!("| {} |", cells.join(" | "))
}

fn sentence(inlines: &[Inline]) -> String {
    inlines
        .iter()
        .map(|inline| match inline {
            Inline::Text(text) => text.clone(),
            Inline::Code(text) => format!("`{text}`"),
            Inline::Strong(text) => format!("**{text}**"),
            Inline::Emphasis(text) => format!("*{text}*"),
        })
        .collect()
}

fn code(text: &str) -> String {
    format!("```\n{text}\n```")
}

fn lines(lines: impl IntoIterator<Item = String>) -> String {
    lines.into_iter().collect::<Vec<_>>().join("\n")
}
