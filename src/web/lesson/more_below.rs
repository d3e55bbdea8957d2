//! The button in the lesson pane's bar that says when the step continues out of view.

use yew::prelude::*;

use crate::web::{
    browser::{self, ScrollWatcher},
    ui::Icon,
};

/// How far a click scrolls, as a share of the pane's height. The overlap keeps the reader's place.
const SCROLL_SHARE: f64 = 0.8;

#[derive(PartialEq, Properties)]
pub(crate) struct MoreBelowProps {
    /// Whether the step ends with a list of unmet conditions.
    pub has_feedback: bool,
}

/// It's only for pointers, because keyboards and screen readers reach the rest of the step in order.
#[function_component]
pub(crate) fn MoreBelow(props: &MoreBelowProps) -> Html {
    let has_more = use_state_eq(|| false);
    let setter = has_more.setter();
    use_effect_with((), move |()| {
        let watcher = browser::element("lesson-body")
            .zip(browser::element("step-end"))
            .and_then(|(body, end)| ScrollWatcher::new(&body, &end, move |more| setter.set(more)));
        move || drop(watcher)
    });

    let onclick = |_| {
        if let Some(body) = browser::element("lesson-body") {
            body.scroll_by_with_x_and_y(0.0, f64::from(body.client_height()) * SCROLL_SHARE);
        }
    };
    // Keep the focus in the terminal.
    let onmousedown = |event: MouseEvent| event.prevent_default();
    let label = if props.has_feedback {
        "Not done yet. More below"
    } else {
        "More below"
    };
    html! {
        if *has_more {
            <div id="more-below" class="no-print" title={label} aria-hidden="true" {onmousedown} {onclick}>
                <span>{ label }</span>{ Icon::ChevronDown.render() }
            </div>
        }
    }
}
