//! Reads the built-in lessons in `static/courses/`, for the build script and the tests.
//!
//! A lesson is either one file or a directory with a file per job. A directory's files are joined
//! into an ordinary lesson file, and errors are mapped back to the file that they came from.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the ban on I/O applies to the simulator, which never reads the library"
)]

mod files;
mod manifest;

use std::{collections::BTreeMap, fs, io, path::Path};

use self::files::Files;
pub use self::{
    files::JoinedText,
    manifest::{KeptFiles, LessonKind, Listing, Manifest, Section},
};
use super::{LessonError, LoadedLesson, raw::RawShared, source::Source};
use crate::{IndexedEvents, Lesson};

const INDEXED_EVENTS: &str = "static/courses/indexed-events.json";

/// The files in a lesson's directory that can follow `lesson.toml`, and the table that each holds.
const PARTS: [(&str, &str); 6] = [
    ("steps.toml", "steps"),
    ("situations.toml", "situations"),
    ("coaching.toml", "coach"),
    ("tests.toml", "routes"),
    ("unaided.toml", "unaided"),
    ("questions.toml", "questions"),
];

/// The manifest and the files that it lists.
pub struct Library {
    /// The sections and their lessons.
    pub manifest: Manifest,
    /// The contents of the `shared` directory, as one file.
    pub shared: JoinedText,
    files: Files,
    indexed_events: BTreeMap<String, IndexedEvents>,
}

impl Library {
    /// Reads and checks the manifest in the repository at `root`. Lessons are compiled on demand.
    ///
    /// # Errors
    /// Fails if a file can't be read, the manifest or a shared file is invalid, or there's a TOML
    /// file that the manifest doesn't account for.
    pub fn read(root: &Path) -> io::Result<Self> {
        let indexed_events = serde_json::from_slice(&fs::read(root.join(INDEXED_EVENTS))?)?;
        Self::new(Files::read(root)?, indexed_events).map_err(io::Error::other)
    }

    fn new(
        files: Files,
        indexed_events: BTreeMap<String, IndexedEvents>,
    ) -> Result<Self, LessonError> {
        let manifest: Manifest = files.get(manifest::FILE)?.deserialize()?;
        manifest.check(files.get(manifest::FILE)?)?;

        let mut expected = vec![manifest::FILE.to_owned()];
        let mut shared = JoinedText::default();
        for name in &manifest.shared {
            let path = format!("shared/{name}.toml");
            let file = files.get(&path)?;
            file.deserialize::<RawShared>()?;
            shared.push(file);
            expected.push(path);
        }
        for (section, listing) in manifest.lessons() {
            let (main, parts) = paths(&files, section, listing);
            expected.push(main);
            expected.extend(parts.into_iter().map(|(path, _)| path));
        }
        if let Some(stray) = files.except(&expected).next() {
            let names = PARTS.map(|(name, _)| name).join(", ");
            let message = format!(
                "nothing uses this file; list a lesson in {}, or name a part of one lesson.toml, \
                 {names}",
                manifest::FILE
            );
            return Err(stray.error(0..0, &message));
        }
        Ok(Self {
            manifest,
            shared,
            files,
            indexed_events,
        })
    }

    /// Returns a lesson's source as a single lesson file, with the damage check turned on.
    ///
    /// # Errors
    /// Fails if a file is missing, isn't valid TOML, or has a field that belongs elsewhere.
    pub fn source(&self, section: &Section, listing: &Listing) -> Result<JoinedText, LessonError> {
        let (main, parts) = paths(&self.files, section, listing);
        let main = self.files.get(&main)?;
        let mut joined = JoinedText::default();
        joined.text.push_str("damage_uses_review = true\n");
        joined.push(main);

        for (path, table) in parts {
            let Ok(file) = self.files.get(&path) else {
                continue;
            };
            // Once the files are joined, a loose field would land in the previous file's last table.
            if let Some(key) = file.parse()?.keys().find(|key| key.get_ref() != table) {
                let message = format!("{key}: this file can have only \"{table}\" tables");
                return Err(file.error(key.span(), &message));
            }
            joined.push(file);
        }
        Ok(joined)
    }

    /// Compiles each host's version of a lesson, and sets `next` from the manifest.
    ///
    /// # Errors
    /// Returns the first error in the lesson or a shared note that it includes, or a disagreement
    /// with the manifest.
    pub fn load(
        &self,
        section: &Section,
        listing: &Listing,
    ) -> Result<Vec<LoadedLesson>, LessonError> {
        let source = self.source(section, listing)?;
        let shared = Source::new("shared", &self.shared.text);
        let report = super::check_with(listing.name(), &source.text, &shared);
        // Unlike a custom lesson's author, a contributor can edit the shared files.
        if let Some(error) = shared.forwarded.take().first() {
            let message = format!("{} (included by {})", error.message, listing.name());
            return Err(self.shared.error(error.line, &message));
        }
        let mut versions = report
            .into_versions()
            .map_err(|error| source.error(error.line, &error.message))?;

        let listed: Vec<_> = listing.versions().collect();
        let defined: Vec<_> = versions
            .iter()
            .map(|version| (version.lesson.host.as_str(), version.lesson.id.as_str()))
            .collect();
        if defined != listed {
            let message = format!(
                "id: the lesson's hosts and IDs are {defined:?}, but {} lists {listed:?}",
                manifest::FILE
            );
            return Err(source.error(1, &message));
        }

        for version in &mut versions {
            self.add_indexed_events(&mut version.lesson);
            if let Some(unaided) = &mut version.unaided {
                self.add_indexed_events(&mut unaided.lesson);
            }
        }

        // A drill's template leads to a generated drill, which the manifest doesn't list.
        if section.kind == LessonKind::DrillTemplate {
            return Ok(versions);
        }
        for version in &mut versions {
            if let Some(line) = version.lines.next {
                let message = format!("next: remove this field; {} sets the order", manifest::FILE);
                return Err(source.error(line, &message));
            }
            let next = self.manifest.next(section, listing, &version.lesson.host);
            version.lesson.next = next.map(str::to_owned);
            if let Some(unaided) = &mut version.unaided {
                unaided.lesson.next.clone_from(&version.lesson.next);
            }
        }
        Ok(versions)
    }

    fn add_indexed_events(&self, lesson: &mut Lesson) {
        // While a lesson's events are unchanged, its own goals say the same thing.
        lesson.indexed_events = (self.indexed_events.get(&lesson.id))
            .filter(|events| events.digests != [lesson.goals_digest.as_str()])
            .cloned();
    }
}

/// Returns the path of a lesson's main file, and the path and table of each part that it can have.
fn paths(
    files: &Files,
    section: &Section,
    listing: &Listing,
) -> (String, Vec<(String, &'static str)>) {
    let base = format!("{}/{}", section.id(), listing.name());
    let main = format!("{base}/lesson.toml");
    if files.get(&main).is_err() {
        return (format!("{base}.toml"), Vec::new());
    }
    let parts = PARTS.map(|(name, table)| (format!("{base}/{name}"), table));
    (main, parts.into())
}
