//! Helpers for capturing the app's downloads and simulating file selection.

use dojo_classroom::results::ResultFile;
use hsm_dojo::web::browser;
use js_sys::{Array, Promise, Reflect};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

use super::{Override, TestPage, fill_field, run_js, wait_for_text, wait_until};

/// Clicks `button`, intercepts the download, and returns the file's contents.
pub(crate) async fn download(page: &TestPage, button: &str) -> String {
    let blobs = Array::new();
    let url = Reflect::get(&js_sys::global(), &"URL".into()).unwrap();
    let _capture_blobs = Override::new(&url, "createObjectURL", |_| {
        run_js("return blob => (a.push(blob), 'blob:')", &[&blobs])
    });
    let prototype = run_js("return HTMLAnchorElement.prototype", &[]);
    let _ignore_clicks = Override::new(&prototype, "click", |_| run_js("return () => {}", &[]));

    page.click(button).await;
    wait_until("the download", || blobs.length() > 0).await;

    let text: Promise = run_js("return a[0].text()", &[&blobs]).unchecked_into();
    JsFuture::from(text).await.unwrap().as_string().unwrap()
}

/// Selects files, given as `(name, contents)` pairs, in the file input inside `<main>`.
pub(crate) fn choose_files(page: &TestPage, files: &[(&str, &str)]) {
    let files: Array = files
        .iter()
        .map(|(name, text)| Array::of2(&(*name).into(), &(*text).into()))
        .collect();
    let body = "const chosen = new DataTransfer();
        for (const [name, text] of b) chosen.items.add(new File([text], name));
        a.files = chosen.files;
        a.dispatchEvent(new Event('change', { bubbles: true }));";
    run_js(body, &[&page.get("main input[type=file]"), &files]);
}

/// Opens the result page for exercise `id`, enters `name` as the learner's name, and downloads the
/// result.
///
/// Returns the parsed result and the file's raw contents.
pub(crate) async fn download_result(page: &TestPage, id: &str, name: &str) -> (ResultFile, String) {
    browser::navigate(&format!("#/result/{id}"));
    wait_for_text(page, "Your name").await;
    fill_field(page, "Your name", name).await;
    let text = download(page, "Download result").await;
    (ResultFile::read(&text).unwrap().result, text)
}
