//! Stores the tasks that an instructor has created, as drafts that they can edit again.
//!
//! The task's starting point has its own record because it's large and rarely changes.

use std::cmp::Reverse;

use dojo_base::saved::Value;
use dojo_classroom::authoring::Draft;
use dojo_lab::{Lab, save::SavedLab};

use super::{
    dates::Dates,
    fallback_store,
    keys::{DRAFT_PREFIX, OPEN_DRAFT_KEY},
    tab_store,
};
use crate::web::{addresses::LabAddress, browser};

/// A task's starting point: the lab state and terminal output that learners begin with.
#[derive(Clone, Debug)]
pub struct TaskStart {
    /// The sandbox as it was when the instructor chose the task's starting point.
    pub lab: Lab,
    /// The sandbox's terminal output at the starting point, in its saved JSON form.
    pub screens: Value,
}

/// Identifies one of an instructor's tasks.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct DraftId {
    /// The sandbox that the task is edited in.
    pub address: LabAddress,
    /// When the draft was started, as Unix time in milliseconds. Each sandbox can also have one
    /// draft without a number.
    number: Option<u64>,
}

impl DraftId {
    /// Returns the draft that the task editor should open in a sandbox. It may not exist yet.
    pub(crate) fn selected(address: LabAddress) -> Self {
        Self {
            address,
            number: tab_store::open(OPEN_DRAFT_KEY),
        }
    }

    /// Makes this the draft that the task editor opens in this tab and in new ones.
    pub(crate) fn select(self) {
        fallback_store::write(OPEN_DRAFT_KEY, &self.number);
        tab_store::write(OPEN_DRAFT_KEY, &self.number);
    }

    /// Returns an ID whose number no draft has in any sandbox.
    pub(crate) fn unused(address: LabAddress) -> Self {
        let next = Self::all()
            .iter()
            .filter_map(|id| id.number?.checked_add(1))
            .max();
        Self {
            address,
            number: next.max(Some(browser::now_millis())),
        }
    }

    /// Lists the stored drafts, newest first.
    pub(crate) fn all() -> Vec<Self> {
        let parse = |key: &String| {
            let stem = key.strip_prefix(DRAFT_PREFIX)?.strip_suffix(".text")?;
            let (name, number) = match stem.split_once(".task-") {
                Some((name, number)) => (name, Some(number.parse().ok()?)),
                None => (stem, None),
            };
            Some(Self {
                address: LabAddress::from_name(name)?,
                number,
            })
        };
        let mut ids: Vec<_> = fallback_store::keys(DRAFT_PREFIX)
            .iter()
            .filter_map(parse)
            .collect();
        ids.sort_by_key(|id| Reverse(id.number));
        ids
    }

    pub(crate) fn key(self, part: &str) -> String {
        let name = self.address.name();
        match self.number {
            Some(number) => format!("{DRAFT_PREFIX}{name}.task-{number}.{part}"),
            None => format!("{DRAFT_PREFIX}{name}.{part}"),
        }
    }

    pub(crate) fn draft(self) -> Option<Draft> {
        fallback_store::read(&self.key("text"))
    }

    /// Returns the draft and its starting point, or `None` if either is missing or unreadable.
    pub(crate) fn read(self) -> Option<(Draft, TaskStart)> {
        let (lab_text, screens): (String, Value) = fallback_store::read(&self.key("start"))?;
        let saved_lab = SavedLab::read(&lab_text).ok()?;
        if !self.address.matches_start(saved_lab.start()) {
            return None;
        }
        let lab = saved_lab.open(None);
        Some((self.draft()?, TaskStart { lab, screens }))
    }

    pub(crate) fn save(self, draft: &Draft) {
        fallback_store::replace(&self.key("text"), draft);
        Dates::touch(&self.key("text"));
    }

    /// Saves a copy of this draft as a new task, with `suffix` added to its title. Returns `None` if the
    /// draft can't be read.
    pub(crate) fn duplicate(self, suffix: &str) -> Option<()> {
        let (mut draft, start) = self.read()?;
        draft.title += suffix;
        let copy = Self::unused(self.address);
        copy.save_start(&start);
        copy.save(&draft);
        Some(())
    }

    pub(crate) fn save_start(self, TaskStart { lab, screens }: &TaskStart) {
        fallback_store::replace(&self.key("start"), &(lab.save(), screens.clone()));
        Dates::touch(&self.key("start"));
    }

    pub(crate) fn remove(self) {
        fallback_store::remove(&self.key("text"));
        fallback_store::remove(&self.key("start"));
    }
}
