//! Tests activating a cluster with CloudHSM CLI, with a page reload at every prompt.

use crate::{
    lesson::{CLI_PROMPT, LINUX, PASSWORD},
    page::Page,
};

const PASSWORD_PROMPT: &str = "Enter password:";
const CONFIRM_PROMPT: &str = "Confirm password:";

/// Activates the cluster and logs in with the new password, then checks that the password doesn't
/// appear in browser storage.
#[test]
fn activate_with_cloudhsm_cli_on_linux() {
    let page = Page::open("#/sandbox?preset=activation&host=linux");
    page.await_prompt(LINUX.instance_prompt);
    page.await_cluster_state("INITIALIZED");

    for (line, prompt) in [
        ("/opt/cloudhsm/bin/cloudhsm-cli interactive", CLI_PROMPT),
        ("cluster activate", PASSWORD_PROMPT),
        (PASSWORD, CONFIRM_PROMPT),
        (PASSWORD, CLI_PROMPT),
        ("login --username admin --role admin", PASSWORD_PROMPT),
        (PASSWORD, CLI_PROMPT),
    ] {
        page.run(line, prompt);
        reload_and_check(&page, prompt);

        let is_hidden = [PASSWORD_PROMPT, CONFIRM_PROMPT].contains(&prompt);
        let input_type = if is_hidden { "password" } else { "text" };
        assert_eq!(page.input().r#type, input_type);
    }
    page.await_cluster_state("ACTIVE");

    page.await_in_users_tab("admin logged in");

    page.run("quit", LINUX.instance_prompt);
    reload_and_check(&page, LINUX.instance_prompt);

    let while_open = page.dump_storage();
    page.leave();
    let after_leaving = page.dump_storage();
    for storage in [while_open, after_leaving] {
        assert!(
            storage.contains("cluster activate"),
            "the scrollback should be saved: {storage}"
        );
        assert!(
            !storage.contains(PASSWORD),
            "the password was stored: {storage}"
        );
    }
    page.assert_no_errors();
}

fn reload_and_check(page: &Page, prompt: &str) {
    let output = page.output();
    page.reload();
    page.await_prompt(prompt);
    page.await_output(&output);
}
