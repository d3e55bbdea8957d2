//! Keeps real private keys out of state files.

/// Removes private keys from PEM text, so that a key bundled with a certificate doesn't end up in
/// the state file.
///
/// If the text contains only keys, the result is an empty `PRIVATE KEY` block. That lets a later
/// error message tell the user that they supplied a key instead of a certificate.
pub(crate) fn without_private_keys(bytes: &[u8]) -> Vec<u8> {
    let is_marker = |line: &[u8], start: &[u8]| {
        line.trim_ascii_end().ends_with(b"PRIVATE KEY-----")
            && line.windows(start.len()).any(|part| part == start)
    };

    let mut output = Vec::new();
    let mut has_key = false;
    let mut is_in_key = false;
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        is_in_key |= is_marker(line, b"-----BEGIN ");
        has_key |= is_in_key;
        if !is_in_key {
            output.extend(line);
        }
        is_in_key &= !is_marker(line, b"-----END ");
    }

    if has_key && output.trim_ascii().is_empty() {
        return pem::encode(&pem::Pem::new("PRIVATE KEY", [])).into_bytes();
    }
    output
}
