//! The library's TOML files, and positions in them.

use std::{collections::BTreeMap, fs, io, ops::Range, path::Path};

use serde::de::DeserializeOwned;
use toml::de::DeTable;

use crate::loader::{LessonError, source::Source};

/// The library's location in the repository.
const DIRECTORY: &str = "static/courses";

/// Every TOML file in the library, by its path within [`DIRECTORY`].
pub(super) struct Files(BTreeMap<String, File>);

pub(super) struct File {
    /// The path from the repository's root.
    path: String,
    text: String,
}

impl Files {
    pub(super) fn read(root: &Path) -> io::Result<Self> {
        let mut files = BTreeMap::new();
        let mut directories = vec![String::new()];
        while let Some(directory) = directories.pop() {
            for entry in fs::read_dir(root.join(DIRECTORY).join(&directory))? {
                let entry = entry?;
                let name = entry.file_name().to_string_lossy().into_owned();
                let is_toml = entry.path().extension().is_some_and(|it| it == "toml");
                if entry.file_type()?.is_dir() {
                    directories.push(format!("{directory}{name}/"));
                } else if is_toml && !name.starts_with('.') {
                    let path = format!("{DIRECTORY}/{directory}{name}");
                    let text = fs::read_to_string(entry.path())
                        .map_err(|error| io::Error::other(format!("{path}: {error}")))?;
                    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
                    files.insert(format!("{directory}{name}"), File { path, text });
                }
            }
        }
        Ok(Self(files))
    }

    pub(super) fn get(&self, path: &str) -> Result<&File, LessonError> {
        self.0.get(path).ok_or_else(|| LessonError {
            file: format!("{DIRECTORY}/{path}"),
            line: 1,
            message: "the manifest calls for this file, but it doesn't exist".to_owned(),
        })
    }

    pub(super) fn except(&self, paths: &[String]) -> impl Iterator<Item = &File> {
        self.0
            .iter()
            .filter(|(path, _)| !paths.contains(path))
            .map(|(_, file)| file)
    }
}

impl File {
    pub(super) fn parse(&self) -> Result<DeTable<'_>, LessonError> {
        self.try_with(|source| source.parse().map(toml::Spanned::into_inner))
    }

    pub(super) fn deserialize<T: DeserializeOwned>(&self) -> Result<T, LessonError> {
        self.try_with(|source| source.deserialize(source.parse()?))
    }

    pub(super) fn error(&self, span: Range<usize>, message: &str) -> LessonError {
        let source = Source::new(&self.path, &self.text);
        source.problem(source.line_number(span), message)
    }

    /// Runs `read`, which must report an error to the source if it returns `None`.
    fn try_with<'a, T>(&'a self, read: fn(&Source<'a>) -> Option<T>) -> Result<T, LessonError> {
        let source = Source::new(&self.path, &self.text);
        read(&source).ok_or_else(|| source.errors.take().remove(0))
    }
}

/// Several files joined end to end.
#[derive(Default)]
pub struct JoinedText {
    /// The files' contents.
    pub text: String,
    /// Each file's path, and the number of lines in `text` that come before it.
    offsets: Vec<(String, usize)>,
}

impl JoinedText {
    pub(super) fn push(&mut self, file: &File) {
        let offset = self.text.lines().count();
        self.offsets.push((file.path.clone(), offset));
        self.text.push_str(&file.text);
        self.text.push('\n');
    }

    /// Reports a problem on a 1-based `line` of the joined text at its original file and line.
    pub fn error(&self, line: usize, message: &str) -> LessonError {
        let part = self.offsets.iter().rfind(|(_, offset)| *offset < line);
        let (file, offset) = part.or(self.offsets.first()).cloned().unwrap_or_default();
        LessonError {
            file,
            line: line.saturating_sub(offset).max(1),
            message: message.to_owned(),
        }
    }
}
