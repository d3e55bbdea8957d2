//! Exports course grades as CSV, with one row per learner and course.

use super::{CourseReport, CourseRow, LessonGrade, LessonVersion, ScoreSource};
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

const SUMMARY_HEADERS: [&str; 2] = ["Warnings", "Files"];

/// The suffixes of each lesson's source columns. These columns come last, because the positions of
/// the others are stable.
const SOURCE_SUFFIXES: [&str; 3] = ["source", "exercise", "override"];

/// Formats one gradebook, with a status, a percentage, and the score's source for each lesson. If
/// there are several courses, a row leaves the other courses' columns empty.
pub fn course_gradebook_csv(reports: &[CourseReport]) -> String {
    let titles = || reports.iter().flat_map(|report| &report.lessons);
    let source_headers: Vec<_> = titles()
        .flat_map(|title| SOURCE_SUFFIXES.map(|suffix| format!("{title} ({suffix})")))
        .collect();
    let lesson_headers: Vec<_> = titles()
        .flat_map(|&title| [title.to_owned(), format!("{title} (%)")])
        .collect();
    let mut headers = FIRST_HEADERS.to_vec();
    headers.extend(lesson_headers.iter().map(String::as_str));
    headers.extend(SUMMARY_HEADERS);
    headers.extend(source_headers.iter().map(String::as_str));

    let mut rows = Vec::new();
    let mut earlier_lessons = 0;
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
            cells.resize(FIRST_HEADERS.len() + 2 * earlier_lessons, String::new());
            for lesson in &row.lessons {
                cells.extend([lesson.label(), spreadsheet::number(lesson.percent)]);
            }
            cells.resize(FIRST_HEADERS.len() + lesson_headers.len(), String::new());
            cells.extend([warnings(report, row), row.files.join(" | ")]);
            cells.resize(
                cells.len() + SOURCE_SUFFIXES.len() * earlier_lessons,
                String::new(),
            );
            cells.extend(row.lessons.iter().flat_map(source_cells));
            cells.resize(headers.len(), String::new());
            rows.push(cells);
        }
        earlier_lessons += report.lessons.len();
    }
    spreadsheet::write(&headers, rows)
}

fn source_cells(lesson: &LessonGrade) -> [String; SOURCE_SUFFIXES.len()] {
    [
        lesson.source.map(ScoreSource::name),
        lesson.version.map(LessonVersion::id),
        lesson.grade_override.as_ref().map(|it| it.reason.as_str()),
    ]
    .map(|cell| cell.unwrap_or_default().to_owned())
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
