//! The crash page, which replaces the app after a panic.
//!
//! The page lets the learner download their saved work, restart, or reset the lab that crashed.
//! Yew may be unusable after a panic, so the page is built directly in the DOM, and its controls
//! are plain links that don't run any code.

use std::panic::PanicHookInfo;

use wasm_bindgen::JsValue;
use web_sys::{Document, Element, Storage, console};

use super::{
    addresses::{HOME, Route},
    browser,
    storage::{self, RecoveryReason},
};

/// The query string that tells the app, at startup, to reset the lab named in the URL fragment.
const RESET_QUERY: &str = "?aside";

/// The session storage key for the crashed lab's route.
///
/// Any site could link to a URL with `RESET_QUERY`, so the app resets a lab only if the crash
/// page stored its route here first.
const OFFERED_RESET_KEY: &str = "hsm-dojo.offered";

/// Installs a panic hook that logs the panic to the console and shows the crash page.
pub fn install() {
    yew::set_custom_panic_hook(Box::new(|info| {
        console::error_1(&JsValue::from_str(&info.to_string()));
        // Ignore failure, because there's no other way to tell the learner about the crash.
        _ = show(&summary(info));
    }));
}

/// Returns the first line of the panic message, followed by the file name and line number.
fn summary(info: &PanicHookInfo) -> String {
    let message = info
        .payload_as_str()
        .and_then(|text| text.lines().next())
        .unwrap_or("no message");
    let location = info.location().map(|location| {
        let file_name = location
            .file()
            .rsplit(['/', '\\'])
            .next()
            .unwrap_or_default();
        format!(" ({file_name}, line {})", location.line())
    });
    format!("{message}{}", location.unwrap_or_default())
}

/// Replaces the app with the crash page, which includes `summary` as the error details.
///
/// Returns `None` if the crash page is already showing or couldn't be built completely.
pub fn show(summary: &str) -> Option<()> {
    let document = web_sys::window()?.document()?;
    // If an earlier panic already opened the crash page, keep its error details on screen.
    if document.query_selector(".panic").ok()?.is_some() {
        return None;
    }

    let main = child(&document, document.body()?.as_ref(), "main", "")?;
    let page = child(&document, &main, "div", "")?;
    page.set_class_name("panic page");
    page.set_attribute("role", "alert").ok()?;
    child(&document, &page, "h1", "HSM Dojo stopped working")?;
    child(
        &document,
        &page,
        "p",
        "You ran into a bug in the simulator. It wasn't anything you did wrong, and your saved \
         work is still in this browser.",
    )?;
    offer_download(&document, &page)?;
    link(&document, &page, "Restart HSM Dojo", ".")?;
    child(&document, &page, "pre", summary)?;

    if let Some(app) = document.get_element_by_id("app") {
        app.remove();
    }
    browser::remove_preview();
    offer_reset(&document, &page)
}

fn offer_download(document: &Document, page: &Element) -> Option<()> {
    child(document, page, "p", storage::EXPORT_WARNING)?;
    let url = browser::file_url(&storage::export_everything(Vec::new()));
    let download = link(document, page, "Download saved work", &url)?;
    // Dropping `url` would revoke the object URL, but the link must work until the page is closed.
    std::mem::forget(url);
    download
        .set_attribute("download", "hsm-dojo-everything.json")
        .ok()
}

/// Adds a link that resets the open lab. Does nothing if the current page isn't a lab.
fn offer_reset(document: &Document, page: &Element) -> Option<()> {
    let hash = browser::hash();
    if !matches!(Route::parse(&hash), Route::Lab(_) | Route::TaskEditor(_)) {
        return Some(());
    }

    session_storage()?.set_item(OFFERED_RESET_KEY, &hash).ok()?;
    child(
        document,
        page,
        "p",
        "If this lab crashes every time you open it, reset it. A recovery copy of the lab will be \
         kept in this browser.",
    )?;
    link(
        document,
        page,
        "Save a copy and reset this lab",
        &format!("{RESET_QUERY}{hash}"),
    )
    .map(drop)
}

/// Resets a lab, keeping a recovery copy, if the learner followed the crash page's reset link.
///
/// Returns `None` if the URL doesn't request a reset, or if `RESET_QUERY` couldn't be removed
/// from the URL afterward.
pub fn reset_lab_if_requested() -> Option<()> {
    let window = web_sys::window()?;
    let offered = take_offered_reset();
    if window.location().search().ok()? != RESET_QUERY {
        return None;
    }

    let hash = browser::hash();
    if let Route::Lab(address) | Route::TaskEditor(address) = Route::parse(&hash)
        && offered.as_ref() == Some(&hash)
    {
        // If there's no room for the recovery copy, the lab isn't reset.
        _ = storage::clear_lab(address, RecoveryReason::Crash);
    }

    // Remove the query so that reloading the page doesn't request another reset.
    let url = format!(
        "{}{}",
        window.location().pathname().ok()?,
        if hash.is_empty() { HOME } else { &hash }
    );
    window
        .history()
        .ok()?
        .replace_state_with_url(&JsValue::NULL, "", Some(&url))
        .ok()
}

/// Returns the route that the crash page offered to reset, and removes it from session storage so
/// that the offer can be used only once.
fn take_offered_reset() -> Option<String> {
    let storage = session_storage()?;
    let offered = storage.get_item(OFFERED_RESET_KEY).ok()?;
    storage.remove_item(OFFERED_RESET_KEY).ok()?;
    offered
}

/// Returns `sessionStorage`, or `None` if storage is blocked (so there's no saved lab to reset).
fn session_storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok()?
}

fn link(document: &Document, page: &Element, text: &str, url: &str) -> Option<Element> {
    let link = child(document, page, "a", text)?;
    link.set_class_name("button");
    link.set_attribute("href", url).ok()?;
    Some(link)
}

fn child(document: &Document, parent: &Element, tag: &str, text: &str) -> Option<Element> {
    let element = document.create_element(tag).ok()?;
    element.set_text_content(Some(text));
    parent.append_child(&element).ok()?;
    Some(element)
}
