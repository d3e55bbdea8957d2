//! The course result format: one learner's results, progress, and first answers for a course.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::{
    saved::{self, PROGRAM, Value},
    text::escape_control,
    text_file::BYTES_MAX,
};
use dojo_lab::course::{Achievement, Course, CourseLesson};
use serde::{Deserialize, Serialize};

use super::{LessonVersion, original_lessons::is_original};
use crate::{
    exchange_file::{self, COURSE_RESULT_KIND},
    results::{NAME_MAX, ResultFile, VERSION, checksum, file::clean_name},
};

const FORMAT: u32 = 1;

/// Limits the replay work that one file can demand. No course has this many lesson versions.
const RESULTS_MAX: usize = 64;

/// The file that a learner submits for a whole course.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CourseResult {
    program: String,
    kind: String,
    format: u32,
    version: String,
    pub(super) name: String,
    pub(super) date: String,
    pub(super) course: String,
    /// The IDs of the course's lessons when the file was saved. Earlier releases didn't write them.
    #[serde(default)]
    lessons: Vec<String>,
    /// Keyed by exercise ID.
    pub(super) progress: BTreeMap<String, ReportedProgress>,
    /// Each one is written with its own checksum, which locates an edit.
    #[serde(skip_serializing)]
    pub(super) results: Vec<ResultFile>,
}

/// What the learner's browser remembers about an exercise. Replay can't confirm it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct ReportedProgress {
    pub achievement: Option<Achievement>,
    /// Whether the first answer was correct, by question ID.
    pub first_answers: BTreeMap<String, bool>,
}

impl CourseResult {
    /// Starts an empty file. `date` is in ISO 8601 format and UTC.
    pub fn new(name: &str, date: &str, course: &Course) -> Self {
        Self {
            program: PROGRAM.to_owned(),
            kind: COURSE_RESULT_KIND.to_owned(),
            format: FORMAT,
            version: VERSION.to_owned(),
            name: escape_control(&clean_name(name))
                .chars()
                .take(NAME_MAX)
                .collect(),
            date: date.to_owned(),
            course: course.id.to_owned(),
            lessons: course
                .lessons()
                .iter()
                .map(|lesson| lesson.linux.id.to_owned())
                .collect(),
            progress: BTreeMap::new(),
            results: Vec::new(),
        }
    }

    /// Adds a result under this file's name and date, replacing any other for the same exercise. A
    /// result without attempts is left out.
    pub fn add_result(&mut self, mut result: ResultFile) {
        if !result.attempts.is_empty() {
            result.name.clone_from(&self.name);
            result.date.clone_from(&self.date);
            self.results
                .retain(|other| other.exercise != result.exercise);
            self.results.push(result);
        }
    }

    /// Adds the progress record for one version of a lesson. `first_answers` says whether the first
    /// answer was correct, by question ID.
    pub fn add_progress(
        &mut self,
        exercise_id: &str,
        achievement: Option<Achievement>,
        first_answers: BTreeMap<String, bool>,
    ) {
        if achievement.is_some() || !first_answers.is_empty() {
            let progress = ReportedProgress {
                achievement,
                first_answers,
            };
            self.progress.insert(exercise_id.to_owned(), progress);
        }
    }

    /// Serializes the file as compact JSON with a checksum.
    ///
    /// # Errors
    /// Returns a message for the learner if an instructor wouldn't be able to open the file.
    pub fn to_json(&self) -> Result<String, String> {
        self.validate()
            .map_err(|reason| format!("Your course result can't be saved because {reason}."))?;
        match self.write() {
            Ok(text) if text.len() <= BYTES_MAX => Ok(text),
            Ok(_) | Err(saved::Error::TooLarge) => Err(format!(
                "Your course result is larger than the {} MB limit. Save a result from each \
                 lesson instead.",
                BYTES_MAX / 1_000_000
            )),
            Err(error) => Err(format!("Your course result can't be saved: {error}.")),
        }
    }

    /// Suggests a file name based on the learner's name and the course ID.
    pub fn file_name(&self) -> String {
        let name = exchange_file::file_stem(&self.name);
        format!("hsm-dojo-course-{name}-{}.json", self.course)
    }

    /// Returns `true` if the learner's release had `lesson`, which must be in the file's course.
    ///
    /// Anyone can recompute the checksum, so the list can only add lessons. Leaving one out has no
    /// effect if anything else in the file shows that the learner had it.
    pub(super) fn covers(&self, lesson: CourseLesson) -> bool {
        let mut attempts = self.results.iter().flat_map(|result| &result.attempts);
        is_original(lesson)
            || self.lessons.iter().any(|id| id == lesson.linux.id)
            || LessonVersion::all(lesson).any(|version| self.progress.contains_key(version.id()))
            || self.version == VERSION
            || attempts.any(|attempt| attempt.version.contains(VERSION))
    }

    fn write(&self) -> Result<String, saved::Error> {
        let mut tree = saved::to_value(self);
        let results = self
            .results
            .iter()
            .map(|result| saved::parse(&result.write()));
        tree["results"] = results.collect::<Result<_, _>>()?;
        let sealed = saved::parse_any_size(&checksum::with_checksum(tree))?;
        Ok(saved::write(&sealed) + "\n")
    }

    /// Parses a course result, or returns `None` if `text` doesn't claim to be one. An edited file
    /// is rejected as a whole, because even its name can't be trusted.
    pub(super) fn read(text: &str) -> Result<Option<Self>, String> {
        let tree = match saved::parse(text) {
            Ok(tree) if tree["kind"] == COURSE_RESULT_KIND => tree,
            _ => return Ok(None),
        };
        exchange_file::check_header(&tree, COURSE_RESULT_KIND, FORMAT)?;
        if let Some(field) = checksum::first_change(&tree) {
            return Err(format!(
                "the file was edited after it was saved (location of the first change: {})",
                first_edited_result(&tree).unwrap_or(field)
            ));
        }

        let mut file: Self = saved::from_value(&tree).map_err(|error| {
            format!("this version of HSM Dojo can't read the course result ({error})")
        })?;
        file.validate()?;
        file.name = clean_name(&file.name);
        for result in &mut file.results {
            result.name.clone_from(&file.name);
        }
        Ok(Some(file))
    }

    fn validate(&self) -> Result<(), String> {
        if self.results.len() > RESULTS_MAX {
            return Err(format!("the file has more than {RESULTS_MAX} results"));
        }
        let mut seen = BTreeSet::new();
        for result in &self.results {
            let problem = if result.name != self.name || result.date != self.date {
                "comes from another file"
            } else if result.custom_lesson.is_some() {
                "is for a custom lesson"
            } else if !seen.insert(&result.exercise) {
                "appears twice"
            } else {
                continue;
            };
            return Err(format!("the result for {} {problem}", result.exercise));
        }
        Ok(())
    }
}

fn first_edited_result(tree: &Value) -> Option<String> {
    tree["results"].as_array()?.iter().find_map(|result| {
        let location = checksum::first_change(result)?;
        Some(format!("{}, {location}", result["exercise"].as_str()?))
    })
}
