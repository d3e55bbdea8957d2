//! The app in a browser, with functions that act as a learner and read as an outside tool.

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
    driver::{Browser, Kind},
    site::{Hit, Site},
};

/// Number of checks before a wait looks whether the page has changed meanwhile. On an idle machine they take a quarter
/// of a minute, and longer where the page answers slowly.
const TRIES: usize = 500;

/// More often than a page changes for one thing that something waits for.
const ROUNDS: usize = 20;

/// Attempts to click a covered or hidden element. WebDriver spends about a second on each.
const BLOCKED_CLICKS_MAX: usize = 30;

/// More presses of Tab than the page has elements that take the focus.
const STOPS: usize = 80;

/// The role of a piece of text in the accessibility tree.
pub const TEXT: &str = "StaticText";

/// Script that records errors of the page, for browsers whose console cannot be read.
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

/// A page of the app.
pub struct Page {
    browser: Browser,
    site: Site,
    /// The complaints of the console so far. The browser reports each only once.
    complaints: RefCell<Vec<String>>,
}

/// The terminal's input.
#[derive(Clone, Debug, PartialEq, Eq, serde::Deserialize)]
pub struct Entry {
    /// `text`, or `password` where nothing is echoed.
    pub r#type: String,
    /// Its text.
    pub value: String,
    /// It has the focus.
    pub focused: bool,
}

impl Page {
    /// Opens this route in a browser with an empty profile.
    pub fn open(route: &str) -> Self {
        let page = Self::start();
        page.goto(route);
        page
    }

    /// The same while no other browser runs.
    pub fn open_alone(route: &str) -> Self {
        let page = Self::of(Browser::open_alone());
        page.goto(route);
        page
    }

    /// Opens a page of another folder than that of the app, in a browser with an empty profile.
    pub fn open_folder(folder: &Path, route: &str) -> Self {
        let page = Self::start();
        page.site.serve(folder);
        page.goto(route);
        page
    }

    /// Continues in the first frame of the page.
    pub fn enter_frame(&self) {
        self.browser
            .with(async |session| session.enter_frame(0).await);
    }

    /// Continues in the page itself.
    pub fn leave_frame(&self) {
        self.browser
            .with(async |session| session.enter_default_frame().await);
    }

    /// Opens a browser with an empty profile, at no page yet.
    pub fn start() -> Self {
        Self::of(Browser::open())
    }

    fn of(browser: Browser) -> Self {
        Self {
            browser,
            site: Site::start(),
            complaints: RefCell::default(),
        }
    }

    /// Opens a browser in which [`Page::visit`] works, at a page without the app.
    pub fn open_impatient() -> Self {
        let page = Self::of(Browser::open_impatient());
        page.leave();
        page
    }

    /// Goes to a route of which some files may never come, and waits for none of them.
    pub fn visit(&self, route: &str) {
        self.leave();
        self.wait_for("the page without the app", || {
            self.ask::<bool>("document.title === 'Empty'").then_some(())
        });
        let address = format!("{}{route}", self.site.app());
        self.browser
            .with(async |session| session.goto(address).await);
        self.wait_for("another page", || {
            self.ask::<bool>("document.title !== 'Empty'").then_some(())
        });
    }

    /// Removes what the browser has stored of the app itself, as for a first visit. Saved work stays.
    pub fn forget_app(&self) {
        self.leave();
        self.wait_for("the page without the app", || {
            self.ask::<bool>("document.title === 'Empty'").then_some(())
        });
        let _: bool = self.ask(
            "Promise.all([
                navigator.serviceWorker.getRegistrations().then(all => Promise.all(all.map(one => one.unregister()))),
                caches.keys().then(all => Promise.all(all.map(one => caches.delete(one)))),
            ]).then(() => true)",
        );
    }

    /// Opens this route in a frame of this size, in a browser with an empty profile. Only Chromium can make its window
    /// as narrow as a phone. For the app, the frame is the window.
    pub fn open_in_frame(route: &str, width: u32, height: u32) -> Self {
        let page = Self::start();
        page.leave();
        let frame = "return new Promise(resolve => {
            const [address, width, height] = arguments;
            const frame = document.createElement('iframe');
            Object.assign(frame, { src: address, width, height, frameBorder: 0, onload: () => resolve(frame) });
            frame.style.cssText = 'position: fixed; top: 0; left: 0';
            document.body.append(frame);
        })";
        let arguments = vec![
            json!(format!("{}{route}", page.site.app())),
            json!(width),
            json!(height),
        ];
        page.browser.with(async |session| {
            session
                .execute(frame, arguments)
                .await?
                .element()?
                .enter_frame()
                .await
        });
        page.arrive();
        page
    }

    /// Goes to a route and loads the app again, with all its parts.
    pub fn goto(&self, route: &str) {
        // Goes to the empty page first, because going from route to route does not load the app again.
        self.leave();
        let address = format!("{}{route}", self.site.app());
        self.browser
            .with(async |session| session.goto(address).await);
        self.arrive();
    }

    /// Opens a page on the disk, in a browser with an empty profile.
    pub fn open_file(file: &Path, route: &str) -> Self {
        let page = Self::start();
        let address = Url::from_file_path(file).expect("a whole path");
        page.browser
            .with(async |session| session.goto(format!("{address}{route}")).await);
        page.arrive();
        page
    }

    fn arrive(&self) {
        self.record_errors();
        self.await_parts();
    }

    /// Waits until every chunk has either loaded or failed. The shell can respond before that happens.
    #[track_caller]
    pub fn await_parts(&self) {
        self.wait_for("all parts", || {
            self.ask::<bool>("!document.querySelector('.loading:not([role=alert])')")
                .then_some(())
        });
    }

    /// Starts to record errors. Chromium records them by itself from the start.
    fn record_errors(&self) {
        if self.browser.kind() != Kind::Chromium {
            self.execute(RECORD_ERRORS, Vec::new());
        }
    }

    /// Gives the window the size of a phone, and loads the page again.
    pub fn shrink(&self, width: u32) {
        let measures =
            json!({ "width": width, "height": 740, "deviceScaleFactor": 2, "mobile": true });
        self.browser
            .cdp("Emulation.setDeviceMetricsOverride", measures);
        self.reload();
    }

    /// Gives the window another size, without loading the page again.
    pub fn resize(&self, width: u32, height: u32) {
        let measures =
            json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.browser
            .cdp("Emulation.setDeviceMetricsOverride", measures);
    }

    /// Drags the element with this name to the side, with a mouse.
    pub fn drag(&self, name: &str, by: f64) {
        let middle = "(({ x, y, width, height }) => [x + width / 2, y + height / 2])";
        let (x, y): (f64, f64) = self.ask(&format!(
            "{middle}(named({}).getBoundingClientRect())",
            json!(name)
        ));
        for (kind, x) in [
            ("mousePressed", x),
            ("mouseMoved", x + by),
            ("mouseReleased", x + by),
        ] {
            let event = json!({ "type": kind, "x": x, "y": y, "button": "left", "buttons": 1, "clickCount": 1 });
            self.browser.cdp("Input.dispatchMouseEvent", event);
        }
    }

    /// Shows no scroll bars, as on a phone or a Mac.
    pub fn hide_scroll_bars(&self) {
        self.browser
            .cdp("Emulation.setScrollbarsHidden", json!({ "hidden": true }));
    }

    /// Returns a picture of the page, as PNG.
    pub fn screenshot(&self) -> Vec<u8> {
        self.browser
            .with(async |session| session.screenshot_as_png().await)
    }

    /// Emulates these media features, without loading the page again.
    pub fn emulate(&self, features: &[(&str, &str)]) {
        let features: Vec<_> = features
            .iter()
            .map(|(name, value)| json!({ "name": name, "value": value }))
            .collect();
        self.browser.cdp(
            "Emulation.setEmulatedMedia",
            json!({ "features": features }),
        );
    }

    /// Leaves the app, and removes what it has stored.
    pub fn forget(&self) {
        self.leave();
        self.execute("localStorage.clear()", Vec::new());
    }

    /// Runs a script on every page that is opened from now on, before the page's own.
    pub fn run_first(&self, script: &str) {
        self.browser.cdp(
            "Page.addScriptToEvaluateOnNewDocument",
            json!({ "source": script }),
        );
    }

    /// Slows the network down to so many bits a second, with a delay of each request in milliseconds.
    #[allow(dead_code, reason = "only the bench measures times")]
    pub fn throttle(&self, bits: f64, delay: u32) {
        let line = json!({ "offline": false, "latency": delay, "downloadThroughput": bits / 8.0, "uploadThroughput": -1 });
        self.browser.cdp("Network.enable", json!({}));
        self.browser.cdp("Network.emulateNetworkConditions", line);
    }

    /// Does something in a second tab of the same browser, and comes back to the first.
    pub fn in_second_tab(&self, route: &str, act: impl FnOnce(&Self)) {
        let first = self.browser.with(async |session| {
            let first = session.window().await?;
            let second = session.new_tab().await?;
            session.switch_to_window(second).await?;
            Ok(first)
        });
        self.goto(route);
        act(self);
        self.browser
            .with(async |session| session.switch_to_window(first).await);
    }

    /// Does something in the second tab, which is open already, and comes back to the first.
    pub fn in_other_tab(&self, act: impl FnOnce(&Self)) {
        let first = self.browser.with(async |session| {
            let (first, all) = (session.window().await?, session.windows().await?);
            let other = all
                .into_iter()
                .find(|window| *window != first)
                .expect("a second tab");
            session.switch_to_window(other).await?;
            Ok(first)
        });
        act(self);
        self.browser
            .with(async |session| session.switch_to_window(first).await);
    }

    /// Lets the browser save files in a folder without a question.
    pub fn download_to(&self, folder: &Path) {
        let how = json!({ "behavior": "allow", "downloadPath": folder });
        self.browser.cdp("Browser.setDownloadBehavior", how);
    }

    /// Chooses a file in the page's file input.
    #[track_caller]
    pub fn choose_file(&self, path: &Path) {
        let path = path.to_str().expect("a plain path").to_owned();
        // It comes a moment after the page.
        let is_there = || {
            self.ask::<bool>("document.querySelector('input[type=file]') !== null")
                .then_some(())
        };
        self.wait_for("the file input", is_there);
        self.element(
            "document.querySelector('input[type=file]')",
            async |input| input.send_keys(path).await,
        );
    }

    /// Leaves the app for a page of the same origin on which it does not run.
    pub fn leave(&self) {
        let address = self.site.empty_page();
        self.browser
            .with(async |session| session.goto(address).await);
    }

    /// Loads the page again.
    pub fn reload(&self) {
        self.browser.with(async |session| session.refresh().await);
        self.arrive();
    }

    /// Asks until there is a value, and returns it.
    #[track_caller]
    pub fn wait_for<T>(&self, what: &str, ask: impl FnMut() -> Option<T>) -> T {
        self.try_for(ask).unwrap_or_else(|| {
            let (text, complaints) = (self.text(), self.complaints());
            panic!(
                "waited in vain: {what}\nThe page says:\n{text}\nThe console says: {complaints:#?}"
            )
        })
    }

    /// Asks until there is a value. Gives up when the page stands still.
    fn try_for<T>(&self, mut ask: impl FnMut() -> Option<T>) -> Option<T> {
        let mut before = None;
        for _ in 0..ROUNDS {
            for _ in 0..TRIES {
                if let Some(answer) = ask() {
                    return Some(answer);
                }
                self.browser.pause();
            }
            let now = Some(self.text());
            if now == before {
                break;
            }
            before = now;
        }
        None
    }

    /// The prompt; `None` while the terminal does not wait for a line.
    pub fn prompt(&self) -> Option<String> {
        self.ask("page.prompt()")
    }

    /// Waits until the terminal has exactly this prompt.
    #[track_caller]
    pub fn await_prompt(&self, prompt: &str) {
        let mut last = None;
        self.wait_for(&format!("the prompt {prompt:?}"), || {
            last = self.prompt();
            (last.as_deref() == Some(prompt)).then_some(())
        });
    }

    /// The scrollback, without the present prompt.
    pub fn output(&self) -> String {
        let text: Option<String> = self.ask("page.output()");
        let text = text.unwrap_or_default();
        text.strip_suffix('\n').unwrap_or(&text).to_owned()
    }

    /// Waits until the scrollback is exactly this.
    #[track_caller]
    pub fn await_output(&self, expected: &str) {
        if self
            .try_for(|| (self.output() == expected).then_some(()))
            .is_none()
        {
            crate::transcript::assert_same_lines(&self.output(), expected);
        }
    }

    /// The terminal's input.
    #[track_caller]
    pub fn entry(&self) -> Entry {
        self.wait_for("an input in the terminal", || self.ask("page.input()"))
    }

    /// Types a line into the terminal and presses Enter; waits until the terminal has taken it.
    #[track_caller]
    pub fn type_line(&self, line: &str) {
        let before = self.output();
        self.submit(line);
        self.wait_for(&format!("an echo of {line:?}"), || {
            (self.output() != before).then_some(())
        });
    }

    /// The same with a tap on the prompt and an on-screen keyboard.
    #[track_caller]
    pub fn enter_line(&self, line: &str) {
        let before = self.output();
        self.tap_prompt();
        self.wait_for("the focus at the prompt", || {
            self.entry().focused.then_some(())
        });
        self.submit_at_focus(line);
        self.wait_for(&format!("an echo of {line:?}"), || {
            (self.output() != before).then_some(())
        });
    }

    /// Enters a line at once, and presses Enter. A browser needs as long for a few keys as for the whole line.
    #[track_caller]
    fn submit(&self, line: &str) {
        self.focus_terminal();
        self.submit_at_focus(line);
    }

    /// The same in the terminal that has the focus.
    #[track_caller]
    pub fn submit_at_focus(&self, line: &str) {
        if !line.is_empty() {
            self.enter_text(line);
        }
        self.press(Key::Enter);
    }

    /// Enters a line and waits for the prompt that follows it.
    #[track_caller]
    pub fn run(&self, line: &str, prompt: &str) {
        self.await_answer(line, prompt, || self.submit(line));
    }

    /// The same with a real key for each character.
    #[track_caller]
    pub fn run_by_keys(&self, line: &str, prompt: &str) {
        self.await_answer(line, prompt, || self.type_text(line + Key::Enter));
    }

    #[track_caller]
    fn await_answer(&self, line: &str, prompt: &str, enter: impl FnOnce()) {
        let before = self.output();
        enter();
        self.wait_for(&format!("the prompt {prompt:?} after {line:?}"), || {
            let (output, now): (String, Option<String>) =
                self.ask("[page.output() ?? '', page.prompt()]");
            (output.strip_suffix('\n').unwrap_or(&output) != before
                && now.as_deref() == Some(prompt))
            .then_some(())
        });
    }

    /// Types into the terminal without Enter.
    #[track_caller]
    pub fn type_text(&self, text: impl Into<TypingData>) {
        let text = text.into();
        self.focus_terminal();
        self.browser
            .with(async |session| session.action_chain().send_keys(text).perform().await);
    }

    /// Presses a key on the element with the focus.
    #[track_caller]
    pub fn press(&self, key: Key) {
        self.browser
            .with(async |session| session.action_chain().send_keys(key + "").perform().await);
    }

    /// Presses a key while another one is held.
    #[track_caller]
    pub fn press_with(&self, held: Key, key: impl Into<TypingData>) {
        let keys = key.into().to_string();
        self.browser.with(async |session| {
            session
                .action_chain()
                .key_down(held.clone())
                .send_keys(keys)
                .key_up(held)
                .perform()
                .await
        });
    }

    /// Presses Tab until an element with this name has the focus, or Shift-Tab if the element comes earlier on the
    /// page: after the end of the page come the browser's own buttons.
    #[track_caller]
    pub fn tab_to(&self, name: &str) {
        self.wait_for(&format!("{name:?}"), || {
            self.ask::<bool>(&format!("!!page.found({})", json!(name)))
                .then_some(())
        });
        let back: bool = self.ask(&format!("page.isAfter({})", json!(name)));
        let mut passed = Vec::new();
        for _ in 0..STOPS {
            let focused = self.focused();
            if focused.as_deref() == Some(name) {
                return;
            }
            passed.push(focused);
            if back {
                self.press_with(Key::Shift, Key::Tab);
            } else {
                self.press(Key::Tab);
            }
        }
        panic!("{name:?} is not among {passed:?}");
    }

    /// Scrolls a button or link into view, and taps on it.
    #[track_caller]
    pub fn tap(&self, name: &str) {
        self.await_button(name);
        self.tap_on(&format!("page.button({})", json!(name)));
    }

    /// Taps on the prompt.
    #[track_caller]
    fn tap_prompt(&self) {
        self.tap_on("named('Terminal input')");
    }

    #[track_caller]
    fn tap_on(&self, expression: &str) {
        let point = self.wait_for(&format!("room for a finger on {expression}"), || {
            self.ask::<Option<(f64, f64)>>(&format!("page.spot({expression})"))
        });
        let finger = json!({
            "type": "pointer",
            "id": "finger",
            "parameters": { "pointerType": "touch" },
            "actions": [
                { "type": "pointerMove", "duration": 0, "x": point.0 as i64, "y": point.1 as i64 },
                { "type": "pointerDown", "button": 0 },
                { "type": "pointerUp", "button": 0 },
            ],
        });
        let actions = Actions::from(json!([finger]));
        self.browser
            .with(async |session| session.cmd(Command::PerformActions(actions)).await);
    }

    /// Enters text as an on-screen keyboard does: into the element with the focus, at once, without key events.
    #[track_caller]
    fn enter_text(&self, text: &str) {
        let taken = self.execute(
            "return document.execCommand('insertText', false, arguments[0])",
            vec![json!(text)],
        );
        assert_eq!(taken, json!(true), "something takes {text:?}");
    }

    /// Moves the focus to the terminal, unless it is there.
    #[track_caller]
    pub fn focus_terminal(&self) {
        if !self.entry().focused {
            self.element("named('Terminal input')", async |input| input.focus().await);
        }
    }

    /// Puts text on the clipboard with real keys, and pastes it into the terminal with real keys.
    #[track_caller]
    pub fn paste(&self, text: &str) {
        let copy_from = "const area = document.createElement('textarea');
            area.value = arguments[0];
            document.body.append(area);
            area.select();
            window.pasted = area;";
        self.execute(copy_from, vec![json!(text)]);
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

    /// Clicks a button in the same note as another button.
    #[track_caller]
    pub fn click_beside(&self, other: &str, name: &str) {
        self.click_on(&format!(
            "page.buttonBeside({}, {})",
            json!(other),
            json!(name)
        ));
    }

    /// Waits for an element to appear and clicks it.
    ///
    /// WebDriver doesn't scroll to an element that's inside the viewport but behind a sticky bar, so a blocked click
    /// scrolls the element to the center and tries again, as a user would.
    #[track_caller]
    fn click_on(&self, expression: &str) {
        let script = format!("{}\nreturn {expression};", include_str!("page.js"));
        let mut blocked_clicks = 0;
        self.wait_for(&format!("a click on {expression}"), || {
            let clicked = self.browser.with(async |session| {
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
                is_early(&error) && blocked_clicks < BLOCKED_CLICKS_MAX,
                "can't click {expression}: {error}"
            );
            self.ask::<bool>(&format!(
                "({expression}?.scrollIntoView({{ block: 'center' }}), true)"
            ));
            None
        });
    }

    /// Name of the element with the focus; `None` if no element of the page has it.
    pub fn focused(&self) -> Option<String> {
        self.ask("page.focused()")
    }

    /// The targets of the links in the main part of the page.
    pub fn links(&self) -> Vec<String> {
        self.ask("page.links()")
    }

    /// Puts text into the terminal's input as an input method or an extension does, without keys.
    #[track_caller]
    pub fn set_entry(&self, text: &str) {
        let script = "const [input] = [...document.querySelectorAll('input')].filter(input => input.ariaLabel === 'Terminal input');
            input.value = arguments[0];
            input.dispatchEvent(new Event('input', { bubbles: true }));
            input.focus();";
        self.execute(script, vec![json!(text)]);
    }

    /// Waits until the terminal's input has this text.
    #[track_caller]
    pub fn await_entry(&self, text: &str) {
        self.wait_for(&format!("{text:?} in the input"), || {
            (self.entry().value == text).then_some(())
        });
    }

    /// Waits for a button or link with this accessible name.
    #[track_caller]
    pub fn await_button(&self, name: &str) {
        self.wait_for(&format!("the button {name:?}"), || {
            self.has_button(name).then_some(())
        });
    }

    /// Returns true if there is such a visible button or link.
    pub fn has_button(&self, name: &str) -> bool {
        self.ask(&format!("page.button({}) !== null", json!(name)))
    }

    /// The steps with their states.
    #[track_caller]
    pub fn steps(&self) -> Vec<(String, String)> {
        self.wait_for("a list of steps", || self.ask("page.steps()"))
    }

    /// The steps that the page marks as current.
    pub fn current_steps(&self) -> Vec<String> {
        self.ask("page.currentSteps()")
    }

    /// Waits until the cluster is in this state.
    #[track_caller]
    pub fn await_cluster(&self, state: &str) {
        self.wait_for(&format!("a cluster that is {state}"), || {
            let now: Option<String> = self.ask("page.clusterState()");
            (now.as_deref() == Some(state)).then_some(())
        });
    }

    /// The visible text of the page.
    pub fn text(&self) -> String {
        self.ask("page.text()")
    }

    /// Waits until the visible text of the page contains this.
    #[track_caller]
    pub fn await_text(&self, text: &str) {
        self.wait_for(&format!("the words {text:?}"), || {
            self.text().contains(text).then_some(())
        });
    }

    /// Everything that the browser stores, in one string, except the app's own files.
    pub fn storage(&self) -> String {
        let mut kept: Value = self.ask("page.storage()");
        for cache in kept["caches"].as_array_mut().expect("a list of caches") {
            let files = cache[1].as_array_mut().expect("a list of files");
            files.retain(|file| {
                let (address, text) = (
                    file[0].as_str().expect("an address"),
                    file[1].as_str().expect("its text"),
                );
                self.site.text_at(address).as_deref() != Some(text)
            });
        }
        kept.to_string()
    }

    /// The records in the local storage.
    pub fn records(&self) -> BTreeMap<String, String> {
        self.ask("({ ...localStorage })")
    }

    /// Puts a record into the local storage.
    pub fn put_record(&self, key: &str, text: &str) {
        self.execute(
            "localStorage.setItem(arguments[0], arguments[1])",
            vec![json!(key), json!(text)],
        );
    }

    /// Roles and names in the accessibility tree.
    pub fn accessible(&self) -> Vec<(String, String)> {
        self.tree()
            .iter()
            .map(|node| (word(&node["role"]), word(&node["name"])))
            .collect()
    }

    /// Roles and names within a node of the accessibility tree, in order.
    #[track_caller]
    pub fn accessible_within(&self, role: &str, name: &str) -> Vec<(String, String)> {
        let tree = self.tree();
        let around = tree
            .iter()
            .find(|node| word(&node["role"]) == role && word(&node["name"]) == name);
        let within = |node: &Value| -> Vec<&Value> {
            // Inline boxes repeat the text of their parent.
            let ids = node["childIds"]
                .as_array()
                .filter(|_| word(&node["role"]) != TEXT);
            ids.into_iter()
                .flatten()
                .filter_map(|id| tree.iter().find(|node| node["nodeId"] == *id))
                .rev()
                .collect()
        };
        let mut open = within(around.unwrap_or_else(|| panic!("no {role} {name:?}")));
        let mut found = Vec::new();
        while let Some(node) = open.pop() {
            found.push((word(&node["role"]), word(&node["name"])));
            open.extend(within(node));
        }
        found
    }

    fn tree(&self) -> Vec<Value> {
        let tree = self.browser.cdp("Accessibility.getFullAXTree", json!({}));
        tree["nodes"].as_array().expect("a tree of nodes").clone()
    }

    /// The host.
    pub fn site(&self) -> &Site {
        &self.site
    }

    /// The requests of the page so far.
    pub fn hits(&self) -> Vec<Hit> {
        self.site.hits()
    }

    /// What the console complained about so far: errors, uncaught panics, missing files, violations of the policy.
    pub fn complaints(&self) -> Vec<String> {
        let news: Vec<String> = match self.browser.kind() {
            Kind::Chromium => {
                let entries = self
                    .browser
                    .with(async |session| session.browser_log().await);
                entries
                    .into_iter()
                    .filter(|entry| entry.level == "SEVERE")
                    .map(|entry| entry.message)
                    .collect()
            }
            Kind::Firefox | Kind::Webkit => self.ask("window.complaints?.splice(0) ?? []"),
        };
        self.complaints.borrow_mut().extend(news);
        self.complaints.borrow().clone()
    }

    /// Checks that no file was missing and that the console has no complaint.
    #[track_caller]
    pub fn assert_quiet(&self) {
        assert_eq!(
            self.complaints(),
            Vec::<String>::new(),
            "the console is not empty"
        );
        let missing: Vec<_> = self
            .hits()
            .into_iter()
            .filter(|hit| hit.status != 200)
            .collect();
        assert_eq!(missing, [], "files are missing");
    }

    /// Returns the value of an expression that uses `page.js`.
    #[track_caller]
    pub fn ask<T: DeserializeOwned>(&self, expression: &str) -> T {
        let value = self.execute(
            &format!("{}\nreturn {expression};", include_str!("page.js")),
            Vec::new(),
        );
        serde_json::from_value(value).expect("the page answers in the form that was asked for")
    }

    /// Runs a script on the page as the browser's own tools do. The policy of the page does not apply to it.
    #[track_caller]
    pub fn execute(&self, script: &str, arguments: Vec<Value>) -> Value {
        self.browser
            .with(async |session| session.execute(script, arguments).await)
            .json()
            .clone()
    }

    #[track_caller]
    pub fn element(
        &self,
        expression: &str,
        act: impl AsyncFnOnce(&WebElement) -> WebDriverResult<()>,
    ) {
        let script = format!("{}\nreturn {expression};", include_str!("page.js"));
        self.browser.with(async |session| {
            let element = session.execute(script, Vec::new()).await?.element()?;
            act(&element).await
        });
    }
}

/// Returns true if the browser has not clicked, because the element was covered, hidden or replaced at that moment.
fn is_early(error: &WebDriverError) -> bool {
    use WebDriverErrorInner::{
        ElementClickIntercepted, ElementNotInteractable, StaleElementReference,
    };
    matches!(
        **error,
        ElementClickIntercepted(_) | ElementNotInteractable(_) | StaleElementReference(_)
    )
}

/// The text in a value of the accessibility tree.
fn word(value: &Value) -> String {
    value["value"].as_str().unwrap_or_default().to_owned()
}
