//! A message about the app as a whole, shown in a corner of the window.

use yew::prelude::*;

use super::{Callout, Feedback};
use crate::web::elements::safe_text;

/// Properties for [`Toast`].
#[derive(PartialEq, Properties)]
pub(crate) struct ToastProps {
    /// The message, or `None` if there's nothing to report.
    pub feedback: Option<Feedback>,
    /// The buttons next to the message. One of them should dismiss it.
    #[prop_or_default]
    pub actions: Html,
}

/// The app's notification area.
///
/// Render it even when there's no message, so that screen readers announce the next one.
#[function_component]
pub(crate) fn Toast(ToastProps { feedback, actions }: &ToastProps) -> Html {
    html! {
        <div class="toast" role="status" aria-label="App notifications">
            if let Some(Feedback { tone, text }) = feedback {
                <Callout tone={*tone} actions={actions.clone()}>
                    <p>{ safe_text(text) }</p>
                </Callout>
            }
        </div>
    }
}
