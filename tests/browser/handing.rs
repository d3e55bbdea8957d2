//! What the tests of results, tasks and lessons share: files that go out and come in, and fields by their labels.

use hsm_dojo::{results::ResultFile, web::browser};
use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use crate::test_page::{Override, TestPage, until, until_drawn};

/// Runs the body of a JavaScript function whose arguments are `a`, `b` and `c`.
pub fn script(body: &str, arguments: &[&JsValue]) -> JsValue {
    Function::new_with_args("a, b, c", body)
        .apply(&JsValue::NULL, &arguments.iter().collect())
        .unwrap()
}

/// Answers every question of the browser with yes, until it is dropped.
pub fn agreeing() -> Override {
    Override::of(&js_sys::global(), "confirm", |_| {
        script("return () => true", &[])
    })
}

/// Presses a button, and returns the text of the file that it saves.
pub async fn download(page: &TestPage, button: &str) -> String {
    let (blobs, url) = (
        Array::new(),
        Reflect::get(&js_sys::global(), &"URL".into()).unwrap(),
    );
    let _kept = Override::of(&url, "createObjectURL", |_| {
        script("return blob => (a.push(blob), 'blob:')", &[&blobs])
    });
    let prototype = script("return HTMLAnchorElement.prototype", &[]);
    let _not_followed = Override::of(&prototype, "click", |_| script("return () => {}", &[]));
    page.press(button).await;
    let text: Promise = script("return a[0].text()", &[&blobs]).unchecked_into();
    JsFuture::from(text).await.unwrap().as_string().unwrap()
}

/// Chooses files, with their names and texts, in the page's own input for them.
pub fn choose(page: &TestPage, files: &[(&str, &str)]) {
    let files: Array = files
        .iter()
        .map(|(name, text)| Array::of2(&(*name).into(), &(*text).into()))
        .collect();
    let body = "const chosen = new DataTransfer();
        for (const [name, text] of b) chosen.items.add(new File([text], name));
        a.files = chosen.files;
        a.dispatchEvent(new Event('change', { bubbles: true }));";
    script(body, &[&page.get("main input[type=file]"), &files]);
}

/// Writes into the field whose label begins with these words.
pub async fn fill(page: &TestPage, label: &str, text: &str) {
    let body = "const labels = [...a.querySelectorAll('label')];
        const exact = labels.find(label => label.textContent === b);
        const field = (exact ?? labels.find(label => label.textContent.startsWith(b))).control;
        field.value = c;
        field.dispatchEvent(new Event('input', { bubbles: true }));";
    script(body, &[&page.get("main"), &label.into(), &text.into()]);
    until_drawn().await;
}

/// Waits until the page has these words.
pub async fn sees(page: &TestPage, words: &str) {
    until(words, || {
        page.find("main")
            .and_then(|main| main.text_content())
            .is_some_and(|text| text.contains(words))
    })
    .await;
}

/// Waits until the page is that of a lab.
pub async fn in_lab(page: &TestPage) {
    until("a lab", || {
        page.find("[aria-label='Terminal input']").is_some()
    })
    .await;
    until_drawn().await;
}

/// Goes to the result in an exercise, and saves it under a name.
pub async fn hand_in(page: &TestPage, id: &str, name: &str) -> (ResultFile, String) {
    browser::go(&format!("#/result/{id}"));
    sees(page, "Your name").await;
    fill(page, "Your name", name).await;
    let text = download(page, "Download result").await;
    (ResultFile::read(&text).unwrap().result, text)
}
