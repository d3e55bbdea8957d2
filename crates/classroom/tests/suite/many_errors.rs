//! Tests that one check of a lesson file reports all of its errors, and nothing else.

use dojo_classroom::authoring::{self, TEMPLATE};

/// Each entry replaces the first string in the template with the second. The error must be on the
/// line that was edited, and its message must contain the third string.
#[rustfmt::skip]
const MISTAKES: &[(&str, &str, &str)] = &[
    ("summary =", "sumary =", "sumary: there's no field with this name (did you mean \"summary\""),
    ("minutes = 5", "minutes = \"5\"", "minutes: the value must be a whole number"),
    ("client = \"sdk-3\"", "client = \"sdk3\"", "(did you mean \"sdk-3\"?)"),
    ("\"host-key\"", "\"hostkey\"", "(did you mean \"host-key\"?)"),
    ("You'll log in", "## You'll log in", "text: headings aren't supported"),
    ("password = \"password1\"", "pasword = \"password1\"", "changes.user.pasword: "),
    ("on your local", "on {{host}}", "there's no variable named \"host\""),
    ("{ event = \"connected\" }", "{ evnt = \"connected\" }", "(did you mean \"event\"?)"),
    ("hints = [\"Use `login", "hint = [\"Use `login", "(did you mean \"hints\"?)"),
    ("\"logged-in-as\"", "\"loged-in-as\"", "(did you mean fact = \"logged-in-as\"?)"),
    ("[[\"^start\", \"loginHSM CO admin wrong-one\"]]", "\"x\"", "must be a list of lists"),
    ("title = \"Replace the old user\"", "title = 3", "title: the value must be text in quotes"),
    ("name = \"billing\"", "nmae = \"billing\"", "(did you mean \"name\"?)"),
    ("on = \"somewhere\"", "on = \"10.0.1.13\"", "goal: there's no HSM at 10.0.1.13"),
    ("user-type = \"CO\"", "after = \"login\"", "(did you mean \"log-in\"?)"),
    ("teaches =", "next =", "coach.next: this field belongs at the top of the file"),
];

fn line_of(needle: &str) -> usize {
    let offset = TEMPLATE.find(needle).expect(needle);
    TEMPLATE[..offset].matches('\n').count() + 1
}

fn assert_reports_exactly(template: &str, mistakes: &[(&str, &str, &str)]) {
    let text = mistakes
        .iter()
        .fold(template.to_owned(), |text, (from, to, _)| {
            text.replacen(from, to, 1)
        });
    let checked = authoring::check("x.toml", &text);
    let errors = checked.errors;
    assert!(checked.versions.is_empty());
    assert_eq!(errors.len(), mistakes.len(), "{errors:#?}");
    for (error, (from, _, message)) in errors.iter().zip(mistakes) {
        assert_eq!(error.line, line_of(from), "{error}");
        assert!(error.message.contains(message), "{error}");
    }
}

#[test]
fn each_mistake_is_reported_alone() {
    for mistake in MISTAKES {
        assert_reports_exactly(TEMPLATE, &[*mistake]);
    }
}

#[test]
fn all_mistakes_are_reported_together_and_once() {
    assert_reports_exactly(TEMPLATE, MISTAKES);
    assert_reports_exactly(&TEMPLATE.replace('\n', "\r\n"), MISTAKES);
    assert_reports_exactly(&format!("{TEMPLATE}[windows]\n"), MISTAKES);
}

#[test]
fn name_with_an_extra_word_gets_a_suggestion() {
    let mistake = ("\"logged-in-as\"", "\"key-exists\"", "= \"key\"?)");
    assert_reports_exactly(TEMPLATE, &[mistake]);
}

#[test]
fn only_presets_that_a_lesson_can_use_are_suggested() {
    for (world, ending) in [
        ("big", "not \"big\""),
        ("bigg", "not \"bigg\""),
        ("singel", "(did you mean \"single\"?)"),
    ] {
        let text = TEMPLATE.replace("\"three-hsms\"", &format!("\"{world}\""));
        let errors = authoring::check("x", &text).errors;
        assert!(errors[0].message.ends_with(ending), "{}", errors[0]);
    }
}

#[test]
fn missing_fields_are_reported_at_their_table() {
    let text = TEMPLATE
        .replace("world = ", "# ")
        .replacen("goal = ", "# ", 1)
        .replacen("solution = ", "# ", 1);
    let errors = authoring::check("x", &text).errors;
    let messages: Vec<_> = errors.iter().map(ToString::to_string).collect();
    let step = line_of("[[steps]]");
    assert_eq!(
        messages,
        [
            "x:1: world: this required field is missing".to_owned(),
            format!("x:{step}: steps.goal: this required field is missing"),
            format!("x:{step}: steps.solution: this required field is missing"),
        ]
    );
}

#[test]
fn syntax_errors_are_listed_until_one_makes_the_rest_unreadable() {
    assert_reports_exactly(
        TEMPLATE,
        &[
            (
                "audience =",
                "title =",
                "title: this field is set more than once",
            ),
            ("\"three-hsms\"", "\"C:\\x\"", "double each backslash"),
            ("\"sdk-3\"\n", "\"sdk-3\n", "client: this isn't valid TOML"),
        ],
    );
}

#[test]
fn markdown_error_has_the_right_line_after_escapes() {
    let text = TEMPLATE.replace("The new *billing*", "\none\\ntwo \\\n\n  three\nThe <new>");
    let errors = authoring::check("x", &text).errors;
    assert_eq!(errors[0].line, line_of("The new *billing*") + 4);
}

#[test]
fn a_flood_of_errors_is_counted() {
    let fields: Vec<_> = (0..5_000).map(|index| format!("x{index} = 1")).collect();
    let errors = authoring::check("x", &format!("{TEMPLATE}{}", fields.join("\n"))).errors;
    assert_eq!(errors.len(), 101);
    assert!(
        errors[100]
            .message
            .starts_with("there are 4900 more problems")
    );
}
