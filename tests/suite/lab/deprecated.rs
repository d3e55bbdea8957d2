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
