//! The Settings dialog and the effect of each setting.

use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlDialogElement, HtmlElement};

use crate::support::{
    CMU, TestPage, assert_contains, focused_element, focused_id, keydown_event, local_storage,
    read_record, root_element, wait_for_render,
};

fn root_attribute(name: &str) -> String {
    root_element().get_attribute(name).unwrap()
}

async fn choose_setting(page: &TestPage, setting: &str, value: &str) {
    let selector = format!("input[name='{setting}'][value='{value}']");
    page.in_settings(page.click_element(&selector)).await;
}

#[wasm_bindgen_test]
async fn settings_apply_immediately_and_survive_reload() {
    let page = TestPage::fresh("#/").await;
    assert_eq!(root_attribute("data-theme"), "system");

    choose_setting(&page, "theme", "dark").await;
    choose_setting(&page, "text", "150").await;
    assert_eq!(root_attribute("data-theme"), "dark");
    assert_eq!(root_attribute("data-text"), "150");

    let dialog: HtmlDialogElement = page.get("#settings").dyn_into().unwrap();
    page.click("Settings").await;
    assert!(dialog.open());
    page.click("Done").await;
    assert!(!dialog.open());
    let page = page.reload().await;
    assert_eq!(root_attribute("data-theme"), "dark");
    assert_eq!(root_attribute("data-text"), "150");

    choose_setting(&page, "theme", "system").await;
    assert_eq!(
        read_record("hsm-dojo.1.settings").as_deref(),
        Some(r#"{"format":1,"chosen":[["text","150"]]}"#)
    );
}

#[wasm_bindgen_test]
async fn unknown_stored_values_are_ignored() {
    wait_for_render().await;
    local_storage().clear().unwrap();
    local_storage()
        .set_item("hsm-dojo.1.settings", "theme=pink \u{0} text=200 x")
        .unwrap();
    let page = TestPage::open("#/").await;
    assert_eq!(root_attribute("data-theme"), "system");
    assert_eq!(root_attribute("data-text"), "200");
    page.close().await;
}

#[wasm_bindgen_test]
async fn waiting_setting_skips_delays() {
    wait_for_render().await;
    local_storage().clear().unwrap();
    local_storage()
        .set_item("hsm-dojo.1.settings", "waiting=none")
        .unwrap();
    let page = TestPage::open("#/sandbox?preset=three-hsms").await;
    page.submit(CMU).await;
    assert_contains(&page.output(), "E2E enabled on server 2(10.0.1.12)");
}

#[wasm_bindgen_test]
async fn terminal_text_size_increases_up_to_limit() {
    let page = TestPage::fresh("#/sandbox").await;
    let enlarge_button = || {
        page.get(".terminal-tools .menu-items button")
            .dyn_into::<HtmlElement>()
            .unwrap()
    };

    for expected in ["115", "135", "160", "160"] {
        enlarge_button().click();
        wait_for_render().await;
        assert_eq!(root_attribute("data-terminal"), expected);
    }
    assert!(enlarge_button().has_attribute("disabled"));
}

#[wasm_bindgen_test]
async fn keyboard_shortcuts_can_be_turned_off() {
    let page = TestPage::fresh("#/sandbox").await;
    let focus_after_key = async |key: &str| {
        page.get("#pane-lesson")
            .dyn_into::<HtmlElement>()
            .unwrap()
            .focus()
            .unwrap();
        let event = keydown_event(key, |_| {});
        focused_element().dispatch_event(&event).unwrap();
        wait_for_render().await;
        focused_id()
    };
    assert_eq!(focus_after_key("F6").await, "terminal-1-input");
    assert_eq!(focus_after_key("a").await, "terminal-1-input");

    choose_setting(&page, "keys", "off").await;
    assert_eq!(focus_after_key("F6").await, "pane-lesson");
    assert_eq!(focus_after_key("a").await, "pane-lesson");
}
