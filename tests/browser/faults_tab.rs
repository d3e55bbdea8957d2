//! The sandbox's Faults tab, which simulates HSM failures.

use hsm_dojo::web::browser;
use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::Element;

use crate::support::{CMU, TestPage, assert_contains, fire_event, wait_for_render};

const SECOND_HSM: &str = "10.0.3.11";

async fn open_faults_tab(preset: &str) -> TestPage {
    let page = TestPage::fresh(&format!("#/sandbox?preset={preset}")).await;
    page.click("Faults").await;
    page
}

fn dropdown_selector(dropdown: &str, address: &str) -> String {
    format!("select[aria-label='{dropdown}, {address}']")
}

fn selected_option(page: &TestPage, dropdown: &str, address: &str) -> String {
    page.text(&(dropdown_selector(dropdown, address) + " option:checked"))
}

/// Selects the option labeled `text` in `dropdown` for the HSM at IP address `address`.
async fn select_option(page: &TestPage, dropdown: &str, address: &str, text: &str) {
    let field = page.get(&dropdown_selector(dropdown, address));
    let options = field.query_selector_all("option").unwrap();
    let index = (0..options.length())
        .find(|index| options.get(*index).unwrap().text_content().as_deref() == Some(text))
        .unwrap_or_else(|| panic!("no option {text}"));
    let value = options
        .get(index)
        .unwrap()
        .unchecked_into::<Element>()
        .get_attribute("value")
        .unwrap();

    Reflect::set(
        &field,
        &JsValue::from_str("value"),
        &JsValue::from_str(&value),
    )
    .unwrap();
    fire_event(&field, "change");
    wait_for_render().await;
}

#[wasm_bindgen_test]
async fn fault_affects_tools_and_can_be_undone() {
    let page = open_faults_tab("three-hsms").await;
    page.submit_all(&[CMU, "loginHSM CO admin co12345"]).await;
    let will_reject = "will reject its next operation (invalid-input)";
    select_option(&page, "Condition", SECOND_HSM, will_reject).await;
    assert_contains(
        &page.notes(),
        "10.0.3.11 will reject its next operation (invalid-input). You can undo this.",
    );
    assert_eq!(selected_option(&page, "Condition", SECOND_HSM), will_reject);

    page.submit_all(&["changePswd CO admin new12345", "y"])
        .await;
    assert_contains(
        &page.output(),
        "changePswd failed: HSM Error: Invalid input data/params",
    );
    assert_eq!(
        selected_option(&page, "Condition", SECOND_HSM),
        "healthy",
        "the fault should apply only once"
    );

    page.submit("R").await;
    assert_contains(&page.output(), "changePswd success on server 2");
    select_option(&page, "Condition", SECOND_HSM, "slow").await;
    page.click("Undo").await;
    assert_eq!(selected_option(&page, "Condition", SECOND_HSM), "healthy");
}

#[wasm_bindgen_test]
async fn diagram_shows_unreachable_hsm() {
    let page = open_faults_tab("three-hsms").await;
    let is_marked = async || {
        page.click("Diagram").await;
        let is_marked = page.text(".diagram").contains("Unreachable");
        page.click("Faults").await;
        is_marked
    };
    assert!(!is_marked().await);
    select_option(&page, "Condition", SECOND_HSM, "unreachable").await;
    assert!(is_marked().await);

    page.click("Users").await;
    assert_contains(
        &page.text("#panel-users"),
        "2 users, unreachable. Last event",
    );

    page.click("Faults").await;
    // Scheduling a one-time fault doesn't make an unreachable HSM reachable again.
    select_option(
        &page,
        "Condition",
        SECOND_HSM,
        "will drop the connection after performing its next operation",
    )
    .await;
    assert!(is_marked().await);

    select_option(&page, "Condition", SECOND_HSM, "healthy").await;
    select_option(
        &page,
        "Condition",
        SECOND_HSM,
        "will drop the connection after performing its next operation",
    )
    .await;
    assert!(
        !is_marked().await,
        "the diagram shouldn't show a scheduled fault"
    );
}

#[wasm_bindgen_test]
async fn simulates_other_logins_and_adds_and_removes_hsms() {
    let page = open_faults_tab("out-of-sync").await;
    select_option(&page, "Logged in elsewhere", "10.0.2.9", "CU example_user").await;
    assert_eq!(
        selected_option(&page, "Logged in elsewhere", "10.0.2.9"),
        "CU example_user"
    );

    select_option(&page, "Logged in elsewhere", "10.0.2.9", "CO admin").await;
    page.click("Users").await;
    assert_contains(&page.text("#panel-users"), "admin logged in elsewhere");

    page.click("Faults").await;
    select_option(&page, "Logged in elsewhere", "10.0.2.9", "no one").await;
    assert_contains(
        &page.notes(),
        "10.0.2.9 has no users logged in from another session",
    );

    page.click("Add an HSM from a backup").await;
    assert_eq!(selected_option(&page, "Condition", "10.0.1.11"), "healthy");
    for address in ["10.0.2.9", SECOND_HSM, "10.0.1.12", "10.0.1.11"] {
        let label = format!("Remove HSM {address}");
        page.click_element(&format!("#panel-faults [aria-label='{label}']"))
            .await;
        assert!(
            browser::focus_is_within("add-hsm"),
            "the focus should stay in the Faults tab"
        );
    }
    assert!(page.find("#panel-faults select").is_none());

    page.click("Audit log").await;
    page.click("Faults").await;
    page.click("Add an HSM from a backup").await;
    assert_eq!(selected_option(&page, "Condition", "10.0.1.10"), "healthy");
}

#[wasm_bindgen_test]
async fn lessons_have_no_faults_tab() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    assert!(page.button("Commands").is_some());
    assert!(page.button("Faults").is_none());
    assert!(page.find("#panel-faults").is_none());
}

#[wasm_bindgen_test]
async fn an_aws_account_points_to_the_command_that_adds_an_hsm() {
    let page = open_faults_tab("active-cluster").await;
    assert!(page.button("Add an HSM from a backup").is_none());
    assert_contains(&page.text("#add-hsm"), "aws cloudhsmv2 create-hsm");
}
