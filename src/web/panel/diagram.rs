//! The Diagram tab: the machines, the network, and the HSMs, with each command's effect animated.
//!
//! The diagram is ordinary HTML, so its text wraps, scales with the text size setting, and can be
//! read by a screen reader. `static/styles/diagram.css` lays it out.

use dojo_view::{
    ClusterCard, ClusterSummary, Diagram, Link, MachineCard, Pulses, RegionCard, Zone,
};
use yew::prelude::*;

use super::hsm_card::hsm_card;
use crate::web::{
    deferred,
    elements::safe_text,
    state::LabHandle,
    ui::{Badge, Icon, Tone},
};

/// Renders the contents of the Diagram tab.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    let lab = handle.model().lab();
    let pulses = handle.model().pulses();
    vec![match deferred::learner_pages() {
        Some(pages) => (pages.account_diagram)(lab, pulses),
        None => {
            html! { <ClusterDiagram diagram={dojo_view::diagram(lab)} pulses={pulses.clone()} /> }
        }
    }]
}

#[derive(PartialEq, Properties)]
pub(crate) struct ClusterDiagramProps {
    pub diagram: Diagram,
    /// The backups and the cluster's other details, once the code that computes them has loaded.
    #[prop_or_default]
    pub region: Option<RegionCard>,
    pub pulses: Pulses,
}

/// The diagram of a single cluster.
#[function_component]
pub(crate) fn ClusterDiagram(
    ClusterDiagramProps {
        diagram,
        region,
        pulses,
    }: &ClusterDiagramProps,
) -> Html {
    // Events from before the tab was opened aren't animated.
    let stale_batch = *use_memo((), |()| pulses.number);
    let no_pulses = Pulses::default();
    let pulses = if pulses.number == stale_batch {
        &no_pulses
    } else {
        pulses
    };

    let is_connected = !diagram.instance.programs.is_empty();
    let summary = region.as_ref().and_then(|region| region.clusters.first());
    let backups = region.as_ref().and_then(|region| region.backups.clone());
    // Once a cluster has grown or been paused, its HSMs need the room more than its setup does.
    let shows_setup =
        diagram.hsms().count() == 1 || diagram.milestones.iter().any(|(_, is_reached)| !is_reached);
    // The panel can scroll, so make the diagram focusable for keyboard users.
    html! {
        <div class="diagram" role="group" aria-label="Cluster diagram" tabindex="0">
            { machine("laptop", Icon::Laptop, "Local computer", &diagram.laptop) }
            <div class={classes!("link", "remote", is_connected.then_some("connected"))} />
            <div class="vpc">
                <p class="frame-title" translate="no">{ &diagram.network }</p>
                { instance(&diagram.instance) }
                { cluster_link(diagram.link, summary, pulses) }
                if let Some(cluster) = &diagram.cluster {
                    { cluster_frame(cluster, summary, pulses) }
                } else {
                    <div class="cluster-frame placeholder">{ "No cluster yet" }</div>
                }
                if let Some(backups) = backups {
                    <p class="backups">{ backups }</p>
                }
            </div>
            if shows_setup {
                { milestones(&diagram.milestones) }
            }
        </div>
    }
}

pub(super) fn instance(card: &MachineCard) -> Html {
    machine("instance", Icon::Server, "Client instance", card)
}

fn machine(class: &'static str, icon: Icon, title: &'static str, card: &MachineCard) -> Html {
    let is_in_use = !card.programs.is_empty();
    html! {
        <div class={classes!("machine", class, is_in_use.then_some("in-use"))}>
            <p class="node-title">{ icon.render() }{ title }</p>
            <p class="address" translate="no">{ safe_text(&card.address) }</p>
            if is_in_use {
                <p class="programs" translate="no">{ safe_text(&card.programs.join(", ")) }</p>
            }
        </div>
    }
}

pub(super) fn cluster_link(link: Link, cluster: Option<&ClusterSummary>, pulses: &Pulses) -> Html {
    let is_stranded = cluster.is_some_and(|cluster| cluster.client_gaps.is_stranded);
    let is_in_use = cluster.is_some_and(|cluster| cluster.is_in_use);
    let (class, icon, label) = match link {
        Link::Idle if is_stranded => ("blocked", Tone::Danger.icon(), "No listed HSM is up"),
        Link::Idle => ("idle", None, "Idle"),
        Link::Connected => ("connected", Tone::Success.icon(), "Connected"),
        Link::Blocked if is_in_use => ("blocked", Tone::Danger.icon(), "Blocked by security group"),
        Link::Blocked => ("closed", None, "No access"),
    };
    let has_failure = pulses.list.iter().any(|pulse| !pulse.succeeded);
    // Each batch of events gets a new key, which recreates the element so that it animates once.
    let pulse = (!pulses.list.is_empty()).then(|| {
        let class = classes!("pulse", has_failure.then_some("failed"));
        html! { <span key={pulses.number} {class} /> }
    });
    html! {
        <div class={classes!("link", "ports", class)}>
            <span class="port-range">{ "TCP 2223–2225" }</span>
            <span class="wire">{ for pulse }</span>
            <span class="link-state">{ icon.map(Icon::render) }{ label }</span>
        </div>
    }
}

fn cluster_frame(cluster: &ClusterCard, summary: Option<&ClusterSummary>, pulses: &Pulses) -> Html {
    let zones = cluster
        .zones
        .iter()
        .map(|zone| zone_frame(zone, cluster.is_detailed, summary, pulses));
    let class = classes!(
        "cluster-frame",
        pulses.activated.then_some("activated"),
        (!cluster.is_detailed).then_some("compact")
    );
    // A large cluster's HSMs are too many to count at a glance.
    let count = cluster.zones.iter().map(|zone| zone.hsms.len()).sum();
    let count = (!cluster.is_detailed).then(|| dojo_base::text::pluralize(count, "HSM"));
    let caption: Vec<_> = [
        cluster.region.clone(),
        count,
        summary
            .filter(|_| !cluster.is_detailed)
            .and_then(|it| it.contents.clone()),
        cluster.hsm_type.clone(),
    ]
    .into_iter()
    .flatten()
    .collect();
    html! {
        <div {class}>
            <p class="cluster-title">
                <strong translate="no">{ safe_text(&cluster.id) }</strong>
                if let Some(label) = summary.and_then(|summary| summary.mutual_tls) {
                    <Badge {label} icon={Icon::Key} />
                }
                <span>{ safe_text(&caption.join(", ")) }</span>
            </p>
            <div class="zones">{ for zones }</div>
        </div>
    }
}

fn zone_frame(
    zone: &Zone,
    is_detailed: bool,
    summary: Option<&ClusterSummary>,
    pulses: &Pulses,
) -> Html {
    let cards = zone
        .hsms
        .iter()
        .map(|hsm| hsm_card(hsm, is_detailed, summary, pulses));
    html! {
        <div key={&*zone.name} class={classes!("zone", zone.hsms.is_empty().then_some("empty"))}>
            <p class="frame-title">
                <span translate="no">{ safe_text(&zone.name) }</span>
                if let Some(subnet) = &zone.subnet {
                    <span translate="no">
                        <span class="visually-hidden" translate="yes">{ ", subnet " }</span>
                        { safe_text(subnet) }
                    </span>
                }
            </p>
            if zone.hsms.is_empty() {
                <p class="placeholder">{ "No HSM" }</p>
            } else {
                <ul class="hsm-cards" role="list">{ for cards }</ul>
            }
        </div>
    }
}

fn milestones(milestones: &[(&'static str, bool)]) -> Html {
    let next = milestones.iter().position(|(_, is_reached)| !is_reached);
    let items = milestones
        .iter()
        .enumerate()
        .map(|(index, &(label, is_reached))| {
            let (class, state) = if is_reached {
                ("done", ": done")
            } else if next == Some(index) {
                ("next", ": next")
            } else {
                ("todo", ": not yet")
            };
            html! { <li {class}>{ label }<span class="visually-hidden">{ state }</span></li> }
        });
    html! {
        if !milestones.is_empty() {
            <ol class="milestones" role="list" aria-label="Cluster setup">{ for items }</ol>
        }
    }
}
