//! The encodings of `CKA_EC_PARAMS` and `CKA_EC_POINT`.

use dojo_base::crypto::keys::Curve;

use crate::{Code, Result};

/// Each curve's object identifier, in DER format.
const CURVES: [(Curve, &[u8]); 6] = [
    (Curve::P224, b"\x06\x05\x2b\x81\x04\x00\x21"),
    (Curve::P256, b"\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07"),
    (Curve::P384, b"\x06\x05\x2b\x81\x04\x00\x22"),
    (Curve::P521, b"\x06\x05\x2b\x81\x04\x00\x23"),
    (Curve::K256, b"\x06\x05\x2b\x81\x04\x00\x0a"),
    (Curve::Ed25519, b"\x06\x03\x2b\x65\x70"),
];

const OCTET_STRING: u8 = 0x04;

/// In DER, this byte means that the length follows in one more byte.
const ONE_BYTE_LENGTH: u8 = 0x81;

/// Returns the value of `CKA_EC_PARAMS` for a curve.
pub fn parameters(curve: Curve) -> &'static [u8] {
    CURVES
        .iter()
        .find_map(|(candidate, oid)| (*candidate == curve).then_some(*oid))
        .expect("every curve should be in CURVES")
}

pub(crate) fn curve(parameters: &[u8]) -> Result<Curve> {
    let found = CURVES.iter().find(|(_, oid)| *oid == parameters);
    found.map(|(curve, _)| *curve).ok_or_else(|| {
        Code::ATTRIBUTE_VALUE_INVALID.because(
            "CKA_EC_PARAMS must be the DER-encoded OID of secp224r1, secp256r1, secp256k1, \
             secp384r1, secp521r1, or Ed25519.",
        )
    })
}

/// Returns the size of one coordinate or scalar, in bytes.
pub(crate) fn field_len(curve: Curve) -> usize {
    match curve {
        Curve::P224 => 28,
        Curve::P256 | Curve::K256 | Curve::Ed25519 => 32,
        Curve::P384 => 48,
        Curve::P521 => 66,
    }
}

/// Wraps a point in a DER octet string. Points are at most 133 bytes long.
pub(crate) fn encode_point(point: &[u8]) -> Vec<u8> {
    match point.len() as u8 {
        length @ ..0x80 => [&[OCTET_STRING, length], point].concat(),
        length => [&[OCTET_STRING, ONE_BYTE_LENGTH, length], point].concat(),
    }
}

/// Returns the uncompressed point in `bytes`, which may or may not be wrapped in an octet string.
/// Both forms start with the same byte, so only the length tells them apart.
pub(crate) fn decode_point(curve: Curve, bytes: &[u8]) -> &[u8] {
    let point_len = 1 + 2 * field_len(curve);
    let point = &bytes[bytes.len().saturating_sub(point_len)..];
    if encode_point(point) == bytes && point.len() == point_len {
        point
    } else {
        bytes
    }
}
