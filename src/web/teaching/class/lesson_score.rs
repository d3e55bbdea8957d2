//! Lets the instructor score a learner's lesson when no result can, such as for an excused absence.

use dojo_base::text::escape_control;
use dojo_classroom::results::{LessonGrade, LessonOverride, ScoreSource};
use yew::prelude::*;

use super::{
    details::HEADING_ID,
    files::{self, Class},
    override_form::OverrideForm,
};
use crate::web::{
    browser,
    effects::after_render,
    elements::{link, safe_text, text_element},
    teaching::page_hash,
    ui::{Button, Icon},
};

const HELP: &str = "To excuse an absence or to grade work that couldn't be verified, enter this \
    lesson's percentage. It counts until you remove it, even if the learner sends more work.";

fn query(lesson: &LessonGrade) -> String {
    format!("lesson={}", lesson.lesson_override.id)
}

/// Links to the form if the lesson has an override or needs one.
pub(super) fn form_link(lesson: &LessonGrade) -> Option<Html> {
    let label = if lesson.lesson_override.grade.is_some() {
        "Edit override"
    } else if lesson.is_pending() {
        "Override"
    } else if lesson.source == Some(ScoreSource::MissingExam) && lesson.grade_override.is_none() {
        "Excuse"
    } else {
        return None;
    };
    let href = page_hash(&format!("results?{}", query(lesson)));
    Some(html! { <div class="no-print">{ link(&href, label) }</div> })
}

/// Renders the form that the URL's query string selects, if any.
pub(super) fn selected(class: &Class, selection: &str) -> Option<Html> {
    class.courses.iter().find_map(|report| {
        report.rows.iter().find_map(|row| {
            let mut lessons = report.lessons.iter().zip(&row.lessons);
            let (&title, lesson) = lessons.find(|(_, lesson)| query(lesson) == selection)?;
            let learner = row.name.clone();
            Some(
                html! { <LessonScore key={selection} {learner} {title} lesson={lesson.clone()} /> },
            )
        })
    })
}

#[derive(PartialEq, Properties)]
struct LessonScoreProps {
    learner: String,
    title: &'static str,
    lesson: LessonGrade,
}

#[function_component]
fn LessonScore(props: &LessonScoreProps) -> Html {
    use_effect_with((), |()| browser::focus(HEADING_ID));
    let on_close = |_| {
        browser::navigate(&page_hash("results"));
        after_render(|| browser::focus("main"));
    };
    let LessonOverride { id, grade } = props.lesson.lesson_override.clone();
    html! {
        <section class="form" aria-labelledby={HEADING_ID}>
            <div class="exercise-header no-print">
                <Button label="All learners" icon={Icon::ArrowLeft} onclick={on_close} />
            </div>
            <h2 id={HEADING_ID} tabindex="-1">{ safe_text(&escape_control(&props.learner)) }</h2>
            <p>{ props.title }{ ": " }{ props.lesson.label() }</p>
            { text_element("p", "muted", HELP) }
            <OverrideForm
                total={LessonOverride::TOTAL}
                current={grade}
                is_open=true
                on_change={move |grade| files::set_lesson_override(&id, grade)}
            />
        </section>
    }
}
