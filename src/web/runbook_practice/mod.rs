//! The pane that shows a runbook beside its practice lab. It loads on demand with `Chunk::Teaching`.
//!
//! Its check marks are the lab's own progress, and its values come from the lab, so it never reads
//! or writes what the reader has saved on the real runbook.

mod decision;
mod ending;
mod step;
mod terminals;

use yew::prelude::*;

use self::ending::Ending;
pub(super) use self::terminals::open_buttons;
use dojo_lab::Lab;
use dojo_lesson::Step;
use dojo_runbook::{
    Runbook,
    practice::{self, Surprise},
};

use super::{
    addresses::{self, LabAddress},
    elements::{bool_attribute, marked_up},
    lesson::{MoreBelow, StepBody, header, history_controls, step_list_with},
    state::LabHandle,
    ui::{Callout, Tone},
};

const OVERVIEW: &str = "This lab meets the runbook's prerequisites. Run each step, compare the \
    output with its pass condition, and check it off. Nothing is graded, and your own values and \
    check marks on the runbook don't change.";

const SURPRISE_OVERVIEW: &str = "Something may be wrong in this lab, or nothing may be. Run one step \
    at a time, and read its output. If it fails, mark it, and then fix the problem or stop. Nothing \
    is graded, and this page's link gives anyone the same surprise.";

fn runbook(handle: &LabHandle) -> Option<Runbook> {
    match handle.address() {
        LabAddress::Lesson { exercise, .. } => practice::runbook(exercise),
        _ => None,
    }
}

/// Says which steps are the learner's, if a surprise doesn't have all of them.
fn handover(runbook: &Runbook, lab: &Lab) -> Option<String> {
    let last = runbook.steps().last()?.number;
    match Surprise::of(lab)?.steps_done(runbook).last() {
        Some(done) => Some(format!(
            "A colleague has finished the work through step {}. Connect, and then do steps {} \
             through {last}.",
            done.number,
            done.number + 1
        )),
        None => (last < Runbook::find(&runbook.id)?.steps().count())
            .then(|| format!("Your job is the runbook's first {last} steps.")),
    }
}

pub(super) fn pane(handle: &LabHandle) -> Html {
    let Some(runbook) = runbook(handle) else {
        return Html::default();
    };
    let lab = handle.model().lab();
    let link = ("Runbook", addresses::runbook_hash(&runbook.id));
    let (kind, overview) = match lab.surprise() {
        Some(number) => (format!("Surprise {number}"), SURPRISE_OVERVIEW),
        None => ("Practice".to_owned(), OVERVIEW),
    };
    let is_unread = bool_attribute(lab.tally().has_no_activity());
    let body = StepBody {
        render: listed_step,
        is_always_available: true,
    };
    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson runbook-practice" aria-label="Runbook">
            { header(handle, &format!("{kind}: {}", runbook.title), Some(link)) }
            <div id="lesson-body" class="lesson-body">
                <section id="overview" class="overview" aria-label="Overview" data-unread={is_unread}>
                    <div class="prose">
                        <p>{ overview }</p>
                        if let Some(text) = handover(&runbook, lab) {
                            <p>{ text }</p>
                        }
                        if let Some(warning) = &runbook.warning {
                            <Callout tone={Tone::Warning}><p>{ marked_up(warning) }</p></Callout>
                        }
                    </div>
                </section>
                <div class="lesson-now">
                    <span id="current-step" />
                    <span id="step-start" />
                    if let Some(current) = lab.current_step() {
                        { step::current(handle, &runbook, &current.id) }
                    } else {
                        <Ending handle={handle.clone()} runbook={runbook.clone()} />
                    }
                    <span id="step-end" />
                    if lab.current_step().is_some() {
                        { step::resume_details(handle, &runbook) }
                    }
                    <div class="lesson-outline">{ step_list_with(handle, body) }</div>
                </div>
            </div>
            <div class="lesson-bar">
                <MoreBelow has_feedback=false />
                { history_controls(handle, None) }
            </div>
        </section>
    }
}

fn listed_step(handle: &LabHandle, listed: &Step) -> Html {
    let render = |runbook: Runbook| {
        let found = runbook.steps().find(|it| it.id == listed.id)?;
        Some(step::instructions(handle, &runbook, found))
    };
    runbook(handle).and_then(render).unwrap_or_default()
}
