//! Key derivation with ECDH and the counter mode KDF (§7.3).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, Derivation, KeyMaterial, Mac, Task},
};
use dojo_cluster::hsm::{Flag, KeyFamily};

use super::Library;
use crate::{
    Access, Code, Host, ObjectHandle, Result, SessionHandle,
    attribute::{Attribute, AttributeType, Template},
    config::Options,
    mechanism::{KdfInput, Mechanism, MechanismType, Parameter},
    object::{ec, new_key::NewKey, support::Origin},
};

/// `CKD_NULL`
const NO_KDF: u64 = 1;
/// Constants from this value up are vendor-defined.
const VENDOR_DEFINED: u64 = 0x8000_0000;
/// `SP800_108_DKM_LENGTH_SUM_OF_KEYS`
const SUM_OF_KEYS: u64 = 1;

impl<H: Host> Library<H> {
    /// `C_DeriveKey`
    pub fn derive_key(
        &mut self,
        session: SessionHandle,
        mechanism: &Mechanism,
        base_key: ObjectHandle,
        template: &[Attribute],
    ) -> Result<ObjectHandle> {
        self.check_can_create(session, false)?;
        let (base, options) = self.request(Access::Read, session, |request| {
            let found = request.usable_key(base_key, Flag::Derive)?;
            Ok((KeyMaterial::clone(&found.key().material), request.options))
        })?;
        let template = Template::new(template)?;
        let origin = match mechanism.kind {
            MechanismType::ECDH1_DERIVE => Origin::Ecdh,
            _ => Origin::Derive,
        };
        let key = NewKey::from_template(origin, template)?;
        let length = || key.secret_len(template);
        let (derivation, length) = match mechanism.kind {
            MechanismType::ECDH1_DERIVE => {
                let derivation = ecdh(mechanism, base.algorithm, options)?;
                if template.get(AttributeType::EXTRACTABLE) == Some(&false.into()) {
                    return Err(Code::ATTRIBUTE_VALUE_INVALID.because(
                        "CloudHSM can't derive a non-extractable key with CKD_NULL. Remove \
                         CKA_EXTRACTABLE from the template.",
                    ));
                }
                // The real library reports a missing length as an invalid value here (§7.3).
                if template.get(AttributeType::VALUE_LEN).is_none()
                    && key.kind.family != KeyFamily::Des3
                {
                    return Err(Code::ATTRIBUTE_VALUE_INVALID
                        .because("CloudHSM requires CKA_VALUE_LEN for a derived key. Add it to the template."));
                }
                (derivation, length()?)
            }
            MechanismType::CLOUDHSM_SP800_108_COUNTER_KDF => (
                counter_kdf(mechanism, base.algorithm, length()?)?,
                length()?,
            ),
            other => return Err(other.unsupported_for("deriving a key")),
        };

        let task = Task::Derive(base, derivation, key.secret_algorithm(), length);
        let material = self.compute_key(task)?.ok_or_else(|| {
            mechanism.bad_parameter(
                "requires a peer's point on the same curve as the private key, and can't derive a \
                 key that's longer than the shared secret",
            )
        })?;
        self.request(Access::Write, session, |request| {
            let base_key = request.usable_key(base_key, Flag::Derive)?;
            let key = key.build(material);
            request.client.check_new_key(key.is_token())?;
            request.check_unique_id(&key)?;
            let stored = request.client.store_derived(key, &base_key)?;
            Ok(request.register(stored.key()))
        })
    }
}

fn ecdh(mechanism: &Mechanism, algorithm: Algorithm, options: Options) -> Result<Derivation> {
    mechanism
        .kind
        .check_key(algorithm.into(), &[KeyFamily::Ec])?;
    let (
        Parameter::Ecdh {
            kdf,
            has_shared_data,
            peer,
        },
        Algorithm::Ec(curve),
    ) = (&mechanism.parameter, algorithm)
    else {
        return Err(mechanism.bad_parameter("requires CK_ECDH1_DERIVE_PARAMS"));
    };
    match *kdf {
        VENDOR_DEFINED.. => Err(Code::MECHANISM_PARAM_INVALID.not_simulated(
            "HSM Dojo doesn't simulate the vendor-defined key derivation functions for ECDH. AWS \
             hasn't published their numbers. To test ECDH, run 'configure-pkcs11 \
             --enable-ecdh-without-kdf' and use CKD_NULL.",
        )),
        NO_KDF if *has_shared_data => {
            Err(mechanism.bad_parameter("can't use shared data with CKD_NULL"))
        }
        NO_KDF if options.ecdh_without_kdf => Ok(Derivation::Ecdh(Bytes(
            ec::decode_point(curve, peer).to_vec(),
        ))),
        _ => Err(mechanism.bad_parameter(
            "requires one of CloudHSM's own X9.63 key derivation functions. To use CKD_NULL \
             instead, run 'configure-pkcs11 --enable-ecdh-without-kdf' and restart the application",
        )),
    }
}

fn counter_kdf(mechanism: &Mechanism, algorithm: Algorithm, length: usize) -> Result<Derivation> {
    let Parameter::CounterKdf(prf, inputs) = &mechanism.parameter else {
        return Err(mechanism.bad_parameter("requires CloudHSM's CK_SP800_108_KDF_PARAMS"));
    };
    let prf = prf.mac().ok_or_else(|| {
        mechanism.bad_parameter("requires an HMAC mechanism or CKM_AES_CMAC as its PRF")
    })?;
    mechanism
        .kind
        .check_key(algorithm.into(), mac_key_families(prf))?;

    let inputs = match prf {
        Mac::Cmac => inputs.clone(),
        Mac::Hmac(_) => standard_order(inputs),
    };
    let mut counter_bytes = None;
    let mut prefix = Vec::new();
    let mut suffix = Vec::new();
    for input in inputs {
        let target = if counter_bytes.is_some() {
            &mut suffix
        } else {
            &mut prefix
        };
        match input {
            KdfInput::Counter(bits @ (16 | 32)) if counter_bytes.is_none() => {
                counter_bytes = Some(bits as usize / 8);
            }
            KdfInput::Length {
                method: SUM_OF_KEYS,
                bits: bits @ (8 | 16 | 32 | 64),
            } => {
                let digits = (8 * length as u64).to_be_bytes();
                let (overflow, field) = digits.split_at(digits.len() - bits as usize / 8);
                if overflow.iter().any(|byte| *byte != 0) {
                    return Err(mechanism.bad_parameter(
                        "requires a length field that can hold the key's size in bits",
                    ));
                }
                target.extend(field);
            }
            KdfInput::Bytes(bytes) | KdfInput::Label(bytes) | KdfInput::Context(bytes) => {
                target.extend(bytes);
            }
            KdfInput::Counter(_) | KdfInput::Length { .. } => {
                return Err(mechanism.bad_parameter(KDF_FORMATS));
            }
        }
    }
    Ok(Derivation::Counter {
        prf,
        prefix: Bytes(prefix),
        counter_bytes: counter_bytes.ok_or_else(|| mechanism.bad_parameter(KDF_FORMATS))?,
        suffix: Bytes(suffix),
    })
}

const KDF_FORMATS: &str = "requires one counter of 16 or 32 bits. A length must use \
    SP800_108_DKM_LENGTH_SUM_OF_KEYS and have 8, 16, 32, or 64 bits";

/// Arranges the inputs to an HMAC-based derivation as SP 800-108 recommends: the counter, the
/// label, a zero byte, the context, and the length.
fn standard_order(inputs: &[KdfInput]) -> Vec<KdfInput> {
    let separator = (2, KdfInput::Bytes(vec![0]));
    let position = |input: &KdfInput| match input {
        KdfInput::Counter(_) => 0,
        KdfInput::Label(_) => 1,
        KdfInput::Context(_) | KdfInput::Bytes(_) => 3,
        KdfInput::Length { .. } => 4,
    };
    let positioned = inputs.iter().map(|input| (position(input), input.clone()));
    let mut ordered: Vec<_> = positioned.chain([separator]).collect();
    ordered.sort_by_key(|(position, _)| *position);
    ordered.into_iter().map(|(_, input)| input).collect()
}

/// Returns the types of key that can compute `mac`.
pub(super) fn mac_key_families(mac: Mac) -> &'static [KeyFamily] {
    match mac {
        Mac::Cmac => &[KeyFamily::Aes],
        Mac::Hmac(_) => &[KeyFamily::GenericSecret, KeyFamily::Aes, KeyFamily::Des3],
    }
}
