//! Tests of goals: facts against worlds, events against records.

use dojo_base::{
    clock::LabTime,
    console::Console,
    event::{EventOrigin, HsmChange, Rejection},
};
use dojo_cluster::{
    cloud::{Cluster, Fault, Node},
    hsm::{Client, Operation, Policy, PublicKey, UserType},
};
use dojo_lesson::{CmuMode, Goal, Place, PromptName, UserKind};
use std::collections::{BTreeMap, BTreeSet};
use strum::IntoEnumIterator;

use super::*;
use crate::host::{Flavour, MachineId, Preset};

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
fn facts_are_read_from_the_world() {
    let world = &Preset::Activation.world(Flavour::Linux, 1);
    let session = Session::shell(Client(1), MachineId::Laptop, world);
    let scene = Scene {
        world,
        session: Some(&session),
    };
    let admin = || "admin".to_owned();
    let user = |user_type: &str, on| Fact::UserIs {
        name: admin(),
        user_type: user_type.parse().unwrap(),
        on,
    };
    let password = |name: &str, password: &str| Fact::PasswordIs {
        name: name.to_owned(),
        password: password.to_owned(),
        on: Quantifier::Everywhere,
    };
    for (fact, holds) in [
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
        (Fact::InFolder("/home/learner".to_owned()), true),
        (Fact::AtPrompt(PromptName::Command), true),
        (Fact::AtPrompt(PromptName::Confirm), false),
        (Fact::LoggedIn, false),
        (password("admin", "password"), true),
        (password("ADMIN", "password"), true),
        (password("app_user", "password"), false),
        (
            Fact::Failures {
                name: admin(),
                least: 1,
                on: Quantifier::Somewhere,
            },
            false,
        ),
        (
            Fact::Officers {
                least: 1,
                on: Quantifier::Somewhere,
            },
            false,
        ),
        (Fact::Configured, true),
        (Fact::CertificateRight, true),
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
            Goal::Holds(fact.clone()).is_reached(&scene, &|_| false),
            holds,
            "{fact:?}"
        );
    }
    let not = Goal::NoneOf(vec![Goal::Holds(Fact::TopProgram("shell".to_owned()))]);
    assert!(!not.is_reached(&scene, &|_| false));
}

/// A cluster of these devices. `admin` is the first officer of each.
fn cluster(devices: impl IntoIterator<Item = Hsm>) -> World {
    let node = |(index, hsm)| Node::new(format!("10.0.0.{index}"), "us-west-2a", hsm);
    let cluster = Cluster::new(
        "cluster-1",
        devices.into_iter().enumerate().map(node).collect(),
    );
    World {
        cluster: cluster.into(),
        ..Preset::ThreeHsms.world(Flavour::Linux, 1)
    }
}

fn device(password: &str, crypto_users: u32) -> Hsm {
    let officer = (UserType::Co, "admin", secret(password));
    Hsm::initialized("hsm-1", Policy::default(), officer)
        .with_crypto_users(crypto_users, &secret("cu12345"))
}

fn secret(text: &str) -> Secret {
    Secret::new(&Preset::ThreeHsms.world(Flavour::Linux, 1).salt, text)
}

/// The device after operations on one session.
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

fn holds(fact: &Fact, world: &World) -> bool {
    fact.holds(&Scene {
        world,
        session: None,
    })
}

#[test]
fn a_quantifier_is_everywhere_somewhere_or_at_one_address() {
    let world = cluster([device("co12345", 1), device("other12", 0)]);
    let user = |on| Fact::UserIs {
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
        assert_eq!(
            (
                holds(&user(on.clone()), &world),
                holds(&password(on.clone()), &world)
            ),
            (has_user, has_password),
            "{on:?}"
        );
    }
    assert!(
        !holds(&user(Quantifier::Everywhere), &cluster([])),
        "no server is not every server"
    );
}

#[test]
fn failures_are_counted_and_a_locked_officer_does_not_count() {
    let wrong = &secret("wrong-one");
    let tried = |times: usize| after(device("co12345", 0), &vec![login(wrong); times]);
    let world = cluster([tried(5), tried(6)]);
    let failures = |least, on| {
        holds(
            &Fact::Failures {
                name: "admin".to_owned(),
                least,
                on,
            },
            &world,
        )
    };
    let officers = |least, on| holds(&Fact::Officers { least, on }, &world);
    assert!(
        failures(5, Quantifier::Everywhere)
            && failures(6, Quantifier::Somewhere)
            && !failures(6, Quantifier::Everywhere)
    );
    assert!(
        officers(1, Quantifier::At("10.0.0.0".to_owned()))
            && !officers(1, Quantifier::At("10.0.0.1".to_owned()))
    );
    assert!(!officers(2, Quantifier::Somewhere));
}

#[test]
fn an_officer_is_logged_in_from_anywhere_and_a_crypto_user_does_not_count() {
    let officer = |operations: &[Operation]| {
        holds(
            &Fact::OfficerLoggedIn(Quantifier::Somewhere),
            &cluster([after(device("co12345", 1), operations)]),
        )
    };
    let (password, wrong, crypto_user) =
        (&secret("co12345"), &secret("wrong-one"), &secret("cu12345"));
    let as_user = Operation::Login {
        user_type: UserType::Cu,
        name: "user_3",
        password: crypto_user,
        second_factor: None,
    };
    assert!(officer(&[login(password)]));
    assert!(
        officer(&[vec![login(password)], vec![login(wrong); 6]].concat()),
        "a locked officer stays logged in"
    );
    assert!(
        !officer(&[login(password), Operation::Logout]) && !officer(&[as_user]) && !officer(&[])
    );
}

#[test]
fn files_registered_keys_and_m_values_are_facts() {
    let mut world = Preset::Quorum.world(Flavour::Linux, 1);
    let mut put = |name: &str, text: &str| {
        world.clock = world.clock.plus_micros(1);
        world
            .put_file(MachineId::Instance, name, Some(text.to_owned()))
            .unwrap();
    };
    put("a.key", "secret\n");
    put("a.pub", "public\n");
    let key =
        |hsm: &mut Hsm| hsm.register_quorum_key(UserType::Co, "officer1", PublicKey::new("public"));
    assert_eq!(world.cluster.change_device("10.0.1.4", key), Some(true));
    let file = |name: Option<&str>, text: &str, newer: Option<&str>| {
        let (name, newer) = (name.map(str::to_owned), newer.map(str::to_owned));
        holds(
            &Fact::FileWith {
                name,
                text: text.to_owned(),
                newer,
            },
            &world,
        )
    };
    assert!(
        file(Some("a.key"), "", None)
            && file(Some("a.key"), "secret", None)
            && file(None, "public", None)
    );
    assert!(
        !file(Some("b.key"), "", None)
            && !file(Some("a.key"), "public", None)
            && !file(None, "nowhere", None)
    );
    assert!(file(Some("a.pub"), "", Some("a.key")) && !file(Some("a.key"), "", Some("a.pub")));
    let registered = |purpose: &str, file: Option<&str>, on| {
        let (name, purpose) = ("Officer1".to_owned(), purpose.parse().unwrap());
        holds(
            &Fact::KeyRegistered {
                name,
                purpose,
                file: file.map(str::to_owned),
                on,
            },
            &world,
        )
    };
    assert!(
        registered("quorum", None, Quantifier::Somewhere)
            && !registered("quorum", None, Quantifier::Everywhere)
    );
    assert!(registered("quorum", Some("a.pub"), Quantifier::Somewhere));
    assert!(!registered("quorum", Some("a.key"), Quantifier::Somewhere));
    assert!(!registered("login", None, Quantifier::Somewhere));
    let m = |service, value| {
        holds(
            &Fact::MValue {
                service,
                value,
                on: Quantifier::Everywhere,
            },
            &world,
        )
    };
    assert!(m(3, 1) && m(4, 1) && !m(3, 2) && !m(5, 1));
}

#[test]
fn a_cluster_with_one_fault_is_not_healthy() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    assert!(holds(&Fact::EachHealthy, &world));
    assert!(world.cluster.set_fault("10.0.3.11", Fault::Slow));
    assert!(!holds(&Fact::EachHealthy, &world));
}

#[test]
fn servers_agree_in_users_in_ids_and_in_passwords() {
    let agree = |one, other, what: &str| {
        holds(
            &Fact::ServersAgree {
                what: what.parse().unwrap(),
                name: None,
            },
            &cluster([one, other]),
        )
    };
    let same = || device("co12345", 2);
    for what in ["users", "ids", "passwords"] {
        assert!(agree(same(), same(), what), "{what}");
        assert!(
            !agree(same(), device("co12345", 1), what)
                && !agree(device("co12345", 1), same(), what),
            "{what}"
        );
    }
    assert!(
        agree(same(), device("other12", 2), "ids")
            && !agree(same(), device("other12", 2), "passwords")
    );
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
    let straight = || after(same(), &[login(password), create("new")]);
    let roundabout = || {
        after(
            same(),
            &[login(password), create("old"), delete("old"), create("NEW")],
        )
    };
    assert!(
        agree(straight(), roundabout(), "users") && agree(straight(), roundabout(), "passwords")
    );
    assert!(agree(straight(), straight(), "ids") && !agree(straight(), roundabout(), "ids"));
}

#[test]
fn servers_agree_in_the_users_of_one_name() {
    let agree = |what: &str, name: &str| {
        let fact = Fact::ServersAgree {
            what: what.parse().unwrap(),
            name: Some(name.to_owned()),
        };
        holds(
            &fact,
            &cluster([device("co12345", 1), device("other12", 2)]),
        )
    };
    for (what, admins) in [("users", true), ("ids", true), ("passwords", false)] {
        assert_eq!(
            (agree(what, "ADMIN"), agree(what, "nobody")),
            (admins, true),
            "{what}"
        );
        assert!(agree(what, "user_3") && !agree(what, "user_4"), "{what}");
    }
}

#[test]
fn a_planned_fault_is_still_to_come_whatever_its_count() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    let set = |world: &mut World, words: &str| {
        let faults = Fault::find_all(words).unwrap();
        faults
            .into_iter()
            .for_each(|fault| assert!(world.cluster.set_fault("10.0.3.11", fault)));
    };
    let planned = |world: &World, fault: &str, at: &str| {
        holds(
            &Fact::Planned {
                fault: fault.to_owned(),
                at: at.to_owned(),
            },
            world,
        )
    };
    let (meant, other) = (
        "fails createUser payments 2 invalid-input",
        "fails deleteUser payments 1 invalid-input",
    );
    set(
        &mut world,
        "slow; fails createUser payments 1 invalid-input; fails deleteUser payments 1 invalid-input",
    );
    assert!(planned(&world, meant, "10.0.3.11") && planned(&world, other, "10.0.3.11"));
    assert!(!planned(&world, meant, "10.0.2.9") && !planned(&world, "drops", "10.0.3.11"));
    world.cluster.end_fault("10.0.3.11", meant);
    assert!(!planned(&world, meant, "10.0.3.11") && planned(&world, other, "10.0.3.11"));
    world.cluster.end_fault("10.0.3.11", "unreachable");
    assert!(
        planned(&world, "slow", "10.0.3.11"),
        "another condition stays"
    );
    world.cluster.end_fault(
        "10.0.3.11",
        "slow; fails deleteUser payments 1 invalid-input",
    );
    assert!(holds(&Fact::EachHealthy, &world));
}

fn configuration(world: &World) -> String {
    let machine = &world.instance;
    let path = machine.files.style().path(machine.cmu_config());
    String::from_utf8(machine.files.read(&path, "root").unwrap().to_vec()).unwrap()
}

#[test]
fn a_configuration_is_right_if_it_lists_exactly_the_hsms() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    let path = world.instance.cmu_config();
    let text = configuration(&world);
    assert!(world.is_configured());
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
        assert!(!world.is_configured(), "{from}");
    }
    world.put_file(MachineId::Instance, path, None).unwrap();
    assert!(!world.is_configured());
    assert!(world.has_right_certificate());
    world
        .put_file(
            MachineId::Instance,
            "/opt/cloudhsm/etc/customerCA.crt",
            Some("other".into()),
        )
        .unwrap();
    assert!(!world.has_right_certificate());
}

#[test]
fn the_terminal_knows_its_mode_and_who_is_logged_in_on_which_server() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    let mut console = Console::default();
    let mut session = Session::shell(Client(1), MachineId::Instance, &world);
    let start = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
    session.line(start, &mut world, &mut console);
    while let Some(due) = session.due(&world) {
        world.clock = due;
        session.tick(&mut world, &mut console);
    }
    let user = |name: &str, on| Fact::LoggedInAs {
        name: name.to_owned(),
        user_type: UserKind::Co,
        on,
    };
    let reaches = || {
        [
            Quantifier::Everywhere,
            Quantifier::Somewhere,
            Quantifier::At("10.0.3.11".to_owned()),
            Quantifier::At("10.0.2.9".to_owned()),
        ]
    };
    let connected = |world: &World, session: &Session| {
        let scene = Scene {
            world,
            session: Some(session),
        };
        reaches().map(|on| Fact::Connected(on).holds(&scene))
    };
    assert_eq!(connected(&world, &session), [true; 4]);
    let number = |number: &str| Fact::ServerNumber {
        at: "10.0.3.11".to_owned(),
        number: number.to_owned(),
    };
    let scene = Scene {
        world: &world,
        session: Some(&session),
    };
    assert!(number("1").holds(&scene) && !number("0").holds(&scene));
    assert_eq!(
        connected(
            &world,
            &Session::shell(Client(1), MachineId::Laptop, &world)
        ),
        [false; 4]
    );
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
        let scene = Scene {
            world: &world,
            session: Some(&session),
        };
        assert!(Fact::Mode(mode.parse().unwrap()).holds(&scene), "{line}");
        assert_eq!(Fact::LoggedIn.holds(&scene), everywhere, "{line}");
        assert_eq!(
            reaches().map(|on| user("Admin", on).holds(&scene)),
            logged_in,
            "{line}"
        );
        assert_eq!(
            reaches().map(|on| user("alice", on).holds(&scene)),
            [false; 4],
            "{line}"
        );
        assert_eq!(
            reaches().map(|on| Fact::OfficerHere(on).holds(&scene)),
            logged_in,
            "{line}"
        );
    }
    let elsewhere = |session: &Session| {
        let (name, user_type) = ("Admin".to_owned(), UserKind::Co);
        Fact::LoggedInElsewhere {
            name,
            user_type,
            on: Quantifier::Everywhere,
        }
        .holds(&Scene {
            world: &world,
            session: Some(session),
        })
    };
    assert!(!elsewhere(&session), "this terminal is here");
    assert!(elsewhere(&Session::shell(
        Client(2),
        MachineId::Instance,
        &world
    )));
}

#[test]
fn events_keep_their_index_after_any_other_goals() {
    let a = || Goal::Happened(pattern("a", &[]));
    let either = Goal::AnyOf(vec![Goal::AllOf(vec![a(), a()]), a()]);
    let world = &Preset::Activation.world(Flavour::Linux, 1);
    let scene = Scene {
        world,
        session: None,
    };
    assert!(either.is_reached(&scene, &|index| index == 2));
    assert!(!either.is_reached(&scene, &|index| index == 1));
}

#[test]
fn an_event_matches_when_all_named_fields_agree() {
    let scene = &Scene {
        world: &Preset::Single.world(Flavour::Linux, 1),
        session: None,
    };
    let refused = ToolEvent::CommandRefused(Rejection {
        user: None,
        program: "cloudhsm_mgmt_util",
        command: "loginHSM".to_owned(),
        reason: "user-missing",
        user_type: Some("CO".into()),
        placeholder: false,
        right_password: false,
    });
    let event = MatchableEvent::from(&refused);
    let name = "command-refused";
    assert!(event.matches(
        &pattern(name, &[("reason", "user-missing"), ("user-type", "CO")]),
        scene
    ));
    assert!(!event.matches(
        &pattern(name, &[("reason", "user-missing"), ("user-type", "CU")]),
        scene
    ));
    assert!(!event.matches(&pattern(name, &[("right-password", "true")]), scene));
    assert!(!event.matches(&pattern(name, &[("no-such-field", "x")]), scene));
    assert!(!event.matches(
        &EventPattern {
            stream: Stream::AuditLog,
            ..pattern(name, &[])
        },
        scene
    ));
}

#[test]
fn lessons_know_exactly_the_events_and_fields_that_programs_report() {
    let changes =
        HsmChange::iter().map(|change| ToolEvent::Changed(change, EventOrigin::default()));
    let others = ToolEvent::iter().filter(|event| !matches!(event, ToolEvent::Changed(..)));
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
    let scene = &Scene {
        world: &Preset::Single.world(Flavour::Linux, 1),
        session: None,
    };
    let matches = |key: &str, value: &str, printed: &str| {
        MatchableEvent::from(&ToolEvent::Printed {
            text: printed.to_owned(),
        })
        .matches(&pattern("printed", &[(key, value)]), scene)
    };
    let list = "-rw-r--r-- 1 root root 696 a.cfg\n-rw-r--r-- 1 root root 12 /etc/b.cfg\n";
    assert!(matches("line", "root b.cfg", list) && matches("lines", "root", list));
    assert!(!matches("line", "a.cfg b.cfg", list) && !matches("lines", "a.cfg", list));
    assert!(
        !matches("line", "roo", list)
            && !matches("line", "96", list)
            && matches("line", "696", list)
    );
    assert!(
        matches("line", "root", "roots of root"),
        "a later place counts, too"
    );
}
