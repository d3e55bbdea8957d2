//! One check's access to the evidence, which keeps track of what the check relied on.

use std::cell::RefCell;

use super::{Evidence, Gap, Part, Source};
use crate::review::issue::Issue;

/// Everything that a check read and reported.
#[derive(Default)]
pub(crate) struct Notes {
    pub issues: Vec<Issue>,
    pub gaps: Vec<Gap>,
    pub sources: Vec<Source>,
    /// The sources that no longer agree with the copy.
    pub outdated: Vec<Source>,
    pub is_changed: bool,
}

/// A check's only input. There's a method for each part of the evidence.
pub(in crate::review) struct Inquiry<'e, 'w> {
    pub(super) evidence: &'e Evidence<'w>,
    notes: RefCell<Notes>,
}

impl<'w> Evidence<'w> {
    /// Runs `check`, and returns its result with what it read and reported.
    pub(in crate::review) fn inquire<T>(&self, check: impl FnOnce(&Inquiry) -> T) -> (T, Notes) {
        let inquiry = Inquiry {
            evidence: self,
            notes: RefCell::default(),
        };
        (check(&inquiry), inquiry.notes.into_inner())
    }
}

impl<'e> Inquiry<'e, '_> {
    /// Reports something that the evidence proves.
    pub(in crate::review) fn report(&self, issue: Issue) {
        self.notes.borrow_mut().issues.push(issue);
    }

    /// Keeps the check from passing.
    pub(in crate::review) fn cannot_tell(&self, gap: Gap) {
        self.notes.borrow_mut().gaps.push(gap);
    }

    pub(super) fn read<T>(&self, part: &'e Part<T>) -> Reading<'_, 'e, T> {
        let notes = &mut *self.notes.borrow_mut();
        notes.gaps.extend(part.gaps.iter().cloned());
        notes.is_changed |= part.is_changed;
        let sources = if part.is_changed {
            &mut notes.outdated
        } else {
            &mut notes.sources
        };
        sources.extend(part.sources.iter().cloned());
        Reading {
            part,
            notes: &self.notes,
        }
    }
}

/// A part that a check has asked for. Relying on a list that might be incomplete notes a gap.
pub(in crate::review) struct Reading<'i, 'e, T> {
    part: &'e Part<T>,
    notes: &'i RefCell<Notes>,
}

impl<'e, T> Reading<'_, 'e, T> {
    /// Returns the items that are known, which can prove that something is there.
    pub(in crate::review) fn all(&self) -> &'e [T] {
        let gaps = &mut self.notes.borrow_mut().gaps;
        gaps.extend(self.part.unlisted.clone());
        &self.part.items
    }

    /// Returns the items if there can't be others, which can prove that something isn't there.
    pub(in crate::review) fn complete(&self) -> Option<&'e [T]> {
        let items = self.all();
        self.part.unlisted.is_none().then_some(items)
    }

    /// Looks for the last item that `is_wanted`. The rest of the list matters only if it isn't found.
    pub(in crate::review) fn find(&self, is_wanted: impl Fn(&T) -> bool) -> Option<&'e T> {
        let found = self.part.items.iter().rfind(|item| is_wanted(item));
        if found.is_none() {
            self.all();
        }
        found
    }

    /// Returns a single setting.
    pub(in crate::review) fn one(&self) -> Option<&'e T> {
        self.find(|_| true)
    }
}
