//! Replays AWS's example sessions for quorum and two-factor authentication line by line, with CMU
//! in one terminal and OpenSSL in another.
//!
//! The sessions are `docs/reference/transcripts/quorum.txt` and `2fa.txt` (`docs/reference/cmu.md`
//! §11.1).

use std::fs;

use dojo_base::{
    clock::LabTime,
    console::{Effect, PromptKind},
};
use dojo_cluster::hsm::{Hsm, PublicKey, UserType};
use dojo_lab::{Driver, FIRST_TERMINAL, Input, TerminalId};
use dojo_machine::Flavour;
use dojo_world::{Preset, World};

use crate::{
    page::compare_with_page,
    support::{
        Terminal, read_instance_file, root,
        world_builder::{HOME, TestUser, WorldBuilder, write_file},
    },
};

const PASSPHRASE: &str = "kiyomizu";

/// A lab with CMU in its first terminal and a shell in a second one.
struct Session {
    terminal: Terminal,
    shell: TerminalId,
}

impl Session {
    fn new(world: Option<World>) -> Self {
        let mut terminal = Terminal::sandbox(Preset::Quorum);
        if let Some(world) = world {
            terminal.lab.set_world(world);
        }
        let shell = terminal.lab.open_shell();
        Self { terminal, shell }
    }

    fn edit_world(&mut self, change: impl FnOnce(&mut World)) {
        let mut world = self.terminal.lab.world().clone();
        change(&mut world);
        self.terminal.lab.set_world(world);
    }

    /// Runs `line` in the shell, answering any passphrase prompts. Returns the output, including
    /// those prompts.
    fn run(&mut self, line: &str) -> String {
        let mut printed = String::new();
        let lab = &mut self.terminal.lab;
        let mut driver = Driver::line(lab, self.shell, line);
        while let Some(effects) = driver.step(lab) {
            for effect in effects {
                match effect {
                    Effect::Print(text) => printed += &text.plain(),
                    Effect::Prompt(prompt) if prompt.kind == PromptKind::Hidden => {
                        printed += &prompt.text;
                        driver.send(lab.world().clock, Input::Line(PASSPHRASE.to_owned()));
                    }
                    _ => {}
                }
            }
        }
        printed
    }

    /// If `line` starts with CMU's current prompt, types the text after the prompt. A bare prompt
    /// is left for the caller to answer.
    fn type_if_prompted(&mut self, line: &str) {
        let prompt = self.terminal.prompt();
        if !prompt.is_empty()
            && let Some(typed) = line.strip_prefix(&*prompt)
            && !typed.is_empty()
        {
            self.terminal.play(&[typed]);
        }
    }
}

/// Reads a published session, dropping comments and joining lines that end with a backslash.
fn session_lines(name: &str) -> Vec<String> {
    let text = fs::read_to_string(root().join("docs/reference/transcripts").join(name))
        .unwrap()
        .replace("\\\n", "");
    text.lines()
        .filter(|line| !line.starts_with("# "))
        .map(str::to_owned)
        .collect()
}

/// Collapses each run of `openssl genrsa` progress dots to one dot, because the count is random.
fn collapse_progress_dots(text: &str) -> String {
    text.lines()
        .map(|line| match line.trim_start_matches('.') {
            "+++" if line.starts_with('.') => ".+++\n".to_owned(),
            _ => format!("{line}\n"),
        })
        .collect()
}

/// Generates and registers keys for officers 2 through 5, a step that the published session omits.
fn register_other_officers(session: &mut Session) {
    for officer in 2..=5 {
        let name = format!("officer{officer}");
        session.run(&format!("openssl genrsa -aes256 -out {name}.key 2048"));
        session.run(&format!(
            "openssl rsa -in {name}.key -outform PEM -pubout -out {name}.pub"
        ));
        let key = read_instance_file(session.terminal.lab.world(), &format!("{HOME}/{name}.pub"))
            .unwrap();
        let key = PublicKey::new(String::from_utf8(key).unwrap());
        session.edit_world(|world| {
            for address in ["10.0.2.14", "10.0.1.4"] {
                let register =
                    |hsm: &mut Hsm| hsm.register_quorum_key(UserType::Co, &name, key.clone());
                assert_eq!(
                    world.cluster.current_mut().update_hsm(address, register),
                    Some(true)
                );
            }
        });
    }
}

/// Returns the text of the published approval file (`docs/reference/hsm-model.md` §7.5).
fn approval_file() -> String {
    let reference = fs::read_to_string(root().join("docs/reference/hsm-model.md")).unwrap();
    let start = reference.find("Multi Token File Path = ").unwrap();
    reference[start..].split("```").next().unwrap().to_owned()
}

#[test]
fn quorum_session_matches_the_published_output() {
    let mut session = Session::new(None);
    let mut expected = String::new();
    // Holds the last shell command's actual and published output until the next CMU prompt.
    let mut shell = None;
    for line in session_lines("quorum.txt") {
        if let Some(typed) = line.strip_prefix("$ ") {
            if typed.starts_with("/opt/cloudhsm/bin/") {
                session.terminal.play(&[typed]);
                session.terminal.screen = session.terminal.prompt();
                shell = None;
            } else {
                shell = Some((session.run(typed), String::new()));
            }
            continue;
        }

        if line.starts_with("aws-cloudhsm>") {
            if let Some((printed, published)) = shell.take() {
                assert_eq!(
                    collapse_progress_dots(&printed),
                    collapse_progress_dots(&published)
                );
            }

            // Fill in the steps that the published session doesn't show.
            let is_second_list =
                expected.contains("registerQuorumPubKey success") && line.ends_with("listUsers");
            if is_second_list && !expected.contains("setMValue") {
                register_other_officers(&mut session);
            }
            if line.ends_with("approveToken approval.txt") {
                session.edit_world(|world| {
                    write_file(
                        world,
                        &format!("{HOME}/approval.txt"),
                        approval_file().as_bytes(),
                    );
                });
            }
            if line.ends_with("listTokens") && !expected.contains("listTokens") {
                // Advance the clock so that the token has 506 of its 600 seconds left, as it does
                // in the published output.
                session.edit_world(|world| {
                    world.clock = token_issue_time(world).plus_micros(93_900_000);
                });
            }
        }

        if let Some((_, published)) = &mut shell {
            *published += &format!("{line}\n");
        } else {
            expected += &format!("{line}\n");
            session.type_if_prompted(&line);
        }
    }

    compare_with_page(expected.trim_end(), &session.terminal.screen).unwrap_or_else(|mismatch| {
        panic!("{mismatch}\n{}", session.terminal.screen);
    });
}

/// Returns the issue time of the newest token on the first HSM, accurate to within a second.
fn token_issue_time(world: &World) -> LabTime {
    let token = world.cluster.current().nodes()[0]
        .hsm()
        .tokens()
        .last()
        .expect("the HSM should have a token");
    let age = (0..600)
        .find(|age| token.seconds_left(world.clock) == 600 - age)
        .unwrap();
    LabTime::from_micros(world.clock.micros() - age * 1_000_000)
}

#[test]
fn two_factor_session_matches_the_published_output() {
    let users = vec![
        TestUser::new("CO", "admin", "co12345"),
        TestUser::app_user(),
    ];
    let mut session = Session::new(Some(
        WorldBuilder::hsms(Flavour::Linux, &[("10.0.1.11", users)]).world(),
    ));
    session.terminal.start_cmu(Flavour::Linux);
    session.terminal.play(&["loginHSM CO admin co12345"]);
    session.terminal.screen = session.terminal.prompt();

    let mut expected = String::new();
    let mut in_shell = false;
    let mut signature = String::new();
    for line in session_lines("2fa.txt") {
        match line.strip_prefix("$ ") {
            // The published session adds the signature and public key in `vi`. Use `jq` instead.
            Some("vi authdata") => {
                let edit = format!(
                    "jq --arg s '{signature}' --arg k \"$(cat public_key.pem)\" \
                     '.Data[0].Signature = $s | .PublicKey = $k' authdata > new \
                     && mv new authdata"
                );
                assert_eq!(session.run(&edit), "");
            }
            Some(typed) => {
                let printed = session.run(typed);
                if typed.contains("pkeyutl") {
                    signature = printed.split_whitespace().collect();
                    assert_eq!(signature.len(), 344, "{printed}");
                } else if typed.starts_with("cat authdata")
                    && signature.is_empty()
                    && !typed.contains('|')
                {
                    assert!(
                        printed.starts_with(
                            "{\n \"Version\":\"1.0\",\n \"PublicKey\":\"\",\n \"Data\":[\n {\n \
                             \"HsmId\": \"hsm-"
                        ),
                        "{printed}"
                    );
                    assert!(
                        printed.ends_with("\",\n \"Signature\": \"\"\n }\n ]\n}\n"),
                        "{printed}"
                    );
                }
                in_shell = true;
            }
            None => {
                // An empty line after the shell commands stands for pressing Enter in CMU.
                if in_shell && line.is_empty() {
                    in_shell = false;
                    session.terminal.play(&[""]);
                }
                if in_shell {
                    continue;
                }
                if line.is_empty() && session.terminal.prompt() == "Enter filename:" {
                    session.run("jq -r '.Data[0].Digest' authdata | base64 -d > digest1.bin");
                    let signed = session.run(
                        "openssl pkeyutl -sign -in digest1.bin -inkey private_key.pem \
                         -pkeyopt digest:sha256 | base64 -w0",
                    );
                    session.run(&format!(
                        "jq --arg s '{signed}' '.Data[0].Signature = $s' authdata > new \
                         && mv new authdata"
                    ));
                    session.terminal.play(&[""]);
                }
                expected += &format!("{line}\n");
                session.type_if_prompted(&line);
            }
        }
    }

    let screen = session.terminal.screen.clone();
    compare_with_page(expected.trim_end(), &screen)
        .unwrap_or_else(|mismatch| panic!("{mismatch}\n{screen}"));
    assert!(session.terminal.lab.session(FIRST_TERMINAL).is_some());
}
