//! Arranges a class's grades for a course by learner and lesson, and finds the missed questions.

use std::{cmp::Reverse, collections::BTreeMap};

use dojo_lab::course::{COURSES, Course, CourseLesson};

use super::{
    LessonGrade, LessonOverride, LessonVersion, Submissions,
    exam_rules::ExamRules,
    lesson_override::LearnerIds,
    submissions::{CourseFile, Source, lab_keys},
};
use crate::results::{CheckedResult, Grade, WarningKind};

/// A class's grades for one course.
#[derive(Clone, Debug, PartialEq)]
pub struct CourseReport {
    /// The course that was graded.
    pub course: &'static Course,
    /// The lessons' titles, in course order.
    pub lessons: Vec<&'static str>,
    /// The learners, sorted by name.
    pub rows: Vec<CourseRow>,
    /// The questions that anyone got wrong on the first try, most missed first.
    pub missed_questions: Vec<MissedQuestion>,
}

/// One learner's grades for a course.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CourseRow {
    /// The name that the learner entered. It isn't verified.
    pub name: String,
    /// Whether another row has the same name, but work from another browser.
    pub has_namesake: bool,
    /// The names of the files that the row combines.
    pub files: Vec<String>,
    /// One grade for each of [`CourseReport::lessons`].
    pub lessons: Vec<LessonGrade>,
    /// The number of questions that the learner answered.
    pub answered: usize,
    /// The number of questions that the learner got right on the first try.
    pub correct: usize,
}

/// A question that learners got wrong on their first try. Answers can't be verified.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MissedQuestion {
    /// The title of the lesson that asks the question.
    pub lesson: &'static str,
    /// The question, as plain text.
    pub text: String,
    /// The number of learners who got it wrong.
    pub missed: usize,
    /// The number of learners who answered it.
    pub answered: usize,
}

impl CourseRow {
    /// Returns the number of lessons that replay confirmed as completed.
    pub fn completed(&self) -> usize {
        self.lessons
            .iter()
            .filter(|lesson| lesson.is_counted && lesson.is_completed())
            .count()
    }

    /// Returns the number of lessons that [count](LessonGrade::is_counted) for this learner.
    pub fn total(&self) -> usize {
        self.lessons
            .iter()
            .filter(|lesson| lesson.is_counted)
            .count()
    }

    /// Returns the average of the counted lessons' percentages, rounded down, or `None` while any
    /// lesson [is pending](LessonGrade::is_pending). A lesson that wasn't started is 0.
    pub fn percent(&self) -> Option<usize> {
        let lessons = || self.lessons.iter();
        let sum: usize = lessons().filter_map(|lesson| lesson.percent).sum();
        sum.checked_div(self.total())
            .filter(|_| !lessons().any(LessonGrade::is_pending))
    }

    /// Describes the percentage, or says why there isn't one.
    pub fn score_label(&self) -> String {
        if let Some(percent) = self.percent() {
            return format!("{percent}%");
        } else if self.total() == 0 {
            return "excused".to_owned();
        }
        let pending = self.lessons.iter().filter(|lesson| lesson.is_pending());
        let lessons = dojo_base::text::pluralize(pending.count(), "lesson");
        if self.lessons.iter().any(|lesson| lesson.awaits_decision) {
            return "pending until you say whether an exam was assigned".to_owned();
        }
        format!("pending, with {lessons} to verify or override")
    }

    /// Iterates over the warnings that are about the learner's files instead of one lesson.
    pub fn warnings(&self) -> impl Iterator<Item = WarningKind> {
        let mut in_lessons = self.lessons.iter().flat_map(|lesson| &lesson.warnings);
        let other_version = in_lessons.find(|kind| **kind == WarningKind::OtherVersion);
        let same_name = self.has_namesake.then_some(WarningKind::SameName);
        same_name.into_iter().chain(other_version.copied())
    }
}

/// What one file, or all of one learner's files, contain for a course.
#[derive(Default)]
struct Work<'a> {
    sources: Vec<Source<'a>>,
    course_files: Vec<&'a CourseFile>,
    /// Each result's index, and its lesson's position in the course.
    results: Vec<(usize, usize)>,
}

/// Answer counts, keyed by the lesson's position and the question's ID.
type Questions<'a> = BTreeMap<(usize, &'a str), MissedQuestion>;

impl CourseReport {
    /// Iterates over the lessons that someone's score [awaits a decision](LessonGrade::awaits_decision)
    /// on, each with its title.
    pub fn undecided_exams(&self) -> impl Iterator<Item = (&'static str, CourseLesson)> {
        let lessons = self.lessons.iter().copied().zip(self.course.lessons());
        lessons.enumerate().filter_map(|(position, lesson)| {
            (self
                .rows
                .iter()
                .any(|row| row.lessons[position].awaits_decision))
            .then_some(lesson)
        })
    }

    /// Reports on each course that anyone submitted a course result for. `grades` must be the
    /// [`grades`](crate::results::grades) of [`Submissions::results`], in any order.
    pub fn all<'a>(
        submissions: &Submissions,
        grades: impl IntoIterator<Item = &'a Grade>,
    ) -> Vec<Self> {
        let grades = grades
            .into_iter()
            .map(|grade| (grade.index, grade))
            .collect();
        COURSES
            .iter()
            .filter(|course| {
                submissions
                    .courses
                    .iter()
                    .any(|file| file.course == *course)
            })
            .map(|course| Self::new(course, submissions, &grades))
            .collect()
    }

    fn new(
        course: &'static Course,
        submissions: &Submissions,
        grades: &BTreeMap<usize, &Grade>,
    ) -> Self {
        let results = &submissions.results;
        let lessons: Vec<_> = course.lessons().into_iter().map(shared_title).collect();
        let rules: Vec<_> = course
            .lessons()
            .into_iter()
            .map(|lesson| ExamRules::new(lesson, submissions))
            .collect();
        let class_files: Vec<_> = submissions
            .courses
            .iter()
            .filter(|file| file.course == course)
            .collect();
        let mut rows = Vec::new();
        let mut questions = Questions::new();
        for namesakes in group_by_learner(work_by_file(course, submissions), results).values() {
            for work in namesakes {
                let name = work.sources[0].learner;
                let has_namesake = namesakes.len() > 1;
                let labs = work
                    .results
                    .iter()
                    .flat_map(|(index, _)| lab_keys(&results[*index]));
                let ids = LearnerIds::new(name, &labs.collect(), has_namesake);
                let mut row = CourseRow {
                    name: name.to_owned(),
                    has_namesake,
                    files: work
                        .sources
                        .iter()
                        .map(|source| source.file.to_owned())
                        .collect(),
                    lessons: (course.lessons().into_iter().enumerate())
                        .map(|(lesson, versions)| {
                            let own = ids.find(versions, submissions);
                            let is_covered = work.covers(lesson, &class_files);
                            work.grade(lesson, is_covered, &rules[lesson], results, grades, own)
                        })
                        .collect(),
                    answered: 0,
                    correct: 0,
                };
                work.count_answers(&lessons, &mut row, &mut questions);
                rows.push(row);
            }
        }

        let mut missed_questions: Vec<_> =
            questions.into_values().filter(|it| it.missed > 0).collect();
        missed_questions.sort_by_key(|question| (Reverse(question.missed), question.answered));
        Self {
            course,
            lessons,
            rows,
            missed_questions,
        }
    }
}

impl<'a> Work<'a> {
    /// Returns `true` if the learner's release had the lesson. Results for single lessons don't say,
    /// so a learner without a course result gets every lesson that a classmate had.
    fn covers(&self, lesson: usize, class_files: &[&CourseFile]) -> bool {
        let files = if self.course_files.is_empty() {
            class_files
        } else {
            &self.course_files
        };
        files.iter().any(|file| file.covered[lesson])
    }

    fn grade(
        &self,
        lesson: usize,
        is_covered: bool,
        rules: &ExamRules,
        results: &[CheckedResult],
        grades: &BTreeMap<usize, &Grade>,
        lesson_override: LessonOverride,
    ) -> LessonGrade {
        let grades: Vec<_> = self
            .results
            .iter()
            .filter(|(_, position)| *position == lesson)
            .filter_map(|(index, _)| grades.get(index).copied())
            .collect();
        let reported = self
            .course_files
            .iter()
            .filter_map(|file| file.progress[lesson].achievement);
        LessonGrade::new(
            rules,
            results,
            &grades,
            reported.max(),
            is_covered,
            lesson_override,
        )
    }

    /// Counts each question once. It's missed if the first answer in any version was wrong.
    fn count_answers(
        &self,
        titles: &[&'static str],
        row: &mut CourseRow,
        questions: &mut Questions<'a>,
    ) {
        let mut answers = BTreeMap::new();
        let lessons = self
            .course_files
            .iter()
            .flat_map(|file| file.progress.iter().enumerate());
        for (lesson, progress) in lessons.filter(|(lesson, _)| !row.lessons[*lesson].is_disputed())
        {
            for answer in &progress.answers {
                let key = (lesson, answer.question_id.as_str());
                let (_, correct) = answers.entry(key).or_insert((&answer.question, true));
                *correct &= answer.correct;
            }
        }
        for (key @ (lesson, _), (text, correct)) in answers {
            let question = questions.entry(key).or_insert_with(|| MissedQuestion {
                lesson: titles[lesson],
                text: text.clone(),
                ..MissedQuestion::default()
            });
            question.answered += 1;
            question.missed += usize::from(!correct);
            row.answered += 1;
            row.correct += usize::from(correct);
        }
    }
}

/// Returns a lesson's title without its host, because its column covers both hosts.
fn shared_title(lesson: CourseLesson) -> &'static str {
    lesson
        .linux
        .title
        .trim_end_matches(" from Linux")
        .trim_end_matches(" on Linux")
}

/// Lists the course results for `course`, and any valid results for its individual lessons.
fn work_by_file<'a>(
    course: &Course,
    submissions: &'a Submissions,
) -> BTreeMap<Source<'a>, Work<'a>> {
    let mut positions = BTreeMap::new();
    for (position, lesson) in course.lessons().into_iter().enumerate() {
        positions.extend(LessonVersion::all(lesson).map(|version| (version.id(), position)));
    }

    let mut files: BTreeMap<_, Work<'_>> = BTreeMap::new();
    for file in submissions
        .courses
        .iter()
        .filter(|file| file.course == course)
    {
        files
            .entry(file.source())
            .or_default()
            .course_files
            .push(file);
    }
    for (index, checked) in submissions.results.iter().enumerate() {
        let source = Source::of(checked);
        if let Some(&position) = positions.get(checked.result.exercise.as_str())
            && checked.result.custom_lesson.is_none()
            && (files.contains_key(&source) || !checked.verdict.is_invalid())
        {
            files
                .entry(source)
                .or_default()
                .results
                .push((index, position));
        }
    }
    files
}

/// Combines files by lowercase name. Course results that were recorded in different browsers stay
/// apart, because two learners can have the same name.
fn group_by_learner<'a>(
    files: BTreeMap<Source<'a>, Work<'a>>,
    results: &[CheckedResult],
) -> BTreeMap<String, Vec<Work<'a>>> {
    let is_partial = |file: &Work<'_>| file.course_files.is_empty() || file.results.is_empty();
    let mut files: Vec<_> = files.into_iter().collect();
    files.sort_by_key(|(source, file)| (is_partial(file), Reverse(source.date)));

    let mut learners: BTreeMap<_, Vec<Work<'_>>> = BTreeMap::new();
    let mut owners = BTreeMap::new();
    for (source, file) in files {
        let namesakes = learners.entry(source.learner.to_lowercase()).or_default();
        let labs = || {
            file.results
                .iter()
                .flat_map(|(index, _)| lab_keys(&results[*index]))
        };
        let position = labs()
            .find_map(|lab| owners.get(&lab).copied())
            .or((is_partial(&file) && namesakes.len() == 1).then_some(0))
            .unwrap_or_else(|| {
                namesakes.push(Work::default());
                namesakes.len() - 1
            });
        owners.extend(labs().map(|lab| (lab, position)));

        let work = &mut namesakes[position];
        work.sources.push(source);
        work.course_files.extend(file.course_files);
        work.results.extend(file.results);
    }
    learners
}
