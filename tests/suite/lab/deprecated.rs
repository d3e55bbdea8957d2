//! Checks that the deprecated API names still compile and work.

#![expect(deprecated, reason = "the former names are what's being tested")]

use hsm_dojo::{
    handed,
    host::{Flavour, Preset},
    hsm::DeviceKind,
    lab::{Lab, SavedParts, Start, chunks::ChunkWriter},
};

#[test]
fn former_names_refer_to_the_renamed_items() {
    let lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    assert!(lab.offers_faults());
    assert!(lab.world().is_configured());

    let cluster = lab.world().cluster.current();
    let hsm = cluster.at(&cluster.nodes()[0].eni_ip).unwrap();
    assert_eq!(hsm.policy().hsm_type, DeviceKind::Hsm1);

    let saved: SavedParts = lab.save_parts(&mut ChunkWriter::default());
    assert_eq!(
        saved.head,
        lab.save_chunked(&mut ChunkWriter::default()).head
    );
    assert_eq!(handed::file_stem("Lab 1"), "Lab-1");
}

#[cfg(not(clippy))]
#[test]
fn clusters_dereference_to_the_current_cluster() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    assert_eq!(world.cluster.nodes().len(), 3);
    assert!(world.cluster.remove("10.0.2.9"));
    assert_eq!(world.cluster.current().nodes().len(), 2);
}

#[cfg(not(clippy))]
#[test]
fn views_accept_a_world_or_a_cluster() {
    use hsm_dojo::{cloud::Cluster, lab::FIRST_TERMINAL, view};

    let mut terminal = crate::support::Terminal::sandbox(Preset::Keys);
    terminal.play(&["^start", "^as-admin"]);
    let world = terminal.lab.world();
    let cluster = world.cluster.current();
    let session = terminal.lab.session(FIRST_TERMINAL).unwrap();

    assert_eq!(session.mode(world), "global");
    assert_eq!(session.logins(world).len(), 2);
    assert_eq!(session.logins(world), session.logins(cluster));
    assert_eq!(view::users(world, "alice").len(), 1);
    assert_eq!(view::keys(world, "", 3).1, 10);

    let filter = view::AuditFilter::default();
    let (rows, _) = view::audit(world, &filter, 5);
    assert_eq!(rows.len(), view::audit(&world.cluster, &filter, 5).0.len());
    assert!(view::raw_audit_log(world, &rows).contains("CN_LOGIN"));

    let raw_log: fn(&Cluster, &[view::AuditRow]) -> String = view::raw_audit_log;
    assert_eq!(raw_log(cluster, &rows), view::raw_audit_log(world, &rows));
}
