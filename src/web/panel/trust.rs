//! The Trust tab, which follows the chain of trust from the learner's CA to the client.

use dojo_view::{LinkState, TrustLink};
use yew::prelude::*;

use crate::web::{
    elements::{list, marked_up},
    state::LabHandle,
    ui::{Badge, Icon, Tone},
};

/// Renders the contents of the Trust tab.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    let world = handle.model().lab().world();
    let links = dojo_view::trust_chain(world, world.cluster.current());
    let cards = links.iter().map(card).collect();
    vec![list("ol", "trust-chain", "Chain of trust", cards)]
}

fn card(link: &TrustLink) -> Html {
    let (class, label, tone, icon) = match link.state {
        LinkState::Missing => ("pending", "Not yet", Tone::Neutral, Some(Icon::Clock)),
        LinkState::Ready => ("ready", "Ready", Tone::Success, None),
        LinkState::AtRisk => ("at-risk", "Short-lived", Tone::Warning, None),
    };
    html! {
        <li class={classes!("trust-link", class)}>
            <div class="row">
                <h3>{ link.title }</h3>
                <Badge {label} {tone} {icon} />
            </div>
            <p>{ marked_up(&link.status) }</p>
            <details>
                <summary>{ "Why it matters" }</summary>
                <p>{ link.purpose }</p>
                <p>{ link.failure }</p>
            </details>
        </li>
    }
}
