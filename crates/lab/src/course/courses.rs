//! Groups the built-in lessons into courses.

use super::{COURSES, Course, Entry, catalog};

/// A lesson in a course. Completing either of its versions completes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CourseLesson {
    /// The Linux version, which every lesson has.
    pub linux: &'static Entry,
    /// The Windows version, if there is one.
    pub windows: Option<&'static Entry>,
}

impl CourseLesson {
    /// Iterates over the lesson's versions, starting with Linux.
    pub fn versions(self) -> impl Iterator<Item = &'static Entry> {
        [self.linux].into_iter().chain(self.windows)
    }
}

impl Course {
    /// Looks up a course by its ID.
    pub fn find(id: &str) -> Option<&'static Self> {
        COURSES.iter().find(|course| course.id == id)
    }

    /// Returns the course that `lesson` belongs to. Drills, troubleshooting scenarios, and the
    /// shell basics lesson don't belong to one.
    pub fn of(lesson: &Entry) -> Option<&'static Self> {
        COURSES
            .iter()
            .find(|course| course.lesson_names.contains(&name(lesson)))
    }

    /// Returns the course whose last lesson is `lesson`.
    pub fn ending_with(lesson: &Entry) -> Option<&'static Self> {
        Self::of(lesson).filter(|course| course.lesson_names.last() == Some(&name(lesson)))
    }

    /// Returns the course's lessons in order.
    pub fn lessons(&self) -> Vec<CourseLesson> {
        let lesson = |wanted: &&str| {
            let version = |host| {
                let mut entries = catalog().iter();
                entries.find(|entry| name(entry) == *wanted && entry.host == host)
            };
            Some(CourseLesson {
                linux: version("linux")?,
                windows: version("windows"),
            })
        };
        self.lesson_names.iter().filter_map(lesson).collect()
    }

    /// Returns the lessons that make up the course's runbook, which is for Linux. The list is empty
    /// if the course has no runbook.
    pub fn runbook_lessons(&self) -> Vec<&'static Entry> {
        let mut lessons: Vec<_> = self.lessons().iter().map(|lesson| lesson.linux).collect();
        let end = lessons
            .iter()
            .position(|lesson| Some(name(lesson)) == self.runbook_end);
        lessons.truncate(end.map_or(0, |index| index + 1));
        lessons
    }

    /// Returns `true` if the course has a runbook that covers several of its lessons.
    pub const fn has_runbook(&self) -> bool {
        self.runbook_end.is_some()
    }
}

/// Returns the part of a lesson's ID that all of its versions share.
fn name(lesson: &Entry) -> &'static str {
    lesson
        .guided_id()
        .trim_end_matches("-linux")
        .trim_end_matches("-windows")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::SHELL_BASICS;

    #[test]
    fn every_ordinary_lesson_is_in_exactly_one_course() {
        let listed: Vec<_> = COURSES
            .iter()
            .flat_map(Course::lessons)
            .flat_map(CourseLesson::versions)
            .collect();
        for entry in catalog() {
            let is_ordinary = !entry.id.starts_with("drill")
                && !entry.id.starts_with("repair-")
                && entry.id != SHELL_BASICS;
            let count = listed.iter().filter(|other| **other == entry).count();
            assert_eq!(count, usize::from(is_ordinary), "{}", entry.id);
        }
    }

    #[test]
    fn every_listed_lesson_exists() {
        for course in &COURSES {
            let found: Vec<_> = course
                .lessons()
                .iter()
                .map(|lesson| name(lesson.linux))
                .collect();
            assert_eq!(found, course.lesson_names);
        }
    }
}
