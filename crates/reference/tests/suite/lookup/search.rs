//! Tests searching with everyday words, links, and text that has nothing to do with CloudHSM.

use dojo_reference::{Article, QUERY_BYTES_MAX, articles, errors, search};

use crate::support::effort;

pub(super) fn top_three(query: &str) -> Vec<String> {
    search(query, &|_| true)
        .into_iter()
        .take(3)
        .map(Article::path)
        .collect()
}

/// Asserts that each `(query, path)` pair has its entry in the top three.
pub(super) fn assert_found<'a>(cases: impl IntoIterator<Item = (&'a str, &'a str)>) {
    let missed: Vec<_> = cases
        .into_iter()
        .filter(|(query, path)| !top_three(query).iter().any(|it| it == path))
        .map(|(query, path)| format!("{query}: {path} isn't in {:?}", top_three(query)))
        .collect();
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[test]
fn everyday_words_find_their_entry() {
    assert_found([
        ("change password", "command/cmu-changepswd"),
        ("change password", "command/cli-user-change-password"),
        ("change passw", "command/cli-user-change-password"),
        ("forgot password", "command/cli-user-change-password"),
        ("list users", "command/cmu-listusers"),
        ("activate", "command/cli-cluster-activate"),
        ("log in", "command/cmu-loginhsm"),
        ("add hsm", "command/aws-cloudhsmv2-create-hsm"),
        ("unlock", "command/cli-user-change-password"),
        ("How do I start CMU?", "command/cloudhsm-mgmt-util"),
        ("--config", "command/cloudhsm-cli"),
        ("--client-key-hsm-tls-file", "command/configure-cli"),
        ("add-cluster", "command/configure-cli-add-cluster"),
        ("What does changePswd take?", "command/cmu-changepswd"),
        ("CloudHSM CLI's listUsers", "command/cli-user-list"),
        ("What's a PRECO?", "term/precrypto-officer"),
        ("crypto officer", "term/crypto-officer"),
        ("PKCS #11", "term/pkcs-11"),
        ("mutual TLS", "term/mutual-tls"),
        ("backup", "term/backup"),
        ("save money", "lesson/pause-cluster"),
        ("activation runbook windows", "runbook/activate-windows"),
        ("Use this in CI", "manual/ci"),
        ("Which output is inferred?", "manual/inferred-output"),
    ]);
}

#[test]
fn every_entry_has_a_link_of_its_own() {
    for article in effort::quick_sample(articles(), 40) {
        let link = format!("#/reference/{}", article.path());
        assert!(std::ptr::eq(search(&link, &|_| true)[0], article), "{link}");
    }
    for error in effort::quick_sample(errors(), 20) {
        assert_eq!(top_three(&error.id)[0], format!("error/{}", error.id));
    }
}

#[test]
fn unrelated_errors_match_nothing() {
    let matched: Vec<_> = include_str!("../../../../../tests/searches/unrelated.txt")
        .lines()
        .chain(["", " \n", "the", "'_’", "éÉ_İ\u{202e}\0 密码"])
        .filter(|query| !search(query, &|_| true).is_empty())
        .map(|query| format!("{query}: {:?}", top_three(query)))
        .collect();
    assert!(matched.is_empty(), "{}", matched.join("\n"));
}

#[test]
fn an_error_is_found_at_the_end_of_the_longest_log() {
    let mut log = String::new();
    while log.len() < QUERY_BYTES_MAX - 200 {
        log += &format!(
            "2026-03-01T10:15:02Z INFO handled request {:x}\n",
            log.len()
        );
    }
    log += "loginHSM failed: HSM Error: This user doesn't exist";
    assert_eq!(top_three(&log)[0], "error/user-missing");
    assert!(search(&log.repeat(2), &|_| true).is_empty());
}
