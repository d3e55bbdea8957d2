//! Gives Client SDK 3 applications access to keys for signing, verifying, and wrapping
//! (`docs/reference/kmu.md` §6.19 to 6.22).

use super::{DaemonClient, DaemonError, NodeResults};
use crate::{
    client::{ClientError, ClusterClient, FoundKey},
    hsm::HsmError,
};

impl<'a> DaemonClient<'a> {
    /// Returns the client that performs cryptographic operations, which work the same way in both
    /// SDKs. Its checks for key availability and weak hashes are turned off.
    pub fn crypto(&mut self) -> &mut ClusterClient<'a> {
        &mut self.client
    }

    /// Finds every copy of key `handle` without contacting an HSM.
    ///
    /// # Errors
    /// Fails if no user is logged in, or if the key isn't accessible to the user on any HSM.
    pub fn find_key(&self, handle: u32) -> Result<FoundKey, DaemonError> {
        self.require_login()?;
        self.key(handle)?;
        let found = self
            .client
            .connections
            .key(handle, self.client.network.cluster());
        found.ok_or(DaemonError::Rejected(HsmError::BadObjectHandle))
    }

    /// Returns a successful result for each responding HSM that has a copy of `key`.
    pub(crate) fn nodes_with(&self, key: &FoundKey) -> NodeResults {
        let servers = self.responding(key.servers());
        self.node_results(&servers.into_iter().map(|index| (index, Ok(()))).collect())
    }

    /// Returns the index of the server that should unwrap a key with `unwrapping_key`.
    ///
    /// # Errors
    /// Fails if no HSM with a copy of `unwrapping_key` responds.
    pub(crate) fn key_unwrapper(&self, unwrapping_key: &FoundKey) -> Result<usize, DaemonError> {
        let servers = self.responding(unwrapping_key.servers());
        servers
            .last()
            .copied()
            .ok_or(DaemonError::Rejected(HsmError::SessionLost))
    }
}

impl From<ClientError> for DaemonError {
    fn from(error: ClientError) -> Self {
        Self::Rejected(match error {
            ClientError::Hsm(error)
            | ClientError::KeyOperation(error)
            | ClientError::MechanismNotAllowed(error)
            | ClientError::InvalidApproval(error)
            | ClientError::InvalidApprover { error, .. } => error,
            ClientError::TooFewApprovals { .. } => HsmError::QuorumMissing,
            ClientError::KeyUnavailable | ClientError::WeakHash => HsmError::PolicyViolation,
        })
    }
}
