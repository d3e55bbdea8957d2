//! Checks that the version digest in a result file covers every file compiled into the simulator.

use std::fs;

use regex_lite::Regex;

use super::helpers::{has_extension, root};

#[allow(dead_code, reason = "this test uses only `source_files`")]
#[path = "../../../crates/lab/build.rs"]
mod build;

#[test]
fn every_included_file_is_part_of_the_digest() {
    let root = root().canonicalize().unwrap();
    let files = build::source_files(&root).unwrap();
    let include = Regex::new(r#"include(?:_str|_bytes)?!\(\s*"([^"]+)""#).unwrap();

    let mut included = Vec::new();
    for source in files.iter().filter(|path| has_extension(path, "rs")) {
        let text = fs::read_to_string(source).unwrap();
        // The regular expression is slow, so skip the files that can't match.
        if !["include!", "include_"]
            .iter()
            .any(|name| text.contains(name))
        {
            continue;
        }
        for captures in include.captures_iter(&text) {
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
