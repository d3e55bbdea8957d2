//! The digest in a result's version must change with every file that is compiled into the program.

use std::{fs, path::Path};

use regex_lite::Regex;

#[allow(dead_code, reason = "only the list of files is tested")]
#[path = "../../../crates/lab/build.rs"]
mod build;

#[test]
fn every_included_file_is_part_of_the_digest() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"))
        .canonicalize()
        .unwrap();
    let files = build::source_files(&root).unwrap();
    let include = Regex::new(r#"include(?:_str|_bytes)?!\(\s*"([^"]+)""#).unwrap();
    let mut included = Vec::new();
    for source in files
        .iter()
        .filter(|path| path.extension().is_some_and(|extension| extension == "rs"))
    {
        for found in include.captures_iter(&fs::read_to_string(source).unwrap()) {
            included.push(source.with_file_name(&found[1]).canonicalize().unwrap());
        }
    }
    // Unit tests include sample files, which aren't in the program.
    included.retain(|path| !path.starts_with(root.join("tests")));
    assert!(
        included.iter().any(|path| path.ends_with("prelude.jq")),
        "{included:?}"
    );
    included.retain(|path| !files.contains(path));
    assert!(included.is_empty(), "not in the digest: {included:?}");
}
