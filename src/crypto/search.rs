//! The search for the two primes of an RSA key, in parts of a few candidates.

use crypto_primes::{
    Flavor,
    hazmat::{SetBits, SmallFactorsSieve, random_odd_integer},
    is_prime,
};
use rand_chacha::{ChaCha20Rng, rand_core::SeedableRng};
use rsa::{BoxedUint, pkcs8::EncodePrivateKey};
use serde::{Deserialize, Serialize};
use std::num::NonZeroU32;

use crate::bytes::Bytes;

/// Candidates that one job tests. A test of 1,024 bits takes about a millisecond.
const CANDIDATES: u32 = 8;

/// The public exponent that OpenSSL uses.
const EXPONENT: u32 = 65_537;

/// The bits that a key may have. OpenSSL makes smaller ones, which nobody takes, and larger ones, in minutes.
const BITS: [u32; 2] = [1_024, 4_096];

/// How far the search for a key has come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Search {
    /// Bits of the modulus.
    bits: u32,
    /// 32 bytes of chance.
    seed: Bytes,
    /// The first prime, once it is found.
    first: Option<Bytes>,
    /// The candidate that is tested next; none before the search for a prime begins.
    next: Option<Bytes>,
}

/// What one part of a search has given.
pub(super) enum Part {
    /// The search goes on.
    Searched { tested: u32, next: Search },
    /// It has found the key, in DER as PKCS#8 has it.
    Found { tested: u32, key: Bytes },
}

impl Search {
    /// Returns true for a size of the modulus, in bits, that can be searched.
    pub fn is_offered(bits: u32) -> bool {
        bits.is_multiple_of(2) && (BITS[0]..=BITS[1]).contains(&bits)
    }

    /// Begins the search for a key whose modulus has this many bits. The size must be one that is offered.
    pub fn new(bits: u32, seed: [u8; 32]) -> Self {
        Self { bits, seed: Bytes(seed.to_vec()), first: None, next: None }
    }

    /// Returns the bits of the modulus.
    pub fn bits(&self) -> u32 {
        self.bits
    }

    /// Returns true once the first prime is found.
    pub fn has_first(&self) -> bool {
        self.first.is_some()
    }

    /// Tests the next candidates.
    pub(super) fn run(&self) -> Part {
        let bits = NonZeroU32::new(self.bits.clamp(BITS[0], BITS[1]) / 2).unwrap_or(NonZeroU32::MIN);
        let start = match &self.next {
            Some(next) => number(next, bits),
            None => self.random(bits),
        };
        let mut next = start.clone();
        let Ok(sieve) = SmallFactorsSieve::new(start, bits, false) else { return self.again(0) };
        let mut tested = 0;
        for candidate in sieve.take(CANDIDATES as usize) {
            tested += 1;
            if is_prime(Flavor::Any, &candidate) {
                return self.found(candidate, bits, tested);
            }
            next = candidate.wrapping_add(BoxedUint::from(2u8));
        }
        // The numbers of this size have ended.
        if tested < CANDIDATES {
            return self.again(tested);
        }
        let next = Some(Bytes(next.to_be_bytes().into_vec()));
        Part::Searched { tested, next: Self { next, ..self.clone() } }
    }

    /// Returns where the search for the present prime begins.
    fn random(&self, bits: NonZeroU32) -> BoxedUint {
        let mut seed = [0; 32];
        seed.iter_mut().zip(&self.seed.0).for_each(|(to, from)| *to = *from);
        let mut chance = ChaCha20Rng::from_seed(seed);
        chance.set_stream(u64::from(self.first.is_some()));
        // Both primes have their two highest bits, so the modulus has all of its bits.
        random_odd_integer::<BoxedUint, _>(&mut chance, bits, SetBits::TwoMsb)
            .map_or_else(|_| BoxedUint::from(3u8), |odd| odd.get())
    }

    /// Begins the search for the present prime again, with other numbers.
    fn again(&self, tested: u32) -> Part {
        let seed = Bytes(self.seed.0.iter().map(|byte| byte.wrapping_add(1)).collect());
        Part::Searched { tested, next: Self { seed, next: None, ..self.clone() } }
    }

    fn found(&self, prime: BoxedUint, bits: NonZeroU32, tested: u32) -> Part {
        let bytes = Bytes(prime.to_be_bytes().into_vec());
        let Some(first) = &self.first else {
            return Part::Searched { tested, next: Self { first: Some(bytes), next: None, ..self.clone() } };
        };
        let mut primes = [number(first, bits), prime];
        // OpenSSL writes the larger one first.
        primes.sort_by(|one, other| other.cmp(one));
        let [p, q] = primes;
        let key = rsa::PrivateKey::from_p_q(p, q, BoxedUint::from(EXPONENT));
        match key.ok().and_then(|key| key.to_pkcs8_der().ok()) {
            Some(key) => Part::Found { tested, key: Bytes(key.as_bytes().to_vec()) },
            // The public exponent has no inverse for one of the primes, so the search begins with the first one.
            None => Self { first: None, ..self.clone() }.again(tested),
        }
    }
}

fn number(bytes: &Bytes, bits: NonZeroU32) -> BoxedUint {
    BoxedUint::from_be_slice_truncated(&bytes.0, bits.get())
}
