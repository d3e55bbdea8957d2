//! The window: time, randomness, address and size.

use gloo::events::EventListener;
use web_sys::{Event, UrlSearchParams, VisualViewport};

use super::set_root_style;

/// Width in CSS pixels from which the terminal takes the focus by itself. On narrower screens the focus opens an
/// on-screen keyboard.
pub const WIDE: f64 = 768.0;

/// Returns the microseconds since the page was opened.
pub fn micros() -> u64 {
    let millis = web_sys::window()
        .and_then(|window| window.performance())
        .map_or(0.0, |performance| performance.now());
    // The cast saturates: NaN becomes 0.
    (millis * 1000.0) as u64
}

/// Returns a new seed. This is the only randomness in the app.
pub fn seed() -> u64 {
    let mut bytes = [0; 8];
    let crypto = web_sys::window().and_then(|window| window.crypto().ok());
    match crypto.map(|crypto| crypto.get_random_values_with_u8_array(&mut bytes)) {
        Some(Ok(_)) => u64::from_be_bytes(bytes),
        _ => micros(),
    }
}

/// Returns the part of the address from its `#` on.
pub fn hash() -> String {
    web_sys::window()
        .and_then(|window| window.location().hash().ok())
        .unwrap_or_default()
}

/// Returns a parameter of the address that comes before its `#`.
pub fn parameter(name: &str) -> Option<String> {
    let search = web_sys::window()?.location().search().ok()?;
    UrlSearchParams::new_with_str(&search).ok()?.get(name)
}

/// Goes to an address of the app.
pub fn go(hash: &str) {
    if let Some(window) = web_sys::window() {
        _ = window.location().set_hash(hash);
    }
}

/// Goes to a URL or a `#` route, replacing the current history entry so that Back doesn't return here.
pub fn replace(url: &str) {
    if let Some(window) = web_sys::window() {
        _ = window.location().replace(url);
    }
}

/// Returns the address of the page for others: without the part from `#` on, and without a platform's parameters.
pub fn page_address() -> String {
    let whole = web_sys::window()
        .and_then(|window| window.location().href().ok())
        .unwrap_or_default();
    whole
        .split(['?', '#'])
        .next()
        .unwrap_or_default()
        .to_owned()
}

/// Loads the page again.
pub fn reload() {
    if let Some(window) = web_sys::window() {
        _ = window.location().reload();
    }
}

/// Loads the first page again, without anything that this page holds in memory.
pub fn restart_at_home() {
    go("");
    reload();
}

/// Returns the width of the window in CSS pixels.
pub fn width() -> f64 {
    let width = web_sys::window()
        .and_then(|window| window.inner_width().ok())
        .and_then(|width| width.as_f64());
    width.unwrap_or(WIDE)
}

/// Keeps the page of a lab in the part of the window that an on-screen keyboard leaves, as long as the page is open.
pub fn follow_keyboard() {
    if let Some(viewport) = web_sys::window().and_then(|window| window.visual_viewport()) {
        EventListener::new(&viewport.clone(), "resize", move |_| {
            keep_visible(&viewport)
        })
        .forget();
    }
}

/// Makes the page of a lab as high as the part of the window that an on-screen keyboard leaves. While the learner has
/// zoomed in, it stays as it is.
fn keep_visible(viewport: &VisualViewport) {
    let Some(window) = web_sys::window() else {
        return;
    };
    let whole = window
        .inner_height()
        .ok()
        .and_then(|height| height.as_f64())
        .unwrap_or_default();
    let is_covered = viewport.scale() == 1.0 && viewport.height() < whole - 1.0;
    // The cast saturates. Fractions of a pixel do not matter.
    let height = if is_covered {
        (viewport.height() as u32).to_string() + "px"
    } else {
        String::new()
    };
    set_root_style("visible-height", &height);
    if is_covered {
        // Some browsers scroll to the field that has the focus. Now the whole page is in view. Other changes of the
        // size, such as that of a phone's address bar, leave a page of text where the reader has scrolled it.
        window.scroll_to_with_x_and_y(0.0, 0.0);
    }
    if let Ok(event) = Event::new("resize") {
        // The terminal follows its last line when the window changes.
        _ = window.dispatch_event(&event);
    }
}

/// Returns true when the window is wide enough to show the terminal beside the lesson.
pub fn is_wide() -> bool {
    width() >= WIDE
}
