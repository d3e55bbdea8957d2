//! Formats the report as a Markdown file, in which names from the user's files stay text.

use dojo_base::text::{escape_bidi, escape_control};
use dojo_world::review::{Finding, status_label};

use super::model::Checked;
use crate::web::panel::{advice_label, import_note, scope_note};

pub(super) fn file_name(checked: &Checked) -> String {
    let date = checked.copy.world().clock.format("%F");
    format!("review-{}-{date}.md", checked.copy.cluster_id())
}

pub(super) fn report(checked: &Checked) -> String {
    let Checked {
        review, summary, ..
    } = checked;
    let totals: Vec<_> = review.totals().into_iter().map(|(_, text)| text).collect();
    let mut blocks = vec!["# Readiness review".to_owned()];
    blocks.extend(review.subject().map(text));
    blocks.extend(import_note(review));
    blocks.push(format!(
        "**{}** ({}).",
        review.headline(),
        totals.join(", ")
    ));
    for (_, finding) in &review.findings {
        blocks.extend(finding_blocks(finding));
    }
    for (title, files) in [("read", &summary.read), ("skipped", &summary.skipped)] {
        if !files.is_empty() {
            let items: Vec<_> = (files.iter())
                .map(|(name, note)| format!("- {}: {}", text(name), marked_up(note)))
                .collect();
            blocks.extend([format!("## Files {title}"), items.join("\n")]);
        }
    }
    if !summary.missing.is_empty() {
        blocks.push("## Missing files".to_owned());
    }
    for (what, command) in &summary.missing {
        blocks.extend([marked_up(what), code_block(command)]);
    }
    blocks.extend(["## Scope".to_owned(), scope_note(review).to_owned()]);
    blocks.join("\n\n") + "\n"
}

fn finding_blocks(finding: &Finding) -> Vec<String> {
    let status = status_label(finding.status);
    let mut blocks = vec![format!("## {status}: {}", marked_up(&finding.title))];
    let evidence: Vec<_> = finding
        .evidence
        .iter()
        .map(|it| text(&it.label()))
        .collect();
    let notes = [
        ("Risk", marked_up(&finding.risk)),
        (advice_label(finding), marked_up(&finding.fix)),
        ("Evidence", evidence.join(", ")),
    ];
    for (label, note) in notes.iter().filter(|(_, note)| !note.is_empty()) {
        blocks.push(format!("**{label}:** {note}"));
    }
    blocks.extend(finding.command.as_deref().map(code_block));
    blocks
}

fn one_line(text: &str) -> String {
    escape_bidi(&escape_control(text)).replace('\n', " ")
}

fn text(text: &str) -> String {
    let mut escaped = String::new();
    for character in one_line(text).chars() {
        if r"\`*_[]<>&#|~$".contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

/// Escapes everything but the spans that backticks mark as code.
fn marked_up(source: &str) -> String {
    let pieces = source.split('`').zip([false, true].into_iter().cycle());
    pieces
        .map(|(piece, is_code)| {
            if is_code && !piece.is_empty() {
                format!("`{}`", one_line(piece))
            } else {
                text(piece)
            }
        })
        .collect()
}

/// Indents the block, because its text could close a fence.
fn code_block(code: &str) -> String {
    let lines: Vec<_> = (code.lines())
        .map(|line| format!("    {}", one_line(line)))
        .collect();
    lines.join("\n")
}
