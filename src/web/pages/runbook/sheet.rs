//! A runbook together with the reader's values and check marks, and the controls that edit them.

use std::rc::Rc;

use yew::prelude::*;

use crate::{
    runbook::{Entry, Runbook, Values, Variable},
    web::{browser, elements::bool_attribute, storage::RunbookRecord},
};

/// A snapshot for one render. Storage holds the current state.
#[derive(Clone)]
pub(super) struct Sheet {
    pub runbook: Rc<Runbook>,
    record: Rc<RunbookRecord>,
    rerender: UseForceUpdateHandle,
}

impl Sheet {
    pub fn new(runbook: Rc<Runbook>, rerender: UseForceUpdateHandle) -> Self {
        let record = Rc::new(RunbookRecord::read(&runbook.id));
        Self {
            runbook,
            record,
            rerender,
        }
    }

    pub fn values(&self) -> &Values {
        &self.record.values
    }

    pub fn value(&self, variable: &Variable) -> &str {
        self.values().get(&variable.name).map_or("", String::as_str)
    }

    pub fn is_checked(&self, key: &str) -> bool {
        self.record.checked.contains(key)
    }

    pub fn code(&self, entry: &Entry) -> Option<String> {
        entry.code_with(self.values(), self.runbook.flavour)
    }

    pub fn update(&self, change: impl FnOnce(&mut RunbookRecord)) {
        RunbookRecord::update(&self.runbook.id, change);
        self.rerender.force_update();
    }

    pub fn checkbox(&self, key: &str, label: Html) -> Html {
        let checked = self.is_checked(key);
        let sheet = self.clone();
        let key = key.to_owned();
        let onchange = move |_| {
            sheet.update(|record| {
                if checked {
                    record.checked.remove(&key);
                } else {
                    record.checked.insert(key.clone());
                }
            });
        };
        html! {
            <label class="runbook-check">
                <input type="checkbox" {checked} {onchange} />
                <span>{ label }</span>
            </label>
        }
    }

    pub fn field(&self, variable: &'static Variable) -> Html {
        let value = self.value(variable).to_owned();
        let error = variable.assign(&value, self.runbook.flavour).err();
        let sheet = self.clone();
        let oninput = move |event: InputEvent| {
            sheet.update(|record| {
                record
                    .values
                    .insert(variable.name.clone(), browser::event_value(&event));
            });
        };
        html! {
            <label class="field">
                <span>{ &variable.description }</span>
                <input
                    type="text"
                    name={variable.name.as_str()}
                    autocomplete="off"
                    autocapitalize="off"
                    spellcheck="false"
                    aria-invalid={bool_attribute(error.is_some())}
                    {value}
                    {oninput}
                />
                if let Some(error) = error {
                    <small role="alert">{ error }</small>
                }
            </label>
        }
    }
}
