//! The SVG diagram of the machines and HSMs, which animates each HSM's latest event.
//!
//! The Content Security Policy forbids inline styles, so geometry goes in SVG attributes. The style
//! sheet handles colors and animation.

use yew::prelude::*;

use crate::{
    view::{self, Area, Card, HsmIcon},
    web::{
        elements::{group, safe_text, text_node},
        state::LabHandle,
    },
};

/// SVG path data for the HSM icon, which is the gate from the app's logo. It fits in a 32-unit
/// square.
const GATE_PATH: &str = "M2 4q14 3 28 0v5q-14 1.5-28 0zM8 9h4v19H8zm12 0h4v19h-4zM4 12h24v3H4z";

const KEYHOLE_PATH: &str = "M13 20a3 3 0 1 1 5 2.2V28h-4v-5.8A3 3 0 0 1 13 20z";

/// The X that covers the keyhole when a user is locked out.
const CROSS_PATH: &str = "M10 17l12 12m0-12l-12 12";

/// The gap, in SVG units, between the cards and the frame that flashes around the whole diagram.
const FRAME_GAP: usize = 4;

/// The gap, in SVG units, between the cards and the edge of the image. It's larger than
/// [`FRAME_GAP`] because half of the frame's stroke falls outside the frame.
const MARGIN: usize = 6;

/// The number of machine cards (the local computer and the client instance). They come first in the
/// diagram's list of cards, so this is also the index of the first HSM's card.
const MACHINE_CARDS: usize = 2;

/// Renders the diagram, laid out for either a wide or a narrow panel.
pub fn cluster_diagram(handle: &LabHandle, is_wide: bool) -> Html {
    let diagram = view::diagram(handle.model().lab(), is_wide);

    let mut shapes = Vec::new();
    for card in &diagram.cards {
        let class = if card.connected {
            "link linked"
        } else {
            "link"
        };
        shapes.push(path(class, &card.link));
    }
    for card in &diagram.cards {
        push_card(&mut shapes, card);
    }
    let frame = Area {
        x: 0,
        y: 0,
        width: diagram.width + 2 * FRAME_GAP,
        height: diagram.height + 2 * FRAME_GAP,
    };
    shapes.push(event_pulses(handle, &diagram.cards, frame));

    let view_box = format!(
        "-{MARGIN} -{MARGIN} {} {}",
        diagram.width + 2 * MARGIN,
        diagram.height + 2 * MARGIN
    );
    let class = if is_wide {
        "diagram wide-diagram"
    } else {
        "diagram"
    };
    html! {
        <svg role="img" aria-label={safe_text(&diagram.summary)} viewBox={view_box} {class}>
            { for shapes }
        </svg>
    }
}

/// Renders a path with its length normalized to 100, so that one animation works for every path.
fn path(class: &'static str, data: &str) -> Html {
    html! { <path {class} d={data.to_owned()} pathLength="100" /> }
}

fn rect(class: &'static str, area: Area) -> Html {
    html! {
        <rect
            {class}
            x={area.x.to_string()}
            y={area.y.to_string()}
            width={area.width.to_string()}
            height={area.height.to_string()}
        />
    }
}

fn push_card(shapes: &mut Vec<Html>, card: &Card) {
    shapes.push(rect("card", card.area));
    if let Some(gate) = card.icon {
        shapes.push(gate_icon(gate));
    }
    for label in &card.labels {
        let x = label.x.to_string();
        let y = label.y.to_string();
        shapes.push(html! { <text class={label.class} {x} {y}>{ text_node(&label.text) }</text> });
    }
}

fn gate_icon(gate: HsmIcon) -> Html {
    let transform = format!(
        "translate({} {}) scale({}.{:02})",
        gate.x,
        gate.y,
        gate.scale_percent / 100,
        gate.scale_percent % 100
    );
    let outline = path(
        if gate.activated {
            "gate"
        } else {
            "gate not-activated"
        },
        GATE_PATH,
    );
    let keyhole_class = if gate.open { "keyhole open" } else { "keyhole" };
    let keyhole = path(keyhole_class, KEYHOLE_PATH);
    let cross = if gate.locked {
        path("lock", CROSS_PATH)
    } else {
        path("", "")
    };
    html! { <g {transform}>{ outline }{ keyhole }{ cross }</g> }
}

/// Renders each HSM's latest event as a pulse that travels along the line to the HSM's card and
/// then flashes on the card.
///
/// If the events activated the cluster, the `frame` around the whole diagram also flashes. Each
/// batch of events gets a new Yew key, which recreates the elements so that the animation plays
/// exactly once.
fn event_pulses(handle: &LabHandle, cards: &[Card], frame: Area) -> Html {
    let pulses = handle.model().pulses();
    let mut groups = Vec::new();
    for pulse in &pulses.list {
        let Some(card) = cards.get(MACHINE_CARDS + pulse.hsm) else {
            continue;
        };
        let class = if pulse.succeeded {
            "pulse-succeeded"
        } else {
            "pulse-failed"
        };
        let tooltip = html! { <title>{ pulse.label }</title> };
        let shapes = vec![tooltip, path("pulse", &card.link), rect("flash", card.area)];
        groups.push(group("g", class, shapes));
    }
    if pulses.activated {
        let transform = format!("translate(-{FRAME_GAP} -{FRAME_GAP})");
        groups.push(html! { <g {transform}>{ rect("flash activated", frame) }</g> });
    }
    html! { <g key={pulses.number}>{ for groups }</g> }
}
