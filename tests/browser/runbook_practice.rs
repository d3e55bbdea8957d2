//! A runbook beside its practice lab.

use hsm_dojo::web::{addresses::Route, browser};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    TestPage, all_records, assert_contains, read_record, wait_for_lab, wait_for_render,
    wait_for_text, wait_until,
};

const PRACTICE: &str = "#/lesson/practice-activate-cloudhsm-cli-linux";

const SURPRISE_LINK: &str = "a[href^='#/lesson/practice-activate-cloudhsm-cli-linux-']";

/// Someone else activates the cluster just before step 7.
const ALREADY_ACTIVATED: &str = "#/lesson/practice-activate-cloudhsm-cli-linux-4";

/// Runs each of the current step's commands.
async fn run_step(page: &TestPage) {
    let run = ".current-step button[aria-label^='Run: ']";
    let blocks = page.get(".current-step").query_selector_all(run).unwrap();
    for index in 0..blocks.length() {
        let button: web_sys::HtmlElement = blocks.get(index).unwrap().unchecked_into();
        button.click();
        wait_for_render().await;
        wait_until("the prompt", || page.is_ready()).await;
    }
}

async fn finish_step(page: &TestPage, answers: &[&str]) {
    run_step(page).await;
    page.submit_all(answers).await;
    page.click("Check off").await;
}

#[wasm_bindgen_test]
async fn practice_runs_to_the_end_without_touching_the_runbook_or_the_progress() {
    let key = "hsm-dojo.1.runbook.activate-cloudhsm-cli-linux";
    let record = r#"{"format":1,"value":{"values":{"HSM_IP":"192.0.2.7"},"checked":["quit-cli"]}}"#;
    let page = TestPage::with_record("#/runbook/activate-cloudhsm-cli-linux", key, record).await;
    page.click_element(&format!("a[href='{PRACTICE}']")).await;
    wait_for_lab(&page).await;

    finish_step(&page, &["yes"]).await;
    assert_contains(&page.text(".current-step"), "CLUSTER_ID='cluster-");
    for _ in 0..7 {
        finish_step(&page, &[]).await;
    }
    let page = page.reload().await;
    wait_for_lab(&page).await;
    assert_eq!(page.step_state("activate"), "current");
    assert_eq!(page.step_state("quit-cli"), "todo");
    assert_contains(&page.text(".current-step"), "enter Kiyomizu7 twice");

    finish_step(&page, &["Own-Passw0rd", "Own-Passw0rd"]).await;
    assert_contains(&page.text(".current-step"), "enter <AdminPassword>");
    finish_step(&page, &["Own-Passw0rd"]).await;
    finish_step(&page, &["Nanzenji4", "Nanzenji4"]).await;
    finish_step(&page, &["Nanzenji4"]).await;
    finish_step(&page, &[]).await;
    finish_step(&page, &[]).await;

    wait_for_text(&page, "The job is done").await;
    assert!(page.find(SURPRISE_LINK).is_some());
    assert_contains(&page.text(".practice-changes"), "Added user deputy");
    assert!(page.find(".lesson-summary .review").is_some());
    assert_eq!(read_record(key).as_deref(), Some(record));
    for (key, _) in all_records() {
        assert!(
            !key.contains(".attempt.") && !key.ends_with(".progress"),
            "{key}"
        );
    }
}

#[wasm_bindgen_test]
async fn a_command_is_never_entered_as_an_answer() {
    let page = TestPage::fresh(PRACTICE).await;
    run_step(&page).await;
    let before = page.output();
    run_step(&page).await;
    assert_eq!(page.output(), before);
    assert_contains(&page.notes(), "isn't ready for a command");
}

#[wasm_bindgen_test]
async fn a_terminal_opens_on_either_machine() {
    let page = TestPage::fresh(PRACTICE).await;
    finish_step(&page, &["yes"]).await;
    page.click("+ Local").await;
    page.click("+ Instance").await;
    wait_for_text(&page, "3: Client instance").await;
    assert_contains(&page.text(".terminal-tabs"), "2: Local computer");
}

#[wasm_bindgen_test]
async fn the_resume_block_restores_the_values_in_a_new_terminal() {
    let page = TestPage::fresh(PRACTICE).await;
    finish_step(&page, &["yes"]).await;
    page.click("+ Instance").await;
    wait_for_text(&page, "2: Client instance").await;
    page.click_element(".lesson-now > details button[aria-label^='Run: ']")
        .await;
    let output = || page.text(".terminal:not([hidden])");
    wait_until("the block", || output().contains("$ CLUSTER_ID='cluster-")).await;
    assert_contains(&output(), "~]$ export AWS_REGION='us-west-2'");
}

#[wasm_bindgen_test]
async fn a_command_runs_only_in_the_terminal_that_its_step_names() {
    let page = TestPage::fresh("#/lesson/practice-activate-linux").await;
    finish_step(&page, &["yes"]).await;
    while page.step_state("test-officer") != "current" {
        page.click("Check off").await;
    }
    run_step(&page).await;
    assert_contains(&page.notes(), "belongs in another terminal");
    assert!(!page.output().contains("cloudhsm_mgmt_util"));

    page.click("Open that terminal").await;
    run_step(&page).await;
    wait_for_text(&page, "E2E enabled on server 0").await;
}

#[wasm_bindgen_test]
async fn practice_has_no_result_or_exam_and_is_closed_during_one() {
    for address in [
        "#/result/practice-tear-down",
        "#/lesson/practice-tear-down?exam=30",
    ] {
        assert!(
            matches!(Route::parse(address), Route::Unknown(_)),
            "{address}"
        );
    }

    let exam = "#/lesson/activate-cloudhsm-cli-linux?exam=30";
    let page = TestPage::fresh(exam).await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    page.close().await;
    let page = TestPage::open(PRACTICE).await;
    wait_for_lab(&page).await;
    assert_eq!(browser::hash(), exam);
}

#[wasm_bindgen_test]
async fn checking_off_without_typing_does_not_do_the_job() {
    let page = TestPage::fresh(PRACTICE).await;
    assert_contains(&page.text(".step-decision"), "Not run yet");
    assert!(page.button("Mark as failed").is_none());
    while page.find(".current-step").is_some() {
        page.click("Check off").await;
    }
    assert_contains(&page.text(".fell-short h2"), "The job isn't done");
    assert_contains(&page.text(".lesson-summary"), "You never connected");
    assert!(page.find(SURPRISE_LINK).is_none());

    page.click("Go back to step 1").await;
    assert_eq!(page.step_state("connect"), "current");
}

#[wasm_bindgen_test]
async fn a_surprise_hides_its_problem_and_survives_a_reload() {
    let page = TestPage::fresh(PRACTICE).await;
    finish_step(&page, &["yes"]).await;
    page.close().await;
    let is_ordinary = |(key, _): &(String, String)| key.ends_with("-linux");
    let ordinary = || -> Vec<_> { all_records().into_iter().filter(is_ordinary).collect() };
    let before = ordinary();
    assert!(!before.is_empty());

    let page = TestPage::open(ALREADY_ACTIVATED).await;
    wait_for_lab(&page).await;
    finish_step(&page, &["yes"]).await;
    for _ in 0..5 {
        finish_step(&page, &[]).await;
    }
    for revealing in [".cluster-state", "#tab-review", "#step-advice"] {
        assert!(page.find(revealing).is_none(), "{revealing}");
    }
    assert!(!page.text(".current-step").contains("If it fails"));
    assert!(page.button("Stop here").is_none());
    run_step(&page).await;
    page.click("Mark as failed").await;

    let page = page.reload().await;
    wait_for_lab(&page).await;
    assert_contains(&page.text("#step-advice"), "Otherwise, stop.");
    page.click("Check off").await;
    page.click("Check off").await;
    page.click("Mark as failed").await;
    page.click("Stop here").await;
    assert_contains(&page.text(".fell-short h2"), "but mishandled it");

    page.click("Go back to step 7").await;
    page.click("Stop here").await;
    let page = page.reload().await;
    wait_for_text(&page, "You were right to stop").await;
    assert_contains(&page.text(".debrief"), "Someone else has just activated");
    assert_eq!(ordinary(), before);
}

#[wasm_bindgen_test]
async fn a_runbook_offers_a_surprise_only_if_it_has_one() {
    let page = TestPage::fresh("#/runbook/activate-cloudhsm-cli-linux").await;
    page.click_element(SURPRISE_LINK).await;
    wait_for_text(&page, "Something may be wrong").await;
    page.close().await;

    let page = TestPage::open("#/runbook/mutual-tls").await;
    wait_for_text(&page, "The day before, practice").await;
    assert!(!page.text("main").contains("surprise"));
}
