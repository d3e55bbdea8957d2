//! Identifies and names the exercises that count toward one lesson in a course.

use dojo_lab::course::{CourseLesson, Entry};

/// A course lesson's guided or unaided exercise on one host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LessonVersion {
    entry: &'static Entry,
    has_two_hosts: bool,
}

impl LessonVersion {
    /// Iterates over a lesson's versions, with Linux before Windows and guided before unaided.
    pub fn all(lesson: CourseLesson) -> impl Iterator<Item = Self> {
        let entries = lesson.versions().flat_map(Entry::with_unaided);
        entries.map(move |entry| Self {
            entry,
            has_two_hosts: lesson.windows.is_some(),
        })
    }

    /// Returns the exercise ID, such as `activate-linux-unaided`.
    pub const fn id(self) -> &'static str {
        self.entry.id
    }

    pub(super) const fn entry(self) -> &'static Entry {
        self.entry
    }

    /// Tells the version apart from the lesson's others, as in `Guided` or `Unaided on Windows`.
    pub fn label(self) -> String {
        format!("{}{}", self.kind(), self.host_suffix())
    }

    /// Names an attempt at this version, as in `Unaided exam on Windows`.
    pub(super) fn attempt_label(self, is_exam: bool) -> String {
        let attempt = if is_exam { "exam" } else { "practice" };
        format!("{} {attempt}{}", self.kind(), self.host_suffix())
    }

    fn kind(self) -> &'static str {
        if self.entry.guided_id() == self.entry.id {
            "Guided"
        } else {
            "Unaided"
        }
    }

    fn host_suffix(self) -> &'static str {
        match (self.has_two_hosts, self.entry.host) {
            (false, _) => "",
            (true, "windows") => " on Windows",
            (true, _) => " on Linux",
        }
    }
}
