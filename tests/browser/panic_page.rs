//! Tests the crash page, including its link to save the lab as a recovery copy and start over.

use hsm_dojo::web::{
    addresses::Route,
    browser, panic_page,
    storage::{self, RecoveryReason},
};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    TestPage, all_records, assert_contains, document, local_storage, read_record, window,
};

const LESSON: &str = "#/lesson/activate-linux";
const LAB: &str = "hsm-dojo.1.lab.activate-linux";

#[wasm_bindgen_test]
fn crash_page_appears_once_with_download_and_links() {
    local_storage().set_item(LAB, "kept").unwrap();

    for (address, link_count) in [("#/", 2), (LESSON, 3)] {
        window().location().set_hash(address).unwrap();
        panic_page::show("something <b>odd</b>").unwrap();
        assert_eq!(panic_page::show("something else"), None);

        let crash_page = document().query_selector(".panic").unwrap().unwrap();
        assert_contains(&crash_page.text_content().unwrap(), "something <b>odd</b>");
        let download_url = crash_page
            .query_selector("a[download]")
            .unwrap()
            .unwrap()
            .get_attribute("href")
            .unwrap();
        assert!(download_url.starts_with("blob:"), "{download_url}");
        assert_eq!(
            crash_page.query_selector_all("a").unwrap().length(),
            link_count,
            "{address}"
        );

        if address == LESSON {
            let start_over_link = crash_page
                .query_selector("a[href^='?']")
                .unwrap()
                .unwrap()
                .get_attribute("href")
                .unwrap();
            assert_eq!(start_over_link, format!("?aside{LESSON}"));
        }
        crash_page.parent_element().unwrap().remove();
    }
}

#[wasm_bindgen_test]
async fn lab_can_be_moved_to_recovery_copy_without_opening_it() {
    let page = TestPage::fresh(LESSON).await;
    page.click("Connect to the client instance").await;
    let prompt = page.prompt();
    page.close().await;
    assert_eq!(
        panic_page::reset_lab_if_requested(),
        None,
        "this URL doesn't request a recovery copy"
    );
    assert!(read_record(LAB).is_some());

    let Route::Lab(lab_address) = Route::parse(&browser::hash()) else {
        panic!("expected a lab's address")
    };
    storage::clear_lab(lab_address, RecoveryReason::Crash).unwrap();
    let recovery_copy = read_record(&format!("hsm-dojo.aside.{LAB}.1.failure")).unwrap();
    assert_contains(&recovery_copy, "\"screens\":");
    assert!(
        !all_records().iter().any(|(key, _)| key == LAB),
        "{recovery_copy}"
    );

    let page = TestPage::open(LESSON).await;
    assert_ne!(page.prompt(), prompt);
    assert_eq!(page.output(), "");
    assert_eq!(page.notes(), "");
}

/// Changes the URL as if the learner had followed a link, but without reloading the test page.
fn follow_link(address: &str) {
    let history = window().history().unwrap();
    history
        .replace_state_with_url(&JsValue::NULL, "", Some(address))
        .unwrap();
}

fn remove_crash_page() {
    let crash_page = document().query_selector(".panic").unwrap().unwrap();
    crash_page.parent_element().unwrap().remove();
}

#[wasm_bindgen_test]
fn only_link_from_crash_page_moves_lab_to_recovery_copy() {
    let start_over_link = format!("?aside{LESSON}");

    // The link does nothing if there hasn't been a crash.
    local_storage().set_item(LAB, "kept").unwrap();
    follow_link(&start_over_link);
    panic_page::reset_lab_if_requested();
    assert!(read_record(LAB).is_some());
    assert_eq!(
        window().location().search().unwrap(),
        "",
        "the query should be removed so that a reload doesn't repeat it"
    );

    // The link also does nothing if a different lab crashed.
    follow_link("#/lesson/activate-windows");
    panic_page::show("something odd").unwrap();
    follow_link(&start_over_link);
    panic_page::reset_lab_if_requested();
    assert!(read_record(LAB).is_some());
    remove_crash_page();

    // The link works after this lab crashes.
    panic_page::show("something odd").unwrap();
    follow_link(&start_over_link);
    panic_page::reset_lab_if_requested();
    assert!(read_record(LAB).is_none());

    // The link works only once per crash.
    local_storage().set_item(LAB, "kept").unwrap();
    follow_link(&start_over_link);
    panic_page::reset_lab_if_requested();
    assert!(read_record(LAB).is_some());
    remove_crash_page();
    local_storage().clear().unwrap();
}
