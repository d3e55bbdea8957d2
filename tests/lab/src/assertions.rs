//! Substring assertions that print the full text when they fail, and the review's findings.

use dojo_lesson::ReviewCheck;
use dojo_world::{
    World,
    review::{self, Finding},
};

#[track_caller]
pub fn assert_contains(text: &str, expected: &str) {
    assert!(text.contains(expected), "expected {expected:?} in:\n{text}");
}

#[track_caller]
pub fn assert_not_contains(text: &str, unexpected: &str) {
    assert!(
        !text.contains(unexpected),
        "didn't expect {unexpected:?} in:\n{text}"
    );
}

#[track_caller]
pub fn assert_occurrences(text: &str, pattern: &str, count: usize) {
    assert_eq!(
        text.matches(pattern).count(),
        count,
        "occurrences of {pattern:?} in:\n{text}"
    );
}

/// Runs one readiness check on the current cluster.
pub fn review_check(check: ReviewCheck, world: &World) -> Finding {
    review::run(check, world, world.cluster.current())
}
