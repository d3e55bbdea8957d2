//! The `key wrap` and `key unwrap` commands (`docs/reference/cloudhsm-cli-keys.md` §4.12 and 4.13).

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::{Bytes, to_hex},
    crypto::keys::{Algorithm, ImportFormat, Wrapping},
};
use serde_json::json;

use super::{
    attributes::{format_key_reference, parse_hex},
    create::Template,
    hash_function, input_bytes, random_seed,
};
use crate::{
    cloudhsm_cli::{
        CloudhsmCli, Context,
        client_errors::convert_stop,
        replay::{self, Replay, Stop},
        reply::{CommandError, success},
        request::Request,
    },
    hsm::{Class, HsmError},
};

const GCM_IV_BYTES: usize = 12;

/// The valid GCM tag lengths (NIST SP 800-38D, 5.2.1.2).
const GCM_TAG_BITS: [usize; 7] = [32, 64, 96, 104, 112, 120, 128];

/// The mechanism that prepends the IV to the wrapped key instead of passing it separately.
const CLOUDHSM_AES_GCM: &str = "cloudhsm-aes-gcm";

/// Reads the wrapping mechanism and its parameters. Only the GCM mechanisms use `iv`.
fn wrapping_mechanism(request: &Request, iv: &[u8]) -> Result<Wrapping, CommandError> {
    Ok(match request.mechanism.as_str() {
        "aes-no-pad" => Wrapping::NoPad,
        "aes-pkcs5-pad" => Wrapping::Pkcs5Pad,
        "aes-zero-pad" => Wrapping::ZeroPad,
        "rsa-pkcs" => Wrapping::RsaPkcs,
        "rsa-oaep" => Wrapping::RsaOaep(hash_function(request)?),
        "rsa-aes" => Wrapping::RsaAes(hash_function(request)?),
        _ => {
            let tag_bits = request
                .number("tag-length-bits")
                .filter(|bits| GCM_TAG_BITS.contains(bits))
                .ok_or(HsmError::InvalidInput)?;
            Wrapping::Gcm {
                iv: Bytes(iv.to_vec()),
                aad: Bytes(hex_option(request, "aad")),
                tag_len: tag_bits / 8,
            }
        }
    })
}

fn hex_option(request: &Request, option: &str) -> Vec<u8> {
    request
        .option(option)
        .and_then(|text| parse_hex(text).ok())
        .unwrap_or_default()
}

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn wrap(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let payload = self.select_available_key(request, "payload-filter", replay, context)?;
        let wrapping_key =
            self.select_available_key(request, "wrapping-filter", replay, context)?;
        let seed = random_seed(replay, context)?;
        let iv = &seed[..GCM_IV_BYTES];
        let mechanism = wrapping_mechanism(request, iv)?;
        let prepared = self
            .client(context)
            .wrap(&payload, &wrapping_key, mechanism, seed, replay)
            .map_err(convert_stop)?;

        let approvals = [
            self.key_approvals(request, "payload-approval", replay, context)?,
            self.key_approvals(request, "wrapping-approval", replay, context)?,
        ];
        // The command reruns from the start after the file is written, so make sure the HSM
        // authorizes the wrap only once.
        replay::once(replay, || {
            self.client(context).authorize(&prepared, &approvals)?;
            Ok(String::new())
        })?;

        let mut wrapped = prepared.output;
        let mut data = json!({
            "payload_key_reference": format_key_reference(payload.key().handle),
            "wrapping_key_reference": format_key_reference(wrapping_key.key().handle),
        });
        match request.mechanism.as_str() {
            "aes-gcm" => data["iv"] = format!("0x{}", to_hex(iv)).into(),
            CLOUDHSM_AES_GCM => wrapped = [iv, &wrapped].concat(),
            _ => {}
        }
        match request.option("path") {
            Some(path) => replay::write_file(replay, path, wrapped)?,
            None => data["wrapped_key_data"] = BASE64_STANDARD.encode(wrapped).into(),
        }
        Ok(success(&data))
    }

    pub(in crate::cloudhsm_cli) fn unwrap(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.client(context)
            .check_new_key(request.option("session").is_none())?;
        let (reading, class) = match request.option("key-type-class") {
            Some("aes") => (ImportFormat::Secret(Algorithm::Aes), Class::Secret),
            Some("des3") => (ImportFormat::Secret(Algorithm::Des3), Class::Secret),
            Some("ec-private") => (ImportFormat::EcPrivate, Class::Private),
            Some("rsa-private") => (ImportFormat::RsaPrivate, Class::Private),
            _ => (
                ImportFormat::Secret(Algorithm::GenericSecret),
                Class::Secret,
            ),
        };
        let template = Template::new(request, class, "")?;
        let found = self.select_available_key(request, "filter", replay, context)?;

        let Bytes(mut wrapped) = input_bytes(request, "data", replay)?;
        let iv = if request.mechanism == CLOUDHSM_AES_GCM {
            wrapped.drain(..GCM_IV_BYTES.min(wrapped.len())).collect()
        } else {
            hex_option(request, "iv")
        };
        let mechanism = wrapping_mechanism(request, &iv)?;
        let material = self
            .client(context)
            .unwrap(&found, mechanism, Bytes(wrapped), reading, replay)
            .map_err(convert_stop)?;

        let approvals = self.key_approvals(request, "approval", replay, context)?;
        let stored = self.client(context).store_unwrapped(
            template.into_key(material),
            &found,
            approvals.as_ref(),
        )?;
        self.warn_about_duplicate_ids(std::slice::from_ref(&stored), context);
        let key = self.key_json(&stored, context);
        Ok(success(&json!({ "key": key })))
    }
}
