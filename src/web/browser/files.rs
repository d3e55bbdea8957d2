//! Helpers for uploading and downloading files.

use gloo::file::{Blob, File, ObjectUrl};
use js_sys::Uint8Array;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{DragEvent, Event, FileList, HtmlElement, HtmlInputElement};

use super::promise::when_settled;

const READ_ERROR: &str = "your browser couldn't read the file";

/// A `blob:` URL for a generated file. Dropping it revokes the URL.
pub(crate) type FileUrl = ObjectUrl;

/// Returns the files that the learner selected in the file input that fired `event`.
///
/// This also clears the input, so that selecting the same files again fires another event.
pub(crate) fn take_selected_files(event: &Event) -> Vec<web_sys::File> {
    let Some(input) = event
        .target()
        .and_then(|input| input.dyn_into::<HtmlInputElement>().ok())
    else {
        return Vec::new();
    };
    let files = to_vec(input.files());
    input.set_value("");
    files
}

/// Returns the files that the learner dropped on the page.
pub(crate) fn dropped_files(event: &DragEvent) -> Vec<web_sys::File> {
    to_vec(event.data_transfer().and_then(|data| data.files()))
}

fn to_vec(files: Option<FileList>) -> Vec<web_sys::File> {
    files.map_or_else(Vec::new, |files| {
        (0..files.length())
            .filter_map(|index| files.get(index))
            .collect()
    })
}

/// Reads a result, task, or lesson file as text.
///
/// # Errors
///
/// Returns a message for the learner if the file is unreadable, too large, or not text.
pub(crate) async fn read_exchange_file(file: &web_sys::File) -> Result<String, String> {
    dojo_base::text_file::decode_text(&read_bytes(file).await?)
}

/// Reads a file, stopping just past [`dojo_base::text_file::BYTES_MAX`].
pub(crate) async fn read_bytes(file: &web_sys::File) -> Result<Vec<u8>, String> {
    // Reading one byte past the limit is enough to detect an oversized file.
    let blob = file
        .slice_with_f64_and_f64(0.0, (dojo_base::text_file::BYTES_MAX + 1) as f64)
        .map_err(|_| READ_ERROR)?;
    read_whole_file(&blob).await
}

/// Reads a file of any size, so check its size first.
pub(crate) async fn read_whole_file(file: &web_sys::Blob) -> Result<Vec<u8>, String> {
    let bytes = JsFuture::from(file.array_buffer())
        .await
        .map_err(|_| READ_ERROR)?;
    Ok(Uint8Array::new(&bytes).to_vec())
}

/// Reads `file` as text and calls `on_done` with the contents, or with `None` if the read fails.
pub(crate) fn read_text(file: &File, on_done: impl FnOnce(Option<String>) + 'static) {
    let blob: &web_sys::Blob = file.as_ref();
    when_settled(blob.text().unchecked_into(), |text| {
        on_done(text.ok().and_then(|text| text.as_string()));
    });
}

/// Downloads `text` to the learner's computer as a file called `name`.
pub fn download(name: &str, text: &str) {
    let url = FileUrl::from(Blob::new(text));
    _ = click_link(&url, name);
}

/// Like [`download`], but stops the browser from adding `.txt` to a name that has no extension.
pub(crate) fn download_with_exact_name(name: &str, text: &str) {
    let blob = Blob::new_with_options(text, Some("application/octet-stream"));
    _ = click_link(&FileUrl::from(blob), name);
}

fn click_link(url: &str, name: &str) -> Option<()> {
    let link = web_sys::window()?
        .document()?
        .create_element("a")
        .ok()?
        .dyn_into::<HtmlElement>()
        .ok()?;
    link.set_attribute("href", url).ok()?;
    link.set_attribute("download", name).ok()?;
    link.click();
    Some(())
}

/// Creates a `blob:` URL for `text`. The URL is valid until it's dropped.
pub(crate) fn file_url(text: &str) -> FileUrl {
    FileUrl::from(Blob::new(text))
}
