//! Writing to the clipboard.

use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Clipboard;

use super::promise::when_settled;

/// Copies `text` to the clipboard, then calls `on_done` with `true` if the copy succeeded.
pub fn copy(text: &str, on_done: impl FnOnce(bool) + 'static) {
    let Some(clipboard) = clipboard() else {
        return on_done(false);
    };
    when_settled(clipboard.write_text(text).unchecked_into(), |result| {
        on_done(result.is_ok());
    });
}

fn clipboard() -> Option<Clipboard> {
    let navigator = web_sys::window()?.navigator();
    // `web_sys` assumes that `navigator.clipboard` exists, but it's undefined without HTTPS.
    let clipboard = Reflect::get(&navigator, &JsValue::from_str("clipboard")).ok()?;
    clipboard.is_object().then(|| clipboard.unchecked_into())
}
