//! The sortable table of grades, with one row per learner.

use std::{cmp::Reverse, rc::Rc};

use dojo_base::text::escape_control;
use dojo_classroom::results::{Grade, WarningKind};
use dojo_lab::course::Achievement;
use yew::prelude::*;

use super::files::Class;
use crate::web::{
    elements::{safe_text, text_element},
    lesson::achievement_badge,
    pages::outcome_badge,
    ui::{Badge, Button, Icon, Tone, Variant},
};

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Column {
    #[default]
    Learner,
    Result,
    Points,
    Time,
    Verification,
    Warnings,
}

const COLUMNS: [(Column, &str); 6] = [
    (Column::Learner, "Learner"),
    (Column::Result, "Result"),
    (Column::Points, "Points"),
    (Column::Time, "Time"),
    (Column::Verification, "Verification"),
    (Column::Warnings, "Warnings"),
];

/// The order of the table's rows.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Sort {
    column: Column,
    descending: bool,
}

#[derive(PartialEq, Properties)]
pub(crate) struct GradeTableProps {
    pub class: Rc<Class>,
    /// An index into [`Class::exercises`].
    pub exercise: usize,
    pub sort: Sort,
    pub on_sort: Callback<Sort>,
    /// Receives the index of the result whose details the instructor wants to see.
    pub on_select: Callback<usize>,
}

#[function_component]
pub(crate) fn GradeTable(props: &GradeTableProps) -> Html {
    let results = &props.class.files.results;
    let mut grades: Vec<_> = props.class.exercises[props.exercise]
        .grades
        .iter()
        .collect();
    // The grades start out sorted by learner, and these sorts are stable.
    match props.sort.column {
        Column::Learner => {}
        Column::Result => grades.sort_by_key(|grade| grade.outcome),
        Column::Points => grades.sort_by_key(|grade| grade.final_points()),
        Column::Time => grades.sort_by_key(|grade| grade.seconds),
        Column::Verification => grades.sort_by_key(|grade| results[grade.index].verdict.label()),
        Column::Warnings => grades.sort_by_key(|grade| Reverse(grade.warnings.len())),
    }
    if props.sort.descending {
        grades.reverse();
    }

    let headings = COLUMNS.map(|(column, label)| heading(column, label, props));
    let rows = grades
        .into_iter()
        .map(|grade| row(grade, &props.class, &props.on_select));
    html! {
        <div
            class="card flush class-table"
            role="region"
            aria-label="Results by learner"
            tabindex="0"
        >
            <table>
                <thead>
                    <tr>
                        { for headings }
                        <th scope="col"><span class="visually-hidden">{ "Details" }</span></th>
                    </tr>
                </thead>
                <tbody>{ for rows }</tbody>
            </table>
        </div>
    }
}

/// Returns the element ID of the button that opens the result at `index`.
pub(crate) fn details_button_id(index: usize) -> String {
    format!("result-{index}")
}

fn heading(column: Column, label: &'static str, props: &GradeTableProps) -> Html {
    let order = (props.sort.column == column).then_some(if props.sort.descending {
        ("descending", Icon::ChevronDown)
    } else {
        ("ascending", Icon::ChevronUp)
    });
    let next = Sort {
        column,
        descending: order.is_some() && !props.sort.descending,
    };
    html! {
        <th scope="col" aria-sort={order.map(|(name, _)| name)}>
            <Button
                {label}
                class="icon-last"
                icon={order.map(|(_, icon)| icon)}
                variant={Variant::Quiet}
                onclick={props.on_sort.reform(move |_| next)}
            />
        </th>
    }
}

fn row(grade: &Grade, class: &Class, on_select: &Callback<usize>) -> Html {
    let index = grade.index;
    let checked = &class.files.results[index];
    let name = escape_control(&checked.result.name);
    let score = grade
        .final_points_text()
        .map(|points| format!("{points} of {}", class.files.total_points(index)));
    let time = grade.seconds.map(dojo_view::format_stopwatch);
    // Completed would only repeat the result.
    let achievement = grade
        .best_achievement
        .filter(|it| *it != Achievement::Completed)
        .map(|it| html! { <>{ " " }{ achievement_badge(it) }</> });
    let verification = if checked.is_verified() {
        html! { checked.verdict.label() }
    } else {
        html! { <Badge label={checked.verdict.label()} tone={Tone::Warning} /> }
    };
    // The Verification column already covers a result that wasn't verified.
    let warnings = grade
        .warning_kinds()
        .into_iter()
        .filter(|kind| *kind != WarningKind::NotVerified)
        .map(|kind| {
            let label = match kind {
                WarningKind::Deleted => {
                    escape_control(&format!("Deleted {}", checked.deleted_summary())).into_owned()
                }
                _ => kind.label().to_owned(),
            };
            html! { <Badge {label} tone={Tone::Warning} /> }
        });

    html! {
        <tr key={index}>
            <th scope="row">{ safe_text(&name) }</th>
            <td>{ outcome_badge(grade.outcome) }{ achievement }</td>
            { text_element("td", "number", score.as_deref().unwrap_or("–")) }
            { text_element("td", "number", time.as_deref().unwrap_or("–")) }
            <td>{ verification }</td>
            <td>
                <div class="row">
                    if grade.grade_override.is_some() {
                        <Badge label="Overridden" tone={Tone::Info} />
                    }
                    { for warnings }
                </div>
            </td>
            <td>
                <Button
                    id={details_button_id(index)}
                    label="Details"
                    name={format!("Details: {name}")}
                    variant={Variant::Quiet}
                    onclick={on_select.reform(move |_| index)}
                />
            </td>
        </tr>
    }
}
