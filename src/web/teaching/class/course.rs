//! A course's table of learners by lesson, and its most missed questions.

use std::rc::Rc;

use dojo_base::text::escape_control;
use dojo_classroom::results::{
    self, CourseReport, CourseRow, LessonGrade, MissedQuestion, ScoreSource, WarningKind,
};
use yew::prelude::*;

use super::{assigned_exams, details_hash, files::Class, lesson_score};
use crate::web::{
    browser,
    elements::{group, primary_button, text_element, text_node},
    ui::{Badge, Card, Tone},
};

/// How many missed questions are shown initially. The rest are collapsed.
const VISIBLE_QUESTIONS: usize = 5;

pub(super) fn reports(class: &Rc<Class>) -> Html {
    let on_export = {
        let class = Rc::clone(class);
        Callback::from(move |_| {
            let csv = results::course_gradebook_csv(&class.courses);
            browser::download("hsm-dojo-gradebook.csv", &csv);
        })
    };
    let section = |report: &CourseReport| {
        html! {
            <>
                <div class="exercise-header">
                    <h2>{ report.course.title }</h2>
                    <div class="row no-print">
                        { primary_button("Export course grades", on_export.clone()) }
                    </div>
                </div>
                { assigned_exams::questions(&class.files, report) }
                { table(class, report) }
                { assigned_exams::chooser(&class.files, report) }
                { missed_questions(report) }
            </>
        }
    };
    class.courses.iter().map(section).collect()
}

fn table(class: &Class, report: &CourseReport) -> Html {
    let titles = ["Learner", "Course score"]
        .into_iter()
        .chain(report.lessons.iter().copied());
    let headings = titles.map(|title| html! { <th scope="col">{ title }</th> });
    let rows = report
        .rows
        .iter()
        .map(|learner| row(class, report, learner));
    let name = format!("Grades for {}", report.course.title);
    html! {
        <div class="card flush course-grades" role="region" aria-label={name} tabindex="0">
            <table>
                <thead><tr>{ for headings }</tr></thead>
                <tbody>{ for rows }</tbody>
            </table>
        </div>
    }
}

fn row(class: &Class, report: &CourseReport, learner: &CourseRow) -> Html {
    let lessons = report.lessons.iter().zip(&learner.lessons);
    let cells = lessons.map(|(title, lesson)| cell(class, title, lesson));
    let score = match learner.percent() {
        Some(percent) => format!("{percent}%"),
        None if learner.total() == 0 => "Excused".to_owned(),
        None => "Pending".to_owned(),
    };
    html! {
        <tr>
            <th scope="row">
                <div>{ text_node(&escape_control(&learner.name)) }</div>
                { for learner.warnings().map(warning) }
            </th>
            <td class="course-score">
                <strong>{ score }</strong>
                <div class="muted">{ format!("{} of {} completed", learner.completed(), learner.total()) }</div>
            </td>
            { for cells }
        </tr>
    }
}

/// Shows a lesson's score, or why it has none. The result's details have the rest.
fn cell(class: &Class, title: &'static str, lesson: &LessonGrade) -> Html {
    let label = match lesson.score_label() {
        Some(score) if !lesson.is_pending() => score,
        _ if lesson.awaits_decision => "Pending".to_owned(),
        _ => lesson.label(),
    };
    let is_missing = lesson.source == Some(ScoreSource::MissingExam) && lesson.is_counted;
    let is_overridden = lesson.grade_override.is_some() && lesson.is_counted;
    // The labels already cover a result that wasn't verified and a missing exam.
    let is_labeled = |kind| match kind {
        WarningKind::NotVerified => lesson.percent.is_none(),
        WarningKind::NotAnExam => is_missing,
        _ => false,
    };
    let warnings = lesson.own_warnings().filter(|kind| !is_labeled(*kind));
    html! {
        <td class={classes!((lesson.percent == Some(100)).then_some("is-earned"))} data-label={title}>
            if let Some(index) = lesson.result {
                <a href={details_hash(class, index)}>{ label }</a>
            } else {
                { text_element("div", "muted", &label) }
            }
            if is_overridden {
                <Badge label="Overridden" tone={Tone::Info} />
            }
            if is_missing {
                <Badge label="Missed the exam" tone={Tone::Warning} />
            }
            { for warnings.map(warning) }
            { lesson_score::form_link(title, lesson) }
        </td>
    }
}

fn warning(kind: WarningKind) -> Html {
    html! { <Badge label={kind.label()} tone={Tone::Warning} /> }
}

fn missed_questions(report: &CourseReport) -> Html {
    let item = |question: &MissedQuestion| {
        let count = format!(
            "Missed by {} of {} in \"{}\"",
            question.missed, question.answered, question.lesson
        );
        let children = vec![
            text_element("p", "", &question.text),
            text_element("p", "muted", &count),
        ];
        group("li", "", children)
    };
    let list = |questions: &[MissedQuestion]| {
        group("ul", "divided-list", questions.iter().map(item).collect())
    };
    let questions = &report.missed_questions;
    let (first, rest) = questions.split_at(questions.len().min(VISIBLE_QUESTIONS));

    html! {
        <Card tag="section" title="Most missed questions">
            if first.is_empty() {
                <p>{ "No wrong answers recorded." }</p>
            } else {
                <p class="muted">
                    { "These are first answers. They're unverified and don't affect scores." }
                </p>
                { list(first) }
            }
            if !rest.is_empty() {
                <details>
                    <summary>{ format!("{} more", rest.len()) }</summary>
                    { list(rest) }
                </details>
            }
        </Card>
    }
}
