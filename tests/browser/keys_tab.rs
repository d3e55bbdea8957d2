//! The cluster panel's Keys tab.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CLI, TestPage, assert_contains};

const LOGIN: &str = "login --username alice --role crypto-user --password password1";

#[wasm_bindgen_test]
async fn reflects_key_changes_and_escapes_labels() {
    let page = TestPage::fresh("#/sandbox?preset=keys").await;
    page.click("Keys").await;
    let keys = page.text("#panel-keys");
    assert_contains(&keys, "payments");
    assert_contains(&keys, "signing requires 2 approvals");

    let set_label =
        "key set-attribute --filter attr.label=card-data --name label --value <b>cards</b>";
    page.submit_all(&[CLI, LOGIN, set_label]).await;
    assert_contains(&page.text("#panel-keys"), "<b>cards</b>");
    assert!(page.find("#panel-keys b").is_none());
    page.click("Diagram").await;
    assert_contains(&page.text(".diagram"), "10 keys");
    page.click("Keys").await;

    page.click("Undo").await;
    assert_contains(&page.text("#panel-keys"), "card-data");
}

#[wasm_bindgen_test]
async fn empty_cluster_explains_how_to_generate_keys() {
    let page = TestPage::fresh("#/sandbox?preset=active-cluster").await;
    page.click("Keys").await;
    assert_contains(
        &page.text("#panel-keys"),
        "Log in as a crypto user to generate one.",
    );
}
