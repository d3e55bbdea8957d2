//! A handle to the web worker. Its script URL comes from the page's `data-worker` attribute.
//!
//! We don't use `gloo-worker` because it pulls in `bincode` and `futures`, and our messages are
//! plain strings.

use gloo::events::EventListener;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::MessageEvent;

use super::script_url;

/// A running web worker. Dropping it terminates the worker.
pub struct Worker {
    worker: web_sys::Worker,
    _listeners: [EventListener; 2],
}

impl Worker {
    /// Starts the worker, or returns `None` if the browser won't start it.
    ///
    /// `on_message` receives each message from the worker, or `None` if the worker fails.
    pub fn start(on_message: impl Fn(Option<String>) + Clone + 'static) -> Option<Self> {
        let worker = web_sys::Worker::new(&script_url("worker")?).ok()?;
        let on_error = on_message.clone();
        let listeners = [
            EventListener::new(&worker, "message", move |event| {
                on_message(event.unchecked_ref::<MessageEvent>().data().as_string());
            }),
            EventListener::new(&worker, "error", move |_| on_error(None)),
        ];
        Some(Self {
            worker,
            _listeners: listeners,
        })
    }

    /// Posts a message to the worker. Any reply goes to the callback passed to [`Worker::start`].
    pub(crate) fn post_message(&self, text: &str) {
        // This only fails for values that can't be cloned, and strings are always cloneable.
        _ = self.worker.post_message(&JsValue::from_str(text));
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}
