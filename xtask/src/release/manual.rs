//! Copies the documentation for a release archive.
//!
//! The copy has the repository's layout and includes every file that a page links to, even a source
//! file, so the pages work offline without being rewritten.

use std::{
    collections::BTreeSet,
    path::{Component, Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use fs_err as fs;

use super::{CHANGELOG, links, root};

/// The files and directories that are copied even if nothing links to them.
const CONTENTS: &[&str] = &[
    CHANGELOG,
    "LICENSE-APACHE",
    "LICENSE-MIT",
    "README.md",
    "docs",
    "examples",
];

/// Adds the manual to the directory `destination`. Fails without writing anything if a page links
/// to a file that doesn't exist.
pub fn run(destination: &Path) -> Result<()> {
    for file in files(root(), CONTENTS)? {
        let copy = destination.join(&file);
        fs::create_dir_all(copy.parent().context("a file has a directory")?)?;
        fs::copy(root().join(file), copy)?;
    }
    Ok(())
}

/// Lists the files in `contents` and all that their links lead to, relative to `root`.
fn files(root: &Path, contents: &[&str]) -> Result<BTreeSet<PathBuf>> {
    let mut files = BTreeSet::new();
    let mut queue: Vec<_> = contents.iter().map(PathBuf::from).collect();
    while let Some(path) = queue.pop() {
        let source = root.join(&path);
        if source.is_dir() {
            for entry in fs::read_dir(source)? {
                let name = entry?.file_name();
                if !is_local(&name.to_string_lossy()) {
                    queue.push(path.join(name));
                }
            }
        } else if files.insert(path.clone()) && is_page(&path) {
            for link in links::relative(&fs::read_to_string(source)?) {
                let broken = || format!("{} has a broken link: {}", path.display(), link.target);
                let target = resolve(&path, &link.target).with_context(broken)?;
                ensure!(root.join(&target).exists(), broken());
                queue.push(target);
            }
        }
    }
    Ok(files)
}

/// Returns `true` for hidden files, editor backups, and what running an example leaves behind.
fn is_local(name: &str) -> bool {
    name.starts_with('.')
        || name.ends_with('~')
        || name.contains(".tfstate")
        || name == "__pycache__"
}

fn is_page(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "md")
}

/// Returns the file that `link` leads to from `page`, without any `..` in its path.
fn resolve(page: &Path, link: &str) -> Result<PathBuf> {
    let (file, _anchor) = link.split_once('#').unwrap_or((link, ""));
    let mut path = page.to_owned();
    if !file.is_empty() {
        path.pop();
    }
    for component in Path::new(file).components() {
        match component {
            Component::Normal(name) => path.push(name),
            Component::CurDir => {}
            Component::ParentDir if path.pop() => {}
            _ => bail!("it leads outside the repository"),
        }
    }
    ensure!(path != Path::new(""), "it leads to the whole repository");
    Ok(path)
}

#[cfg(test)]
mod tests {
    use pulldown_cmark::{Event, Parser, Tag, TagEnd};
    use tempfile::TempDir;

    use super::*;

    fn walk(directory: &Path) -> Vec<PathBuf> {
        fs::read_dir(directory)
            .unwrap()
            .map(|entry| entry.unwrap().path())
            .flat_map(|path| {
                if path.is_dir() {
                    walk(&path)
                } else {
                    vec![path]
                }
            })
            .collect()
    }

    /// Lists the anchors that GitHub gives the headings in `markdown`.
    fn anchors(markdown: &str) -> BTreeSet<String> {
        let mut anchors = BTreeSet::new();
        let mut text = String::new();
        for event in Parser::new(markdown) {
            match event {
                Event::Start(Tag::Heading { .. }) => text.clear(),
                Event::Text(part) | Event::Code(part) => text += &part,
                Event::End(TagEnd::Heading(_)) => {
                    let mut name = text.to_lowercase().replace(' ', "-");
                    name.retain(|c| c.is_alphanumeric() || "-_".contains(c));
                    let mut anchor = name.clone();
                    let mut repeats = 0;
                    while !anchors.insert(anchor) {
                        repeats += 1;
                        anchor = format!("{name}-{repeats}");
                    }
                }
                _ => {}
            }
        }
        anchors
    }

    #[test]
    fn every_link_in_the_archive_works() {
        let archive = TempDir::new().unwrap();
        run(archive.path()).unwrap();

        let mut count = 0;
        let mut broken = Vec::new();
        for page in walk(archive.path()).iter().filter(|path| is_page(path)) {
            for link in links::relative(&fs::read_to_string(page).unwrap()) {
                let (file, anchor) = link.target.split_once('#').unwrap_or((&link.target, ""));
                let target = match file {
                    "" => page.clone(),
                    _ => page.parent().unwrap().join(file),
                };
                let has_anchor = || anchors(&fs::read_to_string(&target).unwrap()).contains(anchor);
                if !target.exists() || !(anchor.is_empty() || has_anchor()) {
                    broken.push(format!("{}: {}", page.display(), link.target));
                }
                count += 1;
            }
        }
        assert!(broken.is_empty(), "{}", broken.join("\n"));
        assert!(count > 100, "only {count} links were found");
    }

    #[test]
    fn the_archive_has_all_of_the_docs() {
        let archive = TempDir::new().unwrap();
        run(archive.path()).unwrap();
        for file in walk(&root().join("docs")) {
            let name = file.file_name().unwrap().to_string_lossy();
            let copy = archive.path().join(file.strip_prefix(root()).unwrap());
            assert_eq!(copy.exists(), !is_local(&name), "{}", file.display());
        }
    }

    #[test]
    fn a_link_to_a_missing_or_outside_file_is_an_error() {
        let root = TempDir::new().unwrap();
        for link in ["missing.md", "../outside.md", "/README.md", "."] {
            fs::write(root.path().join("README.md"), format!("[a]({link})")).unwrap();
            let error = files(root.path(), &["README.md"]).unwrap_err();
            assert_eq!(
                error.to_string(),
                format!("README.md has a broken link: {link}")
            );
        }
    }
}
