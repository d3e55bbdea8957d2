//! Files that tell of a key without its secret (`docs/reference/cloudhsm-cli-keys.md` 4.10).

use der::{
    Encode, Tag, TagNumber,
    asn1::{AnyRef, BitStringRef, UintRef},
};
use dojo_base::crypto::keys::{Algorithm, Curve, KeyFile, Material};
use rsa::pkcs8::SubjectPublicKeyInfoRef;

use crate::keys::in_pem;

pub(super) fn write(key: &Material, form: KeyFile) -> Option<Vec<u8>> {
    let public = &key.public.0;
    let (tag, der) = match form {
        KeyFile::Public => ("PUBLIC KEY", public.clone()),
        KeyFile::Reference(handle) => {
            let algorithm = SubjectPublicKeyInfoRef::try_from(&**public)
                .ok()?
                .algorithm
                .to_der()
                .ok()?;
            let secret = tagged(Tag::OctetString, &[without_secret(key, handle)?])?;
            (
                "PRIVATE KEY",
                tagged(Tag::Sequence, &[0.to_der().ok()?, algorithm, secret])?,
            )
        }
        KeyFile::OwnReference(handle) => (
            "CLOUDHSM KEY REFERENCE",
            tagged(Tag::Sequence, &[handle.to_der().ok()?, public.clone()])?,
        ),
    };
    Some(in_pem(true, tag, der))
}

/// Returns a private key as PKCS#1 or SEC 1 has it, with the handle in the place of every secret number.
fn without_secret(key: &Material, handle: u32) -> Option<Vec<u8>> {
    let (number, handle) = (&key.number.0, handle.to_be_bytes());
    let integer = |bytes: &[u8]| UintRef::new(bytes).ok()?.to_der().ok();
    let parts = match key.algorithm {
        Algorithm::Rsa => {
            let public = [integer(&[0])?, integer(number)?, integer(&key.exponent.0)?];
            [public.to_vec(), vec![integer(&handle)?; 6]].concat()
        }
        Algorithm::Ec(curve) if curve != Curve::Ed25519 => {
            let scalar = [
                vec![0; (number.len() / 2).checked_sub(handle.len())?],
                handle.to_vec(),
            ];
            let point = BitStringRef::from_bytes(number).ok()?.to_der().ok()?;
            let tag = Tag::ContextSpecific {
                constructed: true,
                number: TagNumber(1),
            };
            vec![
                integer(&[1])?,
                tagged(Tag::OctetString, &scalar)?,
                tagged(tag, &[point])?,
            ]
        }
        _ => return None,
    };
    tagged(Tag::Sequence, &parts)
}

fn tagged(tag: Tag, parts: &[Vec<u8>]) -> Option<Vec<u8>> {
    AnyRef::new(tag, &parts.concat()).ok()?.to_der().ok()
}
