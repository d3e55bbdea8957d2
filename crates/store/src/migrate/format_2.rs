//! Reads format 2 journals, which identify audit logs by number instead of by chunk key.
//!
//! ```text
//! {"program":"hsm-dojo","kind":"world","format":2}
//! {"log":0,"chunk":0,"events":[...]}                   a chunk of an audit log
//! {"program":"hsm-dojo","kind":"world","format":1,...} the world without its log chunks
//! {"sealed":[[0,1]],...}                               the footer
//! ```

use std::{collections::BTreeMap, rc::Rc};

use dojo_base::saved;
use dojo_cluster::hsm::{AuditChunk, AuditEvent};
use dojo_world::World;
use serde::Deserialize;

use super::format_3::FOOTER_START;
use crate::journal::{Error, LOG_CHUNKS_MAX, lines::parse_line};

/// The first line of a format 2 journal.
pub(crate) const HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":2}\n";

#[derive(Deserialize)]
struct Footer {
    /// Each HSM's audit log, as a `(log number, chunk count)` pair.
    sealed: Vec<(u32, usize)>,
}

#[derive(Deserialize)]
struct Chunk {
    log: u32,
    chunk: usize,
    events: Vec<AuditEvent>,
}

/// The last complete save in a format 2 journal.
pub(crate) struct LastSave {
    /// The serialized world, without its log chunks.
    pub world_line: String,
    footer: Footer,
    logs: BTreeMap<u32, Vec<Rc<AuditChunk>>>,
}

impl LastSave {
    pub(crate) fn read(bytes: &[u8]) -> Result<Self, Error> {
        let lines: Vec<_> = bytes.split_inclusive(|byte| *byte == b'\n').collect();
        let footer_index = lines
            .iter()
            .rposition(|line| line.starts_with(FOOTER_START) && line.ends_with(b"\n"))
            .ok_or(Error::Corrupted)?;
        let [earlier @ .., world_line, footer_line] = &lines[..=footer_index] else {
            return Err(Error::Corrupted);
        };

        let mut logs = BTreeMap::<_, Vec<_>>::new();
        for line in earlier.iter().filter(|line| line.starts_with(b"{\"log\":")) {
            let Chunk { log, chunk, events } = parse_line(line)?;
            let chunks = logs.entry(log).or_default();
            if !(chunks.len()..LOG_CHUNKS_MAX).contains(&chunk) {
                return Err(Error::Corrupted);
            }
            // Insert placeholders for older chunks that were dropped from the file.
            chunks.resize(chunk, AuditChunk::placeholder());
            chunks.push(AuditChunk::new(events).ok_or(Error::Corrupted)?);
        }

        let world_line = String::from_utf8(world_line.to_vec())
            .ok()
            .filter(|text| saved::parse_any_size(text).is_ok())
            .ok_or(Error::Corrupted)?;
        Ok(Self {
            world_line,
            footer: parse_line(footer_line)?,
            logs,
        })
    }

    /// Puts the log chunks back into the world that was parsed from `world_line`.
    pub(crate) fn attach(&self, world: &mut World) -> Result<(), Error> {
        let hsms: Vec<_> = world.cluster.current_mut().hsms_mut().collect();
        if hsms.len() != self.footer.sealed.len() {
            return Err(Error::Corrupted);
        }
        for (hsm, (log, count)) in hsms.into_iter().zip(&self.footer.sealed) {
            let chunks = self.logs.get(log).map_or(&[][..], Vec::as_slice);
            hsm.attach_sealed(chunks.get(..*count).ok_or(Error::Corrupted)?.to_vec());
        }
        Ok(())
    }
}
