//! The cryptography behind HSM Dojo's tools.
//!
//! The simulator never computes keys or signatures itself. Instead, a program describes the work as
//! a [`Job`] and waits for its [`JobOutput`], which [`run`] produces. Jobs cover key files,
//! signatures, X.509 certificates, and the operations that an HSM performs with its keys.
//!
//! Jobs are deterministic: any randomness comes from a seed in the job. The `hsm-dojo` command
//! calls [`run`] directly. The web app calls it in a web worker (this crate's binary), which keeps
//! the cryptographic code out of the main download.

mod certificates;
mod chain;
mod hsm;
mod keys;
mod migrate;
mod search;
mod signature_algorithm;
#[cfg(target_arch = "wasm32")]
pub mod worker;

use dojo_base::{
    bytes::Bytes,
    crypto::{
        Job, JobError, JobOutput, KeyFormat,
        x509::{Task, TaskOutput},
    },
};
use keys::{PrivateKey, PublicKey};
use rsa::{
    Pkcs1v15Sign,
    sha2::{Sha224, Sha256, Sha384, Sha512},
};

/// Runs a cryptographic job to completion. Errors from invalid input are part of the `JobOutput`.
///
/// A [`Job::Search`] tests only a few candidate primes, so generating an RSA key takes a series of
/// jobs.
pub fn run(job: &Job) -> JobOutput {
    match job {
        _ if lacks_passphrase(job) => JobOutput::Failed(JobError::PassphraseNotSaved),
        Job::Search(search) => search::run(search),
        Job::X509(task) => JobOutput::X509(run_x509(task)),
        Job::Key(task) => JobOutput::Key(hsm::run(task)),
        Job::NewEcKey(seed) => bytes_output(generate_ec_key(&seed.0)),
        Job::Read {
            key,
            passphrase,
            is_public,
        } => read_key(&key.0, passphrase.as_deref(), *is_public).unwrap_or_else(JobOutput::Failed),
        Job::Write { key, format } => bytes_output(convert_key(&key.0, format)),
        Job::Sign { key, digest } => match padding_for(&digest.0) {
            Some(padding) => bytes_output(sign(&key.0, padding, &digest.0)),
            None => JobOutput::Failed(JobError::NotADigest),
        },
        Job::SignBytes { key, bytes } => {
            bytes_output(sign(&key.0, Pkcs1v15Sign::new_unprefixed(), &bytes.0))
        }
        Job::Verify {
            key,
            digest,
            signature,
        } => verify(&key.0, padding_for(&digest.0), &digest.0, &signature.0),
        Job::VerifyBytes {
            key,
            bytes,
            signature,
        } => {
            let padding = Pkcs1v15Sign::new_unprefixed();
            verify(&key.0, Some(padding), &bytes.0, &signature.0)
        }
    }
}

fn lacks_passphrase(job: &Job) -> bool {
    matches!(job, Job::Read { .. } | Job::Write { .. })
        && (job.clone().passphrase_mut())
            .is_some_and(|text| dojo_base::passwords::has_stand_in(text))
}

/// Like [`run`], but continues a [`Job::Search`] until it finds a key.
pub fn run_to_end(mut job: Job) -> JobOutput {
    loop {
        match run(&job) {
            JobOutput::SearchProgress { next, .. } => job = Job::Search(next),
            output => return output,
        }
    }
}

/// Like [`run`], but only for the quick jobs that handle key and certificate files. Returns `None`
/// for any other, so that key generation and the HSM's algorithms aren't linked into the caller.
pub fn run_file_job(job: &Job) -> Option<JobOutput> {
    Some(match job {
        Job::X509(task) => JobOutput::X509(run_x509(task)),
        Job::Read {
            key,
            passphrase,
            is_public,
        } => read_key(&key.0, passphrase.as_deref(), *is_public).unwrap_or_else(JobOutput::Failed),
        Job::Write { key, format } => bytes_output(convert_key(&key.0, format)),
        _ => return None,
    })
}

fn bytes_output(result: Result<Vec<u8>, JobError>) -> JobOutput {
    match result {
        Ok(bytes) => JobOutput::Data(Bytes(bytes)),
        Err(error) => JobOutput::Failed(error),
    }
}

fn run_x509(task: &Task) -> TaskOutput {
    match task {
        Task::Read { file, kind, is_pem } => {
            TaskOutput::Read(certificates::read(&file.0, *kind, *is_pem).unwrap_or_default())
        }
        Task::Sign(template) => {
            TaskOutput::Read(certificates::sign(template).into_iter().collect())
        }
        Task::Check {
            certificate,
            trusted,
            untrusted,
            now,
            for_tls_server,
        } => TaskOutput::Checked(chain::check(
            certificate,
            trusted,
            untrusted,
            *now,
            *for_tls_server,
        )),
    }
}

/// Returns the PKCS #1 v1.5 padding for `digest`, inferring the hash from its length. Returns
/// `None` if the length doesn't match a SHA-2 hash.
fn padding_for(digest: &[u8]) -> Option<Pkcs1v15Sign> {
    match digest.len() {
        28 => Some(Pkcs1v15Sign::new::<Sha224>()),
        32 => Some(Pkcs1v15Sign::new::<Sha256>()),
        48 => Some(Pkcs1v15Sign::new::<Sha384>()),
        64 => Some(Pkcs1v15Sign::new::<Sha512>()),
        _ => None,
    }
}

fn generate_ec_key(seed: &[u8]) -> Result<Vec<u8>, JobError> {
    PrivateKey::new_ec(seed)?.write(&KeyFormat::Pkcs8 { pem: false })
}

/// Parses a key file and returns the key as unencrypted DER, along with its type and modulus.
fn read_key(file: &[u8], passphrase: Option<&str>, is_public: bool) -> Result<JobOutput, JobError> {
    let (public, der) = if is_public {
        let public = PublicKey::read(file)?;
        let der = public.write(false)?;
        (public, der)
    } else {
        let private = PrivateKey::read(file, passphrase)?;
        let der = private.write(&KeyFormat::Pkcs8 { pem: false })?;
        (private.public(), der)
    };
    Ok(JobOutput::Read {
        kind: public.kind(),
        key: Bytes(der),
        modulus: Bytes(public.modulus()),
    })
}

/// Re-encodes a private key in `form`. For [`KeyFormat::Public`], the input can also be a public
/// key.
fn convert_key(file: &[u8], form: &KeyFormat) -> Result<Vec<u8>, JobError> {
    match (PrivateKey::read(file, None), form) {
        (Err(JobError::NotAKey), KeyFormat::Public { pem }) => PublicKey::read(file)?.write(*pem),
        (key, _) => key?.write(form),
    }
}

fn sign(key: &[u8], padding: Pkcs1v15Sign, bytes: &[u8]) -> Result<Vec<u8>, JobError> {
    PrivateKey::read(key, None)?.sign(padding, bytes)
}

/// Verifies `signature` over `bytes`. `key` is the contents of a public key file. EC keys ignore
/// `padding`. RSA keys reject every signature if `padding` is `None`.
fn verify(key: &[u8], padding: Option<Pkcs1v15Sign>, bytes: &[u8], signature: &[u8]) -> JobOutput {
    match PublicKey::read(key) {
        Ok(key) => JobOutput::Verified {
            kind: key.kind(),
            is_valid: key.verifies(padding, bytes, signature),
        },
        Err(error) => JobOutput::Failed(error),
    }
}

#[cfg(test)]
mod tests;
