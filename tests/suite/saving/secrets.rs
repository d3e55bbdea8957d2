//! Tests that a password entered in an HSM tool never appears in saved data, and that nothing else
//! is masked.

use dojo_base::{program::InputKind, saved, text::MASK};
use dojo_lab::Start;
use dojo_machine::Flavour;
use dojo_view::AuditFilter;
use dojo_world::Preset;

use crate::support::Terminal;

const LINES: &str = include_str!("secrets.txt");

/// Returns a terminal waiting at the prompt for `place`, a section heading in `secrets.txt`.
fn terminal_at(place: &str) -> Terminal {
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
        other => panic!("unknown section heading: {other}"),
    };
    terminal.play(lines);
    terminal
}

/// Concatenates everything that a lab saves or exports.
fn all_saved_data(terminal: &Terminal) -> String {
    let world = terminal.lab.world();
    let log = dojo_view::raw_audit_log(
        world.cluster.current(),
        &dojo_view::audit(world.cluster.current(), &AuditFilter::default(), usize::MAX).0,
    );
    let screen = saved::write(&terminal.stored_screen.masked_tail(usize::MAX));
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

/// Parses `secrets.txt` into `(section heading, line segments)` pairs. Each line is split at the
/// `«` and `»` marks around its passwords, so the segments at odd indexes are the passwords.
fn parse_cases() -> Vec<(&'static str, Vec<&'static str>)> {
    let mut place = "";
    let mut cases = Vec::new();
    for line in LINES.lines() {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        match line.strip_prefix('[') {
            Some(heading) => place = heading.strip_suffix(']').unwrap(),
            None => cases.push((place, line.split(['«', '»']).collect())),
        }
    }
    cases
}

/// Returns the plain text of the screen as it's saved, with passwords masked.
fn saved_screen(terminal: &Terminal) -> String {
    let screen = terminal.stored_screen.masked_tail(usize::MAX);
    screen
        .blocks()
        .flat_map(|block| &block.lines)
        .map(|line| line.plain() + "\n")
        .collect()
}

#[test]
fn saved_screen_masks_only_passwords() {
    for (place, segments) in parse_cases() {
        let mut terminal = terminal_at(place);
        let line = segments.concat();
        terminal.play(&[&line]);
        assert!(
            terminal.screen.contains(&line.replace('\t', "^I")),
            "{}",
            terminal.screen
        );

        let masked = segments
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
fn password_argument_is_never_saved() {
    for (place, segments) in parse_cases() {
        let mut terminal = terminal_at(place);
        // Answer any follow-up prompts, because the command can print more output after each one.
        for line in [&segments.concat(), "y", "i", "i", "i"] {
            terminal.play(&[line]);
            let saved = all_saved_data(&terminal);
            for password in segments.iter().skip(1).step_by(2) {
                assert!(
                    !saved.contains(&password.replace(['"', '\\'], "")),
                    "[{place}] {segments:?} after {line}"
                );
            }

            let input_kind = terminal.scene().session.unwrap().input_kind();
            if !matches!(input_kind, Some(InputKind::Confirm | InputKind::Retry)) {
                break;
            }
        }
    }
}

#[test]
fn password_at_a_hidden_prompt_is_never_saved() {
    for (place, command, prompt_count) in [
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
        let mut terminal = terminal_at(place);
        terminal.play(&[command]);
        for _ in 0..prompt_count {
            terminal.play(&["hunter22"]);
            assert!(
                !(all_saved_data(&terminal) + &terminal.screen).contains("hunter22"),
                "{command}"
            );
        }
    }
}

#[test]
fn output_and_audit_log_are_not_masked() {
    let mut terminal = terminal_at("tool");
    terminal.play(&["user create --username bobsmith12 --role crypto-user --password bobsmith12"]);
    assert!(saved_screen(&terminal).contains("\"username\": \"bobsmith12\""));

    let mut terminal = terminal_at("before the login");
    terminal.play(&["loginHSM CO nobody99 hunter22"]);
    assert!(saved::write(terminal.lab.world().cluster.current()).contains("nobody99"));
}
