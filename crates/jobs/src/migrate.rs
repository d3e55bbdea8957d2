//! Reads the pending jobs that earlier releases saved.

use der::asn1::ObjectIdentifier;
use dojo_base::bytes::from_hex;

/// Decodes a template's `OID=DER:HEX` extension, which is how it held alternative names.
pub(super) fn encoded_extension(text: &str) -> Option<(ObjectIdentifier, Vec<u8>)> {
    let (oid, hex) = text.split_once("=DER:")?;
    Some((oid.parse().ok()?, from_hex(hex)?))
}
