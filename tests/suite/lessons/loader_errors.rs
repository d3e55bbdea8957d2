//! Introduces errors into a built-in lesson's file and checks what the loader reports.

use dojo_lab::course::SHARED_SOURCE;
use dojo_lesson::loader::{self, LessonError, LoadedLesson};

use crate::support::course_file;

fn load(text: &str) -> Result<LoadedLesson, LessonError> {
    loader::load("x.toml", text, ("shared.toml", SHARED_SOURCE))
}

#[test]
fn error_for_an_unknown_prompt_lists_the_valid_ones() {
    let source = course_file("activate-linux").unwrap();
    let error = load(&source.replacen("is = \"retry\"", "is = \"nothing\"", 1)).unwrap_err();

    let (_, quoted_list) = error.message.split_once("must be ").unwrap();
    let prompts: Vec<_> = quoted_list
        .strip_suffix(", not \"nothing\"")
        .unwrap()
        .split('"')
        .skip(1)
        .step_by(2)
        .collect();
    assert_eq!(
        prompts,
        [
            "command", "hidden", "confirm", "retry", "rollback", "answer", "host-key", "rest",
            "input"
        ]
    );
}

#[test]
#[expect(clippy::too_many_lines, reason = "one flat table of cases")]
fn heavy_errors_name_the_file_line_and_field() {
    let source = course_file("activate-linux").unwrap();
    let line_of = |prefix: &str| {
        source
            .lines()
            .position(|line| line.starts_with(prefix))
            .unwrap()
            + 1
    };
    let locked_line = line_of("    { fact = \"locked\"");
    let locked = "fact = \"locked\", name = \"admin\", on = \"somewhere\"";

    for (from, to, line, field) in [
        (
            "minutes = 10",
            "minutes = \"ten\"",
            line_of("minutes"),
            "minutes",
        ),
        ("audience =", "audiense =", line_of("audience"), "audiense"),
        ("format = 2", "format = 3", line_of("format"), "format"),
        (
            "host = \"linux\"",
            "host = \"beos\"",
            line_of("host"),
            "host",
        ),
        (
            "id = \"quit\"\ntitle =",
            "id = \"quit\"\ntitle = \" \" #",
            line_of("id = \"quit\"") + 1,
            "steps.title",
        ),
        (
            "id = \"quit\"",
            "id = \"prove\"",
            line_of("id = \"quit\""),
            "steps.id",
        ),
        (
            "after = \"change-password\"",
            "after = \"leave\"",
            line_of("goal = { event = \"users-listed\", after"),
            "goal.after",
        ),
        (
            "event = \"connected\"",
            "evnt = \"connected\"",
            line_of("goal = { event = \"connected\""),
            "a goal",
        ),
        (
            "solution = [\"listUsers\"]",
            "solution = []",
            line_of("solution = [\"listUsers\"]"),
            "solution",
        ),
        (
            "\ntext = \"\"\"\n",
            "\ntext = \"\"\"\n# ",
            line_of("text = \"\"\"") + 1,
            "text",
        ),
        (
            "irreversible =",
            "irreversible = \" \" #",
            line_of("irreversible ="),
            "steps.irreversible",
        ),
        (
            "id = \"in-the-shell\"",
            "id = \"locked\"",
            line_of("id = \"in-the-shell\""),
            "situations.id",
        ),
        (
            "steps = [\"change-password\"]",
            "steps = [\"change\"]",
            line_of("steps = [\"change-password\"]"),
            "situations.steps",
        ),
        (
            "when = { fact = \"program\", is = \"shell\" }",
            "when = { event = \"connected\" }",
            line_of("when = { fact = \"program\", is = \"shell\""),
            "situations.when",
        ),
        (
            "fact = \"prompt\", is = \"retry\"",
            "fact = \"prompt\", is = \"again\"",
            line_of("when = { all = [{ event = \"command-refused\", reason = \"not-permitted\""),
            "coach.when",
        ),
        (
            "way = [\"loginHSM",
            "weg = [\"loginHSM",
            line_of("way = [\"loginHSM"),
            "weg",
        ),
        (
            locked,
            "fact = \"locked\", name = \"admin\", on = \"there\"",
            locked_line,
            "situations.when: on",
        ),
        (
            locked,
            "fact = \"failures\", name = \"admin\", least = 0",
            locked_line,
            "least",
        ),
        (
            locked,
            "fact = \"officers\", on = \"10.0.1.12\"",
            locked_line,
            "least",
        ),
        (
            locked,
            "fact = \"servers-agree\", in = \"names\"",
            locked_line,
            "in: the value must be",
        ),
        (
            locked,
            "fact = \"configured\", on = \"here\"",
            locked_line,
            "so remove \"on\"",
        ),
        (
            locked,
            "fact = \"mode\", is = \"local\"",
            locked_line,
            "is: the value must be",
        ),
        (
            locked,
            "fact = \"logged-in-as\", name = \"admin\"",
            locked_line,
            "requires the \"type\" field",
        ),
        (
            locked,
            "fact = \"user\", name = \"admin\", type = \"co\"",
            locked_line,
            "type: the value must be",
        ),
    ] {
        assert!(source.contains(from), "{from}");
        let text = source.replacen(from, to, 1);
        let report = loader::check("x.toml", &text, ("shared.toml", SHARED_SOURCE));
        let errors = report.errors.into_vec();
        // Changing an ID also breaks the fields that refer to it, and a required field that's
        // misspelled beyond recognition is also reported as missing.
        let has_side_effects = from.starts_with("id = ") || to.contains("weg");
        assert!(errors.len() == 1 || has_side_effects, "{errors:?}");
        let is_expected = |error: &LessonError| {
            error.file == "x.toml" && error.line == line && error.message.contains(field)
        };
        assert!(errors.iter().any(is_expected), "{line} {field}: {errors:?}");
    }
}
