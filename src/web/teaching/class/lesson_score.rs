//! Lets the instructor override or excuse one learner's lesson from the course's table.

use dojo_base::text::escape_control;
use dojo_classroom::results::{
    GradeOverride, LessonGrade, LessonOverride, ScoreSource, parse_reason,
};
use yew::prelude::*;

use super::{
    details::HEADING_ID,
    files::{self, Class},
    override_form::{OverrideForm, on_enter},
};
use crate::web::{
    browser,
    effects::after_render,
    elements::{button, safe_text, status, text_element, text_field},
    teaching::page_hash,
    ui::{Button, Feedback, Icon, Tone},
};

const EXCUSE_HELP: &str = "An excused lesson is left out of the learner's course score.";

fn query(lesson: &LessonGrade) -> String {
    format!("lesson={}", lesson.lesson_override.id)
}

/// Links to the form for the lesson that's called `title`.
pub(super) fn form_link(title: &str, lesson: &LessonGrade) -> Html {
    let label = if lesson.grade_override.is_some() || lesson.lesson_override.excuse.is_some() {
        "Edit"
    } else if lesson.is_pending() && !lesson.awaits_decision {
        "Override"
    } else if lesson.source == Some(ScoreSource::MissingExam) {
        "Excuse"
    } else {
        "Adjust"
    };
    let href = page_hash(&format!("results?{}", query(lesson)));
    html! {
        <div class="no-print"><a {href} aria-label={format!("{label}: {title}")}>{ label }</a></div>
    }
}

/// Renders the form that the URL's query string selects, if any.
pub(super) fn selected(class: &Class, selection: &str) -> Option<Html> {
    // A lesson's ID can change when its override is removed, and the form has to stay open.
    class.courses.iter().find_map(|report| {
        report.rows.iter().find_map(|row| {
            let mut lessons = report.lessons.iter().zip(&row.lessons);
            let (&title, lesson) = lessons.find(|(_, lesson)| lesson.lesson_override.is_called(selection.strip_prefix("lesson=").unwrap_or_default()))?;
            let result = lesson.graded_result().map(|index| {
                let current = class.files.results[index].grade_override.clone();
                (index, class.files.total_points(index), current)
            });
            let learner = row.name.clone();
            Some(
                html! { <LessonScore key={selection} {learner} {title} {result} lesson={lesson.clone()} /> },
            )
        })
    })
}

#[derive(PartialEq, Properties)]
struct LessonScoreProps {
    learner: String,
    title: &'static str,
    lesson: LessonGrade,
    /// The index, total points, and override of the result that decides the lesson.
    result: Option<(usize, usize, Option<GradeOverride>)>,
}

#[function_component]
fn LessonScore(props: &LessonScoreProps) -> Html {
    use_effect_with((), |()| browser::focus(HEADING_ID));
    let on_close = |_| {
        browser::navigate(&page_hash("results"));
        after_render(|| browser::focus("main"));
    };
    let LessonOverride {
        id, grade, excuse, ..
    } = props.lesson.lesson_override.clone();
    let is_missing = props.lesson.source == Some(ScoreSource::MissingExam);
    let is_open = !is_missing || grade.is_some();
    let excuse_form = html! { <ExcuseForm id={id.clone()} current={excuse.clone()} /> };
    // A result that has no attempts is worth no points, so it takes a percentage too.
    let (total, current, on_change) = match props.result.clone().filter(|(_, total, _)| *total > 0)
    {
        Some((index, total, current)) => (
            total,
            current,
            Callback::from(move |it| files::set_override(index, it)),
        ),
        None => (
            LessonOverride::TOTAL,
            grade,
            Callback::from(move |it| files::set_lesson_override(&id, it)),
        ),
    };
    html! {
        <section class="form" aria-labelledby={HEADING_ID}>
            <div class="exercise-header no-print">
                <Button label="All learners" icon={Icon::ArrowLeft} onclick={on_close} />
            </div>
            <h2 id={HEADING_ID} tabindex="-1">{ safe_text(&escape_control(&props.learner)) }</h2>
            <p>{ props.title }{ ": " }{ props.lesson.label() }</p>
            { excuse_form }
            if excuse.is_none() {
                <OverrideForm {total} {current} {is_open} {on_change} />
            }
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct ExcuseFormProps {
    id: String,
    current: Option<String>,
}

#[function_component]
fn ExcuseForm(ExcuseFormProps { id, current }: &ExcuseFormProps) -> Html {
    let reason = use_state_eq(|| current.clone().unwrap_or_default());
    let error = use_state_eq(|| None);
    let on_excuse = {
        let (id, reason, set_error) = (id.clone(), reason.clone(), error.setter());
        Callback::from(move |()| {
            let saved = parse_reason(&reason).map(|reason| files::set_excuse(&id, Some(reason)));
            set_error.set(saved.err().map(Feedback::error));
        })
    };
    let onkeydown = on_enter(&on_excuse);
    let (id, set_reason) = (id.clone(), reason.setter());
    let on_remove = Callback::from(move |_| {
        files::set_excuse(&id, None);
        after_render(|| browser::focus(HEADING_ID));
    });
    let summary = (current.as_ref()).map(|it| Feedback::new(Tone::Info, format!("Excused: {it}")));
    html! {
        <div class="form override-form excuse-form" {onkeydown}>
            { text_element("p", "muted", EXCUSE_HELP) }
            { text_field("Reason for the excuse", &reason, Callback::from(move |text| set_reason.set(text))) }
            <p class="row">
                { button("Excuse", on_excuse.reform(|_| ())) }
                if current.is_some() {
                    { button("Remove excuse", on_remove) }
                }
            </p>
            { status((*error).clone().or(summary)) }
        </div>
    }
}
