//! The account around the cluster: frames in frames, as the real things are in each other, and the wait for a change.

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::{
    lab::Input,
    view::{self, AccountView, Zone},
    web::{
        effects::{then_focus, waiting_speed},
        elements::{group, text_element, text_node},
        state::{Action, LabHandle},
    },
};

/// Milliseconds for which a change is shown as under way at least, also where the learner does not want to wait.
const SHOWN_MILLIS: u64 = 3_000;

#[derive(PartialEq, Properties)]
struct Props {
    view: AccountView,
    /// Milliseconds of real time until the change that is under way is done.
    millis: Option<u64>,
    skip: Callback<()>,
}

/// Returns the account of a lab; nothing where it has none.
pub fn account(handle: &LabHandle) -> Html {
    let world = handle.model().lab().world();
    let Some(view) = view::account(world) else {
        return Html::default();
    };
    // A lab about keys begins after the road, and needs the room for its HSMs.
    if handle.model().lab().start().preset.is_furnished() && view.pending.is_none() {
        return Html::default();
    }
    let due = view.pending.as_ref().map(|(_, due)| *due);
    let millis = due.map(|due| {
        due.micros().saturating_sub(world.clock.micros()) / waiting_speed(handle) / 1_000
    });
    let handle = handle.clone();
    let skip = Callback::from(move |()| {
        due.into_iter()
            .for_each(|due| handle.act(Action::Input(Input::WaitUntil(due))))
    });
    html! { <Account {view} {millis} {skip} /> }
}

#[function_component]
fn Account(Props { view, millis, skip }: &Props) -> Html {
    let by_itself = skip.clone();
    use_effect_with((*millis, view.pending.clone()), move |(millis, _)| {
        let delay =
            millis.map(|millis| u32::try_from(millis.max(SHOWN_MILLIS)).unwrap_or(u32::MAX));
        let timer = delay.map(|delay| Timeout::new(delay, move || by_itself.emit(())));
        move || drop(timer)
    });
    let mut network = vec![
        text_element("p", "frame-title", &view.network),
        text_element(
            "p",
            "cluster-id",
            view.cluster.as_deref().unwrap_or("No cluster yet"),
        ),
        group("ul", "zones", view.zones.iter().map(zone).collect()),
    ];
    network.extend(view.ports_are_open.map(|are_open| {
        let word = if are_open { "open" } else { "closed" };
        text_element(
            "p",
            &format!("ports {word}"),
            &format!("Security group: {word} to client traffic"),
        )
    }));
    let trust = view.trust.iter().map(|(name, is_done)| {
        let state = text_element(
            "span",
            "visually-hidden",
            if *is_done { ": done" } else { ": not yet" },
        );
        group(
            "li",
            if *is_done { "done" } else { "" },
            vec![text_node(name), state],
        )
    });
    let mut parts = vec![
        text_element("p", "frame-title", &view.title),
        group("div", "network", network),
    ];
    parts.push(group("ol", "trust", trust.collect()));
    parts.extend(
        view.others
            .iter()
            .map(|other| text_element("p", "cluster-id", other)),
    );
    let words = view.pending.as_ref().map_or("", |(words, _)| words);
    let onclick = then_focus(skip.reform(|_| ()), ["account", "pane-cluster"]);
    html! {
        <section id="account" tabindex="0" class="account" aria-label="Account">
            { for parts }
            <p class="pending">
                <span role="status">{ text_node(words) }</span>
                if view.pending.is_some() { <button type="button" {onclick}>{ "Skip the wait" }</button> }
            </p>
        </section>
    }
}

fn zone(zone: &Zone) -> Html {
    let letter = zone.name.rsplit('-').next().unwrap_or_default();
    let hsms = zone
        .hsms
        .iter()
        .map(|state| text_element("span", &format!("hsm {state}"), &format!("HSM: {state}")));
    let parts = [text_element("span", "frame-title", &format!("AZ {letter}"))]
        .into_iter()
        .chain(hsms);
    group(
        "li",
        if zone.is_used { "used" } else { "" },
        parts.collect(),
    )
}
