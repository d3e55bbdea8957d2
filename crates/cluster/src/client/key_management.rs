//! Finding, creating, changing and deleting keys, with the key availability check
//! (`docs/reference/cloudhsm-cli-keys.md` 3 and 4).

use dojo_base::{
    crypto::keys::Material,
    replay::{Given, Replay, Stop},
};

use super::{
    Approvals, ClientError, ClusterClient, FoundKey, KeyOrder, number_keys, quorum::Guard,
    succeeded,
};
use crate::hsm::{Change, HsmError, Key, KeyOperation, Operation, Service, Source};

/// The number of HSMs that must have a token key, unless the availability check is off.
const AVAILABLE_ON: usize = 2;

impl ClusterClient<'_> {
    fn require_copies(&self, copies: usize) -> Result<(), ClientError> {
        if self.options.skips_availability || copies >= AVAILABLE_ON {
            Ok(())
        } else {
            Err(ClientError::KeyUnavailable)
        }
    }

    /// Checks that a key is on enough HSMs to be used.
    ///
    /// # Errors
    /// [`ClientError::KeyUnavailable`].
    pub fn require_available(&self, found: &FoundKey) -> Result<(), ClientError> {
        if found.key().is_token() {
            self.require_copies(found.servers().len())
        } else {
            Ok(())
        }
    }

    /// Returns the keys that have a copy for which `fits` is true. With `admins`, an admin can search too.
    ///
    /// # Errors
    /// The right kind of user isn't logged in, or too few HSMs respond for token keys to be available.
    pub fn find_keys(
        &mut self,
        admins: bool,
        fits: impl Fn(&Key) -> bool,
    ) -> Result<Vec<FoundKey>, ClientError> {
        self.network.cluster.synchronize_keys(*self.network.clock);
        let servers = self.read("findKey")?;
        self.connections
            .require_user(admins, self.network.cluster)?;
        let mut keys = self.connections.keys(self.network.cluster);
        keys.retain(|found| found.copies().any(&fits));
        if keys.is_empty() || keys.iter().any(|found| found.key().is_token()) {
            self.require_copies(servers.len())?;
        }
        Ok(keys)
    }

    /// Looks up a key that was found earlier, without contacting an HSM.
    ///
    /// # Errors
    /// The key or the session is gone.
    pub fn key(&self, handle: u32) -> Result<FoundKey, HsmError> {
        let is_logged_in = self.connections.user(self.network.cluster).is_some();
        let error = if is_logged_in {
            HsmError::BadObjectHandle
        } else {
            HsmError::SessionLost
        };
        self.connections
            .key(handle, self.network.cluster)
            .ok_or(error)
    }

    /// Checks that the client can create a key, before any time is spent on it.
    ///
    /// # Errors
    /// No crypto user is logged in, or a token key couldn't be available.
    pub fn check_new_key(&self, is_token: bool) -> Result<(), ClientError> {
        let hsms = self
            .connections
            .servers()
            .iter()
            .filter(|server| server.is_connected(self.network.cluster))
            .count();
        if hsms == 0 {
            return Err(HsmError::SessionLost.into());
        }
        self.connections.require_user(false, self.network.cluster)?;
        if is_token {
            self.require_copies(hsms)
        } else {
            Ok(())
        }
    }

    /// Generates key material for [`ClusterClient::store`] from 32 random bytes.
    ///
    /// # Errors
    /// The HSMs don't support such a key, or the call needs a job.
    pub fn generate<T>(
        &self,
        order: KeyOrder,
        seed: [u8; 32],
        replay: &mut Replay<Given<T>>,
    ) -> Result<Material, Stop<ClientError>> {
        let servers = self.connections.connected();
        let mut hsms = servers
            .iter()
            .filter_map(|index| self.connections.hsm(*index, self.network.cluster));
        hsms.try_for_each(|hsm| order.check(hsm))
            .map_err(ClientError::Hsm)?;
        Ok(order
            .make(seed, replay)?
            .ok_or(ClientError::Hsm(HsmError::InvalidInput))?)
    }

    /// Stores a key or a key pair on one HSM, and copies token keys to the others.
    ///
    /// # Errors
    /// The HSM rejects the keys, or they don't reach enough HSMs and are deleted again.
    pub fn store(&mut self, keys: Vec<Key>, source: Source) -> Result<Vec<FoundKey>, ClientError> {
        self.store_on(&self.connections.connected(), keys, source, &[])
    }

    /// Stores a key whose material came from [`ClusterClient::unwrap`] with the key `with`.
    ///
    /// # Errors
    /// As [`ClusterClient::store`], or the unwrapping key's quorum isn't met.
    pub fn store_unwrapped(
        &mut self,
        key: Key,
        with: &FoundKey,
        approvals: Option<&Approvals>,
    ) -> Result<FoundKey, ClientError> {
        let guards = [Guard {
            key: with.key(),
            service: Service::KeyManagement,
            approvals,
        }];
        self.approve_keys(&guards)?;
        Ok(self
            .store_on(
                &with.servers(),
                vec![key],
                Source::Unwrapped(with.key().handle),
                &guards,
            )?
            .remove(0))
    }

    fn store_on(
        &mut self,
        servers: &[usize],
        mut keys: Vec<Key>,
        source: Source,
        guards: &[Guard],
    ) -> Result<Vec<FoundKey>, ClientError> {
        number_keys(&mut keys, self.network.cluster);
        let servers = self.connections.makers(servers, self.network.cluster);
        let maker = self.perform_once(&servers, KeyOperation::Create(&keys, source), guards)?;
        for key in keys.iter().filter(|key| key.is_token()) {
            self.connections
                .spread_key(key.handle, maker, &mut self.network);
        }
        let stored = keys
            .iter()
            .map(|key| self.connections.key(key.handle, self.network.cluster));
        let stored: Vec<_> = stored.collect::<Option<_>>().ok_or(HsmError::SessionLost)?;
        if let Err(error) = stored
            .iter()
            .try_for_each(|found| self.require_available(found))
        {
            for found in stored {
                self.perform_on(
                    &found.servers(),
                    &Operation::Key(KeyOperation::Discard(found.key().handle)),
                );
            }
            return Err(error);
        }
        Ok(stored)
    }

    fn perform_everywhere(
        &mut self,
        servers: &[usize],
        operation: KeyOperation,
    ) -> Result<(), ClientError> {
        succeeded(&self.perform_on(servers, &Operation::Key(operation)))
            .map_err(ClientError::KeyOperation)
    }

    /// Deletes every copy of a key.
    ///
    /// # Errors
    /// The first HSM's error. The other copies are still deleted.
    pub fn delete_key(&mut self, found: &FoundKey) -> Result<(), ClientError> {
        self.perform_everywhere(&found.servers(), KeyOperation::Delete(found.key().handle))
    }

    /// Shares a key with a user, or stops sharing it. Calling this again finishes a change that reached only some HSMs.
    ///
    /// # Errors
    /// The key's quorum isn't met, or an HSM rejects the change.
    pub fn set_shared(
        &mut self,
        found: &FoundKey,
        user: &str,
        is_shared: bool,
        approvals: Option<&Approvals>,
    ) -> Result<(), ClientError> {
        self.approve_keys(&[Guard {
            key: found.key(),
            service: Service::KeyManagement,
            approvals,
        }])?;
        let (all, key) = (found.servers(), found.key().handle);
        let differing = all
            .iter()
            .zip(found.copies())
            .filter(|(_, copy)| copy.is_shared_with(user) != is_shared);
        let differing: Vec<_> = differing.map(|(server, _)| *server).collect();
        let servers = if differing.is_empty() {
            &all
        } else {
            &differing
        };
        self.perform_everywhere(
            servers,
            KeyOperation::Share {
                key,
                user,
                begins: is_shared,
            },
        )?;
        let others: Vec<_> = all
            .into_iter()
            .filter(|server| !differing.contains(server))
            .collect();
        self.perform_on(
            &others,
            &Operation::Key(KeyOperation::SpendToken(key, Service::KeyManagement)),
        );
        Ok(())
    }

    /// Checks that a change wouldn't turn a session key into a token key that isn't available.
    ///
    /// # Errors
    /// [`ClientError::KeyUnavailable`].
    pub fn check_change(&self, found: &FoundKey, change: &Change) -> Result<(), ClientError> {
        if persists(found, change) {
            self.require_copies(self.connections.connected().len())
        } else {
            Ok(())
        }
    }

    /// Changes an attribute of every copy of a key. A session key that becomes a token key is copied to the other HSMs.
    ///
    /// # Errors
    /// As [`ClusterClient::check_change`], or the key's quorum isn't met, or an HSM rejects the change.
    pub fn change_key(
        &mut self,
        found: &FoundKey,
        change: &Change,
        approvals: Option<&Approvals>,
    ) -> Result<(), ClientError> {
        self.check_change(found, change)?;
        self.approve_keys(&[Guard {
            key: found.key(),
            service: Service::KeyManagement,
            approvals,
        }])?;
        self.perform_everywhere(
            &found.servers(),
            KeyOperation::Change(found.key().handle, change),
        )?;
        if persists(found, change) {
            self.connections
                .spread_key(found.key().handle, found.servers()[0], &mut self.network);
        }
        Ok(())
    }
}

fn persists(found: &FoundKey, change: &Change) -> bool {
    *change == Change::Persist && !found.key().is_token()
}
