//! The lesson beside the terminal: what it is about, its steps, and what to do now.

use yew::prelude::*;

use super::{
    current_step::current_step,
    finish::finish,
    prose::lesson_prose,
    steps::{done_ahead, steps},
    time_controls::time_controls,
};
use crate::{
    course::{Lesson, SHELL_BASICS},
    web::{
        addresses,
        elements::{group, link, quiet_button, text_element, text_node},
        state::LabHandle,
    },
};

/// Returns the lesson pane. `on_connect` brings the learner to the client instance.
pub fn lesson_pane(handle: &LabHandle, lesson: &Lesson, on_connect: &Callback<()>) -> Html {
    let model = handle.model();
    let begun = model
        .lab()
        .progress()
        .is_some_and(|progress| !progress.done().is_empty());
    // To connect is a part of what the lesson on the shell teaches.
    let connect = (!model.is_connected() && lesson.id != SHELL_BASICS).then(|| {
        let button = quiet_button(
            "Connect to the client instance",
            None,
            on_connect.reform(|_| ()),
        );
        group(
            "p",
            "shortcut",
            vec![text_node("Simulator shortcut: "), button],
        )
    });
    // A complete lesson has this link in its result, and an examination is handed in first.
    let is_exam = model.lab().is_exam();
    let result =
        (!is_exam && !model.lab().is_complete() && (begun || !model.lab().tally().is_blank()))
            .then(|| {
                group(
                    "p",
                    "help",
                    vec![link("", &addresses::result_hash(&lesson.id), "Save result")],
                )
            });
    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Lesson">
            <h1>{ text_node(&lesson.title) }</h1>
            { finish(handle) }
            { current_step(handle, connect.unwrap_or_default()) }
            { done_ahead(handle) }
            <details class="intro" open={!begun}>
                <summary>{ "About this lesson" }</summary>
                { lesson_prose(handle, &lesson.text) }
                if !lesson.audience.is_empty() {
                    { text_element("p", "audience", &format!("Audience: {}", lesson.audience)) }
                }
            </details>
            { steps(handle) }
            { result.unwrap_or_default() }
            { if is_exam { Html::default() } else { time_controls(handle) } }
        </section>
    }
}
