//! `hsm-dojo review`: prints the production readiness review, as text or JSON.

use dojo_base::{saved, text::escape_control};
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::review::{Finding, Review, status_label};
use serde::Serialize;

use super::{check::describe_unsupported, client_files::with_real_files};
use crate::{
    args::options::{CommandArgs, Subcommand},
    commands::target::Target,
    failure::Failure,
    terminal::{
        prose,
        screen::{Screen, print_notice},
    },
};

/// Exit status if a finding is at least as serious as `--fail-on`.
const EXIT_FAILED: i32 = 1;

/// The width of the column that holds each finding's status.
const STATUS_WIDTH: usize = 10;

/// The text is wrapped to this many columns, or to the terminal's width if that's less.
const WIDTH_MAX: usize = 100;

/// One check, as one line of output. The field names are the JSON keys.
#[derive(Serialize)]
pub(super) struct Row<'a> {
    check: ReviewCheck,
    status: ReviewStatus,
    title: &'a str,
    risk: Option<&'a str>,
    fix: Option<&'a str>,
    command: Option<&'a str>,
    needs_new_cluster: bool,
}

pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let json = command_args.json;
    let fail_on = command_args.fail_on.unwrap_or(ReviewStatus::MustFix);
    let target = Target::new(Subcommand::Review, command_args)?;
    if let Some(extra) = target.operands.first() {
        return Err(Subcommand::Review.usage_error(&format!("unexpected argument {extra:?}")));
    }
    let (world, directory) = target.world_and_directory()?;
    let world = with_real_files(&world, directory.as_ref());
    let cluster = target.cluster(&world)?;
    print_notice(&describe_unsupported(&world.unsupported));
    let review = Review::of_cluster(&world, cluster);
    target.ensure_intact()?;

    let mut screen = Screen::new();
    let lines = if json {
        review
            .findings
            .iter()
            .map(|finding| saved::write(&row(finding)))
            .collect()
    } else {
        text_lines(&review, screen.columns().min(WIDTH_MAX))
    };
    screen.print(&(lines.join("\n") + "\n"))?;
    let has_failed = review
        .findings
        .iter()
        .any(|(_, finding)| finding.status <= fail_on);
    Ok(if has_failed { EXIT_FAILED } else { 0 })
}

pub(super) fn row((check, finding): &(ReviewCheck, Finding)) -> Row<'_> {
    let is_problem = finding.is_problem();
    Row {
        check: *check,
        status: finding.status,
        title: &finding.title,
        risk: is_problem.then_some(&finding.risk),
        fix: is_problem.then_some(&finding.fix),
        command: finding.command.as_deref(),
        needs_new_cluster: finding.needs_new_cluster,
    }
}

/// Formats the review for a terminal that's `width` columns wide.
pub(crate) fn text_lines(review: &Review, width: usize) -> Vec<String> {
    let totals: Vec<_> = review.totals().into_iter().map(|(_, text)| text).collect();
    let headline = format!("{} ({}).", review.headline(), totals.join(", "));
    let mut lines = prose::wrap(&headline, "", width);
    lines.extend(
        review
            .subject()
            .map(|subject| escape_control(subject).into_owned()),
    );
    lines.push(String::new());

    let indent = " ".repeat(STATUS_WIDTH);
    for (check, finding) in &review.findings {
        let status = format!("{:STATUS_WIDTH$}", status_label(finding.status));
        lines.extend(prose::wrap(&escape_control(&finding.title), &status, width));
        if !finding.is_problem() {
            continue;
        }
        let fix_label = if finding.needs_new_cluster {
            "Fix (requires a new cluster)"
        } else {
            "Fix"
        };
        for text in [
            format!("Risk: {}", finding.risk),
            format!("{fix_label}: {}", finding.fix),
        ] {
            lines.extend(prose::wrap(&escape_control(&text), &indent, width));
        }
        lines.extend(
            finding
                .command
                .iter()
                .map(|command| format!("{indent}  {command}")),
        );
        lines.extend(
            check
                .lesson()
                .map(|id| format!("{indent}Practice: hsm-dojo --lesson {id}")),
        );
        lines.push(String::new());
    }
    lines
}
