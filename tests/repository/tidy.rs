//! Project-specific lint rules that the compiler and Clippy can't check.

use std::{fs, path::PathBuf};

use super::helpers::{assert_no_problems, files_under, has_extension, read, root, rust_files};

/// The compiler silently ignores a file without a `mod` declaration, so its tests would never run.
#[test]
fn every_test_file_is_declared_as_a_module() {
    let mut problems = Vec::new();
    for path in rust_files() {
        let is_test = path
            .strip_prefix(root())
            .unwrap()
            .iter()
            .any(|component| component == "tests");
        if !is_test || path.ends_with("main.rs") || path.ends_with("lib.rs") {
            continue;
        }

        let module = if path.ends_with("mod.rs") {
            path.parent().unwrap().to_owned()
        } else {
            path.with_extension("")
        };
        let name = module.file_name().unwrap().to_str().unwrap();
        let directory = module.parent().unwrap();
        let parents = [
            directory.join("mod.rs"),
            directory.join("main.rs"),
            directory.join("lib.rs"),
            directory.with_extension("rs"),
            // The end-to-end tests declare some directories as inline modules.
            directory.with_file_name("main.rs"),
        ];
        let parent = parents
            .iter()
            .find_map(|parent| fs::read_to_string(parent).ok())
            .unwrap_or_default();
        if !parent.contains(&format!("mod {name};")) {
            problems.push(format!("{} isn't declared as a module", path.display()));
        }
    }
    assert_no_problems(&problems);
}

#[test]
fn no_test_is_in_a_library_that_cargo_test_skips() {
    let crates = fs::read_dir(root().join("crates")).unwrap();
    let untested = crates
        .map(|entry| entry.unwrap().path())
        .filter(|path| read(path.join("Cargo.toml")).contains("\ntest = false"))
        .map(|path| path.join("src"));
    let problems: Vec<_> = [
        "src",
        "tests/effort",
        "tests/lab",
        "tests/recordings",
        "tests/support",
    ]
    .into_iter()
    .map(PathBuf::from)
    .chain(untested)
    .flat_map(|directory| files_under(&root().join(directory)))
    .filter(|path| has_extension(path, "rs") && read(path).contains("test]\n"))
    .map(|path| format!("the tests in {} would never run", path.display()))
    .collect();
    assert_no_problems(&problems);
}

/// `crates/machine` must stay free of HSM-specific code. It can't import the cluster's types, but
/// the compiler wouldn't catch an HSM-related path or name in a string or comment.
#[test]
fn machine_crate_never_mentions_hsms() {
    let problems: Vec<_> = rust_files()
        .into_iter()
        .filter(|path| path.starts_with(root().join("crates/machine")))
        .filter(|path| read(path).to_lowercase().contains("hsm"))
        .map(|path| path.display().to_string())
        .collect();
    assert_no_problems(&problems);
}

/// An `:nth-*` selector inside `:has()` makes the browser recheck the whole page for each new line
/// in the terminal, which takes 150 ms with 10,000 lines of scrollback.
#[test]
fn no_style_sheet_uses_nth_selectors_inside_has() {
    for entry in fs::read_dir(root().join("static/styles")).unwrap() {
        let path = entry.unwrap().path();
        let css = read(&path);
        assert!(!css.contains(":has(> :nth-"), "{}", path.display());
        assert!(!css.contains(":has(:nth-"), "{}", path.display());
    }
}

/// npm doesn't verify a package that has no integrity hash, and a `resolved` URL would tie the lock
/// file to one developer's registry.
#[test]
fn every_locked_npm_package_has_a_hash_and_no_url() {
    let lock: serde_json::Value =
        serde_json::from_str(&read("scripts/tools/package-lock.json")).unwrap();
    let problems: Vec<_> = lock["packages"]
        .as_object()
        .unwrap()
        .iter()
        .filter(|(name, _)| !name.is_empty())
        .filter(|(_, package)| !package["integrity"].is_string() || !package["resolved"].is_null())
        .map(|(name, _)| name.clone())
        .collect();
    assert_no_problems(&problems);
}

/// After an upgrade without new pins, everyone would silently go back to compiling wasm-bindgen.
#[test]
fn the_pinned_wasm_bindgen_archives_match_the_lock_file() {
    let lock = read("Cargo.lock");
    let pins = read("scripts/tools/archives.tsv");
    let versions: Vec<_> = pins
        .lines()
        .filter_map(|line| line.strip_prefix("wasm-bindgen-cli\t")?.split('\t').next())
        .collect();
    assert!(!versions.is_empty());
    for version in versions {
        let package = format!("name = \"wasm-bindgen\"\nversion = \"{version}\"\n");
        assert!(
            lock.contains(&package),
            "scripts/tools/archives.tsv pins wasm-bindgen {version}, which isn't in Cargo.lock"
        );
    }
}

/// The PKCS #11 library refuses to compile with `panic = "abort"`, but CI doesn't build it with
/// either of these profiles.
#[test]
fn native_release_profiles_unwind() {
    let manifest: toml::Table = read("Cargo.toml").parse().unwrap();
    for name in ["release", "pkcs11"] {
        let setting = manifest["profile"][name].get("panic");
        assert_eq!(setting, None, "[profile.{name}]");
    }
}
