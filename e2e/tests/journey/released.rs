//! Opens what 7c38ef24 saved in a browser: a lab with its screen, the build runbook's values and
//! marks, and a script's rehearsal with a Skip and an edit.

use std::collections::BTreeMap;

use crate::{lesson::LINUX, page::Page};

const RECORDS: &str = include_str!("../../../tests/samples/browser_7c38ef24.json");

fn open(route: &str) -> Page {
    let page = Page::open("#/");
    page.leave();
    let records: BTreeMap<String, String> = serde_json::from_str(RECORDS).unwrap();
    for (key, text) in records {
        page.put_record(&key, &text);
    }
    page.goto(route);
    page
}

#[test]
fn a_lab_keeps_its_screen_and_history() {
    let page = open("#/lesson/install-and-configure");
    page.await_prompt(LINUX.instance_prompt);
    assert_eq!(page.current_steps(), ["install"]);
    let output = page.output();
    assert!(
        output.contains("echo one \\\n>   two\none two\n"),
        "{output}"
    );

    for recalled in ["openssl s_client", "cat <<END\u{2028}three\u{2028}END"] {
        page.type_text(thirtyfour::Key::Up);
        page.await_input(recalled);
    }
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_build_runbook_keeps_its_values_and_marks() {
    let page = open("#/runbook/build-a-cluster");
    page.await_text("CLUSTER_ID='cluster-abcdefghijk'");
    page.await_text("AWS_REGION='eu-west-1'");
    let is_checked = |step: &str| {
        page.eval::<bool>(&format!(
            "document.querySelector('#runbook-{step} [type=checkbox]').checked"
        ))
    };
    assert!(is_checked("connect") && is_checked("initialize"));
    assert!(!is_checked("activate") && !is_checked("check-instance"));
    let needs_another_look = |step: &str| {
        page.eval::<bool>(&format!(
            "!!document.querySelector('#runbook-{step} .runbook-changed')"
        ))
    };
    assert!(needs_another_look("create-ca-key") && !needs_another_look("initialize"));
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_rehearsed_script_keeps_its_skip_and_its_edit() {
    let page = open("#/rehearse");
    page.await_text("1 skipped");
    page.click("Run the rest");
    page.await_text("finished");
    let transcript: String = page.eval("named('Transcript').textContent");
    assert!(transcript.contains("payments"), "{transcript}");
    assert!(!transcript.contains("user delete"), "{transcript}");
    assert!(!transcript.contains("crypto-usr"), "{transcript}");
    page.assert_no_errors();
}
