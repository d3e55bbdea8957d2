//! Groups the built-in lessons into courses.

use std::ops::Range;

use super::{Entry, Exercise, catalog};

/// Every course in `static/courses/manifest.toml`, in display order.
pub static COURSES: [Course; 5] = include!(concat!(env!("OUT_DIR"), "/courses.rs"));

/// A sequence of lessons on one topic.
#[derive(Debug)]
pub struct Course {
    /// The course's stable ID, which appears in its URL.
    pub id: &'static str,
    /// The title that learners see.
    pub title: &'static str,
    /// The main tool that the lessons use.
    pub tool: &'static str,
    /// One sentence that describes what the course covers.
    pub summary: &'static str,
    /// Who should take the course, and what they should know first.
    pub audience: &'static str,
    /// Where the course's lessons are in the catalog.
    entries: Range<usize>,
    /// How many lessons, counting from the first, the course's runbook covers.
    runbook_length: usize,
    pub(super) has_surprises: bool,
}

impl PartialEq for Course {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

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
        let position = lesson.position()?;
        COURSES
            .iter()
            .find(|course| course.entries.contains(&position))
    }

    /// Returns the course whose last lesson is `lesson`.
    pub fn ending_with(lesson: &Entry) -> Option<&'static Self> {
        Self::of(lesson).filter(|course| catalog()[course.entries.end - 1].name() == lesson.name())
    }

    /// Returns the course to take after this one, if there is one.
    pub fn next(&self) -> Option<&'static Self> {
        let last = &catalog()[self.entries.end - 1];
        Self::of(Exercise::find(last.next?)?.entry)
    }

    /// Returns the course's lessons in order.
    pub fn lessons(&self) -> Vec<CourseLesson> {
        // A Windows version comes right after its Linux version.
        catalog()[self.entries.clone()]
            .chunk_by(|_, next| next.host == "windows")
            .map(|versions| CourseLesson {
                linux: &versions[0],
                windows: versions.get(1),
            })
            .collect()
    }

    /// Returns the lessons that make up the course's runbook, which is for Linux. The list is empty
    /// if the course has no runbook.
    pub fn runbook_lessons(&self) -> Vec<&'static Entry> {
        let lessons = self.lessons().into_iter().take(self.runbook_length);
        lessons.map(|lesson| lesson.linux).collect()
    }

    /// Returns `true` if the course has a runbook that covers several of its lessons.
    pub const fn has_runbook(&self) -> bool {
        self.runbook_length > 0
    }
}
