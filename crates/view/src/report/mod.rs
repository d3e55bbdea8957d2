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
    review::{
        Finding, Inventory, Need, Review, check_label,
        evidence::{Dating, InputFile, Provenance},
    },
};

pub use self::tables::{Cell, Style, Table};

/// Ends every report.
pub const SCOPE: &str = "The checks follow the best practices in the AWS CloudHSM User Guide and \
    NIST's advice on keys. They don't cover IAM, monitoring, capacity, or other clusters, and this \
    report isn't a compliance assessment. HSM Dojo isn't affiliated with AWS or any other vendor.";

/// The heading for [`Report::script_notes`].
pub const SCRIPT_NOTES_TITLE: &str = "What failed or was left out";

/// How many of the things that the script skipped a report shows.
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
    /// Every command that failed, each file that was set aside, and then what the script skipped.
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
            script_notes: provenance.map_or_default(script_notes),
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
    for dating in [Dating::Collected, Dating::Modified, Dating::Unknown] {
        let period = provenance.and_then(|it| it.period(dating));
        identity.extend(period.map(|(first, last)| {
            let [first, last] = [first, last].map(format_time);
            let times = if first == last {
                first
            } else {
                format!("{first} to {last}")
            };
            let label = if dating == Dating::Modified {
                "Files last modified"
            } else {
                dating.label()
            };
            (label, times)
        }));
    }
    if review.dating().is_none() {
        let label = review.imported_at().map_or("Lab time", |_| "Imported");
        identity.push((label, format_time(review.as_of())));
    }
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
        (
            review.imported_at().is_some()
                && review
                    .settings()
                    .is_some_and(|it| it.hsm_type == "hsm1.medium"),
            "hsm1.medium has reached end of support. Plan to migrate the cluster to hsm2m.medium.",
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

/// Lists the script's failed commands, and the files that were too old to use.
pub fn collection_failures(provenance: &Provenance) -> Vec<String> {
    let set_aside = provenance.set_aside.iter().map(|name| {
        format!("`{name}` was set aside, because it's more than a week older than the newest run.")
    });
    (from_each_file(provenance, |file| &file.failures).chain(set_aside)).collect()
}

fn from_each_file(
    provenance: &Provenance,
    sentences: fn(&InputFile) -> &Vec<String>,
) -> impl Iterator<Item = String> {
    provenance.files.iter().flat_map(move |file| {
        sentences(file)
            .iter()
            .map(|it| match provenance.files.len() {
                1 => it.clone(),
                _ => format!("`{}`: {it}", file.name),
            })
    })
}

fn script_notes(provenance: &Provenance) -> Vec<String> {
    let mut notes: Vec<_> = from_each_file(provenance, |file| &file.notes).collect();
    if notes.len() > SCRIPT_NOTES_MAX {
        let rest = notes.split_off(SCRIPT_NOTES_MAX);
        notes.push(format!("The files have {} more notes.", rest.len()));
    }
    [collection_failures(provenance), notes].concat()
}
