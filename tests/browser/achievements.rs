//! Unaided lessons, questions, and how courses report Watched, Completed, and Unaided.

use dojo_base::saved;
use dojo_classroom::authoring::script::START_CMU;
use dojo_lab::course::{Achievement, Course};
use hsm_dojo::web::storage;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    TestPage, assert_contains, download, fail_writes_if, focused_id, keydown_event, read_record,
    set_field, wait_for_lab, wait_for_render, wait_for_text, wait_until, write_from_other_tab,
};

const GUIDED: &str = "#/lesson/activate-linux";
const UNAIDED: &str = "#/lesson/activate-linux-unaided";
const COURSE: &str = "#/course/operate-with-cmu";
const SUMMARY: &str = "#/summary/operate-with-cmu";
const CONNECT: &str = "Connect to the client instance";

const ACTIVATE: [&str; 7] = [
    START_CMU[0],
    "loginHSM PRECO admin password",
    "changePswd PRECO admin Own-Passw0rd",
    "y",
    "listUsers",
    "loginHSM CO admin Own-Passw0rd",
    "quit",
];

async fn go(page: TestPage, address: &str) -> TestPage {
    page.close().await;
    TestPage::open(address).await
}

async fn activate(page: &TestPage) {
    page.click(CONNECT).await;
    page.submit_all(&ACTIVATE).await;
}

async fn activate_with_show_me(page: &TestPage) {
    page.click(CONNECT).await;
    page.submit_all(&ACTIVATE[..6]).await;
    page.click("Show me").await;
    wait_until("the lesson to end", || page.find(".quiz").is_some()).await;
    page.click("Skip the questions").await;
    assert_eq!(page.text(".earned .badge"), "Watched");
}

#[wasm_bindgen_test]
async fn a_watched_lesson_does_not_count_until_it_is_completed() {
    let page = TestPage::fresh(GUIDED).await;
    activate_with_show_me(&page).await;
    let page = go(page, COURSE).await;
    assert_eq!(page.text(".lesson-list .badge"), "Watched");
    let total = Course::find("operate-with-cmu").unwrap().lessons().len();
    assert_contains(&page.text(".progress-row"), &format!("0 of {total}"));

    let page = go(page, GUIDED).await;
    page.click("Skip the questions").await;
    page.click("Try again").await;
    activate(&page).await;
    page.click("Skip the questions").await;
    assert_eq!(
        page.get(".lesson-summary .primary")
            .get_attribute("href")
            .unwrap(),
        UNAIDED
    );
    let page = go(page, COURSE).await;
    assert_eq!(page.text(".lesson-list .badge"), "Completed");
}

#[wasm_bindgen_test]
async fn older_progress_stays_completed() {
    let record = r#"{"format":1,"lessons":{"activate-linux":{"complete":true,"done":[],
        "result":{"number":1,"millis":1,"commands":0,"hints":0,"shown":true}}}}"#;
    let page = TestPage::with_record(COURSE, storage::PROGRESS_KEY, record).await;
    assert_eq!(page.text(".lesson-list .badge"), "Completed");

    let page = go(page, GUIDED).await;
    activate_with_show_me(&page).await;
    page.close().await;
    assert_eq!(
        storage::read_progress().0.lesson("activate-linux").best,
        Some(Achievement::Completed)
    );
}

#[wasm_bindgen_test]
async fn unaided_takes_typing_and_no_hints() {
    let page = TestPage::fresh(COURSE).await;
    assert!(page.find(&format!("a[href='{UNAIDED}']")).is_some());
    let page = go(page, UNAIDED).await;
    page.click("Commands").await;
    assert!(page.find(".commands .command").is_some());
    for label in ["Show me", "Insert", "Insert in terminal"] {
        assert!(page.button(label).is_none(), "{label}");
    }
    page.submit("").await;
    page.click("I'm done").await;
    assert!(page.find(".earned").is_none());

    page.click("Hint").await;
    let page = page.reload().await;
    assert_contains(&page.text(".unaided-status"), "To earn Unaided");
    activate(&page).await;
    page.click("I'm done").await;
    assert_eq!(page.text(".earned .badge"), "Completed");

    page.click("Try again").await;
    activate(&page).await;
    page.click("I'm done").await;
    let page = go(page, SUMMARY).await;
    assert_contains(
        &page.text("[aria-label='What you did unaided']"),
        "Activate a cluster",
    );
    assert_contains(
        &page.text("[aria-label='Lessons remaining']"),
        "Create and manage users",
    );
    assert!(page.find("a[href='#/runbook/activate-linux']").is_some());
}

/// Selects an option, submits it with Enter, and returns whether it was right.
async fn answer(page: &TestPage, number: usize) -> bool {
    let option = format!(".question-option:nth-of-type({number}) input");
    page.click_element(&option).await;
    assert_eq!(page.text(".quiz-feedback"), "");
    page.get(&option)
        .dispatch_event(&keydown_event("Enter", |_| ()))
        .unwrap();
    wait_for_render().await;
    page.text(".quiz-feedback .callout-title") == "Correct"
}

#[wasm_bindgen_test]
async fn a_missed_question_is_listed_but_does_not_change_the_result() {
    let page = TestPage::fresh(GUIDED).await;
    activate(&page).await;
    let mut right = 1;
    while !answer(&page, right).await {
        right += 1;
    }
    page.click("Continue").await;
    wait_until("the next question to get focus", || {
        focused_id() == "quiz-heading"
    })
    .await;
    assert_contains(&page.text("#quiz-heading"), "2 of");
    assert!(
        page.find(".takeaways").is_none(),
        "they give away the answers"
    );
    page.click("Skip the questions").await;

    page.click("Answer the questions").await;
    assert!(!answer(&page, right % 3 + 1).await);
    assert!(answer(&page, right).await);
    let page = go(page, SUMMARY).await;
    assert_contains(
        &page.text(".standings li:has(.badge)"),
        "Retry 1 missed question",
    );
    assert_eq!(page.text(".standings .badge"), "Completed");

    let page = go(page, GUIDED).await;
    assert!(answer(&page, right).await);
    let page = go(page, SUMMARY).await;
    assert!(!page.text("main").contains("missed question"));
    wait_for_text(&page, "PRECO").await;

    let page = go(page, GUIDED).await;
    assert_contains(&page.text("#quiz-heading"), "1 of 2");
    page.click("Skip the questions").await;
    assert_contains(&page.text(".earned"), "1 of 3 correct");
}

#[wasm_bindgen_test]
async fn unsaved_progress_and_answers_are_exported_and_later_merged() {
    let page = TestPage::fresh(GUIDED).await;
    let full = fail_writes_if("key.endsWith('.progress')");
    activate(&page).await;
    answer(&page, 1).await;
    let export = page.in_settings(download(&page, "Export everything")).await;
    let page = go(page, COURSE).await;
    assert_eq!(page.text(".lesson-list .badge"), "Completed");

    drop(full);
    write_from_other_tab(
        storage::PROGRESS_KEY,
        r#"{"format":1,"lessons":{"users":{"complete":true,"done":[]}}}"#,
    );
    page.click("Retry saving").await;
    let stored = read_record(storage::PROGRESS_KEY).unwrap();
    assert_contains(&stored, r#""users":{"complete":true"#);
    assert_contains(&stored, r#""activate-linux":{"complete":true"#);
    page.close().await;

    TestPage::fresh("#/").await.close().await;
    storage::import(&storage::read_file(&export).unwrap()).unwrap();
    let imported = storage::read_progress().0.lesson("activate-linux");
    assert_eq!(imported.best, Some(Achievement::Completed));
    assert_eq!(imported.answers.len(), 1);
}

#[wasm_bindgen_test]
async fn the_summary_names_the_system_that_was_done_unaided() {
    let record = r#"{"format":1,"lessons":{
        "activate-linux":{"complete":true,"done":["connect"]},
        "activate-windows-unaided":{"complete":true,"done":[],"best":"unaided"}}}"#;
    let page = TestPage::with_record(SUMMARY, storage::PROGRESS_KEY, record).await;
    assert_contains(&page.text("[aria-label='What you did unaided']"), "Windows");
}

async fn download_course(page: &TestPage) -> saved::Value {
    set_field(page, "#summary-name", "Ann");
    saved::parse(&download(page, "Download result").await).unwrap()
}

#[wasm_bindgen_test]
async fn the_course_result_has_the_attempts_and_the_very_first_answers() {
    let page = TestPage::fresh(GUIDED).await;
    activate(&page).await;
    let first = answer(&page, 1).await;
    let mut option = 1;
    loop {
        if page.button("Continue").is_some() {
            page.click("Continue").await;
        }
        page.click("Skip the questions").await;
        page.click("Answer the questions").await;
        option += 1;
        if answer(&page, option).await != first {
            break;
        }
    }

    let page = go(page, SUMMARY).await;
    page.click("Download result").await;
    wait_for_text(&page, "Enter your name first.").await;
    let file = download_course(&page).await;
    assert_eq!(file["results"][0]["exercise"], "activate-linux");
    let answers = file["progress"]["activate-linux"]["first_answers"]
        .as_object()
        .unwrap();
    assert_eq!(answers.values().collect::<Vec<_>>(), [first]);
}

#[wasm_bindgen_test]
async fn an_unaided_exam_counts_once_it_is_submitted() {
    let exam = format!("{UNAIDED}?exam=30");
    let page = TestPage::fresh(&exam).await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    activate(&page).await;

    let page = go(page, SUMMARY).await;
    assert_contains(&page.text(".lead"), "You completed 0 of");
    set_field(&page, "#summary-name", "Ann");
    page.click("Download result").await;
    wait_for_text(&page, "Submit your exam").await;

    let page = go(page, &exam).await;
    page.click("Submit").await;
    page.click("Submit exam").await;
    wait_for_text(&page, "Exam result").await;
    let page = go(page, COURSE).await;
    assert_eq!(page.text(".lesson-list .badge"), "Unaided");
    let page = go(page, SUMMARY).await;
    assert_eq!(
        download_course(&page).await["results"][0]["exercise"],
        "activate-linux-unaided"
    );
}

#[wasm_bindgen_test]
async fn damage_is_shown_everywhere_until_a_clean_attempt() {
    const DAMAGED: &str = "Completed with damage";
    let page = TestPage::fresh(GUIDED).await;
    page.click(CONNECT).await;
    page.submit_all(&ACTIVATE[..6]).await;
    page.submit_all(&["createUser CO deputy password1", "y", "logoutHSM"])
        .await;
    page.submit_all(&["loginHSM CO admin wrong-one"; 6]).await;
    page.submit("quit").await;
    page.click("Skip the questions").await;
    assert_eq!(page.text(".earned .badge"), DAMAGED);
    let page = go(page, COURSE).await;
    assert_eq!(page.text(".lesson-list .badge"), DAMAGED);
    assert_contains(
        &read_record(storage::PROGRESS_KEY).unwrap(),
        r#""format":2"#,
    );

    // Downloading a result credits its attempts again.
    let page = go(page, SUMMARY).await;
    download_course(&page).await;
    let page = page.reload().await;
    let revisit = page.text("[aria-label='What to revisit']");
    assert_contains(&revisit, DAMAGED);
    assert_contains(&revisit, "Do it without damage");

    let mut page = go(page, "#/result/activate-linux").await;
    page.provide_certificates(crate::teaching::certificates())
        .await;
    wait_for_text(&page, "Damage: ").await;
    assert_contains(&page.text(".page-header"), DAMAGED);

    let page = go(page, GUIDED).await;
    page.click("Start over").await;
    activate(&page).await;
    let page = go(page, COURSE).await;
    assert_eq!(page.text(".lesson-list .badge"), "Completed");
    assert_contains(
        &read_record(storage::PROGRESS_KEY).unwrap(),
        r#""format":2"#,
    );
}

#[wasm_bindgen_test]
async fn saved_damage_opens_and_is_imported() {
    let (_, rest) = include_str!("../samples/saved.txt")
        .split_once("name progress-with-damage\nprogress ")
        .unwrap();
    let record = rest.lines().next().unwrap();
    let page = TestPage::with_record(COURSE, storage::PROGRESS_KEY, record).await;
    assert_eq!(page.text(".lesson-list .badge"), "Completed with damage");
    let export = storage::export_everything(Vec::new());
    page.close().await;

    for (best, has_damage) in [("watched", true), ("completed", false)] {
        let existing = format!(
            r#"{{"format":1,"lessons":{{
                "activate-linux":{{"complete":true,"done":[],"best":"{best}"}}}}}}"#
        );
        let page = TestPage::with_record(COURSE, storage::PROGRESS_KEY, &existing).await;
        page.close().await;
        storage::import(&storage::read_file(&export).unwrap()).unwrap();
        let merged = storage::read_progress().0.lesson("activate-linux");
        assert_eq!(merged.best, Some(Achievement::Completed));
        assert_eq!(merged.has_damage, has_damage, "{best}");
    }
}

#[wasm_bindgen_test]
async fn a_learner_who_finished_nothing_can_download_a_course_result() {
    let page = TestPage::fresh(GUIDED).await;
    page.click(CONNECT).await;
    let page = go(page, COURSE).await;
    page.click_element(&format!("a[href='{SUMMARY}']")).await;
    wait_for_text(&page, "You completed 0 of").await;
    let file = download_course(&page).await;
    assert_eq!(file["results"][0]["exercise"], "activate-linux");
}
