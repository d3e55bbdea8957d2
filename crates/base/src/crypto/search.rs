//! The state of the search for an RSA key, between two of its short jobs.

use serde::{Deserialize, Serialize};

use crate::bytes::Bytes;

/// How far the search for a key has come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Search {
    /// Bits of the modulus.
    pub bits: u32,
    /// 32 bytes of chance.
    pub seed: Bytes,
    /// The first prime, once it is found.
    pub first: Option<Bytes>,
    /// The candidate that is tested next; none before the search for a prime begins.
    pub next: Option<Bytes>,
    /// The public exponent, where that is not 65,537.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exponent: Option<u32>,
}

impl Search {
    /// The bits that a key may have. OpenSSL makes smaller ones, which nobody takes, and larger ones, in minutes.
    pub const BITS: [u32; 2] = [1_024, 4_096];

    /// Returns true for a size of the modulus, in bits, that can be searched.
    pub fn is_offered(bits: u32) -> bool {
        bits.is_multiple_of(2) && (Self::BITS[0]..=Self::BITS[1]).contains(&bits)
    }

    /// Begins the search for a key whose modulus has this many bits. The size must be one that is offered.
    pub fn new(bits: u32, seed: [u8; 32]) -> Self {
        Self {
            bits,
            seed: Bytes(seed.to_vec()),
            first: None,
            next: None,
            exponent: None,
        }
    }

    /// Returns true once the first prime is found.
    pub fn has_first(&self) -> bool {
        self.first.is_some()
    }
}
