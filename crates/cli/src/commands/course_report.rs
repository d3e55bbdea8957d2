//! Formats the course section of `hsm-dojo verify`'s output.

use dojo_classroom::results::CourseReport;

/// Lists each learner's lessons, and then the missed questions. The caller escapes the lines.
pub(super) fn lines(report: &CourseReport) -> Vec<String> {
    let mut lines = vec![String::new(), format!("Course: {}", report.course.title)];
    let lengths = report.lessons.iter().map(|title| title.chars().count());
    let width = lengths.max().unwrap_or_default();
    for row in &report.rows {
        lines.push(format!(
            "  {}: {} of {} lessons completed, {}{} ({})",
            row.name,
            row.completed(),
            row.total(),
            if row.percent().is_some() {
                ""
            } else {
                "score "
            },
            row.score_label(),
            row.files.join(", ")
        ));
        for kind in row.warnings() {
            lines.push(format!("    warning: {}", kind.label()));
        }
        for (title, lesson) in report.lessons.iter().zip(&row.lessons) {
            let mut parts = vec![lesson.label()];
            parts.extend(lesson.score_label());
            parts.extend(lesson.source_label());
            parts.extend(lesson.own_warnings().map(|kind| kind.label().to_owned()));
            lines.push(format!("    {title:width$}  {}", parts.join("; ")));
        }
    }

    if !report.missed_questions.is_empty() {
        let heading = "Most missed questions (first answers, unverified):";
        lines.extend([String::new(), heading.to_owned()]);
        lines.extend(report.missed_questions.iter().map(|question| {
            format!(
                "  {} of {}: {} ({})",
                question.missed, question.answered, question.text, question.lesson
            )
        }));
    }
    lines
}
