//! Signing, verifying, wrapping and unwrapping (`docs/reference/cloudhsm-cli-keys.md` 4.12, 4.13 and 5).
//!
//! The computation is a job, and a call that waits for a job is repeated from the start. The HSM must see each
//! operation only once, so the job comes first, and [`ClusterClient::authorize`] is a separate step.

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{
        Algorithm, Answer, Curve, Hash, Material, Message, Reading, Scheme, Task, Wrapping,
    },
    event::HsmChange,
    replay::{Given, Replay, Stop},
};

use super::{Approvals, ClientError, ClusterClient, FoundKey, event_about, quorum::Guard};
use crate::hsm::{Class, DeviceKind, Flag, HsmError, Key, KeyOperation, Operation, Service};

/// A signature or a wrapped key that has been computed, but that no HSM has agreed to yet.
#[must_use]
pub struct Prepared<'k> {
    /// The result. Don't pass it on unless [`ClusterClient::authorize`] succeeds.
    pub output: Vec<u8>,
    operation: KeyOperation<'static>,
    servers: Vec<usize>,
    keys: Vec<&'k Key>,
    service: Service,
}

impl ClusterClient<'_> {
    /// Computes a signature, using 32 random bytes.
    ///
    /// # Errors
    /// The key is unavailable or doesn't fit the message, the hash is too weak, or the call needs a job.
    pub fn sign<'k, T>(
        &self,
        found: &'k FoundKey,
        message: Message,
        seed: [u8; 32],
        replay: &mut Replay<Given<T>>,
    ) -> Result<Prepared<'k>, Stop<ClientError>> {
        self.require_available(found)?;
        let key = found.key();
        let is_fips = self.connections.device_kind(self.network.cluster) == DeviceKind::Hsm2m;
        if is_fips
            && !self.options.takes_weak_hashes
            && is_weak(message.scheme, key.material.algorithm)
        {
            return Err(ClientError::WeakHash.into());
        }
        let operation = KeyOperation::Use(key.handle, Flag::Sign);
        let task = Task::Sign((*key.material).clone(), message, Bytes(seed.to_vec()));
        let Answer::Made(Bytes(output)) = replay.job((&task).into())?.into() else {
            return Err(self.mismatch(found, operation));
        };
        Ok(Prepared {
            output,
            operation,
            servers: found.servers(),
            keys: vec![key],
            service: Service::KeyUsage,
        })
    }

    /// Verifies a signature with a public key.
    ///
    /// # Errors
    /// [`HsmError::BadSignature`], or the key is unavailable or can't verify this, or the call needs a job.
    pub fn verify<T>(
        &mut self,
        found: &FoundKey,
        message: Message,
        signature: Bytes,
        replay: &mut Replay<Given<T>>,
    ) -> Result<(), Stop<ClientError>> {
        self.require_available(found)?;
        let key = found.key();
        let operation = KeyOperation::Use(key.handle, Flag::Verify);
        let task = Task::Verify(key.material.public_half(), message, signature);
        let (Answer::Verified(is_valid), Class::Public) =
            (replay.job((&task).into())?.into(), key.class)
        else {
            return Err(self.mismatch(found, operation));
        };
        let server = self.perform_once(&found.servers(), operation, &[])?;
        if !is_valid {
            return Err(ClientError::Hsm(HsmError::BadSignature).into());
        }
        self.console.report(event_about(
            HsmChange::KeyVerified,
            key,
            &self.origin(server),
        ));
        Ok(())
    }

    /// Computes the wrapped form of `payload`, using 32 random bytes.
    ///
    /// # Errors
    /// A key is unavailable or doesn't fit the mechanism, the mechanism isn't allowed, or the call needs a job.
    pub fn wrap<'k, T>(
        &self,
        payload: &'k FoundKey,
        with: &'k FoundKey,
        mechanism: Wrapping,
        seed: [u8; 32],
        replay: &mut Replay<Given<T>>,
    ) -> Result<Prepared<'k>, Stop<ClientError>> {
        self.require_available(payload)?;
        self.require_available(with)?;
        self.check_mechanism(&mechanism)?;
        let operation = KeyOperation::Wrap {
            payload: payload.key().handle,
            with: with.key().handle,
        };
        let secret = payload.key().material.secret.clone();
        let task = Task::Wrap(
            (*with.key().material).clone(),
            mechanism,
            secret,
            Bytes(seed.to_vec()),
        );
        let Answer::Made(Bytes(output)) = replay.job((&task).into())?.into() else {
            return Err(self.mismatch(payload, operation));
        };
        let mut servers = payload.servers();
        servers.retain(|server| with.servers().contains(server));
        Ok(Prepared {
            output,
            operation,
            servers,
            keys: vec![payload.key(), with.key()],
            service: Service::KeyManagement,
        })
    }

    /// Computes the key material in `wrapped`, for [`ClusterClient::store_unwrapped`].
    ///
    /// # Errors
    /// The key is unavailable or doesn't fit the data, the mechanism isn't allowed, or the call needs a job.
    pub fn unwrap<T>(
        &self,
        with: &FoundKey,
        mechanism: Wrapping,
        wrapped: Bytes,
        reading: Reading,
        replay: &mut Replay<Given<T>>,
    ) -> Result<Material, Stop<ClientError>> {
        self.require_available(with)?;
        self.check_mechanism(&mechanism)?;
        let task = Task::Unwrap((*with.key().material).clone(), mechanism, wrapped, reading);
        match replay.job((&task).into())?.into() {
            Answer::Key(material) => Ok(material),
            _ => Err(self.mismatch(with, KeyOperation::Use(with.key().handle, Flag::Unwrap))),
        }
    }

    /// Has an HSM authorize a prepared operation. `approvals` has an entry for the signing key, or for the payload and
    /// then the wrapping key. Missing entries count as `None`.
    ///
    /// # Errors
    /// A key's quorum isn't met, or the HSM rejects the operation.
    pub fn authorize(
        &mut self,
        prepared: &Prepared,
        approvals: &[Option<Approvals>],
    ) -> Result<(), ClientError> {
        let guard = |(index, &key)| {
            let approvals = approvals.get(index).and_then(Option::as_ref);
            Guard {
                key,
                service: prepared.service,
                approvals,
            }
        };
        let guards: Vec<_> = prepared.keys.iter().enumerate().map(guard).collect();
        self.approve_keys(&guards)?;
        self.perform_once(&prepared.servers, prepared.operation, &guards)
            .map(drop)
    }

    fn check_mechanism(&self, mechanism: &Wrapping) -> Result<(), ClientError> {
        let servers = self.connections.connected();
        let mut hsms = servers
            .iter()
            .filter_map(|index| self.connections.hsm(*index, self.network.cluster));
        hsms.try_for_each(|hsm| hsm.offers_wrapping(*self.network.clock, mechanism))
            .map_err(ClientError::MechanismNotAllowed)
    }

    /// Explains a failed job: the HSM would have rejected the operation anyway, or else the key and data don't fit.
    fn mismatch(&self, found: &FoundKey, operation: KeyOperation) -> Stop<ClientError> {
        let device = self.connections.servers()[found.servers()[0]].device(self.network.cluster);
        let allowed = device.and_then(|(hsm, session)| {
            hsm.authorise(*self.network.clock, session, &Operation::Key(operation))
        });
        let error = allowed
            .err()
            .filter(|error| *error != HsmError::QuorumMissing);
        ClientError::KeyOperation(error.unwrap_or(HsmError::InvalidInput)).into()
    }
}

/// Returns `true` for ECDSA with a hash function that has fewer bits of security than its key
/// (`docs/reference/cloudhsm-cli-keys.md` 2).
fn is_weak(scheme: Scheme, algorithm: Algorithm) -> bool {
    let (Scheme::Ecdsa(hash), Algorithm::Ec(curve)) = (scheme, algorithm) else {
        return false;
    };
    let least = match curve {
        Curve::P224 => Hash::Sha224,
        Curve::P256 | Curve::K256 | Curve::Ed25519 => Hash::Sha256,
        Curve::P384 => Hash::Sha384,
        Curve::P521 => Hash::Sha512,
    };
    hash < least
}
