//! A task: made in the sandbox, and opened from a file, a link or a lab, beside the learner's own work.

use hsm_dojo::web::{browser, settings::import_text};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{
    handing::{agreeing, choose, download, fill, hand_in, in_lab, script, sees},
    test_page::{CMU, TestPage, record, stored, until_drawn},
};

const SANDBOX: &str = "#/sandbox?preset=single&host=linux";
const LAB: &str = "hsm-dojo.1.lab.sandbox.single.linux";
const TITLE: &str = "<b>=Monday</b>";
const SOLUTION: [&str; 2] = ["createUser CU bob password1", "y"];

/// A sandbox with a task that is ready to be given out.
async fn made() -> TestPage {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit_all(&["echo riddle", CMU, "loginHSM CO admin co12345"])
        .await;
    page.press("Create task").await;
    fill(&page, "Title", TITLE).await;
    fill(&page, "Instructions", "Create `bob`.").await;
    page.press("Download file").await;
    sees(&page, "Add at least one goal condition.").await;
    page.submit_all(&SOLUTION).await;
    // The draft and its start outlast a reload.
    let page = page.reload().await;
    page.press("Capture goal from lab").await;
    sees(&page, "bob exists on every HSM with the user type CU.").await;
    page
}

#[wasm_bindgen_test]
async fn a_task_opens_beside_the_learners_work_and_hides_how_it_was_prepared() {
    let maker = made().await;
    let file = download(&maker, "Download file").await;
    maker.close().await;
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("touch mine").await;
    let own = record(LAB);
    browser::go("#/tasks");
    sees(&page, "Your tasks").await;
    choose(&page, &[("cut.json", &file[..500])]);
    sees(
        &page,
        "Couldn't open cut.json: the file is truncated or corrupted",
    )
    .await;
    choose(&page, &[("task.json", &file)]);
    in_lab(&page).await;
    assert_eq!(
        (page.text("h1"), page.output(), page.find("main b")),
        (TITLE.to_owned(), String::new(), None)
    );
    assert!(
        page.button("Faults").is_none()
            && page.button("Show me").is_none()
            && !file.contains("riddle")
    );
    page.submit_all(&[CMU, "loginHSM CO admin co12345"]).await;
    let page = page.reload().await;
    page.submit_all(&SOLUTION).await;
    page.press("I'm done").await;
    let id = browser::hash().replace("#/lesson/", "");
    let lab = download(&page, "Export this lab").await;
    assert!(
        hand_in(&page, &id, "Ann").await.0.attempts[0]
            .claim
            .complete
            && record(LAB) == own
    );
    page.close().await;
    // A browser that has never had the task.
    let page = TestPage::fresh(&format!("#/lesson/{id}")).await;
    assert_eq!(page.text("h1"), "Task not found in this browser");
    import_text(&lab).unwrap();
    let page = page.reload().await;
    assert_eq!(page.step("task"), "done");
}

#[wasm_bindgen_test]
async fn a_link_has_the_task_with_its_history_and_may_be_an_examination() {
    let page = made().await;
    script(
        "a.querySelectorAll('.task [type=checkbox]:checked').forEach((box, index) => index || box.click())",
        &[&page.get("main")],
    );
    until_drawn().await;
    fill(&page, "Exam time limit", "20").await;
    let page = page.reload().await;
    page.press("Create link").await;
    let link = browser::field_value(&page.get("[aria-label=Link]"));
    let address = &link[link.find('#').unwrap()..];
    page.close().await;
    let page = TestPage::fresh(&address[..address.len() - 9]).await;
    assert!(page.text("h1") == "This link doesn't work" && stored().is_empty());
    browser::go(address);
    sees(&page, "You have 20 minutes to complete").await;
    page.press("Start exam").await;
    in_lab(&page).await;
    assert!(
        page.output().contains("riddle")
            && page.output().contains("admin ********")
            && page.prompt() == "aws-cloudhsm>"
    );
}

#[wasm_bindgen_test]
async fn a_fact_is_chosen_from_the_list_and_a_task_can_be_removed() {
    let (_yes, page) = (agreeing(), made().await);
    fill(&page, "User", "no body").await;
    page.press("Add condition").await;
    sees(&page, "\"no body\" isn't a valid username").await;
    fill(&page, "User", "carol").await;
    page.press("Add condition").await;
    sees(
        &page,
        "carol exists on every HSM with the user type CU.This condition was not met at the start and is not met now.",
    )
    .await;
    page.press("Preview").await;
    sees(&page, "I'm done").await;
    page.submit("pwd").await;
    browser::go("#/tasks");
    sees(&page, "Your tasks").await;
    page.press("Remove").await;
    let left: Vec<_> = stored()
        .into_iter()
        .map(|(key, _)| key)
        .filter(|key| key.contains("own-"))
        .collect();
    assert!(
        left.len() == 1 && left[0].starts_with("hsm-dojo.1.attempt."),
        "{left:?}"
    );
}
