//! Tests tab completion and help for `aws`, `openssl`, and `configure-cli`.

use dojo_cluster::service::{
    network::SUBNETS,
    table::{OPERATIONS, Shape, kebab_case},
};
use dojo_lab::FIRST_TERMINAL;
use dojo_machine::Flavour;
use dojo_world::Preset;
use proptest::prelude::*;

use crate::support::aws_shell::Shell;

fn active_cluster() -> Shell {
    Shell::new(Preset::ActiveCluster, Flavour::Linux)
}

fn complete(shell: &Shell, line: &str) -> Vec<String> {
    shell.0.lab.complete(FIRST_TERMINAL, line)
}

fn offers(shell: &Shell, line: &str, word: &str) -> bool {
    complete(shell, line).iter().any(|other| other == word)
}

/// Returns the first word of each item under `heading` in a help summary.
fn section<'a>(help: &'a str, heading: &str) -> Vec<&'a str> {
    help.lines()
        .skip_while(|line| *line != heading)
        .skip(1)
        .map_while(|line| line.strip_prefix("  ")?.split(' ').next())
        .collect()
}

#[test]
fn every_aws_table_entry_is_completed_and_in_the_help() {
    let mut shell = Shell::empty_account();
    let (overview, _) = shell.run_with_status("aws help");
    for operation in OPERATIONS {
        let service = operation.service.name();
        let command = operation.command();
        assert!(offers(&shell, "aws ", service), "{service}");
        assert!(section(&overview, "Services:").contains(&service));
        assert!(offers(&shell, &format!("aws {service} "), &command));
        let (help, _) = shell.run_with_status(&format!("aws {service} help"));
        assert!(section(&help, "Operations:").contains(&command.as_str()));

        let line = format!("aws {service} {command} ");
        let (help, _) = shell.run_with_status(&format!("{line}help"));
        for member in operation.members {
            let option = format!("--{}", kebab_case(member.name));
            let is_simulated = member.missing_feature.is_none();
            assert_eq!(
                offers(&shell, &line, &option),
                is_simulated,
                "{line}{option}"
            );
            let heading = if member.is_required {
                "Required options:"
            } else {
                "Other options:"
            };
            let is_listed = section(&help, heading).contains(&option.as_str());
            assert_eq!(is_listed, is_simulated, "{option} in {help}");
            if let Shape::Enum(values) = member.shape {
                let offered = complete(&shell, &format!("{line}{option} "));
                assert_eq!(offered.len(), values.len(), "{line}{option}");
            }
        }
    }
}

#[test]
fn completion_finds_the_command_anywhere_in_the_line() {
    let shell = active_cluster();
    for before in [
        "aws",
        "sudo aws",
        "sudo -u root aws",
        "echo a|aws",
        "true && AWS_PAGER= aws",
        "id=$(aws",
        "echo \"$(aws",
        "echo `aws",
        "if true; then /usr/bin/aws",
        "aws --region $(echo a b) 2>&1",
        "aws --query 'a | b'",
    ] {
        assert_eq!(
            complete(&shell, &format!("{before} cloudh")),
            ["cloudhsmv2"],
            "{before}"
        );
    }
    assert_eq!(complete(&shell, "id=$(opens"), ["id=$(openssl"]);
    assert!(!offers(&shell, "echo aws ", "ec2"));
    assert!(!offers(&shell, "echo $(aws) ", "ec2"));

    let windows = Shell::new(Preset::ActiveCluster, Flavour::Windows);
    assert_eq!(complete(&windows, "AWS cloudh"), ["cloudhsmv2"]);
    let line = r#""C:\Program Files\Amazon\CloudHSM\bin\configure-cli.exe" add"#;
    assert_eq!(complete(&windows, line), ["add-cluster"]);
}

#[test]
fn resource_ids_come_from_the_lab_without_changing_it() {
    let mut shell = active_cluster();
    let before = shell.0.lab.world().clone();
    let cases = [
        (
            "cloudhsmv2 create-hsm --cluster-id",
            "cloudhsmv2 describe-clusters",
            "Clusters[].ClusterId",
        ),
        (
            "cloudhsmv2 delete-hsm --hsm-id",
            "cloudhsmv2 describe-clusters",
            "Clusters[].Hsms[].HsmId",
        ),
        (
            "ec2 describe-subnets --subnet-ids",
            "ec2 describe-subnets",
            "Subnets[].SubnetId",
        ),
        (
            "ec2 modify-instance-attribute --groups",
            "ec2 describe-security-groups",
            "SecurityGroups[].GroupId",
        ),
        (
            "cloudhsmv2 delete-backup --backup-id",
            "cloudhsmv2 describe-backups",
            "Backups[].BackupId",
        ),
    ];
    complete(&shell, "aws ec2 describe-security-groups --group-ids ");
    assert!(*shell.0.lab.world() == before);

    // Adding an HSM creates a backup.
    shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2c");
    for (line, describe, query) in cases {
        let (output, _) =
            shell.run_with_status(&format!("aws {describe} --query '{query}' --output text"));
        let mut ids: Vec<&str> = output.split_whitespace().collect();
        ids.sort_unstable();
        assert!(!ids.is_empty(), "{describe}");
        assert_eq!(complete(&shell, &format!("aws {line} ")), ids, "{line}");
    }
    assert_eq!(
        complete(&shell, "configure-cli --cluster-id "),
        [shell.0.cluster().id()]
    );
}

#[test]
fn ip_addresses_are_never_offered() {
    let shell = active_cluster();
    for line in ["configure-cli -a ", "aws cloudhsmv2 delete-hsm --eni-ip "] {
        assert!(complete(&shell, line).is_empty(), "{line}");
    }
}

#[test]
fn options_and_list_items_are_not_repeated() {
    let shell = active_cluster();
    let subnet = SUBNETS[0].id;
    for (line, typed, word) in [
        (
            "aws cloudhsmv2 create-hsm",
            "--cluster-id x",
            "--cluster-id",
        ),
        ("aws cloudhsmv2 create-hsm", "--cluster=x", "--cluster-id"),
        ("aws ec2 describe-vpcs", "--dry-run", "--no-dry-run"),
        ("aws ec2 describe-subnets --subnet-ids", subnet, subnet),
        ("openssl x509", "-noout", "-noout"),
        ("configure-cli", "--log-level info", "--log-level"),
    ] {
        assert!(offers(&shell, &format!("{line} "), word), "{line}");
        assert!(!offers(&shell, &format!("{line} {typed} "), word), "{line}");
    }
}

#[test]
fn option_values_complete_to_choices_or_files() {
    let mut shell = active_cluster();
    shell.ok("touch zz.crt");
    for (line, expected) in [
        ("aws --output j", "json"),
        ("aws --output=j", "--output=json"),
        ("aws configure get reg", "region"),
        (
            "aws cloudhsmv2 initialize-cluster --signed-cert zz",
            "file://zz.crt",
        ),
        (
            "aws cloudhsmv2 initialize-cluster --signed-cert fi",
            "file://",
        ),
        (
            "aws cloudhsmv2 tag-resource --tag-list file://zz",
            "file://zz.crt",
        ),
        ("aws cloudhsmv2 describe-clusters > zz", "zz.crt"),
        ("openssl x509 -in zz", "zz.crt"),
        ("openssl x509 -inform D", "DER"),
        ("openssl rsa -passin file:zz", "file:zz.crt"),
        ("openssl ecparam -name pr", "prime256v1"),
        ("openssl verify -verbose zz", "zz.crt"),
        (
            "sudo /opt/cloudhsm/bin/configure-cli --hsm-ca-cert zz",
            "zz.crt",
        ),
        ("configure-cli --log-level w", "warn"),
        ("configure-cli remove-cluster --c", "--cluster-id"),
    ] {
        assert_eq!(complete(&shell, line), [expected], "{line}");
    }
    assert!(complete(&shell, "openssl req -days ").is_empty());
}

#[test]
fn every_openssl_command_and_option_in_the_help_is_completed() {
    let mut shell = Shell::empty_account();
    let (overview, status) = shell.run_with_status("openssl help");
    assert_eq!(status, 0);
    let commands = section(&overview, "Commands:");
    assert!(commands.contains(&"x509"), "{overview}");
    for command in commands {
        assert!(offers(&shell, "openssl ", command), "{command}");
        let (help, _) = shell.run_with_status(&format!("openssl {command} -help"));
        let mut options = section(&help, "Options:");
        options.sort_unstable();
        assert!(!options.is_empty(), "{help}");
        assert_eq!(complete(&shell, &format!("openssl {command} -")), options);
    }
}

#[test]
fn every_simulated_option_in_the_configure_cli_help_is_completed() {
    let mut shell = active_cluster();
    let (help, _) = shell.run_with_status("/opt/cloudhsm/bin/configure-cli --help");
    let options: Vec<&str> = help
        .split([' ', '\n'])
        .filter(|word| word.starts_with("--") && *word != "--version")
        .collect();
    assert!(options.contains(&"--client-key-hsm-tls-file"), "{help}");
    assert!(help.contains("add-cluster"), "{help}");
    for option in options {
        let is_simulated = !["--endpoint", "retry-mode", "validate-key"]
            .iter()
            .any(|part| option.contains(part));
        let is_offered = offers(&shell, "configure-cli ", option);
        assert_eq!(is_offered, is_simulated, "{option}");
    }
}

#[test]
fn no_line_makes_completion_panic() {
    let shell = active_cluster();
    let lines = "(aws |openssl |configure-cli )(ec2 |describe-subnets |--subnet-ids |req |-in |\
                 file://|sudo |-u |[-=é \"'`$()<>|&\\\\]){0,12}";
    proptest!(|(line in lines)| {
        complete(&shell, &line);
    });
}
