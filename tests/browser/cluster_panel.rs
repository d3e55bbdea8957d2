//! The cluster panel's diagram and the behavior that its tabs share.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    CMU, TestPage, assert_contains, focused_element, keydown_event, set_field, wait_for_render,
};

const SANDBOX: &str = "#/sandbox?preset=activation";

fn press_key_on(page: &TestPage, selector: &str, key: &str) {
    let event = keydown_event(key, |_| {});
    page.get(selector).dispatch_event(&event).unwrap();
}

fn selected_tab(page: &TestPage) -> String {
    page.text("[role='tab'][aria-selected='true']")
}

#[wasm_bindgen_test]
async fn tab_list_has_one_tab_stop_and_supports_arrow_keys() {
    let page = TestPage::fresh(SANDBOX).await;
    assert_eq!(selected_tab(&page), "Users");
    let tab_stop = || page.text("[role='tab'][tabindex='0']");
    for (key, expected) in [
        ("ArrowRight", "Audit log"),
        ("End", "Faults"),
        ("ArrowRight", "Users"),
        ("ArrowLeft", "Faults"),
        ("Home", "Users"),
    ] {
        press_key_on(&page, "[role='tab'][aria-selected='true']", key);
        wait_for_render().await;
        assert_eq!(selected_tab(&page), expected, "{key}");
        assert_eq!(tab_stop(), expected, "{key}");

        let tab = focused_element();
        assert_eq!(tab.text_content().as_deref(), Some(expected));
        let tab_panel = page.get("[role='tabpanel']:not([hidden])");
        assert_eq!(tab_panel.get_attribute("aria-labelledby"), Some(tab.id()));
        assert_eq!(tab.get_attribute("aria-controls"), Some(tab_panel.id()));
    }

    let is_wide = || {
        page.get("[aria-label='Cluster']")
            .class_list()
            .contains("wide")
    };
    assert!(!is_wide());

    page.click("Files").await;
    assert!(is_wide(), "the Files tab should widen the panel");
    page.click_element("[aria-label='Expand cluster panel']")
        .await;
    assert!(!is_wide());
}

#[wasm_bindgen_test]
async fn diagram_animates_once_per_event_and_has_description() {
    let page = TestPage::fresh(SANDBOX).await;
    assert!(page.find(".pulse").is_none());
    page.submit_all(&[CMU, "loginHSM PRECO admin wrong"]).await;
    assert!(page.find(".diagram .pulse-failed .flash").is_some());
    assert_contains(&page.text(".diagram"), "login failed");

    let pulse = page.get(".diagram .pulse");
    page.click("Audit log").await;
    assert!(
        pulse.is_connected(),
        "switching tabs shouldn't replay the animation"
    );

    page.submit("loginHSM PRECO admin password").await;
    assert!(!pulse.is_connected());
    assert!(page.find(".diagram .pulse-succeeded .flash").is_some());
    assert!(page.find(".diagram .gate.not-activated").is_some());
    assert!(page.find(".diagram .keyhole.open").is_some());
    assert!(page.find(".diagram .activated").is_none());
    assert_eq!(page.text(".diagram .pulse-succeeded title"), "login");

    page.submit_all(&["changePswd PRECO admin new-one-1", "y"])
        .await;
    let activated = page.get(".diagram .activated");
    page.click("Users").await;
    assert!(
        activated.is_connected(),
        "switching tabs shouldn't replay the activation"
    );
    assert!(page.find(".diagram .gate.not-activated").is_none());
    assert_contains(&page.text(".diagram"), "PRECO is now CO");

    let diagram = page.get(".diagram");
    assert_eq!(diagram.get_attribute("role").as_deref(), Some("img"));
    assert_contains(
        &diagram.get_attribute("aria-label").unwrap(),
        "The cluster has 1 HSM. HSMs with an open session: 1. HSMs with a user logged in: 1.",
    );
    assert!(
        page.find("[style]").is_none(),
        "the content security policy forbids inline styles"
    );
}

#[wasm_bindgen_test]
async fn search_field_is_not_recreated_when_results_change() {
    const FIELD: &str = "[role=tabpanel]:not([hidden]) [type=search]";
    let page = TestPage::fresh("#/sandbox?preset=big").await;
    for tab in ["Users", "Audit log", "Files", "Commands"] {
        page.click(tab).await;
        let field = page.get(FIELD);
        for text in ["c", "nothing has this", ""] {
            set_field(&page, FIELD, text);
            wait_for_render().await;
            assert_eq!(page.get(FIELD), field, "{tab}: {text}");
        }
    }
}
