//! Lessons of one's own: the template, the schema, errors with their lines, and `hsm-dojo lesson`.

use std::{fs, process::Command, rc::Rc};

use dojo_lesson::loader;
use hsm_dojo::{
    authoring::{self, SCHEMA, TEMPLATE, Trial},
    course,
    lab::Lab,
    results::Verdict,
    saved::{self, Value},
};

use crate::{
    support,
    support::{
        effort,
        learner::{Learner, verdict},
    },
};

/// Runs `hsm-dojo lesson` beside a file with this text. Returns its status and all that it has printed.
fn lesson(text: &str, arguments: &[&str]) -> (i32, String) {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("x.toml"), text).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"))
        .current_dir(&folder)
        .arg("lesson")
        .args(arguments)
        .output()
        .unwrap();
    (
        output.status.code().unwrap(),
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
    )
}

fn line_of(text: &str) -> usize {
    TEMPLATE
        .lines()
        .position(|line| line.contains(text))
        .unwrap()
        + 1
}

#[test]
fn the_template_passes_also_as_windows_saves_it() {
    assert_eq!(lesson("", &["template"]), (0, TEMPLATE.to_owned()));
    for text in [
        TEMPLATE.to_owned(),
        format!("\u{feff}{}", TEMPLATE.replace('\n', "\r\n")),
    ] {
        assert_eq!(
            lesson(&text, &["check", "x.toml"]),
            (0, "x.toml: 3 steps, 14 tests passed.\n".to_owned())
        );
    }
}

/// Returns the code blocks in the lesson format guide that are marked with `language`.
fn guide_blocks(language: &str) -> impl Iterator<Item = &'static str> {
    let blocks = include_str!("../../../docs/lesson-format.md")
        .split("```")
        .skip(1)
        .step_by(2);
    blocks.filter_map(move |block| block.strip_prefix(language)?.strip_prefix('\n'))
}

#[test]
fn the_complete_lessons_in_the_guide_pass_with_the_output_shown() {
    let lessons: Vec<_> = guide_blocks("toml")
        .filter(|block| block.starts_with("format = "))
        .collect();
    let sessions: Vec<_> = guide_blocks("console").collect();
    assert_eq!((lessons.len(), sessions.len()), (2, 2));
    for (text, session) in lessons.into_iter().zip(sessions) {
        let output = session
            .strip_prefix("$ hsm-dojo lesson check lesson.toml\n")
            .unwrap();
        assert_eq!(
            lesson(text, &["check", "x.toml"]),
            (0, output.replace("lesson.toml", "x.toml"))
        );
    }
}

#[test]
fn the_examples_on_the_page_of_the_format_pass_with_the_template() {
    let tables: String = guide_blocks("toml")
        .filter(|block| block.starts_with("[["))
        .collect();
    assert_eq!(
        lesson(&format!("{TEMPLATE}{tables}"), &["check", "x.toml"]),
        (0, "x.toml: 3 steps, 16 tests passed.\n".to_owned())
    );
}

#[test]
fn an_error_and_a_test_that_fails_name_line_and_field() {
    let users = "id = \"users\"";
    for (from, to, at, words) in [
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
            "solution: the solution doesn't complete the step \"users\". The CU user old_app still exists.",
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
            "password = \"password1\" }\n[[changes]]\nafter = \"connect\"\nuser = { type = \"CU\", name = \"bbo\", failures = 6 }\n#",
            "",
            "the CU user \"bbo\" doesn't exist",
        ),
        (
            "on = \"somewhere\"",
            "on = \"10.0.1.13\"",
            users,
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
            "id = \"connect\"",
            "no audit log opcode named \"CN_LOGN\"",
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
        let (status, printed) = lesson(&TEMPLATE.replacen(from, to, 1), &["check", "x.toml"]);
        // Without a text, the flaw is in what was added behind the first change.
        let line = if at.is_empty() {
            line_of("user = { type") + 1
        } else {
            line_of(at)
        };
        assert!(
            status == 1
                && printed.starts_with(&format!("x.toml:{line}: "))
                && printed.contains(words),
            "{to}: {printed}"
        );
    }
}

#[test]
fn no_text_makes_the_loader_or_the_tests_panic_or_hang() {
    let deep = format!(
        "{}{{ fact = \"healthy\" }}{}",
        "{ all = [".repeat(5_000),
        "] }".repeat(5_000)
    );
    let mut texts = vec![
        TEMPLATE.replace("{ event = \"connected\" }", &deep),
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
    let read = texts
        .iter()
        .filter_map(|text| authoring::load("x", text).ok());
    assert!(
        read.map(|written| Trial::new(&written, None, None).played)
            .filter(|played| *played > 0)
            .count()
            >= 12
    );
}

#[test]
fn an_own_lesson_is_learned_and_handed_in_and_its_author_goes_on_in_the_next_version() {
    let own = authoring::load("x", TEMPLATE).unwrap().own;
    let mut learner = Learner::of(Lab::of_own(own.start(3), Rc::clone(&own)));
    learner.play(&["^before users", "createUser CO billing password2", "y"]);
    let result = learner.result("Ann");
    assert_eq!(
        result.attempts[0].claim.mistakes[0].teaches,
        "Applications should log in as crypto users, never as crypto officers."
    );
    assert!(matches!(verdict(&result.write()), Verdict::Follows(missing) if missing.len() == 2));
    let version = |from, to| {
        learner.lab.with_version(
            authoring::load("x", &TEMPLATE.replace(from, to))
                .unwrap()
                .own,
        )
    };
    let next = version("Replace the old user", "Swap the users").unwrap();
    assert!(
        next.current_step()
            .unwrap()
            .title
            .starts_with("Swap the users")
            && next.start().lesson != learner.lab.start().lesson
    );
    assert!(
        version("password1", "password3").is_none(),
        "that one begins in another world"
    );
}

#[test]
fn the_schema_is_that_of_the_types_and_takes_every_lesson() {
    let schema = saved::write_indented(&loader::schema()) + "\n";
    if std::env::var_os("RENEW").is_some() {
        fs::write(
            concat!(env!("CARGO_MANIFEST_DIR"), "/static/lesson.schema.json"),
            &schema,
        )
        .unwrap();
    }
    assert!(
        SCHEMA == schema,
        "static/lesson.schema.json is out of date; RENEW=1 lets this test write it"
    );
    let (mut schemas, mut compiler) = (boon::Schemas::new(), boon::Compiler::new());
    compiler
        .add_resource(
            "urn:lesson",
            saved::parse(&lesson("", &["schema"]).1).unwrap(),
        )
        .unwrap();
    let index = compiler.compile("urn:lesson", &mut schemas).unwrap();
    let fits = |text: &str| {
        schemas
            .validate(&toml::from_str::<Value>(text).unwrap(), index)
            .is_ok()
    };
    for entry in course::catalogue().iter().step_by(effort::stride(9, 4)) {
        assert!(
            fits(&support::course_file(entry.id).unwrap()),
            "{}",
            entry.id
        );
    }
    assert!(fits(TEMPLATE));
    for (from, to) in [
        ("minutes", "minuts"),
        ("\"connected\"", "\"conected\""),
        ("user-type =", "usertype ="),
        ("minutes = 5", "minutes = \"5\""),
    ] {
        assert!(!fits(&TEMPLATE.replace(from, to)), "{to}");
    }
}

#[test]
fn the_answer_key_says_what_a_drill_says_at_its_end() {
    for id in [
        "drill-hard-4711",
        "drill-coverage-1",
        "drill-quorum-2",
        "drill-7",
        "repair-zone",
    ] {
        let (drill, (status, printed)) =
            (course::built_in(id).unwrap(), lesson("", &["answers", id]));
        let findings = drill
            .findings
            .iter()
            .map(|said| format!("  {}", hsm_dojo::view::plain_sentence(said)));
        let expected: Vec<_> = [format!("{id}: {}", drill.title)]
            .into_iter()
            .chain(findings)
            .collect();
        assert!(
            status == 0 && expected.len() > 1 && printed.lines().eq(&expected),
            "{printed}"
        );
    }
    for wrong in [
        &["answers", "users"][..],
        &["answers"],
        &["check"],
        &["frobnicate"],
        &[],
    ] {
        assert_eq!(lesson("", wrong).0, 2, "{wrong:?}");
    }
}
