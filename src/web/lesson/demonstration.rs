//! Status messages that appear below the terminal during a **Show me** demonstration.

use yew::prelude::*;

use crate::web::{
    elements::{button, group, text_element, text_node},
    state::{Action, LabHandle},
};

/// Renders a Stop button while "Show me" is typing. If "Show me" has set a user's password, this
/// also tells the learner what that password is.
pub fn demonstration_status(handle: &LabHandle) -> Html {
    let model = handle.model();
    let mut messages = Vec::new();
    if model.demonstration().is_some() {
        let children = vec![
            text_node("\"Show me\" is typing the commands."),
            button("Stop", handle.on_click(Action::StopDemonstration)),
        ];
        messages.push(group("p", "demo-status row", children));
    }
    if let Some((user, password)) = model.lab().demonstrated_password() {
        let message = format!(
            "\"Show me\" set the password for {user} to {password}. In production, record \
             passwords only on paper."
        );
        messages.push(text_element("p", "demo-status", &message));
    }
    messages.into_iter().collect()
}
