//! Works out how far the learner is through each course, and which lesson to suggest.

use dojo_lab::course::{self, Achievement, Course, CourseLesson, Entry, drill};
use dojo_machine::Flavour;
use dojo_view::Earned;

use crate::web::storage::SavedProgress;

/// Returns `true` if the learner has completed some of a lesson's steps but not the lesson.
pub(super) fn is_in_progress(lesson: &Entry, progress: &SavedProgress) -> bool {
    let record = progress.lesson(lesson.id);
    !record.complete && !record.done.is_empty()
}

/// Returns the learner's best result in any version of `lesson`.
pub(super) fn earned(lesson: CourseLesson, progress: &SavedProgress) -> Option<Earned> {
    lesson
        .versions()
        .filter_map(|version| version_earned(version, progress))
        .max()
}

/// Returns the learner's best result on one operating system, guided or unaided.
pub(crate) fn version_earned(lesson: &'static Entry, progress: &SavedProgress) -> Option<Earned> {
    lesson
        .with_unaided()
        .filter_map(|version| progress.lesson(version.id).earned())
        .max()
}

/// Returns `true` if the learner has reached the end of `lesson`, even by watching.
pub(crate) fn is_finished(lesson: CourseLesson, progress: &SavedProgress) -> bool {
    earned(lesson, progress).is_some()
}

/// Counts the course's completed lessons, which don't include the ones that were only watched.
pub(crate) fn completed_count(course: &Course, progress: &SavedProgress) -> usize {
    let lessons = course.lessons().into_iter();
    lessons
        .filter_map(|lesson| earned(lesson, progress))
        .filter(|earned| earned.achievement >= Achievement::Completed)
        .count()
}

/// Returns the version of `lesson` for `system`. Some lessons are only for Linux.
pub(super) fn version(lesson: CourseLesson, system: Flavour) -> &'static Entry {
    lesson
        .windows
        .filter(|_| system == Flavour::Windows)
        .unwrap_or(lesson.linux)
}

/// Returns Windows if the learner has worked on more Windows lessons than their Linux versions.
pub(crate) fn preferred_system(progress: &SavedProgress) -> Flavour {
    let is_started = |lesson: &&Entry| !progress.lesson(lesson.id).done.is_empty();
    let (linux, windows): (Vec<_>, Vec<_>) = course::COURSES
        .iter()
        .flat_map(Course::lessons)
        .filter_map(|lesson| Some((lesson.linux, lesson.windows?)))
        .unzip();
    let count = |lessons: Vec<&Entry>| lessons.into_iter().filter(is_started).count();
    if count(windows) > count(linux) {
        Flavour::Windows
    } else {
        Flavour::Linux
    }
}

/// Returns the lesson to suggest, or `None` if the course hasn't been started or is finished.
///
/// In order of preference, this picks a lesson that's in progress, the lesson after the last
/// completed one, or a lesson that the learner skipped. `system` selects the version of a lesson
/// that the learner hasn't started.
pub(crate) fn next_in_course(
    course: &Course,
    progress: &SavedProgress,
    system: Flavour,
) -> Option<&'static Entry> {
    let lessons = course.lessons();
    let in_progress = lessons
        .iter()
        .filter(|lesson| !is_finished(**lesson, progress))
        .flat_map(|lesson| lesson.versions())
        .filter(|version| is_in_progress(version, progress))
        .last();
    if in_progress.is_some() {
        return in_progress;
    }

    let last_complete = lessons
        .iter()
        .rposition(|lesson| is_finished(*lesson, progress))?;
    let (before, after) = lessons.split_at(last_complete);
    after
        .iter()
        .chain(before)
        .find(|lesson| !is_finished(**lesson, progress))
        .map(|lesson| version(*lesson, system))
}

/// Returns the course with a runbook whose last lesson is the learner's latest one, unless they've
/// started the next course.
pub(super) fn just_finished(progress: &SavedProgress) -> Option<&'static Course> {
    let latest = progress
        .results()
        .filter_map(|(id, _)| course::Exercise::find(id))
        .find(|exercise| Course::of(exercise.entry).is_some())?;
    let course = Course::ending_with(latest.entry).filter(|course| course.has_runbook())?;
    let next_lessons = course.next().map(Course::lessons).unwrap_or_default();
    let has_moved_on = next_lessons
        .into_iter()
        .flat_map(CourseLesson::versions)
        .any(|lesson| !progress.lesson(lesson.id).done.is_empty());
    (!has_moved_on).then_some(course)
}

/// Returns the lesson that a returning learner most likely wants to open.
///
/// An unfinished lesson comes first. Otherwise, this continues the course in which the learner most
/// recently completed a lesson.
pub(crate) fn lesson_to_continue(progress: &SavedProgress) -> Option<&'static Entry> {
    let recent_courses = progress
        .results()
        .filter_map(|(id, _)| Course::of(course::Exercise::find(id)?.entry));
    let system = preferred_system(progress);
    let suggestions: Vec<_> = recent_courses
        .chain(&course::COURSES)
        .filter_map(|course| next_in_course(course, progress, system))
        .collect();
    let standalone = course::catalog()
        .iter()
        .filter(|entry| Course::of(entry).is_none() && !drill::is_template(entry.id));

    suggestions
        .iter()
        .copied()
        .chain(standalone)
        .find(|lesson| is_in_progress(lesson, progress))
        .or(suggestions.first().copied())
}
