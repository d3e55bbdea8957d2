//! `hsm-dojo review`: prints the production readiness review, as text, JSON, Markdown, or CSV.

use std::{collections::BTreeMap, mem, path::PathBuf};

use dojo_base::{
    saved,
    text::{escape_bidi, escape_control},
};
use dojo_cluster::cloud::Cluster;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_store::settings::WorldOptions;
use dojo_view::report::{Report, collection_failures, evidence_lines, questions};
use dojo_world::{
    World,
    review::{COULD_BE_WORSE, Finding, Guidance, Need, Review, evidence::Dating},
};
use serde::Serialize;

use super::{check::describe_unsupported, client_files::with_real_files, import};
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

/// The width of the column that holds each finding's status.
const STATUS_WIDTH: usize = 11;

/// Starts a line that's a command, which is never wrapped.
const COMMAND_INDENT: &str = "  ";

/// The text is wrapped to this many columns, or to the terminal's width if that's less.
const WIDTH_MAX: usize = 100;

/// One check, as one line of output. The field names are the JSON keys.
#[derive(Serialize)]
pub(super) struct Row<'a> {
    check: ReviewCheck,
    status: ReviewStatus,
    title: &'a str,
    risk: Option<String>,
    fix: Option<&'a str>,
    command: Option<&'a str>,
    needs_new_cluster: bool,
    evidence: Vec<&'a str>,
    /// When each of those files was saved, if that's known.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    evidence_times: BTreeMap<&'a str, String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    changed_on_copy: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    needs: Option<Need>,
    /// The references of the keys that the finding is about.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    keys: Vec<String>,
    cluster_id: Option<&'a str>,
    as_of: String,
}

/// What to print.
#[derive(Clone, Copy)]
enum Format {
    Text,
    Json,
    Markdown,
    Csv,
}

impl Format {
    fn of(command_args: &CommandArgs) -> Result<Self, Failure> {
        match (command_args.json, command_args.markdown, command_args.csv) {
            (false, false, false) => Ok(Self::Text),
            (true, false, false) => Ok(Self::Json),
            (false, true, false) => Ok(Self::Markdown),
            (false, false, true) => Ok(Self::Csv),
            _ => {
                Err(Subcommand::Review.usage_error("use only one of --json, --markdown, and --csv"))
            }
        }
    }

    /// Returns what goes to standard output, and a notice for standard error.
    fn render(self, world: &World, cluster: &Cluster, review: &Review) -> (String, String) {
        let report = || Report::of(world, cluster, review);
        let lines = |lines: Vec<String>| lines.join("\n") + "\n";
        let provenance = world.import.as_ref().and_then(|it| it.provenance());
        let after_failures = |notice: String| {
            [provenance.map_or_default(collection_failures), vec![notice]]
                .concat()
                .join("\n")
        };
        match self {
            Self::Markdown => (report().markdown(), String::new()),
            Self::Csv => {
                let report = report();
                (report.keys_csv(), after_failures(report.keys_notice()))
            }
            Self::Json => {
                let rows = rows(review).map(|row| saved::write(&row)).collect();
                // Every line of the JSON is a check, so the conclusion goes to standard error.
                let notice = describe_source(review)
                    .map_or_default(|source| format!("{}.\n{source}", review.headline()));
                (lines(rows), after_failures(notice))
            }
            Self::Text => {
                let width = Screen::new().columns().min(WIDTH_MAX);
                let notice = review.imported_at().map_or_default(|_| {
                    let mut notes = report().script_notes;
                    notes.push("For the full report, with keys and users, add --markdown.".into());
                    notes.join("\n")
                });
                (lines(text_lines(review, width)), notice)
            }
        }
    }
}

pub(crate) fn run(mut command_args: CommandArgs) -> Result<i32, Failure> {
    let format = Format::of(&command_args)?;
    let fail_on = command_args.fail_on.unwrap_or(ReviewStatus::MustFix);
    let (review, (output, notice)) = if command_args.init.from.is_empty() {
        let target = Target::new(Subcommand::Review, command_args)?;
        if let Some(extra) = target.operands.first() {
            return Err(Subcommand::Review.usage_error(&format!("unexpected argument {extra:?}")));
        }
        let (world, directory) = target.world_and_directory()?;
        let world = with_real_files(&world, directory.as_ref());
        let cluster = target.cluster(&world)?;
        print_notice(&describe_unsupported(&world.unsupported));
        let review = Review::of_cluster(&world, cluster);
        let rendered = format.render(&world, cluster, &review);
        target.ensure_intact()?;
        (review, rendered)
    } else {
        let world = import_files(&mut command_args)?;
        let review = Review::of(&world);
        let rendered = format.render(&world, world.cluster.current(), &review);
        (review, rendered)
    };

    Screen::new().print(&output)?;
    let notice: Vec<_> = notice.lines().map(escape).collect();
    print_notice(&notice.join("\n"));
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

/// Reads the files after `--from`, which a shell pattern can turn into several arguments.
fn import_files(command_args: &mut CommandArgs) -> Result<World, Failure> {
    let WorldOptions { state, preset, .. } = &command_args.world_options;
    if state.is_some() || preset.is_some() {
        return Err(Subcommand::Review.usage_error("--from can't be used with --state or --preset"));
    }
    let mut paths = mem::take(&mut command_args.init.from);
    paths.extend(command_args.operands.iter().map(PathBuf::from));
    // Nothing that the seed decides is reviewed.
    let imported = import::build(&paths, None, command_args.cluster_id.as_deref(), 1)?;
    // The review itself names the runs that it set aside.
    let provenance = imported
        .world
        .import
        .as_ref()
        .and_then(|it| it.provenance());
    let is_set_aside = |name| provenance.is_some_and(|it| it.set_aside.contains(name));
    for (name, reason) in imported
        .summary
        .skipped
        .iter()
        .filter(|it| !is_set_aside(&it.0))
    {
        print_notice(&escape(&format!("Skipped {name}: {reason}")));
    }
    Ok(imported.world)
}

/// Returns `true` for a skipped finding that says how to make the check another way.
fn is_unmade(finding: &Finding) -> bool {
    finding.status == ReviewStatus::NotApplicable && !finding.fix.is_empty()
}

/// Says when the files were saved, or returns `None` if the review isn't of a copy.
fn describe_source(review: &Review) -> Option<String> {
    review.imported_at()?;
    let date = review.as_of().format("%F %H:%M UTC");
    let is_changed = review.findings.iter().any(|(_, it)| it.is_changed);
    let changes = if is_changed {
        " A finding says so if it includes changes that you've made to the copy."
    } else {
        ""
    };
    Some(match review.dating() {
        _ if review.is_sample() => format!("This is the sample, not a real cluster.{changes}"),
        Some(Dating::Collected) => format!("This is a real cluster as of {date}.{changes}"),
        Some(_) => format!(
            "This is a real cluster. Its newest file is dated {date}, but may show an earlier \
             state.{changes}"
        ),
        None => format!("This is a real cluster, whose files were imported on {date}.{changes}"),
    })
}

pub(super) fn rows(review: &Review) -> impl Iterator<Item = Row<'_>> {
    (review.findings.iter()).map(|(check, finding)| row(review, *check, finding))
}

fn row<'a>(review: &'a Review, check: ReviewCheck, finding: &'a Finding) -> Row<'a> {
    const TIME: &str = "%FT%H:%M:%SZ";
    let is_problem = finding.is_problem();
    Row {
        check,
        status: finding.status,
        title: &finding.title,
        risk: is_problem.then(|| finding.full_risk()),
        fix: (is_problem || is_unmade(finding)).then_some(&finding.fix),
        command: finding.command.as_deref(),
        needs_new_cluster: finding.needs_new_cluster,
        evidence: finding.evidence.iter().map(|it| &*it.file).collect(),
        evidence_times: (finding.evidence.iter())
            .filter_map(|it| Some((&*it.file, it.saved?.format(TIME))))
            .collect(),
        changed_on_copy: finding.is_changed,
        needs: finding.need,
        keys: (finding.keys.iter().map(|it| format!("{it:#018x}"))).collect(),
        cluster_id: review.settings().map(|it| it.id.as_str()),
        as_of: review.as_of().format(TIME),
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
            .map(|subject| escape_control(&subject).into_owned()),
    );
    if let Some(source) = describe_source(review) {
        lines.extend(prose::wrap(&source, "", width));
    }
    lines.push(String::new());

    let mut add = |label: &str, text: &str| {
        let prefix = format!("{label:STATUS_WIDTH$}");
        match text.strip_prefix(COMMAND_INDENT) {
            Some(_) => lines.push(prefix + &escape(text)),
            None if text.is_empty() => lines.push(String::new()),
            None => lines.extend(prose::wrap(&escape(text), &prefix, width)),
        }
    };
    let findings = || review.findings.iter();
    for (check, finding) in findings().filter(|(_, it)| it.is_problem()) {
        add(finding.label(), &finding.title);
        for detail in details(review, *check, finding) {
            add("", &detail);
        }
        add("", "");
    }
    for need in [Need::Data, Need::ManualCheck] {
        for question in questions(review, need, &[]) {
            add(
                need.label(),
                &format!("{}: {}", question.checks.join(", "), question.reason),
            );
            add("", &format!("To check: {}", question.advice));
            add("", "");
        }
    }
    for (_, finding) in findings().filter(|(_, it)| !it.is_problem() && it.need.is_none()) {
        add(finding.label(), &finding.title);
        if is_unmade(finding) {
            add("", &format!("To check: {}", finding.fix));
        }
    }
    lines
}

/// Returns the paragraphs and commands that follow a problem's title.
fn details(review: &Review, check: ReviewCheck, finding: &Finding) -> Vec<String> {
    let mut risk = format!("Risk: {}", finding.risk);
    if finding.could_be_worse() {
        risk = format!("{risk} {COULD_BE_WORSE}");
    }
    let fix_label = if finding.needs_new_cluster {
        "Fix (requires a new cluster)"
    } else {
        "Fix"
    };
    let mut details = vec![risk, format!("{fix_label}: {}", finding.fix)];
    for group in finding.command_groups() {
        details.extend((!group.caution.is_empty()).then(|| group.caution.to_owned()));
        details.extend(
            group
                .commands
                .lines()
                .map(|it| format!("{COMMAND_INDENT}{it}")),
        );
    }
    if review.imported_at().is_some() {
        let evidence = evidence_lines(&finding.evidence, false).into_iter();
        details.extend(evidence.map(|line| format!("Evidence: {line}")));
        details.push(format!("Guidance: {}", Guidance::of(check).name));
    }
    details.extend(
        check
            .lesson()
            .map(|id| format!("Practice: hsm-dojo --lesson {id}")),
    );
    details
}

fn escape(text: &str) -> String {
    escape_bidi(&escape_control(text)).to_string()
}
