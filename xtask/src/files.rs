//! A flat directory held in memory.

use std::{collections::BTreeMap, path::Path};

use anyhow::{Context, Result};
use fs_err as fs;

/// Returns `true` for an image in the user guides, as opposed to an icon or the link preview.
pub(crate) fn is_screenshot(name: &str) -> bool {
    name.ends_with(".png") && !name.contains("icon") && name != "social.png"
}

/// File contents, sorted by name so that the order doesn't depend on the file system or locale.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Files(BTreeMap<String, Vec<u8>>);

impl Files {
    /// Reads everything in `directory` except hidden files, such as `.DS_Store` on macOS.
    pub(crate) fn read(directory: &Path) -> Result<Self> {
        let mut files = Self::default();
        for entry in fs::read_dir(directory)? {
            let entry = entry?;
            let name = entry.file_name();
            let name = name
                .to_str()
                .with_context(|| format!("the file name {name:?} isn't UTF-8"))?;
            if !name.starts_with('.') {
                files.insert(name, fs::read(entry.path())?);
            }
        }
        Ok(files)
    }

    pub(crate) fn write(&self, directory: &Path) -> Result<()> {
        fs::create_dir_all(directory)?;
        for (name, content) in self.iter() {
            fs::write(directory.join(name), content)?;
        }
        Ok(())
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.0
            .iter()
            .map(|(name, content)| (name.as_str(), content.as_slice()))
    }

    pub(crate) fn names_ending_with(&self, suffix: &str) -> impl Iterator<Item = &str> {
        self.0
            .keys()
            .map(String::as_str)
            .filter(move |name| name.ends_with(suffix))
    }

    pub(crate) fn get(&self, name: &str) -> Result<&[u8]> {
        self.0
            .get(name)
            .map(Vec::as_slice)
            .with_context(|| format!("{name} is missing"))
    }

    pub(crate) fn text(&self, name: &str) -> Result<&str> {
        str::from_utf8(self.get(name)?).with_context(|| format!("{name} isn't UTF-8"))
    }

    pub(crate) fn insert(&mut self, name: &str, content: impl Into<Vec<u8>>) {
        self.0.insert(name.to_owned(), content.into());
    }

    pub(crate) fn remove(&mut self, name: &str) -> Result<Vec<u8>> {
        self.0
            .remove(name)
            .with_context(|| format!("{name} is missing"))
    }

    pub(crate) fn remove_if(&mut self, matches: impl Fn(&str) -> bool) {
        self.0.retain(|name, _| !matches(name));
    }
}

impl<C: Into<Vec<u8>>, const N: usize> From<[(&str, C); N]> for Files {
    fn from(files: [(&str, C); N]) -> Self {
        Self(
            files
                .map(|(name, content)| (name.to_owned(), content.into()))
                .into(),
        )
    }
}
