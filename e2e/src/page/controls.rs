//! Operates the page's controls with the keyboard, mouse, or touch.

use std::path::Path;

use serde_json::json;
use thirtyfour::{
    Key, TypingData,
    common::command::{Actions, Command},
    error::{WebDriverError, WebDriverErrorInner},
};

use super::{Page, script_returning};

/// How many times to try clicking a covered or hidden element. Each try takes about a second.
const BLOCKED_CLICKS_MAX: usize = 30;

/// An upper bound on the number of focusable elements on a page, used to limit Tab presses.
const TAB_STOPS_MAX: usize = 80;

impl Page {
    /// Sends a keystroke to the focused element.
    #[track_caller]
    pub fn press(&self, key: Key) {
        self.send_keys(key + "");
    }

    /// Sends several keystrokes to the focused element.
    #[track_caller]
    pub fn send_keys(&self, keys: impl Into<TypingData>) {
        let keys = keys.into();
        self.browser
            .with_session(async |session| session.action_chain().send_keys(keys).perform().await);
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

    /// Waits for the named element to be enabled, then presses Tab until it has focus.
    ///
    /// If the element comes before the focused one, this presses Shift-Tab instead, because tabbing
    /// past the end of the page moves focus to the browser's own controls.
    #[track_caller]
    pub fn tab_to(&self, name: &str) {
        self.wait_until_js(
            &format!("{name:?}"),
            &format!("!!page.enabled(page.found({}))", json!(name)),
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

    /// Taps the radio button with the given label.
    #[track_caller]
    pub fn tap_radio(&self, label: &str) {
        self.tap_on(&format!("named({})?.labels[0]", json!(label)));
    }

    /// Taps the center of the element that `expression` evaluates to, once nothing covers it.
    #[track_caller]
    pub(super) fn tap_on(&self, expression: &str) {
        // In WebKit, a tap can miss unless the target has kept its position for a few frames.
        let steady_spot = format!(
            "(async () => {{
                const first = page.spot({expression});
                for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
                return String(first) === String(page.spot({expression})) ? first : null;
            }})()"
        );
        let spot = match self.browser.kind() {
            crate::driver::BrowserKind::Webkit => steady_spot,
            _ => format!("page.spot({expression})"),
        };
        let (x, y) = self.wait_for(&format!("{expression} to be tappable"), || {
            self.eval::<Option<(f64, f64)>>(&spot)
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

    /// Clicks a button or link by its accessible name.
    #[track_caller]
    pub fn click(&self, name: &str) {
        self.click_on(&format!("page.button({})", json!(name)));
    }

    /// Waits until the JavaScript `expression` evaluates to an enabled element, then clicks it. The
    /// driver would report a click on a disabled one as a success.
    ///
    /// If the click is blocked, scrolls the element to the center and retries. The driver doesn't
    /// do that itself for an element that's inside the viewport but behind a sticky bar.
    #[track_caller]
    fn click_on(&self, expression: &str) {
        let script = script_returning(&format!("page.enabled({expression})"));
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

    /// Double-clicks the terminal's output in the middle of the last occurrence of `text`.
    #[track_caller]
    pub fn double_click_output(&self, text: &str) {
        let locate = "const [text] = arguments;
            const log = document.querySelector('.log');
            const nodes = document.createTreeWalker(log, NodeFilter.SHOW_TEXT);
            const range = new Range();
            while (nodes.nextNode()) {
                const start = nodes.currentNode.data.lastIndexOf(text);
                if (start < 0) continue;
                range.setStart(nodes.currentNode, start);
                range.setEnd(nodes.currentNode, start + text.length);
            }
            const { x, y, width, height } = range.getBoundingClientRect();
            return [x + width / 2, y + height / 2].map(Math.round);";
        let (x, y) = serde_json::from_value(self.execute(locate, vec![json!(text)])).unwrap();
        // On a busy machine, WebKit's driver can send the clicks too far apart to count as a pair.
        self.wait_until("a double-click to select text", || {
            // Pause so that an earlier click can't turn this into a triple click.
            let pause = "return new Promise(resolve => setTimeout(resolve, 600))";
            self.execute(pause, Vec::new());
            self.browser.with_session(async |session| {
                let actions = session.action_chain().move_to(x, y).double_click();
                actions.perform().await
            });
            self.eval("getSelection().toString() !== ''")
        });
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
