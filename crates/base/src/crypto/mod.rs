//! Types that describe cryptographic work to be done, such as generating a key or signing data.
//!
//! A [`Job`] is a plain value that includes any random seed it needs, so the same job always
//! produces the same [`JobOutput`]. A program waits for a job the same way it waits for a file.
//! The `dojo-jobs` crate does the actual computation, which keeps that code out of the web app's
//! main download.
//!
//! See [`x509`] for certificate operations and [`keys`] for HSM key operations.
//!
//! The HSM authorizes an operation and stores the job's result. A quorum or two-factor signature
//! reaches it as a `Proof` for a specific key and digest, so it's the HSM that rejects a bad one.

pub mod der;
mod digest;
mod fingerprint;
mod job;
mod key_reference;
pub mod keys;
mod search;
pub mod x509;

pub use digest::Hasher;
pub use fingerprint::Fingerprint;
pub use job::{Encryption, Job, JobError, JobOutput, KeyFormat, KeyKind};
pub use key_reference::KeyReference;
pub use search::RsaKeySearch;

/// Returns `true` if `file` contains a PEM private key that's encrypted with a passphrase.
pub fn is_protected(file: &[u8]) -> bool {
    let text = String::from_utf8_lossy(file);
    text.contains("-----BEGIN ENCRYPTED PRIVATE KEY-----")
        || text.contains("\nProc-Type: 4,ENCRYPTED")
}
