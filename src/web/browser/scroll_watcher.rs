//! Reports when an element moves below the visible part of a scrolling container.

use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry, IntersectionObserverInit};

/// Extends the container upward, so that an element that has scrolled off the top counts as seen.
const ROOT_MARGIN: &str = "100000px 0px 0px";

/// Watches one element until it's dropped.
pub(crate) struct ScrollWatcher {
    observer: IntersectionObserver,
    _callback: Closure<dyn Fn(Vec<IntersectionObserverEntry>)>,
}

impl ScrollWatcher {
    /// Calls `on_change` with `true` whenever `target` is entirely below what `container` shows.
    pub(crate) fn new(
        container: &Element,
        target: &Element,
        on_change: impl Fn(bool) + 'static,
    ) -> Option<Self> {
        let callback = Closure::<dyn Fn(_)>::new(move |entries: Vec<IntersectionObserverEntry>| {
            if let Some(latest) = entries.last() {
                on_change(!latest.is_intersecting());
            }
        });
        let options = IntersectionObserverInit::new();
        options.set_root(Some(container));
        options.set_root_margin(ROOT_MARGIN);
        let observer =
            IntersectionObserver::new_with_options(callback.as_ref().unchecked_ref(), &options)
                .ok()?;
        observer.observe(target);
        Some(Self {
            observer,
            _callback: callback,
        })
    }
}

impl Drop for ScrollWatcher {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
