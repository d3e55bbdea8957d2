//! The one control that removes everything about a real cluster from this browser.

use dojo_runbook::CHECK_RUNBOOK;
use yew::prelude::*;

use super::{
    model::{self, Model},
    next_steps::COPY_NAME_PREFIX,
};
use crate::web::{
    rehearse,
    storage::{ClusterCopy, RehearsalRecord, RunbookRecord},
    ui::ConfirmButton,
};

fn has_rehearsal() -> bool {
    let start = RehearsalRecord::read().and_then(|record| record.state);
    start.is_some_and(|name| name.starts_with(COPY_NAME_PREFIX))
}

fn remove_everything() {
    if has_rehearsal() {
        RehearsalRecord::erase();
    }
    rehearse::forget_start();
    RunbookRecord::remove(CHECK_RUNBOOK);
    ClusterCopy::remove();
    model::remove_all();
}

pub(super) fn render(model: &Model) -> Html {
    let has_runbook = RunbookRecord::read(CHECK_RUNBOOK) != RunbookRecord::default();
    let kept: Vec<_> = [
        (!model.files.is_empty(), "your files and their report"),
        (
            ClusterCopy::existing().is_some(),
            "the copy and your work in it",
        ),
        (
            has_rehearsal(),
            "the rehearsal on the copy, including your edits",
        ),
        (
            has_runbook,
            "the values and check marks in the Check a cluster runbook",
        ),
    ]
    .into_iter()
    .filter_map(|(is_kept, what)| is_kept.then_some(what))
    .collect();
    html! {
        if !kept.is_empty() && model.progress.is_none() {
            <p class="no-print">
                <ConfirmButton
                    label="Remove everything"
                    question="Remove everything about your cluster from this browser?"
                    consequence={format!("This removes {}.", kept.join("; "))}
                    confirm_label="Remove"
                    on_confirm={|()| remove_everything()}
                />
            </p>
        }
    }
}
