//! Ends the run at the first panic, so that `scripts/browser-runner` can continue in a new browser.

use web_sys::console;

use super::document;

/// Installs a panic hook that logs the panic and ends the run. Without it, a panic inside a
/// component would lock Yew's scheduler, and the test would hang until the runner's timeout.
pub(super) fn end_run_on_panic() {
    yew::set_custom_panic_hook(Box::new(|info| {
        let error = js_sys::Error::new("");
        let stack = js_sys::Reflect::get(&error, &"stack".into()).unwrap_or_default();
        console::error_1(&stack);
        // wasm-bindgen-test-runner polls this element until it contains a result line.
        if let Some(output) = document().get_element_by_id("output") {
            _ = output.append_with_str_1(&format!("{info}\ntest result: FAILED\n"));
        }
    }));
}
