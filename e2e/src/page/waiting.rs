//! Polls the page until a condition is true.

use super::Page;

/// The number of polls in one round of waiting. After each round, the wait gives up if the page has
/// stopped changing. A round takes about 15 seconds on an idle machine, or longer on a slow page.
const POLLS_PER_ROUND: usize = 500;

/// The maximum number of polling rounds. After that, a wait fails even if the page is changing.
const POLL_ROUNDS_MAX: usize = 20;

impl Page {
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
    pub(super) fn poll<T>(&self, mut probe: impl FnMut() -> Option<T>) -> Option<T> {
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
}
