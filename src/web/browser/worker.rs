//! The web worker that the page names.
//!
//! `gloo-worker` would bring bincode and futures, for messages that are texts.

use gloo::events::EventListener;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::MessageEvent;

use super::script;

/// A running worker. It ends when this is dropped.
pub struct Worker {
    worker: web_sys::Worker,
    _listeners: [EventListener; 2],
}

impl Worker {
    /// Starts the worker. `hear` gets each of its messages, and `None` for a failure. Returns `None` where the browser
    /// refuses to start it.
    pub fn start(hear: impl Fn(Option<String>) + Clone + 'static) -> Option<Self> {
        let worker = web_sys::Worker::new(&script("worker")?).ok()?;
        let fail = hear.clone();
        let listeners = [
            EventListener::new(&worker, "message", move |event| {
                hear(event.unchecked_ref::<MessageEvent>().data().as_string());
            }),
            EventListener::new(&worker, "error", move |_| fail(None)),
        ];
        Some(Self {
            worker,
            _listeners: listeners,
        })
    }

    /// Sends the worker a message.
    pub fn tell(&self, text: &str) {
        // A text can always be sent.
        _ = self.worker.post_message(&JsValue::from_str(text));
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}
