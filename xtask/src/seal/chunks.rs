//! Prepares the chunks that download after the first screen (see `src/web/deferred.rs`).

use std::{cmp::Reverse, collections::BTreeSet};

use anyhow::{Context, Result};

use super::asset::Asset;
use crate::{
    document::Document,
    files::Files,
    tools::{Effort, LOADER, Tools},
};

const TIMEOUT_MS: u32 = 30_000;

/// The split points in `src/main.rs`, in loading order.
const SPLIT_POINTS: &[&str] = &[
    "cluster", "linux", "windows", "tools", "cli", "setup", "rest", "teaching",
];

/// Adds the modules in `split` to `app`, and returns the loader, patched to fetch and verify them.
pub(super) fn add(app: &mut Files, split: &Files, tools: &impl Tools) -> Result<String> {
    let mut loader = Document::new(LOADER, split.text(LOADER)?);
    // The page reports failures itself, and leaving it during a download isn't an error.
    loader.replace_all("console.error(e)", "console.warn(e)")?;
    // static/start.js and static/single.js each define `fetchModule`. Unlike streaming
    // instantiation, it accepts any content type.
    loader.replace_all("src = fetch(", "src = fetchModule(")?;
    loader.replace_all(
        "instantiateStreaming(src, imports)",
        "instantiate(await src, imports)",
    )?;

    request_largest_first(&mut loader, split)?;

    for file in split.names_ending_with(".wasm") {
        let label = label(&needed_by(file, &loader)?)?;
        let effort = match label {
            "shell" | "linux" | "tools" => Effort::Thorough,
            _ => Effort::Normal,
        };
        let prefix = format!("hsm-dojo-later-{label}");
        let module = tools.optimize(split.get(file)?, effort)?;
        let Asset { name, integrity } = Asset::add(app, &prefix, ".wasm", module);
        loader.replace_all(
            &format!("new URL(\"./{file}\", import.meta.url)"),
            &format!(
                "new URL('./{name}', import.meta.url), \
                 {{ integrity: '{integrity}', signal: AbortSignal.timeout({TIMEOUT_MS}) }}"
            ),
        )?;
    }
    Ok(loader.text().to_owned())
}

/// Sorts each split point's shared files by size. Over HTTP/1.1, a browser makes six requests at a
/// time, and the connection would sit idle if they were all for small files.
fn request_largest_first(loader: &mut Document, split: &Files) -> Result<()> {
    let lists = BTreeSet::from_iter(loader.find_all(r"\[(__chunk_[^\]]+)\]")?);
    for list in lists {
        let mut files = Vec::new();
        for variable in list.split(", ") {
            let file = format!("{}.wasm", variable.trim_start_matches('_'));
            files.push((Reverse(split.get(&file)?.len()), variable));
        }
        files.sort();
        let sorted: Vec<_> = files.into_iter().map(|(_, variable)| variable).collect();
        loader.replace_all(&format!("[{list}]"), &format!("[{}]", sorted.join(", ")))?;
    }
    Ok(())
}

/// Returns the comma-separated split points that need `file`. For a shared file, the loader lists
/// them in a comment.
fn needed_by(file: &str, loader: &Document) -> Result<String> {
    let stem = file.trim_end_matches(".wasm");
    match stem.strip_prefix("split_") {
        Some(split_point) => Ok(split_point.to_owned()),
        None => loader.find(&format!(r"/\* (.+) \*/\nconst __{stem} = ")),
    }
}

/// Names a file after the first split point that needs it, or `shell` if both shells do.
fn label(split_points: &str) -> Result<&'static str> {
    let includes = |name: &str| split_points.split(", ").any(|point| point == name);
    if includes("linux") && includes("windows") && !includes("cluster") {
        return Ok("shell");
    }
    SPLIT_POINTS
        .iter()
        .copied()
        .find(|name| includes(name))
        .with_context(|| format!("unknown split point {split_points}; add it in {}", file!()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tools::{
        MAIN_MODULE,
        fake::{Fake, LOADER_SOURCE},
    };

    fn patch(loader: &str) -> Result<String> {
        let mut split = Fake.split(b"")?;
        split.remove(MAIN_MODULE)?;
        split.insert(LOADER, loader);
        add(&mut Files::default(), &split, &Fake)
    }

    #[test]
    fn file_is_named_after_the_first_split_point_that_needs_it() {
        assert_eq!(label("linux, rest, windows").unwrap(), "shell");
        assert_eq!(label("linux, rest, tools").unwrap(), "linux");
        assert_eq!(label("rest, tools, windows").unwrap(), "windows");
        assert_eq!(label("rest, teaching, tools").unwrap(), "tools");
        assert_eq!(label("rest, teaching").unwrap(), "rest");
        assert_eq!(label("cluster, linux, setup, windows").unwrap(), "cluster");
        assert_eq!(label("teaching").unwrap(), "teaching");
        assert!(label("restore").is_err());
    }

    #[test]
    fn every_request_is_patched() {
        let loader = patch(LOADER_SOURCE).unwrap();
        for code in ["fetchModule(", "timeout(30000)", "instantiate(await src"] {
            assert_eq!(loader.matches(code).count(), 2, "{code}");
        }
    }

    #[test]
    fn largest_file_is_requested_first() {
        let split = Files::from([
            ("chunk_1.wasm", "a"),
            ("chunk_2.wasm", "abc"),
            ("chunk_10.wasm", "ab"),
        ]);
        let mut loader = Document::new(LOADER, "[__chunk_1, __chunk_2, __chunk_10] [__chunk_1] []");
        request_largest_first(&mut loader, &split).unwrap();
        assert_eq!(
            loader.text(),
            "[__chunk_2, __chunk_10, __chunk_1] [__chunk_1] []"
        );
    }

    #[test]
    fn unexpected_loader_code_is_reported() {
        for expected in [
            "console.error",
            "fetch(",
            "instantiateStreaming",
            "const __chunk_6",
            "./split_rest.wasm",
        ] {
            let error = patch(&LOADER_SOURCE.replace(expected, "changed")).unwrap_err();
            assert!(error.to_string().contains(expected), "{error}");
        }
    }
}
