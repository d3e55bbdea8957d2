//! Tests for which findings count as new when two worlds are compared.

use dojo_base::clock::LabTime;
use dojo_world::{Preset, World, review, trust};

use crate::support::Terminal;

fn new_titles(before: &World, after: &World) -> Vec<String> {
    let findings = review::new_findings(before, after).into_iter();
    findings.map(|(_, finding)| finding.title).collect()
}

#[test]
fn only_the_new_part_of_a_finding_is_reported() {
    let without_key = |world: &World, label: &str| {
        let mut world = world.clone();
        world.cluster.current_mut().update_hsm("10.0.2.10", |hsm| {
            hsm.remove_keys(|key| key.label == label);
        });
        world
    };
    let whole = Terminal::sandbox(Preset::Keys).lab.world().clone();
    let label = &whole.cluster.current().nodes()[0].hsm().keys()[0].label;
    let one_missing = without_key(&whole, label);
    let two_missing = without_key(&one_missing, "webhook");
    assert_eq!(
        new_titles(&whole, &two_missing),
        ["Some keys aren't on every HSM"]
    );
    assert_eq!(
        new_titles(&one_missing, &two_missing),
        ["The key `webhook` isn't the same on every HSM"]
    );
    assert_eq!(new_titles(&two_missing, &one_missing), [""; 0]);
}

#[test]
fn aging_certificate_is_the_same_problem_until_it_expires() {
    let world = Terminal::sandbox(Preset::ActiveCluster).lab.world().clone();
    let ca = trust::ca_certificate(&world, world.cluster.current()).unwrap();
    let with_days_left = |days: u64| {
        let mut world = world.clone();
        let elapsed = (ca.days_left(world.clock) - days) * 86_400;
        world.clock = LabTime::from_unix_seconds(world.clock.unix_micros() / 1_000_000 + elapsed);
        world
    };
    let before = with_days_left(300);
    assert_eq!(
        new_titles(&world, &before),
        [
            "The CA certificate expires in 300 days",
            "The cluster has no backup of its own from the last two days"
        ]
    );
    assert_eq!(new_titles(&before, &with_days_left(30)), [""; 0]);
    assert_eq!(
        new_titles(&before, &with_days_left(0)),
        ["The CA certificate has expired"]
    );
}
