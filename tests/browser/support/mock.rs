//! Replaces browser APIs with mocks written in JavaScript.

use std::sync::Once;

use js_sys::{Function, Reflect};
use wasm_bindgen::JsValue;

use super::window;

/// A guard that replaces a property of a JavaScript object and restores it on drop.
pub(crate) struct Override {
    object: JsValue,
    name: JsValue,
    original: JsValue,
}

impl Override {
    /// Overrides `object[name]` until the returned guard is dropped. `replace` receives the
    /// original value and returns its replacement.
    pub(crate) fn new(
        object: &JsValue,
        name: &str,
        replace: impl FnOnce(&JsValue) -> JsValue,
    ) -> Self {
        let name = JsValue::from_str(name);
        let original = Reflect::get(object, &name).unwrap();
        Reflect::set(object, &name, &replace(&original)).unwrap();
        Self {
            object: object.clone(),
            name,
            original,
        }
    }
}

impl Drop for Override {
    fn drop(&mut self) {
        Reflect::set(&self.object, &self.name, &self.original).unwrap();
    }
}

/// Runs `body` as a JavaScript function that receives `arguments` as `a`, `b`, and `c`.
pub(crate) fn run_js(body: &str, arguments: &[&JsValue]) -> JsValue {
    Function::new_with_args("a, b, c", body)
        .apply(&JsValue::NULL, &arguments.iter().collect())
        .unwrap()
}

/// Makes `fetch` return `response` until the guard is dropped.
///
/// `response` is a JavaScript expression, which can refer to the requested path as `file`.
pub(crate) fn mock_fetch(response: &str) -> Override {
    let fetch = Function::new_with_args("file", &format!("return {response};"));
    Override::new(&window().into(), "fetch", |_| fetch.into())
}

/// Permanently makes `Date.now()` jump ahead an extra 20 ms on every call.
///
/// Yew yields to the browser partway through any update that takes longer than 16 ms. With this
/// clock, every update appears to exceed that limit, as it might on a slow machine.
pub(super) fn simulate_slow_machine() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let date = Reflect::get(&js_sys::global(), &"Date".into()).unwrap();
        let clock =
            Function::new_with_args("now", "let asked = 0; return () => now() + 20 * ++asked;");
        std::mem::forget(Override::new(&date, "now", |now| {
            clock.call1(&JsValue::NULL, now).unwrap()
        }));
    });
}
