//! The catalogue of lessons, and drills by their number.
//!
//! The build script writes the catalogue, so every program knows of each lesson before it has its text.

use std::{borrow::Cow, fmt};

use dojo_base::saved;
use sha2::{Digest, Sha256};

use super::{
    Lesson, coverage, drill,
    drill::{DrillId, Level},
    quorum,
};

/// Id of the lesson for those who have never used a shell. It belongs to no tool.
pub const SHELL_BASICS: &str = "shell-basics";

/// What is known about a lesson before its text is loaded.
#[derive(Debug, PartialEq, Eq)]
pub struct Entry {
    /// Stable name, part of its address.
    pub id: &'static str,
    /// Title.
    pub title: &'static str,
    /// One or two sentences.
    pub summary: &'static str,
    /// How long it takes.
    pub minutes: u32,
    /// Flavour of the machines: `linux` or `windows`.
    pub host: &'static str,
    /// Preset of the world it starts in.
    pub world: &'static str,
    /// Software of the client instance: `sdk-3`, `sdk-5`, `both` or `none`.
    pub client: &'static str,
    /// How many steps it has.
    pub steps: usize,
    /// Id of the lesson that follows it.
    pub next: Option<&'static str>,
    /// Name of the file that holds the lesson. Another text is another file.
    pub file: &'static str,
    /// SHA-256 digest of the file.
    pub digest: [u8; 32],
}

impl Entry {
    /// Returns true for a lesson or a drill about keys.
    pub fn is_about_keys(&self) -> bool {
        self.world == "active-cluster"
    }

    /// Returns true for a drill that is one mistake, and has no number.
    pub fn is_repair(&self) -> bool {
        self.id.starts_with("repair-")
    }
}

/// The catalogue as the build script wrote it.
static CATALOGUE: &[Entry] = include!(concat!(env!("OUT_DIR"), "/catalogue.rs"));

/// The names and texts of the files of the lessons, in the order of the catalogue. A page in parts fetches them.
#[cfg(not(in_parts))]
pub static TEXTS: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/texts.rs"));

/// Returns the catalogue, in the order in which lessons are offered.
pub fn catalogue() -> &'static [Entry] {
    CATALOGUE
}

/// Something to learn: a lesson of the catalogue, or a drill that is made from one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exercise {
    /// The lesson, or for a drill the lesson that it is made from.
    pub entry: &'static Entry,
    drill: Option<DrillId>,
}

/// A text is not the lesson that it should be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotTheLesson;

impl fmt::Display for NotTheLesson {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the file doesn't match the lesson that this version of HSM Dojo expects")
    }
}

impl std::error::Error for NotTheLesson {}

impl Exercise {
    /// Finds a lesson or a drill by its id.
    pub fn find(id: &str) -> Option<Self> {
        let drill = DrillId::find(id);
        let lesson = drill.map_or(id, |drill| drill.template());
        let entry = CATALOGUE.iter().find(|entry| entry.id == lesson)?;
        Some(Self { entry, drill })
    }

    /// Returns its stable name.
    pub fn id(self) -> Cow<'static, str> {
        self.drill
            .map_or(self.entry.id.into(), |drill| drill.to_string().into())
    }

    /// Returns its title.
    pub fn title(self) -> Cow<'static, str> {
        self.drill.map_or(self.entry.title.into(), |drill| {
            drill.title(self.entry.title).into()
        })
    }

    /// Returns true for a drill.
    pub fn is_drill(self) -> bool {
        self.drill.is_some()
    }

    /// Reads the lesson or makes the drill from the text of its file.
    ///
    /// # Errors
    /// [`NotTheLesson`], as [`Entry::read`].
    pub fn read(self, text: &str) -> Result<Lesson, NotTheLesson> {
        let lesson = self.entry.read(text)?;
        Ok(match self.drill {
            Some(id) if id.level == Some(Level::Coverage) => coverage::lesson(lesson, id),
            Some(id) if id.level == Some(Level::Quorum) => quorum::lesson(lesson, id),
            Some(id) => drill::lesson(lesson, id),
            None => lesson,
        })
    }
}

impl Entry {
    /// Reads the lesson from the text of its file.
    ///
    /// # Errors
    /// [`NotTheLesson`] where the text is anything else, such as another lesson or a page of the host.
    pub fn read(&self, text: &str) -> Result<Lesson, NotTheLesson> {
        match Sha256::digest(text) == self.digest {
            true => saved::read(text).map_err(|_| NotTheLesson),
            false => Err(NotTheLesson),
        }
    }
}

/// Reads a lesson or a drill from the texts in the program, by its id.
#[cfg(not(target_arch = "wasm32"))]
pub fn built_in(id: &str) -> Option<Lesson> {
    let exercise = Exercise::find(id)?;
    let (_, text) = TEXTS
        .iter()
        .find(|(file, _)| *file == exercise.entry.file)?;
    exercise.read(text).ok()
}

/// Reads all lessons in the program, in the order of the catalogue.
#[cfg(not(target_arch = "wasm32"))]
pub fn lessons() -> Vec<Lesson> {
    CATALOGUE
        .iter()
        .filter_map(|entry| built_in(entry.id))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_catalogue_says_what_the_lessons_say() {
        let of_lesson = |lesson: &Lesson| {
            let Lesson {
                id,
                title,
                summary,
                minutes,
                host,
                world,
                client,
                steps,
                next,
                ..
            } = lesson;
            format!(
                "{:?}",
                (
                    id,
                    title,
                    summary,
                    minutes,
                    host,
                    world,
                    client,
                    steps.len(),
                    next
                )
            )
        };
        let of_entry = |entry: &Entry| {
            let Entry {
                id,
                title,
                summary,
                minutes,
                host,
                world,
                client,
                steps,
                next,
                ..
            } = entry;
            format!(
                "{:?}",
                (
                    id, title, summary, minutes, host, world, client, steps, next
                )
            )
        };
        let said: Vec<_> = catalogue().iter().map(of_entry).collect();
        assert_eq!(said, lessons().iter().map(of_lesson).collect::<Vec<_>>());
        assert!(
            catalogue()
                .iter()
                .all(|entry| Exercise::find(entry.id) == Some(Exercise { entry, drill: None }))
        );
    }

    #[test]
    fn the_text_of_a_lesson_is_what_its_types_hold() {
        for (file, text) in TEXTS {
            let lesson: Lesson = saved::read(text).unwrap();
            assert_eq!(saved::write(&lesson), *text, "{file}");
        }
    }

    #[test]
    fn a_text_that_is_not_the_lesson_is_refused() {
        let exercise = Exercise::find("activate-linux").unwrap();
        let (_, text) = TEXTS
            .iter()
            .find(|(file, _)| *file == exercise.entry.file)
            .unwrap();
        assert!(exercise.read(text).is_ok());
        let other = TEXTS
            .iter()
            .find(|(file, _)| file.contains("windows"))
            .unwrap()
            .1;
        for wrong in [
            "",
            "<!doctype html>",
            "{}",
            other,
            &text[..text.len() - 1],
            &text.replace("\"steps\"", "\"step\""),
        ] {
            assert_eq!(exercise.read(wrong).unwrap_err(), NotTheLesson);
        }
        for length in (0..text.len())
            .step_by(97)
            .filter(|length| text.is_char_boundary(*length))
        {
            assert_eq!(
                exercise.read(&text[..length]).unwrap_err(),
                NotTheLesson,
                "cut at {length}"
            );
        }
    }

    #[test]
    fn goals_that_are_nested_without_end_are_refused() {
        let text = TEXTS[0].1;
        let goal = r#""goal":{"#;
        let deep = text.replacen(
            goal,
            &format!(r#""goal":{}"#, r#"{"all-of":["#.repeat(100_000)),
            1,
        );
        assert_ne!(deep, text);
        assert!(saved::read::<Lesson>(text).is_ok());
        assert!(saved::read::<Lesson>(&deep).is_err());
    }
}
