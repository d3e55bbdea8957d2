//! Defines [`Page`], which tests use to drive the web app and inspect its state.

pub mod accessibility;
mod content;
mod controls;
mod emulation;
mod navigation;
mod storage;
mod terminal;
mod waiting;

use std::cell::RefCell;

use serde::de::DeserializeOwned;
use serde_json::Value;
use thirtyfour::{WebElement, error::WebDriverResult};

use crate::{
    driver::{Browser, BrowserKind},
    site::{LoggedRequest, Site},
};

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

impl Page {
    fn new(browser: Browser) -> Self {
        Self {
            browser,
            site: Site::start(),
            console_errors: RefCell::default(),
        }
    }

    /// Returns the page's web server, for injecting faults or deploying another version.
    pub fn site(&self) -> &Site {
        &self.site
    }

    /// Returns the requests that have reached the web server, oldest first.
    pub fn requests(&self) -> Vec<LoggedRequest> {
        self.site.requests()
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

    /// Injects a script that collects page errors in Firefox and `WebKit`. Chromium doesn't need
    /// it, because its driver can read the console log.
    fn record_errors(&self) {
        if self.browser.kind() != BrowserKind::Chromium {
            self.execute(RECORD_ERRORS, Vec::new());
        }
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
}

/// Builds a script that defines the helpers in `page.js` and returns the value of `expression`.
fn script_returning(expression: &str) -> String {
    format!("{}\nreturn {expression};", include_str!("../page.js"))
}
