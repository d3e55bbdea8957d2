//! Tests how a CMU session starts and ends, and its help. `tests/transcripts` has the exact output
//! of its commands.

use dojo_base::console::Effect;
use dojo_cluster::{
    hsm::Client,
    inferred::{CONNECTION_REFUSED, UNKNOWN_COMMAND, fill},
};
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab, Start, TerminalId};
use dojo_machine::Flavour;
use dojo_world::Preset;

use super::helpers::output_of;
use crate::support::{Terminal, assert_contains, read_instance_file};

#[test]
fn control_characters_are_escaped_in_the_echo_and_the_error() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    terminal.play(&["\u{1b}[2J x"]);
    let error = fill(UNKNOWN_COMMAND, &[("word", "^[[2J")]);
    assert_eq!(
        terminal.screen,
        format!("aws-cloudhsm>^[[2J x\n{error}\naws-cloudhsm>")
    );
}

#[test]
fn help_describes_every_command_that_it_lists() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    let names = output_of(&mut terminal, "help");
    assert_contains(&names, "\nloginHSM\n");
    for name in names.lines() {
        let help = output_of(&mut terminal, &format!("help {name}"));
        assert!(help.starts_with(name), "{help}");
        assert_contains(&help, "\nDescription\n***********\n");
    }
}

/// Drives a standalone CMU until it prompts or exits, and returns the accumulated `effects`.
///
/// Serves `text` when CMU requests the file `name`. Other files come from the client instance.
fn run_until_idle<'a>(
    lab: &mut Lab,
    terminal: TerminalId,
    effects: &'a mut Vec<Effect>,
    (name, text): (&str, &str),
) -> &'a [Effect] {
    let mut driver = Driver::after(terminal, std::mem::take(effects));
    while let Some(more) = driver.step(lab) {
        // Drop the request that this step answered.
        effects.pop();
        effects.extend(more);
        if let Some(Effect::ReadFile(path)) = effects.last() {
            let file = if path == name {
                Ok(text.as_bytes().to_vec())
            } else {
                read_instance_file(lab.world(), path)
            };
            driver.send(lab.world().clock, Input::File(file));
        }
    }
    effects
}

/// Starts a standalone CMU with `config` as its configuration file. Returns its output and, if it
/// exited, its exit status.
fn start_with_config(config: &str) -> (String, Option<i32>) {
    let mut lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    let mut effects = lab.open_cmu(FIRST_TERMINAL, Client(7), &["my.cfg".to_owned()]);
    let effects = run_until_idle(&mut lab, FIRST_TERMINAL, &mut effects, ("my.cfg", config));

    let mut printed = String::new();
    let mut status = None;
    for effect in effects {
        match effect {
            Effect::Print(text) => printed += &text.plain(),
            Effect::Exit(code) => status = Some(*code),
            _ => {}
        }
    }
    if status.is_some() {
        assert!(
            lab.world().cluster.current().clients().is_empty(),
            "CMU should close its sessions when it exits"
        );
    }
    (printed, status)
}

#[test]
fn cmu_exits_if_any_server_is_unreachable() {
    // See `docs/reference/host.md` §11.1 and `docs/reference/cmu.md` §3.5.
    let servers = concat!(
        r#"{"servers": [{"name": "a", "hostname": "10.0.2.9"}, "#,
        r#"{"name": "b", "hostname": "10.0.9.9"}]}"#,
    );
    let expected = "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server 'a': hostname '10.0.2.9', port 2225...
Connected to server 'a': hostname '10.0.2.9', port 2225.
E2E enabled on server 0(a)

Connecting to server 'b': hostname '10.0.9.9', port 2225...
Connection to server 10.0.9.9(10.0.9.9) on port 2225 failed:Connection timed out
Connection to one of servers failed, exiting...
";
    assert_eq!(start_with_config(servers), (expected.to_owned(), Some(1)));

    let port = r#"{"servers": [{"name": "a", "hostname": "10.0.2.9", "port": 2223}]}"#;
    let (printed, status) = start_with_config(port);
    assert!(printed.ends_with(&format!(
        "\nConnection to server 10.0.2.9(10.0.2.9) on port 2223 failed:{CONNECTION_REFUSED}\n\
         Connection to one of servers failed, exiting...\n"
    )));
    assert_eq!(status, Some(1));
}

#[test]
fn ctrl_c_exits_cmu_at_every_prompt() {
    for lines in [
        &[][..],
        &["loginHSM PRECO admin -hpswd"],
        &["changePswd PRECO admin NewPassword1"],
        &["changePswd PRECO admin NewPassword1", "y"],
        &["changePswd PRECO admin -hpswd", "NewPassword1"],
    ] {
        let mut terminal = Terminal::cmu(Preset::Activation);
        terminal.play(lines);
        terminal.play(&["^C"]);
        assert!(
            terminal.screen.ends_with("^C\n[ec2-user@ip-10-0-0-10 ~]$ "),
            "{lines:?}: {}",
            terminal.screen
        );
        assert_eq!(terminal.cluster_state(), "INITIALIZED");
        assert!(terminal.lab.world().cluster.current().clients().is_empty());
    }
}
