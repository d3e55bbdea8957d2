//! Tinted boxes that set a message apart from the text around it.

use yew::prelude::*;

use super::{Feedback, Icon, Tone};
use crate::web::elements::safe_text;

/// Properties for [`Callout`].
#[derive(PartialEq, Properties)]
pub(crate) struct CalloutProps {
    /// What the message means.
    pub tone: Tone,
    /// A short line of bold text above the message.
    #[prop_or_default]
    pub title: Option<AttrValue>,
    /// Replaces the tone's icon.
    #[prop_or_default]
    pub icon: Option<Icon>,
    /// Controls to show at the end of the callout, such as a dismiss button.
    #[prop_or_default]
    pub actions: Html,
    /// Extra classes for positioning.
    #[prop_or_default]
    pub class: Classes,
    /// The message.
    #[prop_or_default]
    pub children: Html,
}

/// A tinted box with an icon, an optional title, and a message.
#[function_component]
pub(crate) fn Callout(props: &CalloutProps) -> Html {
    html! {
        <div class={classes!("callout", props.tone.class(), props.class.clone())}>
            { props.tone.render_icon(props.icon) }
            <div class="callout-body">
                if let Some(title) = &props.title {
                    <p class="callout-title">{ safe_text(title) }</p>
                }
                { props.children.clone() }
            </div>
            { props.actions.clone() }
        </div>
    }
}

/// Properties for [`Status`].
#[derive(PartialEq, Properties)]
pub(crate) struct StatusProps {
    /// The latest message, if any.
    pub feedback: Option<Feedback>,
    /// The live region's accessible name.
    #[prop_or_default]
    pub name: Option<AttrValue>,
}

/// A live region that shows the outcome of an action in a [`Callout`].
///
/// Render it even when there's no message, so that screen readers announce the next one.
#[function_component]
pub(crate) fn Status(StatusProps { feedback, name }: &StatusProps) -> Html {
    html! {
        <div role="status" class="status-message" aria-label={name.clone()}>
            if let Some(Feedback { tone, text }) = feedback {
                <Callout tone={*tone}><p>{ safe_text(text) }</p></Callout>
            }
        </div>
    }
}
