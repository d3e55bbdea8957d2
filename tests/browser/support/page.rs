//! A test harness that mounts the app and interacts with it as a learner would.

use dojo_cluster::assets::Certificates;
use hsm_dojo::web::{
    app::{App, AppProps},
    browser, storage,
};
use wasm_bindgen::JsCast;
use web_sys::{
    ClipboardEvent, ClipboardEventInit, DataTransfer, Element, HtmlElement, HtmlInputElement,
    KeyboardEventInit,
};
use yew::AppHandle;

use super::{
    all_records, dispatch_to_window, document, fire_event, keydown_event, lessons::serve_lessons,
    local_storage, mock::simulate_slow_machine, panics::end_run_on_panic, wait_for_lab,
    wait_for_render, wait_until, window,
};

/// A running instance of the app, mounted in the test document. Dropping it unmounts the app.
///
/// Constructors take an `address`, which is a URL fragment such as `#/sandbox`. The terminal
/// methods all use the first terminal.
pub(crate) struct TestPage {
    app: Option<AppHandle<App>>,
    root: Element,
    styles: Element,
}

impl TestPage {
    /// Clears browser storage, then opens `address`.
    pub(crate) async fn fresh(address: &str) -> Self {
        Self::with_record(address, "", "").await
    }

    /// Clears browser storage, stores `text` under `key` unless `key` is empty, and opens `address`.
    pub(crate) async fn with_record(address: &str, key: &str, text: &str) -> Self {
        // Let the previous test's page finish saving, or it could write to the cleared storage.
        wait_for_render().await;
        local_storage().clear().unwrap();
        let tab_storage = web_sys::window().unwrap().session_storage().unwrap();
        tab_storage.unwrap().clear().unwrap();
        storage::drop_unsaved();

        if !key.is_empty() {
            local_storage().set_item(key, text).unwrap();
        }
        Self::open(address).await
    }

    /// Opens `address` without clearing local storage, and waits for the page to load.
    pub(crate) async fn open(address: &str) -> Self {
        serve_lessons();
        let page = Self::mount(address).await;
        wait_until("a page with a heading", || page.find("h1").is_some()).await;
        // A lesson page renders only after its fetch completes. Wait again for its hooks to run.
        if page.find("#pane-cluster").is_some() {
            wait_for_lab(&page).await;
        }
        wait_for_render().await;
        page
    }

    /// Opens `address` without clearing local storage or waiting for a lesson to be fetched.
    pub(crate) async fn mount(address: &str) -> Self {
        end_run_on_panic();
        simulate_slow_machine();
        let document = document();
        window().location().set_hash(address).unwrap();

        let root = document.create_element("div").unwrap();
        let styles = document.create_element("style").unwrap();
        styles.set_text_content(Some(include_str!("../../../static/styles/terminal.css")));
        document.head().unwrap().append_child(&styles).unwrap();
        document.body().unwrap().append_child(&root).unwrap();

        hsm_dojo::web::deferred::register_all();
        let app = yew::Renderer::<App>::with_root(root.clone()).render();
        let page = Self {
            app: Some(app),
            root,
            styles,
        };
        wait_for_render().await;
        page
    }

    /// Simulates a reload by closing the page and reopening the current address.
    pub(crate) async fn reload(self) -> Self {
        let address = browser::hash();
        self.close().await;
        Self::open(&address).await
    }

    /// Like [`Self::reload`], but only what was stored by the `pagehide` event survives. The app
    /// gets no chance to render or save anything after that, and loses what it kept in memory.
    pub(crate) async fn hard_reload(self) -> Self {
        let address = browser::hash();
        dispatch_to_window("pagehide");
        let stored = all_records();
        self.close().await;

        storage::drop_unsaved();
        local_storage().clear().unwrap();
        for (key, text) in stored {
            local_storage().set_item(&key, &text).unwrap();
        }
        Self::open(&address).await
    }

    /// Unmounts the app and waits for it to finish saving.
    pub(crate) async fn close(self) {
        drop(self);
        wait_for_render().await;
    }

    /// Passes the HSM certificates to the app, as if it had just fetched them.
    pub(crate) async fn provide_certificates(&mut self, certificates: Certificates) {
        self.app.as_mut().unwrap().update(AppProps {
            certificates: Some(certificates.into()),
        });
        wait_for_render().await;
    }

    pub(crate) fn find(&self, selector: &str) -> Option<Element> {
        self.root.query_selector(selector).unwrap()
    }

    /// Returns the first element that matches `selector`. Panics if there isn't one.
    pub(crate) fn get(&self, selector: &str) -> Element {
        self.find(selector)
            .unwrap_or_else(|| panic!("no element matches {selector}"))
    }

    /// Counts the `h1` headings, excluding `.fallback-heading`, which stands in for the title while
    /// the lesson pane is hidden.
    pub(crate) fn h1_count(&self) -> u32 {
        self.root
            .query_selector_all("h1:not(.fallback-heading)")
            .unwrap()
            .length()
    }

    pub(crate) fn text(&self, selector: &str) -> String {
        self.get(selector).text_content().unwrap_or_default()
    }

    pub(crate) fn button(&self, text: &str) -> Option<HtmlElement> {
        find_button(&self.root, text)
    }

    /// Clicks the first button whose text or `aria-label` is exactly `text`, then waits for the
    /// page to render.
    pub(crate) async fn click(&self, text: &str) {
        self.button(text)
            .unwrap_or_else(|| panic!("no button {text}"))
            .click();
        wait_for_render().await;
    }

    /// Opens the Settings dialog, runs `action`, and closes the dialog.
    pub(crate) async fn in_settings<T>(&self, action: impl Future<Output = T>) -> T {
        self.click("Settings").await;
        let output = action.await;
        browser::close_dialog("settings");
        output
    }

    /// Selects the choice labeled `text` in a segmented control outside the Settings dialog.
    pub(crate) async fn choose(&self, text: &str) {
        let labels = self
            .root
            .query_selector_all("main .segmented label")
            .unwrap();
        let label = (0..labels.length())
            .filter_map(|index| labels.get(index))
            .find(|label| label.text_content().as_deref() == Some(text))
            .unwrap_or_else(|| panic!("no choice {text}"));
        label.unchecked_into::<HtmlElement>().click();
        wait_for_render().await;
    }

    /// Like [`Self::click`], but searches only one tab of the cluster panel. `id` identifies the
    /// tab, such as `audit`.
    pub(crate) async fn click_in_panel(&self, id: &str, text: &str) {
        let panel = self.get(&format!("#panel-{id}"));
        find_button(&panel, text).unwrap().click();
        wait_for_render().await;
    }

    pub(crate) async fn click_element(&self, selector: &str) {
        self.get(selector)
            .dyn_into::<HtmlElement>()
            .unwrap()
            .click();
        wait_for_render().await;
    }

    /// Clicks the element whose `aria-label` is `label`, then waits for the page to render.
    pub(crate) async fn click_labeled(&self, label: &str) {
        self.click_element(&format!("[aria-label='{label}']")).await;
    }

    pub(crate) fn input(&self) -> HtmlInputElement {
        self.get("[aria-label='Terminal input']")
            .dyn_into()
            .unwrap()
    }

    /// Returns the terminal's current prompt.
    pub(crate) fn prompt(&self) -> String {
        self.input()
            .previous_sibling()
            .unwrap()
            .text_content()
            .unwrap()
    }

    /// Returns the terminal's output, including earlier prompts and commands.
    pub(crate) fn output(&self) -> String {
        self.text("[aria-label='Terminal output']")
    }

    /// Returns the page's HTML followed by the text in the terminal's input field. Use this to
    /// check that a string doesn't appear anywhere on the page.
    pub(crate) fn html_and_input(&self) -> String {
        self.root.outer_html() + &self.input().value()
    }

    /// Replaces the terminal's input with `text`, without pressing Enter.
    pub(crate) fn set_input(&self, text: &str) {
        self.input().set_value(text);
        fire_event(&self.input(), "input");
    }

    /// Presses a key in the terminal. Returns `false` if the app prevented the default action.
    pub(crate) fn press_key(&self, key: &str) -> bool {
        self.press_key_with(key, |_| {})
    }

    /// Like [`Self::press_key`], but with Ctrl held down.
    pub(crate) fn press_ctrl(&self, key: &str) -> bool {
        self.press_key_with(key, |init| init.set_ctrl_key(true))
    }

    /// Like [`Self::press_key`], but lets `configure` add modifiers to the event.
    pub(crate) fn press_key_with(
        &self,
        key: &str,
        configure: impl FnOnce(&KeyboardEventInit),
    ) -> bool {
        let event = keydown_event(key, configure);
        self.input().dispatch_event(&event).unwrap()
    }

    /// Pastes `text` into the terminal. Returns `false` if the app prevented the default action.
    pub(crate) fn paste(&self, text: &str) -> bool {
        let data = DataTransfer::new().unwrap();
        data.set_data("text/plain", text).unwrap();

        let init = ClipboardEventInit::new();
        init.set_bubbles(true);
        init.set_cancelable(true);
        init.set_clipboard_data(Some(&data));
        let event = ClipboardEvent::new_with_event_init_dict("paste", &init).unwrap();
        self.input().dispatch_event(&event).unwrap()
    }

    /// Enters a line in the terminal and waits for the next prompt.
    pub(crate) async fn submit(&self, line: &str) {
        self.set_input(line);
        self.press_key("Enter");
        wait_for_render().await;
        wait_until(line, || self.is_ready()).await;
    }

    /// Enters each line in turn, waiting for a prompt after each one.
    pub(crate) async fn submit_all(&self, lines: &[&str]) {
        for line in lines {
            self.submit(line).await;
        }
    }

    /// Returns `true` if the terminal is waiting for input.
    pub(crate) fn is_ready(&self) -> bool {
        self.get("[aria-label='Terminal']")
            .get_attribute("data-busy")
            .as_deref()
            == Some("false")
    }

    /// Returns the state of a lesson step, such as `todo`, `current`, or `done`.
    pub(crate) fn step_state(&self, id: &str) -> String {
        self.get(&format!("[aria-label='Steps'] [data-step='{id}']"))
            .get_attribute("data-state")
            .unwrap()
    }

    /// Waits until `expected` is announced, then removes and returns everything announced so far.
    pub(crate) async fn take_announcements(&self, expected: &str) -> String {
        wait_until(expected, || self.text("#announcer").contains(expected)).await;
        let mut text = String::new();
        while let Some(message) = self.find("#announcer > p") {
            assert_eq!(message.child_element_count(), 0, "it should be plain text");
            text += &(message.text_content().unwrap() + "\n");
            message.remove();
        }
        text
    }

    /// Returns the combined text of all coach notes and notices.
    pub(crate) fn notes(&self) -> String {
        self.text("[aria-label='Coach tips and notifications']")
    }
}

impl Drop for TestPage {
    fn drop(&mut self) {
        if let Some(app) = self.app.take() {
            app.destroy();
        }
        self.root.remove();
        self.styles.remove();
    }
}

/// Finds a button by its text or label. One in a closed dialog is the last resort.
pub(crate) fn find_button(parent: &Element, text: &str) -> Option<HtmlElement> {
    let buttons = parent.query_selector_all("button").unwrap();
    (0..buttons.length())
        .filter_map(|index| buttons.get(index)?.dyn_into::<HtmlElement>().ok())
        .filter(|button| {
            button.text_content().as_deref() == Some(text)
                || button.get_attribute("aria-label").as_deref() == Some(text)
        })
        .min_by_key(|button| button.closest("dialog:not([open])").unwrap().is_some())
}
