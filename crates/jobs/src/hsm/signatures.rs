//! Signatures of all schemes.

use dojo_base::crypto::keys::{Algorithm, Curve, Hash, Material, Message, Scheme};
use ed25519_dalek::Signer;
use p256::ecdsa::signature::hazmat::{PrehashVerifier, RandomizedPrehashSigner};
use rand_chacha::ChaCha20Rng;
use rsa::{
    Pkcs1v15Sign, Pss,
    pkcs8::{DecodePrivateKey, DecodePublicKey},
    sha2::{
        Digest,
        digest::{FixedOutput, HashMarker, Output, OutputSizeUser, Update, consts::U64},
    },
};

pub(super) fn sign(key: &Material, message: &Message, chance: &mut ChaCha20Rng) -> Option<Vec<u8>> {
    let (secret, data) = (&*key.secret.0, &*message.data.0);
    let rsa = || rsa::PrivateKey::from_pkcs8_der(secret).ok();
    let ed25519 = || ed25519_dalek::SigningKey::from_pkcs8_der(secret).ok();
    match (message.scheme, key.algorithm) {
        (Scheme::Ecdsa(hash), Algorithm::Ec(curve)) => with_curve!(curve, on => {
            let key = on::ecdsa::SigningKey::from_pkcs8_der(secret).ok()?;
            let digest = widened(digest(hash, message)?, on::FieldBytes::default().len());
            let signature: on::ecdsa::Signature = key.sign_prehash_with_rng(chance, &digest).ok()?;
            Some(signature.to_vec())
        }),
        (Scheme::RsaPkcs(hash), Algorithm::Rsa) => rsa()?
            .sign(Pkcs1v15Sign::new_unprefixed(), &digest_info(hash, message)?)
            .ok(),
        (Scheme::RsaPss(hash, salt), Algorithm::Rsa) if salt < key.number.0.len() => {
            let digest = digest(hash, message)?;
            with_hash!(hash, Function => rsa()?.sign_with_rng(chance, Pss::<Function>::new_with_salt(salt), &digest).ok())
        }
        (Scheme::Ed25519, Algorithm::Ec(Curve::Ed25519)) => Some(ed25519()?.sign(data).to_vec()),
        (Scheme::Ed25519ph, Algorithm::Ec(Curve::Ed25519)) => Some(
            ed25519()?
                .sign_prehashed(Hashed::of(message)?, None)
                .ok()?
                .to_vec(),
        ),
        (Scheme::MlDsa, Algorithm::MlDsa(number)) => with_parameters!(number, Set => {
            let key = ml_dsa::ExpandedSigningKey::<Set>::from_seed(secret.try_into().ok()?);
            let signature = match message.is_digest {
                true => key.sign_mu_randomized(data.try_into().ok()?, chance),
                false => key.sign_randomized(data, &[], chance),
            };
            Some(signature.ok()?.encode().to_vec())
        }),
        _ => None,
    }
}

/// Returns whether a signature is right; `None` where key and scheme do not fit each other.
pub(super) fn verify(key: &Material, message: &Message, signature: &[u8]) -> Option<bool> {
    let (public, data) = (&*key.public.0, &*message.data.0);
    let rsa = || rsa::PublicKey::from_public_key_der(public).ok();
    let ed25519 = || ed25519_dalek::VerifyingKey::from_public_key_der(public).ok();
    let of_ed25519 = ed25519_dalek::Signature::from_slice(signature);
    match (message.scheme, key.algorithm) {
        (Scheme::Ecdsa(hash), Algorithm::Ec(curve)) => with_curve!(curve, on => {
            let key = on::ecdsa::VerifyingKey::from_public_key_der(public).ok()?;
            let digest = widened(digest(hash, message)?, on::FieldBytes::default().len());
            // The crate of secp256k1 takes only the lower of the two values of s. Both are right.
            let signature = on::ecdsa::Signature::from_slice(signature);
            Some(signature.is_ok_and(|signature| key.verify_prehash(&digest, &signature.normalize_s()).is_ok()))
        }),
        (Scheme::RsaPkcs(hash), Algorithm::Rsa) => Some(
            rsa()?
                .verify(
                    Pkcs1v15Sign::new_unprefixed(),
                    &digest_info(hash, message)?,
                    signature,
                )
                .is_ok(),
        ),
        (Scheme::RsaPss(hash, salt), Algorithm::Rsa) if salt < key.number.0.len() => {
            let digest = digest(hash, message)?;
            Some(
                with_hash!(hash, Function => rsa()?.verify(Pss::<Function>::new_with_salt(salt), &digest, signature).is_ok()),
            )
        }
        (Scheme::Ed25519, Algorithm::Ec(Curve::Ed25519)) => {
            let key = ed25519()?;
            Some(of_ed25519.is_ok_and(|signature| key.verify_strict(data, &signature).is_ok()))
        }
        (Scheme::Ed25519ph, Algorithm::Ec(Curve::Ed25519)) => {
            let (key, hashed) = (ed25519()?, Hashed::of(message)?);
            Some(
                of_ed25519
                    .is_ok_and(|signature| key.verify_prehashed(hashed, None, &signature).is_ok()),
            )
        }
        (Scheme::MlDsa, Algorithm::MlDsa(number)) => with_parameters!(number, Set => {
            let key = ml_dsa::VerifyingKey::<Set>::from_public_key_der(public).ok()?;
            let Ok(signature) = ml_dsa::Signature::try_from(signature) else { return Some(false) };
            Some(match message.is_digest {
                true => key.verify_mu(data.try_into().ok()?, &signature),
                false => key.verify_with_context(data, &[], &signature),
            })
        }),
        _ => None,
    }
}

/// Returns the digest of a message; `None` for data that is said to be one and has another length.
fn digest(hash: Hash, message: &Message) -> Option<Vec<u8>> {
    let data = &message.data.0;
    with_hash!(hash, Function => match message.is_digest {
        true => Some(data.clone()).filter(|data| data.len() == <Function as Digest>::output_size()),
        false => Some(Function::digest(data).to_vec()),
    })
}

/// Puts zeros in front of a digest that is far shorter than the numbers of a curve, which the crates would refuse. Its
/// value stays. The first byte of P-521 has one bit only, so a digest of full length would be cut.
fn widened(digest: Vec<u8>, field: usize) -> Vec<u8> {
    [vec![0; (field - 1).saturating_sub(digest.len())], digest].concat()
}

/// Returns what PKCS#1 v1.5 signs: the digest, behind the name of its function.
fn digest_info(hash: Hash, message: &Message) -> Option<Vec<u8>> {
    let padding = with_hash!(hash, Function => Pkcs1v15Sign::new::<Function>());
    let data = &message.data.0;
    match message.is_digest {
        true => (Some(data.strip_prefix(&*padding.prefix)?.len()) == padding.hash_len)
            .then(|| data.clone()),
        false => Some([&*padding.prefix, &digest(hash, message)?].concat()),
    }
}

/// A digest of SHA-512 in the place of its function: the crate of Ed25519 takes a function that has had the message.
#[derive(Default)]
struct Hashed(Output<Self>);

impl Hashed {
    fn of(message: &Message) -> Option<Self> {
        digest(Hash::Sha512, message)?
            .as_slice()
            .try_into()
            .ok()
            .map(Self)
    }
}

impl HashMarker for Hashed {}

impl OutputSizeUser for Hashed {
    type OutputSize = U64;
}

impl Update for Hashed {
    fn update(&mut self, _: &[u8]) {}
}

impl FixedOutput for Hashed {
    fn finalize_into(self, out: &mut Output<Self>) {
        *out = self.0;
    }
}
