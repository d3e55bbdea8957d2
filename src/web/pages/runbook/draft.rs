//! One tab's values and check marks, which change only when the reader changes them in that tab.

use std::rc::Rc;

use dojo_runbook::Runbook;

use crate::web::storage::RunbookRecord;

pub(super) struct Draft {
    runbook: Rc<Runbook>,
    pub record: RunbookRecord,
    /// The record when the reader last changed a check mark. Comparing with it, instead of with the
    /// previous keystroke, lets them type an ID or correct a slip without losing their place.
    last_marked: RunbookRecord,
    /// The variable whose new value cleared check marks.
    pub cleared_by: Option<&'static str>,
    /// Whether the last attempt to resolve a conflict had no room for a recovery copy.
    pub has_failed_to_back_up: bool,
}

impl Draft {
    pub(super) fn open(runbook: Rc<Runbook>) -> Self {
        let record = RunbookRecord::open(&runbook.id);
        Self {
            runbook,
            last_marked: record.clone(),
            record,
            cleared_by: None,
            has_failed_to_back_up: false,
        }
    }

    /// Returns the stored record if another tab or an import has changed it.
    pub(super) fn conflict(&self) -> Option<RunbookRecord> {
        Some(RunbookRecord::read(&self.runbook.id)).filter(|stored| *stored != self.record)
    }

    pub(super) fn set_value(&mut self, name: &'static str, value: String) {
        let mut values = self.record.values.clone();
        values.insert(name.to_owned(), value);
        let marked = &self.last_marked;
        // After a reload, a slip that's still in the field isn't what the steps were checked with.
        let mut used = marked.values.clone();
        for (name, value) in marked.replaced.values().flatten() {
            if used
                .get(name)
                .is_some_and(|it| self.runbook.rejects(name, it))
            {
                used.insert(name.clone(), value.clone());
            }
        }
        let checked = self.runbook.valid_marks(&marked.checked, &used, &values);
        if checked != self.record.checked {
            self.cleared_by = (checked != marked.checked).then_some(name);
        }
        let replaced =
            self.runbook
                .replaced_values(&checked, &marked.replaced, &marked.values, &values);
        self.store(RunbookRecord {
            values,
            checked,
            replaced,
            approved: self.record.approved.clone(),
        });
    }

    pub(crate) fn toggle(&mut self, key: &str) {
        let mut record = self.record.clone();
        if record.checked.remove(key) {
            record.approved.remove(key);
            record.replaced.remove(key);
            self.replace(record);
        } else {
            self.approve(key);
        }
    }

    /// Checks a prerequisite, or a step as it's written now and with the current values.
    pub(super) fn approve(&mut self, key: &str) {
        let mut record = self.record.clone();
        record.checked.insert(key.to_owned());
        record.replaced.remove(key);
        if let Some(step) = self.runbook.steps().find(|step| step.id == key) {
            record.approved.insert(key.to_owned(), step.fingerprint());
        }
        self.replace(record);
    }

    pub(super) fn replace(&mut self, record: RunbookRecord) {
        self.last_marked.clone_from(&record);
        self.cleared_by = None;
        self.store(record);
    }

    pub(crate) fn keep_this_version(&mut self) {
        if let Some(other) = self.conflict()
            && self.back_up(&other)
        {
            self.record.save(&self.runbook.id);
        }
    }

    pub(crate) fn load_other_version(&mut self) {
        if let Some(other) = self.conflict()
            && self.back_up(&self.record.clone())
        {
            self.replace(other);
        }
    }

    fn back_up(&mut self, record: &RunbookRecord) -> bool {
        self.has_failed_to_back_up = record.back_up(&self.runbook.id).is_err();
        !self.has_failed_to_back_up
    }

    fn store(&mut self, record: RunbookRecord) {
        if self.conflict().is_none() {
            record.save(&self.runbook.id);
        }
        record.save_for_tab(&self.runbook.id);
        self.record = record;
    }
}
