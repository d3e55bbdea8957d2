//! Runs rustdoc on the workspace's libraries and looks up items across them.

use std::{
    collections::BTreeMap,
    env,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Context, ensure};
use rustdoc_types::{Crate, FORMAT_VERSION, Id, Item, ItemKind};
use serde_json::Value;

/// Hidden items are included because some were released, such as the deprecated names.
pub(super) const RUSTDOC_FLAGS: &str =
    "-Zunstable-options --output-format=json --document-hidden-items --cap-lints=allow";

const WASM: &str = "wasm32-unknown-unknown";

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Target {
    Native,
    Web,
}

/// Identifies an item in a [`Workspace`]. Rustdoc's own IDs are unique only within a crate.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ItemId {
    library: usize,
    id: Id,
}

impl ItemId {
    /// Returns the item that `id` refers to in this item's documentation.
    pub fn with(self, id: Id) -> Self {
        Self { id, ..self }
    }
}

/// The documentation of several libraries that can refer to each other's items.
pub(super) struct Workspace {
    libraries: Vec<Crate>,
    /// Items by where they're defined. The kind separates a module from a function of that name.
    definitions: BTreeMap<Vec<String>, Vec<(ItemKind, ItemId)>>,
}

impl Workspace {
    /// Documents the root package and the libraries in `crates/`.
    pub fn document(target: Target) -> anyhow::Result<Self> {
        let metadata = cargo_metadata()?;
        let libraries = libraries(&metadata);
        let mut directory = PathBuf::from(text(&metadata["target_directory"]));

        let mut command = cargo();
        command
            .args(["doc", "--quiet", "--locked", "--no-deps", "--lib"])
            .args(libraries.iter().map(|(package, _)| format!("-p={package}")))
            .env("RUSTDOC", std::path::absolute("scripts/unstable-rustdoc")?)
            .env("RUSTDOCFLAGS", RUSTDOC_FLAGS);
        if target == Target::Web {
            command.args(["--target", WASM]);
            directory.push(WASM);
        }
        ensure!(command.status()?.success(), "cargo doc failed");

        let files = libraries
            .iter()
            .map(|(_, library)| directory.join(format!("doc/{library}.json")));
        Self::read(files)
    }

    /// Reads rustdoc's output. An item that several crates export is named after the first one.
    pub fn read(files: impl IntoIterator<Item = PathBuf>) -> anyhow::Result<Self> {
        let libraries: Vec<_> = files
            .into_iter()
            .map(|file| read_library(&file))
            .collect::<anyhow::Result<_>>()?;

        let mut definitions = BTreeMap::<_, Vec<_>>::new();
        for (library, docs) in libraries.iter().enumerate() {
            for (&id, summary) in &docs.paths {
                if docs.index.contains_key(&id) {
                    let namesakes = definitions.entry(summary.path.clone()).or_default();
                    namesakes.push((summary.kind, ItemId { library, id }));
                }
            }
        }
        Ok(Self {
            libraries,
            definitions,
        })
    }

    /// Iterates over each crate's top-level module.
    pub fn roots(&self) -> impl Iterator<Item = ItemId> {
        let ids = self.libraries.iter().map(|docs| docs.root);
        ids.enumerate().map(|(library, id)| ItemId { library, id })
    }

    /// Finds the definition of an item that one crate refers to. Returns `None` if the item is
    /// private or comes from outside the workspace.
    pub fn resolve(&self, reference: ItemId) -> Option<ItemId> {
        let docs = &self.libraries[reference.library];
        if docs.index.contains_key(&reference.id) {
            return Some(reference);
        }
        let summary = docs.paths.get(&reference.id)?;
        let namesakes = self.definitions.get(&summary.path)?;
        let (_, item) = namesakes.iter().find(|(kind, _)| *kind == summary.kind)?;
        Some(*item)
    }

    /// Returns an item's documentation, if it's in the crate that `item` belongs to.
    pub fn get(&self, item: ItemId) -> Option<&Item> {
        self.libraries[item.library].index.get(&item.id)
    }

    /// Returns where an item is defined, as in `["core", "fmt", "Error"]`.
    pub fn definition_path(&self, item: ItemId) -> Option<&[String]> {
        Some(&self.libraries[item.library].paths.get(&item.id)?.path)
    }
}

fn cargo() -> Command {
    Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
}

fn cargo_metadata() -> anyhow::Result<Value> {
    let output = cargo()
        .args(["metadata", "--locked", "--no-deps", "--format-version=1"])
        .stderr(Stdio::inherit())
        .output()?;
    ensure!(output.status.success(), "cargo metadata failed");
    Ok(serde_json::from_slice(&output.stdout)?)
}

/// Lists the product's libraries as `(package, crate name)`, starting with the root package.
fn libraries(metadata: &Value) -> Vec<(&str, &str)> {
    let root = Path::new(text(&metadata["workspace_root"]));
    let mut libraries = Vec::new();
    for package in list(&metadata["packages"]) {
        let manifest = Path::new(text(&package["manifest_path"]));
        let is_root = manifest.parent() == Some(root);
        let library = list(&package["targets"])
            .iter()
            .find(|target| target["kind"][0] == "lib" && target["doc"] == true);
        if let Some(library) = library
            && (is_root || manifest.starts_with(root.join("crates")))
        {
            libraries.push((!is_root, text(&package["name"]), text(&library["name"])));
        }
    }
    libraries.sort_unstable();
    libraries
        .into_iter()
        .map(|(_, package, library)| (package, library))
        .collect()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn read_library(file: &Path) -> anyhow::Result<Crate> {
    let mismatch = || {
        format!(
            "{} isn't in rustdoc's JSON format {FORMAT_VERSION}. After a Rust upgrade, update \
             rustdoc-types in xtask/Cargo.toml to match",
            file.display()
        )
    };
    let docs: Crate = serde_json::from_slice(&fs_err::read(file)?).with_context(mismatch)?;
    ensure!(docs.format_version == FORMAT_VERSION, mismatch());
    Ok(docs)
}
