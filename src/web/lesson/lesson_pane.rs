//! The lesson pane's overall layout.

use yew::prelude::*;

use super::{
    current_step::current_step,
    prose::lesson_prose,
    steps::{step_list, steps_completed_early},
    summary::lesson_summary,
    undo_controls::undo_controls,
};
use crate::{
    course::{Lesson, SHELL_BASICS},
    web::{
        addresses,
        elements::{group, link, quiet_button, text_element, text_node},
        state::LabHandle,
    },
};

/// Renders the lesson pane. `on_connect` handles the shortcut that connects to the client instance.
pub fn lesson_pane(handle: &LabHandle, lesson: &Lesson, on_connect: &Callback<()>) -> Html {
    let lab = handle.model().lab();
    let has_progress = lab
        .progress()
        .is_some_and(|progress| !progress.done().is_empty());

    // The shell basics lesson teaches how to connect, so it doesn't offer the shortcut.
    let connect = if handle.model().is_connected() || lesson.id == SHELL_BASICS {
        Html::default()
    } else {
        connect_shortcut(on_connect)
    };

    // Omit "Save result" once the lesson is complete, because the summary already has the link.
    // Exams omit it too, because they have to be submitted first.
    let has_started = has_progress || !lab.tally().has_no_activity();
    let result_link = if has_started && !lab.is_exam() && !lab.is_complete() {
        let href = addresses::result_hash(&lesson.id);
        group("p", "help", vec![link("", &href, "Save result")])
    } else {
        Html::default()
    };

    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Lesson">
            <h1>{ text_node(&lesson.title) }</h1>
            { lesson_summary(handle) }
            { current_step(handle, connect) }
            { steps_completed_early(handle) }
            <details class="intro" open={!has_progress}>
                <summary>{ "About this lesson" }</summary>
                { lesson_prose(handle, &lesson.text) }
                if !lesson.audience.is_empty() {
                    { text_element("p", "audience", &format!("Audience: {}", lesson.audience)) }
                }
            </details>
            { step_list(handle) }
            { result_link }
            { if lab.is_exam() { Html::default() } else { undo_controls(handle) } }
        </section>
    }
}

fn connect_shortcut(on_connect: &Callback<()>) -> Html {
    let onclick = on_connect.reform(|_| ());
    let button = quiet_button("Connect to the client instance", None, onclick);
    let children = vec![text_node("Simulator shortcut: "), button];
    group("p", "connect-shortcut", children)
}
