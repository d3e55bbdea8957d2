//! `hsm-dojo verify`: reruns the input recorded in each result file to confirm the outcome that the
//! file reports.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use dojo_base::{
    saved,
    text::{escape_bidi, escape_control},
};
use dojo_classroom::results::{
    self, CheckedResult, ClassReport, CourseReport, ExamEnd, Grade, LessonVersion, Submissions,
    WarningKind,
};
use serde_json::{Value, json};

use super::{course_report, input_file};
use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    terminal::screen::{self, Screen},
};

/// Exit status if any file is unreadable, was edited, or failed verification.
const EXIT_FAILED: i32 = 1;

/// Exit status if there were no failures but this version of HSM Dojo couldn't replay some files.
const EXIT_UNVERIFIED: i32 = 3;

/// Fails if the options conflict, or if there's no file.
fn check_usage(args: &CommandArgs) -> Result<(), Failure> {
    let is_table = args.json || args.csv;
    let message = if args.operands.is_empty() {
        "'verify' requires a result file"
    } else if args.json && args.csv {
        "--json and --csv can't be used together"
    } else if args.gradebook && is_table {
        "--gradebook can't be used with --json or --csv"
    } else if let Some(exam) = (args.exams.iter()).find(|it| args.optional_exams.contains(it)) {
        &format!(
            "--exam and --no-exam both name {}. Remove one of them",
            exam.id()
        )
    } else if is_table && args.exams.len() + args.optional_exams.len() > 0 {
        "--exam applies only to course grades, so it can't be used with --json or --csv"
    } else {
        return Ok(());
    };
    Err(Subcommand::Verify.usage_error(message))
}

/// Runs `hsm-dojo verify`. If a file can't be read, prints a notice and continues with the rest.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    check_usage(&command_args)?;
    let CommandArgs {
        operands,
        json,
        csv,
        gradebook,
        exams,
        optional_exams,
        ..
    } = command_args;

    let mut submissions = Submissions::default();
    for exam in exams.iter().chain(&optional_exams) {
        submissions.set_assigned_exam(*exam, exams.contains(exam));
    }
    let mut has_unreadable_file = false;
    for path in operands.iter().map(Path::new) {
        let file = path.display().to_string();
        let check = |text: String| Submissions::check_blocking(&file, &text, dojo_jobs::run);
        match input_file::read(path).and_then(check) {
            Ok(contents) => {
                if contents.results.is_empty() {
                    screen::print_notice(&escape(&format!(
                        "{file} has no recorded attempts to verify."
                    )));
                }
                submissions.append(contents);
            }
            Err(reason) => {
                has_unreadable_file = true;
                screen::print_notice(&escape(&format!("Couldn't verify {file}: {reason}.")));
            }
        }
    }

    let reports = &submissions.results;
    let grades = results::grades(reports);
    let courses = CourseReport::all(&submissions, &grades);
    if !check_exams(&exams, &submissions, &courses) {
        return Ok(EXIT_FAILED);
    }
    if !json && !csv {
        ask_about_exams(&submissions, &courses);
    }
    // A file that duplicates another one has no grade.
    let grades: BTreeMap<_, _> = grades.iter().map(|grade| (grade.index, grade)).collect();
    let graded_reports = reports
        .iter()
        .enumerate()
        .map(|(index, report)| (report, grades.get(&index).copied()));
    let output = if json {
        graded_reports
            .map(|(report, grade)| to_json(report, grade) + "\n")
            .collect()
    } else if csv {
        results::csv(reports)
    } else if gradebook {
        if courses.is_empty() {
            screen::print_notice(
                "--gradebook needs a course result. For other results, use --csv.",
            );
            return Ok(EXIT_FAILED);
        }
        print_gradebook_problems(&submissions, &courses);
        results::course_gradebook_csv(&courses)
    } else {
        // A course result holds many results, but one version saved them all.
        let mut files = BTreeSet::new();
        graded_reports
            .flat_map(|(report, grade)| {
                let mut grade = grade.cloned();
                if let Some(Grade { warnings, .. }) = &mut grade {
                    warnings.retain(|warning| {
                        warning.kind != WarningKind::OtherVersion || files.insert(&report.file)
                    });
                }
                report_lines(report, grade.as_ref())
            })
            .chain(courses.iter().flat_map(course_report::lines))
            .chain(class_lines(&submissions))
            .map(|line| escape(&line) + "\n")
            .collect()
    };
    Screen::new().print(&output)?;

    if has_unreadable_file || reports.iter().any(|report| report.verdict.is_invalid()) {
        return Ok(EXIT_FAILED);
    }
    let (verified, total) = submissions.count_verified();
    Ok(if verified == total {
        0
    } else {
        EXIT_UNVERIFIED
    })
}

/// Prints a notice about any `--exam` that looks like a mistake. Returns `false` if one of them
/// isn't part of any of the `courses`.
fn check_exams(
    exams: &[LessonVersion],
    submissions: &Submissions,
    courses: &[CourseReport],
) -> bool {
    for &exam in exams {
        let id = exam.id();
        let mut lessons = courses.iter().flat_map(|report| report.course.lessons());
        if !lessons.any(|lesson| LessonVersion::all(lesson).any(|version| version == exam)) {
            screen::print_notice(&format!(
                "--exam {id} needs a course result that covers that lesson. Check the ID and the \
                 files."
            ));
            return false;
        }
        if !submissions.has_exam(exam) {
            screen::print_notice(&format!(
                "No one submitted a verified exam for {id}. Check that it's the version you \
                 assigned."
            ));
        }
    }
    true
}

fn ask_about_exams(submissions: &Submissions, courses: &[CourseReport]) {
    for (title, lesson) in courses.iter().flat_map(CourseReport::undecided_exams) {
        if let Some(exam) = LessonVersion::all(lesson).find(|it| submissions.has_exam(*it)) {
            let id = exam.id();
            screen::print_notice(&format!(
                "Only some learners took \"{title}\" as an exam. To score the others, add --exam {id} \
                 if you assigned it, or --no-exam {id} if you didn't."
            ));
        }
    }
}

/// Names the files that are duplicates or weren't verified, and explains each empty course
/// percentage, on standard error.
fn print_gradebook_problems(submissions: &Submissions, courses: &[CourseReport]) {
    let reports = &submissions.results;
    let unverified = reports.iter().filter(|report| !report.is_verified());
    let messages = unverified
        .map(|report| {
            format!(
                "{} ({}): {}",
                report.file, report.result.exercise, report.verdict
            )
        })
        .chain(submissions.skipped(&ClassReport::new(reports)));
    for message in messages {
        screen::print_notice(&escape(&message));
    }
    for report in courses {
        for row in report.rows.iter().filter(|row| row.percent().is_none()) {
            screen::print_notice(&escape(&format!(
                "{}'s score in {} is {}.",
                row.name,
                report.course.title,
                row.score_label()
            )));
        }
    }
}

/// Escapes control and bidirectional formatting characters, since result files are untrusted.
fn escape(line: &str) -> String {
    escape_bidi(&escape_control(line)).into_owned()
}

fn report_lines(report: &CheckedResult, grade: Option<&Grade>) -> Vec<String> {
    let CheckedResult {
        file,
        result,
        verdict,
        ..
    } = report;
    let mut lines = vec![
        format!("{file}: {verdict}"),
        format!(
            "  {}: {} ({}), saved {}",
            result.name, result.title, result.exercise, result.date
        ),
    ];

    // Don't repeat the claims in a file that can't be trusted.
    let attempts = if verdict.is_invalid() {
        &[]
    } else {
        result.attempts.as_slice()
    };
    for (index, attempt) in attempts.iter().enumerate() {
        let exam = attempt
            .start
            .exam
            .map(|minutes| format!(", {minutes}-minute exam"))
            .unwrap_or_default();
        let counts = if result.graded_index() == Some(index) && result.attempts.len() > 1 {
            " (this attempt counts)"
        } else {
            ""
        };
        lines.push(format!(
            "  attempt {}{exam}{counts}: {}; {}",
            index + 1,
            attempt.claim.status(),
            attempt.claim.stats()
        ));
        if let Some(summary) = attempt.claim.review_summary() {
            lines.push(format!("    readiness review: {summary}"));
        }
    }
    lines.extend(grade.into_iter().flat_map(grade_lines));
    lines
}

fn grade_lines(grade: &Grade) -> Vec<String> {
    let mut summary = format!("  result: {}", grade.outcome.label());
    if let Some(((met, total), seconds)) = grade.score.zip(grade.seconds) {
        let time = dojo_view::format_duration(seconds);
        summary += &format!(
            ", {met} of {} in {time}",
            dojo_base::text::pluralize(total, "goal")
        );
        if let Some(points) = grade.points.filter(|points| *points != met) {
            summary += &format!(" ({})", dojo_base::text::pluralize(points, "point"));
        }
    }
    // A broken safeguard is among the warnings.
    let missed = (grade.goals.iter()).filter(|goal| !goal.met && !goal.safeguard);
    let warnings = grade.warnings.iter();
    [summary]
        .into_iter()
        .chain(missed.map(|goal| format!("  missed: {}", goal.text)))
        .chain(warnings.map(|warning| format!("  warning: {}", warning.message)))
        .collect()
}

/// Formats the class summary: the most common mistakes, then the duplicate files that were skipped.
fn class_lines(submissions: &Submissions) -> Vec<String> {
    let report = ClassReport::new(&submissions.results);
    let skipped = submissions.skipped(&report);
    let mistakes = report.mistakes;
    let mut lines = Vec::new();
    if !mistakes.is_empty() {
        lines.extend([String::new(), "Mistakes, most common first:".to_owned()]);
        for mistake in &mistakes {
            lines.push(format!(
                "  {} ({})",
                mistake.text,
                mistake.learners.join(", ")
            ));
        }
    }
    if !skipped.is_empty() {
        lines.push(String::new());
        lines.extend(skipped);
    }
    lines
}

fn to_json(report: &CheckedResult, grade: Option<&Grade>) -> String {
    let CheckedResult {
        file,
        result,
        verdict,
        ..
    } = report;
    let attempts = result.attempts.iter().enumerate().map(|(index, attempt)| {
        let counts = result.graded_index() == Some(index);
        json!({
            "began": attempt.began,
            "ended": attempt.ended,
            "exam": attempt.start.exam,
            "counts": counts,
            "claim": attempt.claim,
        })
    });
    saved::write(&json!({
        "file": file,
        "check": verdict.name(),
        "message": verdict.to_string(),
        "remarks": results::remarks(result),
        "name": result.name,
        "date": result.date,
        "exercise": result.exercise,
        "title": result.title,
        "version": result.version,
        "attempts": attempts.collect::<Vec<_>>(),
        "grade": grade.map(grade_json),
    }))
}

fn grade_json(grade: &Grade) -> Value {
    let warnings = grade
        .warnings
        .iter()
        .map(|warning| json!({ "kind": warning.kind.name(), "message": warning.message }));
    json!({
        "result": grade.outcome.name(),
        "goals_met": grade.score.map(|(met, _)| met),
        "goals_total": grade.score.map(|(_, total)| total),
        "points": grade.points,
        "achievement": grade.achievement,
        "best_achievement": grade.best_achievement,
        "goals": grade.goals,
        "elapsed_seconds": grade.seconds,
        "exam_end": grade.exam_end.map(ExamEnd::name),
        "warnings": warnings.collect::<Vec<_>>(),
    })
}
