//! The changes that lessons make to the world of their preset.

use std::rc::Rc;

use dojo_lesson::{CertificateProblem, Stage, loader};
use hsm_dojo::{
    clock::LabTime,
    cloud::{Fault, Faults},
    course::{self, Change, Condition, Exercise, WorldChange},
    host::{ClientFiles, Flavour, Preset, World},
    hsm::{Client, HsmError, Opcode, User, UserType},
    lab::{Input, Lab, Start, staging, staging::StagingError},
    secret::Secret,
};

use crate::support::{Terminal, file};

const FIRST: &str = "10.0.2.9";
const SECOND: &str = "10.0.3.11";
const THIRD: &str = "10.0.1.12";
const START: &str = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

/// The preset of three HSMs.
fn world() -> World {
    Preset::ThreeHsms.world(Flavour::Linux, 1)
}

fn apply(server: Option<&str>, what: WorldChange, world: &mut World) -> bool {
    staging::apply(
        &Change {
            after: None,
            until: None,
            server: server.map(str::to_owned),
            what,
        },
        world,
    )
    .is_ok()
}

/// Returns the preset with one change, and whether the change was possible.
fn changed(server: Option<&str>, what: WorldChange) -> (World, bool) {
    let mut world = world();
    let found = apply(server, what, &mut world);
    (world, found)
}

fn password(text: &str) -> Condition {
    Condition::Password(text.to_owned())
}

fn bob(with: Condition) -> WorldChange {
    WorldChange::HasUser {
        user_type: "CU".to_owned(),
        name: "bob".to_owned(),
        with,
    }
}

fn users<'a>(world: &'a World, ip: &str) -> Vec<(u32, &'a str)> {
    world
        .cluster
        .at(ip)
        .unwrap()
        .users()
        .iter()
        .map(|user| (user.id(), user.name()))
        .collect()
}

#[test]
fn changes_of_users_on_one_or_all_hsms_leave_no_records() {
    let (mut world, found) = changed(None, bob(password("bobs-own")));
    assert!(found);
    for node in world.cluster.nodes() {
        assert_eq!(
            users(&world, &node.eni_ip),
            [(1, "admin"), (2, "app_user"), (3, "bob")]
        );
    }
    for with in [password("another"), Condition::FailedLogins(6)] {
        assert!(apply(Some(SECOND), bob(with), &mut world));
    }
    let found = |ip: &str| {
        world
            .cluster
            .at(ip)
            .unwrap()
            .user(UserType::Cu, "bob")
            .unwrap()
    };
    assert!(found(SECOND).has_password(&Secret::new(&world.salt, "another")));
    assert!(found(FIRST).has_password(&Secret::new(&world.salt, "bobs-own")));
    assert_eq!(
        (
            found(SECOND).login_failures(),
            found(FIRST).login_failures()
        ),
        (6, 0)
    );
    assert!(apply(Some(FIRST), bob(Condition::Absent), &mut world));
    assert_eq!(
        (users(&world, FIRST).len(), users(&world, SECOND).len()),
        (2, 3)
    );
    let untouched = self::world();
    for (node, before) in world.cluster.nodes().iter().zip(untouched.cluster.nodes()) {
        assert_eq!(node.hsm().audit_log(), before.hsm().audit_log());
    }
}

#[test]
fn a_fault_is_written_as_in_saved_state() {
    for (written, fault) in [
        ("slow", Fault::Slow),
        ("unreachable", Fault::Unreachable),
        ("drops done", Fault::drops(true)),
        (
            "fails 2 invalid-input",
            Fault::fails(2, HsmError::InvalidInput),
        ),
        ("slow; healthy; drops", Fault::drops(false)),
    ] {
        let (world, found) = changed(Some(SECOND), WorldChange::HasFault(written.to_owned()));
        assert!(found, "{written}");
        assert_eq!(
            world.cluster.faults(SECOND),
            Some(&Faults::from(vec![fault]))
        );
        assert_eq!(world.cluster.faults(FIRST), Some(&Faults::default()));
    }
}

#[test]
fn a_lesson_plans_several_faults_and_takes_them_back() {
    let change = |words: &str, world: &mut World| {
        apply(Some(SECOND), WorldChange::HasFault(words.to_owned()), world)
    };
    let mut world = world();
    assert!(change(
        "slow; fails createUser payments 1 invalid-input",
        &mut world
    ));
    assert!(change("fails deleteUser 1 user-busy", &mut world));
    let planned = [
        "slow",
        "fails createUser payments 1 invalid-input",
        "fails deleteUser 1 user-busy",
    ];
    let list = planned.map(|words| Fault::find(words).unwrap());
    assert_eq!(world.cluster.faults(SECOND).unwrap().list(), list);
    for words in ["", "fails", "slow; fails", "fails payments 1 invalid-input"] {
        assert!(!change(words, &mut world), "{words}");
    }
    assert!(change("healthy", &mut world));
    assert!(world.cluster.faults(SECOND).unwrap().is_healthy());
}

#[test]
fn the_files_of_the_client_instance_change() {
    let (world, found) = changed(
        None,
        WorldChange::Lists(vec![FIRST.to_owned(), "10.0.9.9".to_owned()]),
    );
    assert!(found && !world.is_configured());
    assert_eq!(world.instance.configured_hosts(), ["10.0.2.9", "10.0.9.9"]);
    for (which, is_there, home) in [
        ("missing", false, "customerCA.crt"),
        ("foreign", true, "customerCA.crt"),
        ("to-install", false, "customerRootCA.crt"),
    ] {
        let (world, found) = changed(None, WorldChange::HasCertificate(which.parse().unwrap()));
        assert!(found && !world.has_right_certificate());
        assert_eq!(
            file(&world, "/opt/cloudhsm/etc/customerCA.crt").is_ok(),
            is_there,
            "{which}"
        );
        assert!(
            world.has_trust_anchor(&format!("/home/ec2-user/{home}")),
            "{which}"
        );
    }
}

#[test]
fn typed_lines_of_another_person_are_logged_and_take_time() {
    let (world, found) = changed(
        None,
        WorldChange::WasTyped(vec![
            START.to_owned(),
            "loginHSM CO admin co12345".to_owned(),
        ]),
    );
    assert!(found && world.clock > LabTime::default().plus_micros(40_000_000));
    for node in world.cluster.nodes() {
        let last = node.hsm().audit_log().last().unwrap();
        assert_eq!((last.opcode, last.response.code), (Opcode::Login, 0));
        assert_eq!(
            node.hsm().logged_in_users().count(),
            1,
            "still logged in, elsewhere"
        );
        assert_ne!(node.hsm().clients().next(), Some(Client(1)));
    }
}

#[test]
fn a_user_logged_in_elsewhere_is_recorded_and_busy() {
    let mut world = world();
    assert!(apply(None, bob(password("bobs-own")), &mut world));
    assert!(apply(Some(SECOND), bob(Condition::Elsewhere), &mut world));
    let busy = |ip: &str| {
        world
            .cluster
            .at(ip)
            .unwrap()
            .logged_in_users()
            .map(User::name)
            .collect::<Vec<_>>()
    };
    assert_eq!((busy(SECOND), busy(FIRST)), (vec!["bob"], vec![]));
    assert_eq!(
        world
            .cluster
            .at(SECOND)
            .unwrap()
            .audit_log()
            .last()
            .unwrap()
            .opcode,
        Opcode::Login
    );
}

#[test]
fn a_change_that_is_not_possible_names_its_cause() {
    let broken = "{\"fails\":{\"times\":1,\"error\":\"no-such-error\"}}";
    let unknown = WorldChange::HasUser {
        user_type: "XX".to_owned(),
        name: "bob".to_owned(),
        with: password("bobs-own"),
    };
    let no_bob = || StagingError::NoSuchUser(UserType::Cu, "bob".to_owned());
    let key = |words: &str| WorldChange::HasKey(words.to_owned());
    let app_user = WorldChange::HasUser {
        user_type: "AU".to_owned(),
        name: "app_user".to_owned(),
        with: Condition::Elsewhere,
    };
    for (server, what, error) in [
        (
            Some("10.0.9.9"),
            WorldChange::HasFault("slow".to_owned()),
            StagingError::NoHsmAt("10.0.9.9".to_owned()),
        ),
        (
            None,
            WorldChange::HasFault("\"broken\"".to_owned()),
            StagingError::InvalidFault("\"broken\"".to_owned()),
        ),
        (
            None,
            WorldChange::HasFault(broken.to_owned()),
            StagingError::InvalidFault(broken.to_owned()),
        ),
        (None, bob(Condition::Absent), no_bob()),
        (None, bob(Condition::FailedLogins(1)), no_bob()),
        (None, bob(Condition::Elsewhere), no_bob()),
        (
            None,
            app_user,
            StagingError::LoginRejected("app_user".to_owned()),
        ),
        (
            None,
            unknown,
            StagingError::InvalidUserType("XX".to_owned()),
        ),
        (
            None,
            key("aes-9 k bob"),
            StagingError::InvalidKey("aes-9 k bob".to_owned()),
        ),
        (
            None,
            key("aes-1 k bob"),
            StagingError::KeyRejected("aes-1 k bob".to_owned()),
        ),
        (
            None,
            WorldChange::Road(vec![Stage::Hsm]),
            StagingError::Stage(Stage::Hsm),
        ),
    ] {
        let change = Change {
            after: None,
            until: None,
            server: server.map(str::to_owned),
            what,
        };
        assert_eq!(
            staging::apply(&change, &mut world()),
            Err(error),
            "{change:?}"
        );
    }
}

#[test]
fn every_change_of_the_lessons_names_existing_things() {
    for lesson in course::lessons() {
        let mut world = Preset::find(&lesson.world)
            .unwrap()
            .world(Flavour::Linux, 1);
        for change in lesson.changes.iter() {
            assert_eq!(
                staging::apply(change, &mut world),
                Ok(()),
                "{}: {change:?}",
                lesson.id
            );
        }
    }
}

#[test]
fn a_change_is_made_when_its_step_is_reached_and_undone_with_it() {
    let mut terminal = Terminal::lesson("several-hsms");
    let is_healthy = |terminal: &Terminal, ip: &str| {
        terminal
            .lab
            .world()
            .cluster
            .faults(ip)
            .unwrap()
            .is_healthy()
    };
    assert!(!terminal.lab.world().is_configured(), "from the start");
    terminal.play(&["^before log-in"]);
    assert!(
        !is_healthy(&terminal, SECOND),
        "brought about by a step before"
    );
    terminal.play(&[
        "^log-in",
        "^ask",
        "^log-in-again",
        "^decline",
        "^create",
        "^compare",
    ]);
    assert!(
        is_healthy(&terminal, SECOND) && is_healthy(&terminal, THIRD),
        "used up, and not yet"
    );
    terminal.play(&["^repair"]);
    assert!(!is_healthy(&terminal, THIRD), "brought about by the step");
    terminal.apply(Input::Undo);
    assert!(is_healthy(&terminal, THIRD));
    terminal.apply(Input::Redo);
    assert!(!is_healthy(&terminal, THIRD));
}

#[test]
fn a_planned_fault_waits_for_its_operation_and_ends_with_its_step() {
    let mut terminal = Terminal::lesson("several-hsms");
    let login = "fails loginHSM admin 1 invalid-input";
    let create = "fails createUser payments 1 invalid-input";
    let is_planned = |terminal: &Terminal, words| {
        terminal
            .lab
            .world()
            .cluster
            .faults(SECOND)
            .unwrap()
            .has_planned(words)
    };
    terminal.play(&[
        "^connect",
        "^start",
        "^configure",
        "listUsers",
        "loginHSM CO admin wrong-one",
    ]);
    assert!(is_planned(&terminal, login) && is_planned(&terminal, create));
    terminal.play(&["server 0", "loginHSM CO admin co12345", "exit"]);
    assert!(
        !is_planned(&terminal, login),
        "its step was reached without it"
    );
    terminal.play(&[
        "loginHSM CO admin co12345",
        "createUser CU web_app Own-Passw0rd",
        "y",
    ]);
    assert!(is_planned(&terminal, create), "another user");
    terminal.play(&["createUser CU Payments Own-Passw0rd", "y"]);
    assert!(!is_planned(&terminal, create));
}

#[test]
fn changes_of_the_lesson_do_not_count_as_done_by_the_learner() {
    let mut terminal = Terminal::lesson("audit-log");
    let has = |terminal: &Terminal, ip: &str, opcode, code| {
        let log = terminal.lab.world().cluster.at(ip).unwrap().audit_log();
        log.iter()
            .any(|event| event.opcode == opcode && event.response.code == code)
    };
    assert!(has(&terminal, SECOND, Opcode::DeleteUser, 0));
    assert!(terminal.done().is_empty() && terminal.notes.is_empty());
    assert_eq!(terminal.lab.undo_labels().count(), 0);
    assert!(!has(&terminal, "10.0.1.12", Opcode::Login, 163));
    terminal.play(&["^before fail"]);
    assert!(has(&terminal, "10.0.1.12", Opcode::Login, 163));
    terminal.play(&["loginHSM CO nobody co12345"]);
    assert!(!terminal.done().contains(&"fail".to_owned()));
    assert_eq!(terminal.notes, ["no-such-user"]);
}

/// The TOML of a lesson with one change.
fn lesson(change: &str) -> Result<loader::Authored, loader::LessonError> {
    let head = "format = 1\nid = \"x\"\ntitle = \"x\"\nsummary = \"x\"\nminutes = 1\naudience = \"x\"\nhost = \"linux\"\n\
                world = \"three-hsms\"\ntext = \"x\"\n";
    let step = "[[steps]]\nid = \"one\"\ntitle = \"x\"\ntext = \"x\"\nhints = [\"x\"]\nsolution = [\"x\"]\n\
                goal = { event = \"connected\" }\n";
    let keys = "[[keys]]\nname = \"bob\"\nprivate = \"own\"\npublic = \"known\"\n";
    loader::load(
        "x.toml",
        &format!("{head}[[changes]]\n{change}\n{step}"),
        ("shared.toml", keys),
    )
}

#[test]
fn changes_are_read_from_toml() {
    let everything = Change {
        until: None,
        after: Some("one".to_owned()),
        server: Some(FIRST.to_owned()),
        what: WorldChange::HasFault("fails 2 invalid-input".to_owned()),
    };
    let plain = |what| Change {
        after: None,
        until: None,
        server: None,
        what,
    };
    let file = |text: &str| {
        plain(WorldChange::HasFile {
            name: "a".to_owned(),
            text: text.to_owned(),
        })
    };
    for (written, change) in [
        (
            "after = \"one\"\nserver = \"10.0.2.9\"\nfault = \"fails 2 invalid-input\"",
            everything,
        ),
        (
            "fault = \"slow\"",
            plain(WorldChange::HasFault("slow".to_owned())),
        ),
        (
            "fault = \"drops done\"",
            plain(WorldChange::HasFault("drops done".to_owned())),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", password = \"x\" }",
            plain(bob(password("x"))),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", failures = 6 }",
            plain(bob(Condition::FailedLogins(6))),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", absent = true }",
            plain(bob(Condition::Absent)),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", elsewhere = true }",
            plain(bob(Condition::Elsewhere)),
        ),
        (
            "lists = [\"10.0.2.9\"]",
            plain(WorldChange::Lists(vec![FIRST.to_owned()])),
        ),
        (
            "certificate = \"foreign\"",
            plain(WorldChange::HasCertificate(CertificateProblem::Foreign)),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", key = \"bob\" }",
            plain(bob(Condition::QuorumKey("known".to_owned()))),
        ),
        ("file = { name = \"a\", text = \"b\" }", file("b")),
        ("file = { name = \"a\", key = \"bob\" }", file("own")),
        ("file = { name = \"a\", public = \"bob\" }", file("known")),
        ("tokens_expired = true", plain(WorldChange::TokensExpired)),
        (
            "typed = [\"pwd\"]",
            plain(WorldChange::WasTyped(vec!["pwd".to_owned()])),
        ),
    ] {
        let read = lesson(written)
            .unwrap_or_else(|error| panic!("{error}"))
            .lesson
            .changes;
        assert_eq!(format!("{read:?}"), format!("[{change:?}]"));
    }
}

#[test]
fn the_loader_says_what_is_wrong_with_a_change() {
    for (change, complaint) in [
        ("server = \"10.0.2.9\"", "one of the fields \"fault\""),
        (
            "fault = \"slow\"\ncertificate = \"missing\"",
            "one of the fields \"fault\"",
        ),
        ("fault = [1]", "expected a string"),
        (
            "certificate = \"old\"",
            r#""missing", "foreign", or "to-install""#,
        ),
        (
            "user = { type = \"CU\", name = \"bob\", key = \"alice\" }",
            "no built-in key pair named \"alice\"",
        ),
        ("file = { name = \"a\" }", "one of the fields \"text\""),
        (
            "user = { type = \"CU\", name = \"bob\" }",
            "one of the fields \"password\"",
        ),
        (
            "user = { type = \"CU\", name = \"bob\", failures = 1, absent = true }",
            "one of the fields \"password\"",
        ),
        (
            "after = \"two\"\nfault = \"slow\"",
            "after: there's no step with the ID \"two\"",
        ),
        ("when = \"one\"\nfault = \"slow\"", "when"),
    ] {
        let error = lesson(change).unwrap_err();
        assert!(error.message.contains(complaint), "{error}");
        assert!((10..=12).contains(&error.line), "{error}");
    }
}

/// The web app shows such a lab before any program has loaded.
#[test]
#[expect(deprecated, reason = "the method is still part of the stable API")]
fn a_lesson_that_begins_without_typed_lines_starts_without_running_a_program() {
    let mut typed = Vec::new();
    for lesson in course::lessons().into_iter().map(Rc::new) {
        let start = || Start::lesson(Exercise::find(&lesson.id).unwrap(), 1).unwrap();
        let [whole, without_prelude] = [Lab::new, Lab::new_without_prelude]
            .map(|new| new(start(), Some(Rc::clone(&lesson))).save());
        assert_eq!(
            whole != without_prelude,
            lesson.has_typed_lines(),
            "{}",
            lesson.id
        );
        typed.extend(lesson.has_typed_lines().then(|| lesson.id.clone()));
    }
    assert_eq!(typed, ["audit-log", "quorum-in-use", "drill-quorum"]);
}

#[test]
fn a_lesson_registers_keys_and_brings_their_files() {
    let terminal = Terminal::lesson("quorum-first-time");
    let world = terminal.lab.world();
    let key = String::from_utf8(file(world, "/home/ec2-user/officer2.key").unwrap()).unwrap();
    assert!(
        key.starts_with("-----BEGIN RSA PRIVATE KEY-----\n"),
        "{key}"
    );
    for node in world.cluster.nodes() {
        let has_key = |name: &str| {
            node.hsm()
                .user(UserType::Co, name)
                .unwrap()
                .has_quorum_key()
        };
        assert!(has_key("officer2") && !has_key("officer1"));
    }
}

#[test]
fn tokens_expire_when_a_lesson_says_so() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    terminal.play(&[
        "loginHSM CO officer1 password1",
        "setMValue 3 2",
        "y",
        "getToken 3 officer1 t",
    ]);
    let mut world = terminal.lab.world().clone();
    let tokens = |world: &World| {
        world
            .cluster
            .nodes()
            .iter()
            .map(|node| node.hsm().tokens().len())
            .sum::<usize>()
    };
    assert_eq!(tokens(&world), 2);
    assert!(apply(None, WorldChange::TokensExpired, &mut world));
    assert_eq!(tokens(&world), 0);
}
