//! The published sessions on quorum and two-factor authentication, replayed line by line: the utility in one terminal,
//! OpenSSL in another one (`docs/reference/transcripts/quorum.txt` and `2fa.txt`; `docs/reference/cmu.md` 11.1).

use std::fs;

use hsm_dojo::{
    clock::LabTime,
    host::{Flavour, Preset, World},
    hsm::{PublicKey, UserType},
    lab::{Effect, FIRST_TERMINAL, Input, PromptKind, TerminalId},
};

use crate::{
    support::{
        Terminal, file,
        world_builder::{Account, WorldBuilder},
    },
    tools::{
        quorum::{HOME, put},
        transcript_files::compare_page,
    },
};

const PASSPHRASE: &str = "kiyomizu";

/// The two terminals of a session.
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

    fn change(&mut self, change: impl FnOnce(&mut World)) {
        let mut world = self.terminal.lab.world().clone();
        change(&mut world);
        self.terminal.lab.set_world(world);
    }

    /// Runs a line of the shell, and returns what it prints, with the questions for a passphrase.
    fn run(&mut self, line: &str) -> String {
        let mut printed = String::new();
        let mut input = Input::Line(line.to_owned());
        loop {
            let mut next = None;
            let now = self.terminal.lab.world().clock;
            for effect in self.terminal.lab.apply(now, self.shell, input) {
                match effect {
                    Effect::Print(text) => printed += &text.plain(),
                    Effect::WakeAt(_) => next = Some(Input::Tick),
                    Effect::Prompt(prompt) if prompt.kind == PromptKind::Hidden => {
                        printed += &prompt.text;
                        next = Some(Input::Line(PASSPHRASE.to_owned()));
                    }
                    _ => {}
                }
            }
            match next {
                Some(next) => input = next,
                None => return printed,
            }
        }
    }

    /// Types what stands behind the present prompt of the utility. A single Enter is an empty line of its own.
    fn type_behind_prompt(&mut self, line: &str) {
        let prompt = self.terminal.prompt();
        if let Some(typed) = line
            .strip_prefix(&*prompt)
            .filter(|typed| !prompt.is_empty() && !typed.is_empty())
        {
            self.terminal.play(&[typed]);
        }
    }
}

/// Returns the lines of a published session, without its comments. A line of the shell may go on in the next one.
fn lines(name: &str) -> Vec<String> {
    let text = fs::read_to_string(format!("docs/reference/transcripts/{name}"))
        .unwrap()
        .replace("\\\n", "");
    text.lines()
        .filter(|line| !line.starts_with("# "))
        .map(str::to_owned)
        .collect()
}

/// Returns text with the same progress for every key: the number of dots is chance.
fn without_chance(text: &str) -> String {
    let dots = |line: &str| match line.trim_start_matches('.') {
        "+++" if line.starts_with('.') => ".+++\n".to_owned(),
        _ => format!("{line}\n"),
    };
    text.lines().map(dots).collect()
}

/// Makes the keys of the other officers, and registers them.
fn register_others(session: &mut Session) {
    for officer in 2..=5 {
        let name = format!("officer{officer}");
        session.run(&format!("openssl genrsa -aes256 -out {name}.key 2048"));
        session.run(&format!(
            "openssl rsa -in {name}.key -outform PEM -pubout -out {name}.pub"
        ));
        let key = file(session.terminal.lab.world(), &format!("{HOME}/{name}.pub")).unwrap();
        let key = PublicKey::new(String::from_utf8(key).unwrap());
        session.change(|world| {
            for address in ["10.0.2.14", "10.0.1.4"] {
                let register = |hsm: &mut hsm_dojo::hsm::Hsm| {
                    hsm.register_quorum_key(UserType::Co, &name, key.clone())
                };
                assert_eq!(world.cluster.change_device(address, register), Some(true));
            }
        });
    }
}

/// The lines of the published approval file (`docs/reference/hsm-model.md` 7.5).
fn approval_file() -> String {
    let reference = fs::read_to_string("docs/reference/hsm-model.md").unwrap();
    let start = reference.find("Multi Token File Path = ").unwrap();
    reference[start..].split("```").next().unwrap().to_owned()
}

#[test]
fn the_session_on_quorum() {
    let mut session = Session::new(None);
    let (mut expected, mut shell) = (String::new(), None);
    for line in lines("quorum.txt") {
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
                assert_eq!(without_chance(&printed), without_chance(&published));
            }
            let is_second_list =
                expected.contains("registerQuorumPubKey success") && line.ends_with("listUsers");
            if is_second_list && !expected.contains("setMValue") {
                register_others(&mut session);
            }
            if line.ends_with("approveToken approval.txt") {
                session.change(|world| {
                    put(
                        world,
                        &format!("{HOME}/approval.txt"),
                        approval_file().as_bytes(),
                    )
                });
            }
            if line.ends_with("listTokens") && !expected.contains("listTokens") {
                // The page shows 506 seconds of 600.
                session.change(|world| world.clock = issued(world).plus_micros(93_900_000));
            }
        }
        match &mut shell {
            Some((_, published)) => *published += &format!("{line}\n"),
            None => {
                expected += &format!("{line}\n");
                session.type_behind_prompt(&line);
            }
        }
    }
    compare_page(expected.trim_end(), &session.terminal.screen).unwrap_or_else(|why| {
        panic!("{why}\n{}", session.terminal.screen);
    });
}

/// Returns when the last token of the first HSM was issued.
fn issued(world: &World) -> LabTime {
    let token = world.cluster.nodes()[0]
        .hsm()
        .tokens()
        .last()
        .expect("there is a token");
    let age = (0..600)
        .find(|age| token.seconds_left(world.clock) == 600 - age)
        .unwrap();
    LabTime::from_micros(world.clock.micros() - age * 1_000_000)
}

#[test]
fn the_session_on_two_factor_authentication() {
    let users = vec![Account::new("CO", "admin", "co12345"), Account::app_user()];
    let mut session = Session::new(Some(
        WorldBuilder::hsms(Flavour::Linux, &[("10.0.1.11", users)]).world(),
    ));
    session.terminal.start_cmu(Flavour::Linux);
    session.terminal.play(&["loginHSM CO admin co12345"]);
    session.terminal.screen = session.terminal.prompt();
    let (mut expected, mut in_shell, mut signature) = (String::new(), false, String::new());
    for line in lines("2fa.txt") {
        match line.strip_prefix("$ ") {
            // The editor writes what the next `cat` shows.
            Some("vi authdata") => {
                let text = format!(
                    "jq --arg s '{signature}' --arg k \"$(cat public_key.pem)\" '.Data[0].Signature = $s | .PublicKey = $k' authdata > new && mv new authdata"
                );
                assert_eq!(session.run(&text), "");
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
                            "{\n \"Version\":\"1.0\",\n \"PublicKey\":\"\",\n \"Data\":[\n {\n \"HsmId\": \"hsm-"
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
                // The answer is Enter, and an empty line stands before the success.
                if in_shell && line.is_empty() {
                    in_shell = false;
                    session.terminal.play(&[""]);
                }
                if in_shell {
                    continue;
                }
                if line.is_empty() && session.terminal.prompt() == "Enter filename:" {
                    session.run("jq -r '.Data[0].Digest' authdata | base64 -d > digest1.bin");
                    let signed = session.run("openssl pkeyutl -sign -in digest1.bin -inkey private_key.pem -pkeyopt digest:sha256 | base64 -w0");
                    session.run(&format!(
                        "jq --arg s '{signed}' '.Data[0].Signature = $s' authdata > new && mv new authdata"
                    ));
                    session.terminal.play(&[""]);
                }
                expected += &format!("{line}\n");
                session.type_behind_prompt(&line);
            }
        }
    }
    let shown = session.terminal.screen.clone();
    compare_page(expected.trim_end(), &shown).unwrap_or_else(|why| panic!("{why}\n{shown}"));
    assert!(session.terminal.lab.session(FIRST_TERMINAL).is_some());
}
