//! Packages for learning platforms, as `scripts/scorm` makes them. `tests/journey/shipped/platform.rs` has the schemas
//! of their manifests.

use std::{
    fs,
    io::Write,
    path::Path,
    process::{Command, Output, Stdio},
};

use hsm_dojo::course::{catalogue, drill::Level};
use tempfile::TempDir;

use crate::support::real_programs;

/// As much of the app in one file as the script looks at.
const PAGE: &str = "<!doctype html><html lang=en><meta content=\"default-src 'none'; connect-src 'none'\"><title>ü</title>";

const PACKAGES: [&str; 3] = [
    "hsm-dojo-scorm12.zip",
    "hsm-dojo-scorm2004.zip",
    "hsm-dojo-cmi5.zip",
];

/// Makes packages of a page in a folder.
fn package(page: &str, lesson: &[&str]) -> (TempDir, Output) {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("page.html");
    fs::write(&path, page).unwrap();
    let list = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"))
        .args(["--list", "--json"])
        .output()
        .unwrap();
    real_programs::need("python");
    let mut script =
        real_programs::program(Path::new(env!("CARGO_MANIFEST_DIR")).join("scripts/scorm"));
    script.arg(path).arg(folder.path()).args(lesson);
    let piped = script
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = piped.spawn().unwrap();
    // A script that refuses its arguments does not read the list.
    _ = child.stdin.take().unwrap().write_all(&list.stdout);
    let output = child.wait_with_output().unwrap();
    (folder, output)
}

/// The text of a file in a package.
fn text(folder: &TempDir, package: &str, file: &str) -> String {
    let read = "import sys, zipfile; sys.stdout.buffer.write(zipfile.ZipFile(sys.argv[1]).read(sys.argv[2]))";
    let output = real_programs::program("python3")
        .args(["-c", read])
        .arg(folder.path().join(package))
        .arg(file)
        .output();
    String::from_utf8(output.unwrap().stdout).unwrap()
}

#[test]
fn a_course_has_every_lesson_in_the_order_of_the_catalogue() {
    let (folder, output) = package(PAGE, &[]);
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    let lessons: Vec<_> = catalogue()
        .iter()
        .map(|lesson| lesson.id)
        .filter(|id| !id.starts_with("drill"))
        .collect();
    for (name, manifest) in
        PACKAGES
            .into_iter()
            .zip(["imsmanifest.xml", "imsmanifest.xml", "cmi5.xml"])
    {
        let manifest = text(&folder, name, manifest);
        let launched = manifest
            .split("?lesson=")
            .skip(1)
            .map(|rest| rest.split(['"', '<']).next().unwrap());
        assert_eq!(launched.collect::<Vec<_>>(), lessons, "{name}");
        let drills = manifest
            .split("?drill=")
            .skip(1)
            .map(|rest| rest.split(['"', '<']).next().unwrap());
        assert_eq!(
            drills.collect::<Vec<_>>(),
            Level::ALL.map(Level::word),
            "{name}"
        );
    }
}

#[test]
fn a_package_may_have_one_drill_with_its_number() {
    let manifest = text(
        &package(PAGE, &["drill-hard-4711"]).0,
        PACKAGES[0],
        "imsmanifest.xml",
    );
    assert!(
        manifest.contains("?lesson=drill-hard-4711") && manifest.matches("<item").count() == 1,
        "{manifest}"
    );
}

#[test]
fn each_page_names_its_standard_and_only_cmi5_may_send_requests() {
    let (folder, _) = package(PAGE, &["users"]);
    for (name, standard) in PACKAGES
        .into_iter()
        .zip(["scorm-1.2", "scorm-2004", "cmi5"])
    {
        let marked = PAGE.replace("<html", &format!("<html data-platform={standard}"));
        let expected = match standard {
            "cmi5" => marked.replace("connect-src 'none'", "connect-src https: http:"),
            _ => marked,
        };
        assert_eq!(text(&folder, name, "hsm-dojo.html"), expected, "{name}");
    }
    assert_eq!(
        text(&folder, PACKAGES[0], "imsmanifest.xml")
            .matches("<item")
            .count(),
        1
    );
}

#[test]
fn the_same_page_gives_the_same_bytes() {
    let bytes = |folder: &TempDir| PACKAGES.map(|name| fs::read(folder.path().join(name)).unwrap());
    let ((first, _), (second, _)) = (package(PAGE, &[]), package(PAGE, &[]));
    assert!(bytes(&first) == bytes(&second));
}

#[test]
fn an_unknown_lesson_and_another_page_are_refused() {
    for (page, lesson, why) in [
        (
            PAGE,
            vec!["no-such-lesson"],
            "unknown lesson no-such-lesson",
        ),
        (
            "<html>",
            vec![],
            "expected exactly one occurrence of connect-src 'none' in the page",
        ),
    ] {
        let (_, output) = package(page, &lesson);
        assert!(!output.status.success());
        let said = String::from_utf8(output.stderr).unwrap();
        assert!(said.contains(why), "{said}");
    }
}
