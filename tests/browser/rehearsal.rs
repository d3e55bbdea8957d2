//! Tests what the rehearsal page stores and asks for.

use dojo_lab::save::WORLD_FORMAT;
use hsm_dojo::web::{browser, storage};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{
    support::{
        TestPage, assert_contains, choose_files, download, fire_event, focused_id, read_record,
        set_field, wait_for_render, wait_for_text,
    },
    teaching::certificates,
};

const KEY: &str = "hsm-dojo.1.runbook.rehearsal";

#[wasm_bindgen_test]
async fn a_runbook_from_0_1_2_opens_whole_and_is_saved_without_its_passwords() {
    let record = include_str!("../samples/rehearsal-with-passwords-1.json");
    let has_password = || storage::export_everything(Vec::new()).contains("Made-up");
    let mut page = TestPage::with_record("#/rehearse", KEY, record).await;
    page.provide_certificates(certificates()).await;
    wait_for_text(&page, "got 9 and 9").await;
    assert!(!has_password());

    let mut page = page.reload().await;
    page.provide_certificates(certificates()).await;
    wait_for_text(&page, "Enter them again to resume.").await;
    for (number, password) in [(1, "Made-up-11"), (2, "Made-up-222")] {
        let id = format!("#all-value-runbookpassword{number}");
        fill(&page, &id, password).await;
        wait_for_text(&page, &format!("Values ({number} of 2)")).await;
    }
    page.click("Resume").await;
    wait_for_text(&page, "got 10 and 11").await;
    assert!(!has_password());
    page.close().await;
}

async fn open(name: &str, source: &str) -> TestPage {
    let mut page = TestPage::fresh("#/rehearse").await;
    page.provide_certificates(certificates()).await;
    wait_for_text(&page, "Rehearse pasted text").await;
    choose_files(&page, &[(name, source)]);
    wait_for_text(&page, "Run the rest").await;
    page
}

async fn fill(page: &TestPage, selector: &str, value: &str) {
    set_field(page, selector, value);
    fire_event(&page.get(selector), "change");
    wait_for_render().await;
}

#[wasm_bindgen_test]
async fn nothing_reruns_until_the_unsaved_inputs_are_supplied_or_dropped() {
    let record = include_str!("../samples/rehearsal-2.json");
    let mut page = TestPage::with_record("#/rehearse", KEY, record).await;
    page.provide_certificates(certificates()).await;
    wait_for_text(&page, "Enter them again to resume.").await;
    fill(&page, "#resume-value-apitoken", "Private-1").await;
    fill(&page, "#resume-variable-TEAM", "Private-2").await;
    page.click("Resume").await;
    wait_for_text(&page, "Something is still missing.").await;
    assert_contains(&page.text(".rehearse-totals"), "1 to do");

    choose_files(&page, &[("note.txt", "Private-3")]);
    wait_for_text(&page, "Added").await;
    page.click("Resume").await;
    wait_for_text(&page, "got Private-2 9 Private-3").await;
    assert_eq!(read_record(KEY).unwrap(), record);

    let mut page = page.reload().await;
    page.provide_certificates(certificates()).await;
    wait_for_text(&page, "Enter them again to resume.").await;
    fill(&page, "#resume-value-apitoken", "Private-1").await;
    page.click("Resume without the rest").await;
    wait_for_text(&page, "got none 9").await;
    assert_contains(
        &read_record(KEY).unwrap(),
        r#""unsaved":[{"value":"apitoken"}]"#,
    );
    page.close().await;
}

#[wasm_bindgen_test]
async fn a_value_that_changes_the_starting_point_leaves_the_step_and_the_focus_alone() {
    let source = "# Check\n\n    aws cloudhsmv2 describe-clusters\n\n# Add\n\n    \
        cloudhsm-cli interactive\n    \
        login --username admin --role admin --password <admin password>\n    \
        user create --username app --role crypto-user --password <app password>\n    quit\n";
    let page = open("add.md", source).await;
    page.click("Run the rest").await;
    wait_for_text(&page, "Fill in this step's values").await;
    browser::focus("step-value-apppassword");
    fill(&page, "#step-value-adminpassword", "Made-up-1").await;
    assert_contains(&page.text(".rehearse-totals"), "2 to do");
    assert_eq!(page.text("#rehearse-step-title"), "2. Add");
    assert_eq!(focused_id(), "step-value-apppassword");

    fill(&page, "#step-value-apppassword", "Made-up-2").await;
    page.click("Run step").await;
    wait_for_text(&page, "2 ran").await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn a_file_can_be_added_and_removed_unless_it_is_too_large() {
    let page = open("show.md", "```bash\ncat *.txt\n```\n").await;
    choose_files(&page, &[("big.txt", &"x".repeat((1 << 20) + 1))]);
    wait_for_text(&page, "Couldn't add big.txt").await;
    choose_files(&page, &[("<b>.txt", "Private-1")]);
    wait_for_text(&page, "<b>.txt").await;
    page.click("Run step").await;
    wait_for_text(&page, "Private-1").await;
    let record = read_record(KEY).unwrap();
    assert!(record.starts_with(r#"{"format":3,"#));
    assert!(record.contains(r#""unsaved""#));
    assert!(!record.contains("Private-1"));

    page.click("Remove <b>.txt").await;
    assert_contains(&page.text(".rehearse-totals"), "1 to do");
    assert!(!read_record(KEY).unwrap().contains(r#""unsaved""#));
    page.close().await;
}

#[wasm_bindgen_test]
async fn a_script_gets_advice_about_controls_and_downloads_as_a_script() {
    let source = "#!/bin/bash\n/opt/cloudhsm/bin/cloudhsm-cli key list\n";
    let page = open("list.sh", source).await;
    assert_eq!(page.text(".rehearse-step").matches("Line 2").count(), 1);
    page.click("Run the rest").await;
    wait_for_text(&page, "CLOUDHSM_PIN").await;
    assert!(!page.text("main").contains("--set"));

    assert_eq!(download(&page, "Download corrected script").await, source);
    page.close().await;
}

#[wasm_bindgen_test]
async fn a_rehearsal_that_started_from_a_state_file_asks_for_it_again() {
    let record = include_str!("../samples/rehearsal-3.json");
    let page = TestPage::with_record("#/rehearse", KEY, record).await;
    wait_for_text(&page, "Choose a starting point").await;
    wait_for_text(&page, "copy.json").await;
    assert_eq!(read_record(KEY).unwrap(), record);
    page.close().await;
}

#[wasm_bindgen_test]
async fn a_state_file_opens_unless_it_is_truncated_or_newer() {
    let sample = include_str!("../samples/saved.txt")
        .lines()
        .find_map(|line| line.strip_prefix("world "))
        .unwrap();
    let with_format =
        |format: u32| sample.replacen(r#""format":1"#, &format!(r#""format":{format}"#), 1);
    let record = include_str!("../samples/rehearsal-3.json");
    let page = TestPage::with_record("#/rehearse", KEY, record).await;
    wait_for_text(&page, "Choose a starting point").await;

    let journal = include_str!("../samples/session_keys_5.txt");
    for (name, text) in [
        ("cut.json", &journal[..200]),
        ("newer.json", &with_format(8)),
    ] {
        choose_files(&page, &[(name, text)]);
        wait_for_text(&page, &format!("Couldn't open {name}")).await;
    }
    for (name, text) in [
        ("oldest.json", &*with_format(1)),
        ("newest.json", &with_format(WORLD_FORMAT)),
        ("journal.json", journal),
    ] {
        choose_files(&page, &[(name, text)]);
        wait_for_text(&page, &format!("start it over from {name}")).await;
        page.click("Keep the earlier starting point").await;
        wait_for_text(&page, "Open a state file").await;
    }
    page.close().await;
}
