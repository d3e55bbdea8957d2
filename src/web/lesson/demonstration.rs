//! The reminder of a password that **Show me** set.

use yew::prelude::*;

use crate::web::{
    elements::safe_text,
    state::LabHandle,
    ui::{Callout, Icon, Tone},
};

/// If "Show me" has set a user's password, tells the learner what that password is.
pub(crate) fn demonstration_status(handle: &LabHandle) -> Html {
    let Some((user, password)) = handle.model().lab().demonstrated_password() else {
        return Html::default();
    };
    let message = format!(
        "\"Show me\" set the password for {user} to {password}. In production, record passwords \
         only on paper."
    );
    html! {
        <Callout tone={Tone::Neutral} icon={Icon::Key} class="demo-status">
            <p>{ safe_text(&message) }</p>
        </Callout>
    }
}
