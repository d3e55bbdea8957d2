//! The cluster panel's Users tab.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CLI, CMU, TestPage, assert_contains, set_field, wait_for_render};

const SANDBOX: &str = "#/sandbox?preset=activation";

async fn open_users_tab(address: &str) -> TestPage {
    let page = TestPage::fresh(address).await;
    page.click("Users").await;
    page
}

#[wasm_bindgen_test]
async fn users_tab_compares_hsms_and_supports_search() {
    let page = open_users_tab("#/sandbox?preset=three-hsms").await;
    let header = page.text("#panel-users thead");
    for address in ["10.0.2.9", "10.0.3.11", "10.0.1.12"] {
        assert_contains(&header, address);
    }

    page.submit_all(&[CMU, "loginHSM CO admin co12345"]).await;
    assert_eq!(
        page.text("#panel-users tbody").matches("logged in").count(),
        3
    );

    page.close().await;
    let page = open_users_tab("#/sandbox?preset=big").await;
    let rows = || page.get("#panel-users tbody").child_element_count();
    let initial_rows = rows();
    assert!(initial_rows < 200, "{initial_rows}");
    assert_contains(&page.text("#panel-users .count"), "of 1024 users");

    page.click("Show more").await;
    assert_eq!(rows(), 2 * initial_rows);
    set_field(&page, "[aria-label='Search users']", "ADMIN");
    wait_for_render().await;
    assert_eq!(rows(), 1);
}

#[wasm_bindgen_test]
async fn transposed_users_table_survives_reload() {
    let page = open_users_tab("#/sandbox?preset=three-hsms").await;
    let table = |page: &TestPage| {
        let rows = page.get(".hsm table").query_selector_all("tr").unwrap();
        let row_text = |index| rows.get(index).map(|row| row.text_content().unwrap());
        (0..rows.length()).filter_map(row_text).collect::<Vec<_>>()
    };
    assert_eq!(
        table(&page),
        [
            "NameType10.0.2.910.0.3.1110.0.1.12",
            "adminCOadmin111",
            "app_userAUinternal222"
        ]
    );

    page.click("One row per HSM").await;
    let transposed = [
        "Nameadminapp_user",
        "TypeCOadminAUinternal",
        "10.0.2.912",
        "10.0.3.1112",
        "10.0.1.1212",
    ];
    assert_eq!(table(&page), transposed);

    let page = page.reload().await;
    page.click("Users").await;
    assert_eq!(table(&page), transposed);
    assert_eq!(
        page.button("One row per HSM")
            .unwrap()
            .get_attribute("aria-pressed")
            .as_deref(),
        Some("true")
    );

    page.click("One row per HSM").await;
    assert_eq!(table(&page).len(), 3);
}

#[wasm_bindgen_test]
async fn user_type_is_shown_in_each_installed_tools_terms() {
    let page = open_users_tab(SANDBOX).await;
    let user_types = || page.text("#panel-users tbody .user-type");
    assert_eq!(user_types(), "PRECOunactivated-admin");

    page.submit_all(&[CLI, "cluster activate", "new-one-1", "new-one-1"])
        .await;
    assert_eq!(user_types(), "COadmin");

    page.close().await;
    let page = open_users_tab("#/lesson/activate-linux").await;
    assert_eq!(
        page.text("#panel-users tbody .user-type"),
        "PRECO",
        "only CMU is installed"
    );
}
