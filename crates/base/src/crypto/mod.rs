//! Cryptographic jobs: make a key, write it in another form, sign, verify; certificates are in [`x509`], and the
//! keys of an HSM in [`keys`].
//!
//! A [`Job`] is a plain value, and its [`JobOutput`] depends on nothing else: chance comes with it as a seed. A program
//! waits for a job as it waits for a file. The crate `dojo-jobs` runs it, so the page has only these types.

mod digest;
mod job;
pub mod keys;
mod search;
pub mod x509;

pub use digest::Hasher;
pub use job::{Encryption, Form, Job, JobOutput, KeyKind, Refusal};
pub use search::Search;

/// Returns true if a passphrase protects the private key in a file.
pub fn is_protected(file: &[u8]) -> bool {
    let text = String::from_utf8_lossy(file);
    text.contains("-----BEGIN ENCRYPTED PRIVATE KEY-----")
        || text.contains("\nProc-Type: 4,ENCRYPTED")
}
