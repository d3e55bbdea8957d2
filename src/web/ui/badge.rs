//! A short label in a pill, such as a status or a duration.

use yew::prelude::*;

use super::{Icon, Tone};
use crate::web::elements::safe_text;

/// Properties for [`Badge`].
#[derive(PartialEq, Properties)]
pub(crate) struct BadgeProps {
    /// A word or two.
    pub label: AttrValue,
    /// What the label means.
    #[prop_or_default]
    pub tone: Tone,
    /// Replaces the tone's icon.
    #[prop_or_default]
    pub icon: Option<Icon>,
}

/// A short label in a pill.
#[function_component]
pub(crate) fn Badge(BadgeProps { label, tone, icon }: &BadgeProps) -> Html {
    html! {
        <span class={classes!("badge", tone.class())}>
            { tone.render_icon(*icon) }{ safe_text(label) }
        </span>
    }
}
