//! Tests how one lesson file supports both Linux and Windows, using per-host overrides, variables,
//! and the `only` field.

use std::{fs, process::Command};

use dojo_classroom::authoring;
use dojo_lesson::loader::{self, LessonError, LoadedLesson};

const LESSON: &str = r#"format = 2
id = "hello-linux"
title = "Connect"
summary = "Connect to the client instance."
minutes = 1
audience = "Anyone."
host = "linux"
world = "single"
text = "You'll use {{program}}."

[windows]
id = "hello-windows"

[vars]
program.linux = "ssh"
program.windows = "mstsc"

[[steps]]
id = "connect"
title = "Connect with {{program}}"
text = "Connect to the client instance."
hints = ["Run `{{program}}`."]
solution = ["ssh -i cloudhsm-client.pem ec2-user@10.0.0.10", "yes"]
goal = { event = "connected" }

[steps.windows]
solution = ["mstsc /v:10.0.0.11"]

[[steps]]
id = "leave"
only = "windows"
title = "Disconnect"
text = "End the session."
hints = ["Run `exit`."]
solution = ["exit"]
goal = { event = "disconnected" }
"#;

fn load(text: &str) -> Result<Vec<LoadedLesson>, LessonError> {
    loader::load_all("x.toml", text, ("shared.toml", ""))
}

fn line_of(text: &str, needle: &str) -> usize {
    text.lines().position(|line| line.contains(needle)).unwrap() + 1
}

fn check(text: &str) -> (Option<i32>, String) {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("x.toml"), text).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"));
    let output = command
        .current_dir(&directory)
        .args(["lesson", "check", "x.toml"])
        .output()
        .unwrap();
    (
        output.status.code(),
        String::from_utf8(output.stdout).unwrap(),
    )
}

#[test]
fn each_host_gets_its_own_overrides_entries_and_variables() {
    let [linux, windows] = &load(LESSON).unwrap()[..] else {
        panic!("expected two versions")
    };
    assert_eq!(linux.lesson.id, "hello-linux");
    assert_eq!(linux.lesson.host, "linux");
    assert_eq!(windows.lesson.id, "hello-windows");
    assert_eq!(windows.lesson.host, "windows");

    let titles = |version: &LoadedLesson| -> Vec<String> {
        let steps = &version.lesson.steps;
        steps.iter().map(|step| step.title.clone()).collect()
    };
    assert_eq!(titles(linux), ["Connect with ssh"]);
    assert_eq!(titles(windows), ["Connect with mstsc", "Disconnect"]);
    assert_eq!(
        linux.lesson.steps[0].solution,
        ["ssh -i cloudhsm-client.pem ec2-user@10.0.0.10", "yes"]
    );
    assert_eq!(windows.lesson.steps[0].solution, ["mstsc /v:10.0.0.11"]);
    assert_eq!(windows.lines.steps[1], line_of(LESSON, "id = \"leave\""));
}

#[test]
fn the_host_field_picks_the_default_version() {
    let text = LESSON
        .replace("host = \"linux\"", "host = \"windows\"")
        .replace("[windows]\n", "[linux]\n");
    let hosts: Vec<_> = load(&text)
        .unwrap()
        .into_iter()
        .map(|version| version.lesson.host)
        .collect();
    assert_eq!(hosts, ["windows", "linux"]);
}

#[test]
fn format_1_has_no_overrides_and_keeps_double_braces_as_text() {
    let text = LESSON.replace("format = 2", "format = 1");
    assert!(
        load(&text)
            .unwrap_err()
            .message
            .contains("requires format = 2")
    );

    let (head, rest) = text.split_once("[windows]").unwrap();
    let step = &rest[rest.find("[[steps]]").unwrap()..rest.find("[steps.windows]").unwrap()];
    let [only] = &load(&format!("{head}{step}")).unwrap()[..] else {
        panic!("expected one version")
    };
    assert_eq!(only.lesson.steps[0].title, "Connect with {{program}}");
}

#[test]
fn braces_that_are_not_a_variable_stay_as_they_are() {
    let title = "{{a: 1}} {{{program}}} {{ }} {{";
    let versions = load(&LESSON.replace("Connect with {{program}}", title)).unwrap();
    assert_eq!(versions[0].lesson.steps[0].title, "{{a: 1}} {ssh} {{ }} {{");
}

#[test]
fn errors_name_the_line_and_the_host() {
    for (from, to, at, message) in [
        (
            "use {{program}}",
            "use {{progam}}",
            "You'll use",
            "no variable named \"progam\"",
        ),
        (
            "program.windows = \"mstsc\"",
            "",
            "You'll use",
            "vars.program: the variable has no value for the \"windows\" host (in the windows",
        ),
        (
            "program.windows",
            "program.macos",
            "program.linux",
            "vars.program: the variable must have a string for each host",
        ),
        (
            "only = \"windows\"",
            "only = \"macos\"",
            "only =",
            "only: the value must be \"linux\" or \"windows\"",
        ),
        (
            "[windows]\nid = \"hello-windows\"",
            "",
            "[steps.windows]",
            "add a top-level [windows] table",
        ),
        (
            "id = \"hello-windows\"",
            "host = 'linux'",
            "host = 'linux'",
            "windows.host: this field can't be overridden",
        ),
        (
            "solution = [\"mstsc",
            "soluton = [\"mstsc",
            "soluton",
            "steps.soluton: there's no field with this name (did you mean \"solution\"?)",
        ),
        (
            "[\"mstsc /v:10.0.0.11\"]",
            "[]",
            "solution = []",
            "(in the windows version of the lesson)",
        ),
        (
            "only = \"windows\"",
            "only = \"windows\"\nlinux.title = 'x'",
            "linux.title",
            "can't have overrides",
        ),
        (
            "[steps.windows]",
            "windows = 1\n[[steps]]",
            "windows = 1",
            "windows: the value must be a table",
        ),
    ] {
        let text = LESSON.replace(from, to);
        let error = load(&text).unwrap_err();
        assert!(error.message.contains(message), "{to}: {error}");
        assert_eq!(error.line, line_of(&text, at), "{to}: {error}");
    }
}

#[test]
fn an_unknown_next_lesson_is_reported_at_the_override() {
    let text = LESSON.replace(
        "[windows]\n",
        "next = \"users\"\n[windows]\nnext = \"nothing\"\n",
    );
    let error = authoring::load_all("x.toml", &text).unwrap_err();
    assert_eq!(error.line, line_of(&text, "nothing"), "{error}");
}

#[test]
fn a_shared_situation_that_does_not_fit_is_reported_at_the_override() {
    // The shared situation `admin-gone` refers to the step `activate-cluster`, which this lesson
    // doesn't have.
    let text = LESSON.replace(
        "[windows]\n",
        "shared = []\n[windows]\nshared = [\"admin-gone\"]\n",
    );
    let error = authoring::load_all("x.toml", &text).unwrap_err();
    assert_eq!(error.file, "x.toml", "{error}");
    assert_eq!(error.line, line_of(&text, "admin-gone"), "{error}");
    assert!(error.message.starts_with("shared: "), "{error}");
    assert!(
        error
            .message
            .ends_with("(in the windows version of the lesson)"),
        "{error}"
    );
}

#[test]
fn variables_cannot_expand_without_limit() {
    let text = LESSON.replace("\"ssh\"", &format!("\"{}\"", "x".repeat(100_000)));
    let error = load(&text.replace("You'll use", &"{{program}}".repeat(30_000))).unwrap_err();
    assert_eq!(
        error.message,
        "vars: expanding the variables adds too much text (the limit is 500 KB)"
    );
}

#[test]
fn lesson_check_tests_every_host() {
    let (status, output) = check(LESSON);
    assert_eq!(status, Some(0), "{output}");
    assert!(output.contains("x.toml (linux): 1 step"), "{output}");
    assert!(output.contains("x.toml (windows): 2 steps"), "{output}");

    let (status, output) = check(&LESSON.replace("/v:10.0.0.11", "/v:10.0.0.99"));
    assert_eq!(status, Some(1), "{output}");
}
