//! Exports course grades as CSV, with one row per learner and course.

use super::{CourseReport, CourseRow};
use crate::results::{WarningKind, spreadsheet};

const FIRST_HEADERS: [&str; 7] = [
    "Learner",
    "Course",
    "Course (%)",
    "Lessons completed",
    "Total lessons",
    "Correct first answers (unverified)",
    "Questions answered (unverified)",
];

const LAST_HEADERS: [&str; 2] = ["Warnings", "Files"];

/// Formats one gradebook, with a status and a percentage for each lesson. If there are several
/// courses, a row leaves the other courses' columns empty.
pub fn course_gradebook_csv(reports: &[CourseReport]) -> String {
    let lesson_headers: Vec<_> = reports
        .iter()
        .flat_map(|report| &report.lessons)
        .flat_map(|&title| [title.to_owned(), format!("{title} (%)")])
        .collect();
    let mut headers = FIRST_HEADERS.to_vec();
    headers.extend(lesson_headers.iter().map(String::as_str));
    headers.extend(LAST_HEADERS);

    let mut rows = Vec::new();
    let mut first_column = FIRST_HEADERS.len();
    for report in reports {
        for row in &report.rows {
            let mut cells = vec![row.name.clone(), report.course.title.to_owned()];
            let totals = [
                row.percent(),
                row.completed(),
                row.lessons.len(),
                row.correct,
                row.answered,
            ];
            cells.extend(totals.map(|total| total.to_string()));
            cells.resize(first_column, String::new());
            for lesson in &row.lessons {
                cells.extend([lesson.label(), spreadsheet::number(lesson.percent)]);
            }
            cells.resize(headers.len() - LAST_HEADERS.len(), String::new());
            cells.extend([warnings(report, row), row.files.join(" | ")]);
            rows.push(cells);
        }
        first_column += 2 * report.lessons.len();
    }
    spreadsheet::write(&headers, rows)
}

fn warnings(report: &CourseReport, row: &CourseRow) -> String {
    let mut warnings = Vec::new();
    if row.has_namesake {
        warnings.push(WarningKind::SameName.label().to_owned());
    }
    for (title, lesson) in report.lessons.iter().zip(&row.lessons) {
        warnings.extend(
            lesson
                .warnings
                .iter()
                .map(|kind| format!("{title}: {}", kind.label())),
        );
    }
    warnings.join(" | ")
}
