//! Shortcuts for finding DOM objects and sending them events.

use js_sys::Reflect;
use wasm_bindgen::JsValue;
use web_sys::{
    Document, Element, Event, EventInit, HtmlInputElement, KeyboardEvent, KeyboardEventInit, Window,
};

use super::{TestPage, run_js, wait_for_render};

pub(crate) fn window() -> Window {
    web_sys::window().unwrap()
}

pub(crate) fn document() -> Document {
    window().document().unwrap()
}

/// Returns the `<html>` element, where the app mirrors its settings as attributes.
pub(crate) fn root_element() -> Element {
    document().document_element().unwrap()
}

pub(crate) fn focused_element() -> Element {
    document().active_element().unwrap()
}

pub(crate) fn focused_id() -> String {
    focused_element().id()
}

/// Dispatches a bubbling event, such as `input` or `change`.
pub(crate) fn fire_event(element: &Element, name: &str) {
    let init = EventInit::new();
    init.set_bubbles(true);
    let event = Event::new_with_event_init_dict(name, &init).unwrap();
    element.dispatch_event(&event).unwrap();
}

/// Dispatches a cancelable event to the window. Returns `false` if the app canceled it.
///
/// The app cancels `beforeunload` to make the browser warn about unsaved work.
pub(crate) fn dispatch_to_window(name: &str) -> bool {
    let init = EventInit::new();
    init.set_cancelable(true);
    let event = Event::new_with_event_init_dict(name, &init).unwrap();
    window().dispatch_event(&event).unwrap()
}

/// Creates a bubbling, cancelable `keydown` event. Use `configure` to add modifiers.
pub(crate) fn keydown_event(
    key: &str,
    configure: impl FnOnce(&KeyboardEventInit),
) -> KeyboardEvent {
    let init = KeyboardEventInit::new();
    init.set_key(key);
    init.set_bubbles(true);
    init.set_cancelable(true);
    configure(&init);
    KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &init).unwrap()
}

/// Puts `line` in `input` and presses Enter, without waiting for the command to finish.
pub(crate) fn enter_line(input: &HtmlInputElement, line: &str) {
    input.set_value(line);
    let event = keydown_event("Enter", |_| {});
    input.dispatch_event(&event).unwrap();
}

/// Sets the value of the field that matches `selector` and fires its `input` event.
pub(crate) fn set_field(page: &TestPage, selector: &str, text: &str) {
    let field = page.get(selector);
    Reflect::set(
        &field,
        &JsValue::from_str("value"),
        &JsValue::from_str(text),
    )
    .unwrap();
    fire_event(&field, "input");
}

/// Fills in the field with the given label and waits for the page to render.
///
/// If no label matches exactly, falls back to the first label that starts with `label`.
pub(crate) async fn fill_field(page: &TestPage, label: &str, text: &str) {
    let body = "const labels = [...a.querySelectorAll('label')];
        const exact = labels.find(label => label.textContent === b);
        const field = (exact ?? labels.find(label => label.textContent.startsWith(b))).control;
        field.value = c;
        field.dispatchEvent(new Event('input', { bubbles: true }));";
    run_js(body, &[&page.get("main"), &label.into(), &text.into()]);
    wait_for_render().await;
}
