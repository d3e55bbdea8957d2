//! The `crypto sign` and `crypto verify` commands (`docs/reference/cloudhsm-cli-keys.md` §5).

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::crypto::keys::{Message, Scheme};
use serde_json::json;

use super::{attributes::format_key_reference, hash_function, input_bytes, random_seed};
use crate::{
    cloudhsm_cli::{
        CloudhsmCli, Context,
        client_errors::convert_stop,
        replay::{self, Replay, Stop},
        reply::{CommandError, message, success},
        request::Request,
    },
    hsm::HsmError,
};

const MAX_ED25519_BYTES: usize = 16_000;

fn read_message(request: &Request, replay: &mut Replay) -> Result<Message, Stop> {
    let scheme = match request.mechanism.as_str() {
        "ecdsa" => Scheme::Ecdsa(hash_function(request)?),
        "rsa-pkcs" => Scheme::RsaPkcs(hash_function(request)?),
        "rsa-pkcs-pss" => Scheme::RsaPss(
            hash_function(request)?,
            request.number("salt-length").unwrap_or_default(),
        ),
        "ed25519" => Scheme::Ed25519,
        "ed25519ph" => Scheme::Ed25519ph,
        _ => Scheme::MlDsa,
    };
    let is_digest = request
        .option("data-type")
        .is_some_and(|data_type| data_type != "raw");

    // If the scheme hashes its input anyway, ask for the file's digest instead of its contents.
    // The tool then never holds the whole file, so the file can be any size.
    let path = request.option("data-path");
    if !is_digest && let (Some(path), Some(hash)) = (path, scheme.prehash()) {
        let digest = replay::digest_file(replay, path, hash)?;
        return Ok(Message::from_digest(scheme, digest));
    }

    let data = input_bytes(request, "data", replay)?;
    if scheme == Scheme::Ed25519 && data.0.len() > MAX_ED25519_BYTES {
        let notice = format!(
            "{} is {} bytes, but the ed25519 mechanism accepts at most {MAX_ED25519_BYTES} bytes. \
             For larger messages, use the ed25519ph mechanism.",
            path.unwrap_or("The data"),
            data.0.len()
        );
        return Err(CommandError::from(HsmError::InvalidInput)
            .with_notice(notice)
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
        let found = self.select_available_key(request, "key-filter", replay, context)?;
        let message = read_message(request, replay)?;
        let seed = random_seed(replay, context)?;
        let prepared = self
            .client(context)
            .sign(&found, message, seed, replay)
            .map_err(convert_stop)?;

        let approvals = self.key_approvals(request, "approval", replay, context)?;
        self.client(context).authorize(&prepared, &[approvals])?;
        Ok(success(&json!({
            "key-reference": format_key_reference(found.key().handle),
            "signature": BASE64_STANDARD.encode(prepared.output),
        })))
    }

    pub(in crate::cloudhsm_cli) fn verify(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_available_key(request, "key-filter", replay, context)?;
        let data = read_message(request, replay)?;
        let signature = input_bytes(request, "signature", replay)?;
        self.client(context)
            .verify(&found, data, signature, replay)
            .map_err(convert_stop)?;
        Ok(message("Signature verified successfully"))
    }
}
