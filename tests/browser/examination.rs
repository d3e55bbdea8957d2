//! Attempts that nothing removes, the result that has them, and an examination from its rules to its end.

use hsm_dojo::{
    lab::Done,
    web::{browser, settings::import_text},
};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{
    handing::{agreeing, download, hand_in, in_lab, sees},
    test_page::{CMU, TestPage, full_for, other_tab_writes, record, stored, until},
};

const ID: &str = "activate-linux";
const LESSON: &str = "#/lesson/activate-linux";
const EXAM: &str = "#/lesson/activate-linux?exam=30";
const SITTING: &str = "hsm-dojo.1.exam.exam-30.activate-linux";
const CONNECT: &str = "Connect to the client instance";

#[wasm_bindgen_test]
async fn neither_a_new_start_nor_an_older_file_removes_an_attempt() {
    let page = TestPage::fresh(LESSON).await;
    page.press(CONNECT).await;
    let (lab, everything) = (
        download(&page, "Export this lab").await,
        download(&page, "Export everything").await,
    );
    page.press("Hint").await;
    page.press("Start over").await;
    let page = page.reload().await;
    page.submit_all(&["pwd", "ls"]).await;
    for file in [&everything, &lab] {
        import_text(file).unwrap();
    }
    let page = page.reload().await;
    page.submit("pwd").await;
    let (result, _) = hand_in(&page, ID, "Ann").await;
    let said = |entry: &hsm_dojo::results::Entry| {
        (
            entry.claim.hints,
            entry.claim.commands,
            entry.inputs[0].input == Done::Gap,
        )
    };
    assert_eq!(
        result.attempts.iter().map(said).collect::<Vec<_>>(),
        [(1, 0, false), (0, 1, false), (0, 2, false)]
    );
    assert!(
        page.text("main").contains("Attempt 2: 1 of 5 steps"),
        "{}",
        page.text("main")
    );
}

#[wasm_bindgen_test]
async fn the_file_of_a_lab_takes_its_attempt_to_another_browser() {
    let page = TestPage::fresh(LESSON).await;
    page.submit("pwd").await;
    let file = download(&page, "Export this lab").await;
    page.close().await;
    let page = TestPage::fresh("#/").await;
    import_text(&file).unwrap();
    in_lab(&page).await;
    page.submit("ls").await;
    let (result, _) = hand_in(&page, ID, "Ann").await;
    assert_eq!(
        (
            result.attempts.len(),
            result.attempts[0].claim.commands,
            result.attempts[0].inputs.len()
        ),
        (1, 2, 2)
    );
}

#[wasm_bindgen_test]
async fn a_result_needs_an_attempt_and_a_name() {
    let page = TestPage::fresh("#/result/users").await;
    assert_eq!(page.text("h1"), "No result yet");
    browser::go(LESSON);
    in_lab(&page).await;
    page.submit("pwd").await;
    browser::go("#/result/activate-linux");
    sees(&page, "Your name").await;
    page.press("Download result").await;
    sees(&page, "Enter your name first.").await;
}

#[wasm_bindgen_test]
async fn an_examination_has_a_clock_and_no_help_and_is_taken_once() {
    let _yes = agreeing();
    let page = TestPage::fresh(LESSON).await;
    page.submit("touch mine").await;
    browser::go(EXAM);
    sees(&page, "You have 30 minutes to complete").await;
    assert!(page.find("[aria-label='Terminal']").is_none());
    page.press("Start exam").await;
    in_lab(&page).await;
    let page = page.reload().await;
    page.press(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin Wrong-one1"])
        .await;
    for help in ["Show me", "Hint", "Undo", "Start over"] {
        assert!(page.button(help).is_none(), "{help}");
    }
    assert!(
        !page.notes().contains("Coach")
            && page.find(".missing").is_none()
            && page.text("[role=timer]").ends_with(" left")
    );
    assert!(
        import_text(&download(&page, "Export this lab").await)
            .unwrap_err()
            .contains("can't replace an exam")
    );
    for helping in [
        LESSON,
        "#/result/activate-linux",
        "#/lesson/activate-linux?exam=31",
    ] {
        browser::go(helping);
        until("the examination again", || {
            browser::hash() == EXAM && page.button("Submit").is_some()
        })
        .await;
        in_lab(&page).await;
    }
    page.press("Submit").await;
    sees(&page, "Exam result").await;
    browser::go("#/lesson/activate-linux?exam=31");
    sees(&page, "Only the first exam attempt counts").await;
    browser::go(EXAM);
    until("the result again", || {
        browser::hash() == "#/result/activate-linux"
    })
    .await;
    let (result, text) = hand_in(&page, ID, "Ann").await;
    let exams: Vec<_> = result
        .attempts
        .iter()
        .map(|entry| (entry.start.exam, entry.claim.mistake_count()))
        .collect();
    assert_eq!(
        (exams, result.counting()),
        (vec![(None, 0), (Some(30), 1)], Some(1))
    );
    assert!(
        !text.contains("Wrong-one1")
            && stored()
                .iter()
                .all(|(_, text)| !text.contains("Wrong-one1"))
    );
    assert!(
        record("hsm-dojo.1.lab.activate-linux")
            .unwrap()
            .contains("mine"),
        "the practice is as it was"
    );
}

#[wasm_bindgen_test]
async fn an_examination_ends_with_its_time_also_if_nothing_was_typed() {
    let page = TestPage::fresh(EXAM).await;
    page.press("Start exam").await;
    in_lab(&page).await;
    other_tab_writes(
        SITTING,
        r#"{"format":1,"value":{"began":1000,"is_over":false}}"#,
    );
    sees(&page, "Exam result").await;
    assert!(
        page.text(".verdict") == "0 of 5 steps"
            && record(SITTING).unwrap().contains(r#""is_over":true"#)
    );
}

#[wasm_bindgen_test]
async fn an_examination_can_be_handed_in_where_nothing_is_stored() {
    let (_yes, page) = (agreeing(), TestPage::fresh(EXAM).await);
    let _full = full_for("true");
    page.press("Start exam").await;
    in_lab(&page).await;
    page.submit("pwd").await;
    page.press("Submit").await;
    sees(&page, "Exam result").await;
    assert_eq!(
        hand_in(&page, ID, "Ann").await.0.attempts[0].claim.commands,
        1
    );
}

#[wasm_bindgen_test]
async fn a_wrong_examination_is_no_exercise_with_help() {
    for address in [
        "#/lesson/users?exam=0",
        "#/lesson/users?exam=601",
        "#/lesson/users?exam",
        "#/lesson/users?exam=3o",
        "#/sandbox?exam=5",
    ] {
        assert_eq!(
            TestPage::fresh(address).await.text("h1"),
            "Page not found",
            "{address}"
        );
    }
}
