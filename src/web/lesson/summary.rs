//! A completed lesson's last screen: the score, the takeaways, the review's headline, and what to do
//! next.

use dojo_lab::{
    Input, Lab,
    course::{Course, Exercise, practice::has_surprises},
};
use dojo_lesson::{Inline, Lesson};
use dojo_view::Summary;
use yew::prelude::*;

use super::{
    achievement::earned, lesson_pane::runbook_link, prose::list_item, steps::STEP_FOCUS_TARGETS,
};
use crate::web::{
    addresses, deferred,
    effects::{then_focus, then_reveal},
    elements::{bullet_list, description_list, link, link_button, quiet_button},
    pages::runbook::SurpriseOffer,
    state::LabHandle,
    ui::{Badge, Menu, Variant},
};

const GET_RUNBOOK: &str = "Get the runbook";

/// Renders the summary. `ask_again` is the button that reopens the lesson's questions.
pub(super) fn summary(handle: &LabHandle, score: Option<String>, ask_again: Option<Html>) -> Html {
    let lab = handle.model().lab();
    let Some((lesson, summary)) = lab.lesson().zip(dojo_view::summary(lab)) else {
        return Html::default();
    };
    let id = handle.address().id().unwrap_or_default();
    let mut links = onward_links(lab, lesson);
    links.push(("Save result", addresses::result_hash(&id)));
    links.extend(runbook_link(handle, lesson).map(|href| (GET_RUNBOOK, href)));
    if lesson.chosen_credentials.is_some() {
        links.push(("Password worksheet", addresses::WORKSHEET.to_owned()));
    }
    let current_tool = dojo_view::current_tool_version(lab);
    links.extend(current_tool.map(|it| ("Take the CLI version", addresses::lesson_hash(it.id))));
    links.push(("All lessons", addresses::HOME.to_owned()));

    let (first, others) = links.split_at(2);
    let first = first.iter().zip([Variant::Primary, Variant::Secondary]);
    let others = others
        .iter()
        .map(|(label, href)| link_button(Variant::Quiet, href, label));
    let on_retry = then_focus(handle.on_click_input(Input::Reset), STEP_FOCUS_TARGETS);
    let actions = html! {
        <div class="row next-actions" onclick={then_reveal(Callback::noop(), ".next-actions")}>
            { for first.map(|((label, href), variant)| link_button(variant, href, label)) }
            <Menu label="More options">
                { quiet_button("Try again", None, on_retry) }
                { ask_again }
                { for others }
                { surprise_offer(lab, lesson) }
            </Menu>
        </div>
    };
    let details = html! {
        <>
            <p class="help">{ "Later commands don't change this result." }</p>
            { attempt_details(&summary) }
        </>
    };
    // A whole course's recap would push these buttons out of view.
    let (above, below) = if finished_course(lesson).is_some_and(Course::has_runbook) {
        (actions, details)
    } else {
        (Html::default(), html! { <>{ actions }{ details }</> })
    };
    html! {
        <>
            { above }
            <div class="takeaways spoken">
                { earned(lab, score.map(|label| html! { <Badge {label} /> })) }
                { drill_link(lab) }
                { recap(dojo_view::FINDINGS_HEADING, &lesson.findings) }
                { recap(dojo_view::DIAGNOSIS_HEADING, &lesson.diagnosis) }
                { recap(dojo_view::RECAP_HEADING, &lesson.recap) }
                if lab.offers_review() {
                    { deferred::learner_pages().map(|pages| (pages.review_summary)(handle)) }
                }
            </div>
            { below }
        </>
    }
}

fn drill_link(lab: &Lab) -> Option<Html> {
    let drill = dojo_view::next_drill(lab)?;
    Some(html! {
        <p class="drill-offer">
            { "You're ready to practice on a broken cluster: " }
            { link(&addresses::lesson_hash(&drill.id()), drill.entry.title) }
        </p>
    })
}

/// Leads to the surprises of the lesson's own runbook, or of the course that it finishes.
fn surprise_offer(lab: &Lab, lesson: &Lesson) -> Option<Html> {
    let guided = Exercise::find(&lesson.id)?.entry.guided_id();
    let runbook = finished_course(lesson)
        .map(|course| course.id)
        .into_iter()
        .chain([guided])
        .find(|id| has_surprises(id) && !lab.is_exam())?;
    Some(html! { <SurpriseOffer {runbook} class="button quiet" /> })
}

fn recap(title: &'static str, sentences: &[Vec<Inline>]) -> Html {
    html! {
        if !sentences.is_empty() {
            <div class="prose">
                <h3 class={(title == dojo_view::RECAP_HEADING).then_some("recap-title")}>{ title }</h3>
                <ul>{ for sentences.iter().map(|sentence| list_item(sentence)) }</ul>
            </div>
        }
    }
}

fn attempt_details(summary: &Summary) -> Html {
    let title = match summary.mistakes.len() {
        0 => "About this attempt".to_owned(),
        count => format!("{} ({count})", dojo_view::MISTAKES_HEADING),
    };
    html! {
        <details class="attempt-details">
            <summary>{ title }</summary>
            if !summary.mistakes.is_empty() {
                { bullet_list(summary.takeaways()) }
            }
            { description_list(&summary.stats) }
        </details>
    }
}

fn finished_course(lesson: &Lesson) -> Option<&'static Course> {
    Course::ending_with(Exercise::find(&lesson.id)?.entry)
}

/// Returns the label and URL of a finished course's runbook and then of the next course, or nothing
/// if it has no runbook. The home page offers the same two.
pub(crate) fn after_course(course: &Course) -> Vec<(&'static str, String)> {
    if !course.has_runbook() {
        return Vec::new();
    }
    let mut links = vec![(GET_RUNBOOK, addresses::runbook_hash(course.id))];
    links.extend(
        course
            .next()
            .map(|next| (next.title, addresses::course_hash(next))),
    );
    links
}

/// Returns the label and URL of each place to go next, best first. An instructor's task has none.
fn onward_links(lab: &Lab, lesson: &Lesson) -> Vec<(&'static str, String)> {
    let exercise = Exercise::find(&lesson.id);
    let finished = finished_course(lesson);
    let mut links = finished.map(after_course).unwrap_or_default();
    let leads_to_course = !links.is_empty();
    if let Some(unaided) = dojo_view::unaided_version(lab) {
        links.push(("Try it unaided", addresses::lesson_hash(unaided.id)));
    }
    if let Some(course) = finished {
        links.push(("Course summary", addresses::course_summary_hash(course)));
    }
    if let Some(next) = lesson.next.as_deref().and_then(Exercise::find)
        && !leads_to_course
    {
        let label = if next.is_drill() {
            "Next drill"
        } else if next.entry.is_repair_drill() {
            "Next scenario"
        } else {
            "Next lesson"
        };
        links.push((label, addresses::lesson_hash(&next.id())));
    }
    if links.is_empty() && exercise.is_some() {
        links.push(("Keep practicing", addresses::PRACTICE.to_owned()));
    }
    links
}
