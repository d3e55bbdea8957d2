//! Stores the working copy of a real cluster, which has a sandbox of its own.

use dojo_lab::{Lab, save::chunks::ChunkWriter};
use dojo_world::World;

use super::{
    dates::Dates,
    has_saved_state,
    keys::lab_key,
    lab_record::{remove_lab, save_lab},
    recovery::remove_recovery_copies,
    unsaved::{UnsavedLab, keep_unsaved},
};
use crate::web::addresses::LabAddress;

/// The largest copy to store. Browsers allow about 5 MB, and a write that doesn't fit would evict
/// other labs' terminal output and undo history.
const BYTES_MAX: usize = 2_000_000;

const ADDRESSES: [LabAddress; 2] = [
    LabAddress::ClusterCopy { is_storable: true },
    LabAddress::ClusterCopy { is_storable: false },
];

/// A new lab that holds a copy of a real cluster.
pub(crate) struct ClusterCopy {
    lab: Lab,
    address: LabAddress,
}

impl ClusterCopy {
    pub(crate) fn new(world: World) -> Self {
        let mut lab = Lab::new(ADDRESSES[0].start(0), None);
        lab.set_world(world);
        lab.clear_undo_history();
        let is_storable = lab.save().len() <= BYTES_MAX;
        let address = LabAddress::ClusterCopy { is_storable };
        Self { lab, address }
    }

    pub(crate) fn world(&self) -> &World {
        self.lab.world()
    }

    pub(crate) fn cluster_id(&self) -> &str {
        self.world().cluster.current().id()
    }

    pub(crate) fn is_storable(&self) -> bool {
        self.address.is_storable()
    }

    /// Replaces any earlier copy with this one, and returns its address. If it can't be stored, it
    /// stays in memory like any other unsaved lab.
    pub(crate) fn store(&self) -> LabAddress {
        let Self { lab, address } = self;
        Self::remove_labs();
        if self.is_storable() && save_lab(*address, lab, &mut ChunkWriter::default()).is_ok() {
            Dates::touch(&lab_key(*address));
        } else {
            keep_unsaved(UnsavedLab {
                address: *address,
                lab: lab.clone(),
                screens: Vec::new(),
                last_seen_head: None,
            });
        }
        *address
    }

    /// Returns the address of the copy that's in storage or in memory, if there is one.
    pub(crate) fn existing() -> Option<LabAddress> {
        ADDRESSES.into_iter().find(|it| has_saved_state(*it))
    }

    /// Removes the copy and its recovery copies.
    pub(crate) fn remove() {
        Self::remove_labs();
        remove_recovery_copies(|original| original.ends_with(&ADDRESSES[0].name()));
    }

    fn remove_labs() {
        for address in ADDRESSES {
            // This fails only if storage is blocked, and then the copy is only in memory.
            _ = remove_lab(address);
        }
    }
}
