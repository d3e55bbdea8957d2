//! Tests how a lab handles input from a front end: lines, timestamps, file edits, completion, and
//! multiple terminals.

use dojo_base::clock::LabTime;
use dojo_lab::{FILE_MAX, FIRST_TERMINAL, Input, LINE_MAX, Lab, Start};
use dojo_machine::{Flavour, MachineId};
use dojo_world::Preset;

use crate::support::{Terminal, assert_contains, assert_not_contains};

#[test]
fn same_inputs_produce_identical_output_and_saves() {
    let play = || {
        let mut terminal = Terminal::lesson("activate-linux");
        terminal.play(&["^connect", "^start", "^activate", "quit"]);
        (terminal.screen, terminal.lab.save())
    };
    assert_eq!(play(), play());
}

#[test]
fn rejects_an_overlong_line_or_one_with_nul() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let padded = |length: usize| format!("{:<length$}", "echo ran");
    for (line, cause) in [
        (padded(LINE_MAX + 1), "4096 characters"),
        ("echo ran\0 more".to_owned(), "NUL"),
    ] {
        terminal.screen.clear();
        terminal.apply(Input::Line(line));
        assert_not_contains(&terminal.screen, "ran");
        assert!(
            terminal.notices.last().unwrap().contains(cause),
            "{:?}",
            terminal.notices
        );
    }

    terminal.apply(Input::Line(padded(LINE_MAX)));
    assert_contains(&terminal.screen, "\nran\n");
}

#[test]
fn line_ends_at_the_first_newline() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.screen.clear();
    terminal.play(&["pwd\nexit"]);
    assert_eq!(
        terminal.screen,
        "pwd\n/home/ec2-user\n[ec2-user@ip-10-0-0-10 ~]$ "
    );
}

#[test]
fn clock_never_goes_backward() {
    let mut lab = Lab::new(Start::sandbox(Preset::Activation, Flavour::Linux, 1), None);
    lab.apply(
        LabTime::from_micros(5_000_000),
        FIRST_TERMINAL,
        Input::Line("pwd".into()),
    );
    lab.apply(
        LabTime::from_micros(1),
        FIRST_TERMINAL,
        Input::Line("pwd".into()),
    );
    assert_eq!(lab.world().clock, LabTime::from_micros(5_000_000));
}

#[test]
fn input_to_an_unknown_terminal_is_ignored() {
    let mut lab = Lab::new(Start::sandbox(Preset::Activation, Flavour::Linux, 1), None);
    assert_eq!(
        lab.apply(LabTime::default(), 99, Input::Line("pwd".into())),
        []
    );
}

#[test]
fn quit_and_interrupt_log_different_audit_events() {
    // The expected events come from `docs/reference/hsm-model.md` §10.6 and
    // `docs/reference/README.md`, "Output and rules".
    let opcodes = |lines: &[&str]| {
        let mut terminal = Terminal::cmu(Preset::Activation);
        terminal.play(lines);
        let log = terminal.cluster().nodes()[0].hsm().audit_log().clone();
        assert!(
            log.iter()
                .enumerate()
                .all(|(index, event)| event.sequence == index as u64)
        );
        log.since(4)
            .map(|event| event.opcode.name())
            .collect::<Vec<_>>()
    };
    let session = &[
        "loginHSM PRECO admin password",
        "changePswd PRECO admin NewPassword1",
        "y",
    ][..];
    let events = ["CN_ENCRYPT_SESSION_V2", "CN_LOGIN", "CN_CHANGE_PSWD"];

    assert_eq!(
        opcodes(&[session, &["quit"]].concat()),
        [&events[..], &["CN_CLOSE_SESSION"]].concat()
    );
    assert_eq!(
        opcodes(&[session, &["^C"]].concat()),
        [&events[..], &["CN_APP_FINALIZE"]].concat()
    );
    assert_eq!(
        opcodes(&[session, &["logoutHSM", "quit"]].concat()),
        [&events[..], &["CN_LOGOUT"]].concat()
    );
    assert_eq!(
        opcodes(&["listUsers", "quit"]),
        ["CN_ENCRYPT_SESSION_V2"],
        "read-only commands aren't logged"
    );
}

#[test]
fn declining_a_confirmation_changes_no_hsm() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    terminal.play(&["loginHSM PRECO admin password"]);
    let before = terminal.lab.world().cluster.clone();
    terminal.play(&["changePswd PRECO admin NewPassword1", "n"]);
    assert_eq!(terminal.lab.world().cluster, before);
}

#[test]
fn completion_depends_on_the_running_program() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let complete = |terminal: &Terminal, line: &str| terminal.lab.complete(FIRST_TERMINAL, line);
    assert_eq!(
        complete(&terminal, "cat /opt/cloudhsm/etc/cust"),
        ["/opt/cloudhsm/etc/customerCA.crt"]
    );
    assert_eq!(
        complete(&terminal, "/opt/cloudhsm/bin/cloudhsm_m"),
        ["/opt/cloudhsm/bin/cloudhsm_mgmt_util"]
    );
    assert_eq!(complete(&terminal, "cl"), ["clear"]);

    terminal
        .play(&["/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"]);
    assert_eq!(complete(&terminal, "listU"), ["listUsers"]);
    terminal.play(&["loginHSM PRECO admin -hpswd"]);
    assert!(
        complete(&terminal, "l").is_empty(),
        "nothing to complete at a hidden prompt"
    );
}

#[test]
fn file_edits_are_visible_to_programs_and_can_be_undone() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let config = "/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
    let put = |machine, path: &str, text: Option<&str>| Input::PutFile {
        machine,
        path: path.into(),
        text: text.map(str::to_owned),
    };

    terminal.apply(put(MachineId::Instance, config, Some("{ broken")));
    assert_eq!(
        terminal.lab.undo_labels().next(),
        Some("Edit /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg")
    );
    terminal.play(&[
        &format!("cat {config}"),
        &format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {config}"),
    ]);
    assert_contains(&terminal.screen, "{ broken");
    assert!(!terminal.prompt().contains("aws"), "{}", terminal.screen);

    terminal.apply(put(MachineId::Instance, "notes.txt", Some("mine\n")));
    terminal.play(&["cat notes.txt"]);
    assert_contains(&terminal.screen, "mine\n");
    terminal.apply(put(MachineId::Instance, "/home/ec2-user/notes.txt", None));
    terminal.play(&["cat notes.txt"]);
    assert_contains(&terminal.screen, "No such file");

    for _ in 0..7 {
        terminal.apply(Input::Undo);
    }
    terminal.play(&[&format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {config}")]);
    assert_eq!(terminal.prompt(), "aws-cloudhsm>");
}

#[test]
fn failed_file_edit_is_explained_and_changes_nothing() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let before = terminal.lab.save();
    for (path, reason) in [
        ("/opt/cloudhsm/bin/cloudhsm_mgmt_util", "a program"),
        ("/opt/cloudhsm/etc", "it's a directory"),
        ("/", "it's a directory"),
        ("/etc/security/limits.d/cloudhsm.conf/x", "is a file"),
        ("/home/\u{0}", "name isn't allowed"),
    ] {
        let text = Some("x".to_owned());
        terminal.apply(Input::PutFile {
            machine: MachineId::Instance,
            path: path.into(),
            text,
        });
        assert!(
            terminal.notices.last().unwrap().contains(reason),
            "{path}: {:?}",
            terminal.notices.last()
        );
    }

    terminal.apply(Input::PutFile {
        machine: MachineId::Laptop,
        path: "big".into(),
        text: Some("x".repeat(FILE_MAX + 1)),
    });
    assert!(
        terminal
            .notices
            .last()
            .unwrap()
            .contains("65536-byte limit")
    );

    terminal.apply(Input::PutFile {
        machine: MachineId::Laptop,
        path: "gone".into(),
        text: None,
    });
    assert!(terminal.notices.last().unwrap().contains("doesn't exist"));

    assert_eq!(terminal.lab.save(), before);
    assert_eq!(terminal.lab.undo_labels().count(), 0);
}

#[test]
fn shell_line_goes_to_another_terminal_while_a_tool_runs() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    let place = |terminal: &mut Terminal, line: &'static str| {
        terminal.lab.route_line(FIRST_TERMINAL, line).unwrap()
    };
    assert_eq!(place(&mut terminal, "$ ls"), (FIRST_TERMINAL, "ls"));
    assert_eq!(
        terminal.lab.route_line(FIRST_TERMINAL, "> an answer"),
        None,
        "no program is waiting for input"
    );

    terminal.play(&["cat"]);
    assert_eq!(
        place(&mut terminal, "> an answer"),
        (FIRST_TERMINAL, "an answer")
    );

    terminal.play(&["^D", "^start"]);
    assert_eq!(
        place(&mut terminal, "listUsers"),
        (FIRST_TERMINAL, "listUsers")
    );
    assert_eq!(place(&mut terminal, "$ ls"), (2, "ls"));
    assert_eq!(
        place(&mut terminal, "$ ls"),
        (2, "ls"),
        "the second terminal is reused"
    );

    terminal.play(&["$ cat"]);
    assert_eq!(place(&mut terminal, "> an answer"), (2, "an answer"));
    assert_eq!(
        place(&mut terminal, "$ ls"),
        (3, "ls"),
        "the second terminal is busy"
    );
}

#[test]
fn terminal_and_world_inputs_take_no_time() {
    let mut lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    let later = lab.world().clock.plus_micros(1_000_000);
    assert_eq!(lab.apply(later, 2, Input::OpenTerminal), []);
    lab.apply(lab.world().clock, 2, Input::Line("cd /tmp".to_owned()));
    let before = lab.save();
    lab.apply(later, 2, Input::OpenTerminal);
    lab.apply(later, FIRST_TERMINAL, Input::CloseTerminal);
    assert_eq!(
        lab.save(),
        before,
        "an open terminal isn't reopened, and the first one can't be closed"
    );

    lab.apply(later, 2, Input::CloseTerminal);
    assert_eq!(lab.terminals().collect::<Vec<_>>(), [FIRST_TERMINAL]);

    let world = Preset::ThreeHsms.world(Flavour::Linux, 1);
    lab.apply(
        later,
        FIRST_TERMINAL,
        Input::ReplaceWorld(Box::new(world.clone())),
    );
    assert_eq!(*lab.world(), world);
}
