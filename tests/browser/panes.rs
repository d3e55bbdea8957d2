//! The lab page's layout: resizing and hiding panes, and the on-screen keys.

use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlElement, KeyboardEvent, KeyboardEventInit};

use crate::support::{
    TestPage, assert_contains, document, read_record, root_element, wait_for_render,
};

const SETTINGS: &str = "hsm-dojo.1.settings";

async fn press_key_on(page: &TestPage, selector: &str, key: &str) {
    let init = KeyboardEventInit::new();
    init.set_key(key);
    init.set_bubbles(true);
    let event = KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &init).unwrap();
    page.get(selector).dispatch_event(&event).unwrap();
    wait_for_render().await;
}

#[wasm_bindgen_test]
async fn splitter_keys_set_width_that_survives_reload() {
    let document = document();
    let layout = document.create_element("style").unwrap();
    layout.set_text_content(Some(concat!(
        include_str!("../../static/styles/layout.css"),
        include_str!("../../static/styles/panes.css")
    )));
    document.head().unwrap().append_child(&layout).unwrap();

    let widen = |page: &TestPage| {
        let frame: HtmlElement = page.get(".app-shell").unchecked_into();
        frame.style().set_property("width", "1000px").unwrap();
    };
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    widen(&page);
    let splitter = "#lesson-width";
    let preferred_width = || {
        root_element()
            .unchecked_into::<HtmlElement>()
            .style()
            .get_property_value("--lesson-width")
            .unwrap()
    };
    let reported_width = |page: &TestPage| {
        page.get(splitter)
            .get_attribute("aria-valuenow")
            .unwrap()
            .parse::<u8>()
            .unwrap()
    };
    let rendered_width = |page: &TestPage, pane: &str| {
        let width = |selector: &str| page.get(selector).get_bounding_client_rect().width();
        (100.0 * width(pane) / width("main")).round() as u8
    };

    assert_eq!(preferred_width(), "");
    press_key_on(&page, splitter, "Home").await;
    assert_eq!(preferred_width(), "10%");
    assert!(
        reported_width(&page) > 10,
        "the layout should enforce a larger minimum width"
    );
    assert_eq!(reported_width(&page), rendered_width(&page, "#pane-lesson"));

    press_key_on(&page, splitter, "End").await;
    assert_eq!(preferred_width(), "60%");
    assert_eq!(reported_width(&page), rendered_width(&page, "#pane-lesson"));

    let page = page.reload().await;
    widen(&page);
    assert_eq!(preferred_width(), "60%");
    assert_eq!(reported_width(&page), rendered_width(&page, "#pane-lesson"));
    assert_contains(&read_record(SETTINGS).unwrap(), r#"["lesson-width","60"]"#);

    press_key_on(&page, splitter, "a").await;
    press_key_on(&page, splitter, "Enter").await;
    assert_eq!(
        preferred_width(),
        "",
        "Enter should restore the default width"
    );
    assert_eq!(
        reported_width(&page),
        rendered_width(&page, "#pane-lesson"),
        "Enter should restore the default width"
    );
    assert_eq!(
        page.get(splitter).get_attribute("aria-controls").as_deref(),
        Some("pane-lesson")
    );

    layout.remove();
}

#[wasm_bindgen_test]
async fn side_panes_can_be_hidden_and_shown() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let view = || root_element().get_attribute("data-view").unwrap();
    for (name, expected) in [
        ("Sidebar", "cluster"),
        ("Cluster panel", "none"),
        ("Sidebar", "lesson"),
        ("Cluster panel", "all"),
        ("Projector view", "projector"),
        ("Projector view", "all"),
        ("Sidebar", "cluster"),
        ("Projector view", "projector"),
        ("Projector view", "cluster"),
    ] {
        page.click_labeled(name).await;
        assert_eq!(view(), expected, "{name}");
    }

    let page = page.reload().await;
    assert_eq!(view(), "cluster");

    // Clicking the step banner above the terminal reopens the lesson pane.
    page.click_element(".step-banner").await;
    assert_eq!(view(), "all");
}

#[wasm_bindgen_test]
async fn overview_comes_before_first_step_and_says_which_tool_is_current() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let text = page.text("#pane-lesson");
    assert!(text.find("To activate").unwrap() < text.find("ssh -i").unwrap());
    assert_eq!(text.matches("needs CloudHSM CLI").count(), 1, "{text}");
}

#[wasm_bindgen_test]
async fn touch_keys_match_operating_system() {
    for (address, symbols) in [
        ("#/sandbox", "-/_|"),
        ("#/sandbox?preset=activation&host=windows", "\\:-/_|"),
    ] {
        let page = TestPage::fresh(address).await;
        let row = page.text("[aria-label='Terminal keys']");
        assert_eq!(row.strip_prefix("Tab↑↓^C^D^R"), Some(symbols), "{address}");

        page.set_input("ls");
        let buttons = page
            .get("[aria-label='Terminal keys']")
            .query_selector_all("button")
            .unwrap();
        buttons
            .get(buttons.length() - 1)
            .unwrap()
            .unchecked_into::<HtmlElement>()
            .click();
        assert_eq!(page.input().value(), "ls|");
        page.close().await;
    }
}
