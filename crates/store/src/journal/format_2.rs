//! Reads format 2 journals, which identify logs by number instead of by key. The next save converts the file.
//!
//! ```text
//! {"program":"hsm-dojo","kind":"world","format":2}
//! {"log":0,"chunk":0,"events":[...]}                   a chunk of an audit log
//! {"program":"hsm-dojo","kind":"world","format":1,...} the world without the chunks of its logs
//! {"sealed":[[0,1]],...}                               the end of a save: number and chunks of each log
//! ```

use std::{collections::BTreeMap, rc::Rc};

use dojo_base::saved;
use dojo_cluster::hsm::{AuditChunk, AuditEvent};
use dojo_lab::host::World;
use serde::Deserialize;

use super::{Error, LOG_CHUNKS_MAX, format_3::FOOTER_START, lines::parse_line};

/// The first line.
pub const HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":2}\n";

#[derive(Deserialize)]
struct End {
    sealed: Vec<(u32, usize)>,
}

#[derive(Deserialize)]
struct Chunk {
    log: u32,
    chunk: usize,
    events: Vec<AuditEvent>,
}

/// The last complete save.
pub struct Saved {
    /// The world without the chunks of its logs.
    pub text: String,
    end: End,
    logs: BTreeMap<u32, Vec<Rc<AuditChunk>>>,
}

impl Saved {
    pub fn read(bytes: &[u8]) -> Result<Self, Error> {
        let lines: Vec<_> = bytes.split_inclusive(|byte| *byte == b'\n').collect();
        let last = lines
            .iter()
            .rposition(|line| line.starts_with(FOOTER_START) && line.ends_with(b"\n"));
        let [earlier @ .., state, end] = &lines[..=last.ok_or(Error::Damaged)?] else {
            return Err(Error::Damaged);
        };
        let mut logs = BTreeMap::<_, Vec<_>>::new();
        for line in earlier.iter().filter(|line| line.starts_with(b"{\"log\":")) {
            let Chunk { log, chunk, events } = parse_line(line)?;
            let known = logs.entry(log).or_default();
            if !(known.len()..LOG_CHUNKS_MAX).contains(&chunk) {
                return Err(Error::Damaged);
            }
            // Older ones were dropped.
            known.resize(chunk, AuditChunk::absent());
            known.push(AuditChunk::new(events).ok_or(Error::Damaged)?);
        }
        let text = String::from_utf8(state.to_vec())
            .ok()
            .filter(|text| saved::parse_any_size(text).is_ok());
        Ok(Self {
            text: text.ok_or(Error::Damaged)?,
            end: parse_line(end)?,
            logs,
        })
    }

    /// Puts the chunks in front of the logs of the world.
    pub fn attach(&self, world: &mut World) -> Result<(), Error> {
        let devices: Vec<_> = world.cluster.devices_mut().collect();
        if devices.len() != self.end.sealed.len() {
            return Err(Error::Damaged);
        }
        for (hsm, (log, count)) in devices.into_iter().zip(&self.end.sealed) {
            let known = self.logs.get(log).map_or(&[][..], Vec::as_slice);
            hsm.attach_sealed(known.get(..*count).ok_or(Error::Damaged)?.to_vec());
        }
        Ok(())
    }
}
