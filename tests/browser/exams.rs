//! Tests for taking and submitting an exam, and for the attempts recorded in a result file.

use dojo_lab::RecordedInput;
use hsm_dojo::web::{browser, settings::import_text};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    CMU, TestPage, all_records, assert_contains, download, download_result, fail_writes_if,
    read_record, wait_for_lab, wait_for_text, wait_until, write_from_other_tab,
};

const ID: &str = "activate-linux";
const LESSON: &str = "#/lesson/activate-linux";
const EXAM: &str = "#/lesson/activate-linux?exam=30";
const EXAM_SESSION: &str = "hsm-dojo.1.exam.exam-30.activate-linux";
const CONNECT: &str = "Connect to the client instance";

/// The verdict follows the replay, which needs the HSMs' certificates.
async fn wait_for_verdict(page: &mut TestPage) {
    page.provide_certificates(crate::teaching::certificates())
        .await;
    wait_until("the verdict", || page.find(".verdict").is_some()).await;
}

#[wasm_bindgen_test]
async fn attempts_survive_starting_over_and_importing_older_files() {
    let page = TestPage::fresh(LESSON).await;
    page.click(CONNECT).await;
    let lab = page.in_settings(download(&page, "Export this lab")).await;
    let everything = download(&page, "Export everything").await;
    page.click("Hint").await;
    page.click("Start over").await;
    let page = page.reload().await;
    page.submit_all(&["pwd", "ls"]).await;

    for file in [&everything, &lab] {
        import_text(file).unwrap();
    }

    let page = page.reload().await;
    page.submit("pwd").await;
    let (result, _) = download_result(&page, ID, "Ann").await;

    // Summarize each attempt as `(hints, commands, starts_with_gap)`. A gap marks missing inputs.
    let summarize = |entry: &dojo_classroom::results::AttemptEntry| {
        (
            entry.claim.hints,
            entry.claim.commands,
            entry.inputs[0].input == RecordedInput::Gap,
        )
    };
    assert_eq!(
        result.attempts.iter().map(summarize).collect::<Vec<_>>(),
        [(1, 0, false), (0, 1, false), (0, 2, false)]
    );
    let mut page = page;
    wait_for_verdict(&mut page).await;
    assert_eq!(page.text(".attempt:nth-of-type(2) .badge"), "Incomplete");
}

#[wasm_bindgen_test]
async fn exported_lab_carries_attempt_to_another_browser() {
    let page = TestPage::fresh(LESSON).await;
    page.submit("pwd").await;
    let file = page.in_settings(download(&page, "Export this lab")).await;
    page.close().await;
    let page = TestPage::fresh("#/").await;
    import_text(&file).unwrap();
    wait_for_lab(&page).await;
    page.submit("ls").await;
    let (result, _) = download_result(&page, ID, "Ann").await;
    assert_eq!(result.attempts.len(), 1);
    assert_eq!(result.attempts[0].claim.commands, 2);
    assert_eq!(result.attempts[0].inputs.len(), 2);
}

#[wasm_bindgen_test]
async fn result_requires_attempt_and_name() {
    let page = TestPage::fresh("#/result/users").await;
    assert_eq!(page.text("h1"), "No result yet");
    browser::navigate(LESSON);
    wait_for_lab(&page).await;
    page.submit("pwd").await;
    browser::navigate("#/result/activate-linux");
    wait_for_text(&page, "Your name").await;

    page.click("Download result").await;
    wait_for_text(&page, "Enter your name first.").await;
}

#[wasm_bindgen_test]
async fn exam_is_timed_disables_help_and_cannot_be_retaken() {
    let page = TestPage::fresh(LESSON).await;
    page.submit("touch mine").await;
    browser::navigate(EXAM);
    wait_for_text(&page, "You have 30 minutes to complete").await;
    assert!(page.find("[aria-label='Terminal']").is_none());

    page.click("Start exam").await;
    wait_for_lab(&page).await;
    let page = page.reload().await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin Wrong-one1"])
        .await;
    for label in ["Show me", "Hint", "Undo", "Start over"] {
        assert!(page.button(label).is_none(), "{label}");
    }
    assert!(!page.notes().contains("Coach"));
    assert!(page.find(".unmet-conditions").is_none());
    assert!(page.text("[role=timer]").ends_with(" left"));

    let file = page.in_settings(download(&page, "Export this lab")).await;
    assert_contains(&import_text(&file).unwrap_err(), "can't replace an exam");

    // During an exam, the lesson's other URLs redirect back to the exam.
    for address in [
        LESSON,
        "#/result/activate-linux",
        "#/lesson/activate-linux?exam=31",
    ] {
        browser::navigate(address);
        wait_until("the redirect to the exam", || {
            browser::hash() == EXAM && page.button("Submit").is_some()
        })
        .await;
        wait_for_lab(&page).await;
    }

    page.click("Submit").await;
    page.click("Submit exam").await;
    wait_for_text(&page, "Exam result").await;
    browser::navigate("#/lesson/activate-linux?exam=31");
    wait_for_text(&page, "Only the first exam attempt counts").await;
    browser::navigate(EXAM);
    wait_until("the redirect to the result", || {
        browser::hash() == "#/result/activate-linux"
    })
    .await;

    let (result, text) = download_result(&page, ID, "Ann").await;
    let exams: Vec<_> = result
        .attempts
        .iter()
        .map(|entry| (entry.start.exam, entry.claim.mistake_count()))
        .collect();
    assert_eq!(exams, [(None, 0), (Some(30), 1)]);
    assert_eq!(result.graded_index(), Some(1));
    assert!(!text.contains("Wrong-one1"));
    assert!(
        all_records()
            .iter()
            .all(|(_, text)| !text.contains("Wrong-one1"))
    );
    assert!(
        read_record("hsm-dojo.1.lab.activate-linux")
            .unwrap()
            .contains("mine"),
        "the exam shouldn't affect the practice lab"
    );
}

#[wasm_bindgen_test]
async fn exam_ends_at_time_limit_even_without_input() {
    let page = TestPage::fresh(EXAM).await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    // Backdate the start of the exam so that its time has run out.
    write_from_other_tab(
        EXAM_SESSION,
        r#"{"format":1,"value":{"began":1000,"is_over":false}}"#,
    );
    wait_for_text(&page, "Exam result").await;
    let mut page = page;
    wait_for_verdict(&mut page).await;
    assert_eq!(page.text(".verdict"), "Timed out");
    assert_contains(&page.text("main [role=alert]"), "Time's up.");
    assert_contains(&page.text("main"), "0 of 5 goals met in 30 min 0 s");
    assert_contains(&read_record(EXAM_SESSION).unwrap(), r#""is_over":true"#);
}

#[wasm_bindgen_test]
async fn exam_can_be_submitted_when_storage_is_full() {
    let page = TestPage::fresh(EXAM).await;
    let _full = fail_writes_if("true");
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    page.submit("pwd").await;
    page.click("Submit").await;
    wait_until("the number of unfinished steps", || {
        page.text("dialog[open]")
            .contains("5 unfinished steps will count as incomplete")
    })
    .await;
    page.click("Submit exam").await;
    wait_for_text(&page, "Exam result").await;

    let (result, _) = download_result(&page, ID, "Ann").await;
    assert_eq!(result.attempts[0].claim.commands, 1);
    assert_eq!(result.attempts[0].exam_end.unwrap().name(), "submitted");
}

#[wasm_bindgen_test]
async fn running_exam_is_shown_on_other_pages_and_warns_when_time_is_low() {
    let page = TestPage::fresh(EXAM).await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    browser::navigate("#/practice");
    let bar_says = |text| {
        page.find(".exam-bar")
            .and_then(|bar| bar.text_content())
            .is_some_and(|bar| bar.contains(text))
    };
    wait_until("the reminder", || bar_says("Exam in progress")).await;
    assert_eq!(page.get(".exam-bar a").get_attribute("href").unwrap(), EXAM);

    let began = browser::now_millis() - 26 * 60_000;
    let session = format!(r#"{{"format":1,"value":{{"began":{began},"is_over":false}}}}"#);
    write_from_other_tab(EXAM_SESSION, &session);
    wait_until("the warning", || bar_says("Less than 5 minutes left.")).await;
    browser::navigate(EXAM);
    wait_for_lab(&page).await;
    assert_eq!(
        page.text(".exam-bar [role=status]"),
        "Less than 5 minutes left."
    );
}

#[wasm_bindgen_test]
async fn exam_that_timed_out_while_the_app_was_closed_is_shown_until_its_result_is_opened() {
    let session = r#"{"format":1,"value":{"began":1000,"is_over":false}}"#;
    let page = TestPage::with_record("#/", EXAM_SESSION, session).await;
    assert_contains(&page.text(".exam-bar"), "Your exam has ended.");
    page.click_element(".exam-bar a").await;
    wait_until("the result page", || {
        browser::hash().starts_with("#/result/")
    })
    .await;
    page.close().await;
    assert!(TestPage::open("#/").await.find(".exam-bar").is_none());
}

#[wasm_bindgen_test]
async fn learners_name_is_remembered() {
    let page = TestPage::fresh(LESSON).await;
    page.submit("pwd").await;
    download_result(&page, ID, "Ann").await;
    let page = page.reload().await;
    wait_for_text(&page, "Your name").await;
    assert_eq!(browser::field_value(&page.get("main input")), "Ann");
}

#[wasm_bindgen_test]
async fn invalid_exam_address_is_not_found() {
    for address in [
        "#/lesson/users?exam=0",
        "#/lesson/users?exam=601",
        "#/lesson/users?exam",
        "#/lesson/users?exam=3o",
        "#/sandbox?exam=5",
    ] {
        let page = TestPage::fresh(address).await;
        assert_eq!(page.text("h1"), "Page not found", "{address}");
        assert_contains(&page.text("main"), "from 1 to 600");
    }
}

#[wasm_bindgen_test]
async fn answer_key_is_closed_during_an_exam() {
    let page = TestPage::fresh(EXAM).await;
    page.click("Start exam").await;
    browser::navigate("#/instructors/answers");
    wait_for_text(&page, "isn't available while you're taking an exam").await;
    assert!(page.find("[aria-label=Answers]").is_none());
}

#[wasm_bindgen_test]
async fn submitted_tab_counts_even_if_the_other_could_not_tell_that_it_was_stale() {
    for lab_is_saved in [true, false] {
        let older = TestPage::fresh(EXAM).await;
        older.click("Start exam").await;
        wait_for_lab(&older).await;
        older.submit("pwd").await;

        // Two apps in one document share storage, but get no `storage` events from each other.
        let newer = TestPage::open(EXAM).await;
        let _full = (!lab_is_saved).then(|| fail_writes_if("key.includes('.lab.')"));
        newer.click(CONNECT).await;
        older.submit("ls").await;
        older.close().await;
        newer.click("Submit").await;
        newer.click("Submit exam").await;
        wait_for_text(&newer, "Exam result").await;

        let (result, _) = download_result(&newer, ID, "Ann").await;
        assert_eq!(result.attempts.len(), if lab_is_saved { 1 } else { 2 });
        assert_eq!(result.graded().unwrap().claim.points(), 1);
    }
}

#[wasm_bindgen_test]
async fn a_ticket_result_names_its_misses_except_during_an_exam() {
    const RESULT: &str = "#/result/activate-linux-unaided";
    let mut page = TestPage::fresh("#/lesson/activate-linux-unaided").await;
    page.provide_certificates(crate::teaching::certificates())
        .await;
    page.submit("pwd").await;
    browser::navigate(RESULT);
    wait_for_text(&page, "You haven't logged in to the activated cluster").await;

    browser::navigate(EXAM);
    wait_for_text(&page, "Start exam").await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    browser::navigate(RESULT);
    wait_until("the redirect to the exam", || browser::hash() == EXAM).await;
}

#[wasm_bindgen_test]
async fn a_scenario_exam_names_its_damage_with_the_verdict() {
    let mut page = TestPage::fresh("#/lesson/repair-closed-port?exam=10").await;
    wait_for_text(&page, "graded on the state of the lab").await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    page.click(CONNECT).await;
    page.submit_all(&[
        "G=$(aws cloudhsmv2 describe-clusters --query 'Clusters[0].SecurityGroup' --output text)",
        "aws ec2 authorize-security-group-ingress --group-id $G --protocol tcp --port 2223-2225 \
         --cidr 0.0.0.0/0 > out",
        "/opt/cloudhsm/bin/cloudhsm-cli user list",
    ])
    .await;
    assert_contains(&page.text("#pane-lesson"), "checked after the exam ends");

    page.click("Submit").await;
    page.click("Submit exam").await;
    wait_for_text(&page, "Checking your work").await;
    assert!(page.find(".badge").is_none());
    wait_for_verdict(&mut page).await;
    let header = page.text(".page-header");
    assert_contains(&header, "Incomplete");
    assert_contains(&header, "(1 point)");
    assert_contains(&header, "HSM ports are open");
}
