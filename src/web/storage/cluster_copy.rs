//! Stores the working copy of a real cluster, which has a sandbox of its own.

use dojo_lab::{Lab, save::chunks::ChunkWriter};
use dojo_world::World;
use gloo::events::EventListener;
use wasm_bindgen::JsCast;
use web_sys::StorageEvent;

use super::{
    BrowserStorage,
    dates::Dates,
    has_saved_state,
    keys::lab_key,
    lab_record::{read_lab, remove_lab, save_lab},
    recovery::remove_recovery_copies,
    unsaved::{UnsavedLab, keep_unsaved, unsaved_lab},
};
use crate::web::addresses::LabAddress;

/// The largest copy to store. Browsers allow about 5 MB, and a write that doesn't fit would evict
/// other labs' terminal output and undo history.
const BYTES_MAX: usize = 2_000_000;

const ADDRESSES: [LabAddress; 2] = [
    LabAddress::ClusterCopy { is_storable: true },
    LabAddress::ClusterCopy { is_storable: false },
];

/// A key that's written only for the event that it causes in other tabs.
const REMOVAL_KEY: &str = "hsm-dojo.removing-cluster";

/// This browser's one copy of a real cluster.
pub(crate) struct ClusterCopy;

impl ClusterCopy {
    /// Replaces any earlier copy with a lab that holds `world`, and returns its address. If it can't
    /// be stored, it stays in memory like any other unsaved lab.
    pub(crate) fn store(world: World) -> LabAddress {
        let mut lab = Lab::new(ADDRESSES[0].start(0), None);
        lab.set_world(world);
        lab.clear_undo_history();
        let is_storable = lab.save().len() <= BYTES_MAX;
        let address = LabAddress::ClusterCopy { is_storable };
        Self::remove_labs();
        if is_storable && save_lab(address, &lab, &mut ChunkWriter::default()).is_ok() {
            Dates::touch(&lab_key(address));
        } else {
            keep_unsaved(UnsavedLab {
                address,
                lab,
                screens: Vec::new(),
                last_seen_head: None,
            });
        }
        address
    }

    /// Returns `None` if the copy at `address` can't be read.
    pub(crate) fn read_world(address: LabAddress) -> Option<World> {
        match unsaved_lab(address) {
            Some(unsaved) => Some(unsaved.lab.world().clone()),
            None => Some(read_lab(address)?.world().clone()),
        }
    }

    /// Tells other tabs that the user has removed everything about their cluster.
    pub(crate) fn announce_removal() {
        // If storage is blocked, so is the only way to reach them.
        if let Ok(storage) = BrowserStorage::open() {
            _ = storage.write(REMOVAL_KEY, "");
            _ = storage.remove(REMOVAL_KEY);
        }
    }

    /// Calls `handler` whenever another tab announces a removal, until the listener is dropped.
    pub(crate) fn on_removal(handler: impl Fn() + 'static) -> Option<EventListener> {
        let window = web_sys::window()?;
        Some(EventListener::new(&window, "storage", move |event| {
            let write = (event.dyn_ref::<StorageEvent>()).filter(|it| it.new_value().is_some());
            if write.and_then(StorageEvent::key).as_deref() == Some(REMOVAL_KEY) {
                handler();
            }
        }))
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
