//! The home page, which is the Learn section: the activation lesson, the courses, and a few
//! troubleshooting scenarios.

use std::rc::Rc;

use dojo_lab::course::{COURSES, Course, Entry, Exercise, SHELL_BASICS};
use dojo_reference::guides::HelpTopic;
use yew::prelude::*;

use super::{
    activation::Activation,
    course::course_card,
    footer::footer,
    hero::Hero,
    learning,
    practice::{scenario_card, scenarios},
};
use crate::web::{
    addresses::{self, lesson_hash},
    elements::{link_button, page, safe_text},
    lesson::after_course,
    storage::{self, SavedProgress},
    ui::{Button, Callout, Card, Icon, ProgressBar, Tone, Variant},
};

/// The troubleshooting scenarios on the home page: one each for certificates, the client, and keys.
const FEATURED_SCENARIOS: [&str; 3] = [
    "repair-empty-csr",
    "repair-closed-port",
    "repair-key-unavailable",
];

/// The home page. It reads the learner's progress once, when it's first rendered.
#[function_component]
pub fn Home() -> Html {
    let loaded = use_memo((), |()| {
        let (progress, warning) = storage::read_progress();
        (Rc::new(progress), warning)
    });
    let (progress, warning) = &*loaded;
    let choice = use_state_eq(Activation::default);

    let lesson = learning::lesson_to_continue(progress);
    let continue_card = learning::just_finished(progress)
        .filter(|_| lesson.is_none_or(|lesson| !learning::is_in_progress(lesson, progress)))
        .map(finished_card)
        .or_else(|| lesson.map(|lesson| continue_card(lesson, progress)));
    let contents = html! {
        <>
            <Hero choice={choice.clone()} {continue_card} progress={progress.clone()} />
            if let Some(warning) = warning {
                <div role="status">
                    <Callout tone={Tone::Warning}><p>{ safe_text(warning) }</p></Callout>
                </div>
            }
            if storage::RehearsalRecord::exists() {
                <p><a href={addresses::REHEARSE}>{ "Continue rehearsing your runbook" }</a></p>
            }
            { courses(*choice, progress) }
            { featured_scenarios(progress) }
        </>
    };
    page("page-wide home", vec![contents, footer(HelpTopic::Home)])
}

fn finished_card(course: &Course) -> Html {
    let buttons = after_course(course)
        .into_iter()
        .zip([Variant::Primary, Variant::Secondary])
        .map(|((label, href), variant)| link_button(variant, &href, label));
    html! {
        <Card tag="section" class="continue-card">
            <p class="eyebrow">{ course.title }</p>
            <h2>{ "Take it to a real cluster" }</h2>
            <p class="help">{ "The runbook has each command and what to check before you continue." }</p>
            <p class="row">{ for buttons }</p>
        </Card>
    }
}

fn continue_card(lesson: &Entry, progress: &SavedProgress) -> Html {
    let steps_done = progress.lesson(lesson.id).done.len().min(lesson.steps);
    let status = match steps_done {
        0 => "Up next".to_owned(),
        done => format!("{done} of {} steps done", lesson.steps),
    };
    html! {
        <Card tag="section" class="continue-card">
            <p class="eyebrow">{ Course::of(lesson).map_or("Welcome back", |course| course.title) }</p>
            <h2>{ lesson.title }</h2>
            <p class="progress-row">
                <ProgressBar name="Steps completed" value={steps_done} max={lesson.steps} />
                <span>{ status }</span>
            </p>
            <Button
                label="Continue"
                name={format!("Continue: {}", lesson.title)}
                variant={Variant::Primary}
                href={lesson_hash(lesson.id)}
            />
        </Card>
    }
}

/// Lists the courses, starting with the one that has the selected activation.
fn courses(choice: Activation, progress: &SavedProgress) -> Html {
    let first = Exercise::find(&choice.id()).and_then(|it| Course::of(it.entry));
    let others = COURSES.iter().filter(|course| Some(*course) != first);
    let courses = first.into_iter().chain(others);
    html! {
        <section class="section">
            <div class="section-header">
                <h2>{ "Courses" }</h2>
                <p class="help">
                    { "New to the command line? Take " }
                    <a href={lesson_hash(SHELL_BASICS)}>{ "Shell basics" }</a>
                    { "." }
                </p>
            </div>
            <ul class="card-grid course-cards" role="list">
                { for courses.map(|course| course_card(course, progress)) }
            </ul>
        </section>
    }
}

fn featured_scenarios(progress: &SavedProgress) -> Html {
    let cards = scenarios()
        .filter(|scenario| FEATURED_SCENARIOS.contains(&scenario.id))
        .map(|scenario| scenario_card(scenario, "h3", progress));
    html! {
        <section class="section">
            <div class="section-header">
                <h2>{ "Fix something broken" }</h2>
                <Button
                    label={format!("All {} scenarios", scenarios().count())}
                    icon={Icon::ArrowRight}
                    class="icon-last"
                    variant={Variant::Quiet}
                    href={addresses::PRACTICE}
                />
            </div>
            <ul class="card-grid scenario-cards" role="list">{ for cards }</ul>
        </section>
    }
}
