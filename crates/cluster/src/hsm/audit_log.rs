//! An append-only audit log that's cheap to clone and to save repeatedly.
//!
//! Every undo snapshot clones the HSM, and front ends save after every command. To keep both fast,
//! the log consists of immutable, shared ("sealed") chunks followed by a short tail. It serializes
//! as a flat list of events.

use std::{ops::Index, rc::Rc};

use serde::{Deserialize, Serialize, Serializer};

use super::{AuditEvent, Hsm};

/// The number of events in a sealed chunk. Don't change it: a saved chunk of any other size would
/// fail to load.
pub const CHUNK_EVENTS: usize = 64;

/// An immutable batch of [`CHUNK_EVENTS`] consecutive audit events, shared by clones of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuditChunk(Vec<AuditEvent>);

impl AuditChunk {
    /// Creates a chunk from exactly [`CHUNK_EVENTS`] events. Returns `None` for any other count.
    pub fn new(events: Vec<AuditEvent>) -> Option<Rc<Self>> {
        (events.len() == CHUNK_EVENTS).then(|| Rc::new(Self(events)))
    }

    /// Creates a placeholder for a chunk that isn't in memory. It's empty, but still counts as
    /// [`CHUNK_EVENTS`] events so that later events keep their positions.
    pub fn placeholder() -> Rc<Self> {
        Rc::new(Self(Vec::new()))
    }

    /// Returns the events, oldest first. The slice is empty for a placeholder chunk.
    pub fn events(&self) -> &[AuditEvent] {
        &self.0
    }
}

/// An HSM's audit events, oldest first and indexed by sequence number.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Vec<AuditEvent>")]
pub struct AuditLog {
    sealed: Rc<Vec<Rc<AuditChunk>>>,
    /// The newest events. When there are [`CHUNK_EVENTS`] of them, they move to `sealed`.
    tail: Vec<AuditEvent>,
}

impl AuditLog {
    /// Reassembles a log from its full chunks (`sealed`) and the events logged after them (`tail`).
    pub fn from_parts(sealed: Vec<Rc<AuditChunk>>, tail: Vec<AuditEvent>) -> Self {
        let mut log = Self {
            sealed: Rc::new(sealed),
            tail: Vec::new(),
        };
        log.extend(tail);
        log
    }

    /// Returns the number of events, including any that aren't in memory.
    pub fn len(&self) -> usize {
        self.sealed.len() * CHUNK_EVENTS + self.tail.len()
    }

    /// Returns `true` if nothing has been logged.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the event at `index`, or `None` if it doesn't exist or isn't in memory.
    pub fn get(&self, index: usize) -> Option<&AuditEvent> {
        match self.sealed.get(index / CHUNK_EVENTS) {
            Some(chunk) => chunk.0.get(index % CHUNK_EVENTS),
            None => self
                .tail
                .get(index.checked_sub(self.sealed.len() * CHUNK_EVENTS)?),
        }
    }

    /// Returns the newest event, or `None` if the log is empty or that event isn't in memory.
    pub fn last(&self) -> Option<&AuditEvent> {
        self.get(self.len().checked_sub(1)?)
    }

    /// Iterates over the events that are in memory, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &AuditEvent> + Clone {
        self.since(0)
    }

    /// Iterates over the events from `index` onward, without visiting the earlier ones.
    pub fn since(&self, index: usize) -> impl DoubleEndedIterator<Item = &AuditEvent> + Clone {
        (index..self.len()).filter_map(|index| self.get(index))
    }

    /// Appends `event`. Once `CHUNK_EVENTS` new events accumulate, they're sealed into a chunk.
    pub fn push(&mut self, event: AuditEvent) {
        self.tail.push(event);
        if self.tail.len() == CHUNK_EVENTS {
            Rc::make_mut(&mut self.sealed)
                .push(Rc::new(AuditChunk(std::mem::take(&mut self.tail))));
        }
    }

    /// Returns the full chunks, oldest first. They're immutable, so each needs saving only once.
    pub fn sealed(&self) -> &[Rc<AuditChunk>] {
        &self.sealed
    }

    /// Returns the events logged since the last chunk was sealed, oldest first.
    pub fn tail(&self) -> &[AuditEvent] {
        &self.tail
    }
}

impl Hsm {
    /// Removes and returns the audit log's sealed chunks so that they can be saved separately.
    ///
    /// The HSM is unusable until you put them back with [`Hsm::attach_sealed`].
    pub fn detach_sealed(&mut self) -> Vec<Rc<AuditChunk>> {
        Rc::unwrap_or_clone(std::mem::take(&mut self.log.sealed))
    }

    /// Prepends `chunks` to the audit log, undoing [`Hsm::detach_sealed`].
    pub fn attach_sealed(&mut self, mut chunks: Vec<Rc<AuditChunk>>) {
        chunks.extend_from_slice(&self.log.sealed);
        self.log.sealed = Rc::new(chunks);
    }
}

impl Extend<AuditEvent> for AuditLog {
    fn extend<T: IntoIterator<Item = AuditEvent>>(&mut self, events: T) {
        for event in events {
            self.push(event);
        }
    }
}

impl From<Vec<AuditEvent>> for AuditLog {
    fn from(events: Vec<AuditEvent>) -> Self {
        Self::from_parts(Vec::new(), events)
    }
}

impl Serialize for AuditLog {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

impl Index<usize> for AuditLog {
    type Output = AuditEvent;

    /// # Panics
    /// Panics if the event doesn't exist or isn't in memory.
    fn index(&self, index: usize) -> &AuditEvent {
        self.get(index)
            .expect("audit event should exist and be in memory")
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::{clock::LabTime, saved};

    use super::*;
    use crate::hsm::{AuditResponse, Opcode, SessionHandle};

    fn event(sequence: u64) -> AuditEvent {
        AuditEvent {
            at: LabTime::from_micros(sequence),
            sequence,
            reboot_counter: 1,
            opcode: Opcode::Login,
            session: SessionHandle(1),
            response: AuditResponse::success(),
            user: None,
            keys: None,
        }
    }

    fn log(count: u64) -> AuditLog {
        (0..count).map(event).collect::<Vec<_>>().into()
    }

    #[test]
    fn behaves_like_vec_across_chunk_boundaries() {
        for count in [0, 1, 63, 64, 65, 128, 200] {
            let log = log(count);
            let all: Vec<_> = (0..count).map(event).collect();
            assert_eq!(log.len(), all.len());
            assert_eq!(log.is_empty(), count == 0);
            assert!(log.iter().eq(&all), "{count}");
            assert!(log.iter().rev().eq(all.iter().rev()), "{count}");
            assert!(log.since(64).eq(all.iter().skip(64)), "{count}");
            assert_eq!(log.get(all.len()), None);
            assert_eq!(log.last(), all.last());
            assert_eq!(saved::write(&log), saved::write(&all));
            assert_eq!(saved::read::<AuditLog>(&saved::write(&all)), Ok(log));
        }
    }

    #[test]
    fn clones_share_sealed_chunks() {
        let original = log(200);
        let mut clone = original.clone();
        clone.push(event(200));

        for (original_chunk, cloned_chunk) in original.sealed().iter().zip(clone.sealed()) {
            assert!(Rc::ptr_eq(original_chunk, cloned_chunk));
        }
        assert_eq!(original.sealed().len(), 3);
        assert_eq!(original.tail().len(), 8);
        assert_eq!(
            AuditLog::from_parts(original.sealed().to_vec(), original.tail().to_vec()),
            original
        );
    }
}
