//! What every tool does alike with keys: it finds their copies, and makes a new one on one HSM and copies it to the
//! others (`docs/reference/kmu.md` 6.8).

use std::{cmp::Reverse, ops::RangeInclusive, rc::Rc};

use dojo_base::{
    bytes::Bytes,
    crypto::{
        Job, JobOutput, Search,
        keys::{Algorithm, Answer, Material, Reading, Task},
    },
    event::{EventKey, HsmChange, ToolEvent},
    replay::{Given, Need, Replay},
};

use super::{Connections, EventOrigin, Network};
use crate::{
    cloud::Cluster,
    hsm::{Change, Class, Flag, Hsm, HsmError, Key, KeyOperation, Operation, Reply, Source},
};

/// The smallest public exponent of a new RSA key, and the largest (`docs/reference/kmu.md` 6.10).
const EXPONENTS: RangeInclusive<u32> = 65_537..=0x7fff_ffff;

/// The answers of some servers, each with its number.
pub type Answered = Vec<(usize, Result<(), HsmError>)>;

/// A key with its copies, each with the number of its server. There is one at least.
#[derive(Clone, Debug)]
pub struct FoundKey(Vec<(usize, Rc<Key>)>);

impl FoundKey {
    /// Returns the first copy.
    pub fn key(&self) -> &Key {
        &self.0[0].1
    }

    /// Returns the copies.
    pub fn copies(&self) -> impl Iterator<Item = &Key> + Clone {
        self.0.iter().map(|(_, key)| &**key)
    }

    /// Returns the servers that have a copy.
    pub fn servers(&self) -> Vec<usize> {
        self.0.iter().map(|(server, _)| *server).collect()
    }
}

/// What a new key is to be.
#[derive(Clone, Copy, Debug)]
pub struct KeyOrder {
    /// Its algorithm.
    pub algorithm: Algorithm,
    /// The bytes of a secret key, or the bits of a modulus.
    pub size: usize,
    /// The public exponent of RSA.
    pub exponent: u32,
}

impl KeyOrder {
    /// Decides whether a device makes such a key.
    ///
    /// # Errors
    /// As [`Hsm::offers`], also for an exponent.
    pub fn check(self, hsm: &Hsm) -> Result<(), HsmError> {
        let is_odd = self.exponent % 2 == 1 && EXPONENTS.contains(&self.exponent);
        hsm.offers(self.algorithm, self.size)?;
        if is_odd || self.algorithm != Algorithm::Rsa {
            Ok(())
        } else {
            Err(HsmError::InvalidInput)
        }
    }

    /// Has the numbers of the key made. The program goes on with a search by itself, and records only its end.
    ///
    /// # Errors
    /// The job that is waited for.
    pub fn make<T>(
        self,
        seed: [u8; 32],
        replay: &mut Replay<Given<T>>,
    ) -> Result<Option<Material>, Need> {
        let task = match self.algorithm {
            Algorithm::Rsa => {
                let search = Search {
                    exponent: Some(self.exponent),
                    ..Search::new(self.size as u32, seed)
                };
                let JobOutput::Found { key, .. } = replay.job(Job::Search(search))? else {
                    return Ok(None);
                };
                Task::Read(Reading::RsaPrivate, key.clone())
            }
            algorithm => Task::Generate(algorithm, self.size, Bytes(seed.to_vec())),
        };
        Ok(
            if let Answer::Key(material) = replay.job((&task).into())?.into() {
                Some(material)
            } else {
                None
            },
        )
    }
}

impl Connections {
    /// Returns the keys that the user finds on the connected servers, in rising handle. No server is asked.
    pub fn keys(&self, cluster: &Cluster) -> Vec<FoundKey> {
        let mut copies = Vec::new();
        for (index, server) in self.servers().iter().enumerate() {
            let found = server
                .device(cluster)
                .and_then(|(hsm, session)| hsm.keys_found(session));
            copies.extend(
                found
                    .into_iter()
                    .flatten()
                    .map(|key| (index, Rc::clone(key))),
            );
        }
        copies.sort_by_key(|(_, key)| key.handle);
        copies
            .chunk_by(|(_, one), (_, other)| one.handle == other.handle)
            .map(|same| FoundKey(same.to_vec()))
            .collect()
    }

    /// Returns the one with this handle.
    pub fn key(&self, handle: u32, cluster: &Cluster) -> Option<FoundKey> {
        self.keys(cluster)
            .into_iter()
            .find(|found| found.key().handle == handle)
    }

    /// Returns these servers in the order in which they are asked to make a new key: the highest node id first.
    pub fn makers(&self, servers: &[usize], cluster: &Cluster) -> Vec<usize> {
        let mut servers = servers.to_vec();
        servers.sort_by_key(|index| {
            Reverse(
                cluster
                    .at(&self.servers()[*index].hostname)
                    .map(Hsm::node_id),
            )
        });
        servers
    }

    /// Copies several token keys from one server to the others. Returns every server's first failure, if it had one.
    pub fn spread_keys(
        &mut self,
        handles: impl IntoIterator<Item = u32>,
        from: usize,
        network: &mut Network,
    ) -> Answered {
        let connected = self.connected();
        let reached = |index| {
            (
                index,
                if connected.contains(&index) {
                    Ok(())
                } else {
                    Err(HsmError::SessionLost)
                },
            )
        };
        let mut answers: Vec<_> = (0..self.len()).map(reached).collect();
        for handle in handles {
            for (index, answer) in self.spread_key(handle, from, network) {
                answers[index].1 = answers[index].1.and(answer);
            }
        }
        answers
    }

    /// Copies a token key from a server to the other connected ones that lack it. Returns their answers.
    pub fn spread_key(&mut self, handle: u32, from: usize, network: &mut Network) -> Answered {
        let lacks = |index: &usize| {
            network
                .cluster
                .at(&self.servers()[*index].hostname)
                .is_some_and(|hsm| hsm.key(handle).is_none())
        };
        let others: Vec<_> = self.connected().into_iter().filter(lacks).collect();
        let answers = match self.perform(
            from,
            &Operation::Key(KeyOperation::Extract(handle)),
            network,
        ) {
            Ok(Reply::MaskedKey(key)) => self.perform_on(
                &others,
                &Operation::Key(KeyOperation::Insert(&key)),
                network,
            ),
            other => vec![other.and(Err(HsmError::InvalidInput)); others.len()],
        };
        others
            .into_iter()
            .zip(answers.into_iter().map(|answer| answer.map(|_| ())))
            .collect()
    }
}

/// Gives new keys their handles. A pair takes two, the public key first.
pub fn number_keys(keys: &mut [Key], cluster: &Cluster) {
    keys.iter_mut()
        .zip(0..)
        .for_each(|(key, offset)| key.handle = cluster.next_key().saturating_add(offset));
}

/// One of the [`HsmChange`] variants that are about a key.
type KeyChangeKind = fn(EventKey) -> HsmChange;

/// Returns the event of an operation on keys that is about to succeed on a device; `None` for one that has none.
pub fn key_event(operation: KeyOperation, hsm: &Hsm, origin: &EventOrigin) -> Option<ToolEvent> {
    let stored = |handle| hsm.key(handle).map(|key| &**key);
    let (change, key): (KeyChangeKind, _) = match operation {
        KeyOperation::Create(keys, Source::Generated) => (HsmChange::KeyGenerated, keys.last()),
        KeyOperation::Create(keys, Source::Imported) => (HsmChange::KeyImported, keys.last()),
        KeyOperation::Create(keys, Source::Unwrapped(_)) => (HsmChange::KeyUnwrapped, keys.last()),
        KeyOperation::Delete(key) => (HsmChange::KeyDeleted, stored(key)),
        KeyOperation::Share {
            key, begins: true, ..
        } => (HsmChange::KeyShared, stored(key)),
        KeyOperation::Share {
            key, begins: false, ..
        } => (HsmChange::KeyUnshared, stored(key)),
        KeyOperation::Change(key, Change::Flag(..) | Change::Label(_) | Change::Id(_)) => {
            (HsmChange::KeyChanged, stored(key))
        }
        KeyOperation::Use(key, Flag::Sign) => (HsmChange::KeySigned, stored(key)),
        KeyOperation::Wrap { payload, .. } => (HsmChange::KeyWrapped, stored(payload)),
        KeyOperation::GetToken(_, service) => {
            return Some(ToolEvent::Changed(
                HsmChange::TokenIssued {
                    service: service.number(),
                },
                origin.clone(),
            ));
        }
        _ => return None,
    };
    Some(event_about(change, key?, origin))
}

/// Returns an event about a key.
pub fn event_about(change: KeyChangeKind, key: &Key, origin: &EventOrigin) -> ToolEvent {
    let class = match key.class {
        Class::Secret => "secret",
        Class::Public => "public",
        Class::Private => "private",
    };
    ToolEvent::Changed(
        change(EventKey {
            label: key.label.clone(),
            class,
        }),
        origin.clone(),
    )
}
