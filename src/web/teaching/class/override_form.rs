//! The form for replacing a computed grade with the instructor's own.

use dojo_classroom::results::GradeOverride;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::web::{
    elements::{button, primary_button, status, text_field},
    ui::{Feedback, Tone},
};

#[derive(PartialEq, Properties)]
pub(crate) struct OverrideFormProps {
    /// The most points that the exercise is worth.
    pub total: usize,
    pub current: Option<GradeOverride>,
    /// Whether the form starts out expanded.
    #[prop_or_default]
    pub is_open: bool,
    /// Receives the new override, or `None` to remove it.
    pub on_change: Callback<Option<GradeOverride>>,
}

#[function_component]
pub(crate) fn OverrideForm(props: &OverrideFormProps) -> Html {
    let (total, current) = (props.total, props.current.as_ref());
    let points = use_state_eq(|| current.map(GradeOverride::points_text).unwrap_or_default());
    let reason = use_state_eq(|| current.map(|it| it.reason.clone()).unwrap_or_default());
    let error = use_state_eq(|| None);

    let on_apply = {
        let (points, reason, set_error) = (points.clone(), reason.clone(), error.setter());
        let on_change = props.on_change.clone();
        Callback::from(
            move |()| match GradeOverride::parse(&points, &reason, total) {
                Ok(grade) => {
                    set_error.set(None);
                    on_change.emit(Some(grade));
                }
                Err(message) => set_error.set(Some(Feedback::error(message))),
            },
        )
    };
    let onkeydown = on_enter(&on_apply);
    let on_remove = props.on_change.reform(|_| None);
    let field = |label: &str, state: &UseStateHandle<String>| {
        let setter = state.setter();
        text_field(label, state, Callback::from(move |text| setter.set(text)))
    };
    let summary = current.map(|grade| {
        let (points, reason) = (grade.points_text(), &grade.reason);
        Feedback::new(
            Tone::Info,
            format!("You changed the grade to {points} of {total}: {reason}"),
        )
    });
    html! {
        <>
            { status(summary) }
            <details class="no-print" open={props.is_open}>
                <summary>{ "Override the grade" }</summary>
                <div class="form override-form" {onkeydown}>
                    { field(&format!("Points (0 to {total})"), &points) }
                    { field("Reason", &reason) }
                    <p class="row">
                        { primary_button("Apply override", on_apply.reform(|_| ())) }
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

/// Returns a key handler that calls `submit` when Enter is pressed in a text field.
pub(super) fn on_enter(submit: &Callback<()>) -> Callback<KeyboardEvent> {
    let submit = submit.clone();
    Callback::from(move |event: KeyboardEvent| {
        let is_in_field = event.target_dyn_into::<HtmlInputElement>().is_some();
        if event.key() == "Enter" && is_in_field && !event.is_composing() {
            submit.emit(());
        }
    })
}
