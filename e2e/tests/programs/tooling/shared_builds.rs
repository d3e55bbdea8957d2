//! Checks that the project's Cargo commands select the same features, so they can share artifacts.

use std::{collections::BTreeSet, process::Command};

use crate::support::{
    native::{assert_status, run},
    root,
};

/// Lists the packages that `cargo tree` finds with `options`, as `NAME VERSION|FEATURES`.
fn packages(options: &str) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .current_dir(root())
        .args(["tree", "--color=never", "--prefix=none", "--format={p}|{f}"])
        .args(options.split_whitespace());
    let result = run(cargo, "");
    assert_status(&result, 0);
    result
        .stdout
        .lines()
        .filter(|line| !line.is_empty())
        .map(|line| line.trim_end_matches(" (*)").to_owned())
        .collect()
}

/// Asserts that `tests` uses every package in `build` with the same features, apart from `except`.
#[track_caller]
fn assert_shared(build: &str, tests: &str, except: &[&str]) {
    let built = packages(&format!("{build} --edges=no-dev"));
    let tested = packages(tests);
    assert!(!built.is_empty());

    let mut problems = Vec::new();
    for package in built.difference(&tested) {
        let name = package.split(' ').next().unwrap();
        let prefix = format!("{name} ");
        let others: Vec<_> = tested
            .iter()
            .filter(|other| other.starts_with(&prefix))
            .collect();
        if !others.is_empty() && !except.contains(&name) {
            problems.push(format!("{package}\n    but the tests use {others:?}"));
        }
    }
    assert!(
        problems.is_empty(),
        "add the missing features to crates/features/Cargo.toml:\n{}",
        problems.join("\n")
    );
}

#[test]
fn native_builds_share_artifacts_with_cargo_test() {
    assert_shared("", "", &[]);
    assert_shared("--package=dojo-pkcs11-ffi", "", &[]);
    assert_shared("--package=dojo-test-lab", "", &[]);
}

#[test]
fn a_single_crate_shares_artifacts_with_cargo_test() {
    let names = [
        "machine",
        "cluster",
        "pkcs11",
        "world",
        "store",
        "pkcs11-host",
    ];
    // In the full list, a build script's copy of a package can hide a difference in the other copy.
    for edges in ["", "--edges=no-build,no-proc-macro"] {
        let tested = packages(edges);
        for name in names {
            let own = packages(&format!("--package=dojo-{name} {edges}"));
            let different: Vec<_> = own.difference(&tested).collect();
            assert!(
                different.is_empty(),
                "dojo-{name} needs more features in crates/features/Cargo.toml: {different:#?}"
            );
        }
    }
}

#[test]
fn end_to_end_tests_share_the_simulator_with_cargo_test() {
    // Only dojo-cli uses these. Compiling it twice is better than adding an HTTP client to it.
    let http_client = ["hyper", "hyper-util", "percent-encoding"];
    assert_shared("", "--package=dojo-e2e", &http_client);
}

#[test]
fn the_app_and_its_worker_share_artifacts_with_the_browser_tests() {
    let target = "--target=wasm32-unknown-unknown";
    let tests = format!("{target} --package=hsm-dojo");
    assert_shared(target, &tests, &[]);
    assert_shared(&format!("{target} --package=dojo-worker"), &tests, &[]);
}

#[test]
fn the_pkcs11_library_leaves_out_the_command_and_its_server() {
    let library = packages("--package=dojo-pkcs11-ffi --edges=normal");
    let has = |name| {
        library
            .iter()
            .any(|package| package.split(' ').next() == Some(name))
    };
    assert!(has("dojo-store"));
    for name in ["dojo-cli", "hyper", "tokio", "signal-hook"] {
        assert!(!has(name), "the library depends on {name}");
    }
}

#[test]
fn the_crates_own_tests_leave_out_the_command() {
    let crates = packages(
        "--workspace --exclude=hsm-dojo --exclude=dojo-cli --exclude=dojo-e2e \
         --exclude=dojo-test-support",
    );
    let has = |name| crates.iter().any(|it| it.split(' ').next() == Some(name));
    assert!(has("dojo-test-lab"));
    assert!(!has("dojo-cli"));
}
