//! Substring assertions that print the full text when they fail.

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
