//! Builds the templates for `--keypairgen` and `--keygen`.
//!
//! Without `--private` and `--sensitive`, the tool explicitly sets those attributes to false, which
//! CloudHSM rejects (`docs/reference/pkcs11.md` §13).

use dojo_base::crypto::keys::Curve;
use dojo_pkcs11::{
    SessionHandle,
    attribute::{Attribute, AttributeType as A, KeyType, ObjectClass},
    curve_parameters,
    mechanism::MechanismType,
};

use super::{
    describe,
    invocation::{Invocation, Step},
    request::{Request, Usage},
};

pub(super) const CURVES: [(&str, Curve); 10] = [
    ("secp224r1", Curve::P224),
    ("nistp224", Curve::P224),
    ("prime256v1", Curve::P256),
    ("secp256r1", Curve::P256),
    ("nistp256", Curve::P256),
    ("secp256k1", Curve::K256),
    ("secp384r1", Curve::P384),
    ("nistp384", Curve::P384),
    ("secp521r1", Curve::P521),
    ("nistp521", Curve::P521),
];

const PUBLIC_EXPONENT: &[u8] = &[1, 0, 1];

/// Returns the attributes that every new key gets.
fn template(class: ObjectClass, key_type: KeyType, request: &Request) -> Vec<Attribute> {
    let mut template = vec![
        Attribute::new(A::CLASS, class),
        Attribute::new(A::KEY_TYPE, key_type),
        Attribute::new(A::TOKEN, true),
    ];
    let (label, id) = (request.label.as_deref(), request.id.as_deref());
    template.extend(label.map(|label| Attribute::new(A::LABEL, label)));
    template.extend(id.map(|id| Attribute::new(A::ID, id)));
    template
}

/// Returns the attributes for the requested usages among `allowed`, or for all but wrapping if none
/// were requested. The first of each pair is for a public key, and the second for a private key.
fn usages(allowed: &[Usage], request: &Request) -> Vec<[Attribute; 2]> {
    let is_default = |usage: Usage| request.usages.is_empty() && usage != Usage::Wrap;
    allowed
        .iter()
        .filter(|usage| is_default(**usage) || request.usages.contains(usage))
        .map(|usage| match usage {
            Usage::Sign => [A::VERIFY, A::SIGN],
            Usage::Decrypt => [A::ENCRYPT, A::DECRYPT],
            Usage::Derive => [A::DERIVE, A::DERIVE],
            Usage::Wrap => [A::WRAP, A::UNWRAP],
        })
        .map(|kinds| kinds.map(|kind| Attribute::new(kind, true)))
        .collect()
}

/// Splits `--key-type` into its lowercase algorithm and the size or curve after the colon.
fn key_type<'r>(request: &'r Request, tool: &mut Invocation) -> Step<(String, &'r str)> {
    let Some(text) = &request.key_type else {
        return Err(tool.unsupported("without --key-type"));
    };
    let (algorithm, size) = text.split_once(':').unwrap_or((text, ""));
    Ok((algorithm.to_ascii_lowercase(), size))
}

fn size(kind: A, text: &str, tool: &mut Invocation) -> Step<Attribute> {
    match text.parse::<u64>() {
        Ok(size @ 1..) => Ok(Attribute::new(
            kind,
            usize::try_from(size).unwrap_or(usize::MAX),
        )),
        _ => Err(tool.unsupported(&format!("with the key size '{text}'"))),
    }
}

pub(super) fn pair(request: &Request, session: SessionHandle, tool: &mut Invocation) -> Step {
    let (algorithm, parameter) = key_type(request, tool)?;
    let (mechanism, key_type, allowed, parameters) = match algorithm.as_str() {
        "rsa" => (
            MechanismType::RSA_PKCS_KEY_PAIR_GEN,
            KeyType::RSA,
            &[Usage::Sign, Usage::Decrypt, Usage::Wrap][..],
            vec![
                size(A::MODULUS_BITS, parameter, tool)?,
                Attribute::new(A::PUBLIC_EXPONENT, PUBLIC_EXPONENT),
            ],
        ),
        "ec" => {
            let Some((_, curve)) = CURVES.iter().find(|(name, _)| *name == parameter) else {
                return Err(tool.unsupported(&format!("with the curve '{parameter}'")));
            };
            (
                MechanismType::EC_KEY_PAIR_GEN,
                KeyType::EC,
                &[Usage::Sign, Usage::Derive][..],
                vec![Attribute::new(A::EC_PARAMS, curve_parameters(*curve))],
            )
        }
        _ => {
            let name = request.key_type.as_deref().unwrap_or_default();
            return Err(tool.abort(&format!("Unknown key pair type {name}")));
        }
    };

    let mut public = template(ObjectClass::PUBLIC_KEY, key_type, request);
    public.extend(parameters);
    public.push(Attribute::new(A::PRIVATE, request.is_private));
    let mut private = template(ObjectClass::PRIVATE_KEY, key_type, request);
    private.extend([A::PRIVATE, A::SENSITIVE].map(|kind| Attribute::new(kind, true)));
    if request.is_extractable {
        private.push(Attribute::new(A::EXTRACTABLE, true));
    }
    for [public_usage, private_usage] in usages(allowed, request) {
        public.push(public_usage);
        private.push(private_usage);
    }

    let mechanism = request.mechanism.unwrap_or(mechanism).into();
    let [public, private] = tool.call("C_GenerateKeyPair", |library| {
        library.generate_key_pair(session, &mechanism, &public, &private)
    })?;
    tool.print("Key pair generated:");
    describe::object(session, private, tool)?;
    describe::object(session, public, tool)
}

pub(super) fn secret(request: &Request, session: SessionHandle, tool: &mut Invocation) -> Step {
    let (algorithm, length) = key_type(request, tool)?;
    if algorithm != "aes" {
        return Err(tool.unsupported("--keygen for any key type but AES"));
    }
    let mut template = template(ObjectClass::SECRET_KEY, KeyType::AES, request);
    template.extend([
        size(A::VALUE_LEN, length, tool)?,
        Attribute::new(A::PRIVATE, request.is_private),
        Attribute::new(A::SENSITIVE, request.is_sensitive),
        Attribute::new(A::EXTRACTABLE, request.is_extractable),
    ]);
    template.extend(usages(&[Usage::Decrypt, Usage::Wrap], request).concat());

    let mechanism = request.mechanism.unwrap_or(MechanismType::AES_KEY_GEN);
    let key = tool.call("C_GenerateKey", |library| {
        library.generate_key(session, &mechanism.into(), &template)
    })?;
    tool.print("Key generated:");
    describe::object(session, key, tool)
}
