//! The browser window's clock, random number generator, URL, and size.

use gloo::events::EventListener;
use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Event, IdleRequestOptions, UrlSearchParams, VisualViewport};

use super::set_root_style;

/// The minimum width of a wide window, in CSS pixels. In narrower windows, the terminal isn't
/// focused automatically, because that would open the on-screen keyboard.
pub(crate) const WIDE_MIN_WIDTH: f64 = 768.0;

/// Returns the time since the page was opened, in microseconds.
pub fn micros() -> u64 {
    let millis = web_sys::window()
        .and_then(|window| window.performance())
        .map_or(0.0, |performance| performance.now());
    (millis * 1000.0) as u64
}

/// Generates a random seed, falling back to the clock if the browser can't provide random bytes.
///
/// This is the app's only source of randomness.
pub fn seed() -> u64 {
    let mut bytes = [0; 8];
    let crypto = web_sys::window().and_then(|window| window.crypto().ok());
    match crypto.map(|crypto| crypto.get_random_values_with_u8_array(&mut bytes)) {
        Some(Ok(_)) => u64::from_be_bytes(bytes),
        _ => micros(),
    }
}

/// Returns the URL fragment, including the `#`, or an empty string if there is none.
pub fn hash() -> String {
    web_sys::window()
        .and_then(|window| window.location().hash().ok())
        .unwrap_or_default()
}

/// Returns the value of the URL query parameter `name`. Ignores parameters after the `#`.
pub(crate) fn query_parameter(name: &str) -> Option<String> {
    let search = web_sys::window()?.location().search().ok()?;
    UrlSearchParams::new_with_str(&search).ok()?.get(name)
}

/// Navigates to a `#` route, adding a history entry.
pub fn navigate(hash: &str) {
    if let Some(window) = web_sys::window() {
        _ = window.location().set_hash(hash);
    }
}

/// Navigates to a URL or a `#` route, replacing the current history entry so that Back doesn't
/// return here.
pub fn replace(url: &str) {
    if let Some(window) = web_sys::window() {
        _ = window.location().replace(url);
    }
}

/// Returns the base URL for shared links: the current URL without its fragment or query string. The
/// query string is removed because it can contain a learning platform's parameters.
pub(crate) fn base_url() -> String {
    let url = web_sys::window()
        .and_then(|window| window.location().href().ok())
        .unwrap_or_default();
    url.split(['?', '#']).next().unwrap_or_default().to_owned()
}

/// Reloads the page, discarding everything in memory.
pub fn reload() {
    if let Some(window) = web_sys::window() {
        _ = window.location().reload();
    }
}

/// Goes to the home page and reloads it, discarding everything in memory.
pub(crate) fn restart_at_home() {
    navigate("");
    reload();
}

/// Returns the width of the window in CSS pixels.
pub fn width() -> f64 {
    let width = web_sys::window()
        .and_then(|window| window.inner_width().ok())
        .and_then(|width| width.as_f64());
    width.unwrap_or(WIDE_MIN_WIDTH)
}

/// Installs a permanent listener that resizes the lab page to fit above an on-screen keyboard.
pub(crate) fn fit_above_keyboard() {
    if let Some(viewport) = web_sys::window().and_then(|window| window.visual_viewport()) {
        EventListener::new(&viewport.clone(), "resize", move |_| {
            fit_to_viewport(&viewport);
        })
        .forget();
    }
}

/// Limits the lab page's height to the area above the on-screen keyboard. The limit is removed if
/// there's no keyboard or the learner has zoomed in.
fn fit_to_viewport(viewport: &VisualViewport) {
    let Some(window) = web_sys::window() else {
        return;
    };

    let window_height = window
        .inner_height()
        .ok()
        .and_then(|height| height.as_f64())
        .unwrap_or_default();
    let is_covered = viewport.scale() == 1.0 && viewport.height() < window_height - 1.0;
    // Fractions of a pixel don't matter, so the cast can truncate.
    let height = if is_covered {
        (viewport.height() as u32).to_string() + "px"
    } else {
        String::new()
    };
    set_root_style("visible-height", &height);

    if is_covered {
        // Some browsers scroll the page to reveal the focused field. Undo that, since the whole
        // page now fits above the keyboard. Other resizes, such as a phone hiding its address bar,
        // must leave the scroll position alone.
        window.scroll_to_with_x_and_y(0.0, 0.0);
    }
    if let Ok(event) = Event::new("resize") {
        // Fire a `resize` event so that the terminal scrolls to its last line.
        _ = window.dispatch_event(&event);
    }
}

/// Returns `true` if the window is wide enough to show the terminal next to the lesson.
pub(crate) fn is_wide() -> bool {
    width() >= WIDE_MIN_WIDTH
}

/// Scrolls the window to the top, as a browser does when it loads another page.
pub(crate) fn scroll_to_top() {
    if let Some(window) = web_sys::window() {
        window.scroll_to_with_x_and_y(0.0, 0.0);
    }
}

/// Runs `task` when the browser is idle, or after `timeout_millis` if it stays busy.
///
/// Safari doesn't support idle callbacks, so there `task` runs as soon as possible.
pub(crate) fn when_idle(timeout_millis: u32, task: impl FnOnce() + 'static) {
    let Some(window) = web_sys::window() else {
        return;
    };
    let options = IdleRequestOptions::new();
    options.set_timeout(timeout_millis);
    let task: js_sys::Function = Closure::once_into_js(task).unchecked_into();
    if window
        .request_idle_callback_with_options(&task, &options)
        .is_err()
    {
        _ = window.set_timeout_with_callback(&task);
    }
}
