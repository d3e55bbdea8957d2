//! One HSM in the cluster diagram.

use dojo_view::{ClusterSummary, HsmCard, HsmIcon, HsmStatus, Login, Pulses, UserLine};
use yew::prelude::*;

use crate::web::{
    elements::safe_text,
    ui::{Badge, Icon, Tone},
};

/// SVG path data for the HSM icon, which is the gate from the app's logo. It fits in a 32-unit
/// square.
const GATE_PATH: &str = "M2 4q14 3 28 0v5q-14 1.5-28 0zM8 9h4v19H8zm12 0h4v19h-4zM4 12h24v3H4z";

const KEYHOLE_PATH: &str = "M13 20a3 3 0 1 1 5 2.2V28h-4v-5.8A3 3 0 0 1 13 20z";

/// The X that covers the keyhole when a user is locked out.
const CROSS_PATH: &str = "M11 18l10 10m0-10l-10 10";

/// Renders an HSM's card. If the HSM has an event in `pulses`, the card flashes once.
pub(crate) fn hsm_card(
    hsm: &HsmCard,
    is_detailed: bool,
    cluster: Option<&ClusterSummary>,
    pulses: &Pulses,
) -> Html {
    let flash = pulses
        .list
        .iter()
        .find(|pulse| Some(pulse.hsm) == hsm.index)
        .map(|pulse| {
            let class = classes!("flash", (!pulse.succeeded).then_some("failed"));
            html! { <span key={pulses.number} {class} /> }
        });
    let unlisted = unlisted_badge(hsm, cluster);
    let class = classes!(
        "hsm-card",
        unlisted.is_some().then_some("unlisted"),
        hsm.is_connected.then_some("connected"),
        hsm.status.label().to_ascii_lowercase()
    );
    let title = format!("{} ({}): {}", hsm.id, hsm.address, hsm.status.label());
    html! {
        <li key={&*hsm.id} {class} title={safe_text(&title)}>
            { gate(hsm.icon) }
            if is_detailed {
                { details(hsm, unlisted) }
            } else {
                { tile_label(hsm) }
                <span class="visually-hidden">{ unlisted }</span>
            }
            <>{ for flash }</>
        </li>
    }
}

fn gate(icon: HsmIcon) -> Html {
    let class = classes!(
        "gate",
        icon.activated.then_some("activated"),
        icon.open.then_some("open")
    );
    html! {
        <svg {class} viewBox="0 0 32 32" aria-hidden="true">
            <path class="frame" d={GATE_PATH} />
            <path class="keyhole" d={KEYHOLE_PATH} />
            if icon.locked {
                <path class="lock" d={CROSS_PATH} />
            }
        </svg>
    }
}

fn details(hsm: &HsmCard, unlisted: Option<Html>) -> Html {
    let user_count = match (hsm.unlisted_users, hsm.users.is_empty()) {
        (0, _) => None,
        (count, true) => Some(dojo_base::text::pluralize(count, "user")),
        (count, false) => Some(dojo_base::text::pluralize(count, "other user")),
    };
    // An HSM in an uninitialized cluster has no users or events, so its status is all there is.
    let shows_status = hsm.status != HsmStatus::Ready || hsm.index.is_none();
    html! {
        <>
            <p class="node-title" translate="no">
                <span class="address">{ safe_text(&hsm.address) }</span>
                <span class="hsm-id">{ safe_text(&hsm.id) }</span>
            </p>
            <div class="hsm-facts">
                if shows_status {
                    { status_badge(hsm.status) }
                }
                { unlisted }
                { for hsm.users.iter().map(user_line) }
                { for user_count.iter().chain(&hsm.facts).map(|fact| html! { <p>{ fact }</p> }) }
                if !hsm.last_event.is_empty() {
                    <p class="last-event">{ "Last event: " }{ hsm.last_event }</p>
                }
            </div>
        </>
    }
}

pub(super) fn status_badge(status: HsmStatus) -> Html {
    let (tone, icon) = status_style(status);
    html! { <Badge label={status.label()} {tone} {icon} /> }
}

/// Marks an HSM that's missing from a client's configuration file.
pub(super) fn unlisted_badge(hsm: &HsmCard, cluster: Option<&ClusterSummary>) -> Option<Html> {
    let mut unlisted = cluster?.client_gaps.unlisted.iter();
    let (_, label) = unlisted.find(|(address, _)| *address == hsm.address)?;
    Some(html! { <span class="config-gap">{ label }</span> })
}

fn user_line(user: &UserLine) -> Html {
    let class = match user.state {
        Login::LoggedOut => "user",
        Login::LoggedIn => "user logged-in",
        Login::Locked => "user locked",
    };
    html! { <p {class} translate="no">{ safe_text(&user.text) }</p> }
}

/// Renders the label of a compact card. The HSMs in an Availability Zone share a subnet, so only
/// the last part of the IP address is visible.
fn tile_label(hsm: &HsmCard) -> Html {
    let (subnet, host) = hsm.address.split_at(hsm.address.rfind('.').unwrap_or(0));
    let (_, icon) = status_style(hsm.status);
    html! {
        <>
            <p class="address" translate="no">
                <span class="subnet">{ safe_text(subnet) }</span>{ safe_text(host) }
            </p>
            if hsm.status != HsmStatus::Ready {
                { icon.render() }
                <span class="visually-hidden">{ hsm.status.label() }</span>
            }
        </>
    }
}

const fn status_style(status: HsmStatus) -> (Tone, Icon) {
    match status {
        HsmStatus::Ready => (Tone::Success, Icon::CheckCircle),
        HsmStatus::Creating | HsmStatus::Deleting => (Tone::Info, Icon::Clock),
        HsmStatus::Slow => (Tone::Warning, Icon::Warning),
        HsmStatus::Degraded | HsmStatus::Unreachable => (Tone::Danger, Icon::CrossCircle),
    }
}
