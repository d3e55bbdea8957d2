//! A runbook together with the reader's values and check marks, and the controls that edit them.

use std::{
    cell::{Ref, RefCell},
    rc::Rc,
};

use dojo_runbook::{Entry, Runbook, RunbookStep, Values, Variable};
use yew::prelude::*;

use super::Draft;
use crate::web::{browser, elements::bool_attribute, storage::RunbookRecord};

const MARKS_CLEARED: &str = "The check marks for the previous value were cleared. To get them \
    back, change this value back before you leave the page or check another box.";

const NOT_USED: &str = "The commands don't use this value yet.";

/// A snapshot for one render. The [`Draft`] holds the current state.
#[derive(Clone)]
pub(super) struct Sheet {
    pub runbook: Rc<Runbook>,
    record: Rc<RunbookRecord>,
    draft: Rc<RefCell<Draft>>,
    rerender: UseForceUpdateHandle,
}

impl Sheet {
    pub(super) fn new(
        runbook: Rc<Runbook>,
        draft: Rc<RefCell<Draft>>,
        rerender: UseForceUpdateHandle,
    ) -> Self {
        let record = Rc::new(draft.borrow().record.clone());
        Self {
            runbook,
            record,
            draft,
            rerender,
        }
    }

    pub(super) fn draft(&self) -> Ref<'_, Draft> {
        self.draft.borrow()
    }

    pub(super) fn values(&self) -> &Values {
        &self.record.values
    }

    pub(super) fn value(&self, variable: &Variable) -> &str {
        self.values().get(&variable.name).map_or("", String::as_str)
    }

    pub(crate) fn is_checked(&self, key: &str) -> bool {
        self.record.checked.contains(key)
    }

    pub(crate) fn needs_another_look(&self, step: &RunbookStep) -> bool {
        self.record.needs_another_look(step)
    }

    /// Iterates over the values that `step` was checked with and that have changed since.
    pub(super) fn replaced_values(
        &self,
        step: &RunbookStep,
    ) -> impl Iterator<Item = (&String, &String)> {
        self.record.replaced.get(&step.id).into_iter().flatten()
    }

    pub(super) fn code(&self, entry: &Entry) -> Option<String> {
        entry.code(self.values(), self.runbook.flavour)
    }

    pub(super) fn update(&self, change: impl FnOnce(&mut Draft)) {
        change(&mut self.draft.borrow_mut());
        self.rerender.force_update();
    }

    pub(super) fn checkbox(&self, key: &str, label: Html) -> Html {
        let checked = self.is_checked(key);
        let sheet = self.clone();
        let key = key.to_owned();
        let onchange = move |_| sheet.update(|draft| draft.toggle(&key));
        html! {
            <label class="runbook-check">
                <input type="checkbox" {checked} {onchange} />
                <span>{ label }</span>
            </label>
        }
    }

    pub(super) fn field(&self, variable: &'static Variable) -> Html {
        let value = self.value(variable).to_owned();
        let error = variable.assign(&value, self.runbook.flavour).err();
        let sheet = self.clone();
        let oninput = move |event: InputEvent| {
            sheet.update(|draft| draft.set_value(&variable.name, browser::event_value(&event)));
        };
        let has_cleared_marks = self.draft().cleared_by == Some(variable.name.as_str());
        html! {
            <label class="field">
                <span>{ &variable.description }</span>
                <input
                    type="text"
                    name={variable.name.as_str()}
                    placeholder={variable.default_value()}
                    autocomplete="off"
                    autocapitalize="off"
                    spellcheck="false"
                    aria-invalid={bool_attribute(error.is_some())}
                    {value}
                    {oninput}
                />
                if let Some(error) = error {
                    <small role="alert">{ format!("{error} {NOT_USED}") }</small>
                }
                if has_cleared_marks {
                    <small role="alert">{ MARKS_CLEARED }</small>
                }
            </label>
        }
    }
}
