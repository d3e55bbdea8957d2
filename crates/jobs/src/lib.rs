//! Runs cryptographic jobs. The native program calls [`run`] in place. The page has a web worker for it (`main.rs`).

mod certificates;
mod chain;
mod hsm;
mod keys;
mod search;
mod signature_algorithm;

use dojo_base::{
    bytes::Bytes,
    crypto::{
        Form, Job, JobOutput, Refusal,
        x509::{Answer, Task},
    },
};
use keys::{PrivateKey, PublicKey};
use rsa::{
    Pkcs1v15Sign,
    sha2::{Sha224, Sha256, Sha384, Sha512},
};

/// Runs a job.
pub fn run(job: &Job) -> JobOutput {
    let answer = match job {
        Job::Search(search) => return search::run(search),
        Job::X509(task) => return JobOutput::X509(x509(task)),
        Job::Key(task) => return JobOutput::Key(hsm::run(task)),
        Job::NewEcKey(seed) => {
            PrivateKey::new_ec(&seed.0).and_then(|key| key.write(&Form::Pkcs8 { pem: false }))
        }
        Job::Read {
            key,
            passphrase,
            is_public,
        } => {
            return read(&key.0, passphrase.as_deref(), *is_public)
                .unwrap_or_else(JobOutput::Refused);
        }
        Job::Write { key, form } => match (PrivateKey::read(&key.0, None), form) {
            (Err(Refusal::NotAKey), Form::Public { pem }) => {
                PublicKey::read(&key.0).and_then(|key| key.write(*pem))
            }
            (key, form) => key.and_then(|key| key.write(form)),
        },
        Job::Sign { key, digest } => {
            let padding = padding(&digest.0).ok_or(Refusal::NotADigest);
            padding.and_then(|padding| sign(&key.0, padding, &digest.0))
        }
        Job::SignBytes { key, bytes } => sign(&key.0, Pkcs1v15Sign::new_unprefixed(), &bytes.0),
        Job::Verify {
            key,
            digest,
            signature,
        } => return verify(&key.0, padding(&digest.0), &digest.0, &signature.0),
        Job::VerifyBytes {
            key,
            bytes,
            signature,
        } => {
            return verify(
                &key.0,
                Some(Pkcs1v15Sign::new_unprefixed()),
                &bytes.0,
                &signature.0,
            );
        }
    };
    answer.map_or_else(JobOutput::Refused, |bytes| JobOutput::Made(Bytes(bytes)))
}

fn x509(task: &Task) -> Answer {
    match task {
        Task::Read { file, kind, is_pem } => {
            Answer::Read(certificates::read(&file.0, *kind, *is_pem).unwrap_or_default())
        }
        Task::Sign(template) => Answer::Read(certificates::sign(template).into_iter().collect()),
        Task::Check {
            certificate,
            trusted,
            untrusted,
            now,
        } => Answer::Checked(chain::check(certificate, trusted, untrusted, *now)),
    }
}

/// Returns how a digest is padded: its length tells which one it is.
fn padding(digest: &[u8]) -> Option<Pkcs1v15Sign> {
    match digest.len() {
        28 => Some(Pkcs1v15Sign::new::<Sha224>()),
        32 => Some(Pkcs1v15Sign::new::<Sha256>()),
        48 => Some(Pkcs1v15Sign::new::<Sha384>()),
        64 => Some(Pkcs1v15Sign::new::<Sha512>()),
        _ => None,
    }
}

fn read(file: &[u8], passphrase: Option<&str>, is_public: bool) -> Result<JobOutput, Refusal> {
    let (public, key) = if is_public {
        let public = PublicKey::read(file)?;
        let key = public.write(false)?;
        (public, key)
    } else {
        let private = PrivateKey::read(file, passphrase)?;
        (
            private.public(),
            private.write(&Form::Pkcs8 { pem: false })?,
        )
    };
    Ok(JobOutput::Read {
        kind: public.kind(),
        key: Bytes(key),
        modulus: Bytes(public.modulus()),
    })
}

fn sign(key: &[u8], padding: Pkcs1v15Sign, bytes: &[u8]) -> Result<Vec<u8>, Refusal> {
    PrivateKey::read(key, None)?.sign(padding, bytes)
}

/// Compares a signature. Without a padding the bytes are no digest, and nothing is a signature over them.
fn verify(key: &[u8], padding: Option<Pkcs1v15Sign>, bytes: &[u8], signature: &[u8]) -> JobOutput {
    PublicKey::read(key).map_or_else(JobOutput::Refused, |key| JobOutput::Verified {
        kind: key.kind(),
        is_valid: key.verifies(padding, bytes, signature),
    })
}

#[cfg(test)]
mod tests;
