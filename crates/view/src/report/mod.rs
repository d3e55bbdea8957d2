//! The readiness review as a document that can be handed to someone else. The page, the Markdown,
//! and the CSV all come from one [`Report`].

mod keys;
mod markdown;
mod tables;

use std::collections::BTreeMap;

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::cloud::Cluster;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::{
    World,
    review::{Finding, Inventory, Need, Review, check_label, evidence::Provenance},
};

pub use self::tables::{Cell, Style, Table};

/// Ends every report.
pub const SCOPE: &str = "The checks follow the best practices in the AWS CloudHSM User Guide and \
    NIST's advice on keys. They don't cover IAM, monitoring, capacity, or other clusters, and this \
    report isn't a compliance assessment. HSM Dojo isn't affiliated with AWS or any other vendor.";

/// Introduces [`Report::script_notes`].
pub const SCRIPT_NOTES_TITLE: &str = "The script reported:";

/// How many of the script's notes a report shows.
const SCRIPT_NOTES_MAX: usize = 30;

/// A finding's text names at most this many keys.
const MENTIONED_KEYS_MAX: usize = 6;

/// Everything in the document, in order. Its text marks code with backticks, apart from table cells.
#[derive(Clone, Debug, PartialEq)]
pub struct Report {
    /// The conclusion, which names the cluster.
    pub title: String,
    /// How many checks had each result, as in `2 warnings`.
    pub totals: Vec<(ReviewStatus, String)>,
    /// What the report is about, as labels and values.
    pub identity: Vec<(&'static str, String)>,
    /// What a reader has to know about those values.
    pub remarks: Vec<&'static str>,
    /// The findings, worst first.
    pub problems: Vec<Problem>,
    /// The checks that more files could decide.
    pub needs_data: Vec<Question>,
    /// What the collection script skipped or couldn't read, if any check needs more data.
    pub script_notes: Vec<String>,
    /// The checks that no file can decide.
    pub by_hand: Vec<Question>,
    /// The keys.
    pub keys: Table,
    /// The users, HSMs, backups, and clients, then the remaining checks, and then the files.
    pub tables: Vec<Table>,
    /// A name for downloads, without an extension.
    pub file_stem: String,
    inventory: Inventory,
}

/// A check that found something.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    /// The check.
    pub check: ReviewCheck,
    /// What it found.
    pub finding: Finding,
    /// Every key that it's about, if there are too many for the finding's text.
    pub keys: Vec<String>,
}

/// Something that one or more checks couldn't tell.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// The checks' names.
    pub checks: Vec<&'static str>,
    /// What isn't known, with no final period.
    pub reason: String,
    /// How to find out.
    pub advice: String,
}

impl Report {
    /// Reports on `cluster`, which must be one of the clusters in `world` and have this `review`.
    pub fn of(world: &World, cluster: &Cluster, review: &Review) -> Self {
        let inventory = Inventory::of(world, cluster);
        let provenance = world.import.as_ref().and_then(|it| it.provenance());
        let id = review.settings().map_or("the account", |it| &it.id);
        let needs_data = questions(review, Need::Data);
        let mut tables = vec![
            tables::users(&inventory.users),
            tables::hsms(&inventory.hsms),
            tables::backups(&inventory.backups, review),
            tables::clients(&inventory.clients),
            tables::other_checks(review),
        ];
        tables.extend(provenance.map(tables::files));
        Self {
            title: title(review, id),
            totals: totals(review),
            identity: identity(review, provenance),
            remarks: remarks(review, &inventory),
            problems: problems(review, &inventory),
            script_notes: (provenance.filter(|_| !needs_data.is_empty()))
                .map_or_default(script_notes),
            needs_data,
            by_hand: questions(review, Need::ManualCheck),
            keys: keys::table(&inventory),
            tables,
            file_stem: format!("{}-{}", cluster.id(), review.as_of().format("%F")),
            inventory,
        }
    }
}

fn count_needing(review: &Review, need: Need) -> usize {
    let findings = review.findings.iter();
    findings.filter(|(_, it)| it.need == Some(need)).count()
}

fn title(review: &Review, id: &str) -> String {
    match review.count(ReviewStatus::MustFix) {
        0 if count_needing(review, Need::Data) > 0 => format!("The review of {id} needs more data"),
        0 => format!("No must-fix problems found in {id}"),
        count => format!("{} to fix in {id}", pluralize(count, "problem")),
    }
}

fn totals(review: &Review) -> Vec<(ReviewStatus, String)> {
    let mut totals = review.totals();
    let end = totals.partition_point(|(status, _)| *status < ReviewStatus::Passed);
    let needs =
        [Need::Data, Need::ManualCheck].map(|need| match (need, count_needing(review, need)) {
            (_, 0) => None,
            (Need::Data, 1) => Some("1 needs more data".to_owned()),
            (Need::Data, count) => Some(format!("{count} need more data")),
            (Need::ManualCheck, count) => Some(format!("{count} to check by hand")),
        });
    let needs = needs.into_iter().flatten();
    totals.splice(end..end, needs.map(|it| (ReviewStatus::NotApplicable, it)));
    totals
}

fn format_time(time: LabTime) -> String {
    time.format("%F %H:%M UTC")
}

fn identity(review: &Review, provenance: Option<&Provenance>) -> Vec<(&'static str, String)> {
    let mut identity = Vec::new();
    if review.imported_at().is_some() {
        let account = provenance.and_then(|it| it.account.as_deref());
        identity.push(("Account", account.unwrap_or("Not in the files").to_owned()));
    }
    if let Some(settings) = review.settings() {
        identity.extend([
            ("Cluster", settings.id.clone()),
            ("Region", settings.region.clone()),
            ("State", review.state().to_owned()),
            ("HSM type", settings.hsm_type.clone()),
            ("Mode", settings.mode.clone()),
        ]);
    }
    let period = provenance.and_then(Provenance::period);
    identity.push(
        match period.map(|(first, last)| [first, last].map(format_time)) {
            Some([first, last]) if first == last => ("Collected", first),
            Some([first, last]) => ("Collected", format!("{first} to {last}")),
            None if review.imported_at().is_some() => ("Imported", format_time(review.as_of())),
            None => ("Lab time", format_time(review.as_of())),
        },
    );
    identity.push((
        "Reviewed by",
        concat!("HSM Dojo ", env!("CARGO_PKG_VERSION")).to_owned(),
    ));
    identity
}

fn remarks(review: &Review, inventory: &Inventory) -> Vec<&'static str> {
    let is_changed = review.findings.iter().any(|(_, it)| it.is_changed)
        || inventory.users.is_changed
        || inventory.keys.is_changed;
    [
        (
            review.imported_at().is_none(),
            "This is a simulated cluster, not a real one.",
        ),
        (
            is_changed,
            "This report includes changes that were made on a simulated copy, so it no longer \
             describes the real cluster.",
        ),
        (
            review.settings().is_some_and(|it| it.mode == "NON_FIPS"),
            "The cluster is in non-FIPS mode, so the HSMs' FIPS 140 validation doesn't apply. \
             Changing the mode takes a new cluster.",
        ),
    ]
    .into_iter()
    .filter_map(|(applies, remark)| applies.then_some(remark))
    .collect()
}

fn problems(review: &Review, inventory: &Inventory) -> Vec<Problem> {
    let keys = inventory.keys.items.iter();
    let by_reference: BTreeMap<_, _> = keys.map(|key| (key.reference, key)).collect();
    let problems = review.findings.iter().filter(|(_, it)| it.is_problem());
    let problem = |(check, finding): &(ReviewCheck, Finding)| {
        let keys = finding.keys.iter().filter_map(|it| by_reference.get(it));
        Problem {
            check: *check,
            finding: finding.clone(),
            keys: match finding.keys.len() {
                ..=MENTIONED_KEYS_MAX => Vec::new(),
                _ => keys.map(|key| key.mention()).collect(),
            },
        }
    };
    problems.map(problem).collect()
}

/// Gives the checks that wait for the same thing one entry.
fn questions(review: &Review, need: Need) -> Vec<Question> {
    let mut questions = Vec::<Question>::new();
    for (check, finding) in review.findings.iter().filter(|it| it.1.need == Some(need)) {
        let is_same = |it: &&mut Question| it.reason == finding.title && it.advice == finding.fix;
        match questions.iter_mut().find(is_same) {
            Some(question) => question.checks.push(check_label(*check)),
            None => questions.push(Question {
                checks: vec![check_label(*check)],
                reason: finding.title.clone(),
                advice: finding.fix.clone(),
            }),
        }
    }
    questions
}

fn script_notes(provenance: &Provenance) -> Vec<String> {
    let mut notes: Vec<_> = (provenance.files.iter())
        .flat_map(|file| {
            file.notes.iter().map(|note| match provenance.files.len() {
                1 => note.clone(),
                _ => format!("`{}`: {note}", file.name),
            })
        })
        .collect();
    if notes.len() > SCRIPT_NOTES_MAX {
        let rest = notes.split_off(SCRIPT_NOTES_MAX);
        notes.push(format!("The files have {} more.", rest.len()));
    }
    notes
}
