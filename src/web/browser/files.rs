//! Files that the learner uploads or downloads.

use gloo::file::{Blob, File, ObjectUrl};
use js_sys::Uint8Array;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Event, HtmlElement, HtmlInputElement};

use super::promise::when_settled;
use crate::handed;

/// The URL of a file that the page has made. The file is dropped with it.
pub type FileUrl = ObjectUrl;

/// Returns the files that were chosen in the input of an event, and empties the input, so that the same ones can be
/// chosen again.
pub fn chosen_files(event: &Event) -> Vec<web_sys::File> {
    let Some(input) = event
        .target()
        .and_then(|input| input.dyn_into::<HtmlInputElement>().ok())
    else {
        return Vec::new();
    };
    let files = input.files().map_or_else(Vec::new, |files| {
        (0..files.length())
            .filter_map(|index| files.get(index))
            .collect()
    });
    input.set_value("");
    files
}

/// Returns the first of them.
pub fn chosen_file(event: &Event) -> Option<File> {
    chosen_files(event).into_iter().next().map(File::from)
}

/// Reads a result, a task or a lesson as text.
///
/// # Errors
/// Why it cannot be read, or is no text.
pub async fn read_handed(file: &web_sys::File) -> Result<String, String> {
    // A file that is too large is not read to its end.
    let start = file.slice_with_f64_and_f64(0.0, (handed::BYTES_MAX + 1) as f64);
    let unread = |_| "your browser couldn't read the file".to_owned();
    let bytes = JsFuture::from(start.map_err(unread)?.array_buffer())
        .await
        .map_err(unread)?;
    handed::text(&Uint8Array::new(&bytes).to_vec())
}

/// Reads a file as text; `None` where the browser cannot read it.
pub fn read_text(file: &File, then: impl FnOnce(Option<String>) + 'static) {
    let blob: &web_sys::Blob = file.as_ref();
    when_settled(blob.text().unchecked_into(), |text| {
        then(text.ok().and_then(|text| text.as_string()))
    });
}

/// Offers a text as a download.
pub fn download(name: &str, text: &str) {
    let url = FileUrl::from(Blob::new(text));
    // Without a link there is no download.
    _ = click_link(&url, name);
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

/// Returns the URL of a file with this text.
pub fn file_url(text: &str) -> FileUrl {
    FileUrl::from(Blob::new(text))
}
