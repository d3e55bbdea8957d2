//! RSA keys and signatures for the quorum and two-factor authentication tests.
//!
//! Each crypto officer's key is seeded from that officer's number, so it's the same in every test.

use dojo_base::{
    bytes::Bytes,
    crypto::{Job, JobOutput, KeyFormat, RsaKeySearch},
};
use sha2::{Digest, Sha256};

use crate::support::run_job;

/// Generates an officer's RSA private key in DER format.
fn private_key(officer: usize) -> Vec<u8> {
    let mut search = RsaKeySearch::new(2_048, [officer as u8; 32]);
    loop {
        match run_job(&Job::Search(search)) {
            JobOutput::SearchProgress { next, .. } => search = next,
            JobOutput::KeyFound {
                key: Bytes(key), ..
            } => return key,
            other => panic!("{other:?}"),
        }
    }
}

fn job_bytes(job: &Job) -> Vec<u8> {
    match run_job(job) {
        JobOutput::Data(Bytes(bytes)) => bytes,
        other => panic!("{other:?}"),
    }
}

/// Returns an officer's public key in PEM format.
pub(super) fn public_key(officer: usize) -> Vec<u8> {
    job_bytes(&Job::Write {
        key: Bytes(private_key(officer)),
        format: KeyFormat::Public { pem: true },
    })
}

/// Signs the SHA-256 digest of `message` with an officer's key.
pub(super) fn signature(officer: usize, message: &[u8]) -> Vec<u8> {
    sign_digest(officer, Sha256::digest(message).to_vec())
}

/// Signs a precomputed digest with an officer's key.
pub(super) fn sign_digest(officer: usize, digest: Vec<u8>) -> Vec<u8> {
    job_bytes(&Job::Sign {
        key: Bytes(private_key(officer)),
        digest: Bytes(digest),
    })
}
