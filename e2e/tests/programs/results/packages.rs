//! Tests for the SCORM and cmi5 packages that `scripts/scorm` builds.
//! `e2e/tests/journey/shipped/platform.rs` validates their manifests against the schemas.

use std::{
    fs,
    io::Write,
    process::{Command, Output, Stdio},
};

use dojo_e2e::real_programs;
use dojo_lab::course::{
    COURSES, catalog,
    drill::{self, Level},
};
use serde_json::json;
use tempfile::TempDir;

use crate::support::{executable, root};

/// A minimal stand-in for the single-file web app, with only the parts that `scripts/scorm` reads.
const PAGE: &str = "<!doctype html><html lang=en>\
    <meta content=\"default-src 'none'; connect-src 'none'\"><title>ü</title>";

const PACKAGES: [&str; 3] = [
    "hsm-dojo-scorm12.zip",
    "hsm-dojo-scorm2004.zip",
    "hsm-dojo-cmi5.zip",
];

/// Runs `scripts/scorm` on the HTML in `page`. Returns the package directory and the script's
/// output. If `arguments` is empty, the packages contain every lesson.
fn build_packages(page: &str, arguments: &[&str]) -> (TempDir, Output) {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("page.html");
    fs::write(&path, page).unwrap();
    let mut list = Command::new(executable())
        .args(["--list", "--json"])
        .output()
        .unwrap();
    for course in &COURSES {
        let ids: Vec<_> = course.lessons().iter().map(|it| it.linux.id).collect();
        let row =
            json!({ "kind": "course", "id": course.id, "title": course.title, "lessons": ids });
        writeln!(list.stdout, "{row}").unwrap();
    }

    real_programs::require("python");
    let script = root().join("scripts/scorm");
    let mut child = real_programs::program(script)
        .arg(path)
        .arg(directory.path())
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // Ignore write errors. If the script rejects its arguments, it exits without reading stdin.
    _ = child.stdin.take().unwrap().write_all(&list.stdout);
    let output = child.wait_with_output().unwrap();
    (directory, output)
}

fn read_from_package(directory: &TempDir, package: &str, file: &str) -> String {
    let unzip = "import sys, zipfile; \
                 sys.stdout.buffer.write(zipfile.ZipFile(sys.argv[1]).read(sys.argv[2]))";
    let output = real_programs::program("python3")
        .args(["-c", unzip])
        .arg(directory.path().join(package))
        .arg(file)
        .output();
    String::from_utf8(output.unwrap().stdout).unwrap()
}

/// Returns the value that follows each occurrence of `prefix` in a manifest's launch URLs.
fn query_values<'a>(manifest: &'a str, prefix: &str) -> Vec<&'a str> {
    manifest
        .split(prefix)
        .skip(1)
        .map(|rest| rest.split(['"', '<']).next().unwrap())
        .collect()
}

#[test]
fn full_course_lists_every_lesson_in_catalog_order() {
    let (directory, output) = build_packages(PAGE, &[]);
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );

    let lessons: Vec<_> = catalog()
        .iter()
        .map(|lesson| lesson.id)
        .filter(|id| !drill::is_template(id))
        .collect();
    let manifest_names = ["imsmanifest.xml", "imsmanifest.xml", "cmi5.xml"];
    for (package, manifest_name) in PACKAGES.into_iter().zip(manifest_names) {
        let manifest = read_from_package(&directory, package, manifest_name);
        assert_eq!(query_values(&manifest, "?lesson="), lessons, "{package}");
        assert_eq!(
            query_values(&manifest, "?drill="),
            Level::ALL.map(Level::name),
            "{package}"
        );
    }
}

#[test]
fn package_can_contain_a_single_numbered_drill() {
    let (directory, _) = build_packages(PAGE, &["drill-hard-4711"]);
    let manifest = read_from_package(&directory, PACKAGES[0], "imsmanifest.xml");
    assert!(manifest.contains("?lesson=drill-hard-4711"), "{manifest}");
    assert_eq!(manifest.matches("<item").count(), 1, "{manifest}");
}

#[test]
fn page_is_tagged_with_its_standard_and_only_cmi5_allows_network_requests() {
    let (directory, _) = build_packages(PAGE, &["users"]);
    let standards = ["scorm-1.2", "scorm-2004", "cmi5"];
    for (package, standard) in PACKAGES.into_iter().zip(standards) {
        let mut expected = PAGE.replace("<html", &format!("<html data-platform={standard}"));
        if standard == "cmi5" {
            expected = expected.replace("connect-src 'none'", "connect-src https: http:");
        }
        assert_eq!(
            read_from_package(&directory, package, "hsm-dojo.html"),
            expected,
            "{package}"
        );
    }

    let manifest = read_from_package(&directory, PACKAGES[0], "imsmanifest.xml");
    assert_eq!(manifest.matches("<item").count(), 1);
}

#[test]
fn packages_are_reproducible() {
    let (first, _) = build_packages(PAGE, &[]);
    let (second, _) = build_packages(PAGE, &[]);
    for package in PACKAGES {
        let read = |directory: &TempDir| fs::read(directory.path().join(package)).unwrap();
        assert_eq!(read(&first), read(&second), "{package}");
    }
}

#[test]
fn rejects_an_unknown_lesson_or_an_unexpected_page() {
    for (page, lessons, message) in [
        (
            PAGE,
            vec!["no-such-lesson"],
            "unknown lesson no-such-lesson",
        ),
        (
            PAGE,
            vec!["--course", "users"],
            "unknown course users. Choose one of these: build-a-cluster, ",
        ),
        (PAGE, vec!["users", "--course", "manage-users"], "not both"),
        (
            "<html>",
            vec![],
            "expected exactly one occurrence of connect-src 'none' in the page",
        ),
    ] {
        let (_, output) = build_packages(page, &lessons);
        assert!(!output.status.success());
        let stderr = String::from_utf8(output.stderr).unwrap();
        assert!(stderr.contains(message), "{stderr}");
    }
}

#[test]
fn course_package_follows_each_lesson_with_its_unaided_version() {
    for course in &COURSES {
        let (directory, _) = build_packages(PAGE, &["--course", course.id]);
        let manifest = read_from_package(&directory, PACKAGES[2], "cmi5.xml");
        let expected: Vec<_> = course
            .lessons()
            .into_iter()
            .flat_map(|lesson| lesson.linux.with_unaided())
            .map(|entry| entry.id)
            .collect();
        assert_eq!(query_values(&manifest, "?lesson="), expected);
        assert!(manifest.contains(course.title), "{manifest}");
    }
}

#[test]
fn unaided_version_is_packaged_on_request() {
    let (guided, unaided) = ("activate-linux", "activate-linux-unaided");
    for (arguments, expected) in [
        (vec![unaided], vec![unaided]),
        (vec![guided, "--unaided"], vec![guided, unaided]),
    ] {
        let (directory, _) = build_packages(PAGE, &arguments);
        let manifest = read_from_package(&directory, PACKAGES[0], "imsmanifest.xml");
        assert_eq!(query_values(&manifest, "?lesson="), expected);
    }
}
