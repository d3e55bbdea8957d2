//! Follows the runbooks on clusters that have drifted. Each one has to stop before doing harm, or
//! finish with its promise kept. To repeat one combination, set `HSM_DOJO_RUNBOOK_SEED`.

mod drift;
mod operator;
mod promises;

use std::{collections::BTreeSet, env};

use dojo_cluster::secret::Salt;
use dojo_view::runbook::{Entry, Runbook};

use self::{
    drift::{Drift, production},
    operator::Operator,
};
use super::{BUILD, all_runbooks, new_reader};
use crate::support::{assert_contains, effort};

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
        for excluded in drift.clone().into_iter().filter_map(Drift::excludes) {
            drift.remove(&excluded);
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
fn every_runbook_for_an_active_cluster_has_the_preflight_and_finishes_on_a_healthy_one() {
    for runbook in all_runbooks() {
        if runbook.id != BUILD && !runbook.id.starts_with("activate") {
            assert!(RUNBOOKS.contains(&runbook.id.as_str()), "{}", runbook.id);
            let first: Vec<_> = runbook.steps().take(3).map(|step| &step.id).collect();
            assert_eq!(first, ["connect", "check-account", "preflight"]);
        }
    }
    assert_safe(RUNBOOKS.into_iter().map(|id| (None, Case::new(id, []))));
}

#[test]
fn each_kind_of_drift_alone() {
    let kinds = Drift::HEALTHY.into_iter().chain(Drift::HAZARDS);
    let cases = kinds.flat_map(|drift| RUNBOOKS.map(|id| (None, Case::new(id, [drift]))));
    assert_safe(cases.step_by(effort::stride(23, 5)));
}

#[test]
fn seeded_combinations() {
    let seeds = match env::var("HSM_DOJO_RUNBOOK_SEED") {
        Ok(seed) => vec![seed.parse().unwrap()],
        Err(_) => (0..effort::select(2, 10, 200)).collect(),
    };
    assert_safe(
        seeds
            .into_iter()
            .map(|seed| (Some(seed), Case::from_seed(seed))),
    );
}

#[test]
fn removing_a_safeguard_is_noticed() {
    const CHECKS: &[&str] = &["preflight", "take-inventory", "check-secrets"];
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
fn skipping_a_user_who_can_use_a_key_stops_the_runbook() {
    let start = production();
    for (user, finishes) in [("orders", false), ("refunds", false), ("intern", true)] {
        let mut operator = start.clone();
        operator.reader.new_passwords.insert(user, "\n");
        assert_eq!(
            operator.follow(&find("tear-down")).is_ok(),
            finishes,
            "{user}"
        );
    }
}

#[test]
fn recovery_works_while_production_is_unreachable() {
    let mut operator = production();
    let mut runbook = find(RECOVER);
    let advice = runbook.steps().last().unwrap().text.clone().unwrap();
    let mut restore = runbook.parts.split_off(1);
    operator.follow(&runbook).unwrap();
    let original = promises::clusters(operator.world()).next().unwrap().clone();
    for hsm in 0..=LAST_HSM {
        operator.take_down(hsm);
    }

    // The lab has no instance in the recovery Region, so this one needs a rule.
    let allow_client = restore[1].steps[0].clone();
    restore.retain(|part| advice.contains(part.title.as_ref().unwrap()));
    restore[0].steps.push(allow_client);
    runbook.parts = restore;
    operator.follow(&runbook).unwrap();
    operator.run(advice.split('`').nth(1).unwrap());
    promises::newest_cluster_replaces(&original, operator.world()).unwrap();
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
                // The lab's cluster, at 10.0.1.12, plays the one that the reader doesn't mean.
                reader.values.insert("HSM_IP".into(), "10.0.1.1".into());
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
