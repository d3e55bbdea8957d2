//! The example cluster's files, and ways to change them.

use std::{collections::BTreeMap, fs};

use dojo_import::{ImportError, Imported, Importer};
use dojo_lesson::ReviewCheck;
use dojo_world::review::Finding;
use serde_json::Value;

use crate::support::{review_check, root};

/// A time in January 2027.
pub(crate) const NOW: u64 = 1_799_200_000;

#[derive(Clone)]
pub(crate) struct Files(pub BTreeMap<String, Vec<u8>>);

impl Files {
    pub(crate) fn example() -> Self {
        let entries = fs::read_dir(root().join("examples/own-cluster/files")).unwrap();
        let read = |entry: fs::DirEntry| {
            let name = entry.file_name().into_string().unwrap();
            (name, fs::read(entry.path()).unwrap())
        };
        Self(entries.map(Result::unwrap).map(read).collect())
    }

    pub(crate) fn json(&self, name: &str) -> Value {
        serde_json::from_slice(&self.0[name]).unwrap()
    }

    pub(crate) fn with(mut self, name: &str, text: impl Into<Vec<u8>>) -> Self {
        self.0.insert(name.to_owned(), text.into());
        self
    }

    pub(crate) fn without(mut self, name: &str) -> Self {
        self.0.remove(name).unwrap();
        self
    }

    pub(crate) fn in_region(mut self, region: &str) -> Self {
        for bytes in self.0.values_mut() {
            *bytes = String::from_utf8_lossy(bytes)
                .replace("us-west-2", region)
                .into();
        }
        self
    }

    /// Sets the member at the JSON `pointer`, whose parent must exist.
    pub(crate) fn set(self, name: &str, pointer: &str, value: impl Into<Value>) -> Self {
        let mut json = self.json(name);
        let (parent, member) = pointer.rsplit_once('/').unwrap();
        json.pointer_mut(parent).unwrap()[member] = value.into();
        self.with(name, json.to_string())
    }

    pub(crate) fn import(&self) -> Result<Imported, ImportError> {
        let mut importer = Importer::default();
        for (name, bytes) in &self.0 {
            importer.add(name, bytes, None)?;
        }
        importer.build(None, 1, NOW)
    }

    pub(crate) fn error(&self) -> String {
        self.import().map(|_| ()).unwrap_err().to_string()
    }

    pub(crate) fn finding(&self, check: ReviewCheck) -> Finding {
        review_check(check, &self.import().unwrap().world)
    }
}
