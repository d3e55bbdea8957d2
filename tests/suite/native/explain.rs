//! Tests `hsm-dojo explain`.

use super::helpers::{assert_status, run_dojo};
use crate::support::native::{NativeEnv, run};

#[test]
fn a_command_has_an_example_and_its_equivalent() {
    let native = NativeEnv::new();
    let output = run_dojo(&native, &["explain", "CMU", "changePswd"]);
    assert_status(&output, 0);
    for expected in ["changePswd CU alice", "CloudHSM CLI: user change-password"] {
        assert!(output.stdout.contains(expected), "{}", output.stdout);
    }
}

#[test]
fn a_piped_log_is_explained_as_json_despite_invalid_bytes() {
    let native = NativeEnv::new();
    let log = b"\xff\x00\nloginHSM failed: HSM Error: This user doesn't exist\r\n";
    let output = run(native.dojo(&["explain", "--json"]), log);
    assert_status(&output, 0);
    let first = output.stdout.lines().next().unwrap();
    let best: serde_json::Value = serde_json::from_str(first).unwrap();
    assert_eq!(best["link"], "#/reference/error/user-missing");
    assert!(best["causes"][0]["fix"].is_string());
}

#[test]
fn advice_comes_with_its_caution_and_says_that_it_is_untested() {
    let native = NativeEnv::new();
    let text = run_dojo(&native, &["explain", "error/user-exists"]).stdout;
    for expected in ["Caution:    An application", "wasn't tested on AWS"] {
        assert!(text.contains(expected), "{text}");
    }

    let json = run_dojo(&native, &["explain", "--json", "error/user-exists"]).stdout;
    let best: serde_json::Value = serde_json::from_str(json.lines().next().unwrap()).unwrap();
    assert!(best["causes"][0]["caution"].is_string());
    assert!(best["note"].is_string());
}

#[test]
fn no_match_and_endless_input_fail_without_output() {
    for (script, message) in [
        ("hsm-dojo explain --json npm ERR", "No match"),
        ("hsm-dojo explain < /dev/null", "No match"),
        ("yes | hsm-dojo explain", "larger than 1 MB"),
    ] {
        let output = NativeEnv::new().bash(script);
        assert_status(&output, 1);
        assert_eq!(output.stdout, "");
        assert!(output.stderr.contains(message), "{}", output.stderr);
    }
}

#[test]
fn colored_and_utf16_logs_are_explained() {
    let native = NativeEnv::new();
    let colored = b"\x1b[1;31mCKR_PIN_INCORRECT\x1b[0m".to_vec();
    let utf16 = "\u{feff}CKR_PIN_INCORRECT"
        .encode_utf16()
        .flat_map(u16::to_le_bytes);
    for log in [colored, utf16.collect()] {
        let output = run(native.dojo(&["explain"]), log);
        assert!(output.stdout.contains("error/ckr-pin-incorrect"));
    }
}

#[test]
fn only_a_partial_match_is_labeled_as_similar() {
    let native = NativeEnv::new();
    for (query, is_similar) in [
        ("java.security.KeyStoreException: CloudHSM not found", false),
        (
            "NoSuchProviderException: CloudHSM could not be loaded",
            true,
        ),
    ] {
        let text = run_dojo(&native, &["explain", query]);
        assert_status(&text, 0);
        assert_eq!(
            text.stdout.starts_with("No exact match."),
            is_similar,
            "{query}"
        );

        let json = run_dojo(&native, &["explain", "--json", query]).stdout;
        let best: serde_json::Value = serde_json::from_str(json.lines().next().unwrap()).unwrap();
        assert_eq!(best["similar"], is_similar, "{query}");
    }
}

#[test]
fn heavy_answers_guides_and_recaps_are_printed_in_full() {
    let native = NativeEnv::new();
    for (query, expected) in [
        ("lost CA key", "Caution: Don't delete a working cluster"),
        ("lost CA key", "docs/reference/best-practices.md §3"),
        ("give an exam", "**The timer** runs"),
        ("guide/instructors", "guide/instructors/give-an-exam"),
        ("lesson/plan-cluster", "The mode is permanent"),
        ("manual/ci", "guide/ci"),
    ] {
        let text = run_dojo(&native, &["explain", query]).stdout;
        assert!(text.contains(expected), "{query}: {text}");
    }
}

#[test]
fn a_guide_result_shows_the_sentence_that_matched() {
    let native = NativeEnv::new();
    let query = "what is the limit when I upload a file";
    let text = run_dojo(&native, &["explain", query]).stdout;
    assert!(text.contains("Matched: The limit is 64 KB"), "{text}");

    let json = run_dojo(&native, &["explain", "--json", query]).stdout;
    let best: serde_json::Value = serde_json::from_str(json.lines().next().unwrap()).unwrap();
    assert!(best["sentence"].as_str().unwrap().starts_with("The limit"));
}
