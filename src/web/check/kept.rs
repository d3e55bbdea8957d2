//! The one control that removes everything about a real cluster from this browser, in every tab.

use std::cell::{Cell, OnceCell};

use dojo_runbook::CHECK_RUNBOOK;
use gloo::events::EventListener;
use yew::prelude::*;

use super::model::{self, Model};
use crate::web::{
    addresses::{self, LabAddress, Route},
    browser, rehearse,
    storage::{ClusterCopy, RehearsalRecord, RunbookRecord},
    ui::ConfirmButton,
};

thread_local! {
    static LISTENER: OnceCell<Option<EventListener>> = const { OnceCell::new() };
    /// Whether to remove everything again once this tab has left the copy or the rehearsal.
    static IS_LEAVING: Cell<bool> = const { Cell::new(false) };
}

/// From now on, makes this tab let go of the cluster when another tab removes everything.
pub(crate) fn follow_other_tabs() {
    LISTENER.with(|listener| {
        listener.get_or_init(|| {
            ClusterCopy::on_removal(|| match Route::parse(&browser::hash()) {
                // Closing either page can save it again.
                Route::Lab(LabAddress::ClusterCopy { .. }) | Route::Rehearse => {
                    IS_LEAVING.set(true);
                    browser::replace(addresses::CHECK);
                }
                _ => remove_here(),
            })
        });
    });
}

/// Call this when the Check page opens.
pub(super) fn finish_leaving() {
    if IS_LEAVING.take() {
        remove_here();
    }
}

/// A rehearsal doesn't record whether it ever ran on the copy, so it's always removed.
fn remove_here() {
    RehearsalRecord::erase();
    rehearse::forget_start();
    RunbookRecord::remove(CHECK_RUNBOOK);
    ClusterCopy::remove();
    model::remove_all();
}

pub(super) fn render(model: &Model) -> Html {
    let has_runbook = RunbookRecord::read(CHECK_RUNBOOK) != RunbookRecord::default();
    let kept: Vec<_> = [
        (!model.files.is_empty()).then(|| "your files and their report".to_owned()),
        ClusterCopy::existing().map(|_| "the copy and your work in it".to_owned()),
        RehearsalRecord::read().map(|it| format!("your rehearsal of {}, with your edits", it.name)),
        has_runbook
            .then(|| "your values and check marks in the Check a cluster runbook".to_owned()),
    ]
    .into_iter()
    .flatten()
    .collect();
    let on_confirm = |()| {
        remove_here();
        ClusterCopy::announce_removal();
    };
    html! {
        if !kept.is_empty() && model.progress.is_none() {
            <ConfirmButton
                label="Remove everything"
                question="Remove everything about your cluster from this browser?"
                consequence={format!(
                    "This removes {}. Any other runbook keeps the values that you typed until you clear it.",
                    kept.join("; "),
                )}
                confirm_label="Remove"
                {on_confirm}
            />
        }
    }
}
