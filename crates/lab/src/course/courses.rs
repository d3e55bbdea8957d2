//! Groups the built-in lessons into courses.

use super::{Entry, SHELL_BASICS, catalog, drill};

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
    includes: fn(&Entry) -> bool,
}

impl PartialEq for Course {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

/// Every course, in display order. The HSM retirement date comes from
/// `docs/reference/cloudhsm-cli.md` §14.
pub static COURSES: [Course; 4] = [
    Course {
        id: "build-a-cluster",
        title: "Build a cluster",
        tool: "AWS CLI",
        summary: "Start with an empty AWS account, create a cluster, prove that you own it, and \
            set up the client.",
        audience: "Start here if you don't have a cluster yet.",
        includes: |lesson| lesson.client == "none",
    },
    Course {
        id: "manage-users",
        title: "Manage users",
        tool: "CloudHSM CLI",
        summary: "Activate a cluster, create and unlock users, require approvals, and move over \
            from CMU.",
        audience: "For new clusters. CloudHSM CLI is the management tool in Client SDK 5.",
        includes: |lesson| ["sdk-5", "both"].contains(&lesson.client) && !lesson.is_about_keys(),
    },
    Course {
        id: "work-with-keys",
        title: "Work with keys",
        tool: "CloudHSM CLI",
        summary: "Generate, share, and wrap keys, sign with them, and connect a custom key store \
            to AWS KMS.",
        audience: "Each lesson starts with an active cluster. It helps to know how users log in.",
        includes: Entry::is_about_keys,
    },
    Course {
        id: "operate-with-cmu",
        title: "Operate with CMU",
        tool: "CMU",
        summary: "Activate a cluster, recover from lockouts, resync HSMs, read the audit log, and \
            set up a quorum.",
        audience: "For older clusters, existing runbooks, and other clouds. CloudHSM Management \
            Utility (CMU) is part of Client SDK 3. SDK versions 3.4.4 and earlier have reached end \
            of support, and the HSM type they use was retired on March 31, 2026.",
        includes: |lesson| lesson.client == "sdk-3",
    },
];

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
        let is_standalone =
            drill::is_template(lesson.id) || lesson.is_repair_drill() || lesson.id == SHELL_BASICS;
        COURSES
            .iter()
            .find(|course| !is_standalone && (course.includes)(lesson))
    }

    /// Returns the course's lessons in order.
    pub fn lessons(&self) -> Vec<CourseLesson> {
        let mut lessons: Vec<CourseLesson> = Vec::new();
        for entry in catalog() {
            if Self::of(entry) != Some(self) {
                continue;
            }
            // In the catalog, a Windows version directly follows its Linux version.
            match lessons.last_mut() {
                Some(lesson) if entry.host == "windows" => lesson.windows = Some(entry),
                _ => lessons.push(CourseLesson {
                    linux: entry,
                    windows: None,
                }),
            }
        }
        lessons
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
    fn windows_versions_are_paired_with_their_linux_versions() {
        for lesson in COURSES.iter().flat_map(Course::lessons) {
            assert_eq!(lesson.linux.host, "linux");
            if let Some(windows) = lesson.windows {
                let stem = lesson.linux.id.trim_end_matches("-linux");
                assert_eq!(windows.id, format!("{stem}-windows"));
            }
        }
    }
}
