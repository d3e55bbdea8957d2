//! Tests what the rehearsal page stores.

use hsm_dojo::web::storage;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Event, EventInit, HtmlInputElement};

use crate::{
    support::{TestPage, wait_for_text},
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
    let bubbles = EventInit::new();
    bubbles.set_bubbles(true);
    for (number, password) in [(1, "Made-up-11"), (2, "Made-up-222")] {
        let id = format!("#all-value-runbookpassword{number}");
        let field: HtmlInputElement = page.get(&id).unchecked_into();
        field.set_value(password);
        let event = Event::new_with_event_init_dict("change", &bubbles).unwrap();
        field.dispatch_event(&event).unwrap();
        wait_for_text(&page, &format!("Values ({number} of 2)")).await;
    }
    page.click("Resume").await;
    wait_for_text(&page, "got 10 and 11").await;
    assert!(!has_password());
    page.close().await;
}
