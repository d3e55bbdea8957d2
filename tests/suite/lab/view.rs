//! Tests that the views match the lab's state: the user table, the audit log, the diagram's pulses
//! (animations for new audit events), and the command and file lists.
//!
//! The rest of the diagram is tested in [`super::diagram`].

use std::collections::BTreeSet;

use dojo_base::clock::Era;
use dojo_cluster::{
    cloudhsm_cli::{self, CliCommand, role_name},
    cmu,
    hsm::{AuditChunk, AuditLog, Hsm, UserType},
    hsm_text::user_type_name,
};
use dojo_lab::{Input, Lab, Start};
use dojo_machine::Flavour;
use dojo_view::{AuditFilter, Diagram, Login, Pulses};
use dojo_world::{ClientFiles, Preset, Software};
use proptest::prelude::*;

use crate::{
    support::{
        Terminal, effort,
        world_builder::{TestUser, WorldBuilder},
    },
    tools::quorum::with_keys_on_one_hsm,
};

pub(super) const CMU: &str =
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
pub(super) const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli interactive";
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

/// Types `line`, unless it's one of two shortcuts: `^undo` undoes a command, and `^lock <type>`
/// locks out `admin` by logging in with a wrong password six times.
fn play(terminal: &mut Terminal, line: &str) {
    if line == "^undo" {
        terminal.apply(Input::Undo);
    } else if line.starts_with("^lock") {
        let bad_login = line.replace("^lock", "loginHSM") + " admin wrong";
        terminal.play(&[&bad_login; 6]);
    } else {
        terminal.play(&[line]);
    }
}

fn is_logged_in(hsm: &Hsm, id: u32) -> bool {
    hsm.logged_in_users().any(|user| user.id() == id)
}

/// Asserts that the diagram has one card per HSM, and that each card's labels and gate
/// icon reflect the HSM's state.
fn assert_diagram_matches(lab: &Lab, diagram: &Diagram) {
    let nodes = lab.world().cluster.current().nodes();
    assert_eq!(diagram.hsms().count(), nodes.len());
    for card in diagram.hsms() {
        let node = &nodes[card.index.unwrap()];
        let hsm = node.hsm();
        let gate = card.icon;
        assert_eq!(card.address, node.eni_ip);
        assert_eq!(card.users.len() + card.unlisted_users, hsm.users().len());
        assert_eq!(card.is_connected, hsm.clients().next().is_some());
        assert_eq!(gate.open, hsm.logged_in_users().next().is_some());
        assert_eq!(
            gate.locked,
            hsm.users().iter().any(|user| hsm.is_locked(user))
        );
        assert_eq!(
            gate.activated,
            hsm.users()
                .iter()
                .all(|user| user.user_type() != UserType::Preco)
        );

        // Each locked or logged-in user gets exactly one label.
        let label_count = |state| card.users.iter().filter(|user| user.state == state).count();
        let locked = hsm
            .users()
            .iter()
            .filter(|user| hsm.is_locked(user))
            .count();
        assert_eq!(label_count(Login::Locked), locked);
        assert_eq!(
            label_count(Login::LoggedIn),
            hsm.users()
                .iter()
                .filter(|user| is_logged_in(hsm, user.id()) && !hsm.is_locked(user))
                .count()
        );
    }
}

/// Asserts that the user table has one cell per user per HSM, and that each cell matches the HSM's
/// state.
fn assert_user_table_matches(lab: &Lab) {
    let nodes = lab.world().cluster.current().nodes();
    let rows = dojo_view::users(lab.world().cluster.current(), "");
    for (index, node) in nodes.iter().enumerate() {
        let hsm = node.hsm();
        let mut cells: Vec<_> = rows
            .iter()
            .filter_map(|row| Some((row.name, row.cells[index].as_ref()?)))
            .collect();
        cells.sort_by_key(|(_, cell)| cell.id);

        assert_eq!(cells.len(), hsm.users().len());
        for ((name, cell), user) in cells.into_iter().zip(hsm.users()) {
            assert_eq!(cell.id, user.id());
            assert_eq!(name, user.name());
            assert_eq!(cell.user_type, user.user_type());
            assert_eq!(cell.failures, user.login_failures());
            assert_eq!(cell.locked, hsm.is_locked(user));
            assert_eq!(cell.logged_in, is_logged_in(hsm, user.id()));
        }
    }

    for row in &rows {
        assert_eq!(row.cells.len(), nodes.len());
        assert!(row.cells.iter().any(Option::is_some));
    }
}

/// Asserts that the audit view lists each HSM's records exactly once, in chronological order.
fn assert_audit_view_matches(lab: &Lab) {
    let nodes = lab.world().cluster.current().nodes();
    let (rows, total) = dojo_view::audit(
        lab.world().cluster.current(),
        &AuditFilter::default(),
        usize::MAX,
    );
    let recorded: usize = nodes.iter().map(|node| node.hsm().audit_log().len()).sum();
    assert_eq!(rows.len(), recorded);
    assert_eq!(total, rows.len());
    assert!(rows.is_sorted_by_key(|row| row.event.at));

    for (index, node) in nodes.iter().enumerate() {
        let listed: Vec<_> = rows
            .iter()
            .filter(|row| row.hsm == index)
            .map(|row| row.event.clone())
            .collect();
        assert_eq!(AuditLog::from(listed), *node.hsm().audit_log());
    }
}

proptest! {
    #![proptest_config(effort::proptest_config(60))]

    #[test]
    fn views_match_the_cluster_after_any_input(
        preset in 0..PRESETS.len(),
        lines in prop::collection::vec(0..LINES.len(), 0..40),
    ) {
        let mut terminal = Terminal::sandbox(PRESETS[preset]);
        let mut pulses = Pulses::default();
        terminal.play(&[CMU]);
        for line in lines {
            let before = terminal.lab.world().cluster.clone();
            play(&mut terminal, LINES[line]);
            let lab = &terminal.lab;
            let after = &lab.world().cluster;

            let number = pulses.number;
            pulses.update(before.current(), after.current());
            let grown = before.current().nodes().iter().zip(after.current().nodes()).any(|(old, new)| {
                new.hsm().audit_log().len() > old.hsm().audit_log().len()
            });
            prop_assert!(!grown || pulses.number == number + 1, "a new record starts a pulse");

            assert_diagram_matches(lab, &dojo_view::diagram(lab));
            assert_user_table_matches(lab);
            assert_audit_view_matches(lab);
        }
    }
}

#[test]
fn important_users_are_shown_and_all_users_are_counted() {
    let lab = Lab::new(Start::sandbox(Preset::Big, Flavour::Linux, 1), None);
    let hsm = lab.world().cluster.current().nodes()[3].hsm();
    let important = dojo_view::important_users(hsm, 3);
    assert_eq!(important.len(), 3);
    assert!(important[0].user_type().is_officer());

    let rows = dojo_view::users(lab.world().cluster.current(), "");
    assert_eq!(rows.len(), hsm.users().len());
    for row in &rows {
        assert!(row.cells.iter().all(Option::is_some));
        assert!(row.differences(&[]).is_empty());
    }

    let name = hsm.users()[9].name();
    assert!(
        dojo_view::users(lab.world().cluster.current(), &name.to_uppercase())
            .iter()
            .any(|row| row.name == name)
    );
}

#[test]
fn audit_events_start_pulses_and_undo_clears_them() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    let mut pulses = Pulses::default();
    let mut captions = Vec::new();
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
        let before = terminal.lab.world().cluster.clone();
        let number = pulses.number;
        play(&mut terminal, line);
        pulses.update(before.current(), terminal.lab.world().cluster.current());
        let last = pulses.list.first().map_or("none", |pulse| pulse.label);
        captions.push(if pulses.number > number { last } else { "" });
    }
    assert_eq!(
        captions,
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
    pulses.update(before.current(), terminal.lab.world().cluster.current());
    assert_eq!(pulses.list[0].label, "user locked");
    assert!(!pulses.list[0].succeeded);

    let before = terminal.lab.world().cluster.clone();
    terminal.play(&["quit"]);
    pulses.update(before.current(), terminal.lab.world().cluster.current());
    assert_eq!(
        pulses.list[0].label, "session closed",
        "closing a session pulses even if no one was logged in"
    );
}

#[test]
fn differences_between_hsms_are_described() {
    let addresses = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];
    let admin = |lab: &Lab| {
        dojo_view::users(lab.world().cluster.current(), "ADMIN")[0].differences(&addresses)
    };
    assert_eq!(admin(&WorldBuilder::preset(Preset::ThreeHsms).lab()), "");

    // The second HSM was never activated, so its admin is still a PRECO.
    let preco = [
        TestUser::new("PRECO", "admin", "password"),
        TestUser::app_user(),
    ];
    let lab = WorldBuilder::preset(Preset::ThreeHsms)
        .users("10.0.3.11", &preco)
        .lab();
    assert_eq!(admin(&lab), "different type on 10.0.3.11");

    let rows = dojo_view::users(lab.world().cluster.current(), "admin");
    assert_eq!(rows[0].types(user_type_name), "CO, PRECO");
    assert_eq!(rows[0].types(role_name), "admin, unactivated-admin");
    assert!(rows[0].is_out_of_sync(&rows[0].cells[1]));
    assert!(!rows[0].is_out_of_sync(&rows[0].cells[2]));
    assert!(rows[0].is_out_of_sync(&None));
}

#[test]
fn missing_quorum_and_2fa_keys_are_described() {
    for (second_factor, differences) in [(false, "no quorum key"), (true, "no quorum key; no 2FA")]
    {
        let lab = with_keys_on_one_hsm(second_factor).lab;
        let rows = dojo_view::users(lab.world().cluster.current(), "officer1");
        let described = rows[0].differences(&["10.0.2.14", "10.0.1.4"]);
        assert_eq!(described.replace(" on 10.0.1.4", ""), differences);
    }
}

#[test]
fn co_and_pco_with_the_same_name_get_separate_rows() {
    let officers = [
        TestUser::new("CO", "admin", "co12345"),
        TestUser::new("PCO", "Admin", "co12345"),
    ];
    let addresses = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];
    let mut builder = WorldBuilder::preset(Preset::ThreeHsms);
    for address in addresses {
        builder = builder.users(address, &officers);
    }
    let lab = builder.lab();
    assert_eq!(dojo_view::users(lab.world().cluster.current(), "").len(), 2);
    assert_user_table_matches(&lab);
}

#[test]
fn audit_log_shows_the_records_that_remain_after_compaction() {
    let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    let cluster = world.cluster.current_mut();
    cluster.update_hsm("10.0.2.9", |hsm| {
        hsm.log_in_elsewhere(world.clock, UserType::Co, "admin")
            .unwrap();
        hsm.attach_sealed(vec![AuditChunk::placeholder()]);
    });

    let logs = cluster.nodes().iter().map(|node| node.hsm().audit_log());
    let (rows, _) = dojo_view::audit(cluster, &AuditFilter::default(), usize::MAX);
    assert_eq!(rows.len(), logs.flat_map(AuditLog::iter).count());
}

#[test]
fn audit_log_can_be_filtered() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&["loginHSM CO admin wrong", "loginHSM CO admin co12345"]);
    let world = terminal.lab.world();
    let query = |filter: AuditFilter| dojo_view::audit(world.cluster.current(), &filter, 2);
    let all = AuditFilter::default();

    let (_, total) = query(AuditFilter {
        failed_only: true,
        ..all
    });
    assert_eq!(total, 3);

    let (_, total) = query(AuditFilter {
        query: " cn_login ",
        ..all
    });
    assert_eq!(total, 6);

    let (_, total) = query(AuditFilter {
        query: "ADMIN",
        hsm: Some(1),
        ..all
    });
    assert_eq!(total, 2);

    let (rows, total) = query(AuditFilter {
        query: "nothing has this",
        ..all
    });
    assert!(rows.is_empty());
    assert_eq!(total, 0);

    let (_, total) = query(AuditFilter {
        hsm: Some(99),
        ..all
    });
    assert_eq!(total, 0);

    let (rows, _) = query(AuditFilter {
        hsm: Some(2),
        ..all
    });
    let raw = dojo_view::raw_audit_log(world.cluster.current(), &rows);
    assert_eq!(raw.matches("Sequence No\t\t: ").count(), 2);
    assert!(
        raw.starts_with(world.cluster.current().nodes()[2].hsm().id()),
        "{raw}"
    );
    assert_eq!(
        rows[1].event.response.code, 0,
        "the newest record comes last"
    );
}

#[test]
fn cloudhsm_cli_commands_are_listed_with_supported_options() {
    let names = |find| {
        dojo_view::commands(cloudhsm_cli::PROGRAM, Era::Y2026, find)
            .into_iter()
            .map(|row| row.name)
            .collect::<Vec<_>>()
    };
    let users = CliCommand::all()
        .iter()
        .filter(|(name, command)| name.starts_with("user ") && command.is_simulated())
        .map(|(name, _)| name.as_str());
    let expected: Vec<_> = ["login"].into_iter().chain(users).collect();
    assert!(expected.contains(&"user change-quorum token-sign register"));
    assert_eq!(names(" USER ")[..expected.len()], expected);
    assert_eq!(
        names("key wrap rsa"),
        ["key wrap rsa-aes", "key wrap rsa-oaep", "key wrap rsa-pkcs"]
    );

    let create = &dojo_view::commands(cloudhsm_cli::PROGRAM, Era::Y2026, "user create")[0];
    assert_eq!(
        create.syntax,
        "user create --username <USERNAME> --role <ROLE> [--password <PASSWORD>] [--approval \
         <APPROVAL>]"
    );
    assert_eq!(
        create.params,
        [("--role <ROLE>".to_owned(), "crypto-user, admin".to_owned())]
    );
    assert_eq!(create.description, "Create a new user");

    assert_eq!(
        dojo_view::commands(cmu::PROGRAM, Era::Y2026, "").len(),
        cmu::COMMANDS.len()
    );
    assert!(names("createUser").is_empty());
}

#[test]
fn aws_commands_are_listed_with_their_options_and_a_description() {
    let rows = dojo_view::commands("aws", Era::Y2026, "");
    for row in &rows {
        assert!(!row.description.is_empty(), "{}", row.name);
    }
    assert!(dojo_view::commands("aws", Era::Y2023, "").len() < rows.len());

    let create = &dojo_view::commands("aws", Era::Y2026, "create-hsm")[0];
    assert_eq!(
        create.syntax,
        "aws cloudhsmv2 create-hsm --cluster-id <value> --availability-zone <value> [--ip-address \
         <value>]"
    );
}

#[test]
fn openssl_commands_work_as_listed() {
    let mut terminal = Terminal::before("get-a-certificate", "request");
    let mut world = terminal.lab.world().clone();
    dojo_world::set_up_openssl_module(&mut world, dojo_world::probe::Component::OpensslEngine);
    terminal.lab.set_world(world);
    terminal.play(&[
        "cp web.key REFERENCE_KEY",
        "echo text > FILE",
        r"printf '[SECTION]\nbasicConstraints=CA:true\n' > CONFIG",
    ]);
    for (index, row) in dojo_view::commands("openssl", Era::Y2026, "")
        .iter()
        .enumerate()
    {
        // Each placeholder becomes a file name, so later commands use the output of earlier ones.
        let line = row
            .syntax
            .replace("[-subj <SUBJECT>]", &format!("-subj /CN=example{index}"))
            .replace("[-aes256] ", "")
            .replace("[-d] ", "")
            .replace("-noout -out <KEY>", "-noout -out EC_KEY")
            .replace(['<', '>', '[', ']'], "");
        terminal.play(&[format!("{line} || echo {} >> failed", row.name)]);
    }
    assert_eq!(
        dojo_view::file(&terminal.lab.world().instance, "/home/ec2-user/failed"),
        None
    );
    assert!(dojo_view::file(&terminal.lab.world().instance, "/home/ec2-user/CERT").is_some());
}

#[test]
fn reference_covers_the_tools_in_the_lab() {
    let tools = |id| dojo_view::reference_tools(Terminal::lesson(id).lab.world());
    assert_eq!(tools("create-and-initialize"), ["aws", "openssl"]);
    assert_eq!(
        tools("first-key"),
        [cloudhsm_cli::PROGRAM, "aws", "openssl"]
    );
    assert_eq!(tools("activate-linux")[0], cmu::PROGRAM);
}

#[test]
fn every_preset_has_a_distinct_summary() {
    let summaries: BTreeSet<_> = Preset::ALL.iter().map(|preset| preset.summary()).collect();
    assert_eq!(summaries.len(), Preset::ALL.len());
    assert!(
        summaries.iter().all(|summary| summary.ends_with('.')),
        "{summaries:?}"
    );
}

#[test]
fn installed_tools_match_the_client_software() {
    for flavour in Flavour::ALL {
        let tools =
            |software| dojo_view::installed_tools(&Preset::Single.world_with(software, flavour, 1));
        assert_eq!(tools(Software::Sdk3), [cmu::PROGRAM]);
        assert_eq!(tools(Software::Sdk5), [cloudhsm_cli::PROGRAM]);
        assert_eq!(tools(Software::Both), [cloudhsm_cli::PROGRAM, cmu::PROGRAM]);
    }
}

#[test]
fn files_are_listed_by_directory_with_full_paths() {
    for flavour in [Flavour::Linux, Flavour::Windows] {
        let lab = Lab::new(Start::sandbox(Preset::Activation, flavour, 1), None);
        let machine = &lab.world().instance;
        let listed = dojo_view::listing(machine, "CLOUDHSM_MGMT_UTIL.CFG");
        let [(directory, rows)] = &listed[..] else {
            panic!("{listed:?}")
        };
        assert_eq!(rows[0].path, machine.cmu_config());
        assert!(machine.cmu_config().starts_with(directory));
        assert_eq!(
            dojo_view::file(machine, machine.cmu_config()),
            Some(rows[0].entry)
        );
        assert!(dojo_view::file(machine, directory).is_none());
        assert!(dojo_view::file(machine, "").is_none());

        let paths: Vec<_> = dojo_view::listing(machine, "")
            .into_iter()
            .flat_map(|(_, rows)| rows)
            .map(|row| row.path)
            .collect();
        assert!(paths.len() > 8, "{paths:?}");
        assert!(
            paths
                .iter()
                .all(|path| dojo_view::file(machine, path).is_some()),
            "{paths:?}"
        );
    }
}

#[test]
fn every_listed_user_can_log_in() {
    for preset in Preset::ALL {
        for user in dojo_view::credentials(preset) {
            let mut terminal = Terminal::sandbox(preset);
            let (name, password) = (user.name, user.password);
            let expected = if dojo_view::installed_tools(terminal.lab.world())
                .contains(&cmu::PROGRAM)
            {
                terminal.start_cmu(Flavour::Linux);
                terminal.play(&[format!("loginHSM {} {name} {password}", user.user_type)]);
                "loginHSM success"
            } else {
                let role = if user.user_type == "CO" {
                    "admin"
                } else {
                    "crypto-user"
                };
                let login = format!("login --username {name} --role {role} --password {password}");
                terminal.play(&["^start-cli", &login]);
                "\"error_code\": 0"
            };
            assert!(
                terminal.screen.contains(expected),
                "{name} in {preset:?}: {}",
                terminal.screen
            );
        }
    }
}

#[test]
fn durations_show_minutes_only_when_there_are_any() {
    assert_eq!(dojo_view::format_duration(59), "59 s");
    assert_eq!(dojo_view::format_duration(60), "1 min 0 s");
    assert_eq!(dojo_view::format_duration(245), "4 min 5 s");
}
