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

const LEGEND: &str = "Each lesson shows the learner's best achievement. The score comes from the \
    exam that you assigned. If you didn't choose one, it comes from the learner's first exam, or \
    else their best practice result. Watched lessons don't count as completed. Unverified \
    progress has no recording to confirm it. A learner's score is pending until all of their work \
    is verified or overridden. A lesson marked \
    \"Added later\" wasn't in the learner's version of the course, so it doesn't affect their score.";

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
                        { primary_button("Export gradebook", on_export.clone()) }
                    </div>
                </div>
                { assigned_exams::chooser(&class.files, report) }
                { table(class, report) }
                <p class="small-print">{ LEGEND }</p>
                { missed_questions(report) }
            </>
        }
    };
    class.courses.iter().map(section).collect()
}

fn table(class: &Class, report: &CourseReport) -> Html {
    let titles = ["Learner", "Completed"]
        .into_iter()
        .chain(report.lessons.iter().copied());
    let headings = titles.map(|title| html! { <th scope="col">{ title }</th> });
    let rows = report.rows.iter().map(|learner| row(class, learner));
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

fn row(class: &Class, learner: &CourseRow) -> Html {
    let cells = learner.lessons.iter().map(|lesson| cell(class, lesson));
    html! {
        <tr>
            <th scope="row">
                <div>{ text_node(&escape_control(&learner.name)) }</div>
                { for learner.warnings().map(warning) }
            </th>
            <td>
                <div>{ format!("{} of {}", learner.completed(), learner.total()) }</div>
                <div class="muted">{ format!("Score: {}", learner.score_label()) }</div>
            </td>
            { for cells }
        </tr>
    }
}

fn cell(class: &Class, lesson: &LessonGrade) -> Html {
    let label = lesson.label();
    let mut children = vec![match lesson.result {
        Some(index) => html! { <a href={details_hash(class, index)}>{ label }</a> },
        None => text_element("div", "muted", &label),
    }];
    children.extend(
        lesson
            .score_label()
            .map(|score| text_element("div", "", &score)),
    );
    let is_missing = lesson.source == Some(ScoreSource::MissingExam);
    children.extend(lesson.source_label().map(|label| {
        if lesson.grade_override.is_some() {
            html! { <Badge {label} tone={Tone::Info} /> }
        } else if is_missing {
            html! { <Badge {label} tone={Tone::Warning} /> }
        } else {
            text_element("div", "muted", &label)
        }
    }));
    // The labels already cover a result that wasn't verified and a missing exam.
    let is_labeled = |kind| match kind {
        WarningKind::NotVerified => lesson.percent.is_none(),
        WarningKind::NotAnExam => is_missing,
        _ => false,
    };
    let warnings = lesson.own_warnings();
    children.extend(warnings.filter(|kind| !is_labeled(*kind)).map(warning));
    children.extend(lesson_score::form_link(lesson));
    let has_full_score = lesson.percent == Some(100);
    group(
        "td",
        if has_full_score { "is-earned" } else { "" },
        children,
    )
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
