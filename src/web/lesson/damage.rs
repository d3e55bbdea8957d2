//! Tells the learner what they've damaged in a guided lesson, and offers to go back.

use dojo_lab::Input;
use yew::prelude::*;

use super::prose::list_item;
use crate::web::{
    effects::act_and_focus,
    elements::text_node,
    state::{Action, LabHandle},
    ui::{Button, Callout, Tone, Variant},
};

pub(super) const GO_BACK: &str = "Go back to before this";

/// Returns the action that undoes the last `commands` commands.
pub(super) fn undo(commands: usize) -> Action {
    Action::UndoRedo(-i32::try_from(commands).unwrap_or(i32::MAX))
}

pub(super) fn damage_report(handle: &LabHandle) -> Option<Html> {
    let report = dojo_view::damage_report(handle.model().lab())?;
    let (tone, variant) = if report.is_dead_end {
        (Tone::Danger, Variant::Primary)
    } else {
        (Tone::Warning, Variant::Secondary)
    };
    let on_click = |action| act_and_focus(handle, handle.terminal_id(), action);
    Some(html! {
        <Callout {tone} class="damage" title={report.heading}>
            <ul>{ for report.items.iter().map(|item| list_item(item)) }</ul>
            <p>{ report.consequence }</p>
            if let Some((_, command)) = &report.cause {
                <p>{ "It happened when you ran " }<code translate="no">{ text_node(command) }</code></p>
            }
            <p class="row">
                if let Some((commands, _)) = report.cause {
                    <Button label={GO_BACK} {variant} onclick={on_click(undo(commands))} />
                }
                if report.is_dead_end {
                    <Button
                        label="Start over"
                        variant={Variant::Quiet}
                        onclick={on_click(Action::Input(Input::Reset))}
                    />
                }
            </p>
        </Callout>
    })
}
