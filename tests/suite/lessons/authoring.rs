//! Tests for writing custom lessons: the template, the schema, error messages, and the
//! `hsm-dojo lesson` command.

use std::{fs, process::Command, rc::Rc};

use dojo_classroom::{
    authoring::{self, CLI_TEMPLATE, Handout, LessonTests, TEMPLATE},
    results::Verdict,
};
use dojo_lab::{Lab, course};
use dojo_lesson::{Fact, Goal};
use dojo_machine::{Flavour, files::Contents};
use dojo_world::{Preset, World};

use crate::support::{
    self,
    aws_shell::Shell,
    effort,
    learner::{Learner, verdict},
    samples::named_sample,
};

/// Runs `hsm-dojo lesson` in a directory where `x.toml` contains `text`. Returns the exit status
/// and the combined output (standard output, then standard error).
fn run_lesson_command(text: &str, arguments: &[&str]) -> (i32, String) {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("x.toml"), text).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"))
        .current_dir(&directory)
        .arg("lesson")
        .args(arguments)
        .output()
        .unwrap();
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap(), printed)
}

/// Returns the 1-based number of the first line in the template that contains `needle`.
fn template_line(needle: &str) -> usize {
    TEMPLATE
        .lines()
        .position(|line| line.contains(needle))
        .unwrap()
        + 1
}

#[test]
fn template_passes_with_unix_or_windows_line_endings() {
    assert_eq!(
        run_lesson_command("", &["template"]),
        (0, TEMPLATE.to_owned())
    );
    for text in [
        TEMPLATE.to_owned(),
        format!("\u{feff}{}", TEMPLATE.replace('\n', "\r\n")),
    ] {
        assert_eq!(
            run_lesson_command(&text, &["check", "x.toml"]),
            (0, "x.toml: 3 steps, 14 tests passed.\n".to_owned())
        );
    }
}

#[test]
fn cloudhsm_cli_template_passes() {
    assert_eq!(
        run_lesson_command("", &["template", "cloudhsm-cli"]),
        (0, CLI_TEMPLATE.to_owned())
    );
    assert_eq!(
        run_lesson_command(CLI_TEMPLATE, &["check", "x.toml"]),
        (0, "x.toml: 3 steps, 12 tests passed.\n".to_owned())
    );
}

#[test]
fn command_lists_every_error_and_passes_despite_warnings() {
    let text = TEMPLATE.replace("Then delete", "~~Then~~ delete");
    let (status, printed) = run_lesson_command(&text, &["check", "x.toml"]);
    let warning = format!(
        "x.toml:{}: warning: steps.text: strikethrough isn't supported",
        template_line("Then delete")
    );
    assert_eq!(status, 0, "{printed}");
    assert!(printed.starts_with(&warning), "{printed}");

    let text = TEMPLATE.replace("hints =", "hint =");
    let (status, printed) = run_lesson_command(&text, &["check", "x.toml"]);
    assert_eq!(status, 1);
    assert_eq!(printed.matches("did you mean \"hints\"").count(), 3);
}

#[test]
fn fields_that_have_no_effect_load_with_a_warning() {
    for (field, value, neighbor) in [
        ("prerequisites", "['A cluster.']", "minutes ="),
        ("expect", "'success'", "goal ="),
        ("on_failure", "'Stop.'", "goal ="),
        ("lab_only", "true", "goal ="),
    ] {
        let text = TEMPLATE.replacen(neighbor, &format!("{field} = {value}\n{neighbor}"), 1);
        let (status, printed) = run_lesson_command(&text, &["check", "x.toml"]);
        assert_eq!(status, 0, "{printed}");
        let warning = format!("{field}: this field has no effect");
        assert!(printed.contains(&warning), "{printed}");
    }
}

#[test]
fn one_sentence_fields_get_markdown_warnings_too() {
    let text = TEMPLATE
        .replacen("goal = {", "goal = { because = \"~~Not~~ yet.\",", 1)
        .replacen("minutes =", "recap = [\"~~Old~~ news.\"]\nminutes =", 1);
    let warnings = authoring::check("x", &text).warnings;
    let fields: Vec<_> = warnings
        .iter()
        .filter_map(|warning| warning.message.split_once(": strikethrough"))
        .map(|(field, _)| field)
        .collect();
    assert_eq!(fields, ["recap", "steps.goal.because"]);
}

#[test]
fn tests_give_the_same_outcome_when_a_runner_handles_cryptography() {
    let lesson = support::course_file("first-key").unwrap();
    let unfinishable = lesson.replace("cli crypto sign ", "cli crypto sing ");
    for (text, should_pass) in [(lesson, true), (unfinishable, false)] {
        let loaded = authoring::load("x", &text).unwrap();
        assert!(LessonTests::new(&loaded, None, None).skipped_job());
        let direct = LessonTests::new(&loaded, None, Some(support::run_job)).run_all();

        let mut progress = (0, 0);
        let with_runner = dojo_lab::run_blocking(support::run_job, async |runner| {
            LessonTests::run_with(&loaded, runner, |done, total| progress = (done, total)).await
        })
        .unwrap();
        assert_eq!(with_runner.failures.is_empty(), should_pass);
        assert_eq!(with_runner.failures, direct.failures);
        assert_eq!(with_runner.summary(), direct.summary());
        assert_eq!(progress.0 == progress.1, should_pass);
    }
}

/// Returns the fenced code blocks in the lesson tutorial and reference that are tagged with
/// `language`.
fn guide_blocks(language: &str) -> impl Iterator<Item = &'static str> {
    let pages = concat!(
        include_str!("../../../docs/lesson-format.md"),
        include_str!("../../../docs/lesson-reference.md"),
    );
    let blocks = pages.split("```").skip(1).step_by(2);
    blocks.filter_map(move |block| block.strip_prefix(language)?.strip_prefix('\n'))
}

#[test]
fn complete_lessons_in_the_guide_pass_with_the_output_shown() {
    let lessons: Vec<_> = guide_blocks("toml")
        .filter(|block| block.starts_with("format = "))
        .collect();
    let sessions: Vec<_> = guide_blocks("console").collect();
    assert_eq!(lessons.len(), 2);
    assert_eq!(sessions.len(), 2);

    for (text, session) in lessons.into_iter().zip(sessions) {
        let output = session
            .strip_prefix("$ hsm-dojo lesson check lesson.toml\n")
            .unwrap();
        assert_eq!(
            run_lesson_command(text, &["check", "x.toml"]),
            (0, output.replace("lesson.toml", "x.toml"))
        );
    }
}

#[test]
fn snippets_in_the_guide_pass_when_added_to_the_template() {
    let tables: String = guide_blocks("toml")
        .filter(|block| block.starts_with("[["))
        .collect();
    assert_eq!(
        run_lesson_command(&format!("{TEMPLATE}{tables}"), &["check", "x.toml"]),
        (0, "x.toml: 3 steps, 17 tests passed.\n".to_owned())
    );
}

#[test]
#[expect(clippy::too_many_lines, reason = "one flat table of cases")]
fn errors_and_failed_tests_name_the_line_and_field() {
    let users = "id = \"users\"";
    // Each case replaces `from` with `to` in the template. The error must include `message` and
    // point to the first template line that contains `at`.
    for (from, to, at, message) in [
        (
            "format = 2",
            "format = 3\nnew = 1",
            "format = 2",
            "formats 1 to 2, but the file uses format 3",
        ),
        (
            "\"three-hsms\"",
            "\"four\"",
            "world =",
            "world: the value must be one of \"activation\"",
        ),
        (
            "minutes = 5",
            "minutes = 5\nnext = \"x\"",
            "audience",
            "next: there's no built-in lesson with the ID \"x\"",
        ),
        (
            "title = \"Create a user",
            "title = \"\\u001b",
            "title = \"Create a user",
            "title: the text can't contain tabs or control characters",
        ),
        (
            "user = { type",
            "server = \"10.9.9.9\"\nuser = { type",
            "[[changes]]",
            "changes: there's no HSM at 10.9.9.9",
        ),
        (
            "Then delete `old_app`.",
            "<b>x</b>",
            "Then delete",
            "steps.text: HTML isn't supported",
        ),
        (
            "user = \"billing\"",
            "name = \"billing\"",
            "when = {",
            r#""user-created" has no field named "name" (use "user-type", "user""#,
        ),
        (
            "\"y\", \"deleteUser CU old_app\"]\n",
            "\"y\"]\n",
            users,
            "solution: the solution doesn't complete the step \"users\". \
             The CU user old_app still exists.",
        ),
        (
            "\"y\", \"deleteUser CU old_app\"]\n",
            "\"^users\"]\n",
            users,
            "\"^users\" works only in tests",
        ),
        (
            "[\"deleteUser CU old_app\", ",
            "[",
            users,
            "alternatives: the input [\"createUser CU billing Another-1\", \"y\"] doesn't complete",
        ),
        (
            "[\"deleteUser CU old_app\", ",
            "[\"^nothing\", ",
            users,
            "\"^nothing\" isn't a step ID",
        ),
        (
            "[[changes]]",
            "[[changes]]\nfault = \"unreachble\"\n[[changes]]",
            "[[changes]]",
            "\"unreachble\" isn't a valid fault",
        ),
        (
            "password = \"password1\" }",
            "password = \"password1\" }\n[[changes]]\nafter = \"connect\"\n\
             user = { type = \"CU\", name = \"bbo\", failures = 6 }\n#",
            "",
            "the CU user \"bbo\" doesn't exist",
        ),
        (
            "on = \"somewhere\"",
            "on = \"10.0.1.13\"",
            "on = \"somewhere\"",
            "goal: there's no HSM at 10.0.1.13",
        ),
        (
            "Then delete `old_app`.",
            "`{sever 10.0.1.12}`",
            users,
            "text: the placeholder \"{sever 10.0.1.12}\"",
        ),
        (
            "user-type = \"CO\"",
            "user-type = \"officer\"",
            "when = {",
            "user-type: the value must be \"PRECO\"",
        ),
        (
            "{ event = \"connected\" }",
            "{ fact = \"users-listed\" }",
            "goal = { event",
            "did you mean event = \"users-listed\"",
        ),
        (
            "{ event = \"connected\" }",
            "{ audit = \"CN_LOGN\" }",
            "goal = { event",
            "no audit log opcode named \"CN_LOGN\" (did you mean \"CN_LOGIN\"?)",
        ),
        (
            "{ event = \"connected\" }",
            "[{ event = \"connected\" }]",
            "goal = { event",
            "use `all` to combine goals",
        ),
        (
            "Crypto officers on",
            "C:\\Users of",
            "audience",
            "double each backslash",
        ),
        (
            "wrong-one",
            "co12345",
            "id = \"log-in\"",
            "co12345\"] completes the step \"log-in\", but it shouldn't.",
        ),
        (
            "{ event = \"connected\" }",
            "{ fact = \"healthy\" }",
            "id = \"connect\"",
            "is already complete before the learner does anything",
        ),
        (
            "user-type = \"CO\"",
            "user-type = \"CU\"",
            users,
            "triggers the coach note \"officer-for-application\"",
        ),
        (
            "user-type = \"CO\"",
            "user-type = \"AU\"",
            "id = \"officer-for",
            "coach.example: the note \"officer-for-application\" doesn't appear",
        ),
    ] {
        let (status, printed) =
            run_lesson_command(&TEMPLATE.replacen(from, to, 1), &["check", "x.toml"]);

        // An empty `at` means the error is on a new line, which the case inserts directly after the
        // first `[[changes]]` table.
        let line = if at.is_empty() {
            template_line("user = { type") + 1
        } else {
            template_line(at)
        };
        assert_eq!(status, 1, "{to}: {printed}");
        assert!(
            printed.starts_with(&format!("x.toml:{line}: ")),
            "{to}: {printed}"
        );
        assert!(printed.contains(message), "{to}: {printed}");
    }
}

#[test]
fn heavy_malformed_lessons_do_not_cause_a_panic_or_hang() {
    let deeply_nested = format!(
        "{}{{ fact = \"healthy\" }}{}",
        "{ all = [".repeat(5_000),
        "] }".repeat(5_000)
    );
    let mut texts = vec![
        TEMPLATE.replace("{ event = \"connected\" }", &deeply_nested),
        TEMPLATE.replace("Then delete", &"x".repeat(600_000)),
        TEMPLATE.split("[[changes]]").next().unwrap().to_owned() + "steps = []",
        "[package]\nname = \"other\"".to_owned(),
    ];
    assert!(texts.iter().all(|text| authoring::load("x", text).is_err()));

    texts.extend(
        (0..TEMPLATE.len())
            .step_by(effort::stride(197, 29))
            .map(|length| TEMPLATE[..length].to_owned()),
    );
    for change in [
        "typed = [\"yes\", \"while true; do :; done\", \"sleep 9999999999\", \"exit\", \"vi\"]",
        "road = [\"hsm\", \"key-store-connected\"]",
        "key = \"rsa-1 é\"",
        "lists = [\"\", \"\\\"\"]",
        "file = { name = \"../../..\", text = \"\" }",
        "user = { type = \"AU\", name = \"\", failures = 4294967295 }",
    ] {
        for world in ["three-hsms", "empty-account"] {
            let changed = TEMPLATE.replace(
                "[[changes]]",
                &format!(
                    "[[changes]]\nafter = \"connect\"\n{change}\n[[changes]]\nafter = \"connect\""
                ),
            );
            texts.push(changed.replace("three-hsms", world));
        }
    }

    // The lesson test runner only sees inputs that load successfully, so check there are enough.
    let mut tested = 0;
    for text in &texts {
        let Ok(loaded) = authoring::load("x", text) else {
            continue;
        };
        if LessonTests::new(&loaded, None, None).test_count > 0 {
            tested += 1;
        }
    }
    assert!(tested >= 12);
}

#[test]
fn custom_lesson_can_be_played_submitted_and_edited_in_progress() {
    let custom = authoring::load("x", TEMPLATE).unwrap().custom_lesson;
    let mut learner = Learner::new(Lab::from_custom_lesson(custom.start(3), Rc::clone(&custom)));
    learner.play(&["^before users", "createUser CO billing password2", "y"]);

    let result = learner.result("Ann");
    assert_eq!(
        result.attempts[0].claim.mistakes[0].teaches,
        "Applications should log in as crypto users, never as crypto officers."
    );
    assert!(matches!(verdict(&result.write()), Verdict::Verified(unmet) if unmet.len() == 2));

    let continue_after_edit = |from, to| {
        let edited = authoring::load("x", &TEMPLATE.replace(from, to)).unwrap();
        learner.lab.with_edited_lesson(edited.custom_lesson)
    };
    let retitled = continue_after_edit("Replace the old user", "Swap the users").unwrap();
    let title = &retitled.current_step().unwrap().title;
    assert!(title.starts_with("Swap the users"));
    assert_ne!(retitled.start().lesson, learner.lab.start().lesson);
    assert!(
        continue_after_edit("password1", "password3").is_none(),
        "progress can't carry over if the starting state changes"
    );
}

#[test]
fn answer_key_lists_the_drill_findings() {
    for id in [
        "drill-hard-4711",
        "drill-coverage-1",
        "drill-quorum-2",
        "drill-7",
        "repair-zone",
    ] {
        let drill = course::built_in(id).unwrap();
        let mut expected = vec![format!("{id}: {}", drill.title)];
        for finding in &drill.findings {
            expected.push(format!("  {}", dojo_lesson::plain_sentence(finding)));
        }

        let (status, printed) = run_lesson_command("", &["answers", id]);
        assert_eq!(status, 0, "{printed}");
        assert!(expected.len() > 1, "{id} has no findings");
        assert_eq!(printed.lines().collect::<Vec<_>>(), expected);
    }
}

#[test]
fn lesson_command_rejects_invalid_arguments() {
    for arguments in [
        &["answers", "users"][..],
        &["answers"],
        &["check"],
        &["template", "kmu"],
        &["frobnicate"],
        &[],
    ] {
        let (status, _) = run_lesson_command("", arguments);
        assert_eq!(status, 2, "{arguments:?}");
    }
}

#[test]
fn lesson_from_the_first_release_opens_as_source_file_and_link() {
    let source = include_str!("../../samples/lesson_1.toml");
    let (status, printed) = run_lesson_command(source, &["check", "x.toml"]);
    assert_eq!(status, 0, "{printed}");

    let file = Handout::read(named_sample("task", "custom-lesson")).unwrap();
    let link = Handout::read_link(named_sample("link", "custom-lesson")).unwrap();
    assert_eq!(file, link);
    assert_eq!(file.custom_lesson.id(), "own-bc427b666e6a");

    let lesson = file.custom_lesson;
    let mut learner = Learner::new(Lab::from_custom_lesson(lesson.start(1), Rc::clone(&lesson)));
    for line in lesson.lesson().steps.iter().flat_map(|step| &step.solution) {
        learner.play(&[line]);
    }
    assert!(learner.lab.is_complete());
}

#[test]
fn windows_line_endings_give_the_same_lesson() {
    let id = |text: &str| {
        let loaded = authoring::load("x", text).unwrap();
        loaded.custom_lesson.id().to_owned()
    };
    assert_eq!(id(&TEMPLATE.replace('\n', "\r\n")), id(TEMPLATE));
}

#[test]
fn renaming_a_step_does_not_change_the_tests() {
    let situation = r#"
[[situations]]
id = "signed-off"
steps = ["users"]
when = { not = { fact = "logged-in-as", name = "admin", type = "CO" } }
text = "Use the password that you chose."
way = ["loginHSM CO admin <YourPassword>"]
example = ["^before users", "changePswd CO admin Own-Passw0rd", "y", "logoutHSM"]
"#;
    for id in ["users", "change-password"] {
        let text = (TEMPLATE.to_owned() + situation)
            .replace("\"users\"", &format!("\"{id}\""))
            .replace("^before users", &format!("^before {id}"));
        let loaded = authoring::load("x", &text).unwrap();
        let failures = LessonTests::new(&loaded, None, None).run_all().failures;
        assert!(failures.is_empty(), "{id}: {failures:?}");
    }
}

#[test]
fn unknown_rejection_reason_is_a_warning_with_a_suggestion() {
    let check = |reason: &str| {
        let goal = format!(r#"event = "command-refused", reason = "{reason}""#);
        let text = TEMPLATE.replace(r#"event = "connected""#, &goal);
        authoring::check("lesson.toml", &text)
    };
    assert!(check("login-failure").warnings.is_empty());

    let checked = check("login-falure");
    assert!(checked.errors.is_empty());
    assert_eq!(checked.warnings.len(), 1);
    assert!(
        checked.warnings[0]
            .message
            .ends_with(r#"(did you mean "login-failure"?)"#)
    );
}

#[test]
fn a_username_that_only_a_goal_has_gets_a_warning() {
    assert!(authoring::check("x", CLI_TEMPLATE).warnings.is_empty());
    let text = CLI_TEMPLATE.replace(
        r#"not = { fact = "user", name = "old_app""#,
        r#"not = { fact = "user", name = "old_ap""#,
    );
    let (_, printed) = run_lesson_command(&text, &["check", "x.toml"]);
    support::assert_contains(&printed, r#"the user "old_ap" isn't in the starting state"#);
}

#[test]
fn a_key_that_cannot_be_identified_meets_neither_a_fact_nor_its_negation() {
    let pem = Shell::new(Preset::ActiveCluster, Flavour::Linux).ok(
        "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 -pass pass:Made-up-1",
    );
    let mut world = Preset::Single.world(Flavour::Linux, 1);
    let has_key = Goal::Fact(Fact::PrivateKey(Some("ab".repeat(32))));
    let verdicts = |world: &World| {
        let scene = course::Scene::new(world, None);
        [has_key.clone(), Goal::NoneOf(vec![has_key.clone()])]
            .map(|goal| goal.is_met(&scene, &|_| false))
    };
    assert_eq!(verdicts(&world), [false, true]);

    let (path, now) = ("/home/ec2-user/other.key", world.clock);
    (world.instance.files).put(path, Contents::text(pem), "ec2-user", 0o600, now);
    assert_eq!(verdicts(&world), [false, false]);
}
