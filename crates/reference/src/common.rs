//! What to suggest before someone has searched for anything.

use super::Article;

const QUESTIONS: [&str; 8] = [
    "answer/roles",
    "answer/default-password",
    "answer/lost-password",
    "answer/how-many-hsms",
    "answer/cost",
    "answer/lost-ca-key",
    "answer/backups",
    "manual/saved-work",
];

const ERRORS: [&str; 6] = [
    "error/cannot-connect",
    "error/login-failure",
    "error/key-unavailable",
    "error/e2e-failed",
    "error/ckr-pin-incorrect",
    "error/hsm-throttled",
];

/// Returns the entries that answer what newcomers usually ask first.
pub fn common_questions() -> Vec<&'static Article> {
    QUESTIONS.into_iter().filter_map(Article::find).collect()
}

/// Returns the errors that newcomers are most likely to see.
pub fn common_errors() -> Vec<&'static Article> {
    ERRORS.into_iter().filter_map(Article::find).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_suggestion_exists() {
        assert_eq!(common_questions().len(), QUESTIONS.len());
        assert_eq!(common_errors().len(), ERRORS.len());
    }
}
