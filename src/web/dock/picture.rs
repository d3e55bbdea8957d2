//! The drawing of the cluster, with the last events on their way through it.
//!
//! Geometry is in attributes, because the policy of the page allows no styles in elements. The style sheet has looks
//! and motion. The last events are keyed by their number, so each of them moves once.
//!
//! Geometry is in attributes, because the page's policy allows no inline styles. Motion is in the style sheet.

use yew::prelude::*;

use crate::{
    view,
    view::{Area, Card, Gate},
    web::{
        elements::{group, safe_text, text_node},
        state::LabHandle,
    },
};

/// A gate in a square of 32 units, as in the icon of the app.
const GATE: &str = "M2 4q14 3 28 0v5q-14 1.5-28 0zM8 9h4v19H8zm12 0h4v19h-4zM4 12h24v3H4z";

/// Its keyhole.
const KEYHOLE: &str = "M13 20a3 3 0 1 1 5 2.2V28h-4v-5.8A3 3 0 0 1 13 20z";

/// The cross over a locked gate.
const CROSS: &str = "M10 17l12 12m0-12l-12 12";

/// Distance of the frame of the whole drawing from the cards.
const FRAME: usize = 4;

/// Distance of the edge of the drawing from the cards. Half the width of a line is outside of its frame.
const EDGE: usize = 6;

/// Returns the drawing.
pub fn picture(handle: &LabHandle, wide: bool) -> Html {
    let picture = view::picture(handle.model().lab(), wide);
    let mut parts = Vec::new();
    for card in &picture.cards {
        parts.push(path(
            if card.linked { "link linked" } else { "link" },
            &card.link,
        ));
    }
    for card in &picture.cards {
        draw(card, &mut parts);
    }
    // The frame of the whole is outside of the cards, so that it lies over none of them.
    let whole = Area {
        x: 0,
        y: 0,
        width: picture.width + 2 * FRAME,
        height: picture.height + 2 * FRAME,
    };
    parts.push(pulses(handle, &picture.cards, whole));
    let sheet = format!(
        "-{EDGE} -{EDGE} {} {}",
        picture.width + 2 * EDGE,
        picture.height + 2 * EDGE
    );
    let class = if wide {
        "picture wide-picture"
    } else {
        "picture"
    };
    html! { <svg role="img" aria-label={safe_text(&picture.summary)} viewBox={sheet} {class}>{ for parts }</svg> }
}

/// Returns a line whose length counts as 100.
fn path(class: &'static str, line: &str) -> Html {
    html! { <path {class} d={line.to_owned()} pathLength="100" /> }
}

fn draw(card: &Card, parts: &mut Vec<Html>) {
    parts.push(area("card", card.area));
    if let Some(gate) = card.gate {
        parts.push(draw_gate(gate));
    }
    for label in &card.labels {
        let (x, y) = (label.x.to_string(), label.y.to_string());
        parts.push(html! { <text class={label.class} {x} {y}>{ text_node(&label.text) }</text> });
    }
}

fn area(class: &'static str, area: Area) -> Html {
    let [x, y, width, height] =
        [area.x, area.y, area.width, area.height].map(|number| number.to_string());
    html! { <rect {class} {x} {y} {width} {height} /> }
}

fn draw_gate(gate: Gate) -> Html {
    let transform = format!(
        "translate({} {}) scale({}.{:02})",
        gate.x,
        gate.y,
        gate.percent / 100,
        gate.percent % 100
    );
    let gates = path(if gate.built { "gate" } else { "gate unbuilt" }, GATE);
    let keyhole = path(if gate.open { "keyhole open" } else { "keyhole" }, KEYHOLE);
    let lock = path(
        if gate.locked { "lock" } else { "" },
        if gate.locked { CROSS } else { "" },
    );
    html! { <g {transform}>{ gates }{ keyhole }{ lock }</g> }
}

/// Returns the last events: each travels along its line and flashes on its HSM, with its words as a tooltip. The
/// `whole` drawing flashes when the cluster has become ACTIVE.
fn pulses(handle: &LabHandle, cards: &[Card], whole: Area) -> Html {
    let pulses = handle.model().pulses();
    let mut all = Vec::new();
    for pulse in &pulses.list {
        // The first two cards are the machines.
        let Some(card) = cards.get(pulse.hsm + 2) else {
            continue;
        };
        let class = if pulse.succeeded { "good" } else { "bad" };
        let title = html! { <title>{ pulse.words }</title> };
        let parts = vec![title, path("pulse", &card.link), area("flash", card.area)];
        all.push(group("g", class, parts));
    }
    if pulses.activated {
        let moved = format!("translate(-{FRAME} -{FRAME})");
        all.push(html! { <g transform={moved}>{ area("flash activated", whole) }</g> });
    }
    html! { <g key={pulses.number}>{ for all }</g> }
}
