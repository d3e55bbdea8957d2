//! Reads format 3 journals. This format stores backups inline with the world, and it locates pages
//! (batches of users or keys) by file offset.
//!
//! ```text
//! {"program":"hsm-dojo","kind":"world","format":3}
//! {"key":"...","chunk":{...}}                          a chunk of an audit log
//! [{"id":1,...},...]                                   a page of users or keys
//! {"program":"hsm-dojo","kind":"world","format":1,...} the world without these chunks and pages
//! {"sealed":[["...",1]],"pages":...}                   the footer
//! ```

use std::{fs::File, rc::Rc};

use dojo_cluster::hsm::{Key, User};
use dojo_lab::save::chunks::{ChunkKey, ChunkWriter};
use dojo_world::World;
use serde::{Deserialize, de::DeserializeOwned};

use crate::journal::{
    Error, LOG_CHUNKS_MAX,
    lines::{Span, check_spans, chunk_lines, last_line, parse_line, read_span},
};

/// The first line of a format 3 journal.
pub(crate) const HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":3}\n";

/// The first bytes of every footer in formats 2 and 3.
pub(super) const FOOTER_START: &[u8] = b"{\"sealed\":";

#[derive(Deserialize)]
struct Footer {
    /// Each HSM's audit log, as a `(last chunk's key, chunk count)` pair.
    sealed: Vec<(Option<ChunkKey>, usize)>,
    #[serde(rename = "pages")]
    user_pages: Vec<Span>,
    /// Each HSM's pages of users, as indexes into `user_pages`. An HSM's list is empty if its users
    /// are stored inline with the world.
    users: Vec<Vec<usize>>,
    #[serde(default)]
    key_pages: Vec<Span>,
    /// Each HSM's pages of keys, as indexes into `key_pages`. Omitted if no HSM has any.
    #[serde(default)]
    keys: Vec<Vec<usize>>,
    #[serde(rename = "state")]
    world_bytes: u64,
}

/// The last complete save in a format 3 journal.
pub(crate) struct LastSave {
    /// The serialized world, without its audit log chunks or its pages of users and keys.
    pub world_line: String,
    footer: Footer,
    logs: ChunkWriter,
    user_pages: Vec<Vec<Rc<User>>>,
    key_pages: Vec<Vec<Rc<Key>>>,
}

impl LastSave {
    pub(crate) fn read(file: &File) -> Result<Self, Error> {
        let (line, footer_start) = last_line(file, FOOTER_START, file.metadata()?.len())?;
        let footer: Footer = parse_line(&line)?;
        let start = footer_start
            .checked_sub(footer.world_bytes)
            .ok_or(Error::Corrupted)?;
        let world_line = String::from_utf8(read_span(file, (start, footer.world_bytes))?)
            .map_err(|_| Error::Corrupted)?;

        let mut logs = ChunkWriter::default();
        for line in chunk_lines(&read_span(file, (0, start))?, 0) {
            logs.cache_log_chunk(&line.key, line.text)?;
        }

        let user_pages = read_pages(file, &footer.user_pages, start)?;
        let key_pages = read_pages(file, &footer.key_pages, start)?;
        Ok(Self {
            world_line,
            footer,
            logs,
            user_pages,
            key_pages,
        })
    }

    /// Puts the audit logs, users, and keys back into the world that was parsed from `world_line`.
    pub(crate) fn attach(&mut self, world: &mut World) -> Result<(), Error> {
        let Footer {
            sealed,
            users,
            keys,
            ..
        } = &self.footer;
        let hsms: Vec<_> = world.hsms_mut().collect();
        if sealed.len() != hsms.len()
            || users.len() != hsms.len()
            || (!keys.is_empty() && keys.len() != hsms.len())
        {
            return Err(Error::Corrupted);
        }

        for (index, hsm) in hsms.into_iter().enumerate() {
            let (last, count) = &sealed[index];
            if *count > LOG_CHUNKS_MAX {
                return Err(Error::Corrupted);
            }
            hsm.attach_sealed(self.logs.log(last.as_ref(), *count));
            if !users[index].is_empty() {
                hsm.attach_users(Rc::new(concat_pages(&self.user_pages, &users[index])?));
            }
            if let Some(indexes) = keys.get(index).filter(|indexes| !indexes.is_empty()) {
                hsm.attach_keys(concat_pages(&self.key_pages, indexes)?.into());
            }
        }
        Ok(())
    }
}

/// Parses the page of users or keys at each span. Fails if the spans add up to more than `end`, the
/// file offset where the pages end.
fn read_pages<T: DeserializeOwned>(
    file: &File,
    spans: &[Span],
    end: u64,
) -> Result<Vec<Vec<Rc<T>>>, Error> {
    check_spans(spans, end)?;
    spans
        .iter()
        .map(|span| parse_line(&read_span(file, *span)?))
        .collect()
}

fn concat_pages<T>(pages: &[Vec<Rc<T>>], indexes: &[usize]) -> Result<Vec<Rc<T>>, Error> {
    if indexes.len() > pages.len() {
        return Err(Error::Corrupted);
    }
    let selected: Option<Vec<&[Rc<T>]>> = indexes
        .iter()
        .map(|index| pages.get(*index).map(Vec::as_slice))
        .collect();
    Ok(selected.ok_or(Error::Corrupted)?.concat())
}
