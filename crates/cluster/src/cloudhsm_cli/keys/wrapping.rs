//! `key wrap` and `key unwrap` (`docs/reference/cloudhsm-cli-keys.md` 4.12 and 4.13).

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::{Bytes, to_hex},
    crypto::keys::{Algorithm, Reading, Wrapping},
};
use serde_json::json;

use super::{
    attributes::{hexadecimal, reference},
    bytes_of,
    create::Template,
    hash, seed,
};
use crate::{
    cloudhsm_cli::{
        CloudhsmCli, Context,
        client_errors::stopped,
        given::{self, Replay, Stop},
        reply::{Refusal, success},
        request::Request,
    },
    hsm::{Class, HsmError},
};

/// The bytes of the initialization vector of GCM.
const IV: usize = 12;

/// The bits that the tag of GCM may have (NIST SP 800-38D, 5.2.1.2).
const TAG_BITS: [usize; 7] = [32, 64, 96, 104, 112, 120, 128];

/// The mechanism that has its initialization vector in front of the wrapped key.
const WITH_IV: &str = "cloudhsm-aes-gcm";

/// Returns the mechanism of a request. `iv` is for GCM.
fn mechanism(request: &Request, iv: &[u8]) -> Result<Wrapping, Refusal> {
    Ok(match &*request.kind {
        "aes-no-pad" => Wrapping::NoPad,
        "aes-pkcs5-pad" => Wrapping::Pkcs5Pad,
        "aes-zero-pad" => Wrapping::ZeroPad,
        "rsa-pkcs" => Wrapping::RsaPkcs,
        "rsa-oaep" => Wrapping::RsaOaep(hash(request)?),
        "rsa-aes" => Wrapping::RsaAes(hash(request)?),
        _ => {
            let bits = request
                .number("tag-length-bits")
                .filter(|bits| TAG_BITS.contains(bits));
            let (iv, aad) = (Bytes(iv.to_vec()), Bytes(in_hex(request, "aad")));
            Wrapping::Gcm {
                iv,
                aad,
                tag: bits.ok_or(HsmError::InvalidInput)? / 8,
            }
        }
    })
}

fn in_hex(request: &Request, option: &str) -> Vec<u8> {
    request
        .option(option)
        .and_then(|text| hexadecimal(text).ok())
        .unwrap_or_default()
}

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn wrap(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let payload = self.select_for_use(request, "payload-filter", replay, context)?;
        let wrapping = self.select_for_use(request, "wrapping-filter", replay, context)?;
        let (key, with, seed) = (payload.key(), wrapping.key(), seed(replay, context)?);
        let (iv, how) = (&seed[..IV], mechanism(request, &seed[..IV])?);
        let prepared = self
            .client(context)
            .wrap(&payload, &wrapping, how, seed, replay)
            .map_err(stopped)?;
        let approvals = [
            self.key_approvals(request, "payload-approval", replay, context)?,
            self.key_approvals(request, "wrapping-approval", replay, context)?,
        ];
        // The file is written after the HSM has agreed, and the command is replayed for that.
        given::once(replay, || {
            self.client(context).authorize(&prepared, &approvals)?;
            Ok(String::new())
        })?;
        let mut wrapped = prepared.output;
        let mut data = json!({ "payload_key_reference": reference(key.handle), "wrapping_key_reference": reference(with.handle) });
        match &*request.kind {
            "aes-gcm" => data["iv"] = format!("0x{}", to_hex(iv)).into(),
            WITH_IV => wrapped = [iv, &wrapped].concat(),
            _ => {}
        }
        match request.option("path") {
            Some(path) => given::write(replay, path, wrapped)?,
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
            Some("aes") => (Reading::Secret(Algorithm::Aes), Class::Secret),
            Some("des3") => (Reading::Secret(Algorithm::Des3), Class::Secret),
            Some("ec-private") => (Reading::EcPrivate, Class::Private),
            Some("rsa-private") => (Reading::RsaPrivate, Class::Private),
            _ => (Reading::Secret(Algorithm::GenericSecret), Class::Secret),
        };
        let template = Template::new(request, class, "")?;
        let found = self.select_for_use(request, "filter", replay, context)?;
        let Bytes(mut wrapped) = bytes_of(request, "data", replay)?;
        let iv = if request.kind == WITH_IV {
            wrapped.drain(..IV.min(wrapped.len())).collect()
        } else {
            in_hex(request, "iv")
        };
        let how = mechanism(request, &iv)?;
        let material = self
            .client(context)
            .unwrap(&found, how, Bytes(wrapped), reading, replay)
            .map_err(stopped)?;
        let approvals = self.key_approvals(request, "approval", replay, context)?;
        let stored = self.client(context).store_unwrapped(
            template.key(material),
            &found,
            approvals.as_ref(),
        )?;
        Ok(success(
            &json!({ "key": self.key_object(&stored, context) }),
        ))
    }
}
