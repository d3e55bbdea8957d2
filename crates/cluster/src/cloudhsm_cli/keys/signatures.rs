//! `crypto sign` and `crypto verify` (`docs/reference/cloudhsm-cli-keys.md` 5).

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, Answer, Curve, Hash, Message, Scheme, Task},
    event::HsmChange,
};
use serde_json::json;

use super::{attributes::reference, bytes_of, compute, hash, seed};
use crate::{
    client::event_about,
    cloudhsm_cli::{
        CloudhsmCli, Context,
        given::{self, Replay, Stop},
        reply::{Refusal, message, success},
        request::Request,
    },
    hsm::{Class, DeviceKind, Flag, HsmError, KeyOperation, Service},
    inferred,
};

/// Bytes of a message for Ed25519 at most.
const ED25519_MAX: usize = 16_000;

/// Returns what a request signs or verifies.
fn message_of(request: &Request, replay: &mut Replay) -> Result<Message, Stop> {
    let scheme = match &*request.kind {
        "ecdsa" => Scheme::Ecdsa(hash(request)?),
        "rsa-pkcs" => Scheme::RsaPkcs(hash(request)?),
        "rsa-pkcs-pss" => Scheme::RsaPss(hash(request)?, request.number("salt-length").unwrap_or_default()),
        "ed25519" => Scheme::Ed25519,
        "ed25519ph" => Scheme::Ed25519ph,
        _ => Scheme::MlDsa,
    };
    let is_digest = request.option("data-type").is_some_and(|kind| kind != "raw");
    let path = request.option("data-path");
    if !is_digest && let (Some(path), Some(hash)) = (path, scheme.prehash()) {
        return Ok(Message::from_digest(scheme, given::digest(replay, path, hash)?));
    }
    let data = bytes_of(request, "data", replay)?;
    if scheme == Scheme::Ed25519 && data.0.len() > ED25519_MAX {
        let notice = format!(
            "{} is {} bytes, but the ed25519 mechanism accepts at most {ED25519_MAX} bytes. For larger messages, use \
             the ed25519ph mechanism.",
            path.unwrap_or("The data"),
            data.0.len()
        );
        return Err(Refusal::from(HsmError::InvalidInput).explained(notice).into());
    }
    Ok(Message { scheme, data, is_digest })
}

/// Returns true for ECDSA with a hash function that has fewer bits of security than its key
/// (`docs/reference/cloudhsm-cli-keys.md` 2).
fn is_weak(scheme: Scheme, algorithm: Algorithm) -> bool {
    let (Scheme::Ecdsa(hash), Algorithm::Ec(curve)) = (scheme, algorithm) else { return false };
    let least = match curve {
        Curve::P224 => Hash::Sha224,
        Curve::P256 | Curve::K256 | Curve::Ed25519 => Hash::Sha256,
        Curve::P384 => Hash::Sha384,
        Curve::P521 => Hash::Sha512,
    };
    hash < least
}

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn sign(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_for_use(request, "key-filter", replay, context)?;
        let (key, message) = (found.key(), message_of(request, replay)?);
        let is_strict = self.kind(context) == DeviceKind::Hsm2m && !self.link.takes_weak_hashes;
        if is_strict && is_weak(message.scheme, key.material.algorithm) {
            return Err(Refusal::new("weak-hash", inferred::CLI_INVALID_MECHANISM).into());
        }
        let operation = KeyOperation::Use(key.handle, Flag::Sign);
        let task = Task::Sign((*key.material).clone(), message, Bytes(seed(replay, context)?.to_vec()));
        let Answer::Made(signature) = compute(&task, replay)? else {
            return Err(self.unfit(&found, operation, context));
        };
        let guarded = [(key, Service::KeyUsage, "approval")];
        self.approve_keys(request, &guarded, replay, context)?;
        self.perform_once(&found.servers(), operation, &guarded, context)?;
        Ok(success(
            &json!({ "key-reference": reference(key.handle), "signature": BASE64_STANDARD.encode(signature.0) }),
        ))
    }

    pub(in crate::cloudhsm_cli) fn verify(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_for_use(request, "key-filter", replay, context)?;
        let (key, signed) = (found.key(), message_of(request, replay)?);
        let operation = KeyOperation::Use(key.handle, Flag::Verify);
        let task = Task::Verify(key.material.public_half(), signed, bytes_of(request, "signature", replay)?);
        let (Answer::Verified(is_right), Class::Public) = (compute(&task, replay)?, key.class) else {
            return Err(self.unfit(&found, operation, context));
        };
        let server = self.perform_once(&found.servers(), operation, &[], context)?;
        if !is_right {
            return Err(HsmError::BadSignature.into());
        }
        context.console.report(event_about(HsmChange::KeyVerified, key, &self.origin(server, context)));
        Ok(message("Signature verified successfully"))
    }
}
