//! Runs cryptographic jobs for the page, in a web worker. Its wasm file is the only one with the code for that, and is
//! fetched before the first job.
//!
//! Messages are JSON. The worker asks for a job by giving its answer to the last one: `null` before the first, and for
//! what is no job.

#[cfg(target_arch = "wasm32")]
fn main() {
    use dojo_base::{
        crypto::{Job, JobOutput},
        saved,
    };
    use wasm_bindgen::{JsCast, JsValue, prelude::Closure};
    use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let page = scope.clone();
    let give = move |answer: Option<JobOutput>| {
        // Only a page that is gone takes no text.
        _ = page.post_message(&JsValue::from_str(&saved::write(&answer)));
    };
    let ask = give.clone();
    let run = Closure::<dyn Fn(MessageEvent)>::new(move |event: MessageEvent| {
        let job = event
            .data()
            .as_string()
            .and_then(|text| saved::read::<Job>(&text).ok());
        give(job.as_ref().map(dojo_jobs::run));
    });
    scope.set_onmessage(Some(run.into_js_value().unchecked_ref()));
    ask(None);
}

/// Natively the lab runs its jobs itself. Cargo builds this program for every target all the same.
#[cfg(not(target_arch = "wasm32"))]
fn main() {}
