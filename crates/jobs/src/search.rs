//! Generates RSA keys in short steps. Each step is a separate job that tests a few candidate
//! primes.

use std::num::NonZeroU32;

use crypto_primes::{
    Flavor,
    hazmat::{SetBits, SmallFactorsSieve, random_odd_integer},
    is_prime,
};
use dojo_base::{
    bytes::Bytes,
    crypto::{JobOutput, RsaKeySearch},
};
use rand_chacha::{ChaCha20Rng, rand_core::SeedableRng};
use rsa::{BoxedUint, pkcs8::EncodePrivateKey};

/// How many candidate primes each job tests. A 1,024-bit candidate takes about a millisecond.
const CANDIDATES_PER_JOB: u32 = 8;

/// OpenSSL's default public exponent.
const DEFAULT_EXPONENT: u32 = 65_537;

/// Tests the next batch of candidate primes. Returns the finished key, or the search state for the
/// next job to resume from.
pub(super) fn run(search: &RsaKeySearch) -> JobOutput {
    let [min_bits, max_bits] = RsaKeySearch::BITS_RANGE;
    let modulus_bits = search.bits.clamp(min_bits, max_bits);
    let prime_bits = NonZeroU32::new(modulus_bits / 2).unwrap_or(NonZeroU32::MIN);
    let start = match &search.next_candidate {
        Some(next) => to_uint(next, prime_bits),
        None => random_start(search, prime_bits),
    };

    let mut next = start.clone();
    let Ok(sieve) = SmallFactorsSieve::new(start, prime_bits, false) else {
        return reseed(search, 0);
    };
    let mut tested = 0;
    for candidate in sieve.take(CANDIDATES_PER_JOB as usize) {
        tested += 1;
        if is_prime(Flavor::Any, &candidate) {
            return accept_prime(search, candidate, prime_bits, tested);
        }
        next = candidate.wrapping_add(BoxedUint::from(2u8));
    }
    if tested < CANDIDATES_PER_JOB {
        // The sieve ran out of `prime_bits`-bit candidates without finding a prime.
        return reseed(search, tested);
    }

    JobOutput::SearchProgress {
        tested,
        next: RsaKeySearch {
            next_candidate: Some(Bytes(next.to_be_bytes().into_vec())),
            ..search.clone()
        },
    }
}

/// Derives the first candidate for the current prime from the search's seed.
fn random_start(search: &RsaKeySearch, bits: NonZeroU32) -> BoxedUint {
    let mut seed = [0; 32];
    for (target, byte) in seed.iter_mut().zip(&search.seed.0) {
        *target = *byte;
    }
    let mut rng = ChaCha20Rng::from_seed(seed);
    // Both primes are derived from the same seed. Use a separate ChaCha stream for each so that
    // they differ.
    rng.set_stream(u64::from(search.first_prime.is_some()));

    // Setting the top two bits of each prime guarantees a full-length modulus.
    random_odd_integer::<BoxedUint, _>(&mut rng, bits, SetBits::TwoMsb)
        .map_or_else(|_| BoxedUint::from(3u8), |odd| odd.get())
}

/// Restarts the search for the current prime with a different seed. `tested` is the number of
/// candidates this job has tried, for progress reporting.
fn reseed(search: &RsaKeySearch, tested: u32) -> JobOutput {
    let seed = search.seed.0.iter().map(|byte| byte.wrapping_add(1));
    JobOutput::SearchProgress {
        tested,
        next: RsaKeySearch {
            seed: Bytes(seed.collect()),
            next_candidate: None,
            ..search.clone()
        },
    }
}

/// Handles a newly found prime. The first prime is saved in the search state, and the second one
/// completes the key.
fn accept_prime(
    search: &RsaKeySearch,
    prime: BoxedUint,
    bits: NonZeroU32,
    tested: u32,
) -> JobOutput {
    let Some(first) = &search.first_prime else {
        return JobOutput::SearchProgress {
            tested,
            next: RsaKeySearch {
                first_prime: Some(Bytes(prime.to_be_bytes().into_vec())),
                next_candidate: None,
                ..search.clone()
            },
        };
    };

    // OpenSSL writes the larger prime first.
    let mut primes = [to_uint(first, bits), prime];
    primes.sort_by(|a, b| b.cmp(a));
    let [p, q] = primes;
    let exponent = BoxedUint::from(search.exponent.unwrap_or(DEFAULT_EXPONENT));
    let key = rsa::PrivateKey::from_p_q(p, q, exponent);
    let Some(der) = key.ok().and_then(|key| key.to_pkcs8_der().ok()) else {
        // The public exponent isn't coprime to both p - 1 and q - 1, so discard both primes.
        let restarted = RsaKeySearch {
            first_prime: None,
            ..search.clone()
        };
        return reseed(&restarted, tested);
    };

    JobOutput::KeyFound {
        tested,
        key: Bytes(der.as_bytes().to_vec()),
    }
}

fn to_uint(bytes: &Bytes, bits: NonZeroU32) -> BoxedUint {
    BoxedUint::from_be_slice_truncated(&bytes.0, bits.get())
}
