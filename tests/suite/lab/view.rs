//! What front ends show, compared with the state of the lab: the picture, the table of users, the audit records and the
//! files.

use std::collections::BTreeSet;

use hsm_dojo::{
    clock::LabTime,
    cloudhsm_cli::{self, role_word},
    cmu,
    host::{ClientFiles, Flavour, Preset, Software},
    hsm::{AuditLog, Hsm, UserType},
    hsm_text::user_type_word,
    lab::{FIRST_TERMINAL, Fault, Input, Lab, NodeChange, Start},
    view::{self, Area, AuditFilter, Picture, Pulses},
};
use proptest::prelude::*;

use crate::{
    support::{
        Terminal, effort,
        world_builder::{Account, WorldBuilder},
    },
    tools::quorum::{with_keys_on_one_hsm, with_token},
};

const CMU: &str = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli interactive";
const PRESETS: [Preset; 3] = [Preset::Activation, Preset::Single, Preset::ThreeHsms];
const LINES: [&str; 20] = [
    CMU,
    CLI,
    "loginHSM PRECO admin password",
    "loginHSM CO admin co12345",
    "cluster activate --password co123456",
    "login --username admin --role admin --password co123456",
    "login --username admin --role admin --password wrong",
    "loginHSM CO admin wrong",
    "loginHSM PRECO admin wrong",
    "loginHSM CU nobody co12345",
    "changePswd PRECO admin co12345",
    "changePswd CO admin co12345",
    "y",
    "n",
    "logoutHSM",
    "quit",
    "^C",
    "^undo",
    "^lock PRECO",
    "^lock CO",
];

fn play(terminal: &mut Terminal, line: &str) {
    match line {
        "^undo" => terminal.apply(Input::Undo),
        lock if lock.starts_with("^lock") => {
            let wrong = lock.replace("^lock", "loginHSM") + " admin wrong";
            (0..6).for_each(|_| terminal.play(&[&wrong]));
        }
        line => terminal.play(&[line]),
    }
}

/// A lab with this many HSMs, with more users than a card can show.
fn lab_of(count: usize) -> Lab {
    let mut lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    let addresses: Vec<_> = (0..count)
        .map(|index| format!("10.0.{}.{}", index / 9, index + 100))
        .collect();
    lab.set_world(Preset::OutOfSync.world_at(Flavour::Linux, 1, &addresses));
    lab
}

fn inside(inner: Area, outer: Area) -> bool {
    let right = |area: Area| area.x + area.width;
    let below = |area: Area| area.y + area.height;
    inner.x >= outer.x
        && inner.y >= outer.y
        && right(inner) <= right(outer)
        && below(inner) <= below(outer)
}

fn apart(one: Area, other: Area) -> bool {
    one.x + one.width <= other.x
        || other.x + other.width <= one.x
        || one.y + one.height <= other.y
        || other.y + other.height <= one.y
}

fn is_in(hsm: &Hsm, id: u32) -> bool {
    hsm.logged_in_users().any(|user| user.id() == id)
}

/// Checks that every HSM has its card, in order, with the right gate.
fn the_picture_is_true(lab: &Lab, picture: &Picture) {
    let nodes = lab.world().cluster.nodes();
    assert_eq!(
        picture.cards.len(),
        nodes.len() + 2,
        "two machines, and a card for each HSM"
    );
    for (node, card) in nodes.iter().zip(&picture.cards[2..]) {
        let (hsm, gate) = (node.hsm(), card.gate.unwrap());
        let text: Vec<_> = card
            .labels
            .iter()
            .map(|label| label.text.as_str())
            .collect();
        assert!(text.contains(&node.eni_ip.as_str()), "{text:?}");
        assert!(
            text.contains(&format!("{} users", hsm.users().len()).as_str()),
            "{text:?}"
        );
        assert_eq!(card.linked, hsm.clients().next().is_some());
        assert_eq!(gate.open, hsm.logged_in_users().next().is_some());
        assert_eq!(
            gate.locked,
            hsm.users().iter().any(|user| hsm.is_locked(user))
        );
        assert_eq!(
            gate.built,
            hsm.users()
                .iter()
                .all(|user| user.user_type() != UserType::Preco)
        );
        // Logins and locked users are named as often as they occur.
        let shown = |class: &str| {
            card.labels
                .iter()
                .filter(|label| label.class == class)
                .count()
        };
        let locked = hsm
            .users()
            .iter()
            .filter(|user| hsm.is_locked(user))
            .count();
        assert_eq!(shown("locked"), locked);
        assert_eq!(
            shown("inside"),
            hsm.users()
                .iter()
                .filter(|user| is_in(hsm, user.id()) && !hsm.is_locked(user))
                .count()
        );
    }
}

/// Checks that every user of every HSM has one cell, and that every cell is a user.
fn the_table_is_true(lab: &Lab) {
    let nodes = lab.world().cluster.nodes();
    let rows = view::users(lab.world(), "");
    for (index, node) in nodes.iter().enumerate() {
        let hsm = node.hsm();
        let mut drawn: Vec<_> = rows
            .iter()
            .filter_map(|row| {
                row.cells[index]
                    .as_ref()
                    .map(|cell| (cell.id, row.name, cell))
            })
            .map(|(id, name, cell)| {
                (
                    id,
                    name.to_owned(),
                    cell.user_type,
                    cell.failures,
                    cell.locked,
                    cell.logged_in,
                )
            })
            .collect();
        drawn.sort();
        let so = hsm.users().iter().map(|user| {
            let id = user.id();
            (
                id,
                user.name().to_owned(),
                user.user_type(),
                user.login_failures(),
                hsm.is_locked(user),
                is_in(hsm, id),
            )
        });
        assert_eq!(drawn, so.collect::<Vec<_>>());
    }
    assert!(
        rows.iter()
            .all(|row| row.cells.len() == nodes.len() && row.cells.iter().any(Option::is_some))
    );
}

/// Checks that every record of every log is listed once, in the order of time.
fn the_log_is_true(lab: &Lab) {
    let nodes = lab.world().cluster.nodes();
    let (rows, total) = view::audit(lab.world(), &AuditFilter::default(), usize::MAX);
    assert_eq!(
        (rows.len(), total),
        (
            nodes.iter().map(|node| node.hsm().audit_log().len()).sum(),
            rows.len()
        )
    );
    assert!(rows.is_sorted_by_key(|row| row.event.at));
    for (index, node) in nodes.iter().enumerate() {
        let drawn: Vec<_> = rows
            .iter()
            .filter(|row| row.hsm == index)
            .map(|row| row.event.clone())
            .collect();
        assert_eq!(AuditLog::from(drawn), *node.hsm().audit_log());
    }
}

proptest! {
    #![proptest_config(effort::property(60))]

    #[test]
    fn the_drawing_agrees_with_the_cluster(preset in 0..PRESETS.len(), lines in prop::collection::vec(0..LINES.len(), 0..40)) {
        let mut terminal = Terminal::sandbox(PRESETS[preset]);
        let mut pulses = Pulses::default();
        terminal.play(&[CMU]);
        for line in lines {
            let before = terminal.lab.world().cluster.clone();
            play(&mut terminal, LINES[line]);
            let (lab, after) = (&terminal.lab, &terminal.lab.world().cluster);
            let number = pulses.number;
            pulses.update(&before, after);
            let grown = before.nodes().iter().zip(after.nodes()).any(|(old, new)| {
                new.hsm().audit_log().len() > old.hsm().audit_log().len()
            });
            prop_assert!(!grown || pulses.number == number + 1, "a new record moves something");
            for wide in [false, true] {
                the_picture_is_true(lab, &view::picture(lab, wide));
            }
            the_table_is_true(lab);
            the_log_is_true(lab);
        }
    }
}

/// Checks that nothing in a drawing lies over something else, and that every HSM can be told from every other.
fn everything_has_its_place(lab: &Lab, wide: bool) {
    let count = lab.world().cluster.nodes().len();
    let picture = view::picture(lab, wide);
    let sheet = Area {
        x: 0,
        y: 0,
        width: picture.width,
        height: picture.height,
    };
    assert_eq!(picture.cards.len(), count + 2);
    for (index, card) in picture.cards.iter().enumerate() {
        assert!(
            inside(card.area, sheet),
            "{index} of {count}: {:?} in {sheet:?}",
            card.area
        );
        let others = picture.cards[..index].iter();
        assert!(
            others
                .map(|other| other.area)
                .all(|other| apart(card.area, other)),
            "{index} of {count}"
        );
        let mut lines: Vec<_> = card
            .labels
            .iter()
            .map(|label| (label.y, label.class == "count"))
            .collect();
        lines.sort_unstable();
        assert!(
            lines
                .windows(2)
                .all(|two| two[0].1 != two[1].1 || two[1].0 - two[0].0 >= 9),
            "{index} of {count}"
        );
        for label in &card.labels {
            let spot = Area {
                x: label.x,
                y: label.y,
                width: 0,
                height: 0,
            };
            assert!(inside(spot, card.area), "{index} of {count}: {label:?}");
        }
        if let Some(gate) = card.gate {
            let size = 32 * gate.percent / 100;
            let gate = Area {
                x: gate.x,
                y: gate.y,
                width: size,
                height: size,
            };
            assert!(
                inside(gate, card.area),
                "{index} of {count}: {gate:?} in {:?}",
                card.area
            );
        }
    }
    let addresses = picture.cards[2..]
        .iter()
        .filter_map(|card| card.labels.first());
    let mut addresses: Vec<_> = addresses.map(|label| &label.text).collect();
    addresses.sort();
    addresses.dedup();
    assert_eq!(addresses.len(), count, "{addresses:?}");
}

#[test]
fn cards_do_not_overlap_for_any_number_of_hsms() {
    for wide in [false, true] {
        (0..=28).for_each(|count| everything_has_its_place(&lab_of(count), wide));
    }
}

/// Returns what the cards say of a quorum.
fn quorum_labels(lab: &Lab, wide: bool) -> Vec<String> {
    let cards = view::picture(lab, wide).cards;
    let labels = cards
        .iter()
        .flat_map(|card| &card.labels)
        .filter(|label| label.class == "quorum");
    labels.map(|label| label.text.clone()).collect()
}

#[test]
fn each_hsm_shows_what_it_has_of_a_quorum() {
    assert_eq!(quorum_labels(&lab_of(2), true), [""; 0]);
    assert_eq!(
        quorum_labels(&with_keys_on_one_hsm(false).lab, true),
        ["1 quorum key"]
    );
    let mut terminal = with_token();
    assert_eq!(
        quorum_labels(&terminal.lab, true),
        ["token 1: 0 of 2 approvals"; 2]
    );
    terminal.play(&["delToken 1"]);
    assert_eq!(quorum_labels(&terminal.lab, true), ["quorum: 2 of 2"; 2]);
}

#[test]
fn a_quorum_has_a_line_of_its_own_where_there_is_room() {
    let mut terminal = with_token();
    for count in 2..=28 {
        for wide in [false, true] {
            everything_has_its_place(&terminal.lab, wide);
            let height = |lab: &Lab| view::picture(lab, wide).cards[2].area.height;
            let line = height(&terminal.lab) - height(&lab_of(count));
            assert_eq!(
                line,
                if quorum_labels(&terminal.lab, wide).is_empty() {
                    0
                } else {
                    14
                },
                "{count}, {wide}"
            );
        }
        terminal.apply(Input::AddHsm);
    }
}

#[test]
fn hsms_that_do_not_answer_are_marked_in_every_layout() {
    for (wide, count) in [false, true]
        .into_iter()
        .flat_map(|wide| (1..=28).map(move |count| (wide, count)))
    {
        let mut lab = lab_of(count);
        for (index, fault) in [(0, Fault::Unreachable), (count - 1, Fault::Slow)] {
            let address = lab.world().cluster.nodes()[index].eni_ip.clone();
            lab.apply(
                LabTime::default(),
                FIRST_TERMINAL,
                Input::Fault {
                    address,
                    change: NodeChange::Faults(vec![fault]),
                },
            );
        }
        let picture = view::picture(&lab, wide);
        let late = if count == 1 { 1 } else { 2 };
        let marks = picture.cards.iter().filter(|card| {
            let mut marks = card.labels.iter().filter(|label| label.class == "fault");
            marks.next().is_some_and(|label| {
                inside(
                    Area {
                        x: label.x,
                        y: label.y,
                        width: 8,
                        height: 0,
                    },
                    card.area,
                )
            })
        });
        assert_eq!(marks.count(), late, "{count}");
        let subject = if late == 1 {
            "1 HSM is".to_owned()
        } else {
            format!("{late} HSMs are")
        };
        assert!(
            picture
                .summary
                .ends_with(&format!(" {subject} slow or unreachable.")),
            "{}",
            picture.summary
        );
        let words = if count == 1 { "slow" } else { "unreachable" };
        assert!(view::hsm_description(&lab, &lab.world().cluster.nodes()[0]).contains(words));
    }
}

#[test]
fn a_line_is_linked_if_its_hsm_is_connected_and_answers() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let change = |terminal: &mut Terminal, address: &str, change| {
        terminal.apply(Input::Fault {
            address: address.to_owned(),
            change,
        });
    };
    let admin = NodeChange::LogIn {
        user_type: UserType::Co,
        name: "admin".to_owned(),
    };
    change(&mut terminal, "10.0.2.9", admin);
    let linked = |terminal: &Terminal| {
        let picture = view::picture(&terminal.lab, true);
        picture.cards[2..]
            .iter()
            .map(|card| card.linked)
            .collect::<Vec<_>>()
    };
    assert_eq!(linked(&terminal), vec![false; 3]);
    terminal.play(&[CMU]);
    assert_eq!(linked(&terminal), vec![true; 3]);
    change(
        &mut terminal,
        "10.0.3.11",
        NodeChange::Faults(vec![Fault::Unreachable]),
    );
    assert_eq!(linked(&terminal), vec![true, false, true]);
    let description =
        view::hsm_description(&terminal.lab, &terminal.lab.world().cluster.nodes()[0]);
    assert!(
        description.contains("admin logged in elsewhere"),
        "{description}"
    );
}

#[test]
fn long_texts_are_cut_to_fit() {
    let mut lab = lab_of(1);
    lab.set_world(Preset::Single.world_at(
        Flavour::Linux,
        1,
        &["a-host-name.that.is.much.too.long.example".to_owned()],
    ));
    let picture = view::picture(&lab, false);
    assert!(
        picture.cards[2].labels[0].text.ends_with('…'),
        "{:?}",
        picture.cards[2].labels
    );
}

#[test]
fn the_name_of_a_user_who_is_logged_in_comes_before_the_words_about_it() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    let inside = |terminal: &Terminal| {
        let cards = view::picture(&terminal.lab, false).cards;
        let labels = cards[2]
            .labels
            .iter()
            .filter(|label| label.class == "inside");
        labels.map(|label| label.text.clone()).collect::<Vec<_>>()
    };
    terminal.play(&["loginHSM CO officer1 password1"]);
    assert_eq!(inside(&terminal), ["officer1 CO logged in"]);
    terminal.play(&["^elsewhere loginHSM CO officer2 password2"]);
    assert_eq!(
        inside(&terminal),
        ["officer1 CO in (T1)", "officer2 CO in (T2)"]
    );
}

#[test]
fn important_users_are_shown_and_all_users_are_counted() {
    let lab = Lab::new(Start::sandbox(Preset::Big, Flavour::Linux, 1), None);
    let hsm = lab.world().cluster.nodes()[3].hsm();
    let shown = view::important_users(hsm, 3);
    assert_eq!(shown.len(), 3);
    assert!(shown[0].user_type().is_officer());
    let rows = view::users(lab.world(), "");
    assert_eq!(rows.len(), hsm.users().len());
    assert!(
        rows.iter()
            .all(|row| row.cells.iter().all(Option::is_some) && row.differences(&[]).is_empty())
    );
    let name = hsm.users()[9].name();
    assert!(
        view::users(lab.world(), &name.to_uppercase())
            .iter()
            .any(|row| row.name == name)
    );
}

#[test]
fn events_become_pulses_and_undo_removes_them() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    let mut pulses = Pulses::default();
    let mut words = Vec::new();
    for line in [
        "loginHSM PRECO admin wrong",
        "loginHSM PRECO admin password",
        "changePswd PRECO admin NewPassword1",
        "y",
        "listUsers",
        "^undo",
        "^undo",
        "quit",
    ] {
        let (before, number) = (terminal.lab.world().cluster.clone(), pulses.number);
        play(&mut terminal, line);
        pulses.update(&before, &terminal.lab.world().cluster);
        let last = pulses.list.first().map_or("none", |pulse| pulse.words);
        words.push(if pulses.number > number { last } else { "" });
    }
    assert_eq!(
        words,
        [
            "login failed",
            "login",
            "",
            "PRECO is now CO",
            "",
            "",
            "none",
            "session closed"
        ]
    );
    let mut terminal = Terminal::cmu(Preset::Single);
    for _ in 0..5 {
        terminal.play(&["loginHSM CO admin wrong"]);
    }
    let before = terminal.lab.world().cluster.clone();
    terminal.play(&["loginHSM CO admin wrong"]);
    pulses.update(&before, &terminal.lab.world().cluster);
    assert_eq!(
        (pulses.list[0].words, pulses.list[0].succeeded),
        ("user locked", false)
    );
    let before = terminal.lab.world().cluster.clone();
    terminal.play(&["quit"]);
    pulses.update(&before, &terminal.lab.world().cluster);
    assert_eq!(
        pulses.list[0].words, "session closed",
        "also without a login"
    );
}

#[test]
fn differences_between_hsms_are_described() {
    let addresses = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];
    let admin = |lab: &Lab| view::users(lab.world(), "ADMIN")[0].differences(&addresses);
    assert_eq!(admin(&WorldBuilder::preset(Preset::ThreeHsms).lab()), "");
    // The second HSM has missed the activation.
    let preco = [
        Account::new("PRECO", "admin", "password"),
        Account::app_user(),
    ];
    let lab = WorldBuilder::preset(Preset::ThreeHsms)
        .users("10.0.3.11", &preco)
        .lab();
    assert_eq!(admin(&lab), "different type on 10.0.3.11");
    let rows = view::users(lab.world(), "admin");
    assert_eq!(rows[0].types(user_type_word), "CO, PRECO");
    assert_eq!(rows[0].types(role_word), "admin, unactivated-admin");
    assert!(
        rows[0].is_odd(&rows[0].cells[1])
            && !rows[0].is_odd(&rows[0].cells[2])
            && rows[0].is_odd(&None)
    );
}

#[test]
fn keys_that_some_hsms_do_not_have_are_described() {
    for (second_factor, differences) in [(false, "no quorum key"), (true, "no quorum key; no 2FA")]
    {
        let lab = with_keys_on_one_hsm(second_factor).lab;
        let rows = view::users(lab.world(), "officer1");
        let described = rows[0].differences(&["10.0.2.14", "10.0.1.4"]);
        assert_eq!(described.replace(" on 10.0.1.4", ""), differences);
    }
}

#[test]
fn officers_of_two_kinds_with_one_name_are_two_users() {
    let officers = [
        Account::new("CO", "admin", "co12345"),
        Account::new("PCO", "Admin", "co12345"),
    ];
    let addresses = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];
    let world = addresses
        .iter()
        .fold(WorldBuilder::preset(Preset::ThreeHsms), |world, ip| {
            world.users(ip, &officers)
        });
    let lab = world.lab();
    assert_eq!(view::users(lab.world(), "").len(), 2);
    the_table_is_true(&lab);
}

#[test]
fn the_audit_log_can_be_filtered() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&["loginHSM CO admin wrong", "loginHSM CO admin co12345"]);
    let world = terminal.lab.world();
    let count = |filter: AuditFilter| view::audit(world, &filter, 2);
    let all = AuditFilter::default();
    assert_eq!(
        count(AuditFilter {
            failed_only: true,
            ..all
        })
        .1,
        3
    );
    assert_eq!(
        count(AuditFilter {
            find: " cn_login ",
            ..all
        })
        .1,
        6
    );
    assert_eq!(
        count(AuditFilter {
            find: "ADMIN",
            hsm: Some(1),
            ..all
        })
        .1,
        2
    );
    assert_eq!(
        count(AuditFilter {
            find: "nothing has this",
            ..all
        }),
        (vec![], 0)
    );
    assert_eq!(
        count(AuditFilter {
            hsm: Some(99),
            ..all
        })
        .1,
        0
    );
    let (rows, _) = count(AuditFilter {
        hsm: Some(2),
        ..all
    });
    let raw = view::raw(world, &rows);
    assert_eq!(raw.matches("Sequence No\t\t: ").count(), 2);
    assert!(
        raw.starts_with(world.cluster.nodes()[2].hsm().id()),
        "{raw}"
    );
    assert_eq!(rows[1].event.response.code, 0, "the newest is last");
}

#[test]
fn the_commands_of_cloudhsm_cli_are_listed_with_the_options_that_work() {
    let names = |find| {
        view::commands(cloudhsm_cli::PROGRAM, find)
            .into_iter()
            .map(|row| row.name)
            .collect::<Vec<_>>()
    };
    let users = [
        "user list",
        "user create",
        "user change-password",
        "user delete",
        "user change-mfa token-sign",
        "user change-quorum token-sign register",
        "user replicate",
    ];
    assert_eq!(names(" USER ")[..8], [&["login"], &users[..]].concat());
    assert_eq!(
        names("key wrap rsa"),
        ["key wrap rsa-aes", "key wrap rsa-oaep", "key wrap rsa-pkcs"]
    );
    let create = &view::commands(cloudhsm_cli::PROGRAM, "user create")[0];
    assert_eq!(
        create.syntax,
        "user create --username <USERNAME> --role <ROLE> [--password <PASSWORD>] [--approval <APPROVAL>]"
    );
    assert_eq!(
        create.params,
        [("--role <ROLE>".to_owned(), "crypto-user, admin".to_owned())]
    );
    assert_eq!(create.about, "Create a new user");
    assert!(
        view::commands(cmu::PROGRAM, "").len() == cmu::COMMANDS.len()
            && names("createUser").is_empty()
    );
}

#[test]
fn every_preset_says_what_it_is() {
    let summaries: BTreeSet<_> = Preset::ALL.iter().map(|preset| preset.summary()).collect();
    assert_eq!(summaries.len(), Preset::ALL.len());
    assert!(
        summaries.iter().all(|summary| summary.ends_with('.')),
        "{summaries:?}"
    );
}

#[test]
fn the_installed_tools_are_those_of_the_client() {
    for flavour in Flavour::ALL {
        let tools =
            |software| view::installed_tools(&Preset::Single.world_with(software, flavour, 1));
        assert_eq!(tools(Software::Sdk3), [cmu::PROGRAM]);
        assert_eq!(tools(Software::Sdk5), [cloudhsm_cli::PROGRAM]);
        assert_eq!(tools(Software::Both), [cloudhsm_cli::PROGRAM, cmu::PROGRAM]);
    }
}

#[test]
fn the_picture_names_the_tool_of_a_terminal() {
    for (start, name) in [(CMU, "CMU"), (CLI, "CloudHSM CLI")] {
        let mut terminal = Terminal::sandbox(Preset::Single);
        terminal.play(&[start]);
        let picture = view::picture(&terminal.lab, false);
        assert_eq!(picture.cards[1].labels.last().unwrap().text, name);
    }
}

#[test]
fn files_are_listed_by_folder_with_full_paths() {
    for flavour in [Flavour::Linux, Flavour::Windows] {
        let lab = Lab::new(Start::sandbox(Preset::Activation, flavour, 1), None);
        let machine = &lab.world().instance;
        let listed = view::listing(machine, "CLOUDHSM_MGMT_UTIL.CFG");
        let [(folder, rows)] = &listed[..] else {
            panic!("{listed:?}")
        };
        assert_eq!(rows[0].path, machine.cmu_config());
        assert!(machine.cmu_config().starts_with(folder));
        assert_eq!(
            view::file(machine, machine.cmu_config()),
            Some(rows[0].entry)
        );
        assert!(view::file(machine, folder).is_none() && view::file(machine, "").is_none());
        let paths: Vec<_> = view::listing(machine, "")
            .into_iter()
            .flat_map(|(_, rows)| rows)
            .map(|row| row.path)
            .collect();
        assert!(
            paths.len() > 8 && paths.iter().all(|path| view::file(machine, path).is_some()),
            "{paths:?}"
        );
    }
}

#[test]
fn the_only_hsm_shows_its_users_or_says_how_many_more_there_are() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["^as-admin"]);
    for users in 3..=8 {
        terminal.play(&[&format!("createUser CU user{users} password1"), "y"]);
        let labels = view::picture(&terminal.lab, false).cards.remove(2).labels;
        let listed = labels
            .iter()
            .filter(|label| ["user", "inside"].contains(&label.class))
            .count();
        let more = labels
            .into_iter()
            .find(|label| label.class == "more")
            .map(|label| label.text);
        assert_eq!(
            more,
            (listed < users).then(|| format!("and {} more", users - listed))
        );
        assert_eq!(more.is_some(), users > 6);
        everything_has_its_place(&terminal.lab, false);
    }
}
