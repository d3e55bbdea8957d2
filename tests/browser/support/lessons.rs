//! Serves the built-in lessons through a mock `fetch`, so that the tests don't need a web server.

use dojo_lab::course::Exercise;
use js_sys::{Object, Reflect};
use wasm_bindgen::JsValue;

use super::{mock_fetch, window};

/// Every lesson file, as `(name, contents)` pairs.
const LESSONS: &[(&str, &str)] = dojo_lab::course::LESSON_FILES;

/// Returns the contents of the file that the app fetches for lesson `id`.
pub(crate) fn lesson_text(id: &str) -> &'static str {
    let file = Exercise::find(id).unwrap().entry.file;
    LESSONS.iter().find(|(name, _)| *name == file).unwrap().1
}

/// Permanently replaces `fetch` with a mock that serves every lesson. Later calls do nothing.
///
/// The files are in the JavaScript global `lessons`, which other mocks can also use.
pub(super) fn serve_lessons() {
    let window = JsValue::from(window());
    if Reflect::has(&window, &"lessons".into()).unwrap() {
        return;
    }

    let files = Object::new();
    for (name, text) in LESSONS {
        Reflect::set(&files, &JsValue::from_str(name), &JsValue::from_str(text)).unwrap();
    }
    Reflect::set(&window, &"lessons".into(), &files).unwrap();
    std::mem::forget(mock_fetch("Promise.resolve(new Response(lessons[file]))"));
}
