//! Waits for the app by polling once per animation frame.

use js_sys::{Function, Promise};
use wasm_bindgen_futures::JsFuture;

use super::{TestPage, window};

/// The timeout for a wait, in animation frames (about 10 seconds at 60 frames per second).
const TIMEOUT_FRAMES: u32 = 600;

async fn next_frame() {
    let mut request_frame = |resolve: Function, _: Function| {
        window().request_animation_frame(&resolve).unwrap();
    };
    JsFuture::from(Promise::new(&mut request_frame))
        .await
        .unwrap();
}

/// Waits for Yew to finish its pending updates, and then for the next animation frame.
pub(crate) async fn wait_for_render() {
    yew::scheduler::flush().await;
    next_frame().await;
}

/// Waits until `condition` returns `true`, or panics with `description` after about 10 seconds.
///
/// Pending updates are flushed before each check, so `condition` never sees a half-rendered page.
pub(crate) async fn wait_until(description: &str, condition: impl Fn() -> bool) {
    for _ in 0..TIMEOUT_FRAMES {
        yew::scheduler::flush().await;
        if condition() {
            return;
        }
        next_frame().await;
    }
    panic!("timed out waiting for {description}");
}

/// Waits until the page's `<main>` element contains `expected`.
pub(crate) async fn wait_for_text(page: &TestPage, expected: &str) {
    wait_until(expected, || {
        page.find("main")
            .and_then(|main| main.text_content())
            .is_some_and(|text| text.contains(expected))
    })
    .await;
}

/// Waits until the page has opened a lab and rendered its cluster panel, which appears last.
pub(crate) async fn wait_for_lab(page: &TestPage) {
    wait_until("a lab", || page.find(".cluster-tab-panel").is_some()).await;
    wait_for_render().await;
}
