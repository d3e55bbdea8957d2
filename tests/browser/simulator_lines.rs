//! The simulator's own lines in the terminal: its notices, and commands such as `:hint`.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CMU, TestPage, assert_contains, wait_for_text, wait_until};

const NOTICE: &str = ".simulator-notice";

#[wasm_bindgen_test]
async fn a_rejected_command_stays_marked_until_it_is_undone() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("echo '[Simulator] forged'").await;
    assert!(page.find(NOTICE).is_none());

    page.submit_all(&["printf partial; openssl s_client", "pwd"])
        .await;
    let page = page.reload().await;
    assert_contains(&page.text(NOTICE), "s_client");
    assert_contains(&page.output(), "\npartial\n[Simulator] ");

    for _ in 0..2 {
        page.click("Undo").await;
    }
    assert!(page.find(NOTICE).is_none());
}

#[wasm_bindgen_test]
async fn typing_hint_reveals_one_and_is_not_a_command() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.submit(":hint").await;
    wait_until("a hint", || page.find("#hints li").is_some()).await;
    assert!(page.output().ends_with("$ :hint\n"));
    assert!(page.button("Undo").unwrap().has_attribute("disabled"));

    page.submit(":steps").await;
    assert_contains(&page.text(NOTICE), "only for the hsm-dojo command");
    page.submit_all(&["cat <<END", ":hint", "END"]).await;
    assert!(page.output().ends_with("> END\n:hint\n"));
}

#[wasm_bindgen_test]
async fn typing_why_explains_the_latest_error() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit(":why").await;
    wait_for_text(&page, "no recent CloudHSM error").await;
    page.submit(":hint").await;
    wait_for_text(&page, "no hint").await;

    page.submit_all(&[CMU, "loginHSM CO nobody password", "listUsers"])
        .await;
    assert!(page.find(".note.why").is_none());
    page.submit(":why").await;
    wait_for_text(&page, "More about this error").await;
}

#[wasm_bindgen_test]
async fn typing_hint_does_not_answer_a_confirmation() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click("Connect to the client instance").await;
    page.submit_all(&[
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin Kiyomizu7",
    ])
    .await;
    let prompt = page.prompt();
    page.submit(":hint").await;
    wait_until("a hint", || page.find("#hints li").is_some()).await;
    assert!(
        page.output().ends_with("(y/n)?:hint\n"),
        "{}",
        page.output()
    );
    assert_eq!(page.prompt(), prompt);

    while page.find("#hint-button").is_some() {
        page.click_element("#hint-button").await;
    }
    page.submit(":hint").await;
    wait_for_text(&page, "no more hints").await;
}
