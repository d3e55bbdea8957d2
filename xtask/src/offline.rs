//! Generates the service worker that makes a build work offline.

use std::{fmt::Write, path::Path};

use anyhow::{Result, bail};

use crate::{
    compressed, digest,
    files::{Files, is_screenshot},
    output,
};

pub(crate) const FILE_NAME: &str = "sw.js";
const SOURCE: &str = include_str!("../../static/sw.js");

/// Writes a service worker into `dist` that caches the files that are there now, and deletes any
/// compressed copies that no longer match them.
pub fn run(dist: &Path) -> Result<()> {
    let worker = service_worker(&Files::read(dist)?)?;
    output::replace_file(&dist.join(FILE_NAME), &worker)?;
    compressed::remove_stale(dist)
}

/// Prefixes `static/sw.js` with a file list and a version. The version is a hash of the list and
/// the code, so rebuilding the same app doesn't prompt learners to update.
pub(crate) fn service_worker(app: &Files) -> Result<String> {
    let mut list = String::new();
    for (name, content) in app.iter().filter(|(name, _)| is_cached(name)) {
        // Many hosts redirect index.html to its directory.
        let url = if name == "index.html" { "./" } else { name };
        let content_type = content_type(name)?;
        let hash = digest::base64(content);
        writeln!(list, "    ['{url}', '{content_type}', '{hash}'],")?;
    }
    let version = digest::base64(format!("{list}{SOURCE}"));
    Ok(format!(
        "const VERSION = '{version}';\nconst FILES = [\n{list}];\n\n{SOURCE}"
    ))
}

/// The app never loads `robots.txt`, the PNG icons, or the link preview, and the repair page has to
/// work when the cache is broken.
fn is_cached(name: &str) -> bool {
    !matches!(name, FILE_NAME | "robots.txt" | "repair.html")
        && (!name.ends_with(".png") || is_screenshot(name))
        && compressed::original_of(name).is_none()
}

fn content_type(name: &str) -> Result<&'static str> {
    Ok(match name.rsplit_once('.') {
        Some(("index", "html")) => "text/html; charset=utf-8",
        Some((_, "css")) => "text/css",
        Some((_, "js")) => "text/javascript",
        Some((_, "json")) => "application/json",
        Some((_, "pem")) => "text/plain",
        Some((_, "png")) => "image/png",
        Some((_, "svg")) => "image/svg+xml",
        Some((_, "wasm")) => "application/wasm",
        Some((_, "webmanifest")) => "application/manifest+json",
        _ => bail!("{name} has no known content type; add one in {}", file!()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_only_cached_files_in_byte_order() {
        let dist = tempfile::tempdir().unwrap();
        let names = [
            "index.html",
            "a.wasm",
            "Z.js",
            "sw.js",
            "robots.txt",
            "repair.html",
            "icon.png",
            "social.png",
            "home.png",
            ".DS_Store",
        ];
        Files::from(names.map(|name| (name, "abc")))
            .write(dist.path())
            .unwrap();
        run(dist.path()).unwrap();

        let worker = fs_err::read_to_string(dist.path().join("sw.js")).unwrap();
        let hash = digest::base64("abc");
        let expected = format!(
            "const FILES = [
    ['Z.js', 'text/javascript', '{hash}'],
    ['a.wasm', 'application/wasm', '{hash}'],
    ['home.png', 'image/png', '{hash}'],
    ['./', 'text/html; charset=utf-8', '{hash}'],
];\n\n{SOURCE}"
        );
        assert_eq!(worker.split_once('\n').unwrap().1, expected);
    }

    #[test]
    fn version_changes_only_with_cached_files() {
        let version = |name, content: &str| {
            let worker = service_worker(&Files::from([(name, content)])).unwrap();
            worker.lines().next().unwrap().to_owned()
        };
        assert_ne!(version("a.js", "1"), version("a.js", "2"));
        assert_ne!(version("a.js", "1"), version("b.js", "1"));
        assert_eq!(version("icon.png", "1"), version("icon.png", "2"));
    }

    #[test]
    fn unknown_file_type_is_rejected() {
        let error = service_worker(&Files::from([("a.woff", "")])).unwrap_err();
        assert!(error.to_string().starts_with("a.woff has no known"));
    }
}
