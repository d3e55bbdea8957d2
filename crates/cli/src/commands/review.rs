//! `hsm-dojo review`: prints the production readiness review, as text or JSON.

use std::collections::BTreeMap;

use dojo_base::{
    saved,
    text::{escape_bidi, escape_control},
};
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::review::{Finding, Review, check_label, evidence::Source, status_label};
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

/// Exit status if nothing failed, but the review is inconclusive.
const EXIT_INCONCLUSIVE: i32 = 3;

/// How many file names the text lists for a finding before it only counts the rest.
const LISTED_FILES_MAX: usize = 8;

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
    evidence: Vec<&'a str>,
    /// When each of those files was saved, if that's known.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    evidence_times: BTreeMap<&'a str, String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    changed_on_copy: bool,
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
        // Every line of the JSON is a check, so the date and the conclusion go to standard error.
        if let Some(source) = describe_source(&review) {
            print_notice(&format!("{}.\n{source}", review.headline()));
        }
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
    Ok(if has_failed {
        EXIT_FAILED
    } else if review.is_inconclusive() {
        EXIT_INCONCLUSIVE
    } else {
        0
    })
}

/// Returns `true` for a skipped finding that says how to make the check another way.
fn is_unmade(finding: &Finding) -> bool {
    finding.status == ReviewStatus::NotApplicable && !finding.fix.is_empty()
}

/// Says when the copy was made, or returns `None` if the review isn't of a copy.
fn describe_source(review: &Review) -> Option<String> {
    let date = review.imported_at()?.format("%F %H:%M UTC");
    Some(format!(
        "This is a copy of a real cluster, imported on {date}. A finding says so if it includes \
         changes that you've made to the copy."
    ))
}

pub(super) fn row((check, finding): &(ReviewCheck, Finding)) -> Row<'_> {
    let is_problem = finding.is_problem();
    Row {
        check: *check,
        status: finding.status,
        title: &finding.title,
        risk: is_problem.then_some(&finding.risk),
        fix: (is_problem || is_unmade(finding)).then_some(&finding.fix),
        command: finding.command.as_deref(),
        needs_new_cluster: finding.needs_new_cluster,
        evidence: finding.evidence.iter().map(|it| &*it.file).collect(),
        evidence_times: (finding.evidence.iter())
            .filter_map(|it| Some((&*it.file, it.saved?.format("%FT%H:%M:%SZ"))))
            .collect(),
        changed_on_copy: finding.is_changed,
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
    if let Some(source) = describe_source(review) {
        lines.extend(prose::wrap(&source, "", width));
    }
    lines.push(String::new());

    let indent = " ".repeat(STATUS_WIDTH);
    for (check, finding) in &review.findings {
        let status = format!("{:STATUS_WIDTH$}", status_label(finding.status));
        // Several checks can be skipped for the same reason.
        let title = if is_unmade(finding) {
            format!("{}: {}", check_label(*check), finding.title)
        } else {
            finding.title.clone()
        };
        lines.extend(prose::wrap(&escape(&title), &status, width));
        let detail = |text: &str| prose::wrap(&escape(text), &indent, width);
        if !finding.evidence.is_empty() {
            lines.extend(detail(&format!(
                "Evidence: {}",
                list_files(&finding.evidence)
            )));
        }
        if is_unmade(finding) {
            lines.extend(detail(&format!("To check: {}", finding.fix)));
        } else if !finding.is_problem() {
            continue;
        }
        if finding.is_problem() {
            let fix_label = if finding.needs_new_cluster {
                "Fix (requires a new cluster)"
            } else {
                "Fix"
            };
            lines.extend(detail(&format!("Risk: {}", finding.risk)));
            lines.extend(detail(&format!("{fix_label}: {}", finding.fix)));
        }
        let commands = finding.command.iter().flat_map(|command| command.lines());
        lines.extend(commands.map(|command| format!("{indent}  {}", escape(command))));
        lines.extend(
            check
                .lesson()
                .filter(|_| finding.is_problem())
                .map(|id| format!("{indent}Practice: hsm-dojo --lesson {id}")),
        );
        lines.push(String::new());
    }
    lines
}

fn escape(text: &str) -> String {
    escape_bidi(&escape_control(text)).to_string()
}

fn list_files(sources: &[Source]) -> String {
    let names: Vec<_> = sources.iter().map(Source::label).collect();
    match names.split_at_checked(LISTED_FILES_MAX) {
        Some((listed, rest)) if !rest.is_empty() => {
            format!("{}, and {} more", listed.join(", "), rest.len())
        }
        _ => names.join(", "),
    }
}
