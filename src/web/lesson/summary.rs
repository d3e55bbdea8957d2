//! The summary that appears when a lesson is complete: a recap, the learner's mistakes, and what to
//! do next.

use yew::prelude::*;

use super::{
    achievement::{earned, unaided_offer},
    damage::damage_report,
    lesson_pane::runbook_link,
    prose::list_item,
    steps::STEP_FOCUS_TARGETS,
};
use crate::{
    course::{Course, Exercise, Inline, Lesson},
    lab::{Input, Lab},
    view::{self, Summary},
    web::{
        addresses, deferred,
        effects::then_focus,
        elements::{bullet_list, description_list},
        state::LabHandle,
        ui::{Button, Card, Icon, Variant},
    },
};

/// How many mistakes are listed at first. The rest are collapsed.
const VISIBLE_MISTAKES: usize = 3;

/// Renders the learner's result and links for what to do next. Until the lesson is complete, this
/// renders an empty container.
///
/// This isn't a live region, because the lesson pane might be hidden.
/// [`step_status`](super::step_status) announces completion instead.
pub fn lesson_summary(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    let card = lab
        .lesson()
        .zip(view::summary(lab))
        .map(|(lesson, summary)| {
            html! {
                <Card tag="section" class="lesson-summary">
                    <h2>{ Icon::CheckCircle.render() }{ view::completion_heading(lab) }</h2>
                    // An exam omits the findings and takeaways, which could give away answers to
                    // other learners who are still taking it.
                    if lab.is_exam() {
                        <p>{ "Choose \"Submit\" to see your result." }</p>
                    } else {
                        { earned(lab) }
                        { damage_report(handle) }
                        { description_list(&summary.stats) }
                        { next_exercise(lab, lesson) }
                        { quiz(handle) }
                        { recap(view::FINDINGS_HEADING, &lesson.findings) }
                        { recap(view::DIAGNOSIS_HEADING, &lesson.diagnosis) }
                        { recap(view::RECAP_HEADING, &lesson.recap) }
                        { mistakes(&summary) }
                        if lab.offers_review() {
                            { deferred::learner_pages().map(|pages| (pages.review_summary)(handle)) }
                        }
                        { next_actions(handle, lesson) }
                    }
                </Card>
            }
        });
    html! { <div id="lesson-result" role="group" aria-label="Lesson result">{ card }</div> }
}

fn quiz(handle: &LabHandle) -> Html {
    deferred::learner_pages()
        .map(|pages| (pages.quiz)(handle))
        .unwrap_or_default()
}

fn recap(title: &'static str, sentences: &[Vec<Inline>]) -> Html {
    html! {
        if !sentences.is_empty() {
            <div class="prose">
                <h3>{ title }</h3>
                <ul>{ for sentences.iter().map(|sentence| list_item(sentence)) }</ul>
            </div>
        }
    }
}

fn mistakes(summary: &Summary) -> Html {
    let mut first: Vec<_> = summary.takeaways().collect();
    let rest = first.split_off(first.len().min(VISIBLE_MISTAKES));
    html! {
        if !first.is_empty() {
            <div class="prose">
                <h3>{ view::MISTAKES_HEADING }</h3>
                { bullet_list(first) }
                if !rest.is_empty() {
                    <details>
                        <summary>{ format!("{} more", rest.len()) }</summary>
                        { bullet_list(rest) }
                    </details>
                }
            </div>
        }
    }
}

/// Links to the lesson's unaided version, the summary of a course that it ends, and the next lesson.
/// The first of those links is the primary action.
fn next_exercise(lab: &Lab, lesson: &Lesson) -> Html {
    let unaided = view::unaided_version(lab);
    let summary = Exercise::find(&lesson.id)
        .and_then(|exercise| Course::ending_with(exercise.entry))
        .map(|course| {
            (
                "Course summary".to_owned(),
                addresses::course_summary_hash(course),
            )
        });
    let next = lesson.next.as_deref().and_then(Exercise::find).map(|next| {
        (
            format!("Next: {}", next.title()),
            addresses::lesson_hash(&next.id()),
        )
    });
    let buttons = summary
        .into_iter()
        .chain(next)
        .enumerate()
        .map(|(index, (label, href))| {
            let variant = if index == 0 && unaided.is_none() {
                Variant::Primary
            } else {
                Variant::Secondary
            };
            html! { <Button {label} {variant} {href} /> }
        })
        .collect();
    match unaided {
        Some(entry) => unaided_offer(entry, buttons),
        None => buttons,
    }
}

fn next_actions(handle: &LabHandle, lesson: &Lesson) -> Html {
    let id = handle.address().id().unwrap_or_default();
    let on_retry = then_focus(handle.on_click_input(Input::Reset), STEP_FOCUS_TARGETS);
    let variant = Variant::Quiet;
    html! {
        <div class="next-actions">
            <h3>{ "What's next" }</h3>
            if let Some(href) = runbook_link(handle, lesson) {
                <Button label="Get the runbook" {href} />
            }
            <p class="row">
                <Button label="Save result" {variant} href={addresses::result_hash(&id)} />
                <Button label="Try again" {variant} onclick={on_retry} />
                if lesson.chosen_credentials.is_some() {
                    <Button label="Password worksheet" {variant} href={addresses::WORKSHEET} />
                }
                <Button label="All lessons" {variant} href={addresses::HOME} />
            </p>
        </div>
    }
}
