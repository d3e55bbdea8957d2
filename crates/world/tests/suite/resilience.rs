//! Compares the review's `survives-failure` check with what CloudHSM CLI does in the same outage.

use dojo_cluster::cloud::Fault;
use dojo_lab::Input;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_lab::review_check;
use dojo_world::{
    NodeChange, Preset,
    review::{Finding, Review},
};

use crate::support::{Terminal, assert_contains};

const CONFIGURE: &str = "sudo /opt/cloudhsm/bin/configure-cli";

fn finding(terminal: &Terminal) -> Finding {
    review_check(ReviewCheck::SurvivesFailure, terminal.lab.world())
}

/// Builds a cluster with an HSM in zone `a` and in each of `zones`. The client lists all of them,
/// and `alice` is a crypto user.
fn cluster_with(zones: &str) -> Terminal {
    let mut terminal = Terminal::before("second-admin-and-hsm", "second-admin");
    terminal.play(&[
        "user create --username alice --role crypto-user --password Alice-Pass1",
        "quit",
    ]);
    for zone in zones.chars() {
        terminal.play(&[format!(
            "aws cloudhsmv2 create-hsm --cluster-id {{cluster}} --availability-zone us-west-2{zone}; sleep 900"
        )]);
    }
    terminal.play(&["^reconfigure"]);
    terminal
}

fn take_down(terminal: &mut Terminal, zone: char) {
    for node in terminal.cluster().nodes().to_vec() {
        if node.availability_zone.ends_with(zone) {
            terminal.apply(Input::Fault {
                address: node.eni_ip,
                change: NodeChange::Faults(vec![Fault::Unreachable]),
            });
        }
    }
}

fn generate_key_without(mut terminal: Terminal, zone: char) -> String {
    take_down(&mut terminal, zone);
    terminal.screen.clear();
    terminal.play(
        &["CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:Alice-Pass1 \
        /opt/cloudhsm/bin/cloudhsm-cli key generate-symmetric aes --label k --key-length-bytes 32"],
    );
    terminal.screen
}

#[test]
fn running_applications_are_mentioned_only_if_they_would_keep_their_keys() {
    for (zones, option, is_mentioned) in [
        ("b", "", true),
        ("", "", false),
        ("bc", "-a {address}", false),
    ] {
        let mut terminal = cluster_with(zones);
        terminal.play(&[format!("{CONFIGURE} --log-level info {option}")]);
        let risk = finding(&terminal).risk;
        assert_eq!(
            risk.contains("A running application"),
            is_mentioned,
            "{risk}"
        );
    }
}

#[test]
fn verdict_and_error_match_the_real_client() {
    for (zones, option, title) in [
        ("", "", Some("can't use keys right now")),
        ("b", "", Some("can't use keys if the HSM at")),
        ("bb", "", Some("can't use keys if `us-west-2b` fails")),
        ("bc", "-a {address}", Some("can't connect if the HSM at")),
        ("bc", "", None),
        ("abb", "", None),
        ("b", "--disable-key-availability-check", None),
    ] {
        let mut terminal = cluster_with(zones);
        terminal.play(&[format!("{CONFIGURE} --log-level info {option}")]);
        let finding = finding(&terminal);
        let outputs = ['a', 'b', 'c'].map(|zone| generate_key_without(terminal.clone(), zone));
        if let Some(title) = title {
            assert_eq!(finding.status, ReviewStatus::Warning);
            assert_contains(&finding.title, title);
            assert_contains(&outputs.concat(), finding.risk.split('`').nth(1).unwrap());
        } else {
            assert_eq!(finding.status, ReviewStatus::Passed, "{zones}: {finding:?}");
            for output in outputs {
                assert_contains(&output, "\"error_code\": 0");
            }
        }
    }
}

#[test]
fn suggested_commands_lead_to_a_pass() {
    for mut terminal in [cluster_with(""), Terminal::sandbox(Preset::ActiveCluster)] {
        for _ in 0..4 {
            if let Some(command) = finding(&terminal).command {
                terminal.play(&[format!("{command}; sleep 900")]);
            }
        }
        assert_eq!(finding(&terminal).status, ReviewStatus::Passed);
    }
}

#[test]
fn existing_problems_count() {
    let healthy = cluster_with("bc");
    let install = "sudo dnf install -y https://s3.amazonaws.com/cloudhsmv2-software/\
        CloudHsmClient/Amzn2023/cloudhsm-pkcs11-latest.amzn2023.x86_64.rpm; \
        sudo /opt/cloudhsm/bin/configure-pkcs11 -a {address}";
    for (line, fix) in [
        ("sudo rm /opt/cloudhsm/etc/customerCA.crt", "CA certificate"),
        (
            "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups sg-1a7d3e58",
            "security group",
        ),
        (install, "configure-pkcs11"),
    ] {
        let mut terminal = healthy.clone();
        terminal.play(&[line]);
        assert_contains(&finding(&terminal).fix, fix);
    }

    let mut terminal = healthy;
    take_down(&mut terminal, 'c');
    assert_contains(&finding(&terminal).fix, "isn't responding");
}

#[test]
fn client_that_cannot_be_tested_does_not_pass() {
    for (command, headline) in [
        ("sudo rm", "couldn't check everything"),
        ("echo { | sudo tee", "isn't ready"),
    ] {
        let mut terminal = Terminal::before("tear-down", "inventory");
        terminal.play(&[format!("{command} /opt/cloudhsm/etc/cloudhsm-cli.cfg")]);
        assert_eq!(finding(&terminal).status, ReviewStatus::NotApplicable);
        assert_contains(&Review::of(terminal.lab.world()).headline(), headline);
    }
}

#[test]
fn review_leaves_no_trace() {
    let terminal = cluster_with("bc");
    let before = terminal.lab.save();
    assert_eq!(finding(&terminal).status, ReviewStatus::Passed);
    assert_eq!(terminal.lab.save(), before);
}

#[test]
fn sudo_drops_the_region_for_configure_cli() {
    for (prefix, option, status) in [
        ("sudo", "", 1),
        ("export AWS_REGION=us-west-2; sudo", "", 1),
        ("sudo", "--region us-west-2", 0),
        ("sudo -E", "", 0),
        ("sudo AWS_DEFAULT_REGION=us-west-2", "", 0),
        ("sudo aws configure set region us-west-2; sudo", "", 0),
    ] {
        let mut terminal = Terminal::before("tear-down", "inventory");
        terminal.play(&[format!(
            "{prefix} /opt/cloudhsm/bin/configure-cli --cluster-id {{cluster}} {option}; echo status=$?"
        )]);
        assert_contains(&terminal.screen, &format!("status={status}"));
        assert_eq!(
            terminal.notices.concat().contains("looked in us-east-1"),
            status == 1
        );
    }
}
