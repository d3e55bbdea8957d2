//! Tests saving a lab and opening it again. `tests/suite/saving` covers the saved formats.

use std::{panic::catch_unwind, rc::Rc};

use dojo_base::{clock::LabTime, console::Effect, saved};
use dojo_lab::{
    FIRST_TERMINAL, Input, Lab, Start,
    course::{self, Exercise},
    save::{LoadError, SavedLab},
};
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{Terminal, load_lab};

#[test]
fn resuming_at_a_dead_end_repeats_its_note() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start"]);
    let repeats_note = |lab: &Lab| {
        let loaded = load_lab(&lab.save()).unwrap();
        loaded
            .resume(FIRST_TERMINAL)
            .contains(&Effect::Coach("locked".into()))
    };
    assert!(!repeats_note(&terminal.lab));
    terminal.play(&["loginHSM PRECO admin wrong"; 6]);
    assert!(repeats_note(&terminal.lab));
}

#[test]
fn saved_lab_resumes_at_any_prompt() {
    for lines in [
        &[][..],
        &["^connect"],
        &["ssh -i cloudhsm-client.pem ec2-user@10.0.0.10"],
        &["^connect", "^start"],
        &["^connect", "^start", "loginHSM PRECO admin -hpswd"],
        &["^connect", "^start", "changePswd PRECO admin NewPassword1"],
        &[
            "^connect",
            "^start",
            "changePswd PRECO admin -hpswd",
            "NewPassword1",
        ],
        &[
            "^connect",
            "^start",
            "changePswd PRECO admin NewPassword1",
            "y",
        ],
    ] {
        let mut terminal = Terminal::lesson("activate-linux");
        terminal.play(lines);
        let saved = terminal.lab.save();
        let mut loaded = load_lab(&saved).unwrap();
        assert_eq!(
            loaded.prompt(FIRST_TERMINAL),
            terminal.lab.prompt(FIRST_TERMINAL),
            "{lines:?}"
        );
        assert_eq!(loaded.save(), saved);

        let input = Input::Line("NewPassword1".into());
        let now = loaded.world().clock;
        assert_eq!(
            loaded.apply(now, FIRST_TERMINAL, input.clone()),
            terminal.lab.apply(now, FIRST_TERMINAL, input),
            "{lines:?}"
        );
    }
}

#[test]
fn lab_saved_while_connecting_finishes_connecting() {
    let mut lab = Lab::new(Start::sandbox(Preset::ThreeHsms, Flavour::Linux, 1), None);
    let start = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
    lab.apply(
        LabTime::default(),
        FIRST_TERMINAL,
        Input::Line(start.into()),
    );

    let mut lab = load_lab(&lab.save()).unwrap();
    for _ in 0..3 {
        let [Effect::WakeAt(at)] = lab.resume(FIRST_TERMINAL)[..] else {
            panic!("CMU should still be connecting")
        };
        let early = lab.apply(LabTime::default(), FIRST_TERMINAL, Input::Tick);
        assert_eq!(early, [Effect::WakeAt(at)], "an early tick changes nothing");
        lab.apply(at, FIRST_TERMINAL, Input::Tick);
    }
    assert_eq!(lab.prompt(FIRST_TERMINAL).unwrap().text, "aws-cloudhsm>");
}

#[test]
fn saved_data_contains_no_passwords() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&[
        "^connect",
        "^start",
        "loginHSM PRECO admin password",
        "changePswd PRECO admin Sesame-two",
        "y",
        "loginHMS CO admin Sesame-four",
        "changePswd CO admin -hpswd",
        "Sesame-five",
        "Sesame-five",
    ]);

    let labels: String = terminal.lab.undo_labels().collect();
    let stored = saved::write(&terminal.stored_screen.masked_tail(2_000));
    for text in [terminal.lab.save(), labels, stored] {
        assert!(!text.contains("Sesame"), "{text}");
    }
    assert!(
        terminal.lab.save().len() < 256 * 1024,
        "the saved lab is over its size budget"
    );
}

#[test]
fn load_distinguishes_foreign_newer_and_damaged_files() {
    let saved = Terminal::lesson("activate-linux").lab.save();
    let world = r#"{"program":"hsm-dojo","kind":"world","format":1}"#;
    for foreign in [
        "null",
        "{}",
        "[1]",
        "{\"program\": \"other\", \"format\": 1}",
        "{\"format\": 1}",
        world,
    ] {
        assert_eq!(
            load_lab(foreign).unwrap_err(),
            LoadError::NotALab,
            "{foreign:?}"
        );
    }

    for not_json in ["", "\u{0}", &saved[..saved.len() - 9]] {
        assert!(
            matches!(
                load_lab(not_json),
                Err(LoadError::Unreadable(saved::Error::NotJson(_)))
            ),
            "{not_json:?}"
        );
    }

    let newer = saved.replacen("\"format\":6", "\"format\":99", 1);
    assert_eq!(load_lab(&newer).unwrap_err(), LoadError::NewerFormat(99));

    for (from, to) in [
        ("\"state\":", "\"stat\":"),
        ("activate-linux", "activate-moon"),
        ("\"lesson\":\"activate-linux\"", "\"lesson\":null"),
        ("\"users\":[", "\"users\":[7,"),
        ("\"stack\":[", "\"stack\":[],\"was\":["),
    ] {
        let damaged = saved.replacen(from, to, 1);
        assert_ne!(damaged, saved, "{from}");
        assert!(
            matches!(load_lab(&damaged), Err(LoadError::Corrupted(_))),
            "{from}"
        );
    }
}

#[test]
fn load_accepts_a_file_that_includes_screens() {
    let saved = Terminal::lesson("activate-linux").lab.save();
    let file =
        saved.strip_suffix('}').unwrap().to_owned() + ",\"screens\":{\"format\":1,\"screen\":[]}}";
    assert_eq!(load_lab(&file).unwrap().save(), saved);
}

#[test]
fn creating_or_opening_a_lab_with_the_wrong_lesson_panics() {
    let start = |id: &str| Start::lesson(Exercise::find(id).unwrap(), 1).unwrap();
    let lesson = |id: &str| course::built_in(id).map(Rc::new);
    let sandbox = Start::sandbox(Preset::Single, Flavour::Linux, 1);
    for (start, wrong_id) in [
        (start("users"), "lockout"),
        (start("users"), ""),
        (start("drill-7"), "drill-8"),
        (sandbox, "users"),
    ] {
        let correct = start.lesson.as_deref().and_then(lesson);
        let saved = Lab::new(start.clone(), correct).save();
        assert!(
            catch_unwind(|| Lab::new(start, lesson(wrong_id))).is_err(),
            "{wrong_id}"
        );
        assert!(
            catch_unwind(|| SavedLab::read(&saved).unwrap().open(lesson(wrong_id))).is_err(),
            "{wrong_id}"
        );
    }
}
