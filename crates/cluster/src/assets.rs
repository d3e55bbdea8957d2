//! Pregenerated certificates and keys for the emulated machines and HSMs.
//!
//! `scripts/chain` writes them all to one bundle, `static/assets.pem`, where each entry follows a
//! `# name` line. The entries that are [`installed`] on a machine are compiled into every build.
//! The rest are only needed by `getCert`, so a front end supplies them as [`Certificates`]: the
//! `hsm-dojo` command embeds the bundle, and the web app downloads it. A saved lab refers to
//! entries by name only.

use std::fmt;

use sha2::{Digest, Sha256};

/// The full text of `static/assets.pem`. Only native builds embed it; the web app downloads it.
#[cfg(not(target_arch = "wasm32"))]
const FILE: &str = include_str!("../../../static/assets.pem");

/// The bundle entry for the customer's CA certificate, which is the cluster's trust anchor
/// (`docs/reference/host.md` §3.5).
pub const CUSTOMER_CA: &str = "customerCA.crt";
/// The bundle entry for the client software's default certificate (`docs/reference/host.md` §3.1).
pub const CLIENT_CRT: &str = "client.crt";
/// The bundle entry for the client software's default private key (`docs/reference/host.md` §3.1).
pub const CLIENT_KEY: &str = "client.key";
/// The bundle entry for the SSH key that the learner uses to log in to the client instance.
pub const LEARNER_KEY: &str = "cloudhsm-client.pem";

/// The name and PEM text of each bundle entry that's installed on an emulated machine. `build.rs`
/// extracts them from the bundle.
const INSTALLED: [(&str, &str); 4] = [
    (
        CUSTOMER_CA,
        include_str!(concat!(env!("OUT_DIR"), "/customerCA.crt")),
    ),
    (
        CLIENT_CRT,
        include_str!(concat!(env!("OUT_DIR"), "/client.crt")),
    ),
    (
        CLIENT_KEY,
        include_str!(concat!(env!("OUT_DIR"), "/client.key")),
    ),
    (
        LEARNER_KEY,
        include_str!(concat!(env!("OUT_DIR"), "/cloudhsm-client.pem")),
    ),
];

/// The cluster certificate that the built-in CA issued, which `getCert` finds under `cluster`.
pub(crate) const CLUSTER_CERTIFICATE: &str = include_str!(concat!(env!("OUT_DIR"), "/cluster"));

/// The expected SHA-256 digest of `static/assets.pem`, computed at build time.
pub const DIGEST: [u8; 32] = include!(concat!(env!("OUT_DIR"), "/digest.rs"));

/// The error returned when a downloaded bundle doesn't match [`DIGEST`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Error;

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the certificates and keys don't match this version of HSM Dojo")
    }
}

impl std::error::Error for Error {}

/// Returns the PEM text of the bundle entry `name`, or `None` if that entry isn't installed on any
/// emulated machine.
pub fn installed(name: &str) -> Option<&'static str> {
    INSTALLED
        .iter()
        .find(|(entry_name, _)| *entry_name == name)
        .map(|(_, pem)| *pem)
}

/// The complete bundle of certificates and keys, known to match this build.
#[derive(Clone, PartialEq, Eq)]
pub struct Certificates {
    file: String,
}

impl Certificates {
    /// Creates a certificate bundle from the downloaded text in `file`, after verifying its digest.
    ///
    /// # Errors
    /// Returns an error if the digest of `file` isn't [`DIGEST`].
    pub fn new(file: String) -> Result<Self, Error> {
        if Sha256::digest(&file) == DIGEST {
            Ok(Self { file })
        } else {
            Err(Error)
        }
    }

    /// Returns the bundle that's embedded in native builds.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn built_in() -> Self {
        Self {
            file: FILE.to_owned(),
        }
    }

    /// Returns the PEM text of the entry `name`, or `None` if the bundle has no such entry.
    pub fn text(&self, name: &str) -> Option<&str> {
        section(&self.file, name)
    }
}

impl fmt::Debug for Certificates {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Certificates")
    }
}

/// Returns the text between the line `# name` and the next `#` in `file`.
pub(crate) fn section<'a>(file: &'a str, name: &str) -> Option<&'a str> {
    file.split('#').find_map(|text| {
        text.strip_prefix(' ')?
            .strip_prefix(name)?
            .strip_prefix('\n')
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_entries_by_name() {
        let certificates = Certificates::built_in();
        for (name, text) in INSTALLED {
            assert!(text.starts_with("-----BEGIN "), "{name}");
            assert!(text.ends_with("-----\n"), "{name}");
            assert_eq!(
                (installed(name), certificates.text(name)),
                (Some(text), Some(text)),
                "{name}"
            );
        }

        assert!(certificates.text("root").is_some());
        assert!(installed("root").is_none());

        for name in [
            "",
            "customerCA",
            "customerCA.crt\n",
            "-----BEGIN CERTIFICATE-----",
        ] {
            assert_eq!(
                (installed(name), certificates.text(name)),
                (None, None),
                "{name}"
            );
        }
    }

    #[test]
    fn rejects_modified_bundle() {
        assert_eq!(
            Certificates::new(FILE.to_owned()),
            Ok(Certificates::built_in())
        );
        let changed = FILE.replacen('A', "B", 1);
        for damaged in [
            "",
            "<!doctype html>",
            &FILE[..FILE.len() - 1],
            &FILE.replace('\n', "\r\n"),
            &changed,
        ] {
            assert_eq!(
                Certificates::new(damaged.to_owned()),
                Err(Error),
                "{} bytes",
                damaged.len()
            );
        }
    }
}
