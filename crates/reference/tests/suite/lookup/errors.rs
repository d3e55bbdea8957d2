//! Tests searching the error catalog. `messages.tsv` has real tools' output from public reports.

use dojo_reference::{Match, errors, find_matches, search};
use dojo_test_lab::assert_contains;
use regex_lite::Regex;

use super::search::assert_found;

fn messages() -> impl Iterator<Item = (&'static str, &'static str)> {
    include_str!("../../../../../tests/searches/messages.tsv")
        .lines()
        .map(|line| line.split_once('\t').unwrap())
}

#[test]
fn reported_messages_find_their_entry() {
    assert_found(messages());
}

#[test]
fn timestamps_and_stack_traces_do_not_hide_a_message() {
    let log = |message| {
        format!(
            "2026-03-01T10:15:02.118Z ERROR [4711] ThreadId(1) billing-7f9c: {message}\n\
             \tat com.example.billing.Invoices.process(Invoices.java:88)\n\
             \tat java.base/java.lang.Thread.run(Thread.java:840)"
        )
    };
    // On their own, these words could come from any program.
    let specific = messages().filter(|(message, _)| *message != "Failed to initialize");
    let logs: Vec<_> = specific
        .map(|(message, path)| (log(message), path))
        .collect();
    assert_found(logs.iter().map(|(log, path)| (&**log, *path)));
}

#[test]
fn fragments_and_everyday_words_find_an_error() {
    assert_found([
        ("forgot password", "error/login-failure"),
        ("Forgot the admin password", "error/login-failure"),
        ("pkcs11.exceptions.PinIncorrect", "error/ckr-pin-incorrect"),
        (
            r#"{ "error_code": 1, "data": "Incorrect authentication credentials" }"#,
            "error/login-failure",
        ),
        (
            "$ docker run app\nKeyStore should return only one key for the provided alias",
            "error/jce-duplicate-alias",
        ),
        (
            "Server 0(10.0.1.12) is in unencrypted mode now...\nrunning in limited commands mode",
            "error/e2e-failed",
        ),
        ("unlock", "error/login-failure"),
        ("deleted a key by mistake", "error/key-deleted"),
        ("KMSInvalidStateException", "error/kms-cannot-communicate"),
        ("CloudHsmAccessDeniedException", "error/iam-access-denied"),
        (
            "2026-09-01T10:15:02.118Z ERROR [4711] ThreadId(1) [cloudhsm_provider::hsm1::session] \
             Object handle 12 not found",
            "error/openssl-provider-unsupported",
        ),
        ("RET_USER_LOGIN_FAILURE", "error/login-failure"),
        ("This user doesn’t exist", "error/user-missing"),
        (
            "Connection to one of servers failed, exiting...",
            "error/cannot-connect",
        ),
        (
            "Key does not meet the availability requirements",
            "error/key-unavailable",
        ),
        (
            "Key does not meet the availability requirements",
            "lesson/repair-key-unavailable",
        ),
    ]);
}

#[test]
fn every_wording_finds_its_entry() {
    let placeholder = Regex::new(r"\{[\w -]+\}").unwrap();
    let mut missed = Vec::new();
    for error in errors() {
        for wording in &error.wordings {
            let text = wording
                .text
                .replace("the {operation} op", "the CreateHsm op");
            let text = placeholder.replace_all(&text, "x7f3a");
            // A few words and a file name could come from any program.
            let is_generic = text.split(' ').count() <= 4 && text.ends_with("x7f3a");
            if !is_generic
                && !search(&text, &|_| true)
                    .iter()
                    .take(5)
                    .any(|it| it.id == error.id)
            {
                missed.push(format!("{}: {text}", error.id));
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn a_quoted_jce_exception_finds_its_entry_first() {
    let placeholder = Regex::new(r"\{[\w -]+\}").unwrap();
    let mut missed = Vec::new();
    for error in errors() {
        let from_jce = error.wordings.iter().filter(|it| it.tool == "JCE");
        for wording in from_jce.filter(|it| it.text.contains("Exception")) {
            let message = placeholder.replace_all(&wording.text, "x7f3a");
            let trace = format!(
                "Exception in thread \"main\" {message}\n\tat com.example.App.main(App.java:12)"
            );
            for text in [&*message, &trace] {
                let best = search(text, &|_| true).first().map(|it| it.path());
                if best != Some(format!("error/{}", error.id)) {
                    missed.push(format!("{text}: {best:?}"));
                }
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn only_the_line_that_names_the_cause_makes_a_match_certain() {
    let generic = "Could not read private key from customerCA.key";
    for line in [
        generic,
        "Enter PEM pass phrase:",
        "gpg: Signature verification failed",
    ] {
        assert!(find_matches(line).iter().all(Match::is_similar), "{line}");
    }
    assert_found([
        (generic, "error/wrong-passphrase"),
        (generic, "error/openssl-reference-key"),
    ]);

    for cause in [
        "40B7FE03EB7F0000:error:1C800064:Provider routines:ossl_cipher_unpadblock:bad decrypt:",
        "1397:error:06065064:digital envelope routines:EVP_DecryptFinal_ex:bad decrypt:evp_enc.c:529:",
    ] {
        let best = find_matches(&format!("{generic}\n{cause}"))[0];
        assert_eq!(best.article().id, "wrong-passphrase");
        assert!(!best.is_similar(), "{cause}");
    }
}

#[test]
fn an_alarming_line_from_a_successful_run_is_described_as_harmless() {
    for (output, id) in [
        (
            "Unable to enumerate private keys",
            "pkcs11-private-key-not-found",
        ),
        (
            "thread '<unnamed>' panicked at /build/tokio-1.50.0/src/runtime/handle.rs:90:25:\n\
             The Tokio context thread-local variable has been destroyed.",
            "tokio-panic-at-exit",
        ),
    ] {
        let best = find_matches(output)[0].article();
        assert_eq!(best.id, id);
        assert_contains(&best.summary, "can be harmless");
        let entry = errors().iter().find(|it| it.id == id).unwrap();
        assert_contains(&entry.causes[0].fix, "ignore");
    }
}

#[test]
fn an_exact_code_in_a_sentence_is_a_certain_match() {
    let titled = errors().iter().filter(|it| it.id.starts_with("ckr-"));
    let codes = titled.map(|it| (it.id.to_uppercase().replace('-', "_"), &*it.id));
    let others = [
        ("RET_USER_LOGIN_FAILURE".to_owned(), "login-failure"),
        (
            "INSUFFICIENT_CLOUDHSM_HSMS".to_owned(),
            "kms-insufficient-cloudhsm-hsms",
        ),
    ];
    let mut missed = Vec::new();
    for (code, id) in codes.chain(others) {
        for query in [
            format!("why do I get {code} when my app logs in?"),
            format!("our signing service fails with {code} after a restart"),
            format!("The nightly job stopped with this error: {code}"),
        ] {
            let best = find_matches(&query)[0];
            if best.article().id != id || best.is_similar() {
                missed.push(format!("{query}: {}", best.article().path()));
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn a_key_store_code_is_certain_without_a_mention_of_cloudhsm() {
    let best = find_matches("why does my key store say USER_NOT_FOUND")[0];
    assert_eq!(best.article().id, "kms-user-not-found");
    assert!(!best.is_similar());
}

#[test]
fn a_misspelled_code_or_a_setting_does_not_make_an_error_certain() {
    for query in [
        "why do I get CKR_PIN_INCORECT when my app logs in?",
        "why does my website return USER_NOT_FOUND?",
        "what should MODULE_PATH be for CloudHSM?",
        "why does my cron job need CLOUDHSM_PIN?",
    ] {
        assert!(find_matches(query).iter().all(Match::is_similar), "{query}");
    }
}
