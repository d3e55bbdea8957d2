//! Tests that fail on purpose, for `e2e/tests/programs/tooling/browser_runner.rs`.
//!
//! The names put the passing tests at both ends, so one of them follows the failures whether the
//! tests run in alphabetical order or its reverse.

use wasm_bindgen_test::wasm_bindgen_test;
use yew::{Html, Renderer, component};

use crate::support::{TestPage, document, fail_writes_if, local_storage, wait_for_render};

async fn assert_clean_page() {
    assert!(document().query_selector("main").unwrap().is_none());
    local_storage().set_item("key", "value").unwrap();
    assert_eq!(TestPage::fresh("#/").await.h1_count(), 1);
}

#[component]
fn Broken() -> Html {
    let content = std::hint::black_box(None::<Html>);
    content.expect("deliberate panic in a component")
}

#[wasm_bindgen_test]
#[ignore = "input for the browser runner's test"]
async fn a_passes() {
    assert_clean_page().await;
}

#[wasm_bindgen_test]
#[ignore = "input for the browser runner's test"]
async fn b_fails_with_a_mock_installed() {
    let _page = TestPage::fresh("#/").await;
    let _full_storage = fail_writes_if("true");
    panic!("deliberate panic in a test");
}

#[wasm_bindgen_test]
#[ignore = "input for the browser runner's test"]
async fn c_fails_while_rendering() {
    let _page = TestPage::fresh("#/").await;
    Renderer::<Broken>::with_root(document().create_element("div").unwrap()).render();
    wait_for_render().await;
}

#[wasm_bindgen_test]
#[ignore = "input for the browser runner's test"]
async fn d_passes() {
    assert_clean_page().await;
}
