//! Short lines that follow a footer and record a change to session keys, instead of a whole save.
//!
//! Applying an amendment parses the HSM's keys. That's why token keys don't use them: logging out
//! makes a whole save, so commands pay that cost only while an application is using session keys.

use dojo_base::{clock::LabTime, saved};
use dojo_cluster::hsm::SessionKeyDelta;
use dojo_world::World;
use serde::{Deserialize, Serialize};

use super::{Error, lines::parse_line, torn::is_torn};
use crate::SharedWorld;

/// The most that a save's amendments can add up to, which keeps the footer near the end.
pub(super) const BYTES_MAX: u64 = 1 << 16;

const LINE_START: &[u8] = b"{\"amends\":";

#[derive(Serialize, Deserialize)]
struct Amendment {
    /// The cluster's ID.
    amends: String,
    address: String,
    clock: LabTime,
    delta: SessionKeyDelta,
}

impl Amendment {
    fn apply(&self, world: &mut World) -> Option<()> {
        world.clock = self.clock;
        let index = world.cluster.index_of(&self.amends)?;
        world.cluster[index].update_hsm(&self.address, |hsm| self.delta.apply(hsm))?
    }
}

/// Returns the line that turns `old` into exactly `new`, if there is one.
pub(super) fn line(mut old: SharedWorld, new: &SharedWorld) -> Option<String> {
    let cluster = new.world.cluster.current();
    let amendment = cluster.nodes().iter().find_map(|node| {
        let before = old.world.cluster.current().hsm_at(&node.eni_ip)?;
        Some(Amendment {
            delta: SessionKeyDelta::between(before, node.hsm())?,
            amends: cluster.id().to_owned(),
            address: node.eni_ip.clone(),
            clock: new.world.clock,
        })
    })?;
    amendment.apply(&mut old.world)?;
    (old == *new).then(|| saved::write(&amendment) + "\n")
}

/// Iterates over the complete amendments at the start of `bytes`. Anything after them belongs to
/// an unfinished save.
pub(super) fn lines(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    bytes
        .split_inclusive(|byte| *byte == b'\n')
        .take_while(|line| line.starts_with(LINE_START) && line.ends_with(b"\n") && !is_torn(line))
}

pub(super) fn apply_all(bytes: &[u8], world: &mut World) -> Result<(), Error> {
    lines(bytes).try_for_each(|line| {
        parse_line::<Amendment>(line)?
            .apply(world)
            .ok_or(Error::Corrupted)
    })
}
