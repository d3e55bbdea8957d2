//! How many cases the suite tries, in tests that have many. `HSM_DOJO_TEST_EFFORT` selects it:
//!
//! - not set: the usual run. The longest tests try a share of their cases, which is the same in each run.
//! - `full`: all cases, and random ones that differ from run to run.
//! - `quick`: a small share of each such test. `make mutants` sets it, because it runs the suite once for each mutant.

use std::env::{self, VarError};

use proptest::{prelude::ProptestConfig, test_runner::RngSeed};

/// A quick run tries one in this many cases.
const QUICK_SHARE: u32 = 25;

#[derive(Clone, Copy, PartialEq)]
enum Effort {
    Quick,
    Usual,
    Full,
}

fn effort() -> Effort {
    match env::var("HSM_DOJO_TEST_EFFORT").as_deref() {
        Err(VarError::NotPresent) => Effort::Usual,
        Ok("quick") => Effort::Quick,
        Ok("full") => Effort::Full,
        other => panic!("HSM_DOJO_TEST_EFFORT is {other:?}, and neither `quick` nor `full`"),
    }
}

/// The number of cases to try.
pub fn cases(all: u32) -> u32 {
    long_cases(all, all)
}

/// The same for a long test: a usual run tries only the first `usual` cases.
pub fn long_cases(usual: u32, all: u32) -> u32 {
    select(all.div_ceil(QUICK_SHARE), usual, all)
}

/// Settings of a property test with this many cases, which writes no files beside the source.
pub fn property(all: u32) -> ProptestConfig {
    long_property(all, all)
}

/// The same for a long test: a usual run tries only `usual` cases.
pub fn long_property(usual: u32, all: u32) -> ProptestConfig {
    let rng_seed = if effort() == Effort::Full {
        RngSeed::Random
    } else {
        RngSeed::Fixed(1)
    };
    ProptestConfig {
        cases: long_cases(usual, all),
        failure_persistence: None,
        rng_seed,
        ..ProptestConfig::default()
    }
}

/// The step between cases for `step_by`: `quick` in a quick run, `usual` in a usual one, and 1 for all cases.
pub fn stride(quick: usize, usual: usize) -> usize {
    select(quick, usual, 1)
}

/// The number for this run: a quick, a usual or a full one.
pub fn select<T>(quick: T, usual: T, full: T) -> T {
    match effort() {
        Effort::Quick => quick,
        Effort::Usual => usual,
        Effort::Full => full,
    }
}

/// The cases of one of several tests that have the same ones: a usual run divides them among `parts` tests.
#[allow(
    dead_code,
    reason = "only the journeys, which have this file too, divide cases"
)]
pub fn share<T>(
    cases: impl IntoIterator<Item = T>,
    part: usize,
    parts: usize,
) -> impl Iterator<Item = T> {
    let step = stride(parts, parts);
    cases.into_iter().skip(part % step).step_by(step)
}
