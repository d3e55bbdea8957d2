//! Tests for evaluating facts and matching event patterns.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::{
    clock::LabTime,
    console::Console,
    event::{EventOrigin, HsmChange, Rejection, ToolEvent},
};
use dojo_cluster::{
    cloud::{Cluster, Fault, Node},
    hsm::{Client, Operation, Policy, PublicKey, UserType},
};
use dojo_lesson::{CmuMode, EventPattern, Goal, Place, PromptName, Stream, UserKind};
use dojo_machine::{Flavour, MachineId};
use dojo_world::Preset;
use strum::IntoEnumIterator;

use super::*;

fn pattern(name: &str, fields: &[(&str, &str)]) -> EventPattern {
    let fields = fields
        .iter()
        .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()))
        .collect();
    EventPattern {
        stream: Stream::Keyboard,
        name: name.to_owned(),
        after: None,
        fields,
    }
}

#[test]
fn facts_reflect_the_world_and_terminal() {
    let world = &Preset::Activation.world(Flavour::Linux, 1);
    let session = Session::shell(Client(1), MachineId::Laptop, world);
    let scene = Scene::new(world, Some(&session));
    let admin = || "admin".to_owned();
    let user = |user_type: &str, on| Fact::UserExists {
        name: admin(),
        user_type: user_type.parse().unwrap(),
        on,
    };
    let password = |name: &str, password: &str| Fact::PasswordIs {
        name: name.to_owned(),
        password: password.to_owned(),
        on: Quantifier::Everywhere,
    };

    for (fact, expected) in [
        (Fact::ClusterState("INITIALIZED".to_owned()), true),
        (Fact::ClusterState("ACTIVE".to_owned()), false),
        (user("PRECO", Quantifier::Everywhere), true),
        (user("CO", Quantifier::Somewhere), false),
        (
            Fact::LockedOut {
                name: admin(),
                on: Quantifier::Somewhere,
            },
            false,
        ),
        (Fact::TopProgram("shell".to_owned()), true),
        (Fact::OnMachine(Place::Laptop), true),
        (Fact::OnMachine(Place::Instance), false),
        (Fact::InDirectory("/home/learner".to_owned()), true),
        (Fact::AtPrompt(PromptName::Command), true),
        (Fact::AtPrompt(PromptName::Confirm), false),
        (Fact::LoggedIn, false),
        (password("admin", "password"), true),
        (password("ADMIN", "password"), true),
        (password("app_user", "password"), false),
        (
            Fact::Failures {
                name: admin(),
                min: 1,
                on: Quantifier::Somewhere,
            },
            false,
        ),
        (
            Fact::Officers {
                min: 1,
                on: Quantifier::Somewhere,
            },
            false,
        ),
        (Fact::Configured, true),
        (Fact::CertificateInstalled, true),
        (Fact::Mode(CmuMode::Global), false),
        (
            Fact::LoggedInAs {
                name: admin(),
                user_type: UserKind::Preco,
                on: Quantifier::Somewhere,
            },
            false,
        ),
        (Fact::PasswordIsPlaceholder { name: admin() }, false),
    ] {
        assert_eq!(
            Goal::Fact(fact.clone()).is_met(&scene, &|_| false),
            expected,
            "{fact:?}"
        );
    }

    let not_in_shell = Goal::NoneOf(vec![Goal::Fact(Fact::TopProgram("shell".to_owned()))]);
    assert!(!not_in_shell.is_met(&scene, &|_| false));
}

/// Builds a world whose cluster consists of `hsms`, at IP addresses starting from 10.0.0.0.
fn world_with(hsms: impl IntoIterator<Item = Hsm>) -> World {
    let nodes = hsms
        .into_iter()
        .enumerate()
        .map(|(index, hsm)| Node::new(format!("10.0.0.{index}"), "us-west-2a", hsm))
        .collect();
    let cluster = Cluster::new("cluster-1", nodes);
    World {
        cluster: cluster.into(),
        ..Preset::ThreeHsms.world(Flavour::Linux, 1)
    }
}

fn hsm_with(admin_password: &str, crypto_users: u32) -> Hsm {
    let officer = (UserType::Co, "admin", secret(admin_password));
    Hsm::initialized("hsm-1", Policy::default(), officer)
        .with_crypto_users(crypto_users, &secret("cu12345"))
}

fn secret(text: &str) -> Secret {
    Secret::new(&Preset::ThreeHsms.world(Flavour::Linux, 1).salt, text)
}

/// Performs `operations` in one session, ignoring any that fail, and returns the updated HSM.
fn after(mut hsm: Hsm, operations: &[Operation]) -> Hsm {
    let session = hsm.open_session(Client(1));
    let mut perform = |operation: &Operation| hsm.perform(LabTime::default(), session, operation);
    perform(&Operation::Encrypt).unwrap();
    for operation in operations {
        let _ = perform(operation);
    }
    hsm
}

fn login(password: &Secret) -> Operation<'_> {
    Operation::Login {
        user_type: UserType::Co,
        name: "admin",
        password,
        second_factor: None,
    }
}

fn is_true(fact: &Fact, world: &World) -> bool {
    fact.is_true(&Scene::new(world, None))
}

#[test]
fn quantifier_selects_all_any_or_one_hsm() {
    let world = world_with([hsm_with("co12345", 1), hsm_with("other12", 0)]);
    let user = |on| Fact::UserExists {
        name: "user_3".to_owned(),
        user_type: UserKind::Cu,
        on,
    };
    let password = |on| Fact::PasswordIs {
        name: "admin".to_owned(),
        password: "other12".to_owned(),
        on,
    };

    for (on, has_user, has_password) in [
        (Quantifier::Everywhere, false, false),
        (Quantifier::Somewhere, true, true),
        (Quantifier::At("10.0.0.0".to_owned()), true, false),
        (Quantifier::At("10.0.0.1".to_owned()), false, true),
        (Quantifier::At("10.0.0.9".to_owned()), false, false),
    ] {
        assert_eq!(is_true(&user(on.clone()), &world), has_user, "{on:?}");
        assert_eq!(
            is_true(&password(on.clone()), &world),
            has_password,
            "{on:?}"
        );
    }
    assert!(
        !is_true(&user(Quantifier::Everywhere), &world_with([])),
        "`Everywhere` should be false for a cluster with no HSMs"
    );
}

#[test]
fn counts_login_failures_and_excludes_locked_officers() {
    let wrong_password = &secret("wrong-one");
    let after_failures =
        |count: usize| after(hsm_with("co12345", 0), &vec![login(wrong_password); count]);
    let world = world_with([after_failures(5), after_failures(6)]);

    let failures = |least, on| {
        let name = "admin".to_owned();
        is_true(
            &Fact::Failures {
                name,
                min: least,
                on,
            },
            &world,
        )
    };
    assert!(failures(5, Quantifier::Everywhere));
    assert!(failures(6, Quantifier::Somewhere));
    assert!(!failures(6, Quantifier::Everywhere));

    let officers = |least, on| is_true(&Fact::Officers { min: least, on }, &world);
    assert!(officers(1, Quantifier::At("10.0.0.0".to_owned())));
    assert!(!officers(1, Quantifier::At("10.0.0.1".to_owned())));
    assert!(!officers(2, Quantifier::Somewhere));
}

#[test]
fn officer_logged_in_counts_any_session_but_not_crypto_users() {
    let officer_logged_in = |operations: &[Operation]| {
        let world = world_with([after(hsm_with("co12345", 1), operations)]);
        is_true(&Fact::OfficerLoggedIn(Quantifier::Somewhere), &world)
    };
    let password = &secret("co12345");
    let wrong_password = &secret("wrong-one");
    let crypto_user_login = Operation::Login {
        user_type: UserType::Cu,
        name: "user_3",
        password: &secret("cu12345"),
        second_factor: None,
    };

    assert!(officer_logged_in(&[login(password)]));
    assert!(
        officer_logged_in(&[vec![login(password)], vec![login(wrong_password); 6]].concat()),
        "an officer should stay logged in after being locked out"
    );
    assert!(!officer_logged_in(&[login(password), Operation::Logout]));
    assert!(!officer_logged_in(&[crypto_user_login]));
    assert!(!officer_logged_in(&[]));
}

#[test]
fn checks_files_registered_keys_and_quorum_minimums() {
    let mut world = Preset::Quorum.world(Flavour::Linux, 1);
    let mut put = |name: &str, text: &str| {
        world.clock = world.clock.plus_micros(1);
        world
            .put_file(MachineId::Instance, name, Some(text.to_owned()))
            .unwrap();
    };
    put("a.key", "secret\n");
    put("a.pub", "public\n");
    let register =
        |hsm: &mut Hsm| hsm.register_quorum_key(UserType::Co, "officer1", PublicKey::new("public"));
    assert_eq!(
        world.cluster.current_mut().update_hsm("10.0.1.4", register),
        Some(true)
    );

    let has_file = |name: Option<&str>, text: &str, newer: Option<&str>| {
        let fact = Fact::FileWith {
            name: name.map(str::to_owned),
            text: text.to_owned(),
            not_older_than: newer.map(str::to_owned),
        };
        is_true(&fact, &world)
    };
    assert!(has_file(Some("a.key"), "", None));
    assert!(has_file(Some("a.key"), "secret", None));
    assert!(has_file(None, "public", None));
    assert!(!has_file(Some("b.key"), "", None));
    assert!(!has_file(Some("a.key"), "public", None));
    assert!(!has_file(None, "nowhere", None));
    assert!(has_file(Some("a.pub"), "", Some("a.key")));
    assert!(!has_file(Some("a.key"), "", Some("a.pub")));

    let registered = |purpose: &str, file: Option<&str>, on| {
        let fact = Fact::KeyRegistered {
            name: "Officer1".to_owned(),
            purpose: purpose.parse().unwrap(),
            file: file.map(str::to_owned),
            on,
        };
        is_true(&fact, &world)
    };
    assert!(registered("quorum", None, Quantifier::Somewhere));
    assert!(!registered("quorum", None, Quantifier::Everywhere));
    assert!(registered("quorum", Some("a.pub"), Quantifier::Somewhere));
    assert!(!registered("quorum", Some("a.key"), Quantifier::Somewhere));
    assert!(!registered("login", None, Quantifier::Somewhere));

    let has_m_value = |service, value| {
        let on = Quantifier::Everywhere;
        is_true(&Fact::MValue { service, value, on }, &world)
    };
    assert!(has_m_value(3, 1));
    assert!(has_m_value(4, 1));
    assert!(!has_m_value(3, 2));
    assert!(!has_m_value(5, 1));
}

#[test]
fn a_cluster_with_one_fault_is_not_healthy() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    assert!(is_true(&Fact::AllHealthy, &world));
    assert!(
        world
            .cluster
            .current_mut()
            .set_fault("10.0.3.11", Fault::Slow)
    );
    assert!(!is_true(&Fact::AllHealthy, &world));
}

#[test]
fn compares_users_ids_and_passwords_across_hsms() {
    let agree = |left, right, what: &str| {
        let fact = Fact::HsmsInSync {
            comparison: what.parse().unwrap(),
            name: None,
        };
        is_true(&fact, &world_with([left, right]))
    };
    let base = || hsm_with("co12345", 2);
    for what in ["users", "ids", "passwords"] {
        assert!(agree(base(), base(), what), "{what}");
        assert!(!agree(base(), hsm_with("co12345", 1), what), "{what}");
        assert!(!agree(hsm_with("co12345", 1), base(), what), "{what}");
    }
    assert!(agree(base(), hsm_with("other12", 2), "ids"));
    assert!(!agree(base(), hsm_with("other12", 2), "passwords"));

    let password = &secret("co12345");
    let create = |name| Operation::CreateUser {
        user_type: UserType::Cu,
        name,
        password,
        second_factor: None,
    };
    let delete = |name| Operation::DeleteUser {
        user_type: UserType::Cu,
        name,
    };
    let direct = || after(base(), &[login(password), create("new")]);
    let with_id_gap = || {
        after(
            base(),
            &[login(password), create("old"), delete("old"), create("NEW")],
        )
    };
    assert!(agree(direct(), with_id_gap(), "users"));
    assert!(agree(direct(), with_id_gap(), "passwords"));
    assert!(agree(direct(), direct(), "ids"));
    assert!(!agree(direct(), with_id_gap(), "ids"));
}

#[test]
fn comparison_can_be_limited_to_one_username() {
    let agree = |what: &str, name: &str| {
        let fact = Fact::HsmsInSync {
            comparison: what.parse().unwrap(),
            name: Some(name.to_owned()),
        };
        is_true(
            &fact,
            &world_with([hsm_with("co12345", 1), hsm_with("other12", 2)]),
        )
    };
    for (what, admins_agree) in [("users", true), ("ids", true), ("passwords", false)] {
        assert_eq!(agree(what, "ADMIN"), admins_agree, "{what}");
        assert!(agree(what, "nobody"), "{what}");
        assert!(agree(what, "user_3"), "{what}");
        assert!(!agree(what, "user_4"), "{what}");
    }
}

#[test]
fn planned_fault_matches_regardless_of_its_count() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    let faults = "slow; fails createUser payments 1 invalid-input; \
                  fails deleteUser payments 1 invalid-input";
    for fault in Fault::parse_list(faults).unwrap() {
        assert!(world.cluster.current_mut().set_fault("10.0.3.11", fault));
    }

    let planned = |world: &World, fault: &str, at: &str| {
        let fact = Fact::FaultPlanned {
            fault: fault.to_owned(),
            address: at.to_owned(),
        };
        is_true(&fact, world)
    };
    let create_fault = "fails createUser payments 2 invalid-input";
    let delete_fault = "fails deleteUser payments 1 invalid-input";
    assert!(planned(&world, create_fault, "10.0.3.11"));
    assert!(planned(&world, delete_fault, "10.0.3.11"));
    assert!(!planned(&world, create_fault, "10.0.2.9"));
    assert!(!planned(&world, "drops", "10.0.3.11"));

    world
        .cluster
        .current_mut()
        .clear_fault("10.0.3.11", create_fault);
    assert!(!planned(&world, create_fault, "10.0.3.11"));
    assert!(planned(&world, delete_fault, "10.0.3.11"));

    world
        .cluster
        .current_mut()
        .clear_fault("10.0.3.11", "unreachable");
    assert!(
        planned(&world, "slow", "10.0.3.11"),
        "clearing one fault shouldn't clear a different one"
    );

    world.cluster.current_mut().clear_fault(
        "10.0.3.11",
        "slow; fails deleteUser payments 1 invalid-input",
    );
    assert!(is_true(&Fact::AllHealthy, &world));
}

fn configuration(world: &World) -> String {
    let machine = &world.instance;
    let path = machine.files.style().path(machine.cmu_config());
    String::from_utf8(machine.files.read(&path, "root").unwrap().to_vec()).unwrap()
}

#[test]
fn configuration_must_list_exactly_the_cluster_hsms() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    let path = world.instance.cmu_config();
    let text = configuration(&world);
    assert!(world.is_cmu_configured(world.cluster.current()));

    for (from, to) in [
        ("10.0.1.12", "10.0.1.13"),
        (
            "\"enable\": \"yes\",\n            \"hostname\"",
            "\"enable\": \"no\",\n            \"hostname\"",
        ),
    ] {
        world
            .put_file(MachineId::Instance, path, Some(text.replacen(from, to, 2)))
            .unwrap();
        assert_ne!(configuration(&world), text, "{from}");
        assert!(!world.is_cmu_configured(world.cluster.current()), "{from}");
    }
    world.put_file(MachineId::Instance, path, None).unwrap();
    assert!(!world.is_cmu_configured(world.cluster.current()));

    assert!(world.has_correct_certificate(world.cluster.current()));
    world
        .put_file(
            MachineId::Instance,
            "/opt/cloudhsm/etc/customerCA.crt",
            Some("other".into()),
        )
        .unwrap();
    assert!(!world.has_correct_certificate(world.cluster.current()));
}

#[test]
fn terminal_facts_track_mode_and_logins_per_server() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    let mut console = Console::default();
    let mut session = Session::shell(Client(1), MachineId::Instance, &world);
    let start = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
    session.line(start, &mut world, &mut console);
    while let Some(due) = session.wake_time(&world) {
        world.clock = due;
        session.tick(&mut world, &mut console);
    }

    let user = |name: &str, on| Fact::LoggedInAs {
        name: name.to_owned(),
        user_type: UserKind::Co,
        on,
    };
    let quantifiers = || {
        [
            Quantifier::Everywhere,
            Quantifier::Somewhere,
            Quantifier::At("10.0.3.11".to_owned()),
            Quantifier::At("10.0.2.9".to_owned()),
        ]
    };
    let connected = |world: &World, session: &Session| {
        let scene = Scene::new(world, Some(session));
        quantifiers().map(|on| Fact::Connected(on).is_true(&scene))
    };
    assert_eq!(connected(&world, &session), [true; 4]);

    let number = |number: &str| Fact::ServerNumber {
        address: "10.0.3.11".to_owned(),
        number: number.to_owned(),
    };
    let scene = Scene::new(&world, Some(&session));
    assert!(number("1").is_true(&scene));
    assert!(!number("0").is_true(&scene));

    let laptop_shell = Session::shell(Client(1), MachineId::Laptop, &world);
    assert_eq!(connected(&world, &laptop_shell), [false; 4]);

    for (line, mode, everywhere, logged_in) in [
        ("listUsers", "global", false, [false; 4]),
        ("server 1", "server", false, [false; 4]),
        (
            "loginHSM CO admin co12345",
            "server",
            false,
            [false, true, true, false],
        ),
        ("exit", "global", false, [false, true, true, false]),
        ("loginHSM CO admin co12345", "global", true, [true; 4]),
    ] {
        session.line(line, &mut world, &mut console);
        let scene = Scene::new(&world, Some(&session));
        assert!(Fact::Mode(mode.parse().unwrap()).is_true(&scene), "{line}");
        assert_eq!(Fact::LoggedIn.is_true(&scene), everywhere, "{line}");
        assert_eq!(
            quantifiers().map(|on| user("Admin", on).is_true(&scene)),
            logged_in,
            "{line}"
        );
        assert_eq!(
            quantifiers().map(|on| user("alice", on).is_true(&scene)),
            [false; 4],
            "{line}"
        );
        assert_eq!(
            quantifiers().map(|on| Fact::LoggedInAsOfficer(on).is_true(&scene)),
            logged_in,
            "{line}"
        );
    }

    let elsewhere = Fact::LoggedInElsewhere {
        name: "Admin".to_owned(),
        user_type: UserKind::Co,
        on: Quantifier::Everywhere,
    };
    let second_terminal = Session::shell(Client(2), MachineId::Instance, &world);
    for (session, expected) in [(&session, false), (&second_terminal, true)] {
        let scene = Scene::new(&world, Some(session));
        assert_eq!(elsewhere.is_true(&scene), expected);
    }
}

#[test]
fn nested_goals_ask_about_each_event_pattern() {
    let event = |name| Goal::Event(pattern(name, &[]));
    let either = Goal::AnyOf(vec![Goal::AllOf(vec![event("a"), event("b")]), event("c")]);
    let world = &Preset::Activation.world(Flavour::Linux, 1);
    let scene = Scene::new(world, None);
    assert!(either.is_met(&scene, &|pattern| pattern.name == "c"));
    assert!(!either.is_met(&scene, &|pattern| pattern.name == "b"));
}

#[test]
fn event_matches_only_if_every_specified_field_does() {
    let world = Preset::Single.world(Flavour::Linux, 1);
    let scene = &Scene::new(&world, None);
    let rejection = ToolEvent::CommandRejected(Rejection {
        user: None,
        program: "cloudhsm_mgmt_util",
        command: "loginHSM".to_owned(),
        reason: dojo_base::reason::Reason::UserMissing,
        clues: Vec::new(),
        user_type: Some("CO".into()),
        placeholder: false,
        right_password: false,
    });
    let event = MatchableEvent::from(&rejection);
    let name = "command-refused";
    let matches = |fields: &[(&str, &str)]| event.matches(&pattern(name, fields), scene);

    assert!(matches(&[("reason", "user-missing"), ("user-type", "CO")]));
    assert!(!matches(&[("reason", "user-missing"), ("user-type", "CU")]));
    assert!(!matches(&[("right-password", "true")]));
    assert!(!matches(&[("no-such-field", "x")]));

    let wrong_stream = EventPattern {
        stream: Stream::AuditLog,
        ..pattern(name, &[])
    };
    assert!(!event.matches(&wrong_stream, scene));
}

#[test]
fn lesson_event_table_matches_the_events_that_programs_report() {
    let changes =
        HsmChange::iter().map(|change| ToolEvent::Changed(change, EventOrigin::default()));
    let others = ToolEvent::iter().filter(|event| {
        !matches!(
            event,
            ToolEvent::Changed(..) | ToolEvent::FailedResource { .. }
        )
    });
    let field_names = |event: &ToolEvent| {
        event
            .fields()
            .into_iter()
            .map(|(name, _)| name)
            .collect::<BTreeSet<_>>()
    };
    let reported: BTreeMap<_, _> = changes
        .chain(others)
        .map(|event| (event.name(), field_names(&event)))
        .collect();
    let listed = dojo_lesson::EVENTS
        .iter()
        .map(|kind| (kind.name, kind.all_fields().map(str::to_owned).collect()));
    assert_eq!(reported, listed.collect());
}

#[test]
fn printed_lines_match_by_whole_words() {
    let world = Preset::Single.world(Flavour::Linux, 1);
    let scene = &Scene::new(&world, None);
    let matches = |key: &str, value: &str, printed: &str| {
        MatchableEvent::from(&ToolEvent::Printed {
            text: printed.to_owned(),
        })
        .matches(&pattern("printed", &[(key, value)]), scene)
    };
    let list = "-rw-r--r-- 1 root root 696 a.cfg\n-rw-r--r-- 1 root root 12 /etc/b.cfg\n";

    assert!(matches("line", "root b.cfg", list));
    assert!(matches("lines", "root", list));
    assert!(!matches("line", "a.cfg b.cfg", list));
    assert!(!matches("lines", "a.cfg", list));
    assert!(!matches("line", "roo", list));
    assert!(!matches("line", "96", list));
    assert!(matches("line", "696", list));
    assert!(
        matches("line", "root", "roots of root"),
        "a partial match shouldn't hide a later whole-word match"
    );
}
