//! Adapters between JavaScript promises, callbacks, and futures.

use js_sys::Promise;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

/// A promise's outcome: `Ok` if it was fulfilled, or `Err` if it was rejected.
pub(crate) type Settled = Result<JsValue, JsValue>;

/// Calls `on_done` once `promise` is fulfilled or rejected.
pub(crate) fn when_settled(promise: Promise, on_done: impl FnOnce(Settled) + 'static) {
    wait(promise, Box::new(on_done));
}

// The callback is boxed so that the future is compiled once instead of once per caller.
fn wait(promise: Promise, on_done: Box<dyn FnOnce(Settled)>) {
    yew::platform::spawn_local(async move { on_done(JsFuture::from(promise).await) });
}

/// Adapts a callback-based operation to `async`. Calls `start` with a callback and resolves to the
/// value that's eventually passed to that callback.
pub(crate) async fn await_callback(
    start: impl FnOnce(Box<dyn FnOnce(Option<String>)>),
) -> Option<String> {
    let mut start = Some(start);
    let promise = Promise::new(&mut |resolve, _| {
        if let Some(start) = start.take() {
            start(Box::new(move |text| {
                _ = resolve.call1(&JsValue::NULL, &text.into());
            }));
        }
    });
    JsFuture::from(promise).await.ok()?.as_string()
}
