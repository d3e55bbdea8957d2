//! Tests that the diagram shows what each production lesson is about.

use dojo_view::{ClusterSummary, RegionCard, current_cluster_name, regions};

use crate::support::Terminal;

/// Plays a lesson, and returns its Regions at the start and after each step.
fn play(id: &str) -> (Terminal, Vec<Vec<RegionCard>>) {
    let mut terminal = Terminal::lesson(id);
    let mut states = vec![regions(&terminal.lab)];
    for step in terminal.lab.lesson().unwrap().steps.clone() {
        terminal.play_solution(&step.id);
        states.push(regions(&terminal.lab));
    }
    (terminal, states)
}

/// Returns the successive values of a property of the lesson's first cluster.
fn history<T: PartialEq>(id: &str, property: fn(&ClusterSummary) -> T) -> Vec<T> {
    let (_, states) = play(id);
    let clusters = states.iter().map(|regions| &regions[0].clusters[0]);
    let mut values: Vec<_> = clusters.map(property).collect();
    values.dedup();
    values
}

#[test]
fn regions_stay_in_place_while_the_standby_catches_up() {
    let (terminal, states) = play("recover-in-another-region");
    let mut is_in_sync = Vec::new();
    for regions in &states {
        let names: Vec<_> = regions.iter().map(|region| &region.name).collect();
        assert_eq!(names, ["us-west-2", "us-east-1"]);
        assert!(regions[1].backups.is_some());
        if let Some(standby) = regions[1]
            .clusters
            .first()
            .filter(|it| it.contents.is_some())
        {
            is_in_sync.push(standby.contents == regions[0].clusters[0].contents);
        }
    }
    is_in_sync.dedup();
    assert_eq!(is_in_sync, [false, true]);
    let name = current_cluster_name(terminal.lab.world()).unwrap();
    assert!(name.starts_with(terminal.cluster().id()));
}

#[test]
fn mutual_tls_is_optional_before_it_is_enforced() {
    assert_eq!(
        history("mutual-tls", |cluster| cluster.mutual_tls),
        [
            None,
            Some("Mutual TLS optional"),
            Some("Mutual TLS enforced")
        ]
    );
}

#[test]
fn a_client_is_stranded_only_during_the_outage() {
    let gaps = history("hsm-failure", |cluster| cluster.client_gaps.clone());
    assert!(gaps.iter().any(|gaps| gaps.is_stranded));
    assert!(!gaps[0].unlisted.is_empty());
    assert!(!gaps.last().unwrap().is_stranded);
    assert_eq!(gaps.last().unwrap().unlisted, []);

    let unaided = Terminal::lesson("hsm-failure-unaided");
    assert_eq!(
        regions(&unaided.lab)[0].clusters[0].client_gaps.unlisted,
        []
    );
}

#[test]
fn a_paused_cluster_shows_its_backups() {
    let (_, states) = play("pause-cluster");
    let mut home = states.iter().map(|regions| &regions[0]);
    let paused = home.find(|it| it.clusters[0].contents.is_none()).unwrap();
    assert!(paused.backups.is_some());
    assert!(!paused.clusters[0].client_gaps.is_stranded);
}
