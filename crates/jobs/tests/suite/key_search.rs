//! Tests the prime search behind RSA key generation, which is split into short computations (jobs).
//!
//! The tests inspect and edit the search state in its saved JSON form.

use dojo_base::{
    bytes::Bytes,
    crypto::{Job, JobOutput, RsaKeySearch},
};
use rsa::{BoxedUint, pkcs8::DecodePrivateKey, traits::PrivateKeyParts};
use serde_json::{Value, json};

/// The result of running one increment (job) of an RSA prime search.
enum Step {
    /// The search isn't finished. Holds the starting state for the next job.
    Continue(Value),
    /// The search is finished. Holds the key's primes.
    Found(Vec<BoxedUint>),
}

fn new_search(seed: u8) -> Value {
    serde_json::to_value(RsaKeySearch::new(1_024, [seed; 32])).unwrap()
}

fn run_step(search: &Value) -> Step {
    let job = Job::Search(serde_json::from_value(search.clone()).unwrap());
    match dojo_jobs::run(&job) {
        JobOutput::SearchProgress { next, .. } => {
            Step::Continue(serde_json::to_value(next).unwrap())
        }
        JobOutput::KeyFound {
            key: Bytes(key), ..
        } => {
            let key = rsa::PrivateKey::from_pkcs8_der(&key).unwrap();
            assert_eq!(key.validate(), Ok(()));
            Step::Found(
                key.primes()
                    .iter()
                    .map(|prime| prime.as_ref().clone())
                    .collect(),
            )
        }
        other => panic!("{other:?}"),
    }
}

/// Runs `search` until it finds an RSA key. Returns `(resumed jobs, the key's primes)`. A job
/// counts as resumed if it stopped partway through a sequence of prime candidates.
fn run_to_completion(mut search: Value) -> (usize, Vec<BoxedUint>) {
    let mut resumed_jobs = 0;
    loop {
        let next = match run_step(&search) {
            Step::Continue(next) => next,
            Step::Found(primes) => return (resumed_jobs, primes),
        };
        if !next["next"].is_null() {
            assert_eq!(
                next["first"], search["first"],
                "the search for the second prime shouldn't start next to the first"
            );
            resumed_jobs += 1;
        }
        search = next;
    }
}

#[test]
fn larger_prime_comes_first() {
    for seed in 1..=8 {
        let (resumed_jobs, primes) = run_to_completion(new_search(seed));
        assert!(primes[0] > primes[1], "{seed}");
        assert!(
            resumed_jobs > 0,
            "{seed}: no job resumed where the previous one stopped"
        );
    }
}

#[test]
fn search_restarts_after_the_largest_candidate() {
    let mut search = new_search(1);
    search["next"] = json!({ "hex": "ff".repeat(64) });

    let Step::Continue(next) = run_step(&search) else {
        panic!("the search shouldn't have found a key");
    };
    assert!(next["next"].is_null(), "{next}");
    assert_ne!(
        next["seed"], search["seed"],
        "the same seed would run out of candidates again"
    );
}

#[test]
fn discards_a_prime_that_is_incompatible_with_the_exponent() {
    // RSA needs the public exponent, 65,537, to be coprime with p - 1. For this prime, p - 1 is a
    // multiple of 65,537.
    let incompatible = "ddc1b0d2c78bce5b65ee04653f77675b13c4be398968b582ff8aa933a74f7dff\
                        9ca354d6b0cc1cec81081239b3473ea330b3858eb981033184026d89ef8f2f77";
    let mut search = new_search(1);
    search["first"] = json!({ "hex": incompatible });

    let (_, primes) = run_to_completion(search);
    assert!(
        primes
            .iter()
            .all(|prime| prime.to_string().to_lowercase() != incompatible)
    );
}
