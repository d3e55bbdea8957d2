//! Tests for how the review rates a cluster whose HSMs are missing or failing.

use dojo_cluster::cloud::Fault;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_lab::review_check;
use dojo_world::Preset;

use super::build;
use crate::support::{Terminal, assert_contains, clusters::ClusterPlan};

#[test]
fn unreachable_hsm_does_not_count_as_a_second_zone() {
    let mut world = Terminal::sandbox(Preset::Keys).lab.world().clone();
    world
        .cluster
        .current_mut()
        .set_fault("10.0.2.10", Fault::Unreachable);
    let finding = review_check(ReviewCheck::TwoZones, &world);
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert_contains(&finding.fix, "Replace the HSM at `10.0.2.10`");
    assert_eq!(
        review_check(ReviewCheck::HsmHealth, &world).status,
        ReviewStatus::MustFix
    );
}

#[test]
fn cluster_without_hsms_is_not_warned_about_a_zone() {
    let mut world = Terminal::sandbox(Preset::ActiveCluster).lab.world().clone();
    for (address, names_zone) in [("10.0.1.10", true), ("10.0.2.10", false)] {
        world
            .change_hsm(address, dojo_world::NodeChange::Remove)
            .unwrap();
        let finding = review_check(ReviewCheck::TwoZones, &world);
        assert_eq!(finding.status, ReviewStatus::MustFix);
        assert_eq!(finding.risk.contains("that Availability Zone"), names_zone);
    }
}

#[test]
fn cluster_that_will_reject_operations_does_not_pass_the_failure_test() {
    let mut world = build(&ClusterPlan::SAFE.commands()).lab.world().clone();
    let address = world.cluster.current().nodes()[0].eni_ip.clone();
    world
        .cluster
        .current_mut()
        .set_fault(&address, Fault::parse("fails 99 user-exists").unwrap());
    let finding = review_check(ReviewCheck::SurvivesFailure, &world);
    assert_eq!(finding.status, ReviewStatus::NotApplicable, "{finding:?}");
}
