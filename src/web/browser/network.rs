//! Fetches the app's own files from its web server.
//!
//! We don't use `gloo-net` because it would pull in the `http` crate for these few lines.

use wasm_bindgen::JsCast;
use web_sys::{AbortSignal, RequestInit, Response};

use super::promise::when_settled;

const TIMEOUT_MILLIS: u32 = 30_000;

/// Fetches `file` as text and passes the result to `on_done`. The path is relative to the page URL.
///
/// The error is the HTTP status code, or `None` if the request timed out or the network failed.
pub(crate) fn fetch_text(file: &str, on_done: impl FnOnce(Result<String, Option<u16>>) + 'static) {
    let Some(window) = web_sys::window() else {
        return on_done(Err(None));
    };

    let options = RequestInit::new();
    options.set_signal(Some(&AbortSignal::timeout_with_u32(TIMEOUT_MILLIS)));
    let promise = window.fetch_with_str_and_init(file, &options);
    when_settled(promise.unchecked_into(), |result| match result {
        Ok(response) => read_body(&response.unchecked_into(), on_done),
        Err(_) => on_done(Err(None)),
    });
}

fn read_body(response: &Response, on_done: impl FnOnce(Result<String, Option<u16>>) + 'static) {
    match response.text() {
        Ok(promise) if response.ok() => when_settled(promise.unchecked_into(), |result| {
            on_done(result.ok().and_then(|text| text.as_string()).ok_or(None));
        }),
        _ => on_done(Err(Some(response.status()))),
    }
}
