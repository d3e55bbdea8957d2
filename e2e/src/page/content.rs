//! Reads what the page shows, such as its text, buttons, and lesson steps.

use serde_json::json;

use super::Page;

impl Page {
    /// Returns all of the page's visible text.
    pub fn text(&self) -> String {
        self.eval("page.text()")
    }

    /// Waits until `selector` matches something and no match is clipped or covered. It doesn't scroll.
    #[track_caller]
    pub fn await_in_view(&self, selector: &str) {
        let script = format!(
            "(parts => parts.length > 0 && parts.every(part => {{
                const {{ x, width, top, bottom }} = part.getBoundingClientRect();
                return [top + 2, bottom - 2]
                    .every(y => part.contains(document.elementFromPoint(x + width / 2, y)));
            }}))([...document.querySelectorAll({selector:?})])"
        );
        self.wait_until_js(&format!("{selector} to be in view"), &script);
    }

    /// Waits until the page's visible text contains `text`.
    #[track_caller]
    pub fn await_text(&self, text: &str) {
        self.wait_until(&format!("the text {text:?}"), || self.text().contains(text));
    }

    /// Returns `true` if a button or link with the accessible name `name` is visible.
    pub fn has_button(&self, name: &str) -> bool {
        self.eval(&format!("page.button({}) !== null", json!(name)))
    }

    /// Waits until a button or link with the accessible name `name` is visible.
    #[track_caller]
    pub fn await_button(&self, name: &str) {
        self.wait_until(&format!("the button {name:?}"), || self.has_button(name));
    }

    /// Returns the accessible name of the focused element, or `None` if nothing has focus.
    pub fn focused_name(&self) -> Option<String> {
        self.eval("page.focused()")
    }

    /// Returns the ID and state of each lesson step. States include `todo`, `done`, and `skipped`.
    #[track_caller]
    pub fn steps(&self) -> Vec<(String, String)> {
        self.wait_for("a list of steps", || self.eval("page.steps()"))
    }

    /// Returns `true` if the lesson step with this ID is done.
    #[track_caller]
    pub fn is_step_done(&self, id: &str) -> bool {
        self.steps().contains(&(id.to_owned(), "done".to_owned()))
    }

    /// Opens the optional step that a completed lesson offers, if there is one.
    pub fn accept_optional_step(&self) {
        self.execute(
            "document.querySelector('.offered-step button')?.click()",
            Vec::new(),
        );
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

    /// Opens the cluster panel's Users tab and waits until it contains `text`, such as
    /// `admin logged in`.
    #[track_caller]
    pub fn await_in_users_tab(&self, text: &str) {
        self.click("Users");
        self.wait_until(&format!("{text:?} in the Users tab"), || {
            self.eval::<String>("document.getElementById('panel-users')?.textContent ?? ''")
                .contains(text)
        });
    }

    /// Captures the viewport as a PNG image.
    pub fn screenshot(&self) -> Vec<u8> {
        self.browser
            .with_session(async |session| session.screenshot_as_png().await)
    }
}
