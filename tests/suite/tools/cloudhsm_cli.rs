//! CloudHSM CLI on clusters that are not as they should be: what it prints, and what changes. Its ordinary answers are
//! in `tests/transcripts`.

use std::collections::BTreeSet;

use hsm_dojo::{
    cloud::Fault,
    host::{ClientPaths, Flavour, NodeChange, Preset},
    hsm::UserType,
    lab::{Effect, FIRST_TERMINAL, Input, Start},
    saved::{self, Value},
};

use crate::support::Terminal;

const START: &str = "/opt/cloudhsm/bin/cloudhsm-cli interactive";
const PROMPT: &str = "aws-cloudhsm > ";
const LOGIN: &str = "login --username admin --role admin --password co12345";
const CREATE: &str = "user create --username alice --role crypto-user --password Kiyomizu7";

/// The tool at its prompt.
struct Tool {
    terminal: Terminal,
}

impl Tool {
    fn new(preset: Preset) -> Self {
        let mut tool = Self {
            terminal: Terminal::sandbox(preset),
        };
        tool.terminal.play(&[START]);
        assert_eq!(tool.terminal.prompt(), PROMPT, "{}", tool.terminal.screen);
        tool
    }

    /// Types a line, and returns what is printed before the next prompt.
    fn prints(&mut self, line: &str) -> String {
        self.terminal.screen.clear();
        self.terminal.play(&[line]);
        let printed = self
            .terminal
            .screen
            .strip_suffix(&self.terminal.prompt())
            .unwrap();
        printed.split_once('\n').unwrap().1.to_owned()
    }

    /// Types a command, and returns what is in its answer. The answer must be JSON to the last line.
    fn answer(&mut self, line: &str) -> Result<Value, String> {
        let printed = self.prints(line);
        let answer: Value =
            saved::parse(&printed).unwrap_or_else(|error| panic!("{line}: {error}: {printed}"));
        match (answer["error_code"].as_u64(), &answer["data"]) {
            (Some(0), data) => Ok(data.clone()),
            (Some(1), Value::String(text)) => Err(text.clone()),
            _ => panic!("{line}: {printed}"),
        }
    }

    /// The row of a user, as `<role> <locked> <coverage>`.
    fn user(&mut self, name: &str) -> Option<String> {
        let users = self.answer("user list").unwrap();
        let row = users["users"]
            .as_array()
            .unwrap()
            .iter()
            .find(|row| row["username"] == name)?;
        let word = |key: &str| row[key].as_str().unwrap();
        Some([word("role"), word("locked"), word("cluster-coverage")].join(" "))
    }

    fn fault(&mut self, address: &str, words: &str) {
        let change = NodeChange::Faults(vec![Fault::find(words).unwrap()]);
        self.terminal.apply(Input::Fault {
            address: address.to_owned(),
            change,
        });
    }

    fn restart(&mut self) {
        self.terminal.play(&["quit", START]);
        assert_eq!(self.terminal.prompt(), PROMPT);
    }
}

const SECOND: &str = "10.0.3.11";

#[test]
fn a_user_who_was_created_while_an_hsm_was_missing_is_inconsistent_until_created_again() {
    let mut tool = Tool::new(Preset::ThreeHsms);
    tool.answer(LOGIN).unwrap();
    tool.fault(SECOND, "unreachable");
    assert_eq!(
        tool.answer(CREATE),
        Err("HSM is disconnected".to_owned()),
        "one of three has not answered"
    );
    assert_eq!(
        tool.user("alice").unwrap(),
        "crypto-user false full",
        "on all that are connected"
    );
    tool.fault(SECOND, "healthy");
    tool.restart();
    assert_eq!(
        tool.user("alice").unwrap(),
        "crypto-user false inconsistent"
    );
    tool.answer(LOGIN).unwrap();
    let change = "user change-password --username alice --role crypto-user --password Ryoanji-8";
    assert_eq!(
        tool.answer(change),
        Err("Specified user is inconsistent across the cluster".to_owned())
    );
    tool.answer(CREATE).unwrap();
    assert_eq!(tool.user("alice").unwrap(), "crypto-user false full");
    assert_eq!(tool.answer(CREATE), Err("User already exists".to_owned()));
    tool.answer(change).unwrap();
}

#[test]
fn an_added_hsm_is_found_at_the_next_start() {
    let mut tool = Tool::new(Preset::ThreeHsms);
    tool.answer(LOGIN).unwrap();
    tool.terminal.apply(Input::AddHsm);
    tool.answer(CREATE).unwrap();
    assert_eq!(tool.user("alice").unwrap(), "crypto-user false full");
    tool.restart();
    assert_eq!(
        tool.user("alice").unwrap(),
        "crypto-user false inconsistent"
    );
    tool.answer(LOGIN).unwrap();
    tool.answer("user delete --username alice --role crypto-user")
        .unwrap();
    assert_eq!(tool.user("alice"), None);
    let nodes = tool.terminal.lab.world().cluster.nodes().iter();
    assert_eq!(
        nodes
            .map(|node| node.hsm().node_id())
            .collect::<BTreeSet<_>>()
            .len(),
        4
    );
}

#[test]
fn a_slow_hsm_takes_its_time() {
    let mut tool = Tool::new(Preset::Single);
    tool.fault("10.0.2.9", "slow");
    let (mut lab, mut screen) = (tool.terminal.lab, tool.terminal.stored);
    let now = lab.world().clock;
    let started = lab.apply(now, FIRST_TERMINAL, Input::Line(LOGIN.to_owned()));
    let Some(Effect::WakeAt(due)) = started.last() else {
        panic!("{started:?}")
    };
    screen.apply(&started[started.len() - 1]);
    assert_eq!(screen.prompt(), None, "nobody can type now");
    assert_eq!(
        lab.apply(now, FIRST_TERMINAL, Input::Tick),
        [Effect::WakeAt(*due)],
        "it is too early"
    );
    let done = lab.apply(*due, FIRST_TERMINAL, Input::Tick);
    assert!(
        done.iter().any(|effect| matches!(effect, Effect::Print(_))),
        "{done:?}"
    );
}

#[test]
fn wrong_passwords_are_spread_over_the_hsms() {
    for (preset, tries) in [(Preset::Single, 6), (Preset::ThreeHsms, 18)] {
        let mut tool = Tool::new(preset);
        for attempt in 1..=tries {
            let wrong = tool.answer("login --username admin --role admin --password wrong-one");
            assert_eq!(
                wrong,
                Err("Incorrect authentication credentials.".to_owned())
            );
            let locked = tool.user("admin").unwrap();
            let expected = match attempt {
                all if all == tries => "admin true full",
                some if some > tries - 3 && tries > 6 => "admin inconsistent full",
                _ => "admin false full",
            };
            assert_eq!(locked, expected, "{attempt} of {tries}");
        }
        assert!(tool.answer(LOGIN).is_err());
    }
}

#[test]
fn an_activation_needs_an_hsm_that_answers() {
    let activate = "cluster activate --password Kiyomizu7";
    let mut tool = Tool::new(Preset::Activation);
    tool.fault("10.0.1.12", "unreachable");
    assert_eq!(tool.answer(activate), Err("HSM is disconnected".to_owned()));
    tool.fault("10.0.1.12", "slow");
    assert_eq!(
        tool.answer(activate),
        Err("HSM is disconnected".to_owned()),
        "a lost connection stays lost"
    );
    assert_eq!(tool.terminal.state(), "INITIALIZED");
    let before = tool.terminal.lab.world().clock;
    tool.restart();
    assert_eq!(
        tool.answer(activate).unwrap(),
        "Cluster activation successful"
    );
    assert!(
        tool.terminal.lab.world().clock.micros() - before.micros() > 4_000_000,
        "an HSM that is slow is waited for"
    );
    assert_eq!(tool.terminal.state(), "ACTIVE");
    assert_eq!(
        tool.answer(activate),
        Err("Cluster has already been activated".to_owned())
    );
}

#[test]
fn a_start_says_what_is_wrong() {
    let config = Flavour::Linux.cli_config();
    for (lines, answer) in [
        (
            &["sudo /opt/cloudhsm/bin/configure-cli -a 10.9.9.9"][..],
            "Failed to initialize hsm1 context",
        ),
        (
            &["sudo /opt/cloudhsm/bin/configure-cli -a %%HSM_IP_ADDRESS%%"],
            "Config key hostname has invalid value %%HSM_IP_ADDRESS%%",
        ),
        (
            &[
                "sudo /opt/cloudhsm/bin/configure-cli --hsm-ca-cert /opt/cloudhsm/etc/customerRootCA.crt",
            ],
            "Could not read configuration-referenced file hsm_ca_file at location /opt/cloudhsm/etc/customerRootCA.crt: No such file or directory",
        ),
        (
            &["sudo /opt/cloudhsm/bin/configure-cli --hsm-ca-cert /opt/cloudhsm/etc/client.crt"],
            "Failed to initialize hsm1 context",
        ),
        (
            &["sudo cp /opt/cloudhsm/etc/client.crt /opt/cloudhsm/etc/cloudhsm-cli.cfg"],
            "Could not read configuration file at location /opt/cloudhsm/etc/cloudhsm-cli.cfg",
        ),
    ] {
        let mut terminal = Terminal::sandbox(Preset::Single);
        terminal.play(lines);
        assert!(!terminal.screen.contains("rror"), "{}", terminal.screen);
        terminal.screen.clear();
        terminal.play(&[START]);
        let expected = format!("{START}\n{answer}\n{}", terminal.prompt());
        assert_eq!(terminal.screen, expected, "{lines:?}");
        assert!(terminal.lab.world().cluster.clients().is_empty());
    }
    assert_eq!(config, "/opt/cloudhsm/etc/cloudhsm-cli.cfg");
}

#[test]
fn the_trust_anchor_may_have_the_name_of_today() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&[
        "sudo cp /opt/cloudhsm/etc/customerCA.crt /opt/cloudhsm/etc/customerRootCA.crt",
        "sudo /opt/cloudhsm/bin/configure-cli -a 10.0.2.9 --hsm-ca-cert /opt/cloudhsm/etc/customerRootCA.crt",
        START,
    ]);
    assert_eq!(terminal.prompt(), PROMPT, "{}", terminal.screen);
}

#[test]
fn a_single_command_logs_in_with_its_environment() {
    let tool = "/opt/cloudhsm/bin/cloudhsm-cli";
    let create = &format!("{tool} {CREATE}");
    let printed = |lines: &[&str]| {
        let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
        terminal.play(&lines[..lines.len() - 1]);
        terminal.screen.clear();
        terminal.play(&lines[lines.len() - 1..]);
        assert_eq!(terminal.scene().session.unwrap().program(), "shell");
        let shown = terminal
            .screen
            .strip_suffix(&terminal.prompt())
            .unwrap()
            .split_once('\n')
            .unwrap()
            .1
            .to_owned();
        (
            shown,
            terminal
                .lab
                .world()
                .cluster
                .at(SECOND)
                .unwrap()
                .user(UserType::Cu, "alice")
                .is_some(),
        )
    };
    let refusal = |text: &str| {
        (
            format!("{{\n  \"error_code\": 1,\n  \"data\": \"{text}\"\n}}\n"),
            false,
        )
    };
    let (role, pin) = (
        "export CLOUDHSM_ROLE=admin",
        "export CLOUDHSM_PIN=admin:co12345",
    );
    assert!(printed(&[role, pin, create]).1);
    assert_eq!(printed(&[create]), refusal("User is not logged in"));
    assert_eq!(
        printed(&[role, create]),
        refusal("Environment variable CLOUDHSM_PIN is missing or invalid")
    );
    assert_eq!(
        printed(&[pin, create]),
        refusal("Environment variable CLOUDHSM_ROLE is missing or invalid")
    );
    let swapped = "export CLOUDHSM_PIN=co12345";
    assert_eq!(
        printed(&[role, swapped, create]),
        refusal("Environment variable CLOUDHSM_PIN is missing or invalid")
    );
    let wrong = "export CLOUDHSM_PIN=admin:co54321";
    assert_eq!(
        printed(&[role, wrong, create]),
        refusal("Incorrect authentication credentials.")
    );
    let info = printed(&[role, wrong, &format!("{tool} cluster hsm-info")]).0;
    assert!(
        info.contains("\"error_code\": 0"),
        "it needs no login: {info}"
    );
    let sudo = &format!("sudo {create}");
    assert_eq!(
        printed(&[role, pin, sudo]),
        refusal("User is not logged in"),
        "sudo passes no variables on"
    );
}

#[test]
fn blanks_around_the_sign_of_an_assignment_are_refused_as_bash_refuses_them() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.screen.clear();
    terminal.play(&["export CLOUDHSM_ROLE = admin"]);
    assert!(
        terminal
            .screen
            .contains("-bash: export: `=': not a valid identifier\n"),
        "{}",
        terminal.screen
    );
}

#[test]
fn passwords_have_8_to_32_characters_and_two_equal_entries() {
    for (first, second, outcome) in [
        (
            "sevench",
            "sevench",
            Err("Password must be between 8 and 32 characters"),
        ),
        ("eight-ch", "eight-ch", Ok("Cluster activation successful")),
        ("eight-ch", "eight-cH", Err("Passwords do not match")),
        ("", "", Err("Password must be between 8 and 32 characters")),
    ] {
        let mut tool = Tool::new(Preset::Activation);
        tool.terminal.play(&["cluster activate", first]);
        let printed = tool.prints(second);
        let text = outcome.unwrap_or_else(|text| text);
        assert_eq!(
            printed,
            format!(
                "{{\n  \"error_code\": {},\n  \"data\": \"{text}\"\n}}\n",
                outcome.is_err() as u8
            )
        );
        assert_eq!(tool.terminal.state() == "ACTIVE", outcome.is_ok());
    }
    for (length, fits) in [(32, true), (33, false)] {
        let mut tool = Tool::new(Preset::Activation);
        let outcome = tool.answer(&format!(
            "cluster activate --password {}",
            "x".repeat(length)
        ));
        assert_eq!(outcome.is_ok(), fits, "{length}");
    }
}

#[test]
fn a_command_can_be_given_up_at_each_prompt() {
    for key in ["^D", "^C"] {
        for answers in [
            &["cluster activate"][..],
            &["cluster activate", "Kiyomizu7"],
        ] {
            let mut tool = Tool::new(Preset::Activation);
            tool.terminal.play(answers);
            tool.terminal.play(&[key]);
            let at_prompt = if key == "^D" { "cloudhsm-cli" } else { "shell" };
            assert_eq!(tool.terminal.scene().session.unwrap().program(), at_prompt);
            assert_eq!(tool.terminal.state(), "INITIALIZED");
        }
    }
    let mut tool = Tool::new(Preset::Activation);
    tool.terminal.screen.clear();
    tool.terminal.play(&["^D"]);
    assert_eq!(tool.terminal.scene().session.unwrap().program(), "shell");
}

#[test]
fn windows_has_the_tool_at_its_path() {
    let mut terminal = Terminal::new(Start::sandbox(Preset::Activation, Flavour::Windows, 1));
    terminal.play(&[
        r"cd bin",
        r"configure-cli.exe -a 10.0.1.12",
        "cloudhsm-cli.exe interactive",
    ]);
    assert_eq!(terminal.prompt(), PROMPT, "{}", terminal.screen);
    terminal.play(&["cluster activate", "Kiyomizu7", "Kiyomizu7", "quit"]);
    assert_eq!(terminal.state(), "ACTIVE");
}
