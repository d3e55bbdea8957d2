//! Checks that the version digest in a result file covers every file compiled into the simulator,
//! and none of its tests.

use std::{fs, path::Path};

use regex_lite::Regex;

use crate::support::root;

// This module is part of a build script, so there's no library to import it from.
#[path = "../../../crates/classroom/source_digest.rs"]
mod source_digest;

fn is_rust(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "rs")
}

#[test]
fn every_included_file_is_part_of_the_digest() {
    let root = root().canonicalize().unwrap();
    let files = source_digest::files(&root).unwrap();
    let include = Regex::new(r#"include(?:_str|_bytes)?!\(\s*"([^"]+)""#).unwrap();

    let mut included = Vec::new();
    for source in files.iter().filter(|path| is_rust(path)) {
        let text = fs::read_to_string(source).unwrap();
        // The regular expression is slow, so skip the files that can't match.
        if !["include!", "include_"]
            .iter()
            .any(|name| text.contains(name))
        {
            continue;
        }
        // Inline tests aren't compiled into the simulator, and the digest skips them too.
        let code = text.split("\n#[cfg(test)]\nmod tests {\n").next().unwrap();
        for captures in include.captures_iter(code) {
            included.push(source.with_file_name(&captures[1]).canonicalize().unwrap());
        }
    }

    // Ignore the sample files that unit tests embed. They aren't compiled into the simulator.
    included.retain(|path| !path.starts_with(root.join("tests")));
    assert!(
        included.iter().any(|path| path.ends_with("prelude.jq")),
        "{included:?}"
    );

    included.retain(|path| !files.contains(path));
    assert!(included.is_empty(), "not in the digest: {included:?}");
}

#[test]
fn a_module_is_left_out_exactly_when_it_is_test_only() {
    let root = root().canonicalize().unwrap();
    let files = source_digest::files(&root).unwrap();
    assert!(!files.contains(&root.join("crates/cluster/tests/suite/main.rs")));

    let mut test_modules = 0;
    for parent in files.iter().filter(|path| is_rust(path)) {
        let text = fs::read_to_string(parent).unwrap();
        for (previous, line) in text.lines().zip(text.lines().skip(1)) {
            let words: Vec<_> = line.split(' ').collect();
            let [.., "mod", name] = words[..] else {
                continue;
            };
            let Some(name) = name.trim_start_matches("r#").strip_suffix(';') else {
                continue;
            };
            let path = previous
                .strip_prefix("#[path = \"")
                .and_then(|rest| rest.strip_suffix(".rs\"]"));
            let name = path.unwrap_or(name);
            let module = [
                parent.with_extension("").join(name),
                parent.with_file_name(name),
            ]
            .into_iter()
            .flat_map(|path| [path.with_extension("rs"), path.join("mod.rs")])
            .find_map(|path| path.canonicalize().ok())
            .unwrap();
            let is_test = previous == "#[cfg(test)]";
            assert_eq!(files.contains(&module), !is_test, "{}", module.display());
            test_modules += usize::from(is_test);
        }
    }
    assert!(test_modules > 0);
}

#[test]
fn the_digest_changes_with_the_code_but_not_with_its_inline_tests() {
    let directory = tempfile::tempdir().unwrap();
    let digest = |text: &str| {
        let file = directory.path().join("lib.rs");
        fs::write(&file, text).unwrap();
        source_digest::digest(&[file]).unwrap()
    };
    let code = "#[cfg(test)]\nfn helper() {}\n\nconst LIMIT: u8 = 1;\n";
    let tested = format!("{code}\n#[cfg(test)]\nmod tests {{\n    fn check() {{}}\n}}\n");

    assert_eq!(digest(&tested), digest(code));
    assert_eq!(digest(&tested.replace('\n', "\r\n")), digest(code));
    assert_ne!(digest(&tested.replace('1', "2")), digest(code));
}
