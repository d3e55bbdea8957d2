//! The search for the two primes of an RSA key, in parts of a few candidates.

use std::num::NonZeroU32;

use crypto_primes::{
    Flavor,
    hazmat::{SetBits, SmallFactorsSieve, random_odd_integer},
    is_prime,
};
use dojo_base::{
    bytes::Bytes,
    crypto::{JobOutput, Search},
};
use rand_chacha::{ChaCha20Rng, rand_core::SeedableRng};
use rsa::{BoxedUint, pkcs8::EncodePrivateKey};

/// Candidates that one job tests. A test of 1,024 bits takes about a millisecond.
const CANDIDATES: u32 = 8;

/// The public exponent that OpenSSL uses.
const EXPONENT: u32 = 65_537;

/// Tests the next candidates.
pub(super) fn run(search: &Search) -> JobOutput {
    let bits = NonZeroU32::new(search.bits.clamp(Search::BITS[0], Search::BITS[1]) / 2)
        .unwrap_or(NonZeroU32::MIN);
    let start = match &search.next {
        Some(next) => number(next, bits),
        None => random(search, bits),
    };
    let mut next = start.clone();
    let Ok(sieve) = SmallFactorsSieve::new(start, bits, false) else {
        return again(search, 0);
    };
    let mut tested = 0;
    for candidate in sieve.take(CANDIDATES as usize) {
        tested += 1;
        if is_prime(Flavor::Any, &candidate) {
            return found(search, candidate, bits, tested);
        }
        next = candidate.wrapping_add(BoxedUint::from(2u8));
    }
    // The numbers of this size have ended.
    if tested < CANDIDATES {
        return again(search, tested);
    }
    let next = Some(Bytes(next.to_be_bytes().into_vec()));
    JobOutput::Searched {
        tested,
        next: Search {
            next,
            ..search.clone()
        },
    }
}

/// Returns where the search for the present prime begins.
fn random(search: &Search, bits: NonZeroU32) -> BoxedUint {
    let mut seed = [0; 32];
    seed.iter_mut()
        .zip(&search.seed.0)
        .for_each(|(to, from)| *to = *from);
    let mut chance = ChaCha20Rng::from_seed(seed);
    chance.set_stream(u64::from(search.first.is_some()));
    // Both primes have their two highest bits, so the modulus has all of its bits.
    random_odd_integer::<BoxedUint, _>(&mut chance, bits, SetBits::TwoMsb)
        .map_or_else(|_| BoxedUint::from(3u8), |odd| odd.get())
}

/// Begins the search for the present prime again, with other numbers.
fn again(search: &Search, tested: u32) -> JobOutput {
    let seed = Bytes(
        search
            .seed
            .0
            .iter()
            .map(|byte| byte.wrapping_add(1))
            .collect(),
    );
    JobOutput::Searched {
        tested,
        next: Search {
            seed,
            next: None,
            ..search.clone()
        },
    }
}

fn found(search: &Search, prime: BoxedUint, bits: NonZeroU32, tested: u32) -> JobOutput {
    let bytes = Bytes(prime.to_be_bytes().into_vec());
    let Some(first) = &search.first else {
        return JobOutput::Searched {
            tested,
            next: Search {
                first: Some(bytes),
                next: None,
                ..search.clone()
            },
        };
    };
    let mut primes = [number(first, bits), prime];
    // OpenSSL writes the larger one first.
    primes.sort_by(|one, other| other.cmp(one));
    let [p, q] = primes;
    let key = rsa::PrivateKey::from_p_q(p, q, BoxedUint::from(search.exponent.unwrap_or(EXPONENT)));
    match key.ok().and_then(|key| key.to_pkcs8_der().ok()) {
        Some(key) => JobOutput::Found {
            tested,
            key: Bytes(key.as_bytes().to_vec()),
        },
        // The public exponent has no inverse for one of the primes, so the search begins with the first one.
        None => again(
            &Search {
                first: None,
                ..search.clone()
            },
            tested,
        ),
    }
}

fn number(bytes: &Bytes, bits: NonZeroU32) -> BoxedUint {
    BoxedUint::from_be_slice_truncated(&bytes.0, bits.get())
}
