//! Tests CloudHSM CLI with faulty HSMs, broken configurations, and bad credentials. The files in
//! `tests/transcripts` cover its normal output.

use std::collections::BTreeSet;

use dojo_base::{
    console::Effect,
    saved::{self, Value},
};
use dojo_cluster::{cloud::Fault, hsm::UserType};
use dojo_lab::{FIRST_TERMINAL, Input, Start};
use dojo_machine::Flavour;
use dojo_world::{ClientPaths, Preset};

use crate::{
    support::{Terminal, assert_contains, assert_not_contains},
    tools::helpers::{cli_error, output_of, set_fault},
};

const START: &str = "/opt/cloudhsm/bin/cloudhsm-cli interactive";
const PROMPT: &str = "aws-cloudhsm > ";
const LOGIN: &str = "login --username admin --role admin --password co12345";
const CREATE: &str = "user create --username alice --role crypto-user --password Kiyomizu7";

/// The IP address of the second HSM in [`Preset::ThreeHsms`].
const SECOND: &str = "10.0.3.11";

struct Cli {
    terminal: Terminal,
}

impl Cli {
    fn new(preset: Preset) -> Self {
        let mut cli = Self {
            terminal: Terminal::sandbox(preset),
        };
        cli.terminal.play(&[START]);
        assert_eq!(cli.terminal.prompt(), PROMPT, "{}", cli.terminal.screen);
        cli
    }

    /// Runs a command and returns the response's `data` field, or the error message if it fails.
    /// Panics if the output isn't JSON.
    fn run(&mut self, line: &str) -> Result<Value, String> {
        let printed = output_of(&mut self.terminal, line);
        let response: Value =
            saved::parse(&printed).unwrap_or_else(|error| panic!("{line}: {error}: {printed}"));
        match (response["error_code"].as_u64(), &response["data"]) {
            (Some(0), data) => Ok(data.clone()),
            (Some(1), Value::String(text)) => Err(text.clone()),
            _ => panic!("{line}: {printed}"),
        }
    }

    /// Summarizes a user's entry in `user list` as `<role> <locked> <coverage>`. Returns `None` if
    /// the user isn't listed.
    fn user_summary(&mut self, name: &str) -> Option<String> {
        let users = self.run("user list").unwrap();
        let row = users["users"]
            .as_array()
            .unwrap()
            .iter()
            .find(|row| row["username"] == name)?;
        let field = |key: &str| row[key].as_str().unwrap();
        Some([field("role"), field("locked"), field("cluster-coverage")].join(" "))
    }

    fn set_fault(&mut self, address: &str, fault: &str) {
        set_fault(&mut self.terminal, address, Fault::parse(fault).unwrap());
    }

    fn restart(&mut self) {
        self.terminal.play(&["quit", START]);
        assert_eq!(self.terminal.prompt(), PROMPT);
    }
}

#[test]
fn user_created_during_an_outage_is_inconsistent_until_recreated() {
    let mut cli = Cli::new(Preset::ThreeHsms);
    cli.run(LOGIN).unwrap();
    cli.set_fault(SECOND, "unreachable");
    assert_eq!(
        cli.run(CREATE),
        Err("HSM is disconnected".to_owned()),
        "one of the three HSMs didn't respond"
    );
    assert_eq!(
        cli.user_summary("alice").unwrap(),
        "crypto-user false full",
        "coverage counts only the connected HSMs"
    );

    cli.set_fault(SECOND, "healthy");
    cli.restart();
    assert_eq!(
        cli.user_summary("alice").unwrap(),
        "crypto-user false inconsistent"
    );
    cli.run(LOGIN).unwrap();
    let change = "user change-password --username alice --role crypto-user --password Ryoanji-8";
    assert_eq!(
        cli.run(change),
        Err("Specified user is inconsistent across the cluster".to_owned())
    );

    cli.run(CREATE).unwrap();
    assert_eq!(cli.user_summary("alice").unwrap(), "crypto-user false full");
    assert_eq!(cli.run(CREATE), Err("User already exists".to_owned()));
    cli.run(change).unwrap();
}

#[test]
fn added_hsm_is_discovered_on_restart() {
    let mut cli = Cli::new(Preset::ThreeHsms);
    cli.run(LOGIN).unwrap();
    cli.terminal.apply(Input::AddHsm);
    cli.run(CREATE).unwrap();
    assert_eq!(cli.user_summary("alice").unwrap(), "crypto-user false full");

    cli.restart();
    assert_eq!(
        cli.user_summary("alice").unwrap(),
        "crypto-user false inconsistent"
    );
    cli.run(LOGIN).unwrap();
    cli.run("user delete --username alice --role crypto-user")
        .unwrap();
    assert_eq!(cli.user_summary("alice"), None);

    let nodes = cli.terminal.cluster().nodes();
    let node_ids: BTreeSet<_> = nodes.iter().map(|node| node.hsm().node_id()).collect();
    assert_eq!(node_ids.len(), 4);
}

#[test]
fn slow_hsm_delays_the_response() {
    let mut cli = Cli::new(Preset::Single);
    cli.set_fault("10.0.2.9", "slow");
    let mut lab = cli.terminal.lab;
    let mut screen = cli.terminal.stored_screen;
    let now = lab.world().clock;

    let started = lab.apply(now, FIRST_TERMINAL, Input::Line(LOGIN.to_owned()));
    let Some(Effect::WakeAt(due)) = started.last() else {
        panic!("{started:?}")
    };
    screen.apply(&started[started.len() - 1]);
    assert_eq!(
        screen.prompt(),
        None,
        "there's no prompt while the command runs"
    );
    assert_eq!(
        lab.apply(now, FIRST_TERMINAL, Input::Tick),
        [Effect::WakeAt(*due)],
        "an early tick changes nothing"
    );

    let effects = lab.apply(*due, FIRST_TERMINAL, Input::Tick);
    assert!(
        effects
            .iter()
            .any(|effect| matches!(effect, Effect::Print(_))),
        "{effects:?}"
    );
}

#[test]
fn failed_logins_are_spread_across_hsms() {
    // Login attempts rotate among the HSMs, and each failure counts against only one HSM. An HSM
    // locks the user out after six failures, so a three-HSM cluster allows 18.
    for (preset, tries) in [(Preset::Single, 6), (Preset::ThreeHsms, 18)] {
        let mut cli = Cli::new(preset);
        for attempt in 1..=tries {
            let result = cli.run("login --username admin --role admin --password wrong-one");
            assert_eq!(
                result,
                Err("Incorrect authentication credentials.".to_owned())
            );

            let locked = cli.user_summary("admin").unwrap();
            let expected = if attempt == tries {
                "admin true full"
            } else if attempt > tries - 3 && tries > 6 {
                "admin inconsistent full"
            } else {
                "admin false full"
            };
            assert_eq!(locked, expected, "{attempt} of {tries}");
        }
        assert!(cli.run(LOGIN).is_err());
    }
}

#[test]
fn activation_needs_a_reachable_hsm() {
    let activate = "cluster activate --password Kiyomizu7";
    let mut cli = Cli::new(Preset::Activation);
    cli.set_fault("10.0.1.12", "unreachable");
    assert_eq!(cli.run(activate), Err("HSM is disconnected".to_owned()));
    cli.set_fault("10.0.1.12", "slow");
    assert_eq!(
        cli.run(activate),
        Err("HSM is disconnected".to_owned()),
        "a lost connection stays lost"
    );
    assert_eq!(cli.terminal.cluster_state(), "INITIALIZED");

    let before = cli.terminal.lab.world().clock;
    cli.restart();
    assert_eq!(cli.run(activate).unwrap(), "Cluster activation successful");
    assert!(
        cli.terminal.lab.world().clock.micros() - before.micros() > 4_000_000,
        "CloudHSM CLI waits for a slow HSM"
    );
    assert_eq!(cli.terminal.cluster_state(), "ACTIVE");
    assert_eq!(
        cli.run(activate),
        Err("Cluster has already been activated".to_owned())
    );
}

#[test]
fn startup_reports_configuration_errors() {
    let config = Flavour::Linux.cli_config();
    for (lines, error) in [
        (
            &["sudo /opt/cloudhsm/bin/configure-cli -a 10.9.9.9"][..],
            "Failed to initialize hsm1 context",
        ),
        (
            &["sudo /opt/cloudhsm/bin/configure-cli -a %%HSM_IP_ADDRESS%%"],
            "Config key hostname has invalid value %%HSM_IP_ADDRESS%%",
        ),
        (
            &["sudo /opt/cloudhsm/bin/configure-cli --hsm-ca-cert \
               /opt/cloudhsm/etc/customerRootCA.crt"],
            "Could not read configuration-referenced file hsm_ca_file at location \
             /opt/cloudhsm/etc/customerRootCA.crt: No such file or directory",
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
        assert_not_contains(&terminal.screen, "rror");
        terminal.screen.clear();
        terminal.play(&[START]);
        let expected = format!("{START}\n{error}\n{}", terminal.prompt());
        assert_eq!(terminal.screen, expected, "{lines:?}");
        assert!(terminal.lab.world().cluster.current().clients().is_empty());
    }
    assert_eq!(config, "/opt/cloudhsm/etc/cloudhsm-cli.cfg");
}

#[test]
fn trust_anchor_path_is_configurable() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&[
        "sudo cp /opt/cloudhsm/etc/customerCA.crt /opt/cloudhsm/etc/customerRootCA.crt",
        "sudo /opt/cloudhsm/bin/configure-cli -a 10.0.2.9 \
         --hsm-ca-cert /opt/cloudhsm/etc/customerRootCA.crt",
        START,
    ]);
    assert_eq!(terminal.prompt(), PROMPT, "{}", terminal.screen);
}

/// Runs `setup` and then `command` in a fresh shell. Returns the command's output and whether the
/// user `alice` exists afterward.
fn run_single_command(setup: &[&str], command: &str) -> (String, bool) {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(setup);
    let output = output_of(&mut terminal, command);
    assert_eq!(terminal.scene().session.unwrap().program(), "shell");

    let hsm = terminal.cluster().hsm_at(SECOND).unwrap();
    (output, hsm.user(UserType::Cu, "alice").is_some())
}

#[test]
fn single_command_mode_logs_in_with_environment_variables() {
    let program = "/opt/cloudhsm/bin/cloudhsm-cli";
    let create = &format!("{program} {CREATE}");
    let role = "export CLOUDHSM_ROLE=admin";
    let pin = "export CLOUDHSM_PIN=admin:co12345";
    let pin_without_user = "export CLOUDHSM_PIN=co12345";
    let wrong_pin = "export CLOUDHSM_PIN=admin:co54321";

    let (_, created) = run_single_command(&[role, pin], create);
    assert!(created);

    for (setup, error) in [
        (&[][..], "User is not logged in"),
        (
            &[role],
            "Environment variable CLOUDHSM_PIN is missing or invalid",
        ),
        (
            &[pin],
            "Environment variable CLOUDHSM_ROLE is missing or invalid",
        ),
        (
            &[role, pin_without_user],
            "Environment variable CLOUDHSM_PIN is missing or invalid",
        ),
        (&[role, wrong_pin], "Incorrect authentication credentials."),
    ] {
        let (output, created) = run_single_command(setup, create);
        assert_eq!(output, cli_error(error), "{setup:?}");
        assert!(!created, "{setup:?}");
    }

    let (info, _) = run_single_command(&[role, wrong_pin], &format!("{program} cluster hsm-info"));
    assert!(
        info.contains("\"error_code\": 0"),
        "hsm-info doesn't need a login: {info}"
    );

    // `sudo` doesn't pass on the role and PIN environment variables.
    let (output, created) = run_single_command(&[role, pin], &format!("sudo {create}"));
    assert_eq!(output, cli_error("User is not logged in"));
    assert!(!created);
}

#[test]
fn export_rejects_spaces_around_the_equals_sign() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.screen.clear();
    terminal.play(&["export CLOUDHSM_ROLE = admin"]);
    assert_contains(
        &terminal.screen,
        "-bash: export: `=': not a valid identifier\n",
    );
}

#[test]
fn password_must_have_8_to_32_characters_and_be_confirmed() {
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
        let mut cli = Cli::new(Preset::Activation);
        cli.terminal.play(&["cluster activate", first]);
        let printed = output_of(&mut cli.terminal, second);
        let text = outcome.unwrap_or_else(|text| text);
        assert_eq!(
            printed,
            format!(
                "{{\n  \"error_code\": {},\n  \"data\": \"{text}\"\n}}\n",
                u8::from(outcome.is_err())
            )
        );
        assert_eq!(cli.terminal.cluster_state() == "ACTIVE", outcome.is_ok());
    }

    for (length, is_valid) in [(32, true), (33, false)] {
        let mut cli = Cli::new(Preset::Activation);
        let outcome = cli.run(&format!(
            "cluster activate --password {}",
            "x".repeat(length)
        ));
        assert_eq!(outcome.is_ok(), is_valid, "{length}");
    }
}

#[test]
fn command_can_be_canceled_at_each_prompt() {
    for key in ["^D", "^C"] {
        for lines in [
            &["cluster activate"][..],
            &["cluster activate", "Kiyomizu7"],
        ] {
            let mut cli = Cli::new(Preset::Activation);
            cli.terminal.play(lines);
            cli.terminal.play(&[key]);
            let program = if key == "^D" { "cloudhsm-cli" } else { "shell" };
            assert_eq!(cli.terminal.scene().session.unwrap().program(), program);
            assert_eq!(cli.terminal.cluster_state(), "INITIALIZED");
        }
    }

    let mut cli = Cli::new(Preset::Activation);
    cli.terminal.screen.clear();
    cli.terminal.play(&["^D"]);
    assert_eq!(cli.terminal.scene().session.unwrap().program(), "shell");
}

#[test]
fn activates_a_cluster_on_windows() {
    let mut terminal = Terminal::new(Start::sandbox(Preset::Activation, Flavour::Windows, 1));
    terminal.play(&[
        r"cd bin",
        r"configure-cli.exe -a 10.0.1.12",
        "cloudhsm-cli.exe interactive",
    ]);
    assert_eq!(terminal.prompt(), PROMPT, "{}", terminal.screen);
    terminal.play(&["cluster activate", "Kiyomizu7", "Kiyomizu7", "quit"]);
    assert_eq!(terminal.cluster_state(), "ACTIVE");
}
