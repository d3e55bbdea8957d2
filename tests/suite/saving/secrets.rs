//! A password that is typed at the prompt of an HSM tool is in nothing that is saved. Nothing else is masked.

use hsm_dojo::{
    host::{Flavour, Preset},
    lab::Start,
    program::InputKind,
    saved,
    text::MASK,
    view::{self, AuditFilter},
};

use crate::support::Terminal;

const LINES: &str = include_str!("secrets.txt");

/// A terminal at the place that a heading of the table names.
fn at(place: &str) -> Terminal {
    let sandbox = |flavour| Terminal::new(Start::sandbox(Preset::ThreeHsms, flavour, 1));
    let mut terminal = match place {
        "host key" => Terminal::lesson("activate-linux"),
        "instance windows" => sandbox(Flavour::Windows),
        _ => sandbox(Flavour::Linux),
    };
    let lines: &[&str] = match place {
        "host key" => &["ssh -i cloudhsm-client.pem ec2-user@10.0.0.10"],
        "tool" => &[
            "/opt/cloudhsm/bin/cloudhsm-cli interactive",
            "login --username admin --role admin",
            "co12345",
        ],
        "tool before the login" => &["/opt/cloudhsm/bin/cloudhsm-cli interactive"],
        "key utility" => &[
            "sudo service cloudhsm-client start",
            "/opt/cloudhsm/bin/key_mgmt_util",
        ],
        "utility" => &["^start", "loginHSM CO admin co12345"],
        "before the login" => &["^start"],
        "confirm" => &["^start", "changePswd CO admin co12345"],
        "retry" => &[
            "^start",
            "loginHSM CO admin co12345",
            "createUser CO admin co12345",
            "y",
        ],
        "instance linux" | "instance windows" => &[],
        other => panic!("there is no place {other}"),
    };
    terminal.play(lines);
    terminal
}

/// Everything of a lab that is saved or exported, in one text.
fn saved_forms(terminal: &Terminal) -> String {
    let world = terminal.lab.world();
    let log = view::raw(
        world,
        &view::audit(world, &AuditFilter::default(), usize::MAX).0,
    );
    let screen = saved::write(&terminal.stored.masked_tail(usize::MAX));
    let labels: Vec<&str> = terminal.lab.undo_labels().collect();
    [
        terminal.lab.save(),
        terminal.lab.save_undo_history(usize::MAX),
        screen,
        log,
        labels.join("\n"),
    ]
    .join("\n")
}

/// The lines of the table with their places. Every second part of a line is a password.
fn entries() -> Vec<(&'static str, Vec<&'static str>)> {
    let (mut place, mut entries) = ("", Vec::new());
    for line in LINES
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
    {
        match line.strip_prefix('[') {
            Some(heading) => place = heading.strip_suffix(']').unwrap(),
            None => entries.push((place, line.split(['«', '»']).collect())),
        }
    }
    entries
}

/// The screen as it is saved.
fn saved_screen(terminal: &Terminal) -> String {
    let screen = terminal.stored.masked_tail(usize::MAX);
    screen
        .blocks()
        .flat_map(|block| &block.lines)
        .map(|line| line.plain() + "\n")
        .collect()
}

#[test]
fn the_saved_screen_has_a_mask_in_the_place_of_a_password_and_nowhere_else() {
    for (place, parts) in entries() {
        let mut terminal = at(place);
        terminal.play(&[parts.concat()]);
        assert!(
            terminal
                .screen
                .contains(&parts.concat().replace('\t', "^I")),
            "{}",
            terminal.screen
        );
        let masked = parts
            .iter()
            .copied()
            .step_by(2)
            .collect::<Vec<_>>()
            .join(MASK)
            .replace('\t', "^I");
        let screen = saved_screen(&terminal);
        assert!(
            screen.contains(&format!("{masked}\n")),
            "[{place}] {masked}\n{screen}"
        );
    }
}

#[test]
fn a_password_in_a_command_of_a_tool_is_in_nothing_that_is_saved() {
    for (place, parts) in entries() {
        let mut terminal = at(place);
        // The questions of the command come later, and its output with them.
        for line in [&parts.concat(), "y", "i", "i", "i"] {
            terminal.play(&[line]);
            let saved = saved_forms(&terminal);
            for password in parts.iter().skip(1).step_by(2) {
                assert!(
                    !saved.contains(&password.replace(['"', '\\'], "")),
                    "[{place}] {parts:?} after {line}"
                );
            }
            if !matches!(
                terminal.scene().session.unwrap().input_kind(),
                Some(InputKind::Confirm | InputKind::Retry)
            ) {
                break;
            }
        }
    }
}

#[test]
fn a_password_at_a_hidden_prompt_of_a_tool_is_in_nothing_that_is_saved() {
    for (place, command, entries) in [
        ("before the login", "loginHSM CO admin -hpswd", 1),
        ("utility", "createUser CU bob -hpswd", 2),
        ("utility", "changePswd CO admin -hpswd", 2),
        (
            "tool before the login",
            "login --username admin --role admin",
            1,
        ),
        ("tool", "user create --username bob --role crypto-user", 2),
        (
            "instance linux",
            "/opt/cloudhsm/bin/cloudhsm-cli cluster activate | cat",
            2,
        ),
    ] {
        let mut terminal = at(place);
        terminal.play(&[command]);
        for _ in 0..entries {
            terminal.play(&["hunter22"]);
            assert!(
                !(saved_forms(&terminal) + &terminal.screen).contains("hunter22"),
                "{command}"
            );
        }
    }
}

#[test]
fn output_and_the_audit_log_are_saved_as_they_are() {
    let mut terminal = at("tool");
    terminal.play(&["user create --username bobsmith12 --role crypto-user --password bobsmith12"]);
    assert!(saved_screen(&terminal).contains("\"username\": \"bobsmith12\""));
    let mut terminal = at("before the login");
    terminal.play(&["loginHSM CO nobody99 hunter22"]);
    assert!(saved::write(&*terminal.lab.world().cluster).contains("nobody99"));
}
