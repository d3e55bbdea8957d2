//! The readiness review as a document that can be handed to someone else. The page, the Markdown,
//! and the CSV all come from one [`Report`].

mod evidence;
mod keys;
mod markdown;
mod questions;
mod tables;

use std::collections::BTreeMap;

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::cloud::Cluster;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::{
    World,
    review::{
        COULD_BE_WORSE, Finding, Inventory, Need, Review,
        evidence::{Dating, InputFile, Provenance},
    },
};

pub use self::{
    evidence::evidence_lines,
    questions::{Question, questions},
    tables::{Cell, Style, Table},
};

/// Ends every report.
pub const SCOPE: &str = "The checks follow the best practices in the AWS CloudHSM User Guide and \
    NIST's advice on keys. The thresholds and the ranking are HSM Dojo's. The checks don't cover IAM, monitoring, capacity, or other clusters, and this \
    report isn't a compliance assessment. HSM Dojo isn't affiliated with AWS or any other vendor.";

/// The heading for [`Report::script_notes`].
pub const SCRIPT_NOTES_TITLE: &str = "What failed or was left out";

/// The heading for [`Report::needs_data`].
pub const NEEDS_DATA_TITLE: &str = "What's missing";

/// The heading for [`Report::by_hand`].
pub const BY_HAND_TITLE: &str = "Check by hand";

/// What a report with no findings says instead.
pub const NO_FINDINGS: &str = "The checks that could be made found no problems.";

/// How many of the things that the script skipped a report shows.
const SCRIPT_NOTES_MAX: usize = 30;

/// A finding's text names at most this many keys.
const MENTIONED_KEYS_MAX: usize = 6;

/// Everything in the document, in order. Its text marks code with backticks, apart from table cells.
#[derive(Clone, Debug, PartialEq)]
pub struct Report {
    /// The conclusion, which names the cluster.
    pub title: String,
    /// How many checks there are.
    pub check_count: usize,
    /// How many checks had each result, as in `2 warnings`.
    pub totals: Vec<(ReviewStatus, String)>,
    /// What the report is about, as labels and values.
    pub identity: Vec<(&'static str, String)>,
    /// What a reader has to know about those values.
    pub remarks: Vec<&'static str>,
    /// The findings, worst first.
    pub problems: Vec<Problem>,
    /// What more files could show.
    pub needs_data: Vec<Question>,
    /// Every command that failed, each file that was set aside, and then what the script skipped.
    pub script_notes: Vec<String>,
    /// What no file can show.
    pub by_hand: Vec<Question>,
    /// The keys.
    pub keys: Table,
    /// The other inventories, then the remaining checks, and then the sources.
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
    /// What can go wrong, which leaves the reason for any doubt to the report's questions.
    pub risk: String,
    /// The commands or files that the check read, and when they're from.
    pub evidence: Vec<String>,
    /// Every key that it's about, if there are too many for the finding's text.
    pub keys: Vec<String>,
}

impl Report {
    /// Reports on `cluster`, which must be one of the clusters in `world` and have this `review`.
    pub fn of(world: &World, cluster: &Cluster, review: &Review) -> Self {
        let inventory = Inventory::of(world, cluster);
        let provenance = world.import.as_ref().and_then(|it| it.provenance());
        let id = review.settings().map_or("the account", |it| &it.id);
        let lists = [
            ("Key list", &*inventory.keys.doubts),
            ("User list", &inventory.users.doubts),
            ("HSM list", &inventory.hsms.doubts),
            ("Certificate list", &inventory.certificates.doubts),
            ("Backup list", &inventory.backups.doubts),
            ("Client list", &inventory.clients.doubts),
        ];
        let has_one_file = provenance.is_some_and(|it| it.files.len() == 1);
        let mut tables = vec![
            tables::users(&inventory.users),
            tables::hsms(&inventory.hsms),
            tables::certificates(&inventory.certificates),
            tables::backups(&inventory.backups, review),
            tables::clients(&inventory.clients),
            tables::other_checks(review),
            tables::guidance(review),
        ];
        tables.extend(tables::commands(review));
        tables.extend(provenance.map(tables::files));
        Self {
            title: title(review, id),
            check_count: review.findings.len(),
            totals: totals(review),
            identity: identity(review, provenance),
            remarks: remarks(review, &inventory),
            problems: problems(review, &inventory, has_one_file),
            script_notes: provenance.map_or_default(script_notes),
            needs_data: questions(review, Need::Data, &lists),
            by_hand: questions(review, Need::ManualCheck, &lists),
            keys: keys::table(&inventory),
            tables,
            file_stem: format!("{}-{}", cluster.id(), review.as_of().format("%F")),
            inventory,
        }
    }

    /// Returns the headings of the sections after the findings that still need someone's attention.
    pub fn open_sections(&self) -> impl Iterator<Item = &'static str> {
        [
            (NEEDS_DATA_TITLE, self.needs_data.is_empty()),
            (SCRIPT_NOTES_TITLE, self.script_notes.is_empty()),
            (BY_HAND_TITLE, self.by_hand.is_empty()),
        ]
        .into_iter()
        .filter_map(|(title, is_empty)| (!is_empty).then_some(title))
    }
}

fn count_needing(review: &Review, need: Need) -> usize {
    let findings = review.findings.iter();
    findings.filter(|(_, it)| it.need == Some(need)).count()
}

fn title(review: &Review, id: &str) -> String {
    let title = match review.count(ReviewStatus::MustFix) {
        0 if count_needing(review, Need::Data) > 0 => format!("The review of {id} needs more data"),
        0 => format!("No must-fix problems found in {id}"),
        count => format!("{} to fix in {id}", pluralize(count, "problem")),
    };
    let prefix = if review.is_sample() { "Sample: " } else { "" };
    format!("{prefix}{title}")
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
    identity.push(match review.imported_at() {
        Some(time) => ("Reviewed", format_time(time)),
        None => ("Lab time", format_time(review.as_of())),
    });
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
            review.is_sample(),
            "This is a sample. It describes a simulated cluster that was given problems on purpose.",
        ),
        (
            is_changed && !review.is_sample(),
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

fn problems(review: &Review, inventory: &Inventory, has_one_file: bool) -> Vec<Problem> {
    let keys = inventory.keys.items.iter();
    let by_reference: BTreeMap<_, _> = keys.map(|key| (key.reference, key)).collect();
    let problems = review.findings.iter().filter(|(_, it)| it.is_problem());
    let problem = |(check, finding): &(ReviewCheck, Finding)| {
        let keys = finding.keys.iter().filter_map(|it| by_reference.get(it));
        Problem {
            check: *check,
            finding: finding.clone(),
            risk: if finding.could_be_worse() {
                format!("{} {COULD_BE_WORSE}", finding.risk)
            } else {
                finding.risk.clone()
            },
            evidence: evidence_lines(&finding.evidence, has_one_file),
            keys: match finding.keys.len() {
                ..=MENTIONED_KEYS_MAX => Vec::new(),
                _ => keys.map(|key| key.mention()).collect(),
            },
        }
    };
    let mut problems: Vec<_> = problems.map(problem).collect();
    // Any other change would miss an HSM that isn't responding.
    problems.sort_by_key(|it| (it.finding.status, it.check != ReviewCheck::HsmHealth));
    problems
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
