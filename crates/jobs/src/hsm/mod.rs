//! What an HSM computes with its keys. `None` means that a key or its data does not fit the task.

/// Evaluates an expression with a type name for a hash function.
macro_rules! with_hash {
    ($hash:expr, $name:ident => $body:expr) => {
        with_hash!($hash, $name => $body; Sha1 sha1::Sha1, Sha224 rsa::sha2::Sha224, Sha256 rsa::sha2::Sha256,
            Sha384 rsa::sha2::Sha384, Sha512 rsa::sha2::Sha512)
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

/// Evaluates an expression with a name for the crate of a curve of ECDSA. Ed25519 gives `None`.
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

/// Evaluates an expression with a type name for a set of parameters of ML-DSA. Another number gives `None`.
macro_rules! with_parameters {
    ($number:expr, $name:ident => $body:expr) => {
        with_parameters!($number, $name => $body; 44 MlDsa44, 65 MlDsa65, 87 MlDsa87)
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

/// Evaluates an expression with a type name for the AES of a key. Another length gives `None`.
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

mod files;
mod material;
mod signatures;
mod wrapping;

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Answer, Task},
};
use rand_chacha::{ChaCha20Rng, rand_core::SeedableRng};
use rsa::sha2::{Digest, Sha256};

/// Runs a task.
pub(super) fn run(task: &Task) -> Answer {
    let made = |bytes| Answer::Made(Bytes(bytes));
    let answer = match task {
        Task::Generate(algorithm, length, seed) => {
            material::generate(*algorithm, *length, &mut chance(seed)).map(Answer::Key)
        }
        Task::Read(reading, bytes) => material::read(*reading, &bytes.0).map(Answer::Key),
        Task::Write(key, form) => files::write(key, *form).map(made),
        Task::Sign(key, message, seed) => {
            signatures::sign(key, message, &mut chance(seed)).map(made)
        }
        Task::Verify(key, message, signature) => {
            signatures::verify(key, message, &signature.0).map(Answer::Verified)
        }
        Task::Wrap(key, how, payload, seed) => {
            wrapping::wrap(key, how, &payload.0, &mut chance(seed)).map(made)
        }
        Task::Unwrap(key, how, wrapped, reading) => wrapping::unwrap(key, how, &wrapped.0)
            .and_then(|bytes| material::read(*reading, &bytes))
            .map(Answer::Key),
    };
    answer.unwrap_or(Answer::Refused)
}

fn chance(seed: &Bytes) -> ChaCha20Rng {
    ChaCha20Rng::from_seed(Sha256::digest(&seed.0).into())
}
