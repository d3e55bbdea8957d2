//! `crypto sign` and `crypto verify` (`docs/reference/cloudhsm-cli-keys.md` 5).

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::crypto::keys::{Message, Scheme};
use serde_json::json;

use super::{attributes::reference, bytes_of, hash, seed};
use crate::{
    cloudhsm_cli::{
        CloudhsmCli, Context,
        client_errors::stopped,
        given::{self, Replay, Stop},
        reply::{Refusal, message, success},
        request::Request,
    },
    hsm::HsmError,
};

/// Bytes of a message for Ed25519 at most.
const ED25519_MAX: usize = 16_000;

/// Returns what a request signs or verifies.
fn message_of(request: &Request, replay: &mut Replay) -> Result<Message, Stop> {
    let scheme = match &*request.kind {
        "ecdsa" => Scheme::Ecdsa(hash(request)?),
        "rsa-pkcs" => Scheme::RsaPkcs(hash(request)?),
        "rsa-pkcs-pss" => Scheme::RsaPss(
            hash(request)?,
            request.number("salt-length").unwrap_or_default(),
        ),
        "ed25519" => Scheme::Ed25519,
        "ed25519ph" => Scheme::Ed25519ph,
        _ => Scheme::MlDsa,
    };
    let is_digest = request
        .option("data-type")
        .is_some_and(|kind| kind != "raw");
    let path = request.option("data-path");
    if !is_digest && let (Some(path), Some(hash)) = (path, scheme.prehash()) {
        return Ok(Message::from_digest(
            scheme,
            given::digest(replay, path, hash)?,
        ));
    }
    let data = bytes_of(request, "data", replay)?;
    if scheme == Scheme::Ed25519 && data.0.len() > ED25519_MAX {
        let notice = format!(
            "{} is {} bytes, but the ed25519 mechanism accepts at most {ED25519_MAX} bytes. For larger messages, use \
             the ed25519ph mechanism.",
            path.unwrap_or("The data"),
            data.0.len()
        );
        return Err(Refusal::from(HsmError::InvalidInput)
            .explained(notice)
            .into());
    }
    Ok(Message {
        scheme,
        data,
        is_digest,
    })
}

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn sign(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_for_use(request, "key-filter", replay, context)?;
        let (message, seed) = (message_of(request, replay)?, seed(replay, context)?);
        let signature = self
            .client(context)
            .sign(&found, message, seed, replay)
            .map_err(stopped)?;
        let approvals = self.key_approvals(request, "approval", replay, context)?;
        self.client(context).authorize(&signature, &[approvals])?;
        let signature = BASE64_STANDARD.encode(signature.output);
        Ok(success(
            &json!({ "key-reference": reference(found.key().handle), "signature": signature }),
        ))
    }

    pub(in crate::cloudhsm_cli) fn verify(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_for_use(request, "key-filter", replay, context)?;
        let (signed, signature) = (
            message_of(request, replay)?,
            bytes_of(request, "signature", replay)?,
        );
        self.client(context)
            .verify(&found, signed, signature, replay)
            .map_err(stopped)?;
        Ok(message("Signature verified successfully"))
    }
}
