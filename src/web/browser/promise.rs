//! Waiting for what the browser has promised.

use js_sys::Promise;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

/// What became of a promise.
pub type Settled = Result<JsValue, JsValue>;

/// Acts when a promise is settled.
pub fn when_settled(promise: Promise, then: impl FnOnce(Settled) + 'static) {
    wait(promise, Box::new(then));
}

// One future for all callers.
fn wait(promise: Promise, then: Box<dyn FnOnce(Settled)>) {
    yew::platform::spawn_local(async move { then(JsFuture::from(promise).await) });
}

/// Starts something that calls back with a text, and returns that text.
pub async fn called_back(start: impl FnOnce(Box<dyn FnOnce(Option<String>)>)) -> Option<String> {
    let mut start = Some(start);
    let promise = Promise::new(&mut |resolve, _| {
        if let Some(start) = start.take() {
            start(Box::new(move |text| {
                _ = resolve.call1(&JsValue::NULL, &text.into())
            }));
        }
    });
    JsFuture::from(promise).await.ok()?.as_string()
}
