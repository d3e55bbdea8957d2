//! Exports course grades as CSV, with one row per learner and course.

use super::{CourseReport, CourseRow, LessonGrade, original_lessons::is_original};
use crate::results::spreadsheet;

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

/// One of a lesson's columns.
struct Field {
    /// What follows the lesson's title in the header.
    suffix: &'static str,
    cell: fn(&LessonGrade) -> Option<String>,
}

static SCORE_FIELDS: [Field; 2] = [
    Field {
        suffix: "",
        cell: |lesson| Some(lesson.label()),
    },
    Field {
        suffix: " (%)",
        cell: |lesson| Some(spreadsheet::number(lesson.percent)),
    },
];

static SOURCE_FIELDS: [Field; 3] = [
    Field {
        suffix: " (source)",
        cell: |lesson| Some(lesson.source?.name().to_owned()),
    },
    Field {
        suffix: " (exercise)",
        cell: |lesson| Some(lesson.version?.id().to_owned()),
    },
    Field {
        suffix: " (override)",
        cell: |lesson| {
            (lesson.lesson_override.excuse.clone())
                .or_else(|| Some(lesson.grade_override.as_ref()?.reason.clone()))
        },
    },
];

/// A field of one lesson in one course.
struct Column<'a> {
    report: &'a CourseReport,
    /// The lesson's position in the course.
    lesson: usize,
    field: &'static Field,
}

impl Column<'_> {
    fn header(&self) -> String {
        format!("{}{}", self.report.lessons[self.lesson], self.field.suffix)
    }

    fn cell(&self, report: &CourseReport, row: &CourseRow) -> String {
        if report.course == self.report.course {
            (self.field.cell)(&row.lessons[self.lesson]).unwrap_or_default()
        } else {
            String::new()
        }
    }
}

/// Formats one gradebook, with a status, a percentage, and the score's source for each lesson. If
/// there are several courses, a row leaves the other courses' columns empty.
pub fn course_gradebook_csv(reports: &[CourseReport]) -> String {
    let (before_summary, after_summary) = lesson_columns(reports);
    let headers: Vec<_> = (FIRST_HEADERS.map(str::to_owned).into_iter())
        .chain(before_summary.iter().map(Column::header))
        .chain(SUMMARY_HEADERS.map(str::to_owned))
        .chain(after_summary.iter().map(Column::header))
        .collect();

    let mut rows = Vec::new();
    for report in reports {
        for row in &report.rows {
            let mut cells = vec![
                row.name.clone(),
                report.course.title.to_owned(),
                spreadsheet::number(row.percent()),
            ];
            let totals = [row.completed(), row.total(), row.correct, row.answered];
            cells.extend(totals.map(|total| total.to_string()));
            cells.extend(before_summary.iter().map(|column| column.cell(report, row)));
            cells.extend([warnings(report, row), row.files.join(" | ")]);
            cells.extend(after_summary.iter().map(|column| column.cell(report, row)));
            rows.push(cells);
        }
    }
    let headers: Vec<_> = headers.iter().map(String::as_str).collect();
    dojo_view::spreadsheet::write(&headers, rows)
}

/// Returns the columns that come before and after [`SUMMARY_HEADERS`]. Scripts depend on the
/// positions of the original lessons' columns, so a lesson that was added later goes at the end.
fn lesson_columns(reports: &[CourseReport]) -> (Vec<Column<'_>>, Vec<Column<'_>>) {
    let (mut scores, mut sources, mut added) = (Vec::new(), Vec::new(), Vec::new());
    for report in reports {
        for (lesson, versions) in report.course.lessons().into_iter().enumerate() {
            let column = |field| Column {
                report,
                lesson,
                field,
            };
            if is_original(versions) {
                scores.extend(SCORE_FIELDS.iter().map(column));
                sources.extend(SOURCE_FIELDS.iter().map(column));
            } else {
                added.extend(SCORE_FIELDS.iter().chain(&SOURCE_FIELDS).map(column));
            }
        }
    }
    sources.append(&mut added);
    (scores, sources)
}

fn warnings(report: &CourseReport, row: &CourseRow) -> String {
    let mut warnings: Vec<_> = row.warnings().map(|kind| kind.label().to_owned()).collect();
    for (title, lesson) in report.lessons.iter().zip(&row.lessons) {
        warnings.extend(
            lesson
                .own_warnings()
                .map(|kind| format!("{title}: {}", kind.label())),
        );
    }
    warnings.join(" | ")
}
