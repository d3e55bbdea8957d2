//! Signing, verifying, wrapping, and unwrapping
//! (`docs/reference/cloudhsm-cli-keys.md` §4.12, 4.13 and 5).
//!
//! Each computation runs as a cryptographic job, and the calling command reruns from the start when
//! the job finishes. To keep the HSM from seeing an operation twice, the result is computed first.
//! The operation is then sent to the HSM in a separate call to [`ClusterClient::authorize`].

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{
        Algorithm, Curve, Hash, ImportFormat, KeyMaterial, Message, Scheme, Task, TaskOutput,
        Wrapping,
    },
    event::HsmChange,
    replay::{RecordedResponse, Replay, Stop},
};

use super::{
    Approvals, ClientError, ClusterClient, FoundKey, key_change_event, quorum::GuardedKey,
};
use crate::hsm::{Class, Flag, HsmError, HsmType, Key, KeyOperation, Operation, Service};

/// A computed signature or wrapped key that still needs an HSM's authorization.
#[must_use]
pub struct Prepared<'k> {
    /// The operation's output: a signature or a wrapped key. Don't print or save it until
    /// [`ClusterClient::authorize`] succeeds.
    pub output: Vec<u8>,
    operation: KeyOperation<'static>,
    servers: Vec<usize>,
    keys: Vec<&'k Key>,
    service: Service,
}

impl ClusterClient<'_> {
    /// Computes a signature over `message`, with `seed` as the source of randomness. Pass the
    /// result to [`ClusterClient::authorize`] before using it.
    ///
    /// # Errors
    /// Fails if the key is unavailable or can't sign this message, or if the hash is too weak. If
    /// the signing job hasn't run yet, returns a [`Stop`] that requests it.
    pub fn sign<'k, T>(
        &self,
        found: &'k FoundKey,
        message: Message,
        seed: [u8; 32],
        replay: &mut Replay<RecordedResponse<T>>,
    ) -> Result<Prepared<'k>, Stop<ClientError>> {
        self.require_available(found)?;
        let key = found.key();
        self.check_hash(message.scheme, key)?;

        let operation = KeyOperation::Use(key.handle, Flag::Sign);
        let task = Task::Sign((*key.material).clone(), message, Bytes(seed.to_vec()));
        let TaskOutput::Data(Bytes(output)) = replay.job((&task).into())?.into() else {
            return Err(self.job_error(found, operation));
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
    /// Returns [`HsmError::BadSignature`] if the signature is invalid. Also fails if the key is
    /// unavailable or can't be used for this verification. If the verification job hasn't run yet,
    /// returns a [`Stop`] that requests it.
    pub fn verify<T>(
        &mut self,
        found: &FoundKey,
        message: Message,
        signature: Bytes,
        replay: &mut Replay<RecordedResponse<T>>,
    ) -> Result<(), Stop<ClientError>> {
        self.require_available(found)?;
        let key = found.key();
        let operation = KeyOperation::Use(key.handle, Flag::Verify);
        let task = Task::Verify(key.material.to_public(), message, signature);
        let TaskOutput::Verified(is_valid) = replay.job((&task).into())?.into() else {
            return Err(self.job_error(found, operation));
        };
        if key.class != Class::Public {
            return Err(self.job_error(found, operation));
        }

        let server = self.perform_once(&found.servers(), operation, &[])?;
        if !is_valid {
            return Err(ClientError::Hsm(HsmError::BadSignature).into());
        }

        self.console.report(key_change_event(
            HsmChange::KeyVerified,
            key,
            &self.origin(server),
        ));
        Ok(())
    }

    /// Wraps the `payload` key, with `seed` as the source of randomness. Pass the result to
    /// [`ClusterClient::authorize`] before using it.
    ///
    /// # Errors
    /// Fails if either key is unavailable or unsuitable for the mechanism, or if the mechanism
    /// isn't allowed. If the wrapping job hasn't run yet, returns a [`Stop`] that requests it.
    pub fn wrap<'k, T>(
        &self,
        payload: &'k FoundKey,
        wrapping_key: &'k FoundKey,
        mechanism: Wrapping,
        seed: [u8; 32],
        replay: &mut Replay<RecordedResponse<T>>,
    ) -> Result<Prepared<'k>, Stop<ClientError>> {
        self.require_available(payload)?;
        self.require_available(wrapping_key)?;
        self.check_mechanism(&mechanism)?;

        let secret = payload.key().material.secret.clone();
        let task = Task::Wrap(
            (*wrapping_key.key().material).clone(),
            mechanism,
            secret,
            Bytes(seed.to_vec()),
        );
        let TaskOutput::Data(Bytes(output)) = replay.job((&task).into())?.into() else {
            return Err(self.job_error(payload, wrap_operation(payload, wrapping_key)));
        };
        Ok(prepare_wrap(output, payload, wrapping_key))
    }

    /// Decrypts `wrapped` and returns the key material for [`ClusterClient::store_unwrapped`].
    /// `reading` specifies how to interpret the decrypted bytes.
    ///
    /// # Errors
    /// Fails if the key is unavailable or can't unwrap the data, or if the mechanism isn't allowed.
    /// If the unwrapping job hasn't run yet, returns a [`Stop`] that requests it.
    pub fn unwrap<T>(
        &self,
        unwrapping_key: &FoundKey,
        mechanism: Wrapping,
        wrapped: Bytes,
        reading: ImportFormat,
        replay: &mut Replay<RecordedResponse<T>>,
    ) -> Result<KeyMaterial, Stop<ClientError>> {
        self.require_available(unwrapping_key)?;
        self.check_mechanism(&mechanism)?;

        let key = unwrapping_key.key();
        let task = Task::Unwrap((*key.material).clone(), mechanism, wrapped, reading);
        match replay.job((&task).into())?.into() {
            TaskOutput::Key(material) => Ok(material),
            _ => Err(self.job_error(unwrapping_key, KeyOperation::Use(key.handle, Flag::Unwrap))),
        }
    }

    /// Sends a prepared operation to an HSM for authorization.
    ///
    /// `approvals` has one entry per key: the signing key for a signature, or the payload key
    /// followed by the wrapping key for a wrap. Missing entries count as `None`.
    ///
    /// # Errors
    /// Fails if a key's quorum isn't met or the HSM rejects the operation.
    pub fn authorize(
        &mut self,
        prepared: &Prepared,
        approvals: &[Option<Approvals>],
    ) -> Result<(), ClientError> {
        let guards: Vec<_> = prepared
            .keys
            .iter()
            .enumerate()
            .map(|(index, &key)| GuardedKey {
                key,
                service: prepared.service,
                approvals: approvals.get(index).and_then(Option::as_ref),
            })
            .collect();
        self.approve_keys(&guards)?;
        self.perform_once(&prepared.servers, prepared.operation, &guards)
            .map(drop)
    }

    /// Has one HSM authorize an operation whose result the caller computes, such as encrypting with
    /// `found`. Callers spread their load over the HSMs by passing consecutive values of `turn`.
    ///
    /// # Errors
    /// Fails if the key is unavailable or the HSM rejects the operation.
    pub fn use_key(
        &mut self,
        found: &FoundKey,
        usage: Flag,
        turn: usize,
    ) -> Result<(), ClientError> {
        self.require_available(found)?;
        let mut servers = found.servers();
        let first = turn % servers.len();
        servers.rotate_left(first);
        self.perform_once(&servers, KeyOperation::Use(found.key().handle, usage), &[])
            .map(drop)
    }

    /// Has one HSM authorize wrapping `payload`, for a caller that computes the result itself.
    ///
    /// # Errors
    /// Fails if either key is unavailable or the HSM rejects the operation.
    pub fn authorize_wrap(
        &mut self,
        payload: &FoundKey,
        wrapping_key: &FoundKey,
    ) -> Result<(), ClientError> {
        self.require_available(payload)?;
        self.require_available(wrapping_key)?;
        self.authorize(&prepare_wrap(Vec::new(), payload, wrapping_key), &[])
    }

    /// Checks that the hash function in `scheme` is strong enough to sign with `key`.
    ///
    /// # Errors
    /// Returns [`ClientError::WeakHash`] if FIPS mode doesn't allow the combination.
    pub fn check_hash(&self, scheme: Scheme, key: &Key) -> Result<(), ClientError> {
        let is_fips = self.connections.hsm_type(self.network.cluster()) == HsmType::Hsm2m;
        if is_fips
            && !self.options.allow_weak_hashes
            && is_weak_hash(scheme, key.material.algorithm)
        {
            Err(ClientError::WeakHash)
        } else {
            Ok(())
        }
    }

    /// Checks that every connected HSM allows a wrapping mechanism.
    ///
    /// # Errors
    /// Returns [`ClientError::MechanismNotAllowed`] if FIPS mode rules it out.
    pub fn check_mechanism(&self, mechanism: &Wrapping) -> Result<(), ClientError> {
        for index in self.connections.connected() {
            if let Some(hsm) = self.connections.hsm(index, self.network.cluster()) {
                hsm.check_wrapping_mechanism(*self.network.clock, mechanism)
                    .map_err(ClientError::MechanismNotAllowed)?;
            }
        }
        Ok(())
    }

    /// Returns the error to report for a failed cryptographic job. If the HSM would have rejected
    /// the operation anyway, the HSM's error takes precedence. Otherwise, the error is
    /// [`HsmError::InvalidInput`], meaning that the key and the data are incompatible.
    fn job_error(&self, found: &FoundKey, operation: KeyOperation) -> Stop<ClientError> {
        let server = &self.connections.servers()[found.servers()[0]];
        let authorization =
            server
                .hsm_and_session(self.network.cluster())
                .and_then(|(hsm, session)| {
                    hsm.authorize(*self.network.clock, session, &Operation::Key(operation))
                });
        let error = match authorization {
            Ok(_) | Err(HsmError::QuorumMissing) => HsmError::InvalidInput,
            Err(error) => error,
        };
        ClientError::KeyOperation(error).into()
    }
}

fn wrap_operation(payload: &FoundKey, wrapping_key: &FoundKey) -> KeyOperation<'static> {
    KeyOperation::Wrap {
        payload: payload.key().handle,
        wrapping_key: wrapping_key.key().handle,
    }
}

fn prepare_wrap<'k>(
    output: Vec<u8>,
    payload: &'k FoundKey,
    wrapping_key: &'k FoundKey,
) -> Prepared<'k> {
    let mut servers = payload.servers();
    servers.retain(|server| wrapping_key.servers().contains(server));
    Prepared {
        output,
        operation: wrap_operation(payload, wrapping_key),
        servers,
        keys: vec![payload.key(), wrapping_key.key()],
        service: Service::KeyManagement,
    }
}

/// Returns `true` if `scheme` is ECDSA and its hash provides fewer bits of security than the key
/// (`docs/reference/cloudhsm-cli-keys.md` §2).
fn is_weak_hash(scheme: Scheme, algorithm: Algorithm) -> bool {
    let (Scheme::Ecdsa(hash) | Scheme::EcdsaDer(hash)) = scheme else {
        return false;
    };
    let Algorithm::Ec(curve) = algorithm else {
        return false;
    };

    let minimum = match curve {
        Curve::P224 => Hash::Sha224,
        Curve::P256 | Curve::K256 | Curve::Ed25519 => Hash::Sha256,
        Curve::P384 => Hash::Sha384,
        Curve::P521 => Hash::Sha512,
    };
    hash < minimum
}
