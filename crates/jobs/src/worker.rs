//! The web worker that runs cryptographic jobs for the web app.
//!
//! The cryptographic code is only in the worker's wasm file, which is fetched before the first job
//! runs.
//!
//! Messages are JSON. The worker sends `null` at startup, then replies to each message with the
//! job's output, or with `null` if the message isn't a valid job. Every message from the worker
//! also signals that it's ready for another job.

use dojo_base::{
    crypto::{Job, JobOutput},
    saved,
};
use wasm_bindgen::{JsCast, JsValue, prelude::Closure};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// Starts answering messages from the web app. Call this only inside a dedicated worker.
pub fn start() {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let sender = scope.clone();
    let send = move |output: Option<JobOutput>| {
        // Posting a string can fail only if the web app is gone.
        _ = sender.post_message(&JsValue::from_str(&saved::write(&output)));
    };

    let reply = send.clone();
    let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |event: MessageEvent| {
        let job = event
            .data()
            .as_string()
            .and_then(|text| saved::try_read::<Job>(&text));
        reply(job.as_ref().map(crate::run));
    });
    scope.set_onmessage(Some(on_message.into_js_value().unchecked_ref()));

    // Signal that the worker is ready for its first job.
    send(None);
}
