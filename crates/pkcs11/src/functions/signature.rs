//! Signing and verifying, which includes message authentication codes (§7.3).

use std::mem;

use dojo_base::{
    bytes::Bytes,
    crypto::{
        Hasher,
        keys::{Algorithm, Curve, Hash, Mac, Message, Scheme, Task, TaskOutput},
    },
};
use dojo_cluster::{
    client::FoundKey,
    hsm::{Class, Flag, Key, KeyFamily},
};

use super::{
    Capacity, Library, OperationKind, Output, Request, Step, UNDOCUMENTED_DATA_MAX, check_data_len,
    derive::mac_key_families, fits,
};
use crate::{
    Access, Code, Error, Host, ObjectHandle, Result, SessionHandle,
    log::Entry,
    mechanism::{HashUse, Mechanism, MechanismType, Parameter},
    object::ec,
};

const SIGN: OperationKind<SignatureOperation> = OperationKind {
    init: "C_SignInit",
    field: |session| &mut session.sign,
};

const VERIFY: OperationKind<SignatureOperation> = OperationKind {
    init: "C_VerifyInit",
    field: |session| &mut session.verify,
};

/// The number of bytes that PKCS #1 v1.5 padding needs.
pub(super) const PKCS1_OVERHEAD: usize = 11;
const EDDSA_DATA_MAX: usize = 16_000;
const CMAC_LEN: usize = 16;
/// The size of the ML-DSA message representative, `mu`.
const MU_LEN: usize = 64;
const HASHES: [Hash; 5] = [
    Hash::Sha1,
    Hash::Sha224,
    Hash::Sha256,
    Hash::Sha384,
    Hash::Sha512,
];

const NOT_A_DIGEST: &str = "CKM_ECDSA was given data that isn't the length of a digest, which \
    CloudHSM may reject. Hash the data first, or use a mechanism such as CKM_ECDSA_SHA256.";

const WEAK_DIGEST: &str = "CKM_ECDSA was given a digest that's weaker than the key. In FIPS mode, \
    CloudHSM rejects that hash in mechanisms such as CKM_ECDSA_SHA256, and it may reject this call \
    too. Use at least SHA-256 for P-256, SHA-384 for P-384, or SHA-512 for P-521.";

/// A signature that's being created or verified.
pub(crate) struct SignatureOperation {
    key: ObjectHandle,
    mechanism: MechanismType,
    scheme: Scheme,
    signature_len: usize,
    input: Input,
}

enum Input {
    /// The library hashes the data as it arrives.
    Hashed(Hash, Hasher),
    /// The data goes to the HSM as it is. Holds the data so far and its size limit.
    Whole(Vec<u8>, usize),
    /// The application passes a digest with this length.
    Digest(Vec<u8>, usize),
}

impl SignatureOperation {
    fn new(mechanism: &Mechanism, handle: ObjectHandle, key: &Key) -> Result<Self> {
        let (scheme, input) = plan(mechanism, key)?;
        let algorithm = key.material.algorithm;
        let families = match scheme {
            Scheme::Mac(mac) => mac_key_families(mac),
            Scheme::MlDsa => &[KeyFamily::MlDsa],
            Scheme::RsaPkcs(_) | Scheme::RsaPss(..) | Scheme::RawRsa | Scheme::RawRsaPkcs => {
                &[KeyFamily::Rsa]
            }
            _ => &[KeyFamily::Ec],
        };
        mechanism.kind.check_key(algorithm.into(), families)?;
        let is_eddsa = mechanism.kind == MechanismType::CLOUDHSM_EDDSA;
        if is_eddsa != (algorithm == Algorithm::Ec(Curve::Ed25519)) {
            return Err(Code::KEY_TYPE_INCONSISTENT.because(
                "Use CKM_CLOUDHSM_EDDSA with Ed25519 keys, and an ECDSA mechanism with other curves.",
            ));
        }

        let signature_len = match (scheme, algorithm) {
            (Scheme::Mac(Mac::Hmac(hash)), _) => hash.output_len(),
            (Scheme::Mac(Mac::Cmac), _) => CMAC_LEN,
            (_, Algorithm::Ec(curve)) => 2 * ec::field_len(curve),
            // Signature sizes from FIPS 204.
            (_, Algorithm::MlDsa(44)) => 2_420,
            (_, Algorithm::MlDsa(65)) => 3_309,
            (_, Algorithm::MlDsa(_)) => 4_627,
            _ => key.material.public_value.0.len(),
        };
        Ok(Self {
            key: handle,
            mechanism: mechanism.kind,
            scheme,
            signature_len,
            input,
        })
    }

    fn add(&mut self, data: &[u8]) -> Result<()> {
        match &mut self.input {
            Input::Hashed(_, hasher) => hasher.update(data),
            Input::Whole(buffer, limit) | Input::Digest(buffer, limit) => {
                check_data_len(buffer.len() + data.len(), *limit, Code::DATA_LEN_RANGE)?;
                buffer.extend(data);
            }
        }
        Ok(())
    }

    fn update(&mut self, data: &[u8]) -> Result<Output> {
        let allows_parts =
            matches!(self.input, Input::Hashed(..)) || matches!(self.scheme, Scheme::Mac(_));
        if !allows_parts {
            return Err(Code::MECHANISM_INVALID.because(format!(
                "{} takes all of its data in one call. Use C_Sign or C_Verify, or choose a \
                 mechanism that includes a hash.",
                self.mechanism
            )));
        }
        self.add(data)?;
        Ok(Output::Data(Vec::new()))
    }

    fn finish(&mut self, data: &[u8]) -> Result<Message> {
        self.add(data)?;
        let scheme = self.scheme;
        Ok(match &mut self.input {
            Input::Hashed(hash, hasher) => {
                Message::from_digest(scheme, mem::replace(hasher, Hasher::new(*hash)).finish())
            }
            Input::Digest(digest, length) if digest.len() != *length => {
                return Err(Code::DATA_LEN_RANGE.because(format!(
                    "{} expects a digest of {length} bytes here, but got {}. Hash the data first.",
                    self.mechanism,
                    digest.len()
                )));
            }
            Input::Digest(digest, _) => Message::from_digest(scheme, mem::take(digest)),
            Input::Whole(data, _) => Message {
                scheme,
                data: Bytes(mem::take(data)),
                is_digest: false,
            },
        })
    }
}

/// Returns the scheme that `mechanism` signs with, and how it takes its input.
fn plan(mechanism: &Mechanism, key: &Key) -> Result<(Scheme, Input)> {
    let hashed = |hash| Input::Hashed(hash, Hasher::new(hash));
    let whole = |limit| Input::Whole(Vec::new(), limit);
    let modulus_len = key.material.public_value.0.len();
    Ok(match (mechanism.kind, mechanism.kind.hash()) {
        (_, Some((HashUse::Ecdsa, hash))) => (Scheme::Ecdsa(hash), hashed(hash)),
        (_, Some((HashUse::RsaPkcs, hash))) => (Scheme::RsaPkcs(hash), hashed(hash)),
        (_, Some((HashUse::RsaPss, hash))) => match pss(mechanism, key)? {
            (parameter_hash, salt_len) if parameter_hash == hash => {
                (Scheme::RsaPss(hash, salt_len), hashed(hash))
            }
            _ => return Err(mechanism.bad_parameter("requires the same hash in its parameter")),
        },
        (_, Some((HashUse::Hmac, hash))) => {
            (Scheme::Mac(Mac::Hmac(hash)), whole(hmac_data_max(hash)))
        }
        (MechanismType::AES_CMAC, _) => (Scheme::Mac(Mac::Cmac), whole(UNDOCUMENTED_DATA_MAX)),
        (MechanismType::ECDSA, _) => (Scheme::RawEcdsa, whole(UNDOCUMENTED_DATA_MAX)),
        (MechanismType::RSA_PKCS, _) => (
            Scheme::RawRsaPkcs,
            whole(modulus_len.saturating_sub(PKCS1_OVERHEAD)),
        ),
        (MechanismType::RSA_X_509, _) => (Scheme::RawRsa, whole(modulus_len)),
        (MechanismType::RSA_PKCS_PSS, _) => {
            let (hash, salt_len) = pss(mechanism, key)?;
            (
                Scheme::RsaPss(hash, salt_len),
                Input::Digest(Vec::new(), hash.output_len()),
            )
        }
        (MechanismType::CLOUDHSM_EDDSA, _) => match mechanism.parameter {
            Parameter::Eddsa {
                has_context: true, ..
            } => {
                return Err(mechanism.bad_parameter("doesn't support context data"));
            }
            Parameter::Eddsa { prehash: true, .. } => (Scheme::Ed25519ph, hashed(Hash::Sha512)),
            _ => (Scheme::Ed25519, whole(EDDSA_DATA_MAX)),
        },
        (MechanismType::CLOUDHSM_ML_DSA, _) => (Scheme::MlDsa, whole(UNDOCUMENTED_DATA_MAX)),
        (MechanismType::CLOUDHSM_EXT_MU_ML_DSA, _) => {
            (Scheme::MlDsa, Input::Digest(Vec::new(), MU_LEN))
        }
        (other, _) => return Err(other.unsupported_for("signatures")),
    })
}

/// Returns the hash function and salt length in a PSS parameter.
fn pss(mechanism: &Mechanism, key: &Key) -> Result<(Hash, usize)> {
    mechanism
        .kind
        .check_key(key.material.algorithm.into(), &[KeyFamily::Rsa])?;
    let Parameter::Pss(padding, salt_len) = mechanism.parameter else {
        return Err(mechanism.bad_parameter("requires CK_RSA_PKCS_PSS_PARAMS"));
    };
    let hash = mechanism.padding_hash(padding)?;
    let salt_max = key
        .material
        .public_value
        .0
        .len()
        .saturating_sub(hash.output_len() + 2);
    match usize::try_from(salt_len) {
        Ok(salt_len) if salt_len <= salt_max => Ok((hash, salt_len)),
        _ => Err(mechanism.bad_parameter(&format!(
            "allows a salt of at most {salt_max} bytes with this key and hash"
        ))),
    }
}

fn hmac_data_max(hash: Hash) -> usize {
    match hash {
        Hash::Sha1 | Hash::Sha256 => 16_288,
        Hash::Sha224 => 16_256,
        Hash::Sha384 | Hash::Sha512 => 16_224,
    }
}

/// Rejects the wrong half of a key pair.
pub(super) fn require_class(key: &Key, class: Class) -> Result<()> {
    if key.class == class || key.class == Class::Secret {
        return Ok(());
    }
    Err(Code::KEY_TYPE_INCONSISTENT.because(
        "This is the wrong half of the key pair. Sign, decrypt, and unwrap with the private key. \
         Verify, encrypt, and wrap with the public key. Add CKA_CLASS to your search template to \
         get the right one.",
    ))
}

impl Request<'_> {
    /// Returns `true` if an ECDSA mechanism that includes `hash` couldn't sign with this key.
    fn rejects_hash(&self, hash: Hash, key: ObjectHandle) -> bool {
        let check = |found: FoundKey| self.client.check_hash(Scheme::Ecdsa(hash), found.key());
        self.key(key).is_ok_and(|found| check(found).is_err())
    }
}

impl<H: Host> Library<H> {
    /// `C_SignInit`
    pub fn sign_init(
        &mut self,
        session: SessionHandle,
        mechanism: &Mechanism,
        key: ObjectHandle,
    ) -> Result<()> {
        self.begin(session, &SIGN, |library| {
            library.request(Access::Read, session, |request| {
                let found = request.key(key)?;
                let operation = SignatureOperation::new(mechanism, key, found.key())?;
                require_class(found.key(), Class::Private)?;
                request
                    .key_at_init(key, Flag::Sign)
                    .map_err(|error| in_module_of(mechanism.kind, error))?;
                request.client.check_hash(operation.scheme, found.key())?;
                Ok((operation, ()))
            })
        })
    }

    /// `C_SignUpdate`
    pub fn sign_update(&mut self, session: SessionHandle, data: &[u8]) -> Result<()> {
        self.advance(session, &SIGN, Step::Update, |_, operation| {
            operation.update(data)
        })
        .map(drop)
    }

    /// `C_Sign`, or `C_SignFinal` if `data` is empty.
    pub fn sign(
        &mut self,
        session: SessionHandle,
        data: &[u8],
        capacity: Capacity,
    ) -> Result<Output> {
        self.advance(
            session,
            &SIGN,
            Step::ending_with(data),
            |library, operation| {
                if !fits(operation.signature_len, capacity) {
                    return Ok(Output::Length(operation.signature_len));
                }
                let message = operation.finish(data)?;
                let is_raw_ecdsa = message.scheme == Scheme::RawEcdsa;
                // CKM_ECDSA doesn't name a hash, so the digest's length has to identify it.
                let raw_hash = HASHES
                    .into_iter()
                    .find(|hash| is_raw_ecdsa && hash.output_len() == data.len());
                if is_raw_ecdsa && raw_hash.is_none() {
                    library.0.log(&[Entry::warning(NOT_A_DIGEST)]);
                }
                let key = operation.key;
                let (material, is_weak) = library.request(Access::Read, session, |request| {
                    let is_weak = raw_hash.is_some_and(|hash| request.rejects_hash(hash, key));
                    Ok((request.use_key(key, Flag::Sign)?, is_weak))
                })?;
                if is_weak {
                    library.warn_about_weak_digest()?;
                }
                let task = Task::Sign(material, message, library.seed_bytes()?);
                library
                    .compute_bytes(task)?
                    .map(Output::Data)
                    .ok_or_else(|| {
                        Code::DATA_INVALID.because(
                            "The data, read as a number, must be less than the key's modulus.",
                        )
                    })
            },
        )
    }

    /// Warns only once, because a server may sign a weak digest for every request.
    fn warn_about_weak_digest(&mut self) -> Result<()> {
        let has_warned = self
            .0
            .with_token(|token| Ok(mem::replace(&mut token.has_warned_about_digest, true)))?;
        if !has_warned {
            self.0.log(&[Entry::warning(WEAK_DIGEST)]);
        }
        Ok(())
    }

    /// `C_VerifyInit`
    pub fn verify_init(
        &mut self,
        session: SessionHandle,
        mechanism: &Mechanism,
        key: ObjectHandle,
    ) -> Result<()> {
        self.begin(session, &VERIFY, |library| {
            library.request(Access::Read, session, |request| {
                let found = request.key(key)?;
                let operation = SignatureOperation::new(mechanism, key, found.key())?;
                require_class(found.key(), Class::Public)?;
                request.key_at_init(key, Flag::Verify)?;
                Ok((operation, ()))
            })
        })
    }

    /// `C_VerifyUpdate`
    pub fn verify_update(&mut self, session: SessionHandle, data: &[u8]) -> Result<()> {
        self.advance(session, &VERIFY, Step::Update, |_, operation| {
            operation.update(data)
        })
        .map(drop)
    }

    /// `C_Verify`, or `C_VerifyFinal` if `data` is empty.
    pub fn verify(&mut self, session: SessionHandle, data: &[u8], signature: &[u8]) -> Result<()> {
        let verify = |library: &mut Self, operation: &mut SignatureOperation| {
            if signature.len() != operation.signature_len {
                return Err(Code::SIGNATURE_LEN_RANGE.because(format!(
                    "The signature has {} bytes, but it should have {}. In PKCS #11, an ECDSA \
                     signature is r followed by s, with no DER encoding.",
                    signature.len(),
                    operation.signature_len
                )));
            }
            let message = operation.finish(data)?;
            let key = operation.key;
            let material = library.request(Access::Read, session, |request| {
                request.use_key(key, Flag::Verify)
            })?;
            match library.run(Task::Verify(material, message, Bytes(signature.to_vec())))? {
                TaskOutput::Verified(true) => Ok(Output::Data(Vec::new())),
                _ => Err(Code::SIGNATURE_INVALID.because(
                    "The signature doesn't match this data and key. Check that it was created \
                     with the same mechanism and parameters.",
                )),
            }
        };
        self.advance(session, &VERIFY, Step::ending_with(data), verify)
            .map(drop)
    }
}

/// Attributes an error's reason to the module that the real library logs it from (§12).
fn in_module_of(mechanism: MechanismType, mut error: Error) -> Error {
    let is_rsa_pkcs = mechanism == MechanismType::RSA_PKCS
        || matches!(mechanism.hash(), Some((HashUse::RsaPkcs, _)));
    if let Some(reason) = error.reason.as_mut().filter(|_| is_rsa_pkcs) {
        reason.module = Some("cloudhsm_pkcs11::sign::rsa_pkcs");
    }
    error
}
