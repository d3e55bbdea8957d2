//! The cluster panel's Commands tab.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CLI, CMU, TestPage, assert_contains, set_field, wait_for_render};

const SANDBOX: &str = "#/sandbox?preset=activation";

#[wasm_bindgen_test]
async fn command_can_be_searched_and_inserted_into_terminal() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit(CMU).await;
    page.click("Commands").await;
    assert_eq!(
        page.get("#panel-commands")
            .query_selector_all(".command")
            .unwrap()
            .length(),
        32
    );

    set_field(&page, "[aria-label='Search commands']", "LOGOUT");
    wait_for_render().await;
    assert_eq!(page.text("#panel-commands h3"), "logoutHSM");

    page.click_in_panel("commands", "Insert").await;
    assert_eq!(page.input().value(), "logoutHSM ");
    assert!(
        !page.output().contains("logoutHSM"),
        "the command should be inserted but not run"
    );
}

#[wasm_bindgen_test]
async fn commands_tab_follows_running_tool_unless_overridden() {
    let page = TestPage::fresh(SANDBOX).await;
    page.click("Commands").await;
    let first_command = || page.text("#panel-commands h3");
    let selected_tool = || page.text("#panel-commands .segmented .selected");
    assert_eq!(first_command(), "cloudhsm-cli");
    assert_eq!(
        page.text("#panel-commands .command + .command .syntax"),
        "cluster activate [--password <PASSWORD>]"
    );
    assert_eq!(selected_tool(), "CloudHSM CLI");

    page.submit(CMU).await;
    assert_eq!(first_command(), "cloudhsm_mgmt_util");
    assert_eq!(selected_tool(), "CMU");

    page.choose("CloudHSM CLI").await;
    assert_eq!(selected_tool(), "CloudHSM CLI");
    page.submit_all(&["quit", CLI]).await;
    page.choose("CMU").await;
    assert_eq!(selected_tool(), "CMU");

    page.submit("quit").await;
    assert_eq!(
        selected_tool(),
        "CloudHSM CLI",
        "the selection should reset when the running program changes"
    );

    page.close().await;
    let lesson = TestPage::fresh("#/lesson/users").await;
    lesson.click("Commands").await;
    assert!(
        !lesson
            .text("#panel-commands .segmented")
            .contains("CloudHSM CLI")
    );
    assert_eq!(lesson.text("#panel-commands h3"), "cloudhsm_mgmt_util");
}

#[wasm_bindgen_test]
async fn search_covers_every_tool_and_says_when_nothing_matches() {
    let page = TestPage::fresh("#/lesson/create-and-initialize").await;
    page.click("Commands").await;
    assert_eq!(page.text("#panel-commands .segmented"), "AWS CLIOpenSSL");

    for (query, expected) in [
        ("create-cluster", "aws cloudhsmv2 create-cluster"),
        ("add hsm", "Example: aws cloudhsmv2 create-hsm"),
        ("genrsa", "openssl genrsa"),
        ("loginHSM", "No commands match \"loginHSM\""),
    ] {
        set_field(&page, "[aria-label='Search commands']", query);
        wait_for_render().await;
        assert_contains(&page.text("#panel-commands"), expected);
    }
}
