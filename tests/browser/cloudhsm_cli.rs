//! CloudHSM CLI in the terminal: completion, history, hidden entries, undo, and what is stored.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::test_page::{CLI, CMU, TestPage, stored, until_drawn};

const PROMPT: &str = "aws-cloudhsm > ";

#[wasm_bindgen_test]
async fn tab_completes_its_commands_and_its_history_is_its_own() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CMU, "listUsers", "quit", CLI]).await;
    page.write("user cr");
    assert!(!page.key("Tab"), "the focus stays");
    assert_eq!(page.input().value(), "user create ");
    page.submit("user list").await;
    for (key, line) in [
        ("ArrowUp", "user list"),
        ("ArrowUp", "user list"),
        ("ArrowDown", ""),
    ] {
        page.key(key);
        until_drawn().await;
        assert_eq!(page.input().value(), line, "{key}");
    }
}

#[wasm_bindgen_test]
async fn a_reload_and_undo_come_back_to_its_prompts() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CLI, "cluster activate", "first-of-mine"])
        .await;
    let page = page.reload().await;
    assert_eq!(
        (page.prompt().as_str(), page.input().type_().as_str()),
        ("Confirm password:", "password")
    );
    page.write("half-of-mine");
    page.press("Undo").await;
    until_drawn().await;
    assert_eq!(
        (page.prompt().as_str(), page.input().type_().as_str()),
        (PROMPT, "text")
    );
    assert_eq!(page.input().value(), "");
    assert!(!page.everything().contains("of-mine"));
}

#[wasm_bindgen_test]
async fn no_password_of_its_lines_reaches_the_storage() {
    let page = TestPage::fresh("#/sandbox").await;
    let typed = [
        CLI,
        "cluster activate --pasword slip-of-mine",
        "cluster activate slip-of-mine",
        "cluster activate",
        "hidden-of-mine",
        "hidden-of-mine",
        "login --username admin --role admin --password=hidden-of-mine",
        "user change-password --username admin --role admin --password 'choice-of-mine'",
    ];
    page.submit_all(&typed).await;
    page.write("login --password draft-of-mine");
    assert!(
        page.output().contains("choice-of-mine"),
        "the terminal shows what the real one would"
    );
    let page = page.reload().await;
    assert!(
        page.output().contains("cluster activate ********"),
        "{}",
        page.output()
    );
    page.close().await;
    let stored = stored();
    assert!(stored.len() >= 2, "lab and screen");
    assert!(
        stored.iter().all(|(_, text)| !text.contains("of-mine")),
        "{stored:?}"
    );
}
