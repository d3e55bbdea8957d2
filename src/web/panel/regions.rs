//! The diagram of an account that has several clusters or uses several Regions.

use dojo_lab::Lab;
use dojo_view::{ClusterSummary, HsmCard, HsmStatus, Pulses, RegionCard};
use yew::prelude::*;

use super::{
    diagram::{ClusterDiagram, cluster_link, instance},
    hsm_card::{status_badge, unlisted_badge},
    pane::state_label,
};
use crate::web::{
    elements::{list, literal, safe_text},
    ui::{Badge, Icon},
};

/// Renders whichever diagram suits the lab's account. The first download calls this only through
/// [`deferred`](crate::web::deferred).
pub(crate) fn account_diagram(lab: &Lab, pulses: &Pulses) -> Html {
    let diagram = dojo_view::diagram(lab);
    let regions = dojo_view::regions(lab);
    let Some((home, others)) = regions.split_first() else {
        return Html::default();
    };
    if others.is_empty() && home.clusters.len() <= 1 {
        return html! { <ClusterDiagram {diagram} region={home.clone()} pulses={pulses.clone()} /> };
    }
    let (empty, others): (Vec<_>, Vec<_>) = others.iter().partition(|it| it.clusters.is_empty());
    let is_pair = others.is_empty() && home.clusters.len() == 2;
    let class = classes!("diagram", "regions", is_pair.then_some("side-by-side"));
    html! {
        <div {class} role="group" aria-label="Cluster diagram" tabindex="0">
            { region(home, Some(instance(&diagram.instance))) }
            if !others.is_empty() {
                <div class="other-regions">{ for others.iter().map(|it| region(it, None)) }</div>
            }
            { for empty.into_iter().map(backups_only) }
        </div>
    }
}

/// Renders a Region that has backups but no cluster, which needs only one line.
fn backups_only(region: &RegionCard) -> Html {
    html! {
        <div class="region backups-only" role="group" aria-label={safe_text(&region.name)}>
            { region_title(region) }
        </div>
    }
}

fn region_title(region: &RegionCard) -> Html {
    html! {
        <p class="cluster-title">
            <strong translate="no">{ safe_text(&region.name) }</strong>
            <span>{ region.backups.as_deref().unwrap_or("No backups") }</span>
        </p>
    }
}

fn region(region: &RegionCard, client: Option<Html>) -> Html {
    let class = classes!("region", client.is_some().then_some("has-client"));
    html! {
        <div {class} role="group" aria-label={safe_text(&region.name)}>
            { region_title(region) }
            <div class="region-clusters">
                if region.clusters.is_empty() {
                    <p class="placeholder">{ "No cluster" }</p>
                }
                { for region.clusters.iter().map(cluster) }
            </div>
            { client }
        </div>
    }
}

fn cluster(cluster: &ClusterSummary) -> Html {
    let zones = cluster.card.zones.iter();
    let hsms: Vec<_> = zones
        .flat_map(|zone| {
            zone.hsms
                .iter()
                .map(|hsm| hsm_row(hsm, &zone.name, cluster))
        })
        .collect();
    html! {
        <div class="region-cluster">
            <div class="cluster-frame">
                <p class="cluster-title">
                    <strong translate="no">{ safe_text(&cluster.card.id) }</strong>
                    { state_label(cluster.state) }
                </p>
                <p class="cluster-title">
                    { cluster.contents.clone() }
                    { cluster.mutual_tls.map(|label| html! { <Badge {label} icon={Icon::Key} /> }) }
                </p>
                if hsms.is_empty() {
                    <p class="placeholder">{ "No HSMs" }</p>
                } else {
                    { list("ul", "hsm-rows", "HSMs", hsms) }
                }
            </div>
            { cluster_link(cluster.link, Some(cluster), &Pulses::default()) }
        </div>
    }
}

fn hsm_row(hsm: &HsmCard, zone: &str, cluster: &ClusterSummary) -> Html {
    // The Region is already named, so `us-west-2a` becomes `2a`.
    let short_zone = zone.rsplit('-').next().unwrap_or(zone);
    let title = safe_text(&format!("{} in {zone}", hsm.id));
    html! {
        <li class={classes!(hsm.is_connected.then_some("connected"))} {title}>
            { literal("span", "frame-title", short_zone) }
            { literal("strong", "", &hsm.address) }
            if hsm.status == HsmStatus::Ready {
                { unlisted_badge(hsm, Some(cluster)) }
            } else {
                { status_badge(hsm.status) }
            }
        </li>
    }
}
