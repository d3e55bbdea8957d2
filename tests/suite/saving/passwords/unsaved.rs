//! A program whose state has a password is saved without it, and canceled when the lab reopens.

use std::{fs::File, io};

use dojo_base::{console::Effect, passwords::PasswordMemory, saved};
use dojo_lab::{FIRST_TERMINAL, Input, RecordedInput};
use flate2::read::GzDecoder;

use super::{LINUX, assert_verifies, connected, everything_saved, run};
use crate::support::{
    assert_contains, assert_not_contains, learner::Learner, load_lab, read_instance_file, root,
};

const REQUEST: &str = "openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout k.pem \
    -out r.csr -passout pass:Key-Pass22";
const CANCELED: &str = "HSM Dojo canceled";

fn prompt(learner: &Learner) -> String {
    learner.lab.prompt(FIRST_TERMINAL).unwrap().text
}

/// Wakes the terminal as a front end does, and returns the notices.
fn wake(learner: &mut Learner) -> String {
    learner.effects.clear();
    if let Some(Effect::WakeAt(_)) = learner.lab.resume(FIRST_TERMINAL).last() {
        learner.send(Input::Tick);
    }
    let notices = learner.effects.iter().map(|effect| match effect {
        Effect::Notice(notice) => notice.as_str(),
        Effect::Coach(note) => panic!("the learner didn't earn the note {note}"),
        _ => "",
    });
    notices.collect()
}

fn count_interrupts(learner: &Learner) -> usize {
    let inputs = learner.lab.attempts().last().unwrap().inputs.iter();
    inputs
        .filter(|entry| entry.input == RecordedInput::Interrupt)
        .count()
}

#[test]
fn saving_leaves_the_command_running_and_reopening_cancels_it_once() {
    let mut learner = connected(LINUX);
    run(&mut learner, &["echo kept > note", REQUEST]);
    assert_not_contains(&everything_saved(&learner), "Key-Pass22");
    run(&mut learner, &["US"]);
    assert_contains(&prompt(&learner), "State");

    learner.reload();
    assert_contains(&wake(&mut learner), "canceled openssl");
    learner.reload();
    assert_eq!(wake(&mut learner), "");
    assert_eq!(count_interrupts(&learner), 1);
    assert_eq!(run(&mut learner, &["echo $?; cat note"]), "130\nkept\n");
    assert_verifies(&learner);
}

#[test]
fn a_program_without_a_password_survives() {
    let mut learner = connected(LINUX);
    let request = REQUEST.replace("-passout pass:Key-Pass22", "-nodes");
    run(&mut learner, &["read -s P", "Key-Pass22", &request]);
    learner.reload();
    assert_contains(&prompt(&learner), "Country");
}

#[test]
fn an_editor_keeps_its_draft() {
    let mut learner = connected(LINUX);
    run(&mut learner, &["read -s P", "1234", "nano notes"]);
    let draft = "Call 555-1234";
    learner.lab.store_draft(FIRST_TERMINAL, draft.to_owned());
    learner.reload();
    let editing = learner.lab.editing(FIRST_TERMINAL).unwrap();
    assert_eq!(editing.draft.as_deref(), Some(draft));
}

#[test]
fn the_attempt_verifies_even_if_the_program_would_have_survived_ctrl_c() {
    for lines in [
        &["export CLOUDHSM_PIN=admin:Own-Passw0rd", "env | less"][..],
        &["GENERATE -out a.key; CLI cluster activate", "Key-Pass22"],
        &["read -s P", "Key-Pass22", "echo $P | xargs GENERATE -out"],
    ] {
        let mut learner = connected(LINUX);
        run(&mut learner, lines);
        learner.reload();
        assert_contains(&wake(&mut learner), CANCELED);
        let output = run(
            &mut learner,
            &["CLI cluster activate --password Own-Passw0rd"],
        );
        assert_contains(&output, "successful");
        assert_verifies(&learner);
    }
}

#[test]
fn undo_cancels_a_restored_program_and_can_continue_past_it() {
    let mut learner = connected(LINUX);
    run(&mut learner, &["echo first > note", REQUEST]);
    learner.send(Input::Interrupt);
    learner.reload();
    assert_eq!(wake(&mut learner), "");

    for _ in 0..3 {
        learner.send(Input::Undo);
    }
    assert_eq!(count_interrupts(&learner), 2);
    assert!(read_instance_file(learner.lab.world(), "/home/ec2-user/note").is_err());
    learner.send(Input::Redo);
    assert_eq!(run(&mut learner, &["cat note"]), "first\n");
    assert_verifies(&learner);
}

#[test]
fn a_lab_that_is_reopened_with_its_memory_continues_the_command() {
    let memory = PasswordMemory::default();
    let mut learner = connected(LINUX);
    learner.lab.set_password_memory(memory.clone());
    run(&mut learner, &[REQUEST, "US"]);
    learner.reload();
    learner.lab.set_password_memory(memory);
    assert_contains(&prompt(&learner), "State");
}

#[test]
fn a_lab_whose_key_version_0_3_0_corrupted_opens_at_the_shell() {
    let file = File::open(root().join("tests/samples/corrupted_passphrase_6.json.gz")).unwrap();
    let text = io::read_to_string(GzDecoder::new(file)).unwrap();
    let mut learner = Learner::new(load_lab(&text).unwrap());
    let saved_world = &saved::parse(&text).unwrap()["state"]["world"];
    assert_eq!(
        learner.lab.world(),
        &saved::from_value(saved_world).unwrap()
    );

    assert_contains(&wake(&mut learner), "canceled openssl");
    assert_contains(&run(&mut learner, &["history"]), "-passout pass:********");
}

#[test]
fn a_lab_whose_pipe_version_0_3_0_corrupted_opens_at_the_shell() {
    let mut learner = connected(LINUX);
    run(
        &mut learner,
        &[
            r"printf '\xff\x12\x34' | openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout k.pem",
        ],
    );
    let stand_in = learner.lab.world().salt.stand_in("1234");
    let text = learner.lab.save();
    assert_contains(&text, "\"ff1234\"");
    let corrupted = text.replace("\"ff1234\"", &format!("\"ff{stand_in}\""));

    let mut learner = Learner::new(load_lab(&corrupted).unwrap());
    assert_contains(&wake(&mut learner), CANCELED);
    assert_eq!(run(&mut learner, &["pwd"]), "/home/ec2-user\n");
    assert!(load_lab(&text.replace("\"ff1234\"", "\"ffxyz\"")).is_err());
}
