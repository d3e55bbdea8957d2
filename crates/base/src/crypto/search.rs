//! The state of RSA key generation, which runs as a series of short jobs.

use serde::{Deserialize, Serialize};

use crate::bytes::Bytes;

/// An in-progress search for the two primes of an RSA key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RsaKeySearch {
    /// The size of the modulus, in bits.
    pub bits: u32,
    /// The 32 random bytes that determine which key is generated.
    pub seed: Bytes,
    /// The first of the key's two prime factors, or `None` if it hasn't been found yet.
    #[serde(rename = "first")]
    pub first_prime: Option<Bytes>,
    /// The next number to test for primality, or `None` if the search for the current prime hasn't
    /// started.
    #[serde(rename = "next")]
    pub next_candidate: Option<Bytes>,
    /// The public exponent, or `None` for the default of 65,537.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exponent: Option<u32>,
}

impl RsaKeySearch {
    /// The smallest and largest supported modulus sizes, in bits. OpenSSL allows a wider range, but
    /// smaller keys are too weak to be accepted in practice, and larger ones take minutes to
    /// generate.
    pub const BITS_RANGE: [u32; 2] = [1_024, 4_096];

    /// Returns `true` if `bits` is an even number in the supported range, [`Self::BITS_RANGE`].
    pub fn is_supported_size(bits: u32) -> bool {
        let [min, max] = Self::BITS_RANGE;
        bits.is_multiple_of(2) && (min..=max).contains(&bits)
    }

    /// Starts a search for a key with a modulus of `bits` bits, which must be a
    /// [supported size](Self::is_supported_size).
    pub fn new(bits: u32, seed: [u8; 32]) -> Self {
        Self {
            bits,
            seed: Bytes(seed.to_vec()),
            first_prime: None,
            next_candidate: None,
            exponent: None,
        }
    }

    /// Returns `true` if the search has moved on to the second prime.
    pub fn has_first_prime(&self) -> bool {
        self.first_prime.is_some()
    }
}
