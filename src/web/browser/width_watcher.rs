//! Reports an element's width whenever its size changes.

use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Element, ResizeObserver, ResizeObserverEntry};

/// Watches one element until it's dropped.
pub(crate) struct WidthWatcher {
    observer: ResizeObserver,
    _callback: Closure<dyn Fn(Vec<ResizeObserverEntry>)>,
}

impl WidthWatcher {
    /// Calls `on_change` with `target`'s width in CSS pixels, before the browser paints it at that
    /// width. Hiding the element doesn't count as a change.
    pub(crate) fn new(target: &Element, on_change: impl Fn(f64) + 'static) -> Option<Self> {
        let callback = Closure::<dyn Fn(_)>::new(move |entries: Vec<ResizeObserverEntry>| {
            let width = entries.last().map(|entry| entry.content_rect().width());
            if let Some(width) = width.filter(|width| *width > 0.0) {
                on_change(width);
            }
        });
        let observer = ResizeObserver::new(callback.as_ref().unchecked_ref()).ok()?;
        observer.observe(target);
        Some(Self {
            observer,
            _callback: callback,
        })
    }
}

impl Drop for WidthWatcher {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
