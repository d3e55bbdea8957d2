//! Finds, creates, changes, and deletes keys, enforcing the key availability check
//! (`docs/reference/cloudhsm-cli-keys.md` §3 and 4).

use dojo_base::{
    crypto::keys::KeyMaterial,
    replay::{RecordedResponse, Replay, Stop},
};

use super::{
    Approvals, ClientError, ClusterClient, FoundKey, KeySpec, all_succeeded, assign_key_handles,
    quorum::GuardedKey,
};
use crate::hsm::{Change, HsmError, Key, KeyOperation, Operation, Service, Source};

/// The minimum number of HSMs that must hold a token key for it to pass the availability check.
const MIN_TOKEN_KEY_COPIES: usize = 2;

impl ClusterClient<'_> {
    fn require_copies(&self, copies: usize) -> Result<(), ClientError> {
        if self.options.skip_availability_check || copies >= MIN_TOKEN_KEY_COPIES {
            Ok(())
        } else {
            Err(ClientError::KeyUnavailable)
        }
    }

    /// Checks that a key is on enough HSMs to be used.
    ///
    /// # Errors
    /// Returns [`ClientError::KeyUnavailable`] for a token key that has too few copies.
    pub fn require_available(&self, found: &FoundKey) -> Result<(), ClientError> {
        if found.key().is_token() {
            self.require_copies(found.servers().len())
        } else {
            Ok(())
        }
    }

    /// Returns every key that matches `filter` on at least one HSM. The logged-in user must be a
    /// crypto user or, if `allow_admin` is set, an admin.
    ///
    /// # Errors
    /// Fails if the right type of user isn't logged in, or if too few HSMs respond to pass the key
    /// availability check.
    pub fn find_keys(
        &mut self,
        allow_admin: bool,
        filter: impl Fn(&Key) -> bool,
    ) -> Result<Vec<FoundKey>, ClientError> {
        self.network.synchronize_keys();
        let servers = self.read("findKey")?;
        self.connections
            .require_user(allow_admin, self.network.cluster())?;

        let mut keys = self.connections.keys(self.network.cluster());
        keys.retain(|found| found.copies().any(&filter));
        if keys.is_empty() || keys.iter().any(|found| found.key().is_token()) {
            self.require_copies(servers.len())?;
        }
        Ok(keys)
    }

    /// Looks up a previously found key by its handle, without contacting an HSM.
    ///
    /// # Errors
    /// Fails if the key or the session no longer exists.
    pub fn key(&self, handle: u32) -> Result<FoundKey, HsmError> {
        let is_logged_in = self.connections.user(self.network.cluster()).is_some();
        let error = if is_logged_in {
            HsmError::BadObjectHandle
        } else {
            HsmError::SessionLost
        };
        self.connections
            .key(handle, self.network.cluster())
            .ok_or(error)
    }

    /// Checks that the client can create a key. Call this first to avoid wasting time on key
    /// generation. `is_token` is `true` for a token (persistent) key and `false` for a session key.
    ///
    /// # Errors
    /// Fails if no crypto user is logged in, or if too few HSMs are connected to pass the key
    /// availability check for a token key.
    pub fn check_new_key(&self, is_token: bool) -> Result<(), ClientError> {
        let hsm_count = self
            .connections
            .servers()
            .iter()
            .filter(|server| server.is_connected(self.network.cluster()))
            .count();
        if hsm_count == 0 {
            return Err(HsmError::SessionLost.into());
        }

        self.connections
            .require_user(false, self.network.cluster())?;
        if is_token {
            self.require_copies(hsm_count)
        } else {
            Ok(())
        }
    }

    /// Generates key material from the random `seed`. Pass the result to [`ClusterClient::store`].
    ///
    /// # Errors
    /// Fails if the HSMs don't support the requested key. If the key generation job hasn't run yet,
    /// returns a [`Stop`] that requests it.
    pub fn generate<T>(
        &self,
        spec: KeySpec,
        seed: [u8; 32],
        replay: &mut Replay<RecordedResponse<T>>,
    ) -> Result<KeyMaterial, Stop<ClientError>> {
        for index in self.connections.connected() {
            if let Some(hsm) = self.connections.hsm(index, self.network.cluster()) {
                spec.check(hsm).map_err(ClientError::Hsm)?;
            }
        }

        let material = spec.generate_material(seed, replay)?;
        material.ok_or(ClientError::Hsm(HsmError::InvalidInput).into())
    }

    /// Stores a key or a key pair on one HSM and copies token keys to the others.
    ///
    /// # Errors
    /// Fails if the HSM rejects the keys. Also fails, and deletes the keys, if they don't reach
    /// enough HSMs.
    pub fn store(&mut self, keys: Vec<Key>, source: Source) -> Result<Vec<FoundKey>, ClientError> {
        self.store_on(&self.connections.connected(), keys, source, &[])
    }

    /// Stores a key whose material came from [`ClusterClient::unwrap`], after applying the
    /// unwrapping key's template to it.
    ///
    /// # Errors
    /// Fails if the unwrapping key's quorum isn't met, or for the same reasons as
    /// [`ClusterClient::store`].
    pub fn store_unwrapped(
        &mut self,
        mut key: Key,
        unwrapping_key: &FoundKey,
        approvals: Option<&Approvals>,
    ) -> Result<FoundKey, ClientError> {
        let guards = [GuardedKey {
            key: unwrapping_key.key(),
            service: Service::KeyManagement,
            approvals,
        }];
        self.approve_keys(&guards)?;

        key.apply_template(&unwrapping_key.key().unwrap_template);
        let source = Source::Unwrapped(unwrapping_key.key().handle);
        let mut stored = self.store_on(&unwrapping_key.servers(), vec![key], source, &guards)?;
        Ok(stored.remove(0))
    }

    /// Stores a key that was derived from `base_key`.
    ///
    /// # Errors
    /// Fails if `base_key` can't derive keys, or for the same reasons as [`ClusterClient::store`].
    pub fn store_derived(
        &mut self,
        key: Key,
        base_key: &FoundKey,
    ) -> Result<FoundKey, ClientError> {
        let source = Source::Derived(base_key.key().handle);
        let mut stored = self.store_on(&base_key.servers(), vec![key], source, &[])?;
        Ok(stored.remove(0))
    }

    fn store_on(
        &mut self,
        servers: &[usize],
        mut keys: Vec<Key>,
        source: Source,
        guards: &[GuardedKey],
    ) -> Result<Vec<FoundKey>, ClientError> {
        assign_key_handles(&mut keys, self.network.cluster());
        let servers = self
            .connections
            .key_creation_order(servers, self.network.cluster());
        let creator = self.perform_once(&servers, KeyOperation::Create(&keys, source), guards)?;
        for key in keys.iter().filter(|key| key.is_token()) {
            self.connections
                .distribute_key(key.handle, creator, &mut self.network);
        }

        let stored = keys
            .iter()
            .map(|key| self.connections.key(key.handle, self.network.cluster()))
            .collect::<Option<Vec<_>>>()
            .ok_or(HsmError::SessionLost)?;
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
        all_succeeded(&self.perform_on(servers, &Operation::Key(operation)))
            .map_err(ClientError::KeyOperation)
    }

    /// Deletes every copy of a key.
    ///
    /// # Errors
    /// Returns the first error from any HSM. The other copies are still deleted.
    pub fn delete_key(&mut self, found: &FoundKey) -> Result<(), ClientError> {
        self.perform_everywhere(&found.servers(), KeyOperation::Delete(found.key().handle))
    }

    /// Shares a key with `user`, or unshares it if `is_shared` is `false`. If an earlier attempt
    /// reached only some HSMs, this call updates the remaining HSMs.
    ///
    /// # Errors
    /// Fails if the key's quorum isn't met or an HSM rejects the change.
    pub(crate) fn set_shared(
        &mut self,
        found: &FoundKey,
        user: &str,
        is_shared: bool,
        approvals: Option<&Approvals>,
    ) -> Result<(), ClientError> {
        self.approve_keys(&[GuardedKey {
            key: found.key(),
            service: Service::KeyManagement,
            approvals,
        }])?;

        let all_servers = found.servers();
        let key = found.key().handle;
        let outdated: Vec<_> = all_servers
            .iter()
            .zip(found.copies())
            .filter(|(_, copy)| copy.is_shared_with(user) != is_shared)
            .map(|(server, _)| *server)
            .collect();
        let servers = if outdated.is_empty() {
            &all_servers
        } else {
            &outdated
        };
        self.perform_everywhere(
            servers,
            KeyOperation::Share {
                key,
                user,
                is_shared,
            },
        )?;

        // A quorum token authorizes only one operation, so also spend it on the HSMs that were
        // already up to date.
        let others: Vec<_> = all_servers
            .into_iter()
            .filter(|server| !outdated.contains(server))
            .collect();
        self.perform_on(
            &others,
            &Operation::Key(KeyOperation::SpendToken(key, Service::KeyManagement)),
        );
        Ok(())
    }

    /// Runs the key availability check if `change` would turn a session key into a token key.
    ///
    /// # Errors
    /// Returns [`ClientError::KeyUnavailable`] if too few HSMs are connected.
    pub fn check_change(&self, found: &FoundKey, change: &Change) -> Result<(), ClientError> {
        if becomes_token_key(found, change) {
            self.require_copies(self.connections.connected().len())
        } else {
            Ok(())
        }
    }

    /// Changes an attribute on every copy of a key. A session key that becomes a token key is
    /// copied to the other HSMs.
    ///
    /// # Errors
    /// Fails if [`ClusterClient::check_change`] fails, the key's quorum isn't met, or an HSM
    /// rejects the change.
    pub(crate) fn change_key(
        &mut self,
        found: &FoundKey,
        change: &Change,
        approvals: Option<&Approvals>,
    ) -> Result<(), ClientError> {
        self.check_change(found, change)?;
        self.approve_keys(&[GuardedKey {
            key: found.key(),
            service: Service::KeyManagement,
            approvals,
        }])?;

        self.perform_everywhere(
            &found.servers(),
            KeyOperation::Change(found.key().handle, change),
        )?;
        if becomes_token_key(found, change) {
            self.connections.distribute_key(
                found.key().handle,
                found.servers()[0],
                &mut self.network,
            );
        }
        Ok(())
    }
}

fn becomes_token_key(found: &FoundKey, change: &Change) -> bool {
    *change == Change::Persist && !found.key().is_token()
}
