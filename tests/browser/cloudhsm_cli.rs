//! CloudHSM CLI in the terminal: completion, history, password prompts, undo, and saving.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CLI, CMU, TestPage, all_records, assert_contains, wait_for_render};

const PROMPT: &str = "aws-cloudhsm > ";

#[wasm_bindgen_test]
async fn has_its_own_completion_and_history() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CMU, "listUsers", "quit", CLI]).await;
    page.set_input("user cr");
    assert!(!page.press_key("Tab"), "Tab shouldn't move the focus");
    assert_eq!(page.input().value(), "user create ");

    page.submit("user list").await;
    for (key, line) in [
        ("ArrowUp", "user list"),
        ("ArrowUp", "user list"),
        ("ArrowDown", ""),
    ] {
        page.press_key(key);
        wait_for_render().await;
        assert_eq!(page.input().value(), line, "{key}");
    }
}

#[wasm_bindgen_test]
async fn reload_and_undo_restore_prompts() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CLI, "cluster activate", "first-of-mine"])
        .await;
    let page = page.reload().await;
    assert_eq!(page.prompt(), "Confirm password:");
    assert_eq!(page.input().type_(), "password");

    page.set_input("half-of-mine");
    page.click("Undo").await;
    wait_for_render().await;
    assert_eq!(page.prompt(), PROMPT);
    assert_eq!(page.input().type_(), "text");
    assert_eq!(page.input().value(), "");
    assert!(!page.html_and_input().contains("of-mine"));
}

#[wasm_bindgen_test]
async fn passwords_are_never_stored() {
    let page = TestPage::fresh("#/sandbox").await;
    let lines = [
        CLI,
        "cluster activate --pasword slip-of-mine",
        "cluster activate slip-of-mine",
        "cluster activate",
        "hidden-of-mine",
        "hidden-of-mine",
        "login --username admin --role admin --password=hidden-of-mine",
        "user change-password --username admin --role admin --password 'choice-of-mine'",
    ];
    page.submit_all(&lines).await;
    page.set_input("login --password draft-of-mine");
    assert!(
        page.output().contains("choice-of-mine"),
        "the password should be visible, as in a real terminal"
    );

    let page = page.reload().await;
    assert_contains(&page.output(), "cluster activate ********");
    page.close().await;
    let records = all_records();
    assert!(records.len() >= 2, "expected lab and screen records");
    assert!(
        records.iter().all(|(_, text)| !text.contains("of-mine")),
        "{records:?}"
    );
}
