//! Key handling shared by all the tools: finding a key's copies, generating key material, and
//! replicating a new key to the other HSMs (`docs/reference/kmu.md` §6.8).

use std::{cmp::Reverse, ops::RangeInclusive, rc::Rc};

use dojo_base::{
    bytes::Bytes,
    crypto::{
        Job, JobOutput, RsaKeySearch,
        keys::{Algorithm, ImportFormat, KeyMaterial, Task, TaskOutput},
    },
    event::{EventKey, EventOrigin, HsmChange, ToolEvent},
    replay::{Need, RecordedResponse, Replay},
};

use super::{Connections, Network, Server};
use crate::{
    cloud::Cluster,
    hsm::{Change, Class, Flag, Hsm, HsmError, Key, KeyOperation, Operation, Reply, Source},
};

/// The public exponents allowed for a new RSA key (`docs/reference/kmu.md` §6.10).
const RSA_EXPONENTS: RangeInclusive<u32> = 65_537..=0x7fff_ffff;

/// An operation's per-server results, as `(server index, result)` pairs.
pub(crate) type ServerResults = Vec<(usize, Result<(), HsmError>)>;

/// Every copy of one key in the cluster, as `(server index, key)` pairs. Never empty.
#[derive(Clone, Debug)]
pub struct FoundKey(Vec<(usize, Rc<Key>)>);

impl FoundKey {
    /// Returns the key as stored on the first server that has a copy.
    pub fn key(&self) -> &Key {
        &self.0[0].1
    }

    /// Returns each HSM's copy, in the same order as [`FoundKey::servers`].
    pub fn copies(&self) -> impl Iterator<Item = &Key> + Clone {
        self.0.iter().map(|(_, key)| &**key)
    }

    /// Returns the indexes of the servers that have a copy.
    pub fn servers(&self) -> Vec<usize> {
        self.0.iter().map(|(server, _)| *server).collect()
    }
}

/// The parameters of a key to generate.
#[derive(Clone, Copy, Debug)]
pub struct KeySpec {
    /// The key's algorithm, including the curve for an EC key.
    pub algorithm: Algorithm,
    /// The key size: the length in bytes for a secret key, or the modulus length in bits for RSA.
    pub size: usize,
    /// The RSA public exponent. Ignored for other algorithms.
    pub exponent: u32,
}

impl KeySpec {
    /// Checks that `hsm` can generate this key.
    ///
    /// # Errors
    /// Fails if `Hsm::check_algorithm` rejects the algorithm or size, or if an RSA exponent is
    /// even or out of range.
    pub fn check(self, hsm: &Hsm) -> Result<(), HsmError> {
        hsm.check_algorithm(self.algorithm, self.size)?;

        let is_valid_exponent = self.exponent % 2 == 1 && RSA_EXPONENTS.contains(&self.exponent);
        if is_valid_exponent || self.algorithm != Algorithm::Rsa {
            Ok(())
        } else {
            Err(HsmError::InvalidInput)
        }
    }

    /// Generates key material from `seed` by running cryptographic jobs. Returns `None` if a job's
    /// recorded output isn't a key.
    ///
    /// The search for RSA primes can take several jobs. The calling program must keep running them
    /// until the search finishes, and record only the last job's output in `replay`.
    ///
    /// # Errors
    /// Returns a [`Need`] for the next job if it hasn't run yet.
    pub fn generate_material<T>(
        self,
        seed: [u8; 32],
        replay: &mut Replay<RecordedResponse<T>>,
    ) -> Result<Option<KeyMaterial>, Need> {
        let task = match self.algorithm {
            Algorithm::Rsa => {
                let search = RsaKeySearch {
                    exponent: Some(self.exponent),
                    ..RsaKeySearch::new(self.size as u32, seed)
                };
                let JobOutput::KeyFound { key, .. } = replay.job(Job::Search(search))? else {
                    return Ok(None);
                };
                Task::Read(ImportFormat::RsaPrivate, key.clone())
            }
            algorithm => Task::Generate(algorithm, self.size, Bytes(seed.to_vec())),
        };

        match replay.job((&task).into())?.into() {
            TaskOutput::Key(material) => Ok(Some(material)),
            _ => Ok(None),
        }
    }
}

impl Connections {
    /// Returns the keys that the logged-in user can see on the connected servers, sorted by handle.
    /// Doesn't contact any HSM.
    pub fn keys(&self, cluster: &Cluster) -> Vec<FoundKey> {
        let mut copies = Vec::new();
        for (index, server) in self.servers().iter().enumerate() {
            let found = server
                .hsm_and_session(cluster)
                .and_then(|(hsm, session)| hsm.visible_keys(session));
            if let Ok(keys) = found {
                copies.extend(keys.map(|key| (index, Rc::clone(key))));
            }
        }

        copies.sort_by_key(|(_, key)| key.handle);
        copies
            .chunk_by(|(_, left), (_, right)| left.handle == right.handle)
            .map(|group| FoundKey(group.to_vec()))
            .collect()
    }

    /// Returns the key with the given handle, if the logged-in user can see it.
    pub fn key(&self, handle: u32, cluster: &Cluster) -> Option<FoundKey> {
        let copy_on = |(index, server): (usize, &Server)| {
            let (hsm, session) = server.hsm_and_session(cluster).ok()?;
            Some((index, Rc::clone(hsm.visible_key(session, handle)?)))
        };
        let copies: Vec<_> = self
            .servers()
            .iter()
            .enumerate()
            .filter_map(copy_on)
            .collect();
        (!copies.is_empty()).then_some(FoundKey(copies))
    }

    /// Returns `servers` sorted by descending node ID, the order in which key creation tries them.
    pub(crate) fn key_creation_order(&self, servers: &[usize], cluster: &Cluster) -> Vec<usize> {
        let mut servers = servers.to_vec();
        servers.sort_by_key(|index| {
            Reverse(
                cluster
                    .hsm_at(&self.servers()[*index].hostname)
                    .map(Hsm::node_id),
            )
        });
        servers
    }

    /// Copies several token keys from the server at index `from` to the others. Each server's
    /// result is its first error, or `Ok` if it now has every key.
    pub(crate) fn distribute_keys(
        &mut self,
        handles: impl IntoIterator<Item = u32>,
        from: usize,
        network: &mut Network,
    ) -> ServerResults {
        let connected = self.connected();
        let mut results: ServerResults = (0..self.len())
            .map(|index| {
                if connected.contains(&index) {
                    (index, Ok(()))
                } else {
                    (index, Err(HsmError::SessionLost))
                }
            })
            .collect();

        for handle in handles {
            for (index, result) in self.distribute_key(handle, from, network) {
                let (_, combined) = &mut results[index];
                *combined = combined.and(result);
            }
        }
        results
    }

    /// Copies a token key from the server at index `from` to every connected server that lacks the
    /// key. The results cover only those destination servers.
    pub(crate) fn distribute_key(
        &mut self,
        handle: u32,
        from: usize,
        network: &mut Network,
    ) -> ServerResults {
        let lacks_key = |index: &usize| {
            network
                .cluster()
                .hsm_at(&self.servers()[*index].hostname)
                .is_some_and(|hsm| hsm.key(handle).is_none())
        };
        let destinations: Vec<_> = self.connected().into_iter().filter(lacks_key).collect();

        let extract = Operation::Key(KeyOperation::Extract(handle));
        let responses = match self.perform(from, &extract, network) {
            Ok(Reply::MaskedKey(key)) => {
                let insert = Operation::Key(KeyOperation::Insert(&key));
                self.perform_on(&destinations, &insert, network)
            }
            Ok(_) => vec![Err(HsmError::InvalidInput); destinations.len()],
            Err(error) => vec![Err(error); destinations.len()],
        };
        destinations
            .into_iter()
            .zip(responses.into_iter().map(|response| response.map(drop)))
            .collect()
    }
}

/// Assigns the cluster's next free handles to new keys, in order. For a key pair, the public key
/// comes first.
pub fn assign_key_handles(keys: &mut [Key], cluster: &Cluster) {
    for (key, offset) in keys.iter_mut().zip(0..) {
        key.handle = cluster.next_key_handle().saturating_add(offset);
    }
}

/// A constructor for a key-related [`HsmChange`], such as `HsmChange::KeyDeleted`.
type KeyChangeKind = fn(EventKey) -> HsmChange;

/// Returns the event to report if `operation` succeeds on `hsm`, or `None` if there's nothing to
/// report.
///
/// Call this before performing the operation, because the operation may change or delete the key
/// that the event describes.
pub(crate) fn key_event(
    operation: KeyOperation,
    hsm: &Hsm,
    origin: &EventOrigin,
) -> Option<ToolEvent> {
    let stored = |handle| hsm.key(handle).map(|key| &**key);
    let (change, key): (KeyChangeKind, _) = match operation {
        KeyOperation::Create(keys, Source::Generated | Source::Derived(_)) => {
            (HsmChange::KeyGenerated, keys.last())
        }
        KeyOperation::Create(keys, Source::Imported) => (HsmChange::KeyImported, keys.last()),
        KeyOperation::Create(keys, Source::Unwrapped(_)) => (HsmChange::KeyUnwrapped, keys.last()),
        KeyOperation::Delete(key) => (HsmChange::KeyDeleted, stored(key)),
        KeyOperation::Share {
            key,
            is_shared: true,
            ..
        } => (HsmChange::KeyShared, stored(key)),
        KeyOperation::Share {
            key,
            is_shared: false,
            ..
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
    Some(key_change_event(change, key?, origin))
}

/// Builds the event for a change to `key`, such as [`HsmChange::KeyDeleted`].
pub(crate) fn key_change_event(
    change: KeyChangeKind,
    key: &Key,
    origin: &EventOrigin,
) -> ToolEvent {
    let class = match key.class {
        Class::Secret => "secret",
        Class::Public => "public",
        Class::Private => "private",
    };
    ToolEvent::Changed(
        change(EventKey {
            label: key.label.clone(),
            class,
            check_value: key.material.as_ref().into(),
        }),
        origin.clone(),
    )
}
