//! DOM helpers for element lookup, focus, text selection, and form fields.

use dojo_lab::TerminalId;
use dojo_view::Settings;
use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Document, Element, Event, FocusOptions, HtmlElement, HtmlInputElement, HtmlTextAreaElement,
    ScrollIntoViewOptions, ScrollLogicalPosition,
};

fn document() -> Option<Document> {
    web_sys::window()?.document()
}

/// Creates an element that isn't attached to the page.
pub fn create_element(tag: &str) -> Option<Element> {
    document()?.create_element(tag).ok()
}

/// Looks up an element by its ID.
pub fn element(id: &str) -> Option<Element> {
    document()?.get_element_by_id(id)
}

/// Looks up an element by its ID. Returns `None` if it doesn't exist or isn't a `T`.
pub(crate) fn element_as<T: JsCast>(id: &str) -> Option<T> {
    element(id)?.dyn_into().ok()
}

/// Returns the elements that match `selector`, in document order.
pub(crate) fn select_all(selector: &str) -> Vec<Element> {
    let Some(nodes) = document().and_then(|page| page.query_selector_all(selector).ok()) else {
        return Vec::new();
    };
    (0..nodes.length())
        .filter_map(|index| nodes.get(index)?.dyn_into().ok())
        .collect()
}

/// Focuses the first visible element that matches `selector`, even if it's only a heading. Returns
/// `false` if there isn't one.
pub(crate) fn focus_first(selector: &str) -> bool {
    let found = select_all(selector)
        .into_iter()
        .filter_map(|element| element.dyn_into::<HtmlElement>().ok())
        .find(|element| element.offset_parent().is_some());
    found.is_some_and(|element| {
        // Setting the attribute is what makes an element with the default of -1 focusable.
        element.set_tab_index(element.tab_index());
        element.focus().is_ok()
    })
}

/// Returns the element ID of a terminal's input field.
pub(crate) fn terminal_input_id(terminal: TerminalId) -> String {
    format!("terminal-{terminal}-input")
}

/// Focuses a terminal's input field, and scrolls to its prompt if necessary.
pub(crate) fn focus_terminal(terminal: TerminalId) {
    focus_terminal_without_scrolling(terminal);
    if let Some(input) = element(&terminal_input_id(terminal)) {
        reveal_in_terminal(&input);
    }
}

/// Scrolls just far enough to show part of a terminal's prompt line, with the terminal's left edge
/// in view. A browser would otherwise scroll sideways to the input.
pub(crate) fn reveal_in_terminal(element: &Element) {
    scroll_to_nearest_edge(element);
    if let Ok(Some(scroller)) = element.closest(".scroller") {
        scroller.set_scroll_left(0);
    }
}

/// Removes the default lesson's static preview, if the page still has it.
pub(crate) fn remove_preview() {
    if let Some(preview) = element("lesson-preview") {
        preview.remove();
    }
}

/// Focuses a terminal's input field without scrolling.
pub(crate) fn focus_terminal_without_scrolling(terminal: TerminalId) {
    if let Some(input) = element_as::<HtmlElement>(&terminal_input_id(terminal)) {
        let options = FocusOptions::new();
        options.set_prevent_scroll(true);
        _ = input.focus_with_options(&options);
    }
}

/// Like [`focus`], and scrolls the element to the top of the window.
pub(crate) fn focus_at_top(id: &str) {
    focus(id);
    if let Some(element) = element(id) {
        element.scroll_into_view();
    }
}

/// Focuses the element with this ID. Does nothing if it doesn't exist or can't be focused.
pub fn focus(id: &str) {
    if let Some(element) = element_as::<HtmlElement>(id) {
        _ = element.focus();
    }
}

/// Returns `true` if the element with this ID, or one of its descendants, has focus.
pub fn focus_is_within(id: &str) -> bool {
    let active = document().and_then(|document| document.active_element());
    element(id)
        .is_some_and(|element| element.contains(active.as_ref().map(|active| active.as_ref())))
}

/// Returns `true` if an `<input>`, `<textarea>`, or `<select>` has focus.
pub(crate) fn is_field_focused() -> bool {
    let active = document().and_then(|document| document.active_element());
    active.is_some_and(|element| {
        matches!(element.tag_name().as_str(), "INPUT" | "TEXTAREA" | "SELECT")
    })
}

/// Returns `true` if any `<dialog>` is open.
pub(crate) fn is_dialog_open() -> bool {
    let dialog = document().and_then(|document| document.query_selector("dialog[open]").ok());
    dialog.is_some_and(|dialog| dialog.is_some())
}

/// Scrolls the element with this ID into view. Returns `false` if it doesn't exist or is hidden.
pub(crate) fn scroll_into_view(id: &str) -> bool {
    let Some(element) = element_as::<HtmlElement>(id) else {
        return false;
    };
    let is_visible = element.offset_parent().is_some();
    if is_visible {
        element.scroll_into_view();
    }
    is_visible
}

/// Scrolls just far enough to show the first element that matches `selector`, if there is one.
pub(crate) fn reveal(selector: &str) {
    if let Some(element) = document().and_then(|document| document.query_selector(selector).ok()?) {
        scroll_to_nearest_edge(&element);
    }
}

fn scroll_to_nearest_edge(element: &Element) {
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// Returns the URL of the page's favicon.
pub(crate) fn icon_url() -> Option<String> {
    document()?
        .query_selector("link[rel=icon]")
        .ok()??
        .get_attribute("href")
}

/// Returns a script's URL from the HTML page's `data-<purpose>` attribute, such as `data-worker`.
pub(crate) fn script_url(purpose: &str) -> Option<String> {
    let attribute = "data-".to_owned() + purpose;
    document()?
        .query_selector(&format!("[{attribute}]"))
        .ok()??
        .get_attribute(&attribute)
}

/// Sets the browser tab's title.
pub(crate) fn set_title(title: &str) {
    if let Some(document) = document() {
        document.set_title(title);
    }
}

/// Sets the root element's `data-<name>` attribute.
pub fn set_root_data(name: &str, value: &str) {
    if let Some(root) = document().and_then(|document| document.document_element()) {
        // This fails only for an invalid name, and the names come from the settings table.
        _ = root.set_attribute(&format!("data-{name}"), value);
    }
}

/// Returns the value of the root element's `data-<name>` attribute.
pub fn root_data(name: &str) -> Option<String> {
    document()?
        .document_element()?
        .get_attribute(&("data-".to_owned() + name))
}

/// Appends a link to the header's navigation bar, where it stays until the page is reloaded.
/// Returns the new node, or `None` if it couldn't be added.
pub(crate) fn add_nav_link(text: &str, url: &str) -> Option<web_sys::Node> {
    let link = create_element("a")?;
    link.set_text_content(Some(text));
    link.set_attribute("href", url).ok()?;
    document()?
        .query_selector("header nav")
        .ok()??
        .append_child(&link)
        .ok()
}

/// Sets the CSS custom property `--<name>` on the root element. An empty value removes it.
///
/// This uses the CSSOM because the Content Security Policy blocks `style` attributes in markup.
pub fn set_root_style(name: &str, value: &str) {
    let root = document()
        .and_then(|document| document.document_element())
        .and_then(|root| root.dyn_into::<HtmlElement>().ok());
    if let Some(root) = root {
        // If the property can't be set, the style sheets fall back to a default.
        _ = root.style().set_property(&("--".to_owned() + name), value);
    }
}

/// Returns `true` if animations are turned off, either in the app's settings or by the system.
pub(crate) fn prefers_reduced_motion(settings: Settings) -> bool {
    match settings.value("motion") {
        "system" => matches_media("(prefers-reduced-motion: reduce)"),
        value => value == "still",
    }
}

/// Returns `true` if the device's main input is a touch screen.
pub(crate) fn is_touch_screen() -> bool {
    matches_media("(pointer: coarse)")
}

fn matches_media(query: &str) -> bool {
    web_sys::window()
        .and_then(|window| window.match_media(query).ok()?)
        .is_some_and(|list| list.matches())
}

/// Returns `true` if any text on the page is selected.
pub(crate) fn has_selection() -> bool {
    let selection = web_sys::window()
        .and_then(|window| window.get_selection().ok())
        .flatten();
    selection.is_some_and(|selection| !selection.is_collapsed())
}

/// Returns the selected text exactly as it appears in the DOM, or `None` if nothing is selected.
pub(crate) fn selected_text() -> Option<String> {
    let selection = web_sys::window()?.get_selection().ok()??;
    if selection.is_collapsed() {
        return None;
    }
    let text = (0..selection.range_count())
        .filter_map(|index| selection.get_range_at(index).ok())
        .filter_map(|range| range.clone_contents().ok()?.text_content())
        .collect();
    Some(text)
}

/// Returns the value of the form field that fired `event`, or an empty string if it has no value.
pub(crate) fn event_value(event: &Event) -> String {
    event
        .target()
        .map_or_else(String::new, |field| field_value(&field))
}

/// Returns the `value` property of any kind of form field, or an empty string if it has none.
pub fn field_value(field: &JsValue) -> String {
    let value = Reflect::get(field, &JsValue::from_str("value")).ok();
    value
        .and_then(|value| value.as_string())
        .unwrap_or_default()
}

/// Returns `true` if the editor in the Files tab has changes that haven't been saved to the lab.
pub(crate) fn has_unsaved_edits() -> bool {
    let editor = document()
        .and_then(|document| {
            document
                .query_selector(".cluster-tab-panel textarea")
                .ok()
                .flatten()
        })
        .and_then(|element| element.dyn_into::<HtmlTextAreaElement>().ok());
    editor.is_some_and(|editor| {
        editor.value() != normalize_newlines(&editor.text_content().unwrap_or_default())
    })
}

/// Converts all line endings to `\n`, as a `<textarea>` does with its value.
pub(crate) fn normalize_newlines(text: &str) -> String {
    text.replace("\r\n", "\n").replace('\r', "\n")
}

/// Sets an input's value and fires an `input` event, as if the learner had typed it.
pub(crate) fn set_input_value(input: &HtmlInputElement, text: &str) {
    input.set_value(text);
    if let Ok(event) = Event::new("input") {
        _ = input.dispatch_event(&event);
    }
}

/// Returns the value of the `<input>` with this ID, or an empty string if there's no such input.
pub(crate) fn input_value(id: &str) -> String {
    element_as::<HtmlInputElement>(id).map_or_else(String::new, |input| input.value())
}
