//! Reads and signs certificates and certificate requests.

use std::time::Duration;

use der::{
    Any, DateTime, Decode, Encode, Sequence, Tag, Tagged,
    asn1::{BitString, GeneralizedTime, Int, ObjectIdentifier, OctetString, UtcTime},
    flagset::FlagSet,
    oid::AssociatedOid,
};
use dojo_base::{
    bytes::Bytes,
    crypto::{
        KeyKind,
        x509::{
            ATTRIBUTES, CERTIFICATES_MAX, Certificate, Extension, Issuance, Kind, Name, Template,
        },
    },
};
use rsa::sha2::Digest;
use sha1::Sha1;
use x509_cert::{
    attr::AttributeTypeAndValue,
    ext::{
        self,
        pkix::{AuthorityKeyIdentifier, BasicConstraints, KeyUsage, SubjectKeyIdentifier},
    },
    name::{RdnSequence, RelativeDistinguishedName},
    request::CertReqInfo,
    spki::{AlgorithmIdentifierOwned, SubjectPublicKeyInfoOwned},
    time::Time,
};

use crate::{
    keys::{PrivateKey, PublicKey},
    signature_algorithm::{self, Scheme, SignatureAlgorithm},
};

/// A certificate or a request. The body stays as it was encoded, because the signature is over these bytes.
#[derive(Sequence)]
struct Signed {
    body: Any,
    algorithm: AlgorithmIdentifierOwned,
    signature: BitString,
}

/// The body of a new certificate. The builder of `x509-cert` cannot write one of version 1.
#[derive(Sequence)]
struct Body {
    #[asn1(context_specific = "0", optional = "true")]
    version: Option<u8>,
    serial: Int,
    algorithm: AlgorithmIdentifierOwned,
    issuer: Any,
    validity: Vec<Time>,
    subject: Any,
    public_key: SubjectPublicKeyInfoOwned,
    #[asn1(context_specific = "3", optional = "true")]
    extensions: Option<Vec<ext::Extension>>,
}

/// Reads all certificates or requests of a file; `None` if one is damaged or there are too many.
pub(super) fn read(file: &[u8], kind: Kind, is_pem: bool) -> Option<Vec<Certificate>> {
    if !is_pem {
        return Some(vec![describe(file, kind)?]);
    }
    let blocks = pem::parse_many(file).ok()?;
    let blocks = blocks
        .iter()
        .filter(|block| block.tag().trim_start_matches("NEW ") == kind.label());
    if blocks.clone().count() > CERTIFICATES_MAX {
        return None;
    }
    blocks
        .map(|block| describe(block.contents(), kind))
        .collect()
}

fn describe(der: &[u8], kind: Kind) -> Option<Certificate> {
    let signed = Signed::from_der(der).ok()?;
    let body = signed.body.to_der().ok()?;
    let (version, subject, key, issuance, extensions) = match kind {
        Kind::Request => {
            let request = CertReqInfo::from_der(&body).ok()?;
            (
                1,
                name(request.subject.as_ref())?,
                request.public_key,
                None,
                Vec::new(),
            )
        }
        Kind::Certificate => {
            let tbs = x509_cert::TbsCertificate::from_der(&body).ok()?;
            let issuance = Issuance {
                issuer: name(tbs.issuer().as_ref())?,
                serial: Bytes(without_zeros(tbs.serial_number().as_bytes()).to_vec()),
                not_before: tbs.validity().not_before.to_unix_duration().as_secs(),
                not_after: tbs.validity().not_after.to_unix_duration().as_secs(),
            };
            let extensions = tbs
                .extensions()
                .into_iter()
                .flatten()
                .map(|one| Some((one.critical, extension(one)?)));
            let (version, key) = (
                tbs.version() as u8 + 1,
                tbs.subject_public_key_info().clone(),
            );
            (
                version,
                name(tbs.subject().as_ref())?,
                key,
                Some(issuance),
                extensions.collect::<Option<_>>()?,
            )
        }
    };
    let public_key = key.to_der().ok()?;
    let known = PublicKey::read(&public_key).ok();
    let rsa = known
        .as_ref()
        .filter(|key| matches!(key.kind(), KeyKind::Rsa(_)));
    let mut certificate = Certificate {
        der: Bytes(der.to_vec()),
        fingerprint: Bytes(Sha1::digest(der).to_vec()),
        version,
        subject,
        issuance,
        public_key: Bytes(public_key),
        kind: known.as_ref().map(PublicKey::kind),
        number: Bytes(rsa.map_or_else(
            || key.subject_public_key.raw_bytes().to_vec(),
            PublicKey::modulus,
        )),
        exponent: rsa.map_or(0, PublicKey::exponent),
        extensions,
        algorithm: signature_algorithm::name(signed.algorithm.oid),
        signature: Bytes(signed.signature.raw_bytes().to_vec()),
        digest: Bytes(
            SignatureAlgorithm::read(&signed.algorithm)
                .map_or_else(Vec::new, |known| known.digest(&body)),
        ),
        is_self_signed: false,
    };
    certificate.is_self_signed = is_signed_by(&certificate, &certificate);
    Some(certificate)
}

/// Returns true if the key of the issuer has made the signature of a certificate.
pub(super) fn is_signed_by(certificate: &Certificate, issuer: &Certificate) -> bool {
    let signed = Signed::from_der(&certificate.der.0).ok();
    let Some(algorithm) = signed.and_then(|signed| SignatureAlgorithm::read(&signed.algorithm))
    else {
        return false;
    };
    PublicKey::read(&issuer.public_key.0)
        .is_ok_and(|key| algorithm.verifies(&key, &certificate.digest.0, &certificate.signature.0))
}

fn without_zeros(number: &[u8]) -> &[u8] {
    &number[number.iter().take_while(|byte| **byte == 0).count()..]
}

fn name(sequence: &RdnSequence) -> Option<Name> {
    let text = |attribute: &AttributeTypeAndValue| match attribute.value.tag() {
        Tag::TeletexString => attribute
            .value
            .value()
            .iter()
            .copied()
            .map(char::from)
            .collect(),
        _ => String::from_utf8_lossy(attribute.value.value()).into_owned(),
    };
    let short = |attribute: &AttributeTypeAndValue| {
        let oid = attribute.oid.to_string();
        ATTRIBUTES
            .iter()
            .find(|(_, known)| *known == oid)
            .map_or(oid, |(short, _)| (*short).to_owned())
    };
    // The hash is over a form in which capitals, repeated blanks and the type of a text do not count.
    let mut hash = Sha1::new();
    for part in sequence.iter() {
        let canonical = part.iter().map(|attribute| {
            let words = text(attribute)
                .to_ascii_lowercase()
                .split_ascii_whitespace()
                .collect::<Vec<_>>()
                .join(" ");
            Some(AttributeTypeAndValue {
                oid: attribute.oid,
                value: Any::new(Tag::Utf8String, words.as_bytes()).ok()?,
            })
        });
        hash.update(
            RelativeDistinguishedName::try_from(canonical.collect::<Option<Vec<_>>>()?)
                .ok()?
                .to_der()
                .ok()?,
        );
    }
    Some(Name {
        parts: sequence
            .iter()
            .map(|part| part.iter().map(|one| (short(one), text(one))).collect())
            .collect(),
        der: Bytes(sequence.to_der().ok()?),
        hash: u32::from_le_bytes(*hash.finalize().first_chunk()?),
    })
}

fn extension(extension: &ext::Extension) -> Option<Extension> {
    let der = extension.extn_value.as_bytes();
    let bytes = |id: OctetString| Bytes(id.as_bytes().to_vec());
    Some(match extension.extn_id {
        SubjectKeyIdentifier::OID => {
            Extension::SubjectKey(bytes(SubjectKeyIdentifier::from_der(der).ok()?.0))
        }
        AuthorityKeyIdentifier::OID => {
            let id = AuthorityKeyIdentifier::from_der(der).ok()?.key_identifier;
            Extension::AuthorityKey(id.map(bytes).unwrap_or_default())
        }
        BasicConstraints::OID => {
            let BasicConstraints {
                ca,
                path_len_constraint,
            } = BasicConstraints::from_der(der).ok()?;
            Extension::Constraints {
                is_ca: ca,
                path_length: path_len_constraint,
            }
        }
        KeyUsage::OID => Extension::KeyUsage(KeyUsage::from_der(der).ok()?.0.bits()),
        other => Extension::Other(other.to_string()),
    })
}

/// Signs a certificate or a request; `None` where something in it cannot be encoded.
pub(super) fn sign(template: &Template) -> Option<Certificate> {
    let key = PrivateKey::read(&template.key.0, None).ok()?;
    let own = SubjectPublicKeyInfoOwned::from_der(&key.public().write(false).ok()?).ok()?;
    let public_key = match &template.public_key {
        Some(der) => SubjectPublicKeyInfoOwned::from_der(&der.0).ok()?,
        None => own.clone(),
    };
    let scheme = if matches!(key, PrivateKey::Rsa(_)) {
        Scheme::RsaPkcs1
    } else {
        Scheme::Ecdsa
    };
    let signing = SignatureAlgorithm {
        scheme,
        digest_bits: template.digest_bits,
    };
    let algorithm = signing.identifier()?;
    let subject = encoded_name(&template.subject)?;
    let (kind, body) = match &template.issuance {
        None => {
            let (version, attributes, subject) = (
                Default::default(),
                Default::default(),
                subject.decode_as().ok()?,
            );
            (
                Kind::Request,
                CertReqInfo {
                    version,
                    subject,
                    public_key,
                    attributes,
                }
                .to_der(),
            )
        }
        Some(issuance) => {
            let extensions = template
                .extensions
                .iter()
                .map(|one| encoded_extension(one, &public_key, &own));
            let extensions =
                Some(extensions.collect::<Option<Vec<_>>>()?).filter(|all| !all.is_empty());
            let serial = without_zeros(&issuance.serial.0);
            let sign: &[u8] = if serial.first().is_none_or(|first| *first >= 0x80) {
                &[0]
            } else {
                &[]
            };
            let body = Body {
                version: extensions.is_some().then_some(2),
                serial: Int::new(&[sign, serial].concat()).ok()?,
                algorithm: algorithm.clone(),
                issuer: encoded_name(&issuance.issuer)?,
                validity: vec![time(issuance.not_before)?, time(issuance.not_after)?],
                subject,
                public_key,
                extensions,
            };
            (Kind::Certificate, body.to_der())
        }
    };
    let body = body.ok()?;
    let digest = signing.digest(&body);
    let signature =
        BitString::from_bytes(&key.sign(crate::padding(&digest)?, &digest).ok()?).ok()?;
    describe(
        &Signed {
            body: Any::from_der(&body).ok()?,
            algorithm,
            signature,
        }
        .to_der()
        .ok()?,
        kind,
    )
}

/// Returns a time as RFC 5280 wants it: with two digits for a year before 2050.
fn time(seconds: u64) -> Option<Time> {
    let date = DateTime::from_unix_duration(Duration::from_secs(seconds)).ok()?;
    Some(
        UtcTime::from_date_time(date)
            .map_or_else(|_| GeneralizedTime::from_date_time(date).into(), Time::from),
    )
}

fn encoded_name(name: &Name) -> Option<Any> {
    if !name.der.0.is_empty() {
        return Any::from_der(&name.der.0).ok();
    }
    let attribute = |(short, value): &(String, String)| {
        let (_, oid) = ATTRIBUTES.iter().find(|(known, _)| known == short)?;
        let tag = match short.as_str() {
            "C" | "serialNumber" => Tag::PrintableString,
            "emailAddress" | "DC" => Tag::Ia5String,
            _ => Tag::Utf8String,
        };
        Some(AttributeTypeAndValue {
            oid: oid.parse().ok()?,
            value: Any::new(tag, value.as_bytes()).ok()?,
        })
    };
    let mut sequence = RdnSequence::default();
    for part in &name.parts {
        sequence.push(
            part.iter()
                .map(attribute)
                .collect::<Option<Vec<_>>>()?
                .try_into()
                .ok()?,
        );
    }
    Any::encode_from(&sequence).ok()
}

fn encoded_extension(
    (critical, extension): &(bool, Extension),
    subject: &SubjectPublicKeyInfoOwned,
    issuer: &SubjectPublicKeyInfoOwned,
) -> Option<ext::Extension> {
    fn pair<T: AssociatedOid + Encode>(value: &T) -> Option<(ObjectIdentifier, Vec<u8>)> {
        Some((T::OID, value.to_der().ok()?))
    }
    let id = |given: &Bytes, key: &SubjectPublicKeyInfoOwned| match given.0.is_empty() {
        true => OctetString::new(Sha1::digest(key.subject_public_key.raw_bytes()).to_vec()).ok(),
        false => OctetString::new(given.0.clone()).ok(),
    };
    let (extn_id, der) = match extension {
        Extension::SubjectKey(given) => pair(&SubjectKeyIdentifier(id(given, subject)?)),
        Extension::AuthorityKey(given) => pair(&AuthorityKeyIdentifier {
            key_identifier: Some(id(given, issuer)?),
            ..Default::default()
        }),
        Extension::Constraints { is_ca, path_length } => pair(&BasicConstraints {
            ca: *is_ca,
            path_len_constraint: *path_length,
        }),
        Extension::KeyUsage(bits) => pair(&KeyUsage(FlagSet::new_truncated(*bits))),
        Extension::Other(_) => None,
    }?;
    Some(ext::Extension {
        extn_id,
        critical: *critical,
        extn_value: OctetString::new(der).ok()?,
    })
}
