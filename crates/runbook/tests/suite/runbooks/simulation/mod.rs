//! Follows the runbooks on clusters that have drifted. Each one has to stop before doing harm, or
//! finish with its promise kept. To repeat one combination, set `HSM_DOJO_RUNBOOK_SEED`.

mod drift;
mod flaws;
mod operator;
mod promises;
mod round_trip;

use std::{collections::BTreeSet, env};

use dojo_cluster::secret::Salt;
use dojo_runbook::{Entry, Runbook};

use self::{
    drift::{Drift, production},
    operator::Operator,
};
use super::{BUILD, CHECK, all_runbooks, new_reader};
use crate::support::{assert_contains, effort, runbook::PASSWORDS};

const RECOVER: &str = "recover-in-another-region";

/// The runbooks for an active cluster. Nothing can follow the last one.
const RUNBOOKS: [&str; 6] = [
    "back-up-and-restore",
    "mutual-tls",
    "upgrade-client",
    RECOVER,
    "pause-cluster",
    "tear-down",
];

/// Deleting the HSMs in order leaves a backup of this one.
const LAST_HSM: usize = 2;

fn find(id: &str) -> Runbook {
    Runbook::find(id).unwrap()
}

#[derive(Debug)]
struct Case {
    runbooks: Vec<&'static str>,
    drift: BTreeSet<Drift>,
    odd_hsm: usize,
}

impl Case {
    fn new(runbook: &'static str, drift: impl IntoIterator<Item = Drift>) -> Self {
        Self {
            runbooks: vec![runbook],
            drift: drift.into_iter().collect(),
            odd_hsm: LAST_HSM,
        }
    }

    /// Hazards are rarer than healthy states, so that most cases get past the preflight.
    fn from_seed(seed: u64) -> Self {
        let mut bytes = Salt::from_seed(seed).random_bytes("runbooks").into_iter();
        let mut below = |limit: usize| usize::from(bytes.next().unwrap()) % limit;
        let mut drift: BTreeSet<_> = Drift::HEALTHY
            .into_iter()
            .filter(|_| below(3) == 0)
            .collect();
        drift.extend(Drift::HAZARDS.into_iter().filter(|_| below(12) == 0));
        for excluded in drift.clone().into_iter().flat_map(Drift::excludes) {
            drift.remove(excluded);
        }
        let mut runbooks = vec![
            RUNBOOKS[below(RUNBOOKS.len() - 1)],
            RUNBOOKS[below(RUNBOOKS.len())],
        ];
        runbooks.dedup();
        Self {
            runbooks,
            drift,
            odd_hsm: below(LAST_HSM + 1),
        }
    }

    /// Follows the runbooks after `edit` has changed them, and describes the first broken rule.
    fn run(&self, mut operator: Operator, edit: impl Fn(&mut Runbook)) -> Result<(), String> {
        if self.runbooks.contains(&"upgrade-client") {
            operator.install_old_client();
        }
        for drift in &self.drift {
            drift.apply(&mut operator, self.odd_hsm);
        }
        let is_healthy = self
            .drift
            .iter()
            .all(|drift| Drift::HEALTHY.contains(drift));
        for id in &self.runbooks {
            let mut runbook = find(id);
            edit(&mut runbook);
            let before = operator.world().clone();
            let result = operator.follow(&runbook);
            promises::no_harm(id, result.is_ok(), &before, operator.world())?;
            match result {
                Ok(()) => promises::kept(id, &before, operator.clone())?,
                Err(stopped) if is_healthy => {
                    return Err(format!(
                        "{id} stopped at {}: {}",
                        stopped.step, stopped.output
                    ));
                }
                Err(_) => {}
            }
        }
        Ok(())
    }
}

fn assert_safe(cases: impl Iterator<Item = (Option<u64>, Case)>) {
    let start = production();
    let mut problems = Vec::new();
    for (seed, case) in cases {
        let name = match seed {
            Some(seed) => format!("HSM_DOJO_RUNBOOK_SEED={seed} {case:?}"),
            None => format!("{case:?}"),
        };
        // This identifies the case if it panics.
        println!("{name}");
        if let Err(problem) = case.run(start.clone(), |_| {}) {
            problems.push(format!("{name}: {problem}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n\n"));
}

#[test]
fn heavy_every_runbook_for_an_active_cluster_has_the_preflight_and_finishes_on_a_healthy_one() {
    for runbook in all_runbooks() {
        // The round trip follows the read-only runbook, whose script checks the client itself.
        if runbook.id != BUILD && !runbook.id.starts_with("activate") && runbook != find(CHECK) {
            assert!(RUNBOOKS.contains(&runbook.id.as_str()), "{}", runbook.id);
            let first: Vec<_> = runbook.steps().take(3).map(|step| &step.id).collect();
            assert_eq!(first, ["connect", "check-account", "preflight"]);
        }
    }
    assert_safe(RUNBOOKS.into_iter().map(|id| (None, Case::new(id, []))));
}

#[test]
fn heavy_each_kind_of_drift_alone() {
    let kinds = Drift::HEALTHY.into_iter().chain(Drift::HAZARDS);
    let cases = kinds.flat_map(|drift| RUNBOOKS.map(|id| (None, Case::new(id, [drift]))));
    assert_safe(cases.step_by(effort::stride(23, 5)));
}

fn seeds() -> Vec<u64> {
    match env::var("HSM_DOJO_RUNBOOK_SEED") {
        Ok(seed) => vec![seed.parse().unwrap()],
        Err(_) => (0..effort::select(2, 10, 200)).collect(),
    }
}

#[test]
fn heavy_seeded_combinations() {
    assert_safe(
        seeds()
            .into_iter()
            .map(|seed| (Some(seed), Case::from_seed(seed))),
    );
}

#[test]
fn heavy_removing_a_safeguard_is_noticed() {
    const CHECKS: &[&str] = &[
        "preflight",
        "list-own-keys",
        "take-inventory",
        "check-secrets",
    ];
    const COMPARISON: &[&str] = &["replicate-keys", "check-standby-keys"];
    let start = production();
    for (id, drift, removed, problem) in [
        (
            "pause-cluster",
            Drift::UserMissingFromOneHsm,
            CHECKS,
            "production differs in User(\"payments",
        ),
        (
            "tear-down",
            Drift::UserMissingFromOneHsm,
            CHECKS,
            "was deleted",
        ),
        (
            "pause-cluster",
            Drift::KeyMissingFromOneHsm,
            &CHECKS[1..],
            "production differs in Key(\"orders-late",
        ),
        (
            "mutual-tls",
            Drift::Lookalike,
            CHECKS,
            "another cluster differs",
        ),
        (
            RECOVER,
            Drift::ChangedSharing,
            COMPARISON,
            "differs in Key(\"order-data",
        ),
        (RECOVER, Drift::MutualTls, COMPARISON, "differs in Anchor"),
        (
            RECOVER,
            Drift::NewKey,
            COMPARISON,
            "differs in Key(\"refund-data",
        ),
    ] {
        let result = Case::new(id, [drift]).run(start.clone(), |runbook| {
            for step in runbook.parts.iter_mut().flat_map(|part| &mut part.steps) {
                if removed.contains(&step.id.as_str()) {
                    step.entries
                        .retain(|entry| matches!(entry, Entry::Variables(_)));
                    step.expected = None;
                }
            }
        });
        assert_contains(&result.expect_err(problem), problem);
    }

    let mut assumes_defaults = start.clone();
    assumes_defaults.reader.typo = Some((
        r#"sudo mv "$config.before-$TEST_CLUSTER_ID" "$config""#,
        "sudo /opt/cloudhsm/bin/configure-cli --cluster-id $CLUSTER_ID --region $AWS_REGION \
         --enable-key-availability-check",
    ));
    let result = Case::new("back-up-and-restore", [Drift::OneHsm]).run(assumes_defaults, |_| {});
    assert_contains(&result.unwrap_err(), "settings changed");

    let mut overlooks_enforcement = start;
    Drift::MutualTls.apply(&mut overlooks_enforcement, LAST_HSM);
    overlooks_enforcement.reader.typo = Some((".enforcement == \"cluster\"", "false"));
    let result = Case::new("tear-down", []).run(overlooks_enforcement, |_| {});
    assert_contains(
        &result.unwrap_err(),
        "couldn't read `/opt/cloudhsm/etc/ssl-client",
    );
}

#[test]
fn heavy_finishes_with_one_hsm_other_client_settings_or_mfa() {
    let cases = [
        Case::new("back-up-and-restore", [Drift::OneHsm, Drift::AdminMfa]),
        Case::new("back-up-and-restore", [Drift::ClientSettings]),
        Case::new(RECOVER, [Drift::ClientSettings, Drift::AdminMfa]),
        Case::new(
            "pause-cluster",
            [Drift::OwnerMfa, Drift::AdminMfa, Drift::OneHsm],
        ),
    ];
    assert_safe(cases.into_iter().map(|case| (None, case)));
}

#[test]
fn heavy_skipping_a_user_who_can_use_a_key_stops_the_runbook() {
    let start = production();
    for (user, problem) in [
        ("orders", Some(r#"{"missing":"orders"}"#)),
        ("refunds", Some(r#"{"missing":"refunds"}"#)),
        ("billing", Some(r#"{"unchecked":"invoices"}"#)),
        ("intern", None),
    ] {
        let mut operator = start.clone();
        operator.reader.absent.insert(user);
        let result = operator.follow(&find("tear-down"));
        match problem {
            Some(problem) => assert_contains(&result.unwrap_err().output, problem),
            None => result.unwrap(),
        }
    }
}

#[test]
fn an_old_file_or_one_from_a_clone_stops_the_runbook() {
    let mut operator = production();
    Drift::StaleOwnerFile.apply(&mut operator, LAST_HSM);
    let stopped = operator.follow(&find("pause-cluster")).unwrap_err();
    assert_contains(&stopped.output, r#"{"outdated":"refunds.keys"}"#);

    // The owner tries again, but their own client is configured for a clone.
    Drift::Lookalike.apply(&mut operator, LAST_HSM);
    operator.list_keys_as("refunds");
    operator.configure("$production", "us-west-2");
    let runbook = find("pause-cluster");
    let check = runbook
        .steps()
        .find(|step| step.id == stopped.step)
        .unwrap();
    let output = operator.reader.perform(check).unwrap_err();
    assert_contains(&output, r#"{"wrong_cluster":"refunds.keys"}"#);

    operator.list_keys_as("refunds");
    operator.reader.perform(check).unwrap();
}

#[test]
fn the_owners_files_have_no_passwords() {
    let mut operator = production();
    Drift::OwnerMfa.apply(&mut operator, LAST_HSM);
    operator.follow(&find("tear-down")).unwrap();
    let files = operator
        .reader
        .type_lines("cat *.keys cluster-*-inventory.txt");
    assert_contains(&files, "order-data");
    for (_, password) in PASSWORDS {
        assert!(!files.contains(password), "{password}");
    }
}

#[test]
fn a_failed_replication_leaves_no_password_in_the_shell() {
    let mut operator = production();
    Drift::NewUser.apply(&mut operator, LAST_HSM);
    let mut runbook = find(RECOVER);
    runbook.parts.truncate(4);
    operator
        .reader
        .values
        .insert("OTHER_REGION".into(), "us-east-1".into());
    operator
        .reader
        .values
        .insert("PRIVATE_IP".into(), "10.0.0.10".into());
    operator.reader.typo = Some(("user replicate", "user unknown"));
    for step in runbook.steps().skip(1) {
        if operator.reader.perform(step).is_err() {
            assert_eq!(step.id, "replicate-users");
            let output = operator
                .reader
                .type_lines("echo \"[$password$CLOUDHSM_PIN]\"");
            return assert_contains(&output, "[]");
        }
    }
    panic!("the replication didn't fail");
}

#[test]
fn an_unknown_password_stops_the_standby_before_any_hsm_is_billed() {
    for user in ["refunds", "admin"] {
        let mut operator = production();
        operator.reader.new_passwords.insert(user, "Forgotten-1");
        operator.follow(&find(RECOVER)).unwrap_err();
        assert_eq!(promises::clusters(operator.world()).count(), 1, "{user}");
    }
}

#[test]
fn a_throwaway_cluster_can_be_torn_down_without_any_password() {
    let mut runbook = find("tear-down");
    let route = runbook
        .steps()
        .find(|step| step.id == "accept-lost-password");
    let advice = route.unwrap().text.clone().unwrap();
    runbook
        .parts
        .retain(|part| !advice.contains(&format!("skip \"{}\"", part.title.as_ref().unwrap())));
    assert!(runbook.steps().all(|step| step.secrets.is_empty()));

    let mut operator = production();
    operator.follow(&runbook).unwrap();
    assert_eq!(promises::clusters(operator.world()).count(), 0);
}

#[test]
fn recovery_works_while_production_is_unreachable() {
    let mut operator = production();
    let runbook = find(RECOVER);
    let mut until_copied = runbook.clone();
    until_copied.parts.truncate(2);
    operator.follow(&until_copied).unwrap();
    let original = promises::clusters(operator.world()).next().unwrap().clone();
    for hsm in 0..=LAST_HSM {
        operator.take_down(hsm);
    }

    let first = runbook.steps().find(|step| step.id == "fail-over").unwrap();
    let restore = first.text.as_ref().unwrap().split('"').nth(1).unwrap();
    for part in [restore, "Fail over"] {
        // The reader may be in a new shell.
        for variable in runbook.variables() {
            operator.run(&format!("unset {}", variable.name));
        }
        operator.follow_part(&runbook, part);
    }
    promises::newest_cluster_replaces(&original, operator.world()).unwrap();
    assert_eq!(
        promises::clusters(operator.world())
            .last()
            .unwrap()
            .nodes()
            .len(),
        3
    );
}

/// A cluster that hasn't been activated has one HSM and no users, keys, or policies to drift.
#[test]
fn activation_stops_at_the_wrong_cluster_or_a_failed_hsm() {
    for runbook in all_runbooks()
        .iter()
        .filter(|runbook| runbook.id.starts_with("activate"))
    {
        for drift in [Drift::Lookalike, Drift::HsmDown] {
            let mut reader = new_reader(runbook);
            if drift == Drift::Lookalike {
                // The lab's cluster plays the one that the reader doesn't mean.
                reader
                    .values
                    .insert("CLUSTER_ID".into(), "cluster-abcdefghijk".into());
            } else {
                reader.terminals.take_down_hsm();
            }
            assert!(
                runbook.steps().any(|step| reader.perform(step).is_err()),
                "{} {drift:?}",
                runbook.id
            );
            assert_eq!(
                reader
                    .terminals
                    .lab
                    .world()
                    .cluster
                    .current()
                    .state()
                    .word(),
                "INITIALIZED"
            );
        }
    }
}
