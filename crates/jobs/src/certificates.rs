//! Parsing and signing of X.509 certificates and certificate signing requests (CSRs).

use std::time::Duration;

use der::{
    Any, DateTime, Decode, Encode, Sequence, Tag, Tagged,
    asn1::{BitString, GeneralizedTime, Ia5String, Int, ObjectIdentifier, OctetString, UtcTime},
    flagset::FlagSet,
    oid::AssociatedOid,
};
use dojo_base::{
    bytes::Bytes,
    crypto::{
        KeyKind,
        x509::{
            ATTRIBUTES, AltName, CERTIFICATES_MAX, Certificate, Extension, Issuance, Kind, Name,
            Template,
        },
    },
};
use rsa::sha2::Digest;
use sha1::Sha1;
use x509_cert::{
    attr::{Attribute, AttributeTypeAndValue},
    ext::{
        self,
        pkix::{
            AuthorityKeyIdentifier, BasicConstraints, KeyUsage, SubjectAltName,
            SubjectKeyIdentifier, name::GeneralName,
        },
    },
    name::{RdnSequence, RelativeDistinguishedName},
    request::{CertReqInfo, ExtensionReq},
    spki::{AlgorithmIdentifierOwned, SubjectPublicKeyInfoOwned},
    time::Time,
};

use crate::{
    keys::{PrivateKey, PublicKey},
    migrate,
    signature_algorithm::{self, Scheme, SignatureAlgorithm},
};

/// The encoded version number of an X.509 v3 certificate. Versions are numbered from zero.
const VERSION_3: u8 = 2;

/// The outer structure of a certificate or CSR. The body stays encoded because the signature covers
/// those exact bytes.
#[derive(Sequence)]
struct Signed {
    body: Any,
    algorithm: AlgorithmIdentifierOwned,
    signature: BitString,
}

/// The signed part of a new certificate (`TBSCertificate`). It's defined here because the
/// `x509-cert` builder can't write version 1 certificates.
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

/// The parsed body of a certificate or CSR. It hides the differences between the two encodings.
struct BodyFields {
    version: u8,
    subject: Name,
    public_key: SubjectPublicKeyInfoOwned,
    issuance: Option<Issuance>,
    extensions: Vec<(bool, Extension)>,
}

impl BodyFields {
    fn from_request(der: &[u8]) -> Option<Self> {
        let request = CertReqInfo::from_der(der).ok()?;
        let requested = request
            .attributes
            .iter()
            .find(|attribute| attribute.oid == ExtensionReq::OID)
            .and_then(|attribute| attribute.values.iter().next()?.decode_as::<Vec<_>>().ok());
        Some(Self {
            version: 1,
            subject: decode_name(request.subject.as_ref())?,
            public_key: request.public_key,
            issuance: None,
            // A CA can sign a CSR without understanding the extensions that it requests.
            extensions: decode_extensions(requested.as_ref()).unwrap_or_default(),
        })
    }

    fn from_certificate(der: &[u8]) -> Option<Self> {
        let tbs = x509_cert::TbsCertificate::from_der(der).ok()?;
        let issuance = Issuance {
            issuer: decode_name(tbs.issuer().as_ref())?,
            serial: Bytes(trim_leading_zeros(tbs.serial_number().as_bytes()).to_vec()),
            not_before: tbs.validity().not_before.to_unix_duration().as_secs(),
            not_after: tbs.validity().not_after.to_unix_duration().as_secs(),
        };
        let extensions = decode_extensions(tbs.extensions())?;
        Some(Self {
            version: tbs.version() as u8 + 1,
            subject: decode_name(tbs.subject().as_ref())?,
            public_key: tbs.subject_public_key_info().clone(),
            issuance: Some(issuance),
            extensions,
        })
    }
}

/// Parses every certificate or CSR in `file`. Returns `None` if any of them is malformed or if the
/// file has more than [`CERTIFICATES_MAX`] of them.
pub(super) fn read(file: &[u8], kind: Kind, is_pem: bool) -> Option<Vec<Certificate>> {
    if !is_pem {
        return Some(vec![decode(file, kind)?]);
    }

    let mut blocks = pem::parse_many(file).ok()?;
    blocks.retain(|block| block.tag().trim_start_matches("NEW ") == kind.label());
    if blocks.len() > CERTIFICATES_MAX {
        return None;
    }
    blocks
        .iter()
        .map(|block| decode(block.contents(), kind))
        .collect()
}

fn decode(der: &[u8], kind: Kind) -> Option<Certificate> {
    let signed = Signed::from_der(der).ok()?;
    let body = signed.body.to_der().ok()?;
    let fields = match kind {
        Kind::Request => BodyFields::from_request(&body)?,
        Kind::Certificate => BodyFields::from_certificate(&body)?,
    };

    let public_key_der = fields.public_key.to_der().ok()?;
    let supported_key = PublicKey::read(&public_key_der).ok();
    let rsa_key = supported_key
        .as_ref()
        .filter(|key| matches!(key.kind(), KeyKind::Rsa(_)));
    let modulus_or_point = match rsa_key {
        Some(key) => key.modulus(),
        None => fields.public_key.subject_public_key.raw_bytes().to_vec(),
    };
    let digest = SignatureAlgorithm::read(&signed.algorithm)
        .map_or_else(Vec::new, |algorithm| algorithm.digest(&body));

    let mut certificate = Certificate {
        der: Bytes(der.to_vec()),
        fingerprint: Bytes(Sha1::digest(der).to_vec()),
        version: fields.version,
        subject: fields.subject,
        issuance: fields.issuance,
        public_key: Bytes(public_key_der),
        kind: supported_key.as_ref().map(PublicKey::kind),
        public_value: Bytes(modulus_or_point),
        exponent: rsa_key.map_or(0, PublicKey::exponent),
        extensions: fields.extensions,
        algorithm: signature_algorithm::name(signed.algorithm.oid),
        signature: Bytes(signed.signature.raw_bytes().to_vec()),
        digest: Bytes(digest),
        is_self_signed: false,
    };
    certificate.is_self_signed = is_signed_by(&certificate, &certificate);
    Some(certificate)
}

/// Returns `true` if `issuer`'s public key verifies the certificate's signature. An unsupported
/// algorithm or key counts as a failure.
pub(super) fn is_signed_by(certificate: &Certificate, issuer: &Certificate) -> bool {
    let signed = Signed::from_der(&certificate.der.0).ok();
    let Some(algorithm) = signed.and_then(|signed| SignatureAlgorithm::read(&signed.algorithm))
    else {
        return false;
    };
    PublicKey::read(&issuer.public_key.0)
        .is_ok_and(|key| algorithm.verifies(&key, &certificate.digest.0, &certificate.signature.0))
}

fn trim_leading_zeros(number: &[u8]) -> &[u8] {
    &number[number.iter().take_while(|byte| **byte == 0).count()..]
}

fn decode_name(sequence: &RdnSequence) -> Option<Name> {
    let rdns = sequence
        .iter()
        .map(|rdn| {
            rdn.iter()
                .map(|attribute| (short_name(attribute), attribute_text(attribute)))
                .collect()
        })
        .collect();
    Some(Name {
        rdns,
        der: Bytes(sequence.to_der().ok()?),
        hash: name_hash(sequence)?,
    })
}

/// Returns an attribute's short name, such as `CN`, falling back to its object identifier.
fn short_name(attribute: &AttributeTypeAndValue) -> String {
    let oid = attribute.oid.to_string();
    ATTRIBUTES
        .iter()
        .find(|(_, candidate)| *candidate == oid)
        .map_or(oid, |(name, _)| (*name).to_owned())
}

/// Decodes an attribute's value as Latin-1 if it's a `TeletexString`, and as UTF-8 otherwise.
fn attribute_text(attribute: &AttributeTypeAndValue) -> String {
    let bytes = attribute.value.value();
    match attribute.value.tag() {
        Tag::TeletexString => bytes.iter().copied().map(char::from).collect(),
        _ => String::from_utf8_lossy(bytes).into_owned(),
    }
}

/// Computes OpenSSL's hash of a distinguished name. The hash ignores case, extra whitespace, and
/// ASN.1 string types.
fn name_hash(sequence: &RdnSequence) -> Option<u32> {
    let mut hasher = Sha1::new();
    for rdn in sequence.iter() {
        let attributes = rdn.iter().map(canonicalize).collect::<Option<Vec<_>>>()?;
        let canonical = RelativeDistinguishedName::try_from(attributes).ok()?;
        hasher.update(canonical.to_der().ok()?);
    }
    Some(u32::from_le_bytes(*hasher.finalize().first_chunk()?))
}

fn canonicalize(attribute: &AttributeTypeAndValue) -> Option<AttributeTypeAndValue> {
    let text = attribute_text(attribute)
        .to_ascii_lowercase()
        .split_ascii_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    Some(AttributeTypeAndValue {
        oid: attribute.oid,
        value: Any::new(Tag::Utf8String, text.as_bytes()).ok()?,
    })
}

fn decode_extensions(extensions: Option<&Vec<ext::Extension>>) -> Option<Vec<(bool, Extension)>> {
    extensions
        .into_iter()
        .flatten()
        .map(|extension| Some((extension.critical, decode_extension(extension)?)))
        .collect()
}

fn decode_extension(extension: &ext::Extension) -> Option<Extension> {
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
        SubjectAltName::OID if let Some(names) = decode_alt_names(der) => {
            Extension::AltNames(names)
        }
        other => Extension::Other(other.to_string()),
    })
}

/// Decodes each name separately, so that a malformed one doesn't hide the others.
fn decode_alt_names(der: &[u8]) -> Option<Vec<AltName>> {
    let decode = |name: &Any| {
        let der = name.to_der().ok()?;
        Some(match GeneralName::from_der(&der) {
            Ok(GeneralName::DnsName(name)) => AltName::Dns(name.to_string()),
            Ok(GeneralName::Rfc822Name(address)) => AltName::Email(address.to_string()),
            Ok(GeneralName::UniformResourceIdentifier(uri)) => AltName::Uri(uri.to_string()),
            Ok(GeneralName::IpAddress(address)) => AltName::Ip(Bytes(address.as_bytes().to_vec())),
            _ => AltName::Other(Bytes(der)),
        })
    };
    Vec::<Any>::from_der(der).ok()?.iter().map(decode).collect()
}

/// Creates and signs a certificate or CSR. Returns `None` if the key is invalid or a field can't be
/// encoded.
pub(super) fn sign(template: &Template) -> Option<Certificate> {
    let key = PrivateKey::read(&template.key.0, None).ok()?;
    let signer_key = SubjectPublicKeyInfoOwned::from_der(&key.public().write(false).ok()?).ok()?;
    let public_key = match &template.public_key {
        Some(der) => SubjectPublicKeyInfoOwned::from_der(&der.0).ok()?,
        None => signer_key.clone(),
    };

    let scheme = if matches!(key, PrivateKey::Rsa(_)) {
        Scheme::RsaPkcs1
    } else {
        Scheme::Ecdsa
    };
    let algorithm = SignatureAlgorithm {
        scheme,
        digest_bits: template.digest_bits,
    };
    let algorithm_id = algorithm.identifier()?;

    let subject = encode_name(&template.subject)?;
    let extensions = template
        .extensions
        .iter()
        .map(|extension| encode_extension(extension, &public_key, &signer_key))
        .collect::<Option<Vec<_>>>()?;
    let has_extensions = !extensions.is_empty();
    let (kind, body) = match &template.issuance {
        None => {
            let mut attributes = Vec::new();
            if has_extensions {
                attributes.push(Attribute::try_from(ExtensionReq(extensions)).ok()?);
            }
            let request = CertReqInfo {
                version: Default::default(),
                subject: subject.decode_as().ok()?,
                public_key,
                attributes: attributes.try_into().ok()?,
            };
            (Kind::Request, request.to_der().ok()?)
        }
        Some(issuance) => {
            let body = Body {
                version: has_extensions.then_some(VERSION_3),
                serial: encode_serial(&issuance.serial.0)?,
                algorithm: algorithm_id.clone(),
                issuer: encode_name(&issuance.issuer)?,
                validity: vec![
                    encode_time(issuance.not_before)?,
                    encode_time(issuance.not_after)?,
                ],
                subject,
                public_key,
                extensions: has_extensions.then_some(extensions),
            };
            (Kind::Certificate, body.to_der().ok()?)
        }
    };

    let digest = algorithm.digest(&body);
    let signature = key.sign(crate::padding_for(&digest)?, &digest).ok()?;
    let signed = Signed {
        body: Any::from_der(&body).ok()?,
        algorithm: algorithm_id,
        signature: BitString::from_bytes(&signature).ok()?,
    };
    decode(&signed.to_der().ok()?, kind)
}

/// Encodes an unsigned, big-endian serial number as a DER integer.
fn encode_serial(serial: &[u8]) -> Option<Int> {
    let mut bytes = trim_leading_zeros(serial).to_vec();
    // DER integers are signed and can't be empty, so prepend a zero byte if the high bit is set or
    // the serial number is zero.
    if bytes.first().is_none_or(|first| *first >= 0x80) {
        bytes.insert(0, 0);
    }
    Int::new(&bytes).ok()
}

/// Encodes a Unix time as RFC 5280 requires, with a two-digit year for dates before 2050.
fn encode_time(seconds: u64) -> Option<Time> {
    let date = DateTime::from_unix_duration(Duration::from_secs(seconds)).ok()?;
    Some(match UtcTime::from_date_time(date) {
        Ok(time) => time.into(),
        Err(_) => GeneralizedTime::from_date_time(date).into(),
    })
}

/// Encodes a distinguished name, reusing the original DER if the name was parsed from a file.
fn encode_name(name: &Name) -> Option<Any> {
    if !name.der.0.is_empty() {
        return Any::from_der(&name.der.0).ok();
    }

    let mut sequence = RdnSequence::default();
    for rdn in &name.rdns {
        let attributes = rdn
            .iter()
            .map(|(short_name, value)| encode_attribute(short_name, value))
            .collect::<Option<Vec<_>>>()?;
        sequence.push(attributes.try_into().ok()?);
    }
    Any::encode_from(&sequence).ok()
}

fn encode_attribute(short_name: &str, value: &str) -> Option<AttributeTypeAndValue> {
    let (_, oid) = ATTRIBUTES.iter().find(|(name, _)| *name == short_name)?;
    let tag = match short_name {
        "C" | "serialNumber" => Tag::PrintableString,
        "emailAddress" | "DC" => Tag::Ia5String,
        _ => Tag::Utf8String,
    };
    Some(AttributeTypeAndValue {
        oid: oid.parse().ok()?,
        value: Any::new(tag, value.as_bytes()).ok()?,
    })
}

fn encode_extension(
    (critical, extension): &(bool, Extension),
    subject_key: &SubjectPublicKeyInfoOwned,
    issuer_key: &SubjectPublicKeyInfoOwned,
) -> Option<ext::Extension> {
    fn oid_and_der<T: AssociatedOid + Encode>(value: &T) -> Option<(ObjectIdentifier, Vec<u8>)> {
        Some((T::OID, value.to_der().ok()?))
    }

    let (extn_id, der) = match extension {
        Extension::SubjectKey(id) => {
            oid_and_der(&SubjectKeyIdentifier(key_identifier(id, subject_key)?))
        }
        Extension::AuthorityKey(id) => oid_and_der(&AuthorityKeyIdentifier {
            key_identifier: Some(key_identifier(id, issuer_key)?),
            ..Default::default()
        }),
        Extension::Constraints { is_ca, path_length } => oid_and_der(&BasicConstraints {
            ca: *is_ca,
            path_len_constraint: *path_length,
        }),
        Extension::KeyUsage(bits) => oid_and_der(&KeyUsage(FlagSet::new_truncated(*bits))),
        Extension::AltNames(names) => {
            let names = names.iter().map(encode_alt_name);
            let names = names.collect::<der::Result<Vec<_>>>().ok()?;
            Some((SubjectAltName::OID, names.to_der().ok()?))
        }
        Extension::Other(text) => migrate::encoded_extension(text),
    }?;
    Some(ext::Extension {
        extn_id,
        critical: *critical,
        extn_value: OctetString::new(der).ok()?,
    })
}

fn encode_alt_name(name: &AltName) -> der::Result<Any> {
    let name = match name {
        AltName::Dns(name) => GeneralName::DnsName(Ia5String::new(name)?),
        AltName::Email(address) => GeneralName::Rfc822Name(Ia5String::new(address)?),
        AltName::Uri(uri) => GeneralName::UniformResourceIdentifier(Ia5String::new(uri)?),
        AltName::Ip(address) => GeneralName::IpAddress(OctetString::new(address.0.clone())?),
        AltName::Other(der) => return Any::from_der(&der.0),
    };
    Any::from_der(&name.to_der()?)
}

/// Returns `id` as a key identifier, or the SHA-1 hash of `key` if `id` is empty.
fn key_identifier(id: &Bytes, key: &SubjectPublicKeyInfoOwned) -> Option<OctetString> {
    let bytes = if id.0.is_empty() {
        Sha1::digest(key.subject_public_key.raw_bytes()).to_vec()
    } else {
        id.0.clone()
    };
    OctetString::new(bytes).ok()
}
