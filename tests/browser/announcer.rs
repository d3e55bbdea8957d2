//! What the announcer tells screen readers, and where the focus goes.

use hsm_dojo::web::browser;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CMU, TestPage, focused_element, wait_until};

const CONNECT: &str = "Connect to the client instance";

/// Waits for the last of `parts`, and asserts that each of them was announced once, in order.
async fn assert_heard(page: &TestPage, parts: &[&str]) -> String {
    let text = page.take_announcements(parts.last().unwrap()).await;
    for part in parts {
        assert_eq!(text.matches(part).count(), 1, "{part}: {text}");
    }
    assert!(
        parts.iter().map(|part| text.find(part)).is_sorted(),
        "{text}"
    );
    text
}

async fn open_cmu() -> TestPage {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    assert_heard(
        &page,
        &["To activate an AWS CloudHSM cluster", "Step 1 of 8"],
    )
    .await;
    page.click(CONNECT).await;
    page.submit(CMU).await;
    assert_heard(&page, &["aws-cloudhsm>\n", "Step 3 of 8"]).await;
    page
}

#[wasm_bindgen_test]
async fn output_prompt_coach_and_step_are_announced_once_in_order() {
    let page = open_cmu().await;
    page.submit("loginHSM PRECO admin -hpswd").await;
    assert_heard(&page, &["Enter password: Your typing is hidden."]).await;
    page.submit("password").await;
    assert_heard(
        &page,
        &["loginHSM success on", "Step 5 of 8", "You can't undo this"],
    )
    .await;

    page.submit("changePswd PRECO admin Own-Passw0rd").await;
    let warning = assert_heard(&page, &["*CAUTION*", "continue(y/n)?"]).await;
    assert!(!warning.contains("Own-Passw0rd"), "{warning}");

    page.submit("y").await;
    let parts = [
        "changePswd success on",
        "aws-cloudhsm>",
        "from the PRECO to a crypto officer (CO)",
        "Cluster state: ACTIVE.",
        "Step 6 of 8: Verify the new user type.",
    ];
    let result = assert_heard(&page, &parts).await;
    assert!(!result.contains("*CAUTION*"), "{result}");
}

#[wasm_bindgen_test]
async fn mistakes_and_hints_are_announced_without_repeating_the_step() {
    let page = open_cmu().await;
    page.click("Skip").await;
    assert_heard(&page, &["Step 4 of 8"]).await;
    page.submit("loginHSM PRECO admin wrong-one").await;
    assert_heard(
        &page,
        &["aws-cloudhsm>", "Coach", "This step isn't done yet"],
    )
    .await;
    page.submit("loginHSM PRECO admin wrong-one").await;
    assert_heard(&page, &["aws-cloudhsm>", "Coach"]).await;

    page.click("Hint").await;
    let hint = page.text("#hints li");
    assert_eq!(page.take_announcements(&hint).await.trim(), hint);
}

#[wasm_bindgen_test]
async fn switching_terminals_does_not_reread_their_output() {
    let page = open_cmu().await;
    page.click("Open another terminal").await;
    assert_heard(&page, &["Switched to terminal 2.", "~]$"]).await;
    page.press_key_with("n", |init| init.set_alt_key(true));
    let text = page.take_announcements("terminal 1").await;
    assert_eq!(text, "Switched to terminal 1.\naws-cloudhsm>\n");
}

#[wasm_bindgen_test]
async fn a_new_page_focuses_its_heading() {
    let _page = TestPage::fresh("#/").await;
    for (address, heading) in [("#/runbooks", "Runbooks"), ("#/practice", "Practice")] {
        browser::navigate(address);
        wait_until(heading, || {
            focused_element().text_content().as_deref() == Some(heading)
        })
        .await;
        assert_eq!(focused_element().tag_name(), "H1");
    }
}
