//! Warns about skipped and repeated exams, across all of a lesson's versions.

use std::collections::{BTreeMap, BTreeSet};

use dojo_lab::{Start, course::Exercise};

use super::{
    AttemptEntry, CheckedResult, Grade, ResultFile, Warning, WarningKind, other_versions,
    remarks::warnings_in,
};

/// Returns the graded attempt if it's an exam.
pub(super) fn graded_exam(result: &ResultFile) -> Option<&AttemptEntry> {
    result.graded().filter(|it| it.start.exam.is_some())
}

/// Returns `true` if one learner's results for a lesson show more than one exam.
pub(super) fn has_retake<'a>(mut results: impl Iterator<Item = &'a ResultFile>) -> bool {
    let mut first = None;
    results.any(|result| {
        let mut warnings = warnings_in(result).into_iter();
        warnings.any(|warning| warning.kind == WarningKind::Retake)
            || exams(result).any(|(start, _)| *first.get_or_insert(start) != start)
    })
}

/// Iterates over how and when each exam began, including those in the lesson's other versions.
fn exams(result: &ResultFile) -> impl Iterator<Item = (&Start, &str)> {
    let graded = result.graded().map(|it| (&it.start, it.began.as_str()));
    let related = result
        .related
        .iter()
        .map(|it| (&it.start, it.began.as_str()));
    graded
        .into_iter()
        .chain(related)
        .filter(|(start, _)| start.exam.is_some())
}

/// A class's results for all versions of one lesson.
#[derive(Default)]
struct LessonResults<'a> {
    /// The results that weren't rejected, by lowercase name.
    by_name: BTreeMap<String, Vec<&'a CheckedResult>>,
    /// The number of verified exams, by exercise ID.
    exam_counts: BTreeMap<&'a str, usize>,
}

/// Adds the warnings that depend on who took which version of a lesson as an exam.
pub(super) fn add(results: &[CheckedResult], grades: &mut [Grade]) {
    let mut lesson_ids = BTreeMap::new();
    let mut lessons: BTreeMap<_, LessonResults<'_>> = BTreeMap::new();
    for checked in grades.iter().map(|grade| &results[grade.index]) {
        let exercise = checked.result.exercise.as_str();
        let id = lesson_ids
            .entry(exercise)
            .or_insert_with(|| lesson_id(exercise));
        lessons.entry(*id).or_default().add(checked);
    }
    for grade in grades {
        let checked = &results[grade.index];
        let lesson = &lessons[lesson_ids[checked.result.exercise.as_str()]];
        grade.warnings.extend(match graded_exam(&checked.result) {
            Some(exam) => lesson.retake(checked, exam),
            None => lesson.not_an_exam(checked),
        });
        grade.warnings.sort_by_key(|warning| warning.kind);
    }
}

/// Returns the same ID for every version of a lesson.
fn lesson_id(exercise: &str) -> &str {
    other_versions(exercise)
        .into_iter()
        .fold(exercise, |id, version| id.min(version.id))
}

impl<'a> LessonResults<'a> {
    fn add(&mut self, checked: &'a CheckedResult) {
        let result = &checked.result;
        if !checked.verdict.is_invalid() {
            let name = result.name.to_lowercase();
            self.by_name.entry(name).or_default().push(checked);
        }
        if checked.is_verified() && graded_exam(result).is_some() {
            *self.exam_counts.entry(&result.exercise).or_default() += 1;
        }
    }

    fn exam_count(&self, exercise: &str) -> usize {
        self.exam_counts.get(exercise).copied().unwrap_or_default()
    }

    /// Iterates over the same learner's results for the lesson's other versions.
    fn other_work(&self, checked: &CheckedResult) -> impl Iterator<Item = &'a ResultFile> {
        let name = checked.result.name.to_lowercase();
        let namesakes = self.by_name.get(&name).map_or(&[][..], Vec::as_slice);
        // Two files for one exercise can be from two people who have the same name.
        let exercises: BTreeSet<_> = namesakes.iter().map(|it| &it.result.exercise).collect();
        let is_one_person = exercises.len() == namesakes.len();
        namesakes
            .iter()
            .filter(move |other| {
                is_one_person
                    || (other.file == checked.file && other.result.date == checked.result.date)
            })
            .map(|other| &other.result)
            .filter(|other| other.exercise != checked.result.exercise)
    }

    fn not_an_exam(&self, practice: &CheckedResult) -> Option<Warning> {
        let exercise = practice.result.exercise.as_str();
        let (&usual, _) = self.exam_counts.iter().max_by_key(|(_, count)| **count)?;
        // An exam in a less common version doesn't excuse practicing the one that the class took.
        let took_exam = self.other_work(practice).any(|other| {
            graded_exam(other).is_some()
                && self.exam_count(&other.exercise) >= self.exam_count(exercise)
        });
        if took_exam {
            return None;
        }
        let exam = if self.exam_count(exercise) > 0 {
            "the exercise".to_owned()
        } else {
            format!("\"{}\"", Exercise::find(usual)?.title())
        };
        let message =
            format!("This is a practice result, but other learners took {exam} as an exam.");
        Some(Warning::new(WarningKind::NotAnExam, &message))
    }

    fn retake(&self, checked: &CheckedResult, exam: &AttemptEntry) -> Option<Warning> {
        let (other, began) = self
            .other_work(checked)
            .flat_map(exams)
            .chain(exams(&checked.result))
            .filter(|(start, _)| start.lesson != exam.start.lesson)
            // ISO 8601 timestamps in UTC sort chronologically as strings.
            .min_by_key(|(_, began)| *began)?;
        let title = Exercise::find(other.lesson.as_deref()?)?.title();
        let order = if began < exam.began.as_str() {
            "before"
        } else {
            "after"
        };
        let message = format!("The learner also took \"{title}\" as an exam, {order} this one.");
        Some(Warning::new(WarningKind::Retake, &message))
    }
}
