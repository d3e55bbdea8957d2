//! Grades a whole course from one file per learner.
//!
//! A [`CourseResult`] embeds ordinary results, which are verified and graded like any others.
//! [`Submissions`] collects files of both kinds, and a [`CourseReport`] arranges their grades by
//! learner and lesson.
//!
//! Only replay grades a ticket's requirements, which keeps them out of the lab during an exam and
//! lets earlier files earn them.

mod exam_rules;
mod file;
mod gradebook;
mod lesson_grade;
mod lesson_override;
mod lesson_version;
mod original_lessons;
mod report;
mod score_source;
mod submissions;

pub use file::CourseResult;
pub use gradebook::course_gradebook_csv;
pub use lesson_grade::LessonGrade;
pub use lesson_override::LessonOverride;
pub use lesson_version::LessonVersion;
pub use report::{CourseReport, CourseRow, MissedQuestion};
pub use score_source::ScoreSource;
pub use submissions::Submissions;
