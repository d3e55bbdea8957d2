//! Reads the world from a state file that's already in memory. The `dojo-store` crate describes the
//! formats, and reads only the parts of a file that a command needs.

use std::collections::BTreeMap;

use dojo_base::saved::{self, PROGRAM};
use dojo_world::World;
use serde::Deserialize;

use super::{
    SavedLab,
    chunks::{AccountChunks, ChunkReader, ChunkSource, HsmChunks},
    is_world_document,
};

/// How the last line of each save in a journal starts.
pub const FOOTER_START: &str = "{\"devices\":";

#[derive(Deserialize)]
struct Footer {
    devices: Vec<HsmChunks>,
    account: AccountChunks,
}

/// Returns the key and the JSON text of the chunk on a journal's `line`, if it has one.
pub fn split_chunk_line(line: &str) -> Option<(&str, &str)> {
    line.strip_prefix("{\"key\":\"")?
        .strip_suffix("}\n")?
        .split_once("\",\"chunk\":")
}

/// Reads a state file or an exported lab, without a running application's latest session keys.
///
/// # Errors
///
/// Returns the reason, as the end of a sentence.
pub fn read_world(text: &str) -> Result<World, String> {
    // A journal has a header line, and more documents after it.
    let file = saved::parse(text)
        .or_else(|_| saved::parse(text.lines().next().unwrap_or_default()))
        .ok()
        .filter(|file| file["program"] == PROGRAM)
        .ok_or("it isn't an HSM Dojo state file, or it's incomplete")?;
    if file["kind"] != "world" {
        let lab = SavedLab::read_tree(&file).map_err(|error| error.to_string())?;
        Ok(lab.world().clone())
    } else if file["format"].as_u64().is_some_and(is_world_document) {
        saved::from_value(&file["world"]).map_err(|error| format!("it's corrupted ({error})"))
    } else {
        read_journal(text).ok_or_else(|| {
            "it's incomplete, or it's from another release. Try hsm-dojo rehearse --state"
                .to_owned()
        })
    }
}

fn read_journal(text: &str) -> Option<World> {
    let lines: Vec<_> = text.split_inclusive('\n').collect();
    let is_footer = |line: &&str| line.starts_with(FOOTER_START) && line.ends_with('\n');
    let [.., head, footer] = &lines[..=lines.iter().rposition(is_footer)?] else {
        return None;
    };
    let footer: Footer = saved::from_value(&saved::parse(footer).ok()?).ok()?;
    let head = saved::parse(head).ok()?;
    (head["format"].as_u64()).filter(|format| is_world_document(*format))?;
    let mut world: World = saved::from_value(&head["world"]).ok()?;

    let chunks: BTreeMap<_, _> = lines.into_iter().filter_map(split_chunk_line).collect();
    let mut reader = ChunkReader::new(|key| chunks.get(key.as_str()).map(|&text| text.to_owned()));
    reader.attach_hsms(world.hsms_mut(), &footer.devices).ok()?;
    (reader.attach_account(world.cluster.account_mut(), &footer.account)).ok()?;
    Some(world)
}
