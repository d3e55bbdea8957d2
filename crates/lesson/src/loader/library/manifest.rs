//! The manifest, which is the only list of the built-in lessons.

use std::collections::BTreeSet;

use serde::Deserialize;
use toml::Spanned;

use super::files::File;
use crate::loader::LessonError;

pub(super) const FILE: &str = "manifest.toml";

/// The contents of `manifest.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Manifest {
    /// The names of the files in the `shared` directory, in order.
    pub(super) shared: Vec<String>,
    /// The sections, in display order.
    pub sections: Vec<Section>,
}

/// What a built-in lesson is for, which determines where it's offered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LessonKind {
    /// A lesson in a course.
    Course,
    /// A lesson outside the courses.
    Standalone,
    /// A troubleshooting scenario, which presents the same problem every time.
    Scenario,
    /// A lesson that drills are generated from.
    DrillTemplate,
}

/// A course or another group of lessons, which has its own directory.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Section {
    id: Spanned<String>,
    /// The kind of every lesson in the section.
    pub kind: LessonKind,
    /// The title that learners see.
    pub title: String,
    /// A course's main tool.
    #[serde(default)]
    pub tool: String,
    /// What a course covers.
    #[serde(default)]
    pub summary: String,
    /// Who should take a course.
    #[serde(default)]
    pub audience: String,
    /// The name of the last lesson in the course's runbook.
    runbook_end: Option<Spanned<String>>,
    /// Whether the course's runbook has surprises.
    #[serde(default)]
    pub surprises: bool,
    /// The section or lesson to suggest after the last lesson.
    then: Option<Spanned<String>>,
    /// The lessons, in order.
    pub lessons: Vec<Listing>,
}

/// One lesson's line in the manifest.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Listing {
    name: Spanned<String>,
    linux: Option<String>,
    windows: Option<String>,
    /// Whether each guided version has a runbook of its own.
    #[serde(default)]
    pub runbook: bool,
    /// Whether those runbooks have surprises.
    #[serde(default)]
    pub surprises: bool,
    /// The files that the later lessons in the build course start with.
    #[serde(default)]
    pub leaves: Vec<KeptFiles<String>>,
    /// The ID of the drill that the lesson prepares the learner for.
    pub drill: Option<String>,
    /// The name of the tool that prints a troubleshooting scenario's error.
    pub tool: Option<String>,
}

/// Files that a lesson tells the learner to keep. The catalog has them with `&str` for `Text`.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum KeptFiles<Text> {
    /// A text file in the home directory on the client instance.
    File {
        /// The file's name.
        name: Text,
        /// The file's contents.
        text: Text,
    },
    /// The certificates that prove the first HSM's identity, on the client instance.
    IdentityCertificates,
    /// The CA's certificate and encrypted key, on the local computer.
    OfflineCa,
}

impl Listing {
    /// Returns the name of the lesson's file or directory.
    pub fn name(&self) -> &str {
        self.name.get_ref()
    }

    /// Returns the ID of the Linux version, which every lesson has.
    pub fn linux_id(&self) -> &str {
        self.linux.as_deref().unwrap_or(self.name())
    }

    /// Iterates over the host and ID of each version, starting with Linux.
    pub fn versions(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let windows = self.windows.as_deref().map(|id| ("windows", id));
        [("linux", self.linux_id())].into_iter().chain(windows)
    }
}

impl Section {
    /// Returns the name of the section's directory, which is also a course's ID.
    pub fn id(&self) -> &str {
        self.id.get_ref()
    }

    /// Returns how many lessons, counting from the first, the course's runbook covers.
    pub fn runbook_length(&self) -> usize {
        let is_end = |lesson: &Listing| Some(&lesson.name) == self.runbook_end.as_ref();
        let end = self.lessons.iter().position(is_end);
        end.map_or(0, |index| index + 1)
    }
}

impl Manifest {
    /// Iterates over every lesson in order, along with its section.
    pub fn lessons(&self) -> impl Iterator<Item = (&Section, &Listing)> {
        self.sections
            .iter()
            .flat_map(|section| section.lessons.iter().map(move |lesson| (section, lesson)))
    }

    /// Looks up the lesson that has a guided version with this ID.
    pub fn find(&self, id: &str) -> Option<(&Section, &Listing)> {
        self.lessons()
            .find(|(_, lesson)| lesson.versions().any(|(_, other)| other == id))
    }

    /// Returns the ID to suggest after `lesson`. A learner stays on `host` for as long as the
    /// section has lessons for it.
    pub(super) fn next<'a>(
        &'a self,
        section: &'a Section,
        lesson: &Listing,
        host: &str,
    ) -> Option<&'a str> {
        let lessons = &section.lessons;
        let later = &lessons[lessons.iter().position(|it| it.name == lesson.name)? + 1..];
        later
            .iter()
            .flat_map(Listing::versions)
            .find_map(|(other, id)| (other == host).then_some(id))
            .or_else(|| later.first().map(Listing::linux_id))
            .or_else(|| self.destination(section.then.as_ref()?.get_ref()))
    }

    /// Resolves the ID of a lesson or a section to the ID of a lesson.
    fn destination<'a>(&'a self, id: &'a str) -> Option<&'a str> {
        match self.sections.iter().find(|section| section.id() == id) {
            Some(section) => section.lessons.first().map(Listing::linux_id),
            None => self.find(id).map(|_| id),
        }
    }

    pub(super) fn check(&self, file: &File) -> Result<(), LessonError> {
        let fail = |at: &Spanned<String>, message: &str| Err(file.error(at.span(), message));
        // Sections and lessons share a namespace, because `then` and runbook links can name either.
        let mut seen = BTreeSet::new();
        for section in &self.sections {
            let lesson_ids = section
                .lessons
                .iter()
                .flat_map(|lesson| lesson.versions().map(|(_, id)| (id, &lesson.name)));
            for (id, at) in lesson_ids.chain([(section.id(), &section.id)]) {
                if !seen.insert(id) {
                    return fail(at, &format!("the ID \"{id}\" is used more than once"));
                }
            }

            let texts = [&section.tool, &section.summary, &section.audience];
            if section.kind == LessonKind::Course && texts.into_iter().any(String::is_empty) {
                return fail(&section.id, "a course needs a tool, summary, and audience");
            }
            if let Some(end) = &section.runbook_end
                && section.runbook_length() == 0
            {
                return fail(end, "runbook_end: the course has no lesson with this name");
            }
            if section.surprises && section.runbook_end.is_none() {
                return fail(&section.id, "surprises: the course has no runbook_end");
            }
            if let Some(lesson) = section
                .lessons
                .iter()
                .find(|it| it.surprises && !it.runbook)
            {
                return fail(&lesson.name, "surprises: the lesson has no runbook");
            }
            if let Some(then) = &section.then
                && self.destination(then.get_ref()).is_none()
            {
                return fail(then, "then: there's no section or lesson with this ID");
            }
        }
        Ok(())
    }
}
