//! `key wrap` and `key unwrap` (`docs/reference/cloudhsm-cli-keys.md` 4.12 and 4.13).

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::{Bytes, to_hex},
    crypto::keys::{Algorithm, Answer, Reading, Task, Wrapping},
};
use serde_json::json;

use super::{
    attributes::{hexadecimal, reference},
    bytes_of, compute,
    create::Template,
    hash, seed,
};
use crate::{
    cloudhsm_cli::{
        CloudhsmCli, Context,
        given::{self, Replay, Stop},
        reply::{Refusal, success},
        request::Request,
    },
    hsm::{Class, Flag, HsmError, KeyOperation, Service, Source},
};

/// The bytes of the initialization vector of GCM.
const IV: usize = 12;

/// The bits that the tag of GCM may have (NIST SP 800-38D, 5.2.1.2).
const TAG_BITS: [usize; 7] = [32, 64, 96, 104, 112, 120, 128];

/// The mechanism that has its initialization vector in front of the wrapped key.
const WITH_IV: &str = "cloudhsm-aes-gcm";

const RSA_PKCS_DEPRECATED: &str = "As of January 1, 2024, clusters in FIPS mode don't allow key wrapping with PKCS #1 \
                                   v1.5 padding (rsa-pkcs). Use rsa-oaep or rsa-aes instead.";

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
            let bits = request.number("tag-length-bits").filter(|bits| TAG_BITS.contains(bits));
            let (iv, aad) = (Bytes(iv.to_vec()), Bytes(in_hex(request, "aad")));
            Wrapping::Gcm { iv, aad, tag: bits.ok_or(HsmError::InvalidInput)? / 8 }
        }
    })
}

fn in_hex(request: &Request, option: &str) -> Vec<u8> {
    request.option(option).and_then(|text| hexadecimal(text).ok()).unwrap_or_default()
}

impl CloudhsmCli {
    /// Fails if the cluster's FIPS mode doesn't allow a mechanism.
    fn check_mechanism(&self, mechanism: &Wrapping, context: &Context) -> Result<(), Refusal> {
        let mut hsms = self.connections.connected().into_iter().filter_map(|index| self.hsm(index, context));
        hsms.try_for_each(|hsm| hsm.offers_wrapping(*context.network.clock, mechanism))
            .map_err(|error| Refusal::from(error).explained(RSA_PKCS_DEPRECATED.to_owned()))
    }

    pub(in crate::cloudhsm_cli) fn wrap(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let payload = self.select_for_use(request, "payload-filter", replay, context)?;
        let wrapping = self.select_for_use(request, "wrapping-filter", replay, context)?;
        let (key, with, seed) = (payload.key(), wrapping.key(), seed(replay, context)?);
        let operation = KeyOperation::Wrap { payload: key.handle, with: with.handle };
        let (iv, how) = (&seed[..IV], mechanism(request, &seed[..IV])?);
        self.check_mechanism(&how, context)?;
        let task = Task::Wrap((*with.material).clone(), how, key.material.secret.clone(), Bytes(seed.to_vec()));
        let Answer::Made(Bytes(mut wrapped)) = compute(&task, replay)? else {
            return Err(self.unfit(&payload, operation, context));
        };
        let guarded =
            [(key, Service::KeyManagement, "payload-approval"), (with, Service::KeyManagement, "wrapping-approval")];
        let read = self.read_key_approvals(request, &guarded, replay, context)?;
        // The file is written after the HSM has agreed, and the command is replayed for that.
        given::once(replay, || {
            self.hand_in_for_keys(request, &guarded, &read, context)?;
            let with_both: Vec<_> =
                payload.servers().into_iter().filter(|one| wrapping.servers().contains(one)).collect();
            self.perform_once(&with_both, operation, &guarded, context).map(|_| String::new())
        })?;
        let mut data =
            json!({ "payload_key_reference": reference(key.handle), "wrapping_key_reference": reference(with.handle) });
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
        self.check_new_key(request, context)?;
        let (reading, class) = match request.option("key-type-class") {
            Some("aes") => (Reading::Secret(Algorithm::Aes), Class::Secret),
            Some("des3") => (Reading::Secret(Algorithm::Des3), Class::Secret),
            Some("ec-private") => (Reading::EcPrivate, Class::Private),
            Some("rsa-private") => (Reading::RsaPrivate, Class::Private),
            _ => (Reading::Secret(Algorithm::GenericSecret), Class::Secret),
        };
        let template = Template::new(request, class, "")?;
        let found = self.select_for_use(request, "filter", replay, context)?;
        let (with, Bytes(mut wrapped)) = (found.key(), bytes_of(request, "data", replay)?);
        let iv = if request.kind == WITH_IV {
            wrapped.drain(..IV.min(wrapped.len())).collect()
        } else {
            in_hex(request, "iv")
        };
        let how = mechanism(request, &iv)?;
        self.check_mechanism(&how, context)?;
        let task = Task::Unwrap((*with.material).clone(), how, Bytes(wrapped), reading);
        let Answer::Key(material) = compute(&task, replay)? else {
            return Err(self.unfit(&found, KeyOperation::Use(with.handle, Flag::Unwrap), context));
        };
        let guarded = [(with, Service::KeyManagement, "approval")];
        self.approve_keys(request, &guarded, replay, context)?;
        let source = Source::Unwrapped(with.handle);
        let objects = self.store(vec![template.key(material)], source, &found.servers(), &guarded, context)?;
        Ok(success(&json!({ "key": objects[0] })))
    }
}
