//! The cryptographic operations that an HSM performs: generating, importing, exporting,
//! wrapping, and deriving keys, and signing and encrypting data.
//!
//! Functions in this module return `None` when a key or its input isn't valid for the operation.
//! The cryptography crates select algorithms by type, so the `with_*` macros here turn a run-time
//! value into a type.

/// Evaluates `$body` with `$name` as an alias for the hash function that `$hash` selects.
macro_rules! with_hash {
    ($hash:expr, $name:ident => $body:expr) => {
        with_hash!(
            $hash, $name => $body;
            Sha1 sha1::Sha1,
            Sha224 rsa::sha2::Sha224,
            Sha256 rsa::sha2::Sha256,
            Sha384 rsa::sha2::Sha384,
            Sha512 rsa::sha2::Sha512
        )
    };
    ($hash:expr, $name:ident => $body:expr; $($variant:ident $function:ty),*) => {
        match $hash {
            $(dojo_base::crypto::keys::Hash::$variant => {
                type $name = $function;
                $body
            })*
        }
    };
}

/// Evaluates `$body` with `$name` as an alias for the ECDSA crate that implements `$curve`.
/// Evaluates to `None` for Ed25519.
macro_rules! with_curve {
    ($curve:expr, $name:ident => $body:expr) => {
        with_curve!($curve, $name => $body; P224 p224, P256 p256, P384 p384, P521 p521, K256 k256)
    };
    ($curve:expr, $name:ident => $body:expr; $($variant:ident $module:ident),*) => {
        match $curve {
            $(dojo_base::crypto::keys::Curve::$variant => {
                use $module as $name;
                $body
            })*
            dojo_base::crypto::keys::Curve::Ed25519 => None,
        }
    };
}

/// Evaluates `$body` with `$name` as an alias for the ML-DSA parameter set that `$number` selects.
/// Evaluates to `None` unless `$number` is 44, 65, or 87.
macro_rules! with_ml_dsa {
    ($number:expr, $name:ident => $body:expr) => {
        with_ml_dsa!($number, $name => $body; 44 MlDsa44, 65 MlDsa65, 87 MlDsa87)
    };
    ($number:expr, $name:ident => $body:expr; $($value:literal $set:ident),*) => {
        match $number {
            $($value => {
                type $name = ml_dsa::$set;
                $body
            })*
            _ => None,
        }
    };
}

/// Evaluates `$body` with `$name` as an alias for the AES cipher that matches the length of `$key`.
/// The result is `None` if the length is invalid.
macro_rules! with_aes {
    ($key:expr, $name:ident => $body:expr) => {
        with_aes!($key, $name => $body; 16 Aes128, 24 Aes192, 32 Aes256)
    };
    ($key:expr, $name:ident => $body:expr; $($length:literal $cipher:ident),*) => {
        match $key.len() {
            $($length => {
                type $name = aes::$cipher;
                $body
            })*
            _ => None,
        }
    };
}

mod ciphers;
mod derivation;
#[cfg(all(target_arch = "x86_64", target_os = "linux"))]
mod fast_p256;
#[cfg(feature = "fast-signing")]
mod fast_rsa;
mod files;
mod macs;
mod material;
mod signatures;
mod wrapping;

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{ImportFormat, Task, TaskOutput},
};
use rand_chacha::{ChaCha20Rng, rand_core::SeedableRng};
use rsa::sha2::{Digest, Sha256};

pub(super) fn run(task: &Task) -> TaskOutput {
    let bytes_output = |bytes| TaskOutput::Data(Bytes(bytes));
    let output = match task {
        Task::Generate(algorithm, length, seed) => {
            material::generate(*algorithm, *length, &mut seeded_rng(seed)).map(TaskOutput::Key)
        }
        Task::Read(reading, bytes) => material::read(*reading, &bytes.0).map(TaskOutput::Key),
        Task::Write(key, form) => files::write(key, *form).map(bytes_output),
        Task::Sign(key, message, seed) => {
            signatures::sign(key, message, &mut seeded_rng(seed)).map(bytes_output)
        }
        Task::Verify(key, message, signature) => {
            signatures::verify(key, message, &signature.0).map(TaskOutput::Verified)
        }
        Task::Wrap(key, mechanism, payload, seed) => {
            wrapping::wrap(key, mechanism, &payload.0, &mut seeded_rng(seed)).map(bytes_output)
        }
        Task::Unwrap(key, mechanism, wrapped, reading) => {
            wrapping::unwrap(key, mechanism, &wrapped.0)
                .and_then(|bytes| material::read(*reading, &bytes))
                .map(TaskOutput::Key)
        }
        Task::Import(components) => material::import(components).map(TaskOutput::Key),
        Task::Encrypt(key, cipher, plaintext, seed) => {
            ciphers::encrypt(key, cipher, &plaintext.0, &mut seeded_rng(seed)).map(bytes_output)
        }
        Task::Decrypt(key, cipher, ciphertext) => {
            ciphers::decrypt(key, cipher, &ciphertext.0).map(bytes_output)
        }
        Task::Derive(key, derivation, algorithm, length) => {
            derivation::derive(key, derivation, *length)
                .and_then(|bytes| material::read(ImportFormat::Secret(*algorithm), &bytes))
                .map(TaskOutput::Key)
        }
    };
    output.unwrap_or(TaskOutput::Failed)
}

fn seeded_rng(seed: &Bytes) -> ChaCha20Rng {
    ChaCha20Rng::from_seed(Sha256::digest(&seed.0).into())
}
