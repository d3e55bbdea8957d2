//! The form for replacing a computed grade with the instructor's own.

use dojo_classroom::results::GradeOverride;
use yew::prelude::*;

use super::files;
use crate::web::{
    elements::{button, primary_button, status, text_field},
    ui::{Feedback, Tone},
};

#[derive(PartialEq, Properties)]
pub(crate) struct OverrideFormProps {
    /// The result's index in the class.
    pub index: usize,
    /// The most points that the exercise is worth.
    pub total: usize,
    pub current: Option<GradeOverride>,
}

#[function_component]
pub(crate) fn OverrideForm(props: &OverrideFormProps) -> Html {
    let (index, total, current) = (props.index, props.total, props.current.as_ref());
    let points = use_state_eq(|| current.map(|it| it.points.to_string()).unwrap_or_default());
    let reason = use_state_eq(|| current.map(|it| it.reason.clone()).unwrap_or_default());
    let error = use_state_eq(|| None);

    let on_apply = {
        let (points, reason, set_error) = (points.clone(), reason.clone(), error.setter());
        Callback::from(
            move |_| match GradeOverride::parse(&points, &reason, total) {
                Ok(grade) => {
                    set_error.set(None);
                    files::set_override(index, Some(grade));
                }
                Err(message) => set_error.set(Some(Feedback::error(message))),
            },
        )
    };
    let on_remove = Callback::from(move |_| files::set_override(index, None));
    let field = |label: &str, state: &UseStateHandle<String>| {
        let setter = state.setter();
        text_field(label, state, Callback::from(move |text| setter.set(text)))
    };
    let summary = current.map(|GradeOverride { points, reason }| {
        Feedback::new(
            Tone::Info,
            format!("You changed the grade to {points} of {total}: {reason}"),
        )
    });
    html! {
        <>
            { status(summary) }
            <details class="no-print">
                <summary>{ "Override the grade" }</summary>
                <div class="form override-form">
                    { field(&format!("Points (0 to {total})"), &points) }
                    { field("Reason", &reason) }
                    <p class="row">
                        { primary_button("Apply override", on_apply) }
                        if current.is_some() {
                            { button("Remove override", on_remove) }
                        }
                    </p>
                    { status((*error).clone()) }
                </div>
            </details>
        </>
    }
}
