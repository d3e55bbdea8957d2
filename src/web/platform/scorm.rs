//! The SCORM connection, which calls a JavaScript API object in a parent or opener window.

use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

use dojo_classroom::platform::{Edition, Element, Interaction, Report};
use gloo::timers::callback::Timeout;
use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

use super::connection::{Connection, LaunchResult, LaunchedLesson, Receipt};

/// How many times to repeat the search for the API object, which may appear after the page loads.
const SEARCH_RETRIES: u32 = 12;
const SEARCH_INTERVAL_MS: u32 = 250;

/// The maximum number of nested frames to climb when searching for the API object.
const FRAME_DEPTH_MAX: usize = 50;

/// The error codes that a platform returns for a data model element that it doesn't implement. Both
/// SCORM editions make some elements optional.
const UNSUPPORTED_ELEMENT: [&str; 2] = ["401", "402"];

/// The SCORM error code for a data model element that has no value yet.
const VALUE_NOT_INITIALIZED: &str = "403";

struct Scorm {
    edition: Edition,
    api: JsValue,
    /// The passing score, from 0 to 1, if the learning platform sets one.
    mastery: Option<f64>,
    /// The last value sent for each SCORM data model element, used to skip unchanged values.
    sent_values: RefCell<BTreeMap<&'static str, String>>,
}

/// Finds the platform's API object and opens a session. If the object isn't there yet, this keeps
/// looking for a few seconds.
pub(super) fn connect(edition: Edition, on_launch: Box<dyn FnOnce(LaunchResult)>) {
    try_connect(edition, SEARCH_RETRIES, on_launch);
}

fn try_connect(edition: Edition, retries: u32, on_launch: Box<dyn FnOnce(LaunchResult)>) {
    match find_api(edition.api()) {
        Some(api) => on_launch(Scorm::open(edition, api)),
        None if retries == 0 => on_launch(Err(None)),
        None => {
            let retry = move || try_connect(edition, retries - 1, on_launch);
            Timeout::new(SEARCH_INTERVAL_MS, retry).forget();
        }
    }
}

/// Searches for the API object in this window and its ancestors, then in the opener window and its
/// ancestors.
fn find_api(name: &str) -> Option<JsValue> {
    let window = web_sys::window()?;
    let opener = window.opener().ok().filter(JsValue::is_object);
    find_in_ancestors(window.into(), name).or_else(|| find_in_ancestors(opener?, name))
}

fn find_in_ancestors(mut window: JsValue, name: &str) -> Option<JsValue> {
    for _ in 0..FRAME_DEPTH_MAX {
        // Reading the property throws on a cross-origin window, but `parent` is still accessible.
        if let Ok(api) = Reflect::get(&window, &name.into())
            && !api.is_undefined()
            && !api.is_null()
        {
            return Some(api);
        }

        let parent = Reflect::get(&window, &"parent".into())
            .ok()
            .filter(JsValue::is_object)?;
        if parent == window {
            return None;
        }
        window = parent;
    }
    None
}

impl Scorm {
    /// Opens the session and reads the launch data.
    ///
    /// The result of `Initialize` is ignored. What matters is whether the learner's ID and record
    /// can be read afterward.
    fn open(edition: Edition, api: JsValue) -> LaunchResult {
        let mut scorm = Self {
            edition,
            api,
            mastery: None,
            sent_values: RefCell::default(),
        };
        scorm.call("Initialize", &[""]);

        let learner = scorm.get_value(Element::Learner).ok();
        let record = match scorm.get_value(Element::Record) {
            Err(code) if code == VALUE_NOT_INITIALIZED => Ok(String::new()),
            result => result,
        };
        let (learner, record) = match (learner, record) {
            (Some(learner), Ok(record)) => (learner, record),
            (learner, _) => {
                // The platform may have saved progress, so give up rather than risk overwriting it.
                scorm.call("Terminate", &[""]);
                return Err(learner);
            }
        };

        let mastery = scorm
            .get_value(Element::Mastery)
            .ok()
            .and_then(|text| edition.parse_mastery(&text));
        scorm.mastery = mastery;
        let mode = scorm.get_value(Element::Mode);

        Ok(LaunchedLesson {
            connection: Rc::new(scorm),
            learner,
            record: (!record.is_empty()).then_some(record),
            is_for_credit: !matches!(mode.as_deref(), Ok("browse" | "review")),
            mastery,
            return_url: None,
        })
    }

    /// Calls an API function. `name` is the SCORM 2004 name, which is translated for SCORM 1.2.
    /// Returns `None` if the function is missing or throws an exception.
    fn call(&self, name: &str, arguments: &[&str]) -> Option<String> {
        let function = Reflect::get(&self.api, &self.edition.function(name).into()).ok()?;
        let arguments: Array = arguments
            .iter()
            .map(|argument| JsValue::from_str(argument))
            .collect();
        let result = function
            .dyn_ref::<Function>()?
            .apply(&self.api, &arguments)
            .ok()?;

        // Some platforms return booleans and numbers instead of strings.
        result
            .as_string()
            .or_else(|| result.as_bool().map(|value| value.to_string()))
            .or_else(|| result.as_f64().map(|number| (number as i64).to_string()))
    }

    /// Returns the error code from the last call, or `None` if it succeeded.
    fn last_error(&self) -> Option<String> {
        self.call("GetLastError", &[])
            .filter(|code| code != "0" && !code.is_empty())
    }

    /// Reads a data model element. On failure, returns the platform's error code, or an empty
    /// string if the API call itself failed.
    fn get_value(&self, element: Element) -> Result<String, String> {
        let value = self
            .call("GetValue", &[self.edition.element(element)])
            .ok_or_else(String::new)?;
        match self.last_error() {
            Some(code) if value.is_empty() => Err(code),
            _ => Ok(value),
        }
    }

    /// Appends an interaction to the platform's list, or returns `None` if that isn't possible.
    ///
    /// Platforms don't have to support any of an interaction's elements, so a rejected value isn't
    /// treated as a failure.
    fn add_interaction(&self, interaction: &Interaction) -> Option<()> {
        let index = self.get_value(Element::Interactions).ok()?.parse().ok()?;
        for (element, value) in self.edition.interaction_elements(index, interaction) {
            self.call("SetValue", &[&element, &value])?;
        }
        Some(())
    }

    /// Sets the elements that have changed and commits them. Returns `true` if the platform
    /// accepted every element that it supports.
    fn commit_report(&self, report: &Report) -> bool {
        let mut all_accepted = true;
        for (element, value) in self.edition.report_elements(report, self.mastery) {
            if self.sent_values.borrow().get(element) == Some(&value) {
                continue;
            }
            let is_set = self.call("SetValue", &[element, &value]).as_deref() == Some("true");
            if is_set
                || self
                    .last_error()
                    .is_some_and(|code| UNSUPPORTED_ELEMENT.contains(&code.as_str()))
            {
                self.sent_values.borrow_mut().insert(element, value);
            } else {
                all_accepted = false;
            }
        }

        let is_committed = self.call("Commit", &[""]).as_deref() == Some("true");
        all_accepted && is_committed
    }
}

impl Connection for Scorm {
    fn send(self: Rc<Self>, report: Report, on_done: Box<dyn FnOnce(Receipt)>) {
        let mut delivered = Vec::new();
        for interaction in &report.interactions {
            if self.add_interaction(interaction).is_none() {
                break;
            }
            delivered.push(interaction.key());
        }

        on_done(Receipt {
            is_accepted: self.commit_report(&report),
            delivered,
        });
    }

    fn leave(&self, report: Option<Report>) {
        if let Some(report) = report {
            self.commit_report(&report);
        }
        self.call("Terminate", &[""]);
    }
}
