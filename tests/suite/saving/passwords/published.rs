//! A password that everyone can read isn't concealed, and a reopened lab never asks for it.

use dojo_base::{passwords::has_stand_in, saved};
use dojo_lab::{
    FIRST_TERMINAL, Input, Lab,
    course::{self, drill::Level},
};
use dojo_lesson::Block;

use super::{LINUX, connected, is_asking, run};
use crate::support::{assert_contains, assert_not_contains, learner::Learner, load_lab};

fn is_concealed(lab: &Lab, password: &str) -> bool {
    let mut lab = lab.clone();
    let line = format!("export CLOUDHSM_PIN='admin:{password}'");
    let terminal = lab.open_shell();
    lab.apply(lab.world().clock, terminal, Input::Line(line));
    has_stand_in(&saved::write(lab.session(terminal).unwrap()))
}

#[test]
fn the_default_password_does_not_affect_other_commands() {
    let mut learner = connected(LINUX);
    let lines = [
        "F=password.txt",
        "echo note > $F",
        "export CLOUDHSM_PIN=admin:password",
    ];
    run(&mut learner, &lines);
    learner.reload();
    assert_eq!(run(&mut learner, &["cat $F"]), "note\n");
}

#[test]
fn a_lab_from_version_0_3_0_gets_its_published_passwords_back() {
    let mut learner = Learner::start("users-cloudhsm-cli", 1, None);
    learner.play(&["^connect", "F=x-password-co12345.txt"]);
    let salt = &learner.lab.world().salt;
    let concealed = format!(
        "x-{}-{}",
        salt.stand_in("password"),
        salt.stand_in("co12345")
    );
    let text = learner.lab.save().replace("x-password-co12345", &concealed);
    assert_contains(&text, &concealed);

    let mut learner = Learner::new(load_lab(&text).unwrap());
    let output = run(&mut learner, &["touch $F; ls x-*"]);
    assert!(!is_asking(&learner));
    assert_eq!(output, "x-password-co12345.txt\n");
}

#[test]
fn a_drill_publishes_only_the_passwords_in_its_ticket() {
    let mut hidden = 0;
    for number in 1..=6 {
        let id = format!("drill-{}-{number}", Level::CliHard.name());
        let lab = Learner::start(&id, 1, None).lab;
        let lesson = saved::write(lab.lesson().unwrap());
        assert!(!is_concealed(&lab, "co12345"), "{id}");
        if lesson.contains("Nobody-knows-1") {
            hidden += 1;
            assert!(is_concealed(&lab, "Nobody-knows-1"), "{id}");
        }
    }
    assert!(hidden > 0);
}

#[test]
fn a_custom_lesson_publishes_only_the_default_password() {
    let template = dojo_classroom::authoring::CLI_TEMPLATE;
    let file = dojo_classroom::authoring::load("lesson.toml", template).unwrap();
    let custom = &file.with_unaided().next().unwrap().custom_lesson;
    let lab = Lab::from_custom_lesson(custom.start(1), custom.clone());
    assert_contains(template, "co12345");
    assert!(is_concealed(&lab, "co12345"));
    assert!(!is_concealed(&lab, "password"));
}

#[test]
fn every_password_in_a_lessons_commands_is_published() {
    let shell = connected(LINUX).lab;
    let session = shell.session(FIRST_TERMINAL).unwrap();
    let mut secrets = Vec::new();
    for lesson in course::lessons() {
        let shown = lesson.shown_passwords();
        let solution = || lesson.steps.iter().flat_map(|step| &step.solution);
        for block in lesson.steps.iter().flat_map(|step| &step.text.0) {
            let Block::Code(command) = block else {
                continue;
            };
            for typed in session.typed_passwords(command, shell.world()) {
                // Some blocks are a tool's output, which only looks like a command.
                let is_typed = solution().any(|line| {
                    line.ends_with(&typed.text) || line.contains(&format!("{} ", typed.text))
                });
                if is_typed && !shown.contains(&typed.text.as_str()) {
                    secrets.push(format!("{}: {}", lesson.id, typed.text));
                }
            }
        }
    }
    assert_eq!(secrets, [""; 0]);
}

#[test]
fn a_passphrase_is_published_only_if_the_lesson_prints_it() {
    for (id, is_printed) in [("install-and-configure", true), ("the-whole-road", false)] {
        let lab = Learner::start(id, 1, None).lab;
        assert_contains(&saved::write(lab.lesson().unwrap()), "> Ginkakuji9");
        assert_eq!(is_concealed(&lab, "Ginkakuji9"), !is_printed, "{id}");
    }
}

#[test]
fn show_me_does_not_publish_a_password_that_the_learner_typed_first() {
    let mut learner = connected(LINUX);
    let line = "export CLOUDHSM_PIN=admin:Own-Passw0rd";
    run(&mut learner, &[line]);
    learner.send(Input::Show(line.to_owned()));
    assert_not_contains(&learner.lab.save(), "Own-Passw0rd");
}
