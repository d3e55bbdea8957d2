//! The lesson pane's overall layout: a header with the learner's progress, a body that scrolls, and
//! a bar with the step's buttons and the undo controls.

use dojo_lab::course::{Course, SHELL_BASICS};
use dojo_lesson::Lesson;
use dojo_runbook::Runbook;
use yew::prelude::*;

use super::{
    current_work::current_work,
    hints::step_buttons,
    more_below::MoreBelow,
    overview::{logins, overview},
    steps::{STEP_LIST_ID, step_list},
    undo_controls::{history_controls, start_over},
};
use crate::web::{
    addresses::{self, LabAddress},
    browser,
    elements::{link, safe_text},
    state::LabHandle,
    ui::{Button, Icon, ProgressBar, Variant},
};

/// Renders the lesson pane. `on_connect` handles the shortcut that connects to the client instance.
pub(crate) fn lesson_pane(handle: &LabHandle, lesson: &Lesson, on_connect: &Callback<()>) -> Html {
    let lab = handle.model().lab();
    let has_progress = lab
        .progress()
        .is_some_and(|progress| !progress.done().is_empty());

    // The shell basics lesson teaches how to connect, so it doesn't offer the shortcut. Neither do
    // later steps, which can belong on the local computer.
    let connect = html! {
        if !handle.model().is_connected() && !has_progress && lesson.id != SHELL_BASICS {
            <span class="shortcut">
                { "Skip the typing:" }
                <Button
                    label="Connect to the client instance"
                    variant={Variant::Quiet}
                    onclick={on_connect.reform(|_| ())}
                />
            </span>
        }
    };

    // Omit "Save result" once the lesson is complete, because the summary already has the link.
    // Exams omit it too, because they have to be submitted first.
    let has_started = has_progress || !lab.tally().has_no_activity();
    let offers_result = has_started && !lab.is_exam() && !lab.is_complete();
    let runbook = runbook_link(handle, lesson).filter(|_| !lab.is_exam() && !lab.is_complete());
    let is_single_job = lab.is_task() || lab.is_unaided();
    let has_feedback = !lab
        .step_feedback(handle.terminal_id(), handle.model().is_check_requested())
        .is_empty();

    let course_link = course(handle).map(|it| (it.title, addresses::course_hash(it)));

    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Lesson">
            { header(handle, &lesson.title, course_link) }
            { logins(lab) }
            <div id="lesson-body" class="lesson-body">
                if !is_single_job {
                    { overview(handle, lesson) }
                }
                <div class="lesson-now">
                    // The pane scrolls to this anchor whenever the current step changes.
                    <span id="current-step" />
                    { current_work(handle, connect) }
                    <span id="step-end" />
                    <div class="lesson-outline">
                        if is_single_job {
                            <div class="visually-hidden">{ step_list(handle) }</div>
                        } else {
                            { step_list(handle) }
                        }
                        if offers_result {
                            <p class="help">
                                <a href={addresses::result_hash(&lesson.id)}>{ "Save result" }</a>
                            </p>
                        }
                        if let Some(href) = runbook {
                            <p class="help"><a {href}>{ "Get these steps as a runbook" }</a></p>
                        }
                    </div>
                </div>
            </div>
            <div class="lesson-bar">
                { handle.model().shown_step().map(|step| step_buttons(handle, step)) }
                <MoreBelow {has_feedback} />
                if !lab.is_exam() {
                    { history_controls(handle, None) }
                }
            </div>
        </section>
    }
}

/// Renders the title and the learner's progress. `parent` is the label and URL of a link above them.
pub(crate) fn header(handle: &LabHandle, title: &str, parent: Option<(&str, String)>) -> Html {
    let lab = handle.model().lab();
    let (value, max) = dojo_view::step_progress(lab);
    // Reaching the end of a runbook doesn't mean that its job is done.
    let end = if lab.is_runbook_practice() {
        "Ended"
    } else if lab.is_exam() {
        "Ready to submit"
    } else {
        "Complete"
    };
    let position = dojo_view::step_position(lab)
        .filter(|_| dojo_view::offered_step(lab).is_none())
        .unwrap_or_else(|| end.to_owned());
    // This can't be an anchor link, because the app uses the URL fragment for routing.
    let show_steps = |_| {
        browser::scroll_into_view(STEP_LIST_ID);
        browser::focus(STEP_LIST_ID);
    };

    html! {
        <div class="lesson-header">
            <div class="lesson-title">
                { parent.map(|(label, href)| link(&href, label)) }
                if !lab.is_exam() {
                    { start_over(handle) }
                }
                <h1>{ safe_text(title) }</h1>
            </div>
            if max > 1 {
                <div class="progress-row">
                    <span class="step-position">{ position }</span>
                    // Screen readers would announce each change, and the position says the same.
                    <span class="step-progress" aria-hidden="true">
                        <ProgressBar name="Steps completed" {value} {max} />
                    </span>
                    <Button
                        label="All steps"
                        icon={Icon::List}
                        variant={Variant::Quiet}
                        onclick={show_steps}
                    />
                </div>
            }
        </div>
    }
}

pub(super) fn course(handle: &LabHandle) -> Option<&'static Course> {
    match handle.address() {
        LabAddress::Lesson { exercise, .. } => Course::of(exercise.entry),
        _ => None,
    }
}

/// Returns the URL of the lesson's own runbook, or else of a course runbook that includes it.
pub(super) fn runbook_link(handle: &LabHandle, lesson: &Lesson) -> Option<String> {
    let course = course(handle)?;
    if Runbook::exists(&lesson.id) {
        return Some(addresses::runbook_hash(&lesson.id));
    }
    let is_included = course
        .runbook_lessons()
        .iter()
        .any(|entry| entry.id == lesson.id);
    is_included.then(|| addresses::runbook_hash(course.id))
}
