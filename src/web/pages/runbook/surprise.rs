//! Links to a random surprise.

use dojo_lab::course::practice::surprise_id;
use yew::prelude::*;

use crate::web::{
    addresses, browser,
    ui::{Button, Variant},
};

const LABEL: &str = "Practice with a surprise";

#[derive(PartialEq, Properties)]
pub(crate) struct SurpriseButtonProps {
    pub runbook: AttrValue,
    #[prop_or(AttrValue::Static(LABEL))]
    pub label: AttrValue,
    #[prop_or_default]
    pub variant: Variant,
}

/// The number stays the same between renders, so that the link can be copied.
#[hook]
fn use_surprise_hash(runbook: &str) -> String {
    let seed = use_memo((), |()| browser::seed());
    addresses::lesson_hash(&surprise_id(runbook, *seed))
}

#[function_component]
pub(crate) fn SurpriseButton(props: &SurpriseButtonProps) -> Html {
    let href = use_surprise_hash(&props.runbook);
    html! { <Button label={props.label.clone()} variant={props.variant} {href} /> }
}

#[derive(PartialEq, Properties)]
pub(crate) struct SurpriseOfferProps {
    pub runbook: AttrValue,
    #[prop_or_default]
    pub class: &'static str,
}

/// A plain link, for a lesson's ending, which has no room for another button.
#[function_component]
pub(crate) fn SurpriseOffer(props: &SurpriseOfferProps) -> Html {
    let href = use_surprise_hash(&props.runbook);
    html! { <p><a {href} class={props.class}>{ LABEL }</a></p> }
}
