//! Content hashes in the formats that browsers expect. They all use SHA-256, which most processors
//! accelerate.

use base64::prelude::{BASE64_STANDARD, Engine};
use sha2::{Digest, Sha256};

pub(crate) fn base64(content: impl AsRef<[u8]>) -> String {
    BASE64_STANDARD.encode(Sha256::digest(content))
}

/// Returns a Subresource Integrity value.
pub(crate) fn integrity(content: impl AsRef<[u8]>) -> String {
    format!("sha256-{}", base64(content))
}

/// Returns the Content Security Policy source that allows an inline script or style.
pub(crate) fn csp_source(content: &str) -> String {
    format!("'{}'", integrity(content))
}

/// Returns 16 hex digits for a file name. The caching rules in `docs/hosting.md` and
/// `docs/nginx.conf` depend on this format.
pub(crate) fn short(content: &[u8]) -> String {
    Sha256::digest(content)[..8]
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_match_the_sha256_test_vector() {
        assert_eq!(short(b"abc"), "ba7816bf8f01cfea");
        assert_eq!(
            csp_source("abc"),
            "'sha256-ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0='"
        );
    }
}
