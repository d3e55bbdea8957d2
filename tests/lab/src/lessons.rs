//! Chooses the built-in lessons that a test covers.
//!
//! A test that runs a lab for each lesson should use [`selected`] or [`sampled`], so that a new
//! lesson doesn't slow down a quick run. Setting `HSM_DOJO_LESSON` to a lesson's ID narrows every
//! list to that lesson, and setting it to `all` keeps a quick run from leaving lessons out.

use std::env;

use dojo_lab::course::{self, Entry, Exercise};

use crate::effort;

/// The lessons that a quick run tests besides the activation lessons. Between them, they use the
/// AWS CLI, CMU, keys, and a troubleshooting scenario.
const QUICK_LESSONS: [&str; 4] = ["create-cluster", "users", "first-key", "repair-zone"];

/// Outside a full run, [`sampled`] keeps one lesson in this many.
const SAMPLE_STRIDE: usize = 5;

const EVERY_LESSON: &str = "all";

fn requested() -> Option<String> {
    env::var("HSM_DOJO_LESSON").ok()
}

/// Returns `true` for any version of the two activation lessons.
pub fn is_activation(id: &str) -> bool {
    let name = Exercise::find(id).unwrap().entry.name();
    ["activate", "activate-cloudhsm-cli"].contains(&name)
}

/// Returns every guided lesson, even in a quick run. It's for playing solutions and reading text.
pub fn all() -> Vec<&'static Entry> {
    let catalog = course::catalog().iter();
    match requested().filter(|id| id != EVERY_LESSON) {
        Some(id) => {
            let entries: Vec<_> = catalog.filter(|entry| entry.id == id).collect();
            assert!(
                !entries.is_empty(),
                "the manifest has no lesson with the ID {id}"
            );
            entries
        }
        None => catalog.collect(),
    }
}

/// Returns every guided lesson, or only the activation lessons and four others in a quick run.
pub fn selected() -> Vec<&'static Entry> {
    let mut entries = all();
    if effort::select(requested().is_none(), false, false) {
        entries.retain(|entry| is_activation(entry.id) || QUICK_LESSONS.contains(&entry.id));
    }
    entries
}

/// Returns `true` if [`selected`] leaves nothing out, so that a test can check totals.
pub fn are_all_selected() -> bool {
    selected().len() == course::catalog().len()
}

/// Returns the lessons for the slowest tests: the activation lessons and a sample of the other
/// selected lessons. A full run gets every lesson.
pub fn sampled() -> Vec<&'static Entry> {
    let (mut entries, others): (Vec<_>, Vec<_>) = selected()
        .into_iter()
        .partition(|entry| is_activation(entry.id));
    let stride = effort::stride(SAMPLE_STRIDE, SAMPLE_STRIDE);
    entries.extend(others.into_iter().step_by(stride));
    entries
}

/// Returns the unaided versions of the [`selected`] lessons.
pub fn selected_unaided() -> Vec<&'static Entry> {
    let entries = selected().into_iter();
    entries.filter_map(|entry| entry.unaided).collect()
}
