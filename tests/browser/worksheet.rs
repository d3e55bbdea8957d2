//! Tests for opening and downloading the password worksheet, whose contents must never be stored.

use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Blob, HtmlInputElement};

use crate::support::{CMU, Override, TestPage, all_records, assert_contains, wait_for_render};

const ADDRESS: &str = "#/worksheet?cluster-abc2defghij";

fn field(page: &TestPage, id: &str) -> HtmlInputElement {
    page.get(&format!("#{id}")).dyn_into().unwrap()
}

#[wasm_bindgen_test]
async fn step_result_and_home_page_link_to_worksheet() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click("Connect to the client instance").await;
    page.submit_all(&[CMU, "loginHSM PRECO admin password"])
        .await;
    let link = page.get(".current-step a").get_attribute("href").unwrap();
    assert_eq!(
        link, "#/worksheet",
        "the link shouldn't include the simulated cluster's ID"
    );

    page.submit_all(&["changePswd PRECO admin new-one-1", "y", "quit"])
        .await;
    page.click("Skip the questions").await;
    assert!(
        page.find(&format!("[aria-label='Lesson result'] a[href='{link}']"))
            .is_some()
    );

    page.close().await;
    let home = TestPage::open("#/").await;
    assert!(home.find("a[href='#/worksheet']").is_some());
}

#[wasm_bindgen_test]
async fn field_values_are_not_stored() {
    let page = TestPage::fresh(ADDRESS).await;
    assert_eq!(field(&page, "sheet-cluster").value(), "cluster-abc2defghij");
    assert_eq!(field(&page, "sheet-name").value(), "admin");

    let before = all_records();
    field(&page, "sheet-holder").set_value("Ada");
    wait_for_render().await;
    assert_eq!(all_records(), before);
    assert!(page.find("main form[autocomplete='off'] input").is_some());

    let autofillable =
        "main input[name], main input[type='password'], main input:not([autocomplete='off'])";
    assert!(
        page.find(autofillable).is_none(),
        "the browser shouldn't autofill or remember any field"
    );

    let page = page.reload().await;
    assert_eq!(field(&page, "sheet-holder").value(), "");
    assert_eq!(all_records(), before);
}

#[wasm_bindgen_test]
async fn download_has_every_field_and_blank_password() {
    let page = TestPage::fresh(ADDRESS).await;
    field(&page, "sheet-holder").set_value("Ada");
    let global = js_sys::global();
    let url = Reflect::get(&global, &JsValue::from_str("URL")).unwrap();
    let capture_blob = Override::new(&url, "createObjectURL", |_| {
        Function::new_with_args("blob", "globalThis.caught = blob; return '#/worksheet';").into()
    });
    page.click("Download as text").await;
    drop(capture_blob);
    let blob: Blob = Reflect::get(&global, &JsValue::from_str("caught"))
        .unwrap()
        .unchecked_into();
    let text = JsFuture::from(blob.text())
        .await
        .unwrap()
        .as_string()
        .unwrap();
    assert_contains(&text, "Cluster:\n    cluster-abc2defghij\n");
    assert_contains(&text, "Password custodian:\n    Ada\n");
    assert!(
        text.ends_with(
            "Password (write by hand):\n    ________________________________________\n\n"
        ),
        "{text}"
    );
}
