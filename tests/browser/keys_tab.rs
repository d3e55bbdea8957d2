//! The tab of the keys in the HSMs.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::test_page::TestPage;

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli interactive";
const LOGIN: &str = "login --username alice --role crypto-user --password password1";

#[wasm_bindgen_test]
async fn the_tab_follows_the_commands_and_shows_a_label_as_text() {
    let page = TestPage::fresh("#/sandbox?preset=keys").await;
    page.press("Keys").await;
    let shown = page.text("#panel-keys");
    assert!(
        shown.contains("payments") && shown.contains("signing requires 2 approvals"),
        "{shown}"
    );
    let label = "key set-attribute --filter attr.label=card-data --name label --value <b>cards</b>";
    page.submit_all(&[CLI, LOGIN, label]).await;
    assert!(
        page.text("#panel-keys").contains("<b>cards</b>") && page.find("#panel-keys b").is_none()
    );
    assert!(page.text(".picture").contains("10 keys"));
    page.press("Undo").await;
    assert!(page.text("#panel-keys").contains("card-data"));
}

#[wasm_bindgen_test]
async fn a_cluster_without_keys_says_who_makes_them() {
    let page = TestPage::fresh("#/sandbox?preset=active-cluster").await;
    page.press("Keys").await;
    assert!(
        page.text("#panel-keys")
            .contains("Log in as a crypto user to generate one.")
    );
}
