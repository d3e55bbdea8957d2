//! Follows "Check a cluster" on clusters with problems, imports the files, and compares the copy's
//! review with the original's.

use std::{
    collections::{BTreeMap, BTreeSet},
    convert::identity,
};

use dojo_cluster::{hsm::UserType, secret::Salt};
use dojo_import::{ImportError, Importer};
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::{
    World,
    review::{Finding, Need, Review},
};

use super::{
    CHECK, Case,
    drift::{Drift, production},
    find,
    flaws::Flaw,
    operator::Operator,
    promises,
};
use crate::{
    runbooks::leftovers,
    support::{effort, runbook::PASSWORDS},
};

/// The checks that the saved files always decide.
const DECIDED: [ReviewCheck; 10] = [
    ReviewCheck::Activated,
    ReviewCheck::PrivateSubnets,
    ReviewCheck::SecurityGroups,
    ReviewCheck::TwoZones,
    ReviewCheck::CertificateLifetime,
    ReviewCheck::SecondAdmin,
    ReviewCheck::AdminQuorum,
    ReviewCheck::LockedUsers,
    ReviewCheck::BackupRetention,
    ReviewCheck::Backups,
];

type Files = BTreeMap<String, Vec<u8>>;
type Findings = BTreeMap<ReviewCheck, Finding>;

fn review(world: &World) -> Findings {
    let production = promises::clusters(world).next().unwrap();
    let findings = Review::of_cluster(world, production).findings;
    findings.into_iter().collect()
}

/// Has each key owner run the script, or log in interactively if it skips them for having MFA. If
/// that fails, they delete the file, as the step advises.
fn add_keys(operator: &mut Operator, admin_output: &str) {
    let runbook = find(CHECK);
    let step = |id| runbook.steps().find(|step| step.id == id).unwrap();
    let hsm = promises::clusters(operator.world()).next().unwrap().nodes()[0].hsm();
    let owners: Vec<_> = (hsm.users().iter())
        .filter(|user| user.user_type() == UserType::Cu)
        .map(|user| user.name().to_owned())
        .collect();
    let reader = &mut operator.reader;
    if admin_output.contains("has MFA") && reader.perform(step("save-admin-keys")).is_err() {
        reader.type_lines(r#"rm "$CLUSTER_ID-check/admin-list.keys""#);
    }
    for name in owners {
        let result = reader.perform_as(step("collect-as-owner"), &name, "crypto-user");
        if result.is_err_and(|output| output.contains("has MFA")) {
            let result = reader.perform_as(step("save-owner-keys"), &name, "crypto-user");
            if result.is_err() {
                reader.type_lines(&format!(r#"rm "$CLUSTER_ID-check/{name}.keys""#));
            }
        }
    }
    reader.perform(step("save-backup-copies")).unwrap();
}

/// Returns the files, and the world as the runbook found it once the client used the right cluster.
fn save_files(operator: &mut Operator) -> (Files, World) {
    let id = promises::clusters(operator.world()).next().unwrap().id();
    let id = id.to_owned();
    let values = &mut operator.reader.values;
    values.insert("CLUSTER_ID".into(), id.clone());
    values.insert("OTHER_REGION".into(), "us-east-1".into());

    let mut before = operator.world().clone();
    let mut output = String::new();
    for step in find(CHECK).parts[0].steps.iter().skip(1) {
        output = operator.reader.perform(step).unwrap_or_else(identity);
        if output.contains("Didn't use CloudHSM CLI") {
            operator.configure(&id, "us-west-2");
            before = operator.world().clone();
            output = operator.reader.perform(step).unwrap_or_else(identity);
        }
    }
    add_keys(operator, &output);

    let listing = (operator.reader).type_lines(&format!("printf '%s\\n' {id}-check/*"));
    let files = listing.lines().filter_map(|path| {
        let bytes = operator.world().home_file(path)?;
        Some((path.rsplit_once('/')?.1.to_owned(), bytes.to_vec()))
    });
    (files.collect(), before)
}

fn import(files: &Files, original: &World) -> Result<Findings, ImportError> {
    let mut importer = Importer::default();
    for (name, bytes) in files {
        importer.add(name, bytes, None)?;
    }
    let copy = importer.build(None, 1, original.clock.unix_micros() / 1_000_000)?;
    Ok(Review::of(&copy.world).findings.into_iter().collect())
}

fn side_effects(before: &World, after: &World, files: &Files) -> Vec<String> {
    let [old, new] = [before, after].map(|end| leftovers::describe(before, end));
    let mut problems = leftovers::differences(&old, &new);
    problems.extend(promises::no_harm(CHECK, true, before, after).err());
    let passwords = PASSWORDS.map(|(_, password)| password);
    for (name, bytes) in files {
        let text = String::from_utf8_lossy(bytes);
        let mut secrets = passwords.iter().chain(&["Passw0rd", "PRIVATE KEY"]);
        if secrets.any(|secret| text.contains(secret)) {
            problems.push(format!("{name} has a secret"));
        }
    }
    problems
}

fn differences(world: &World, files: &Files, original: &Findings, copy: &Findings) -> Vec<String> {
    let production = promises::clusters(world).next().unwrap();
    let mut nodes = production.nodes().iter();
    let has_unseen_hsm = nodes.any(|node| !node.faults().is_reachable());
    // CloudHSM CLI can't start if the only HSM in its configuration is down.
    let mut texts = files.values().map(|bytes| String::from_utf8_lossy(bytes));
    let has_no_client = has_unseen_hsm && texts.all(|text| !text.contains("\"serial-number\""));
    let mut problems = Vec::new();
    for (check, old) in original {
        let new = &copy[check];
        let may_differ = new.status == ReviewStatus::NotApplicable && !DECIDED.contains(check);
        let is_pass = old.status == ReviewStatus::Passed;
        let is_unknowable = match check {
            // No file shows the users or quorums on an HSM that the client couldn't reach.
            ReviewCheck::SecondAdmin | ReviewCheck::AdminQuorum | ReviewCheck::LockedUsers => {
                has_no_client || (has_unseen_hsm && is_pass)
            }
            ReviewCheck::TwoZones => has_no_client && is_pass,
            _ => false,
        };
        let expected = if is_unknowable {
            ReviewStatus::NotApplicable
        } else if new.title == "A client lists none of the cluster's HSMs" && old.is_problem() {
            // That client's file names no cluster, so it could be another cluster's.
            ReviewStatus::Warning
        } else {
            old.status
        };
        if new.status != expected && !may_differ {
            problems.push(format!(
                "{check} was {:?} ({}), but is {:?} ({})",
                old.status, old.title, new.status, new.title
            ));
        }
    }
    problems
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Damage {
    Missing(String),
    Truncated(String, usize),
    /// This `command:` line's command fails whenever the script runs it.
    Failed(String),
}

impl Damage {
    fn all(files: &Files) -> BTreeSet<Self> {
        let mut all = BTreeSet::new();
        for (name, bytes) in files {
            // A transcript that ends between two responses still has only valid JSON.
            let ends = 2..bytes.len().saturating_sub(1);
            let ends = ends.filter(|&end| bytes[..end].ends_with(b"\n}"));
            let lengths = ends.chain([0, bytes.len() / 2]);
            all.extend(lengths.map(|length| Self::Truncated(name.clone(), length)));
            all.insert(Self::Missing(name.clone()));
            let text = String::from_utf8_lossy(bytes);
            let commands = text.lines().filter(|line| line.starts_with("command: "));
            all.extend(commands.map(|line| Self::Failed(line.to_owned())));
        }
        all
    }

    fn apply(&self, files: &mut Files) {
        match self {
            Self::Missing(name) => _ = files.remove(name),
            Self::Truncated(name, length) => files.get_mut(name).unwrap().truncate(*length),
            Self::Failed(line) => {
                for bytes in files.values_mut() {
                    let text = String::from_utf8_lossy(bytes);
                    if let Some((start, rest)) = text.split_once(&format!("{line}\n")) {
                        let rest = rest.replacen("\nstatus: ", "\nstatus: 1", 1);
                        *bytes = format!("{start}{line}\n{rest}").into_bytes();
                    }
                }
            }
        }
    }
}

/// Describes everything that goes wrong in a round trip, trying every `stride`th kind of damage.
fn round_trip(mut operator: Operator, first: usize, stride: usize) -> Vec<String> {
    let (files, before) = save_files(&mut operator);
    let after = operator.world();
    let mut problems = side_effects(&before, after, &files);
    let original = review(&before);
    match import(&files, after) {
        Ok(copy) => problems.extend(differences(&before, &files, &original, &copy)),
        Err(error) => problems.push(format!("the import failed: {error}")),
    }

    let all = Damage::all(&files).into_iter();
    for damage in all.skip(first % stride).step_by(stride) {
        let mut files = files.clone();
        damage.apply(&mut files);
        // An import that's rejected passes nothing.
        for (check, new) in import(&files, after).unwrap_or_default() {
            if original[&check].is_problem() && new.status == ReviewStatus::Passed {
                problems.push(format!("{check} passes with {damage:?}"));
            }
        }
    }
    problems
}

fn assert_round_trips(cases: impl IntoIterator<Item = (String, Operator)>, stride: usize) {
    let mut problems = Vec::new();
    for (index, (name, operator)) in cases.into_iter().enumerate() {
        // This identifies the case if it panics.
        println!("{name}");
        let found = round_trip(operator, index, stride).into_iter();
        problems.extend(found.map(|problem| format!("{name}: {problem}")));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn heavy_each_kind_of_drift_survives_an_import() {
    let start = production();
    let kinds = Drift::HEALTHY.into_iter().chain(Drift::HAZARDS);
    let cases = kinds.map(|drift| {
        let mut operator = start.clone();
        drift.apply(&mut operator, super::LAST_HSM);
        (format!("{drift:?}"), operator)
    });
    assert_round_trips(cases, effort::select(23, 5, 1));
}

#[test]
fn heavy_the_runbook_leaves_a_healthy_cluster_needing_no_more_data() {
    let start = production();
    for drift in [Drift::Quorum, Drift::ClientSettings] {
        let mut operator = start.clone();
        drift.apply(&mut operator, super::LAST_HSM);
        let (files, before) = save_files(&mut operator);
        let findings = import(&files, &before).unwrap();
        let undecided: Vec<_> = (findings.values())
            .filter(|finding| finding.need == Some(Need::Data))
            .map(|finding| &finding.title)
            .collect();
        assert!(undecided.is_empty(), "{drift:?}: {undecided:?}");
    }
}

#[test]
fn heavy_users_with_mfa_save_their_keys_without_the_script() {
    for (drift, file) in [
        (Drift::OwnerMfa, "orders.keys"),
        (Drift::AdminMfa, "admin-list.keys"),
    ] {
        let mut operator = production();
        drift.apply(&mut operator, super::LAST_HSM);
        let (files, _) = save_files(&mut operator);
        assert!(String::from_utf8_lossy(&files[file]).contains("order-data"));
    }
}

#[test]
fn heavy_the_check_continues_without_an_owner_whose_interactive_login_fails() {
    let mut operator = production();
    for drift in [Drift::OwnerMfa, Drift::OldPasswordOnOneHsm] {
        drift.apply(&mut operator, 0);
    }
    let (files, before) = save_files(&mut operator);
    assert!(!files.contains_key("orders.keys"));
    let copy = import(&files, operator.world()).unwrap();
    let problems = differences(&before, &files, &review(&before), &copy);
    assert!(problems.is_empty(), "{problems:?}");
}

#[test]
fn heavy_each_finding_survives_an_import() {
    let start = production();
    let mut unseen: BTreeSet<_> = review(start.world()).into_keys().collect();
    let flaws = (Flaw::MISTAKES.into_iter().chain(Flaw::REPLACEMENTS))
        .chain([Flaw::Drifted(Drift::HsmDown)]);
    let cases = flaws.map(|flaw| {
        let mut operator = start.clone();
        flaw.apply(&mut operator);
        let findings = review(operator.world());
        unseen.retain(|check| !findings[check].is_problem());
        (format!("{flaw:?}"), operator)
    });
    let cases: Vec<_> = cases.collect();
    assert!(unseen.is_empty(), "no flaw fails {unseen:?}");
    assert_round_trips(cases, effort::select(23, 5, 1));
}

#[test]
fn heavy_no_missing_or_truncated_file_hides_a_problem() {
    let mut operator = production();
    for flaw in Flaw::MISTAKES {
        flaw.apply(&mut operator);
    }
    assert_round_trips([("every mistake".to_owned(), operator)], 1);
}

#[test]
fn heavy_seeded_combinations_survive_an_import() {
    let start = production();
    let cases = super::seeds().into_iter().map(|seed| {
        let mut operator = start.clone();
        let case = Case::from_seed(seed);
        for drift in &case.drift {
            drift.apply(&mut operator, case.odd_hsm);
        }
        let random = Salt::from_seed(seed).random_bytes("flaws");
        let flaws: Vec<_> = (Flaw::SETTINGS.into_iter().zip(random))
            .filter_map(|(flaw, byte)| byte.is_multiple_of(3).then_some(flaw))
            .collect();
        for flaw in &flaws {
            flaw.apply(&mut operator);
        }
        let name = format!("HSM_DOJO_RUNBOOK_SEED={seed} {:?} {flaws:?}", case.drift);
        (name, operator)
    });
    assert_round_trips(cases, 5);
}
