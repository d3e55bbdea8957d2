//! SCORM: the platform is an object of a window around the page, or of the window that has opened it.

use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

use gloo::timers::callback::Timeout;
use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

use super::connection::{Connection, Launch, Launched, Receipt};
use crate::platform::{Edition, Element, Interaction, Report};

/// How often the platform is looked for, and the milliseconds between. It may be there a moment after the page.
const TRIES: u32 = 12;
const PAUSE: u32 = 250;

/// Maximum number of windows around each other.
const WINDOWS_MAX: usize = 50;

/// Errors of a platform that does not know an element. Both editions have elements that a platform may leave out.
const NOT_KNOWN: [&str; 2] = ["401", "402"];

/// The error of an element that has no value yet.
const NO_VALUE: &str = "403";

/// A platform that has answered.
struct Scorm {
    edition: Edition,
    api: JsValue,
    mastery: Option<f64>,
    /// What the platform has taken, by the names of its elements.
    taken: RefCell<BTreeMap<&'static str, String>>,
}

/// Connects with the platform.
pub fn connect(edition: Edition, then: Box<dyn FnOnce(Launch)>) {
    look_for(edition, TRIES, then);
}

fn look_for(edition: Edition, tries: u32, then: Box<dyn FnOnce(Launch)>) {
    match find(edition.api()) {
        Some(api) => then(Scorm::launched(edition, api)),
        None if tries == 0 => then(Err(None)),
        None => _ = Timeout::new(PAUSE, move || look_for(edition, tries - 1, then)).forget(),
    }
}

/// Finds an object by its name in the windows around the page, then around the window that has opened it.
fn find(name: &str) -> Option<JsValue> {
    let window = web_sys::window()?;
    let opener = window.opener().ok().filter(JsValue::is_object);
    around(window.into(), name).or_else(|| around(opener?, name))
}

fn around(mut window: JsValue, name: &str) -> Option<JsValue> {
    for _ in 0..WINDOWS_MAX {
        // A window of another site shows nothing but the window around it.
        let object = Reflect::get(&window, &name.into()).ok();
        if let Some(object) = object.filter(|object| !object.is_undefined() && !object.is_null()) {
            return Some(object);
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
    /// Opens the session. What the platform says to that does not matter: it counts whether it knows the learner then.
    fn launched(edition: Edition, api: JsValue) -> Launch {
        let mut scorm = Self {
            edition,
            api,
            mastery: None,
            taken: RefCell::default(),
        };
        scorm.call("Initialize", &[""]);
        let learner = scorm.ask(Element::Learner).ok();
        let record = match scorm.ask(Element::Record) {
            Err(error) if error == NO_VALUE => Ok(String::new()),
            answer => answer,
        };
        let (Some(learner), Ok(record)) = (learner.clone(), record) else {
            // It may have a record, over which nothing must be written.
            scorm.call("Terminate", &[""]);
            return Err(learner);
        };
        scorm.mastery = scorm
            .ask(Element::Mastery)
            .ok()
            .and_then(|text| edition.mastery(&text));
        let counts = !matches!(scorm.ask(Element::Mode).as_deref(), Ok("browse" | "review"));
        let record = Some(record).filter(|text| !text.is_empty());
        let mastery = scorm.mastery;
        Ok(Launched {
            connection: Rc::new(scorm),
            learner,
            record,
            counts,
            mastery,
            return_to: None,
        })
    }

    /// Calls a function of the platform; `None` where there is no such function, or it fails.
    fn call(&self, name: &str, arguments: &[&str]) -> Option<String> {
        let function = Reflect::get(&self.api, &self.edition.function(name).into()).ok()?;
        let arguments: Array = arguments
            .iter()
            .map(|argument| JsValue::from_str(argument))
            .collect();
        let answer = function
            .dyn_ref::<Function>()?
            .apply(&self.api, &arguments)
            .ok()?;
        // Some platforms answer with truth values and numbers.
        let number = || answer.as_f64().map(|number| (number as i64).to_string());
        answer
            .as_string()
            .or_else(|| answer.as_bool().map(|answer| answer.to_string()))
            .or_else(number)
    }

    /// Returns the error of the last call; `None` where there was none.
    fn error(&self) -> Option<String> {
        self.call("GetLastError", &[])
            .filter(|error| error != "0" && !error.is_empty())
    }

    /// Returns what the platform says of an element, or its error.
    fn ask(&self, element: Element) -> Result<String, String> {
        let answer = self
            .call("GetValue", &[self.edition.element(element)])
            .ok_or_else(String::new)?;
        match self.error() {
            Some(error) if answer.is_empty() => Err(error),
            _ => Ok(answer),
        }
    }

    /// Adds interactions, and returns the names of those that are dealt with. A platform need not know any of their
    /// elements, so a refusal is no failure.
    fn add(&self, interactions: &[Interaction]) -> Vec<String> {
        let add = |one: &Interaction| {
            let index = self.ask(Element::Interactions).ok()?.parse().ok()?;
            for (element, value) in self.edition.interaction(index, one) {
                self.call("SetValue", &[&element, &value])?;
            }
            Some(one.name())
        };
        interactions.iter().map_while(add).collect()
    }

    /// Returns true if the platform has taken everything.
    fn set(&self, report: &Report) -> bool {
        let mut is_taken = true;
        for (element, value) in self.edition.told(report, self.mastery) {
            if self.taken.borrow().get(element) == Some(&value) {
                continue;
            }
            let is_set = self.call("SetValue", &[element, &value]).as_deref() == Some("true");
            if is_set
                || self
                    .error()
                    .is_some_and(|error| NOT_KNOWN.contains(&error.as_str()))
            {
                self.taken.borrow_mut().insert(element, value);
            } else {
                is_taken = false;
            }
        }
        is_taken & (self.call("Commit", &[""]).as_deref() == Some("true"))
    }
}

impl Connection for Scorm {
    fn tell(self: Rc<Self>, report: Report, then: Box<dyn FnOnce(Receipt)>) {
        let told = self.add(&report.interactions);
        then(Receipt {
            is_taken: self.set(&report),
            told,
        });
    }

    fn leave(&self, report: Option<Report>) {
        if let Some(report) = report {
            self.set(&report);
        }
        self.call("Terminate", &[""]);
    }
}
