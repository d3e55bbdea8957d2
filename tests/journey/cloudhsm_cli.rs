//! The activation with CloudHSM CLI, with real keys and a reload at each prompt.

use crate::{
    lesson::{LINUX, PASSWORD, WINDOWS},
    page::Page,
};

const CLI: &str = "aws-cloudhsm > ";
const ENTER: &str = "Enter password:";
const CONFIRM: &str = "Confirm password:";

#[test]
fn activate_with_cloudhsm_cli_on_linux() {
    activate(
        "linux",
        LINUX.instance,
        "/opt/cloudhsm/bin/cloudhsm-cli interactive",
    );
}

#[test]
fn activate_with_cloudhsm_cli_on_windows() {
    activate(
        "windows",
        WINDOWS.instance,
        r"bin\cloudhsm-cli.exe interactive",
    );
}

/// Activates the cluster, logs in with the new password, and quits.
fn activate(host: &str, instance: &str, start: &str) {
    let page = Page::open(&format!("#/sandbox?preset=activation&host={host}"));
    page.await_prompt(instance);
    page.await_cluster("INITIALIZED");
    for (line, prompt) in [
        (start, CLI),
        ("cluster activate", ENTER),
        (PASSWORD, CONFIRM),
        (PASSWORD, CLI),
        ("login --username admin --role admin", ENTER),
        (PASSWORD, CLI),
        ("quit", instance),
    ] {
        page.run(line, prompt);
        reload_in_place(&page, prompt);
        assert_eq!(
            page.entry().r#type,
            if [ENTER, CONFIRM].contains(&prompt) {
                "password"
            } else {
                "text"
            }
        );
    }
    page.await_cluster("ACTIVE");
    let output = page.output();
    for answer in [
        "\"data\": \"Cluster activation successful\"",
        "\"username\": \"admin\",\n    \"role\": \"admin\"",
    ] {
        assert!(output.contains(answer), "{output}");
    }
    let open = page.storage();
    page.leave();
    for kept in [open, page.storage()] {
        assert!(
            kept.contains("cluster activate"),
            "the scrollback is kept: {kept}"
        );
        assert!(!kept.contains(PASSWORD), "a password is kept: {kept}");
    }
    page.assert_quiet();
}

/// Reloads the page. The output and the prompt are the same.
fn reload_in_place(page: &Page, prompt: &str) {
    let output = page.output();
    page.reload();
    page.await_prompt(prompt);
    page.await_output(&output);
}
