//! Scales the number of cases in large tests, based on the `HSM_DOJO_TEST_EFFORT` variable:
//!
//! - `usual`, or unset: a normal run, as in CI. The slowest tests try a fixed sample of their cases.
//! - `full`: every case runs, and property tests use a different random seed each time.
//! - `quick`: only a small sample runs. `make test` uses this outside CI, and so does
//!   `make mutants`, which runs the suite once per mutant. `make test` then also leaves out each test
//!   whose name starts with `heavy_`.

#![allow(
    clippy::disallowed_methods,
    reason = "tests may read environment variables, unlike the simulator"
)]

use std::env::{self, VarError};

use proptest::{prelude::ProptestConfig, test_runner::RngSeed};

/// The factor by which a quick run reduces the number of test cases.
const QUICK_DIVISOR: u32 = 25;

/// The smallest factor between a normal run and a quick one, for tests that a normal run already samples.
const QUICK_DIVISOR_MIN: u32 = 4;

#[derive(Clone, Copy, PartialEq)]
enum Effort {
    Quick,
    Usual,
    Full,
}

fn effort() -> Effort {
    match env::var("HSM_DOJO_TEST_EFFORT").as_deref() {
        Ok("usual") | Err(VarError::NotPresent) => Effort::Usual,
        Ok("quick") => Effort::Quick,
        Ok("full") => Effort::Full,
        other => panic!("HSM_DOJO_TEST_EFFORT must be `quick`, `usual`, or `full`, not {other:?}"),
    }
}

/// Returns the number of cases to try: `all`, or a fraction of it in a quick run.
pub fn cases(all: u32) -> u32 {
    slow_cases(all, all)
}

/// Returns how many cases a slow test should try: `usual` in a normal run and `all` in a full run.
pub fn slow_cases(usual: u32, all: u32) -> u32 {
    let quick = all
        .div_ceil(QUICK_DIVISOR)
        .min(usual.div_ceil(QUICK_DIVISOR_MIN));
    select(quick, usual, all)
}

/// Configures a property test with `all` cases, or fewer in a quick run. Failures aren't saved to
/// regression files.
pub fn proptest_config(all: u32) -> ProptestConfig {
    slow_proptest_config(all, all)
}

/// Configures a slow property test, with `usual` cases in a normal run and `all` in a full run.
pub fn slow_proptest_config(usual: u32, all: u32) -> ProptestConfig {
    let rng_seed = if effort() == Effort::Full {
        RngSeed::Random
    } else {
        RngSeed::Fixed(1)
    };
    ProptestConfig {
        cases: slow_cases(usual, all),
        failure_persistence: None,
        rng_seed,
        ..ProptestConfig::default()
    }
}

/// Returns the `step_by` interval for sampling test cases: `quick` in a quick run, `usual` in a
/// normal run, and 1 (every case) in a full run.
pub fn stride(quick: usize, usual: usize) -> usize {
    select(quick, usual, 1)
}

/// Returns all of `cases`, or at most `count` evenly spaced ones in a quick run. Unlike with
/// [`stride`], a quick run doesn't get slower as cases are added.
pub fn quick_sample<T>(
    cases: impl IntoIterator<Item = T>,
    count: usize,
) -> impl Iterator<Item = T> {
    let cases: Vec<_> = cases.into_iter().collect();
    let step = stride(cases.len().div_ceil(count).max(1), 1);
    cases.into_iter().step_by(step)
}

/// Returns `quick`, `usual`, or `full`, depending on `HSM_DOJO_TEST_EFFORT`.
pub fn select<T>(quick: T, usual: T, full: T) -> T {
    match effort() {
        Effort::Quick => quick,
        Effort::Usual => usual,
        Effort::Full => full,
    }
}

/// Splits `cases` across `test_count` similar tests and returns the share for test `index`. In a
/// full run, every test gets every case.
pub fn shard<T>(
    cases: impl IntoIterator<Item = T>,
    index: usize,
    test_count: usize,
) -> impl Iterator<Item = T> {
    let step = stride(test_count, test_count);
    cases.into_iter().skip(index % step).step_by(step)
}
