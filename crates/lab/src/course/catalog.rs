//! Lists the built-in lessons and looks up lessons and drills by ID.
//!
//! The build script generates the catalog from `static/courses/manifest.toml`, so a front end can
//! list lessons without loading them.

use std::{borrow::Cow, fmt};

use dojo_base::saved;
use dojo_lesson::{
    Lesson,
    loader::library::{KeptFiles, LessonKind},
};
use sha2::{Digest, Sha256};

use super::{
    drill::{self, DrillId},
    practice,
};

/// The ID of the introductory shell lesson, which isn't tied to any HSM tool.
pub const SHELL_BASICS: &str = "shell-basics";

/// The TOML source of the coach notes and situations that any lesson can include.
pub const SHARED_SOURCE: &str = include_str!(concat!(env!("OUT_DIR"), "/shared.toml"));

/// A built-in lesson's metadata, which is available without loading the lesson.
// `crates/lab/build.rs` generates code that refers to these fields by name.
#[derive(Debug, PartialEq, Eq)]
pub struct Entry {
    /// The lesson's stable ID, such as `activate-linux`. It's used in URLs and saved work.
    pub id: &'static str,
    /// The title shown in lesson lists and above the lesson.
    pub title: &'static str,
    /// A one- or two-sentence description, shown in lesson lists.
    pub summary: &'static str,
    /// The error message that a troubleshooting scenario starts with.
    pub symptom: Option<&'static str>,
    /// The estimated time to complete the lesson, in minutes.
    pub minutes: u32,
    /// The operating system on the lesson's machines: `linux` or `windows`.
    pub host: &'static str,
    /// The ID of the lesson's starting preset, such as `active-cluster`.
    pub world: &'static str,
    /// The CloudHSM software on the client instance: `sdk-3`, `sdk-5`, `both`, or `none`.
    pub client: &'static str,
    /// The number of steps, including optional ones.
    pub steps: usize,
    /// The ID of the lesson to suggest after this one.
    pub next: Option<&'static str>,
    /// The name of the lesson's JSON file. The name includes part of the file's digest, so a cache
    /// can't serve an outdated version.
    pub file: &'static str,
    /// The SHA-256 digest of the lesson's JSON file. [`Entry::read`] rejects any other contents.
    pub digest: [u8; 32],
    /// The lesson's unaided version, which [`catalog`] doesn't list separately.
    pub unaided: Option<&'static Entry>,
}

impl Entry {
    /// Iterates over this lesson and then its unaided version.
    pub fn with_unaided(&self) -> impl Iterator<Item = &Self> {
        [self].into_iter().chain(self.unaided)
    }

    /// Returns the ID of the guided lesson. For a guided lesson, that's its own ID.
    pub fn guided_id(&self) -> &'static str {
        self.position().map_or(self.id, |index| CATALOG[index].id)
    }

    /// Returns the name that the lesson's Linux, Windows, and unaided versions share.
    pub fn name(&self) -> &'static str {
        self.placement().map_or(self.id, |placement| placement.name)
    }

    /// Returns the title of the course or other group that lists the lesson.
    pub fn section_title(&self) -> Option<&'static str> {
        self.placement().map(|placement| placement.section_title)
    }

    /// Returns `true` if the lesson has a runbook of its own. An unaided version never does.
    pub fn has_runbook(&self) -> bool {
        self.guided_id() == self.id && self.placement().is_some_and(|it| it.has_runbook)
    }

    pub(super) fn has_surprises(&self) -> bool {
        self.has_runbook() && self.placement().is_some_and(|it| it.has_surprises)
    }

    /// Returns the drill that the learner is ready for after this lesson.
    pub fn drill(&self) -> Option<Exercise> {
        Exercise::find(self.placement()?.drill?)
    }

    /// Returns the name of the tool that prints a troubleshooting scenario's error.
    pub fn tool(&self) -> Option<&'static str> {
        self.placement()?.tool
    }

    /// Returns the files that the later lessons in the build course start with.
    pub(crate) fn leaves(&self) -> &'static [KeptFiles<&'static str>] {
        self.placement().map_or(&[], |placement| placement.leaves)
    }

    /// Returns the index of the guided lesson in the catalog.
    pub(super) fn position(&self) -> Option<usize> {
        CATALOG
            .iter()
            .position(|entry| entry.with_unaided().any(|version| version.id == self.id))
    }

    fn placement(&self) -> Option<&'static Placement> {
        PLACEMENTS.get(self.position()?)
    }

    pub(super) fn is(&self, kind: LessonKind) -> bool {
        self.placement()
            .is_some_and(|placement| placement.kind == kind)
    }

    /// Returns `true` for a repair drill. Unlike a generated drill, a repair drill is a built-in
    /// lesson that presents the same problem every time.
    pub fn is_repair_drill(&self) -> bool {
        self.is(LessonKind::Scenario)
    }

    /// Parses the lesson from the contents of its JSON file.
    ///
    /// # Errors
    /// Fails if `text` isn't exactly the expected file. For example, a web server might respond
    /// with an error page or a different version of the lesson.
    pub fn read(&self, text: &str) -> Result<Lesson, LessonMismatch> {
        if Sha256::digest(text) != self.digest {
            return Err(LessonMismatch);
        }
        Self::read_trusted(text)
    }

    /// Parses a lesson file that this build generated, without checking its digest.
    ///
    /// # Errors
    /// Fails if `text` isn't a lesson.
    pub fn read_trusted(text: &str) -> Result<Lesson, LessonMismatch> {
        saved::try_read(text).ok_or(LessonMismatch)
    }
}

/// What the manifest says about a lesson.
struct Placement {
    name: &'static str,
    kind: LessonKind,
    section_title: &'static str,
    has_runbook: bool,
    has_surprises: bool,
    leaves: &'static [KeptFiles<&'static str>],
    drill: Option<&'static str>,
    tool: Option<&'static str>,
}

/// One placement for each entry in [`CATALOG`].
static PLACEMENTS: &[Placement] = include!(concat!(env!("OUT_DIR"), "/placements.rs"));

static CATALOG: &[Entry] = include!(concat!(env!("OUT_DIR"), "/catalogue.rs"));

/// The name and contents of each lesson's JSON file. The web app's release build
/// has only the default lesson here, and fetches the others.
pub static LESSON_FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/texts.rs"));

/// Returns the catalog entries for the built-in lessons, in display order.
pub fn catalog() -> &'static [Entry] {
    CATALOG
}

/// Lists the lessons and scenarios to offer as exams, in catalog order. A guided lesson's grade
/// depends on the route, so it's listed only if it has no unaided version.
pub fn exam_choices() -> Vec<&'static Entry> {
    let entries = catalog().iter().filter(|it| !drill::is_template(it.id));
    entries.map(|it| it.unaided.unwrap_or(it)).collect()
}

/// A reference to a built-in lesson, a generated drill, or a runbook's practice lab, which may not
/// have been loaded yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exercise {
    /// The lesson's catalog entry. For a drill or a practice lab, it's the entry for its template.
    pub entry: &'static Entry,
    /// How the lesson is derived from `entry`.
    pub kind: ExerciseKind,
}

/// What an [`Exercise`]'s ID says about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExerciseKind {
    /// A lesson that's used as the catalog has it. This includes scenarios and drill templates.
    Lesson,
    /// A drill that's generated from a template.
    Drill(DrillId),
    /// A runbook's practice lab.
    Practice {
        /// The ID of the lesson or course that has the runbook.
        runbook: &'static str,
        /// The number that decides which problem the lab hides, if it may hide one.
        surprise: Option<u32>,
    },
}

/// The error returned when a lesson file doesn't match its catalog entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonMismatch;

impl fmt::Display for LessonMismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the file doesn't match the lesson that this version of HSM Dojo expects")
    }
}

impl std::error::Error for LessonMismatch {}

impl Exercise {
    /// Looks up a lesson ID such as `users` or a drill ID such as `drill-easy-4711`.
    pub fn find(id: &str) -> Option<Self> {
        let drill = DrillId::parse(id);
        let entry_id = drill.map_or(id, |drill| drill.template());
        let entry = CATALOG
            .iter()
            .flat_map(Entry::with_unaided)
            .find(|entry| entry.id == entry_id)?;
        let kind = drill.map_or(ExerciseKind::Lesson, ExerciseKind::Drill);
        Some(Self { entry, kind })
    }

    /// Looks up a runbook's practice lab by an ID such as `practice-tear-down`, or a surprise by
    /// one such as `practice-tear-down-4711`. These are never graded or assigned, so
    /// [`Exercise::find`] doesn't include them.
    pub fn find_practice(id: &str) -> Option<Self> {
        let name = id.strip_prefix(practice::ID_PREFIX)?;
        let surprise = practice::split_surprise(name);
        let (runbook, entry) = practice::template(surprise.map_or(name, |(runbook, _)| runbook))?;
        let surprise = surprise.map(|(_, number)| number);
        let kind = ExerciseKind::Practice { runbook, surprise };
        Some(Self { entry, kind })
    }

    /// Looks up the ID of any built-in lab: a lesson, a drill, or a practice lab.
    pub fn find_any(id: &str) -> Option<Self> {
        Self::find(id).or_else(|| Self::find_practice(id))
    }

    /// Returns the ID of the runbook, if this is its practice lab.
    pub fn practiced_runbook(self) -> Option<&'static str> {
        match self.kind {
            ExerciseKind::Practice { runbook, .. } => Some(runbook),
            ExerciseKind::Lesson | ExerciseKind::Drill(_) => None,
        }
    }

    /// Returns the lesson or drill ID, such as `users` or `drill-easy-4711`. This is the inverse of
    /// [`Exercise::find_any`].
    pub fn id(self) -> Cow<'static, str> {
        match self.kind {
            ExerciseKind::Lesson => self.entry.id.into(),
            ExerciseKind::Drill(drill) => drill.to_string().into(),
            ExerciseKind::Practice { runbook, surprise } => match surprise {
                Some(number) => practice::surprise_id(runbook, number.into()).into(),
                None => practice::id(runbook).into(),
            },
        }
    }

    /// Returns the display title. A drill's title includes its drill number.
    pub fn title(self) -> Cow<'static, str> {
        match self.kind {
            ExerciseKind::Lesson => self.entry.title.into(),
            ExerciseKind::Drill(drill) => drill.title(self.entry.title).into(),
            ExerciseKind::Practice { runbook, surprise } => {
                practice::title(runbook, self.entry, surprise).into()
            }
        }
    }

    /// Returns `true` for a generated drill, but not for a template or a repair drill.
    pub fn is_drill(self) -> bool {
        matches!(self.kind, ExerciseKind::Drill(_))
    }

    /// Parses the lesson from the contents of its JSON file. For a drill, `text` is the template
    /// lesson, and the drill is generated from it.
    ///
    /// # Errors
    /// Fails if `text` doesn't match the catalog entry.
    pub fn read(self, text: &str) -> Result<Lesson, LessonMismatch> {
        self.entry.read(text).map(|lesson| self.instantiate(lesson))
    }

    /// Like [`read`](Self::read), but for a file in [`LESSON_FILES`]. Those files are part of the
    /// program, so this skips the digest check, which would delay the web app's first prompt.
    ///
    /// # Errors
    /// Fails if `text` isn't a lesson.
    pub(crate) fn read_embedded(self, text: &'static str) -> Result<Lesson, LessonMismatch> {
        Entry::read_trusted(text).map(|lesson| self.instantiate(lesson))
    }

    /// Generates the drill from its template, or returns any other lesson unchanged. A practice lab
    /// gets its template's starting world but no steps, which are in the runbook.
    pub fn instantiate(self, lesson: Lesson) -> Lesson {
        match self.kind {
            ExerciseKind::Lesson => lesson,
            ExerciseKind::Drill(id) => drill::generate(lesson, id),
            ExerciseKind::Practice { .. } => practice::without_steps(self, lesson),
        }
    }
}

/// Loads a lesson or drill from the embedded files. Returns `None` if the ID is unknown.
#[cfg(not(target_arch = "wasm32"))]
pub fn built_in(id: &str) -> Option<Lesson> {
    let exercise = Exercise::find(id)?;
    let (_, text) = LESSON_FILES
        .iter()
        .find(|(file, _)| *file == exercise.entry.file)?;
    exercise.read_embedded(text).ok()
}

/// Loads every built-in lesson, in catalog order.
#[cfg(not(target_arch = "wasm32"))]
pub fn lessons() -> Vec<Lesson> {
    CATALOG
        .iter()
        .filter_map(|entry| built_in(entry.id))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn catalog_entries_match_their_lessons() {
        let lessons = lessons();
        assert_eq!(catalog().len(), lessons.len());

        for (entry, lesson) in catalog().iter().zip(&lessons) {
            let id = entry.id;
            assert_eq!(id, lesson.id);
            assert_eq!(entry.title, lesson.title, "{id}");
            assert_eq!(entry.summary, lesson.summary, "{id}");
            assert_eq!(entry.minutes, lesson.minutes, "{id}");
            assert_eq!(entry.host, lesson.host, "{id}");
            assert_eq!(entry.world, lesson.world, "{id}");
            assert_eq!(entry.client, lesson.client, "{id}");
            assert_eq!(entry.steps, lesson.steps.len(), "{id}");
            assert_eq!(entry.next, lesson.next.as_deref(), "{id}");
            let kind = ExerciseKind::Lesson;
            assert_eq!(Exercise::find(id), Some(Exercise { entry, kind }));
        }
    }

    #[test]
    fn lesson_files_round_trip() {
        for (file, text) in LESSON_FILES {
            let lesson: Lesson = saved::read(text).unwrap();
            assert_eq!(saved::write(&lesson), *text, "{file}");
        }
    }

    #[test]
    fn rejects_a_file_that_does_not_match_the_entry() {
        let exercise = Exercise::find("activate-linux").unwrap();
        let (_, text) = LESSON_FILES
            .iter()
            .find(|(file, _)| *file == exercise.entry.file)
            .unwrap();
        assert!(exercise.read(text).is_ok());

        let (_, other_lesson) = LESSON_FILES
            .iter()
            .find(|(file, _)| file.contains("windows"))
            .unwrap();
        for invalid in [
            "",
            "<!doctype html>",
            "{}",
            other_lesson,
            &text[..text.len() - 1],
            &text.replace("\"steps\"", "\"step\""),
        ] {
            assert_eq!(exercise.read(invalid).unwrap_err(), LessonMismatch);
        }

        for length in (0..text.len())
            .step_by(97)
            .filter(|length| text.is_char_boundary(*length))
        {
            assert_eq!(
                exercise.read(&text[..length]).unwrap_err(),
                LessonMismatch,
                "truncated to {length} bytes"
            );
        }
    }

    #[test]
    fn rejects_deeply_nested_goals() {
        let with_depth = |depth| {
            let mut lesson = saved::parse(LESSON_FILES[0].1).unwrap();
            lesson["steps"][0]["goal"] = "GOAL".into();
            let goal = r#"{"all-of":["#.repeat(depth) + &"]}".repeat(depth);
            saved::read::<Lesson>(&saved::write(&lesson).replace(r#""GOAL""#, &goal))
        };
        with_depth(10).unwrap();
        let error = with_depth(100_000).unwrap_err().to_string();
        assert!(error.contains("nested"), "{error}");
    }
}
