//! The panes beside the terminal: their widths, hiding them, and the keys for touch.

use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlElement, KeyboardEvent, KeyboardEventInit};

use crate::test_page::{TestPage, record, until_drawn};

const SETTINGS: &str = "hsm-dojo.1.settings";

fn root() -> HtmlElement {
    web_sys::window()
        .unwrap()
        .document()
        .unwrap()
        .document_element()
        .unwrap()
        .unchecked_into()
}

async fn key(page: &TestPage, bar: &str, key: &str) {
    let init = KeyboardEventInit::new();
    init.set_key(key);
    init.set_bubbles(true);
    let event = KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &init).unwrap();
    page.get(bar).dispatch_event(&event).unwrap();
    until_drawn().await;
}

async fn press_named(page: &TestPage, name: &str) {
    page.get(&format!("[aria-label='{name}']"))
        .unchecked_into::<HtmlElement>()
        .click();
    until_drawn().await;
}

#[wasm_bindgen_test]
async fn the_keys_of_a_bar_set_a_width_that_is_remembered() {
    let document = web_sys::window().unwrap().document().unwrap();
    let layout = document.create_element("style").unwrap();
    layout.set_text_content(Some(concat!(
        include_str!("../../static/styles/layout.css"),
        include_str!("../../static/styles/panes.css")
    )));
    document.head().unwrap().append_child(&layout).unwrap();
    let widen = |page: &TestPage| {
        let frame: HtmlElement = page.get(".frame").unchecked_into();
        frame.style().set_property("width", "1000px").unwrap();
    };
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    widen(&page);
    let bar = "#lesson-width";
    let chosen = || root().style().get_property_value("--lesson-width").unwrap();
    let now = |page: &TestPage| {
        page.get(bar)
            .get_attribute("aria-valuenow")
            .unwrap()
            .parse::<u8>()
            .unwrap()
    };
    let drawn = |page: &TestPage, pane: &str| {
        let width = |selector: &str| page.get(selector).get_bounding_client_rect().width();
        (100.0 * width(pane) / width("main")).round() as u8
    };
    assert_eq!(chosen(), "");
    key(&page, bar, "Home").await;
    assert_eq!(chosen(), "10%");
    assert!(now(&page) > 10, "the layout gives it more");
    assert_eq!(now(&page), drawn(&page, "#pane-lesson"));
    key(&page, bar, "End").await;
    assert_eq!(
        (chosen(), now(&page)),
        ("60%".into(), drawn(&page, "#pane-lesson"))
    );
    let page = page.reload().await;
    widen(&page);
    assert_eq!(
        (chosen(), now(&page)),
        ("60%".into(), drawn(&page, "#pane-lesson"))
    );
    assert!(
        record(SETTINGS)
            .unwrap()
            .contains(r#"["lesson-width","60"]"#)
    );
    key(&page, bar, "a").await;
    key(&page, bar, "Enter").await;
    assert_eq!(
        (chosen(), now(&page)),
        (String::new(), drawn(&page, "#pane-lesson")),
        "the width of the layout"
    );
    assert_eq!(
        page.get(bar).get_attribute("aria-controls").as_deref(),
        Some("pane-lesson")
    );
    // Now the cluster pane is at the left.
    press_named(&page, "Left panel").await;
    assert_eq!(
        page.get(bar).get_attribute("aria-controls").as_deref(),
        Some("pane-cluster")
    );
    let before = drawn(&page, "#pane-cluster");
    key(&page, bar, "ArrowRight").await;
    assert_eq!(
        (now(&page), drawn(&page, "#pane-cluster")),
        (before + 2, before + 2)
    );
    layout.remove();
}

#[wasm_bindgen_test]
async fn the_panes_beside_the_terminal_are_hidden_and_shown() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let view = || root().get_attribute("data-view").unwrap();
    for (name, then) in [
        ("Left panel", "cluster"),
        ("Cluster panel", "none"),
        ("Left panel", "lesson"),
        ("Cluster panel", "all"),
        ("Projector view", "projector"),
        ("Projector view", "all"),
        ("Left panel", "cluster"),
        ("Projector view", "projector"),
        ("Projector view", "cluster"),
    ] {
        press_named(&page, name).await;
        assert_eq!(view(), then, "{name}");
    }
    let page = page.reload().await;
    assert_eq!(view(), "cluster");
    // The current step above the terminal brings its pane back.
    page.get(".step-now")
        .unchecked_into::<HtmlElement>()
        .click();
    until_drawn().await;
    assert_eq!(view(), "all");
}

#[wasm_bindgen_test]
async fn the_current_step_comes_between_the_result_and_the_introduction() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let order = || {
        let parts = page.get("#pane-lesson").children();
        (0..parts.length())
            .map(|index| parts.item(index).unwrap().class_name() + " ")
            .collect::<String>()
    };
    // The heading and the place of the summary have no class.
    assert!(
        order().starts_with("   step-head current-step intro steps "),
        "{}",
        order()
    );
}

#[wasm_bindgen_test]
async fn the_keys_for_touch_have_the_signs_of_the_machine() {
    for (address, signs) in [
        ("#/sandbox", "-/_|"),
        ("#/sandbox?preset=activation&host=windows", "\\:-/_|"),
    ] {
        let page = TestPage::fresh(address).await;
        let row = page.text("[aria-label='Terminal keys']");
        assert_eq!(row.strip_prefix("Tab↑↓^C^D^R"), Some(signs), "{address}");
        page.write("ls");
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
