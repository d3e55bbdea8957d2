//! Defines [`Page`], which tests use to drive the web app and inspect its state.

use std::{cell::RefCell, collections::BTreeMap, path::Path};

use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use thirtyfour::{
    Key, TypingData, WebElement,
    common::command::{Actions, Command},
    error::{WebDriverError, WebDriverErrorInner, WebDriverResult},
};
use url::Url;

use crate::{
    driver::{Browser, BrowserKind},
    site::{LoggedRequest, Site},
};

/// The number of polls in one round of waiting. After each round, the wait gives up if the page has
/// stopped changing. A round takes about 15 seconds on an idle machine, or longer on a slow page.
const POLLS_PER_ROUND: usize = 500;

/// The maximum number of polling rounds. After that, a wait fails even if the page is changing.
const POLL_ROUNDS_MAX: usize = 20;

/// How many times to try clicking a covered or hidden element. Each try takes about a second.
const BLOCKED_CLICKS_MAX: usize = 30;

/// An upper bound on the number of focusable elements on a page, used to limit Tab presses.
const TAB_STOPS_MAX: usize = 80;

/// The role of a text node in Chromium's accessibility tree.
pub const STATIC_TEXT_ROLE: &str = "StaticText";

/// A script that collects page errors, for browsers that don't expose their console to the driver.
const RECORD_ERRORS: &str = "
    if (!window.complaints) {
        window.complaints = [];
        const note = (...words) => window.complaints.push(words.join(' '));
        addEventListener('error', event => note(event.message));
        addEventListener('unhandledrejection', event => note(event.reason));
        document.addEventListener('securitypolicyviolation', event =>
            note('forbidden by the policy:', event.effectiveDirective, event.blockedURI));
        console.error = note;
    }";

/// The web app running in its own browser and served by its own [`Site`].
///
/// Every constructor starts a browser with an empty profile. Methods that take a `name` find an
/// element by its accessible name. The `await_*` and `wait_*` methods poll, and panic if the page
/// stops changing before the condition is met.
pub struct Page {
    browser: Browser,
    site: Site,
    /// The errors read from the console so far. The browser returns each one only once.
    console_errors: RefCell<Vec<String>>,
}

/// A snapshot of the terminal's `<input>` element.
#[derive(Clone, Debug, PartialEq, Eq, serde::Deserialize)]
pub struct TerminalInput {
    /// The input's `type` attribute: `password` if the prompt hides typing, or `text` otherwise.
    pub r#type: String,
    pub value: String,
    pub focused: bool,
}

impl Page {
    /// Starts a browser and loads the app at `route`, such as `#/sandbox`.
    pub fn open(route: &str) -> Self {
        let page = Self::start();
        page.goto(route);
        page
    }

    /// Like [`Page::open`], but no other browser runs at the same time. Use this for tests that
    /// depend on timing.
    pub fn open_exclusive(route: &str) -> Self {
        let page = Self::new(Browser::open_exclusive());
        page.goto(route);
        page
    }

    /// Like [`Page::open`], but serves the files in `directory` instead of the app's usual build.
    pub fn open_directory(directory: &Path, route: &str) -> Self {
        let page = Self::start();
        page.site.serve(directory);
        page.goto(route);
        page
    }

    /// Switches to the page's first `<iframe>`, so that later calls act on its contents.
    pub fn enter_frame(&self) {
        self.browser
            .with_session(async |session| session.enter_frame(0).await);
    }

    /// Switches back to the top-level page after `enter_frame`.
    pub fn leave_frame(&self) {
        self.browser
            .with_session(async |session| session.enter_default_frame().await);
    }

    /// Starts a browser without loading any page.
    pub fn start() -> Self {
        Self::new(Browser::open())
    }

    fn new(browser: Browser) -> Self {
        Self {
            browser,
            site: Site::start(),
            console_errors: RefCell::default(),
        }
    }

    /// Starts a browser on a blank page. The browser doesn't wait for pages to load, so navigate
    /// with [`Page::goto_nonblocking`].
    pub fn start_nonblocking() -> Self {
        let page = Self::new(Browser::open_nonblocking());
        page.leave();
        page
    }

    /// Starts loading the app at `route` without waiting for its files, some of which might never
    /// arrive.
    pub fn goto_nonblocking(&self, route: &str) {
        self.leave();
        self.await_empty_page();

        let url = format!("{}{route}", self.site.app_url());
        self.browser
            .with_session(async |session| session.goto(url).await);
        self.wait_until_js("the navigation to start", "document.title !== 'Empty'");
    }

    fn await_empty_page(&self) {
        self.wait_until_js("the blank page", "document.title === 'Empty'");
    }

    /// Leaves the app and removes its service worker and caches, so that the next load is like a
    /// first visit. Saved work isn't affected.
    pub fn clear_app_cache(&self) {
        self.leave();
        self.await_empty_page();
        self.eval::<bool>(
            "Promise.all([
                navigator.serviceWorker.getRegistrations()
                    .then(all => Promise.all(all.map(one => one.unregister()))),
                caches.keys().then(all => Promise.all(all.map(one => caches.delete(one)))),
            ]).then(() => true)",
        );
    }

    /// Like [`Page::open`], but loads the app in a frame of the given size in CSS pixels, which the
    /// app treats as its window. Use this to test phone widths in any browser, since only Chromium
    /// can make the window itself that narrow.
    pub fn open_in_frame(route: &str, width: u32, height: u32) -> Self {
        let page = Self::start();
        page.leave();

        let add_frame = "return new Promise(resolve => {
            const [address, width, height] = arguments;
            const frame = document.createElement('iframe');
            Object.assign(frame, {
                src: address, width, height, frameBorder: 0, onload: () => resolve(frame)
            });
            frame.style.cssText = 'position: fixed; top: 0; left: 0';
            document.body.append(frame);
        })";
        let arguments = vec![
            json!(format!("{}{route}", page.site.app_url())),
            json!(width),
            json!(height),
        ];
        page.browser.with_session(async |session| {
            let frame = session.execute(add_frame, arguments).await?.element()?;
            frame.enter_frame().await
        });
        page.finish_navigation();
        page
    }

    /// Loads the app from scratch at `route` and waits for its lazily loaded code (chunks).
    pub fn goto(&self, route: &str) {
        // Changing only the URL fragment wouldn't reload the app, so leave it first.
        self.leave();
        let url = format!("{}{route}", self.site.app_url());
        self.browser
            .with_session(async |session| session.goto(url).await);
        self.finish_navigation();
    }

    /// Like [`Page::open`], but loads an HTML file from disk. The path must be absolute.
    pub fn open_file(file: &Path, route: &str) -> Self {
        let page = Self::start();
        let url = Url::from_file_path(file).expect("the path should be absolute");
        page.browser
            .with_session(async |session| session.goto(format!("{url}{route}")).await);
        page.finish_navigation();
        page
    }

    fn finish_navigation(&self) {
        self.record_errors();
        self.await_chunks();
    }

    /// Waits until each of the app's lazily loaded chunks has either loaded or failed. Waiting for
    /// a prompt isn't enough, because the prompt appears before the chunks load.
    #[track_caller]
    pub fn await_chunks(&self) {
        self.wait_until_js(
            "all chunks to load",
            "!document.querySelector('.loading:not([role=alert])')",
        );
    }

    /// Injects a script that collects page errors in Firefox and `WebKit`. Chromium doesn't need
    /// it, because its driver can read the console log.
    fn record_errors(&self) {
        if self.browser.kind() != BrowserKind::Chromium {
            self.execute(RECORD_ERRORS, Vec::new());
        }
    }

    /// Emulates a phone whose screen is `width` CSS pixels wide, then reloads the page.
    pub fn emulate_phone(&self, width: u32) {
        let metrics =
            json!({ "width": width, "height": 740, "deviceScaleFactor": 2, "mobile": true });
        self.browser
            .cdp("Emulation.setDeviceMetricsOverride", metrics);
        self.reload();
    }

    /// Resizes the viewport to `width` by `height` CSS pixels without reloading the page.
    pub fn resize(&self, width: u32, height: u32) {
        let metrics =
            json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.browser
            .cdp("Emulation.setDeviceMetricsOverride", metrics);
    }

    /// Drags the named element `distance` pixels to the right with the mouse. A negative `distance`
    /// drags it to the left.
    pub fn drag(&self, name: &str, distance: f64) {
        let center_of = "(({ x, y, width, height }) => [x + width / 2, y + height / 2])";
        let (x, y): (f64, f64) = self.eval(&format!(
            "{center_of}(named({}).getBoundingClientRect())",
            json!(name)
        ));

        for (event_type, x) in [
            ("mousePressed", x),
            ("mouseMoved", x + distance),
            ("mouseReleased", x + distance),
        ] {
            let event = json!({
                "type": event_type,
                "x": x,
                "y": y,
                "button": "left",
                "buttons": 1,
                "clickCount": 1,
            });
            self.browser.cdp("Input.dispatchMouseEvent", event);
        }
    }

    /// Hides scroll bars, as phones and Macs do.
    pub fn hide_scroll_bars(&self) {
        self.browser
            .cdp("Emulation.setScrollbarsHidden", json!({ "hidden": true }));
    }

    /// Captures the viewport as a PNG image.
    pub fn screenshot(&self) -> Vec<u8> {
        self.browser
            .with_session(async |session| session.screenshot_as_png().await)
    }

    /// Overrides CSS media features, such as `prefers-color-scheme`, without reloading the page.
    pub fn emulate_media(&self, features: &[(&str, &str)]) {
        let features: Vec<_> = features
            .iter()
            .map(|(name, value)| json!({ "name": name, "value": value }))
            .collect();
        self.browser.cdp(
            "Emulation.setEmulatedMedia",
            json!({ "features": features }),
        );
    }

    /// Leaves the app and deletes all saved work and settings from local storage.
    pub fn clear_local_storage(&self) {
        self.leave();
        self.execute("localStorage.clear()", Vec::new());
    }

    /// Runs `script` in every page that loads from now on, before the page's own scripts.
    pub fn add_init_script(&self, script: &str) {
        self.browser.cdp(
            "Page.addScriptToEvaluateOnNewDocument",
            json!({ "source": script }),
        );
    }

    /// Limits the download speed and adds latency to every request.
    #[allow(dead_code, reason = "only the benchmark uses it")]
    pub fn throttle(&self, bits_per_second: f64, latency_ms: u32) {
        let conditions = json!({
            "offline": false,
            "latency": latency_ms,
            "downloadThroughput": bits_per_second / 8.0,
            "uploadThroughput": -1,
        });
        self.browser.cdp("Network.enable", json!({}));
        self.browser
            .cdp("Network.emulateNetworkConditions", conditions);
    }

    /// Opens `route` in a new tab, runs `action` there, and switches back. The new tab stays open.
    pub fn in_new_tab(&self, route: &str, action: impl FnOnce(&Self)) {
        let original_tab = self.browser.with_session(async |session| {
            let original_tab = session.window().await?;
            let new_tab = session.new_tab().await?;
            session.switch_to_window(new_tab).await?;
            Ok(original_tab)
        });

        self.goto(route);
        action(self);
        self.browser
            .with_session(async |session| session.switch_to_window(original_tab).await);
    }

    /// Runs `action` in the tab that [`Page::in_new_tab`] opened earlier, and switches back.
    pub fn in_other_tab(&self, action: impl FnOnce(&Self)) {
        let original_tab = self.browser.with_session(async |session| {
            let original_tab = session.window().await?;
            let tabs = session.windows().await?;
            let other_tab = tabs
                .into_iter()
                .find(|tab| *tab != original_tab)
                .expect("a second tab should be open");
            session.switch_to_window(other_tab).await?;
            Ok(original_tab)
        });

        action(self);
        self.browser
            .with_session(async |session| session.switch_to_window(original_tab).await);
    }

    /// Makes the browser save downloads in the given directory without prompting.
    pub fn download_to(&self, directory: &Path) {
        let behavior = json!({ "behavior": "allow", "downloadPath": directory });
        self.browser.cdp("Browser.setDownloadBehavior", behavior);
    }

    /// Chooses the file at `path` in the page's file input.
    #[track_caller]
    pub fn choose_file(&self, path: &Path) {
        let path = path.to_str().expect("the path should be UTF-8").to_owned();
        // The input is rendered shortly after the rest of the page.
        self.wait_until_js(
            "the file input",
            "document.querySelector('input[type=file]') !== null",
        );
        self.with_element(
            "document.querySelector('input[type=file]')",
            async |input| input.send_keys(path).await,
        );
    }

    /// Navigates from the app to a blank page on the same origin.
    pub fn leave(&self) {
        let url = self.site.empty_page_url();
        self.browser
            .with_session(async |session| session.goto(url).await);
    }

    /// Reloads the page and waits for the app's lazily loaded code (chunks).
    pub fn reload(&self) {
        self.browser
            .with_session(async |session| session.refresh().await);
        self.finish_navigation();
    }

    /// Polls `probe` until it returns a value. If the wait times out, the panic message includes
    /// `description`, the page's text, and the console errors.
    #[track_caller]
    pub fn wait_for<T>(&self, description: &str, probe: impl FnMut() -> Option<T>) -> T {
        let Some(value) = self.poll(probe) else {
            let text = self.text();
            let errors = self.console_errors();
            panic!(
                "timed out waiting for {description}\n\
                 Page text:\n{text}\n\
                 Console errors: {errors:#?}"
            );
        };
        value
    }

    /// Polls `condition` until it returns `true`. `description` says what the test is waiting for,
    /// and appears in the panic message on a timeout.
    #[track_caller]
    pub fn wait_until(&self, description: &str, mut condition: impl FnMut() -> bool) {
        self.wait_for(description, || if condition() { Some(()) } else { None });
    }

    /// Polls a JavaScript `expression` until it's `true`. The helpers in `page.js` are in scope.
    #[track_caller]
    pub fn wait_until_js(&self, description: &str, expression: &str) {
        self.wait_until(description, || self.eval(expression));
    }

    /// Polls `probe` until it returns a value. Returns `None` if the page's text doesn't change
    /// during a round of [`POLLS_PER_ROUND`] polls, or after [`POLL_ROUNDS_MAX`] rounds.
    fn poll<T>(&self, mut probe: impl FnMut() -> Option<T>) -> Option<T> {
        let mut previous_text = None;
        for _ in 0..POLL_ROUNDS_MAX {
            for _ in 0..POLLS_PER_ROUND {
                if let Some(value) = probe() {
                    return Some(value);
                }
                self.browser.pause();
            }

            let text = Some(self.text());
            if text == previous_text {
                break;
            }
            previous_text = text;
        }
        None
    }

    /// Returns the terminal's prompt, or `None` if the terminal isn't waiting for a line.
    pub fn prompt(&self) -> Option<String> {
        self.eval("page.prompt()")
    }

    /// Waits until the terminal's prompt exactly matches `prompt`.
    #[track_caller]
    pub fn await_prompt(&self, prompt: &str) {
        self.wait_until(&format!("the prompt {prompt:?}"), || {
            self.prompt().as_deref() == Some(prompt)
        });
    }

    /// Returns the terminal's scrollback, without the current prompt or the final newline.
    pub fn output(&self) -> String {
        let text = self
            .eval::<Option<String>>("page.output()")
            .unwrap_or_default();
        text.strip_suffix('\n').unwrap_or(&text).to_owned()
    }

    /// Waits until the scrollback equals `expected`. On a timeout, reports the first line that
    /// differs.
    #[track_caller]
    pub fn await_output(&self, expected: &str) {
        let matched = self.poll(|| (self.output() == expected).then_some(()));
        if matched.is_none() {
            crate::transcript::assert_same_lines(&self.output(), expected);
        }
    }

    /// Waits for the terminal's input element to exist, and returns its state.
    #[track_caller]
    pub fn input(&self) -> TerminalInput {
        self.wait_for("the terminal's input", || self.eval("page.input()"))
    }

    /// Enters a line and waits for the terminal to echo it, but not for the command to finish.
    #[track_caller]
    pub fn type_line(&self, line: &str) {
        let before = self.output();
        self.submit(line);
        self.wait_until(&format!("the echo of {line:?}"), || self.output() != before);
    }

    /// Like [`Page::type_line`], but taps the prompt to focus it, as a phone user would.
    #[track_caller]
    pub fn type_line_by_touch(&self, line: &str) {
        let before = self.output();
        self.tap_prompt();
        self.wait_until("the prompt to have focus", || self.input().focused);
        self.submit_at_focus(line);
        self.wait_until(&format!("the echo of {line:?}"), || self.output() != before);
    }

    /// Focuses the terminal, inserts `line` all at once, and presses Enter. This is much faster
    /// than sending a keystroke for each character.
    #[track_caller]
    fn submit(&self, line: &str) {
        self.focus_terminal();
        self.submit_at_focus(line);
    }

    /// Inserts `line` into whichever terminal has focus, and presses Enter.
    #[track_caller]
    pub fn submit_at_focus(&self, line: &str) {
        if !line.is_empty() {
            self.insert_text(line);
        }
        self.press(Key::Enter);
    }

    /// Enters `line`, then waits until the command finishes and the terminal shows `prompt`.
    #[track_caller]
    pub fn run(&self, line: &str, prompt: &str) {
        self.await_response(line, prompt, || self.submit(line));
    }

    /// Like [`Page::run`], but sends a real keystroke for each character.
    #[track_caller]
    pub fn run_with_keystrokes(&self, line: &str, prompt: &str) {
        self.await_response(line, prompt, || self.type_text(line + Key::Enter));
    }

    /// Calls `send_line`, then waits until the scrollback has changed and the terminal shows
    /// `prompt`. `line` is used only in the timeout message.
    #[track_caller]
    fn await_response(&self, line: &str, prompt: &str, send_line: impl FnOnce()) {
        let before = self.output();
        send_line();
        self.wait_until(&format!("the prompt {prompt:?} after {line:?}"), || {
            let (output, current_prompt): (String, Option<String>) =
                self.eval("[page.output() ?? '', page.prompt()]");
            let has_new_output = output.strip_suffix('\n').unwrap_or(&output) != before;
            has_new_output && current_prompt.as_deref() == Some(prompt)
        });
    }

    /// Focuses the terminal and sends `text` as keystrokes, without adding Enter.
    #[track_caller]
    pub fn type_text(&self, text: impl Into<TypingData>) {
        let text = text.into();
        self.focus_terminal();
        self.browser
            .with_session(async |session| session.action_chain().send_keys(text).perform().await);
    }

    /// Sends a keystroke to the focused element.
    #[track_caller]
    pub fn press(&self, key: Key) {
        self.browser.with_session(async |session| {
            session.action_chain().send_keys(key + "").perform().await
        });
    }

    /// Presses `key` while holding down `modifier`.
    #[track_caller]
    pub fn press_with(&self, modifier: Key, key: impl Into<TypingData>) {
        let keys = key.into().to_string();
        self.browser.with_session(async |session| {
            session
                .action_chain()
                .key_down(modifier.clone())
                .send_keys(keys)
                .key_up(modifier)
                .perform()
                .await
        });
    }

    /// Presses Tab until the named element has focus.
    ///
    /// If the element comes before the focused one, this presses Shift-Tab instead, because tabbing
    /// past the end of the page moves focus to the browser's own controls.
    #[track_caller]
    pub fn tab_to(&self, name: &str) {
        self.wait_until_js(
            &format!("{name:?}"),
            &format!("!!page.found({})", json!(name)),
        );
        let backward: bool = self.eval(&format!("page.isAfter({})", json!(name)));

        let mut visited = Vec::new();
        for _ in 0..TAB_STOPS_MAX {
            let focused = self.focused_name();
            if focused.as_deref() == Some(name) {
                return;
            }
            visited.push(focused);
            if backward {
                self.press_with(Key::Shift, Key::Tab);
            } else {
                self.press(Key::Tab);
            }
        }
        panic!("never reached {name:?}; visited {visited:?}");
    }

    /// Scrolls a button or link into view and taps it.
    #[track_caller]
    pub fn tap(&self, name: &str) {
        self.await_button(name);
        self.tap_on(&format!("page.button({})", json!(name)));
    }

    #[track_caller]
    fn tap_prompt(&self) {
        self.tap_on("named('Terminal input')");
    }

    /// Taps the center of the element that `expression` evaluates to, once nothing covers it.
    #[track_caller]
    fn tap_on(&self, expression: &str) {
        let (x, y) = self.wait_for(&format!("{expression} to be tappable"), || {
            self.eval::<Option<(f64, f64)>>(&format!("page.spot({expression})"))
        });

        let finger = json!({
            "type": "pointer",
            "id": "finger",
            "parameters": { "pointerType": "touch" },
            "actions": [
                { "type": "pointerMove", "duration": 0, "x": x as i64, "y": y as i64 },
                { "type": "pointerDown", "button": 0 },
                { "type": "pointerUp", "button": 0 },
            ],
        });
        let actions = Actions::from(json!([finger]));
        self.browser
            .with_session(async |session| session.cmd(Command::PerformActions(actions)).await);
    }

    /// Inserts text into the focused element without key events, as an on-screen keyboard does.
    #[track_caller]
    fn insert_text(&self, text: &str) {
        let inserted = self.execute(
            "return document.execCommand('insertText', false, arguments[0])",
            vec![json!(text)],
        );
        assert_eq!(
            inserted,
            json!(true),
            "no focused element accepted {text:?}"
        );
    }

    /// Focuses the terminal's input if it doesn't already have focus.
    #[track_caller]
    pub fn focus_terminal(&self) {
        if !self.input().focused {
            self.with_element("named('Terminal input')", async |input| input.focus().await);
        }
    }

    /// Pastes `text` into the terminal through the real clipboard, using Ctrl-C and Ctrl-V.
    #[track_caller]
    pub fn paste(&self, text: &str) {
        let add_selected_text_area = "const area = document.createElement('textarea');
            area.value = arguments[0];
            document.body.append(area);
            area.select();
            window.pasted = area;";
        self.execute(add_selected_text_area, vec![json!(text)]);
        self.press_with(Key::Control, "c");
        self.execute("window.pasted.remove()", Vec::new());

        self.focus_terminal();
        self.press_with(Key::Control, "v");
    }

    /// Clicks a button or link by its accessible name.
    #[track_caller]
    pub fn click(&self, name: &str) {
        self.click_on(&format!("page.button({})", json!(name)));
    }

    /// Clicks the button named `name` that's in the same note, dialog, or form as the button named
    /// `neighbor`. Use this when several buttons have the same name.
    #[track_caller]
    pub fn click_beside(&self, neighbor: &str, name: &str) {
        self.click_on(&format!(
            "page.buttonBeside({}, {})",
            json!(neighbor),
            json!(name)
        ));
    }

    /// Waits until the JavaScript `expression` evaluates to an element, then clicks that element.
    ///
    /// If the click is blocked, scrolls the element to the center and retries. The driver doesn't
    /// do that itself for an element that's inside the viewport but behind a sticky bar.
    #[track_caller]
    fn click_on(&self, expression: &str) {
        let script = script_returning(expression);
        let mut blocked_clicks = 0;
        self.wait_for(&format!("{expression} to be clickable"), || {
            let clicked = self.browser.with_session(async |session| {
                let found = session.execute(script.as_str(), Vec::new()).await?;
                if found.json().is_null() {
                    return Ok(None);
                }
                Ok(Some(found.element()?.click().await))
            });
            let Err(error) = clicked? else {
                return Some(());
            };

            blocked_clicks += 1;
            assert!(
                is_retryable_click_error(&error),
                "can't click {expression}: {error}"
            );
            assert!(
                blocked_clicks < BLOCKED_CLICKS_MAX,
                "gave up clicking {expression}: {error}"
            );
            self.eval::<bool>(&format!(
                "({expression}?.scrollIntoView({{ block: 'center' }}), true)"
            ));
            None
        });
    }

    /// Returns the accessible name of the focused element, or `None` if nothing has focus.
    pub fn focused_name(&self) -> Option<String> {
        self.eval("page.focused()")
    }

    /// Returns the `href` of each visible link in the page's `<main>` element.
    pub fn links(&self) -> Vec<String> {
        self.eval("page.links()")
    }

    /// Replaces the text in the terminal's input field without sending key events, as an input
    /// method editor (IME) or a browser extension does.
    #[track_caller]
    pub fn set_input(&self, text: &str) {
        let script = "const [input] = [...document.querySelectorAll('input')]
                .filter(input => input.ariaLabel === 'Terminal input');
            input.value = arguments[0];
            input.dispatchEvent(new Event('input', { bubbles: true }));
            input.focus();";
        self.execute(script, vec![json!(text)]);
    }

    /// Waits until the terminal's input holds exactly `text`.
    #[track_caller]
    pub fn await_input(&self, text: &str) {
        self.wait_until(&format!("{text:?} in the input"), || {
            self.input().value == text
        });
    }

    /// Waits until a button or link with the accessible name `name` is visible.
    #[track_caller]
    pub fn await_button(&self, name: &str) {
        self.wait_until(&format!("the button {name:?}"), || self.has_button(name));
    }

    /// Returns `true` if a button or link with the accessible name `name` is visible.
    pub fn has_button(&self, name: &str) -> bool {
        self.eval(&format!("page.button({}) !== null", json!(name)))
    }

    /// Returns the ID and state of each lesson step. States include `todo`, `done`, and `skipped`.
    #[track_caller]
    pub fn steps(&self) -> Vec<(String, String)> {
        self.wait_for("a list of steps", || self.eval("page.steps()"))
    }

    /// Waits until every lesson step is done, including the optional ones.
    #[track_caller]
    pub fn await_all_steps_done(&self) {
        self.wait_until("every step to be done", || {
            self.steps().iter().all(|(_, state)| state == "done")
        });
    }

    /// Returns the IDs of the steps that are marked with `aria-current`.
    pub fn current_steps(&self) -> Vec<String> {
        self.eval("page.currentSteps()")
    }

    /// Waits until the app shows that the cluster is in `state`, such as `ACTIVE`.
    #[track_caller]
    pub fn await_cluster_state(&self, state: &str) {
        self.wait_until(&format!("the cluster to be {state}"), || {
            let current: Option<String> = self.eval("page.clusterState()");
            current.as_deref() == Some(state)
        });
    }

    /// Returns all of the page's visible text.
    pub fn text(&self) -> String {
        self.eval("page.text()")
    }

    /// Waits until the page's visible text contains `text`.
    #[track_caller]
    pub fn await_text(&self, text: &str) {
        self.wait_until(&format!("the text {text:?}"), || self.text().contains(text));
    }

    /// Returns everything that the browser has stored for the app as one JSON string, so that tests
    /// can search it for secrets. Unmodified cached copies of the app's own files are left out.
    pub fn dump_storage(&self) -> String {
        let mut storage: Value = self.eval("page.storage()");
        for cache in storage["caches"]
            .as_array_mut()
            .expect("`caches` should be an array")
        {
            let files = cache[1]
                .as_array_mut()
                .expect("each cache should list its files");
            files.retain(|file| {
                let url = file[0].as_str().expect("each file should have a URL");
                let text = file[1].as_str().expect("each file should have contents");
                self.site.file_text(url).as_deref() != Some(text)
            });
        }
        storage.to_string()
    }

    /// Returns every key and value in local storage.
    pub fn records(&self) -> BTreeMap<String, String> {
        self.eval("({ ...localStorage })")
    }

    /// Writes `text` directly to local storage under `key`, bypassing the app.
    pub fn put_record(&self, key: &str, text: &str) {
        self.execute(
            "localStorage.setItem(arguments[0], arguments[1])",
            vec![json!(key), json!(text)],
        );
    }

    /// Returns the role and name of every node in the accessibility tree.
    pub fn accessible_nodes(&self) -> Vec<(String, String)> {
        self.accessibility_tree()
            .iter()
            .map(role_and_name)
            .collect()
    }

    /// Finds the accessibility node with the given `role` and `name`. Returns its descendants as
    /// `(role, name)` pairs, in document order.
    #[track_caller]
    pub fn accessible_descendants(&self, role: &str, name: &str) -> Vec<(String, String)> {
        let tree = self.accessibility_tree();
        let root = tree
            .iter()
            .find(|node| property(node, "role") == role && property(node, "name") == name)
            .unwrap_or_else(|| panic!("no {role} {name:?}"));

        let mut stack: Vec<_> = children(&tree, root).into_iter().rev().collect();
        let mut descendants = Vec::new();
        while let Some(node) = stack.pop() {
            descendants.push(role_and_name(node));
            stack.extend(children(&tree, node).into_iter().rev());
        }
        descendants
    }

    /// Returns Chromium's accessibility tree as a flat list of nodes that refer to each other by
    /// ID.
    fn accessibility_tree(&self) -> Vec<Value> {
        let tree = self.browser.cdp("Accessibility.getFullAXTree", json!({}));
        tree["nodes"]
            .as_array()
            .expect("`nodes` should be an array")
            .clone()
    }

    /// Returns the page's web server, for injecting faults or deploying another version.
    pub fn site(&self) -> &Site {
        &self.site
    }

    /// Returns the requests that have reached the web server, oldest first.
    pub fn requests(&self) -> Vec<LoggedRequest> {
        self.site.requests()
    }

    /// Returns every error logged to the console, including panics, missing files, and Content
    /// Security Policy violations.
    pub fn console_errors(&self) -> Vec<String> {
        let new_errors: Vec<String> = match self.browser.kind() {
            BrowserKind::Chromium => {
                let entries = self
                    .browser
                    .with_session(async |session| session.browser_log().await);
                entries
                    .into_iter()
                    .filter(|entry| entry.level == "SEVERE")
                    .map(|entry| entry.message)
                    .collect()
            }
            BrowserKind::Firefox | BrowserKind::Webkit => {
                self.eval("window.complaints?.splice(0) ?? []")
            }
        };
        self.console_errors.borrow_mut().extend(new_errors);
        self.console_errors.borrow().clone()
    }

    /// Asserts that no errors were logged to the console and that every request succeeded.
    #[track_caller]
    pub fn assert_no_errors(&self) {
        assert_eq!(
            self.console_errors(),
            Vec::<String>::new(),
            "the console has errors"
        );

        let failed_requests: Vec<_> = self
            .requests()
            .into_iter()
            .filter(|request| request.status != 200)
            .collect();
        assert_eq!(failed_requests, [], "some requests failed");
    }

    /// Evaluates a JavaScript expression and deserializes the result, awaiting it if it's a
    /// promise. The expression can use the helpers in `page.js`.
    #[track_caller]
    pub fn eval<T: DeserializeOwned>(&self, expression: &str) -> T {
        let value = self.execute(&script_returning(expression), Vec::new());
        serde_json::from_value(value).expect("the script's result should have the requested type")
    }

    /// Runs `script` as a function body in the page and returns its result. The script is exempt
    /// from the page's Content Security Policy, like code run from the browser's developer tools.
    #[track_caller]
    pub fn execute(&self, script: &str, arguments: Vec<Value>) -> Value {
        self.browser
            .with_session(async |session| session.execute(script, arguments).await)
            .json()
            .clone()
    }

    /// Runs `action` on the element that a JavaScript expression evaluates to. This doesn't wait
    /// for the element to appear.
    #[track_caller]
    pub fn with_element(
        &self,
        expression: &str,
        action: impl AsyncFnOnce(&WebElement) -> WebDriverResult<()>,
    ) {
        let script = script_returning(expression);
        self.browser.with_session(async |session| {
            let element = session.execute(script, Vec::new()).await?.element()?;
            action(&element).await
        });
    }
}

/// Builds a script that defines the helpers in `page.js` and returns the value of `expression`.
fn script_returning(expression: &str) -> String {
    format!("{}\nreturn {expression};", include_str!("page.js"))
}

/// Returns `true` if a click failed for a reason that may be temporary: the element was covered,
/// hidden, or replaced.
fn is_retryable_click_error(error: &WebDriverError) -> bool {
    use WebDriverErrorInner::{
        ElementClickIntercepted, ElementNotInteractable, StaleElementReference,
    };
    matches!(
        **error,
        ElementClickIntercepted(_) | ElementNotInteractable(_) | StaleElementReference(_)
    )
}

/// Returns a property of an accessibility node, such as `role`, or an empty string if it's missing.
fn property<'a>(node: &'a Value, key: &str) -> &'a str {
    node[key]["value"].as_str().unwrap_or_default()
}

fn role_and_name(node: &Value) -> (String, String) {
    (
        property(node, "role").to_owned(),
        property(node, "name").to_owned(),
    )
}

fn children<'a>(tree: &'a [Value], node: &Value) -> Vec<&'a Value> {
    // A text node's children are inline boxes that only repeat its text.
    if property(node, "role") == STATIC_TEXT_ROLE {
        return Vec::new();
    }
    let Some(ids) = node["childIds"].as_array() else {
        return Vec::new();
    };
    ids.iter()
        .filter_map(|id| tree.iter().find(|child| child["nodeId"] == *id))
        .collect()
}
