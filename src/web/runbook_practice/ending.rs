//! The end of a practice run: what changed, and the readiness review.

use dojo_cluster::cloud::ClusterState;
use yew::prelude::*;

use crate::{
    host::World,
    lab::Input,
    rehearsal::changes_between,
    review::Review,
    view,
    web::{
        addresses,
        effects::then_focus,
        elements::{button, link_button, marked_up},
        lesson::STEP_FOCUS_TARGETS,
        panel::review_report,
        state::LabHandle,
        ui::{Icon, Variant},
    },
};

#[derive(PartialEq, Properties)]
pub(super) struct EndingProps {
    pub handle: LabHandle,
}

#[function_component]
pub(super) fn Ending(EndingProps { handle }: &EndingProps) -> Html {
    let lab = handle.model().lab();
    let start = use_memo((), |()| lab.starting_world());
    let runbook = handle.address().practiced_runbook().unwrap_or_default();
    let on_retry = then_focus(handle.on_click_input(Input::Reset), STEP_FOCUS_TARGETS);
    html! {
        <section class="lesson-summary">
            <h2 id="lesson-result-title" class="spoken" tabindex="-1">
                { Icon::CheckCircle.render() }{ view::completion_heading(lab) }
            </h2>
            <p class="spoken">
                { "On a real cluster, use the runbook with your own values and passwords." }
            </p>
            <p class="row">
                { link_button(Variant::Primary, &addresses::runbook_hash(runbook), "Open the runbook") }
                { button("Practice again", on_retry) }
            </p>
            { changes(&start, lab.world()) }
            if lab.world().cluster.all().any(|it| it.state() == ClusterState::Active) {
                { review_report(&Review::of(lab.world())) }
            } else {
                <p>{ "There's no active cluster to review." }</p>
            }
        </section>
    }
}

fn changes(before: &World, after: &World) -> Html {
    let changes = changes_between(before, after);
    let item = |(sign, text): &(&str, String)| {
        let verb = match *sign {
            "+" => "Added",
            "-" => "Removed",
            _ => "Changed",
        };
        html! { <li>{ marked_up(&format!("{verb} {text}")) }</li> }
    };
    html! {
        <div class="prose practice-changes">
            <h3>{ "What changed" }</h3>
            if changes.is_empty() {
                <p>{ "The clusters, users, and keys are as they were at the start." }</p>
            } else {
                <ul>{ for changes.iter().map(item) }</ul>
            }
        </div>
    }
}
