//! Tests creating a task (an instructor's custom exercise) in the sandbox, and opening it from a
//! file, a link, or an exported lab.

use hsm_dojo::web::{browser, settings::import_text};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlElement;

use crate::support::{
    CMU, TestPage, all_records, assert_contains, choose_files, download, download_result,
    fill_field, read_record, run_js, wait_for_lab, wait_for_render, wait_for_text, wait_until,
    write_from_other_tab,
};

const SANDBOX: &str = "#/sandbox?preset=single&host=linux";
const LAB: &str = "hsm-dojo.1.lab.sandbox.single.linux";
const TITLE: &str = "<b>=Monday</b>";
const INSTRUCTIONS: &str = "1. **Create** `bob`.\n\n| User |\n| --- |\n| admin |";
const SOLUTION: [&str; 2] = ["createUser CU bob password1", "y"];

/// Opens a sandbox and creates a ready-to-share task.
async fn create_task() -> TestPage {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit_all(&["echo riddle", CMU, "loginHSM CO admin co12345"])
        .await;
    page.get("a[href^='#/instructors/task']")
        .unchecked_into::<HtmlElement>()
        .click();
    wait_for_text(&page, "Set up the starting state").await;
    assert_contains(&page.output(), "riddle");

    page.click("Capture starting state").await;
    page.click("Continue").await;
    wait_for_text(&page, "Enter a title for the task.").await;
    fill_field(&page, "Title", TITLE).await;
    fill_field(&page, "Instructions", "Create <bob>.").await;
    wait_for_text(&page, "Line 1: HTML isn't supported").await;
    fill_field(&page, "Instructions", INSTRUCTIONS).await;
    assert_eq!(page.text(".task-preview ol strong"), "Create");
    page.click("4. Share").await;
    wait_for_text(&page, "Add at least one goal condition.").await;

    page.submit_all(&SOLUTION).await;

    // The draft and its starting state survive a reload.
    let page = page.reload().await;
    page.click("Capture goals from lab").await;
    wait_for_text(&page, "bob exists on every HSM as a crypto user (CU).").await;
    page.click("Continue").await;
    wait_for_text(&page, "is worth 1 point").await;
    page
}

#[wasm_bindgen_test]
async fn task_keeps_learners_work_and_hides_authors_history() {
    let author = create_task().await;
    let file = download(&author, "Download file").await;
    author.close().await;
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("touch mine").await;
    let learners_lab = read_record(LAB);
    browser::navigate("#/tasks");
    wait_for_text(&page, "Your tasks").await;

    choose_files(&page, &[("cut.json", &file[..500])]);
    wait_for_text(
        &page,
        "Couldn't open cut.json: the file is truncated or corrupted",
    )
    .await;

    choose_files(&page, &[("task.json", &file)]);
    wait_for_lab(&page).await;
    assert_eq!(page.text("h1"), TITLE);
    assert_eq!(page.output(), "");
    assert_eq!(page.find("main b"), None);
    assert_eq!(page.text(".prose td"), "admin");
    assert!(page.button("Faults").is_none());
    assert!(page.button("Show me").is_none());
    assert!(!file.contains("riddle"));

    page.submit_all(&[CMU, "loginHSM CO admin co12345"]).await;
    let page = page.reload().await;
    page.submit_all(&SOLUTION).await;
    page.click("I'm done").await;
    let id = browser::hash().replace("#/lesson/", "");
    let lab = page.in_settings(download(&page, "Export this lab")).await;
    let (result, _) = download_result(&page, &id, "Ann").await;
    assert!(result.attempts[0].claim.complete);
    assert_eq!(read_record(LAB), learners_lab);
    page.close().await;

    // An exported lab includes its task, so it can be imported in a browser that lacks the task.
    let page = TestPage::fresh(&format!("#/lesson/{id}")).await;
    assert_eq!(page.text("h1"), "Task not found in this browser");

    import_text(&lab).unwrap();
    let page = page.reload().await;
    assert_eq!(page.step_state("task"), "done");
}

#[wasm_bindgen_test]
async fn task_link_can_include_history_and_exam_time_limit() {
    let page = create_task().await;
    page.click("2. Instructions").await;
    run_js(
        "a.querySelectorAll('.task [type=checkbox]:checked').forEach((box, index) => \
         index || box.click())",
        &[&page.get("main")],
    );
    wait_for_render().await;
    page.click("4. Share").await;
    fill_field(&page, "Exam time limit", "20").await;
    let page = page.reload().await;
    page.click("Create link").await;
    let link = browser::field_value(&page.get("[aria-label=Link]"));
    let address = &link[link.find('#').unwrap()..];
    page.close().await;

    // A truncated link is rejected.
    let page = TestPage::fresh(&address[..address.len() - 9]).await;
    assert_eq!(page.text("h1"), "This link doesn't work");
    assert!(all_records().is_empty());

    // A period after the link is ignored.
    browser::navigate(&format!("{address}."));
    wait_for_text(&page, "You have 20 minutes to complete").await;

    // The task can't be practiced before the exam, or taken with a longer time limit.
    let exam = browser::hash();
    for query in ["", "?exam=60"] {
        browser::navigate(&exam.replace("?exam=20", query));
        wait_for_render().await;
        wait_until("the redirect to the exam", || {
            browser::hash() == exam && page.button("Start exam").is_some()
        })
        .await;
    }

    page.click("Start exam").await;
    wait_for_lab(&page).await;
    assert_contains(&page.output(), "riddle");
    assert_contains(&page.output(), "admin ********");
    assert_eq!(page.prompt(), "aws-cloudhsm>");
    assert!(page.button("I'm done").is_none());
}

#[wasm_bindgen_test]
async fn condition_can_be_added_and_task_removed() {
    let page = create_task().await;
    page.click("3. Goals").await;
    page.get(".task details").set_attribute("open", "").unwrap();
    fill_field(&page, "User", "no body").await;
    page.click("Add condition").await;
    wait_for_text(&page, "\"no body\" isn't a valid username").await;
    fill_field(&page, "User", "carol").await;
    page.click("Add condition").await;
    wait_for_text(
        &page,
        "carol exists on every HSM as a crypto user (CU).GoalNot met in your lab",
    )
    .await;

    page.click("Continue").await;
    wait_for_text(&page, "Your lab doesn't meet 1 condition.").await;
    page.click("Preview").await;
    wait_for_text(&page, "I'm done").await;
    page.submit("pwd").await;
    browser::navigate("#/tasks");
    wait_for_text(&page, "Your tasks").await;
    page.click("Remove").await;
    page.click("Remove task").await;
    let remaining: Vec<_> = all_records()
        .into_iter()
        .map(|(key, _)| key)
        .filter(|key| key.contains("own-"))
        .collect();
    assert_eq!(remaining.len(), 1, "{remaining:?}");
    assert!(
        remaining[0].starts_with("hsm-dojo.1.attempt."),
        "{remaining:?}"
    );
}

#[wasm_bindgen_test]
async fn discarding_a_draft_returns_to_the_first_step() {
    let page = create_task().await;
    page.click("Discard draft").await;
    page.click("Discard").await;
    wait_for_text(&page, "Capture starting state").await;

    let page = page.reload().await;
    page.click("3. Goals").await;
    wait_for_text(&page, "No starting state yet").await;
    assert_contains(&page.output(), "riddle");
}

#[wasm_bindgen_test]
async fn tasks_are_listed_and_a_duplicate_is_edited_separately() {
    let page = create_task().await;
    page.submit_all(&["quit", "touch extra"]).await;
    assert_contains(&page.text(".ungraded"), "/home/ec2-user/extra");
    page.click("Create link").await;
    let link = browser::field_value(&page.get("[aria-label=Link]"));

    browser::navigate("#/instructors");
    wait_for_text(&page, "Tasks you've created").await;
    page.click("Duplicate").await;
    page.click(&format!("Edit: {TITLE} (copy)")).await;
    wait_for_text(&page, "is worth 1 point").await;
    page.click("2. Instructions").await;
    fill_field(&page, "Title", "Tuesday").await;

    browser::navigate("#/instructors/new-task");
    wait_for_text(&page, "Capture starting state").await;
    browser::navigate("#/instructors");
    let page = page.reload().await;
    assert_eq!(page.get(".task-list").children().length(), 2);
    assert!(page.button("Edit: Tuesday").is_some());

    let clipboard = run_js("return navigator.clipboard", &[]);
    let _mock = crate::support::Override::new(&clipboard, "writeText", |_| {
        run_js("return async text => { window.copiedLink = text }", &[])
    });
    page.click(&format!("Copy link: {TITLE}")).await;
    wait_for_text(&page, "Link copied.").await;
    assert_eq!(run_js("return copiedLink", &[]), link);
}

#[wasm_bindgen_test]
async fn drills_do_not_offer_to_insert_their_passwords() {
    for level in ["easy", "quorum", "coverage"] {
        let page = TestPage::fresh(&format!("#/lesson/drill-{level}-1")).await;
        assert!(page.find(".overview pre").is_some(), "{level}");
        assert!(page.find(".overview .code-block").is_none(), "{level}");
    }
}

#[wasm_bindgen_test]
async fn edits_from_two_tabs_are_both_kept() {
    let first = create_task().await;
    let second = TestPage::open(&browser::hash()).await;
    for (page, title) in [(&second, "Tuesday"), (&first, "Friday")] {
        page.click("2. Instructions").await;
        fill_field(page, "Title", title).await;
    }
    assert_contains(&first.notes(), "also edited in another tab");
    second.close().await;
    browser::navigate("#/instructors");
    wait_for_text(&first, "Tuesday (from another tab)").await;
    assert!(first.button("Edit: Friday").is_some());
}

#[wasm_bindgen_test]
async fn reloading_keeps_this_tabs_draft() {
    let page = create_task().await;
    write_from_other_tab("hsm-dojo.1.open-draft", r#"{"format":1,"value":7}"#);
    let page = page.reload().await;
    wait_for_text(&page, "is worth 1 point").await;
}

#[wasm_bindgen_test]
async fn a_replaced_drafts_recovery_copy_has_its_own_title() {
    let page = create_task().await;
    let export = page.in_settings(download(&page, "Export everything")).await;
    page.click("2. Instructions").await;
    fill_field(&page, "Title", "Tuesday").await;
    page.close().await;
    let page = TestPage::open("#/").await;
    import_text(&export).unwrap();
    page.in_settings(async {
        assert_contains(
            &page.text("[aria-label='Recovery copies']"),
            "Task: Tuesday",
        );
    })
    .await;
}
