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
    assert_eq!(selected_tab(&page), "Diagram");
    let tab_stop = || page.text("[role='tab'][tabindex='0']");
    for (key, expected) in [
        ("ArrowRight", "Trust"),
        ("End", "Faults"),
        ("ArrowRight", "Diagram"),
        ("ArrowLeft", "Faults"),
        ("Home", "Diagram"),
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
}

#[wasm_bindgen_test]
async fn panel_can_be_expanded() {
    let page = TestPage::fresh(SANDBOX).await;
    assert!(page.find(".pane-cluster.expanded").is_none());
    page.click("Expand cluster panel").await;
    assert!(page.find(".pane-cluster.expanded").is_some());
}

#[wasm_bindgen_test]
async fn lesson_opens_the_most_relevant_tab() {
    for (id, tab) in [
        ("activate-linux", "Diagram"),
        ("users", "Users"),
        ("first-key", "Keys"),
        ("audit-log", "Audit log"),
        // The diagram would give away the answer.
        ("repair-closed-port", "Commands"),
    ] {
        let page = TestPage::fresh(&format!("#/lesson/{id}")).await;
        assert_eq!(selected_tab(&page), tab, "{id}");
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn diagram_animates_each_event_once() {
    let page = TestPage::fresh(SANDBOX).await;
    assert!(page.find(".pulse").is_none());
    page.submit_all(&[CMU, "loginHSM PRECO admin wrong"]).await;
    assert!(page.find(".flash.failed").is_some());
    assert_contains(&page.text(".diagram"), "login failed");

    let pulse = page.get(".pulse");
    page.click("Expand cluster panel").await;
    assert!(pulse.is_connected(), "a render shouldn't restart it");

    page.submit("loginHSM PRECO admin password").await;
    assert!(!pulse.is_connected());
    assert!(page.find(".flash:not(.failed)").is_some());
    assert!(page.find(".gate.open:not(.activated)").is_some());
    assert_eq!(page.text(".milestones .next"), "Activate: next");

    page.submit_all(&["changePswd PRECO admin new-one-1", "y"])
        .await;
    assert!(
        page.find(".cluster-frame.activated .gate.activated")
            .is_some()
    );
    assert_contains(&page.text(".diagram"), "PRECO is now CO");

    page.click("Users").await;
    page.click("Diagram").await;
    assert!(
        page.find(".pulse, .flash, .cluster-frame.activated")
            .is_none(),
        "switching tabs shouldn't replay the animation"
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

#[wasm_bindgen_test]
async fn a_certificate_lesson_opens_on_trust_and_shows_no_fault() {
    let page = TestPage::fresh("#/lesson/create-and-initialize").await;
    assert!(page.find(".trust-chain").is_some());
    page.click("Diagram").await;
    assert_eq!(page.text(".link-state"), "No access");
    page.close().await;

    // The Trust tab would be guidance.
    let page = TestPage::fresh("#/lesson/create-and-initialize-unaided").await;
    assert!(page.find(".diagram").is_some());
}
