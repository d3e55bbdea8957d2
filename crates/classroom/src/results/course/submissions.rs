//! Verifies and collects the files that a class submits, for single exercises or whole courses.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_base::text::escape_control;
use dojo_lab::{
    ReplayRunner,
    course::{Achievement, Course, Exercise},
};
use dojo_lesson::Lesson;

use super::{CourseResult, LessonVersion};
use crate::results::{
    CheckedResult, ClassReport, GradeOverride, ParsedResult, ResultFile, check,
    exam_warnings::graded_exam,
};

/// The contents of any number of files, after verification.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Submissions {
    /// Every result, including those that are embedded in course results.
    pub results: Vec<CheckedResult>,
    /// The instructor's own scores, by [`LessonOverride::id`](super::LessonOverride::id).
    pub lesson_overrides: BTreeMap<String, GradeOverride>,
    /// The reason for each excused lesson, by the same IDs.
    pub excuses: BTreeMap<String, String>,
    pub(super) courses: Vec<CourseFile>,
    /// Whether each exercise was assigned as an exam, if the instructor has said.
    assigned_exams: BTreeMap<&'static str, bool>,
}

/// What a course result contains besides its results.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct CourseFile {
    file: String,
    name: String,
    date: String,
    pub course: &'static Course,
    /// One for each lesson in the course.
    pub progress: Vec<LessonProgress>,
    /// For each lesson in the course, whether the learner's release had it.
    pub covered: Vec<bool>,
}

/// The unverified progress in all of a lesson's versions.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LessonProgress {
    pub achievement: Option<Achievement>,
    pub answers: Vec<FirstAnswer>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct FirstAnswer {
    pub question_id: String,
    /// The question's wording, which comes from the lesson and never from the file.
    pub question: String,
    pub correct: bool,
}

/// Identifies a submitted file. Its name isn't enough, because a browser omits the directory.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Source<'a> {
    pub learner: &'a str,
    pub date: &'a str,
    pub file: &'a str,
}

impl<'a> Source<'a> {
    pub(super) fn of(checked: &'a CheckedResult) -> Self {
        Self {
            learner: &checked.result.name,
            date: &checked.result.date,
            file: &checked.file,
        }
    }
}

impl CourseFile {
    pub(super) fn source(&self) -> Source<'_> {
        Source {
            learner: &self.name,
            date: &self.date,
            file: &self.file,
        }
    }
}

/// A lowercase name, an exercise ID, and a random seed. Files that share one are from the same
/// learner in the same browser.
pub(super) type LabKey<'a> = (String, &'a str, u64);

pub(super) fn lab_keys(checked: &CheckedResult) -> impl Iterator<Item = LabKey<'_>> {
    let ResultFile {
        name,
        exercise,
        attempts,
        ..
    } = &checked.result;
    attempts
        .iter()
        .map(|attempt| (name.to_lowercase(), exercise.as_str(), attempt.start.seed))
}

impl Submissions {
    /// Reads a result or a course result and replays its attempts. `load` supplies the lessons.
    ///
    /// # Errors
    /// Returns a message for the user if the file is unreadable, it's a course result that was
    /// edited, or `load` fails.
    pub async fn check(
        file: &str,
        text: &str,
        mut load: impl AsyncFnMut(Exercise) -> Result<Rc<Lesson>, String>,
        runner: &mut impl ReplayRunner,
    ) -> Result<Self, String> {
        let mut submissions = Self::default();
        let results = match CourseResult::read(text)? {
            Some(contents) => {
                submissions
                    .courses
                    .push(course_file(file, &contents, &mut load).await?);
                let intact = |result| ParsedResult {
                    result,
                    first_edit: None,
                };
                contents.results.into_iter().map(intact).collect()
            }
            None => vec![ResultFile::read(text)?],
        };
        for parsed in results {
            let lesson = match Exercise::find(&parsed.result.exercise) {
                Some(exercise) => Some(load(exercise).await?),
                None => None,
            };
            submissions
                .results
                .push(check(file.to_owned(), parsed, lesson, runner).await);
        }
        Ok(submissions)
    }

    /// The blocking form of [`Self::check`]. `run` performs the cryptographic jobs.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::check`].
    #[cfg(not(target_arch = "wasm32"))]
    pub fn check_blocking(
        file: &str,
        text: &str,
        run: fn(&dojo_base::crypto::Job) -> dojo_base::crypto::JobOutput,
    ) -> Result<Self, String> {
        let load = async |exercise: Exercise| {
            let lesson = dojo_lab::course::built_in(&exercise.id());
            lesson
                .map(Rc::new)
                .ok_or_else(|| "its lesson couldn't be loaded".to_owned())
        };
        dojo_lab::run_blocking(run, async |runner| {
            Self::check(file, text, load, runner).await
        })
    }

    /// Returns `true` if there are no files.
    pub fn is_empty(&self) -> bool {
        self.results.is_empty() && self.courses.is_empty()
    }

    /// Records whether the instructor assigned `version` as an exam. If a lesson has any assigned
    /// exams, a [`CourseReport`](super::CourseReport) takes its score only from those.
    pub fn set_assigned_exam(&mut self, version: LessonVersion, is_assigned: bool) {
        self.assigned_exams.insert(version.id(), is_assigned);
    }

    /// Returns `true` if the instructor has said whether they assigned `version` as an exam.
    pub(super) fn is_decided(&self, version: LessonVersion) -> bool {
        self.assigned_exams.contains_key(version.id())
    }

    /// Returns what the exercise of the result at `index` is worth. A verified classmate's total is
    /// preferred, because an unverified file can claim any number.
    pub fn total_points(&self, index: usize) -> usize {
        let result = &self.results[index].result;
        let classmates = self.results.iter().filter(|other| other.is_verified());
        let verified =
            (classmates.map(|other| &other.result)).filter(|it| it.exercise == result.exercise);
        verified
            .chain([result])
            .find_map(ResultFile::total_points)
            .unwrap_or(0)
    }

    /// Returns `true` if the instructor [assigned](Self::set_assigned_exam) `version` as an exam.
    pub fn is_assigned_exam(&self, version: LessonVersion) -> bool {
        self.assigned_exams.get(version.id()) == Some(&true)
    }

    /// Returns `true` if anyone submitted a verified exam for `version`.
    pub fn has_exam(&self, version: LessonVersion) -> bool {
        self.results.iter().any(|checked| {
            checked.result.exercise == version.id()
                && checked.is_verified()
                && graded_exam(&checked.result).is_some()
        })
    }

    /// Adds the files, assigned exams, and overrides in `other`.
    pub fn append(&mut self, other: Self) {
        self.results.extend(other.results);
        self.courses.extend(other.courses);
        self.lesson_overrides.extend(other.lesson_overrides);
        self.excuses.extend(other.excuses);
        self.assigned_exams.extend(other.assigned_exams);
    }

    /// Drops any file that was added again with the same name and contents.
    pub fn remove_repeats(&mut self) {
        remove_repeats(&mut self.results, |it| Source::of(it));
        remove_repeats(&mut self.courses, CourseFile::source);
    }

    /// Removes the file that the result at `index` came from, with everything else in that file.
    pub fn remove_file_of(&mut self, index: usize) {
        if index >= self.results.len() {
            return;
        }
        let removed = self.results.remove(index);
        let source = Source::of(&removed);
        if self.courses.iter().any(|file| file.source() == source) {
            self.courses.retain(|file| file.source() != source);
            self.results.retain(|other| Source::of(other) != source);
        }
    }

    /// Returns the number of verified files and the total. A course result is verified if it has
    /// results and they all are.
    pub fn count_verified(&self) -> (usize, usize) {
        let mut courses: BTreeMap<_, Option<bool>> = self
            .courses
            .iter()
            .map(|file| (file.source(), None))
            .collect();
        let mut files = Vec::new();
        for checked in &self.results {
            match courses.get_mut(&Source::of(checked)) {
                Some(verified) => *verified.get_or_insert(true) &= checked.is_verified(),
                None => files.push(checked.is_verified()),
            }
        }
        files.extend(courses.into_values().map(Option::unwrap_or_default));
        (
            files.iter().filter(|verified| **verified).count(),
            files.len(),
        )
    }

    /// Returns a message for each file that adds nothing. `report` must be for [`Self::results`].
    /// Its own messages are about results, and a course result can be a duplicate only in part.
    pub fn skipped(&self, report: &ClassReport) -> Vec<String> {
        if self.courses.is_empty() {
            return report.skipped.clone();
        }
        let mut seen = BTreeSet::new();
        let mut kept = BTreeMap::new();
        for checked in report.included_results().map(|index| &self.results[index]) {
            seen.insert(Source::of(checked));
            if checked.is_verified() {
                kept.extend(lab_keys(checked).map(|key| (key, &checked.file)));
            }
        }

        let mut messages = Vec::new();
        let mut skip = |file: &str, what: &str, other: &str| {
            let message = format!("Skipped {file}: all of its {what} already in {other}.");
            messages.push(escape_control(&message).into_owned());
        };
        for checked in &self.results {
            if seen.insert(Source::of(checked))
                && let Some(other) = lab_keys(checked).find_map(|key| kept.get(&key))
            {
                skip(&checked.file, "attempts are", other);
            }
        }
        let mut unrecorded = BTreeMap::new();
        for file in self
            .courses
            .iter()
            .filter(|file| !seen.contains(&file.source()))
        {
            let key = (file.name.to_lowercase(), file.course.id, &file.progress);
            let first = *unrecorded.entry(key).or_insert(&file.file);
            if *first != file.file {
                skip(&file.file, "progress is", first);
            }
        }
        messages
    }
}

fn remove_repeats<T: PartialEq>(items: &mut Vec<T>, source: fn(&T) -> Source<'_>) {
    let mut seen: BTreeMap<_, Vec<&T>> = BTreeMap::new();
    let mut is_new = Vec::new();
    for item in &*items {
        let earlier = seen.entry(source(item)).or_default();
        is_new.push(!earlier.contains(&item));
        earlier.push(item);
    }
    let mut is_new = is_new.into_iter();
    items.retain(|_| is_new.next() == Some(true));
}

/// Groups a file's progress by lesson, ignoring lessons and questions that the course doesn't have.
async fn course_file(
    file: &str,
    contents: &CourseResult,
    load: &mut impl AsyncFnMut(Exercise) -> Result<Rc<Lesson>, String>,
) -> Result<CourseFile, String> {
    let course = Course::find(&contents.course).ok_or_else(|| {
        format!(
            "this version of HSM Dojo has no course with the ID {}",
            contents.course
        )
    })?;
    let mut progress = Vec::new();
    let mut covered = Vec::new();
    for lesson in course.lessons() {
        covered.push(contents.covers(lesson));
        let mut combined = LessonProgress::default();
        for entry in LessonVersion::all(lesson).map(LessonVersion::entry) {
            let Some(reported) = contents.progress.get(entry.id) else {
                continue;
            };
            combined.achievement = combined.achievement.max(reported.achievement);
            if !reported.first_answers.is_empty()
                && let Some(guided) = Exercise::find(entry.guided_id())
            {
                let guided = load(guided).await?;
                combined
                    .answers
                    .extend(first_answers(&guided, &reported.first_answers));
            }
        }
        progress.push(combined);
    }
    Ok(CourseFile {
        file: file.to_owned(),
        name: contents.name.clone(),
        date: contents.date.clone(),
        course,
        progress,
        covered,
    })
}

fn first_answers(
    lesson: &Lesson,
    answers: &BTreeMap<String, bool>,
) -> impl Iterator<Item = FirstAnswer> {
    let in_steps = lesson
        .steps
        .iter()
        .filter_map(|step| step.question.as_ref());
    in_steps.chain(&lesson.questions).filter_map(|question| {
        Some(FirstAnswer {
            correct: *answers.get(&question.id)?,
            question_id: question.id.clone(),
            question: dojo_lesson::plain_sentence(&question.text),
        })
    })
}
