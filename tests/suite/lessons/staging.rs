//! Tests for a lesson's `changes`, which modify the simulated environment when the lesson starts or
//! after a step.

use std::rc::Rc;

use dojo_base::clock::LabTime;
use dojo_cluster::{
    cloud::{Fault, Faults},
    hsm::{Client, HsmError, Opcode, User, UserType},
    secret::Secret,
};
use dojo_lab::{
    Input, Lab, Start,
    course::{self, Exercise},
    staging::{self, StagingError},
};
use dojo_lesson::{CertificateProblem, Change, Stage, UserState, WorldChange, loader};
use dojo_machine::Flavour;
use dojo_world::{ClientFiles, Preset, World};

use super::common::load_lessons;
use crate::support::{
    Terminal,
    lessons::{self, is_activation},
    read_instance_file,
};

// The IP addresses of the HSMs in the `three-hsms` preset.
const FIRST: &str = "10.0.2.9";
const SECOND: &str = "10.0.3.11";
const THIRD: &str = "10.0.1.12";

const START_CMU: &str =
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

fn three_hsms() -> World {
    Preset::ThreeHsms.world(Flavour::Linux, 1)
}

/// Returns a change that takes effect at the start of a lesson. `server` is the target HSM's IP
/// address, or `None` for every HSM.
fn initial_change(server: Option<&str>, action: WorldChange) -> Change {
    Change {
        after: None,
        until: None,
        since: None,
        server: server.map(str::to_owned),
        action,
    }
}

fn apply(server: Option<&str>, what: WorldChange, world: &mut World) -> bool {
    staging::apply(&initial_change(server, what), world).is_ok()
}

/// Applies one change to the `three-hsms` preset and returns the world. Panics if the change fails.
#[track_caller]
fn three_hsms_with(server: Option<&str>, what: WorldChange) -> World {
    let mut world = three_hsms();
    let change = initial_change(server, what);
    assert_eq!(staging::apply(&change, &mut world), Ok(()), "{change:?}");
    world
}

fn password(text: &str) -> UserState {
    UserState::Password(text.to_owned())
}

fn bob(with: UserState) -> WorldChange {
    WorldChange::SetUser {
        user_type: "CU".to_owned(),
        name: "bob".to_owned(),
        state: with,
    }
}

fn users<'a>(world: &'a World, ip: &str) -> Vec<(u32, &'a str)> {
    let hsm = world.cluster.current().hsm_at(ip).unwrap();
    hsm.users()
        .iter()
        .map(|user| (user.id(), user.name()))
        .collect()
}

#[test]
fn user_changes_apply_to_one_or_all_hsms_without_audit_records() {
    let mut world = three_hsms_with(None, bob(password("bobs-own")));
    for node in world.cluster.current().nodes() {
        assert_eq!(
            users(&world, &node.eni_ip),
            [(1, "admin"), (2, "app_user"), (3, "bob")]
        );
    }

    for with in [password("another"), UserState::FailedLogins(6)] {
        assert!(apply(Some(SECOND), bob(with), &mut world));
    }
    let bob_on = |ip: &str| {
        let hsm = world.cluster.current().hsm_at(ip).unwrap();
        hsm.user(UserType::Cu, "bob").unwrap()
    };
    assert!(bob_on(SECOND).has_password(&Secret::new(&world.salt, "another")));
    assert!(bob_on(FIRST).has_password(&Secret::new(&world.salt, "bobs-own")));
    assert_eq!(bob_on(SECOND).login_failures(), 6);
    assert_eq!(bob_on(FIRST).login_failures(), 0);

    assert!(apply(Some(FIRST), bob(UserState::Absent), &mut world));
    assert_eq!(users(&world, FIRST).len(), 2);
    assert_eq!(users(&world, SECOND).len(), 3);

    let original = three_hsms();
    for (node, before) in world
        .cluster
        .current()
        .nodes()
        .iter()
        .zip(original.cluster.current().nodes())
    {
        assert_eq!(node.hsm().audit_log(), before.hsm().audit_log());
    }
}

#[test]
fn fault_change_is_parsed_and_applied_to_one_hsm() {
    for (text, fault) in [
        ("slow", Fault::Slow),
        ("unreachable", Fault::Unreachable),
        ("drops done", Fault::drops(true)),
        (
            "fails 2 invalid-input",
            Fault::fails(2, HsmError::InvalidInput),
        ),
        ("slow; healthy; drops", Fault::drops(false)),
    ] {
        let world = three_hsms_with(Some(SECOND), WorldChange::SetFault(text.to_owned()));
        assert_eq!(
            world.cluster.current().faults(SECOND),
            Some(&Faults::from(vec![fault]))
        );
        assert_eq!(
            world.cluster.current().faults(FIRST),
            Some(&Faults::default())
        );
    }
}

#[test]
fn faults_accumulate_until_healthy_clears_them() {
    let set_fault = |text: &str, world: &mut World| {
        apply(Some(SECOND), WorldChange::SetFault(text.to_owned()), world)
    };

    let mut world = three_hsms();
    assert!(set_fault(
        "slow; fails createUser payments 1 invalid-input",
        &mut world
    ));
    assert!(set_fault("fails deleteUser 1 user-busy", &mut world));
    let expected = [
        "slow",
        "fails createUser payments 1 invalid-input",
        "fails deleteUser 1 user-busy",
    ]
    .map(|text| Fault::parse(text).unwrap());
    assert_eq!(
        world.cluster.current().faults(SECOND).unwrap().list(),
        expected
    );

    for invalid in ["", "fails", "slow; fails", "fails payments 1 invalid-input"] {
        assert!(!set_fault(invalid, &mut world), "{invalid}");
    }

    assert!(set_fault("healthy", &mut world));
    assert!(world.cluster.current().faults(SECOND).unwrap().is_healthy());
}

#[test]
fn changes_can_break_the_client_configuration_and_certificate() {
    let hosts = vec![FIRST.to_owned(), "10.0.9.9".to_owned()];
    let world = three_hsms_with(None, WorldChange::SetConfiguredHsms(hosts));
    assert!(!world.is_cmu_configured(world.cluster.current()));
    assert_eq!(world.instance.configured_hosts(), ["10.0.2.9", "10.0.9.9"]);

    for (problem, is_installed, home_copy) in [
        ("missing", false, "customerCA.crt"),
        ("foreign", true, "customerCA.crt"),
        ("to-install", false, "customerRootCA.crt"),
    ] {
        let world = three_hsms_with(
            None,
            WorldChange::BreakCertificate(problem.parse().unwrap()),
        );
        assert!(!world.has_correct_certificate(world.cluster.current()));
        assert_eq!(
            read_instance_file(&world, "/opt/cloudhsm/etc/customerCA.crt").is_ok(),
            is_installed,
            "{problem}"
        );
        assert!(
            world.has_trust_anchor(
                world.cluster.current(),
                &format!("/home/ec2-user/{home_copy}")
            ),
            "{problem}"
        );
    }
}

#[test]
fn typed_lines_are_audited_and_advance_the_clock() {
    let lines = vec![START_CMU.to_owned(), "loginHSM CO admin co12345".to_owned()];
    let world = three_hsms_with(None, WorldChange::RunLines(lines));
    assert!(world.clock > LabTime::default().plus_micros(40_000_000));

    for node in world.cluster.current().nodes() {
        let last = node.hsm().audit_log().last().unwrap();
        assert_eq!(last.opcode, Opcode::Login);
        assert_eq!(last.response.code, 0);
        assert_eq!(
            node.hsm().logged_in_users().count(),
            1,
            "the other client should still be logged in"
        );
        assert_ne!(node.hsm().clients().next(), Some(Client(1)));
    }
}

#[test]
fn login_from_elsewhere_opens_a_session_and_is_audited() {
    let mut world = three_hsms_with(None, bob(password("bobs-own")));
    assert!(apply(
        Some(SECOND),
        bob(UserState::LoggedInElsewhere),
        &mut world
    ));

    let logged_in = |ip: &str| {
        let hsm = world.cluster.current().hsm_at(ip).unwrap();
        hsm.logged_in_users().map(User::name).collect::<Vec<_>>()
    };
    assert_eq!(logged_in(SECOND), ["bob"]);
    assert!(logged_in(FIRST).is_empty());

    let log = world.cluster.current().hsm_at(SECOND).unwrap().audit_log();
    assert_eq!(log.last().unwrap().opcode, Opcode::Login);
}

#[test]
fn impossible_change_returns_a_specific_error() {
    let broken = "{\"fails\":{\"times\":1,\"error\":\"no-such-error\"}}";
    let unknown_type = WorldChange::SetUser {
        user_type: "XX".to_owned(),
        name: "bob".to_owned(),
        state: password("bobs-own"),
    };
    let no_bob = || StagingError::NoSuchUser(UserType::Cu, "bob".to_owned());
    let key = |text: &str| WorldChange::CreateKey(text.to_owned());
    let app_user = WorldChange::SetUser {
        user_type: "AU".to_owned(),
        name: "app_user".to_owned(),
        state: UserState::LoggedInElsewhere,
    };

    for (server, what, error) in [
        (
            Some("10.0.9.9"),
            WorldChange::SetFault("slow".to_owned()),
            StagingError::NoHsmAt("10.0.9.9".to_owned()),
        ),
        (
            None,
            WorldChange::SetFault("\"broken\"".to_owned()),
            StagingError::InvalidFault("\"broken\"".to_owned()),
        ),
        (
            None,
            WorldChange::SetFault(broken.to_owned()),
            StagingError::InvalidFault(broken.to_owned()),
        ),
        (None, bob(UserState::Absent), no_bob()),
        (None, bob(UserState::FailedLogins(1)), no_bob()),
        (None, bob(UserState::LoggedInElsewhere), no_bob()),
        (
            None,
            app_user,
            StagingError::LoginRejected("app_user".to_owned()),
        ),
        (
            None,
            unknown_type,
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
            WorldChange::CompleteSetup(vec![Stage::Hsm]),
            StagingError::Stage(Stage::Hsm),
        ),
    ] {
        let change = initial_change(server, what);
        assert_eq!(
            staging::apply(&change, &mut three_hsms()),
            Err(error),
            "{change:?}"
        );
    }
}

#[test]
fn every_change_in_the_built_in_lessons_can_be_applied() {
    for lesson in load_lessons(lessons::selected()) {
        let mut world = Preset::find(&lesson.world)
            .unwrap()
            .world(Flavour::Linux, 1);
        for change in &lesson.changes {
            // The user may be one that the learner creates.
            if let (Some(step), WorldChange::SetUser { .. }) = (&change.after, &change.action) {
                let mut terminal = Terminal::before(&lesson.id, step);
                terminal.play_solution(step);
                world = terminal.lab.world().clone();
            }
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
fn change_applies_after_its_step_and_is_undone_with_it() {
    let is_healthy = |terminal: &Terminal, ip: &str| {
        let cluster = terminal.lab.world().cluster.current();
        cluster.faults(ip).unwrap().is_healthy()
    };

    let mut terminal = Terminal::lesson("several-hsms");
    let world = terminal.lab.world();
    assert!(
        !world.is_cmu_configured(world.cluster.current()),
        "this change applies at the start"
    );

    terminal.play(&["^before log-in"]);
    assert!(
        !is_healthy(&terminal, SECOND),
        "an earlier step should have added a fault"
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
        is_healthy(&terminal, SECOND),
        "its faults should be used up"
    );
    assert!(
        is_healthy(&terminal, THIRD),
        "its fault shouldn't have started yet"
    );

    terminal.play(&["^repair"]);
    assert!(
        !is_healthy(&terminal, THIRD),
        "this step should have added a fault"
    );
    terminal.apply(Input::Undo);
    assert!(is_healthy(&terminal, THIRD));
    terminal.apply(Input::Redo);
    assert!(!is_healthy(&terminal, THIRD));
}

#[test]
fn scheduled_fault_waits_for_its_operation_and_expires_with_its_step() {
    let login_fault = "fails loginHSM admin 1 invalid-input";
    let create_fault = "fails createUser payments 1 invalid-input";
    let is_scheduled = |terminal: &Terminal, fault| {
        let cluster = terminal.lab.world().cluster.current();
        cluster.faults(SECOND).unwrap().contains_any(fault)
    };

    let mut terminal = Terminal::lesson("several-hsms");
    terminal.play(&[
        "^connect",
        "^start",
        "^configure",
        "listUsers",
        "loginHSM CO admin wrong-one",
    ]);
    assert!(is_scheduled(&terminal, login_fault));
    assert!(is_scheduled(&terminal, create_fault));

    terminal.play(&["server 0", "loginHSM CO admin co12345", "exit"]);
    assert!(
        !is_scheduled(&terminal, login_fault),
        "completing the step should cancel the unused fault"
    );

    terminal.play(&[
        "loginHSM CO admin co12345",
        "createUser CU web_app Own-Passw0rd",
        "y",
    ]);
    assert!(
        is_scheduled(&terminal, create_fault),
        "a different user shouldn't trigger the fault"
    );

    terminal.play(&["createUser CU Payments Own-Passw0rd", "y"]);
    assert!(!is_scheduled(&terminal, create_fault));
}

#[test]
fn staged_activity_is_not_credited_to_the_learner() {
    let has_event = |terminal: &Terminal, ip: &str, opcode, code| {
        let log = terminal.cluster().hsm_at(ip).unwrap().audit_log();
        log.iter()
            .any(|event| event.opcode == opcode && event.response.code == code)
    };

    let mut terminal = Terminal::lesson("audit-log");
    assert!(has_event(&terminal, SECOND, Opcode::DeleteUser, 0));
    assert!(terminal.completed_steps().is_empty());
    assert!(terminal.notes.is_empty());
    assert_eq!(terminal.lab.undo_labels().count(), 0);
    assert!(!has_event(&terminal, "10.0.1.12", Opcode::Login, 163));

    terminal.play(&["^before fail"]);
    assert!(has_event(&terminal, "10.0.1.12", Opcode::Login, 163));

    terminal.play(&["loginHSM CO nobody co12345"]);
    assert!(!terminal.completed_steps().contains(&"fail".to_owned()));
    assert_eq!(terminal.notes, ["no-such-user"]);
}

/// Loads a minimal lesson whose only `[[changes]]` table has the body `change`. The table starts on
/// line 10.
fn load_with_change(change: &str) -> Result<loader::LoadedLesson, loader::LessonError> {
    let head = "format = 1\nid = \"x\"\ntitle = \"x\"\nsummary = \"x\"\nminutes = 1\n\
                audience = \"x\"\nhost = \"linux\"\nworld = \"three-hsms\"\ntext = \"x\"\n";
    let step = "[[steps]]\nid = \"one\"\ntitle = \"x\"\ntext = \"x\"\nhints = [\"x\"]\n\
                solution = [\"x\"]\ngoal = { event = \"connected\" }\n";
    let keys = "[[keys]]\nname = \"bob\"\nprivate = \"own\"\npublic = \"known\"\n";
    loader::load(
        "x.toml",
        &format!("{head}[[changes]]\n{change}\n{step}"),
        ("shared.toml", keys),
    )
}

#[test]
fn changes_are_read_from_toml() {
    let targeted = Change {
        until: None,
        since: None,
        after: Some("one".to_owned()),
        server: Some(FIRST.to_owned()),
        action: WorldChange::SetFault("fails 2 invalid-input".to_owned()),
    };
    let plain = |what| initial_change(None, what);
    let file = |text: &str| {
        plain(WorldChange::WriteFile {
            name: "a".to_owned(),
            text: text.to_owned(),
        })
    };

    for (toml, expected) in [
        (
            "after = \"one\"\nserver = \"10.0.2.9\"\nfault = \"fails 2 invalid-input\"",
            targeted,
        ),
        (
            "fault = \"slow\"",
            plain(WorldChange::SetFault("slow".to_owned())),
        ),
        (
            "fault = \"drops done\"",
            plain(WorldChange::SetFault("drops done".to_owned())),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", password = \"x\" }",
            plain(bob(password("x"))),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", failures = 6 }",
            plain(bob(UserState::FailedLogins(6))),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", absent = true }",
            plain(bob(UserState::Absent)),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", elsewhere = true }",
            plain(bob(UserState::LoggedInElsewhere)),
        ),
        (
            "lists = [\"10.0.2.9\"]",
            plain(WorldChange::SetConfiguredHsms(vec![FIRST.to_owned()])),
        ),
        (
            "certificate = \"foreign\"",
            plain(WorldChange::BreakCertificate(CertificateProblem::Foreign)),
        ),
        (
            "user = { type = \"CU\", name = \"bob\", key = \"bob\" }",
            plain(bob(UserState::QuorumKey("known".to_owned()))),
        ),
        ("file = { name = \"a\", text = \"b\" }", file("b")),
        ("file = { name = \"a\", key = \"bob\" }", file("own")),
        ("file = { name = \"a\", public = \"bob\" }", file("known")),
        ("tokens_expired = true", plain(WorldChange::ExpireTokens)),
        (
            "typed = [\"pwd\"]",
            plain(WorldChange::RunLines(vec!["pwd".to_owned()])),
        ),
    ] {
        let authored = load_with_change(toml).unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(
            format!("{:?}", authored.lesson.changes),
            format!("[{expected:?}]")
        );
    }
}

#[test]
fn loader_explains_invalid_changes() {
    for (change, message) in [
        ("server = \"10.0.2.9\"", "one of the fields \"fault\""),
        (
            "fault = \"slow\"\ncertificate = \"missing\"",
            "one of the fields \"fault\"",
        ),
        ("fault = [1]", "must be text in quotes"),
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
        let error = load_with_change(change).unwrap_err();
        assert!(error.message.contains(message), "{error}");
        assert!((10..=12).contains(&error.line), "{error}");
    }
}

/// The web app shows a new lab before the emulated programs have downloaded, so starting a lesson
/// must not run a program unless one of the lesson's changes has `typed` lines.
#[test]
fn lesson_without_typed_lines_starts_without_running_a_program() {
    let mut with_typed_lines = Vec::new();
    for entry in lessons::selected() {
        let lesson = Rc::new(course::built_in(entry.id).unwrap());
        let start = || Start::lesson(Exercise::find(&lesson.id).unwrap(), 1).unwrap();
        let with_prelude = Lab::new(start(), Some(Rc::clone(&lesson))).save();
        let mut untyped = (*lesson).clone();
        untyped
            .changes
            .retain(|change| !matches!(change.action, dojo_lesson::WorldChange::RunLines(_)));
        let without_prelude = Lab::new(start(), Some(Rc::new(untyped))).save();
        assert_eq!(
            with_prelude != without_prelude,
            lesson.has_typed_lines(),
            "{}",
            lesson.id
        );

        if lesson.has_typed_lines() {
            with_typed_lines.push(lesson.id.clone());
        }
    }
    assert!(!with_typed_lines.is_empty() || !lessons::are_all_selected());
    assert!(!with_typed_lines.iter().any(|id| is_activation(id)));
}

#[test]
fn changes_can_register_quorum_keys_and_add_key_files() {
    let terminal = Terminal::lesson("quorum-first-time");
    let world = terminal.lab.world();
    let key = String::from_utf8(read_instance_file(world, "/home/ec2-user/officer2.key").unwrap())
        .unwrap();
    assert!(
        key.starts_with("-----BEGIN RSA PRIVATE KEY-----\n"),
        "{key}"
    );

    for node in world.cluster.current().nodes() {
        let officer = |name: &str| node.hsm().user(UserType::Co, name).unwrap();
        assert!(officer("officer2").has_quorum_key());
        assert!(!officer("officer1").has_quorum_key());
    }
}

#[test]
fn change_can_expire_quorum_tokens() {
    let token_count = |world: &World| -> usize {
        let nodes = world.cluster.current().nodes();
        nodes.iter().map(|node| node.hsm().tokens().len()).sum()
    };

    let mut terminal = Terminal::cmu(Preset::Quorum);
    terminal.play(&[
        "loginHSM CO officer1 password1",
        "setMValue 3 2",
        "y",
        "getToken 3 officer1 t",
    ]);
    let mut world = terminal.lab.world().clone();
    assert_eq!(token_count(&world), 2);

    assert!(apply(None, WorldChange::ExpireTokens, &mut world));
    assert_eq!(token_count(&world), 0);
}
