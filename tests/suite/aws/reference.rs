//! Compares the AWS CLI's output with `docs/reference/cluster-setup.md`.

use dojo_machine::Flavour;
use dojo_world::Preset;
use regex_lite::{Captures, Regex};

use crate::support::aws_shell::{CREATE_CA_AND_SIGN, INITIALIZE, Shell};

pub(super) const REFERENCE: &str = include_str!("../../../docs/reference/cluster-setup.md");

/// Returns the shell examples in `section` of the reference, as `(command, output)` pairs. An
/// example is a code block that starts with a shell prompt.
fn examples(section: &str) -> Vec<(&'static str, &'static str)> {
    let (_, rest) = REFERENCE.split_once(&format!("# {section} ")).unwrap();
    let text = rest.split("\n#").next().unwrap();
    let blocks = text.split("```\n").skip(1).step_by(2);
    blocks
        .filter_map(|block| block.strip_prefix("$ ")?.split_once('\n'))
        .collect()
}

/// Masks the certificates, IDs, and timestamps that vary between labs, preserving table layout.
fn masked(text: &str) -> String {
    let pem_body = Regex::new(r"MII[A-Za-z0-9+/=.]+((\\n|\n)[A-Za-z0-9+/=]+)*").unwrap();
    // EC2 IDs have 8 digits in older accounts and 17 in newer ones.
    let ec2_id = Regex::new(r"\b(sg|eni)-[0-9a-f]{8,17} *").unwrap();
    let without_pem = pem_body.replace_all(text, "MII");
    let mut text = ec2_id.replace_all(&without_pem, "$1").into_owned();

    for pattern in [
        r"\b(cluster|hsm|backup)-[a-z2-7]{11}\b",
        r"20\d\d-\d\d-\d\dT[\d:.]{15}",
    ] {
        text = Regex::new(pattern)
            .unwrap()
            .replace_all(&text, |found: &Captures| "x".repeat(found[0].len()))
            .into_owned();
    }
    text
}

/// Runs an example from the reference against the lab's cluster. Asserts that the output matches
/// once variable values, such as IDs, are masked.
#[track_caller]
fn replay(shell: &mut Shell, (command, expected): (&str, &str)) {
    let command = command.replace("cluster-igklspoyj5v", "{cluster}");
    assert_eq!(masked(&shell.run(&command)), masked(expected), "{command}");
}

#[test]
fn responses_match_the_reference() {
    let mut shell = Shell::empty_account();
    // The CLI omits fractional seconds when they're zero. Move the clock off a whole second so that
    // timestamps have the same format as in the reference.
    shell.ok("sleep 0.069");
    replay(&mut shell, examples("5.1")[0]);
    shell.wait_for("State", "UNINITIALIZED");
    replay(&mut shell, examples("6.2")[1]);
    replay(&mut shell, examples("5.3")[0]);
    shell.wait_for("Hsms[0].State", "ACTIVE");
    replay(&mut shell, examples("5.4")[0]);

    shell.ok("aws cloudhsmv2 describe-clusters --output text \
        --query Clusters[].Certificates.ClusterCsr >cluster.csr");
    shell.ok(CREATE_CA_AND_SIGN);
    let response = shell.ok(INITIALIZE);
    assert!(
        REFERENCE.contains(&format!("```\n{response}```")),
        "{response}"
    );

    let mut shell = Shell::active();
    for index in [0, 2, 3] {
        replay(&mut shell, examples("6.2")[index]);
    }
    let (command, expected) = examples("5.8")[0];
    let first_backup_only = format!("{command} --query '{{Backups: Backups[:1]}}'");
    replay(&mut shell, (&first_backup_only, expected));
}

#[test]
fn missing_values_are_printed_as_in_the_reference() {
    let mut shell = Shell::empty_account().with_cluster();
    for (options, expected) in [
        (
            "--query 'Clusters[].Certificates.ClusterCsr' --output text",
            "",
        ),
        (
            "--query 'Clusters[0].Certificates.ClusterCsr' --output text",
            "None\n",
        ),
        ("--query 'Clusters[].Certificates.ClusterCsr'", "[]\n"),
        ("--query 'Clusters[0].Certificates.ClusterCsr'", "null\n"),
        (
            "--filters clusterIds=cluster-aaaaaaaaaaa --query 'Clusters[0].State' --output text",
            "None\n",
        ),
        (
            "--filters clusterIds=cluster-aaaaaaaaaaa --query 'Clusters[].State' --output text",
            "",
        ),
        (
            "--filters clusterIds=cluster-aaaaaaaaaaa",
            "{\n    \"Clusters\": []\n}\n",
        ),
    ] {
        assert_eq!(
            shell.ok(&format!("aws cloudhsmv2 describe-clusters {options}")),
            expected,
            "{options}"
        );
    }
}

#[test]
fn common_script_queries_work() {
    let mut shell = Shell::active();
    for (options, expected) in [
        (
            r#"--query "Clusters[0].Hsms[?State=='ACTIVE'] | length(@)""#,
            "2\n",
        ),
        (
            "--query 'length(Clusters[0].Hsms[?State==`ACTIVE`])' --output text",
            "2\n",
        ),
        (
            "--query 'Clusters[].Hsms[] .EniIp' | jq -r .[]",
            "10.0.1.12\n10.0.2.9\n",
        ),
        (
            "--query 'Clusters[].Hsms[].EniIp' --output text",
            "10.0.1.12\t10.0.2.9\n",
        ),
        (
            "--query 'Clusters[0].[State,Hsms[0].State]'",
            "[\n    \"ACTIVE\",\n    \"ACTIVE\"\n]\n",
        ),
        (
            "--filters states=ACTIVE,DEGRADED --query 'length(Clusters)'",
            "1\n",
        ),
        (
            r#"--filters '{"states":["INITIALIZED"]}' --query 'length(Clusters)'"#,
            "0\n",
        ),
    ] {
        assert_eq!(
            shell.ok(&format!("aws cloudhsmv2 describe-clusters {options}")),
            expected,
            "{options}"
        );
    }
}

#[test]
fn error_format_matches_each_cli_version() {
    // The emulated Windows instance has a newer AWS CLI version than the Linux instance.
    let mut linux = Shell::empty_account();
    let mut windows = Shell::new(Preset::EmptyAccount, Flavour::Windows);
    let create =
        "aws cloudhsmv2 create-cluster --hsm-type hsm1.medium --subnet-ids subnet-fd54af9b";
    let no_region = "You must specify a region. You can also configure your region by running \
        \"aws configure\".";
    assert_eq!(
        windows.run_with_status(create),
        (
            format!("\naws: [ERROR]: An error occurred (NoRegion): {no_region}\n"),
            253
        )
    );

    windows.ok("aws configure set region us-west-2");
    for shell in [&mut linux, &mut windows] {
        let (printed, status) = shell.run_with_status(create);
        assert_eq!(status, 254, "{printed}");
        assert!(REFERENCE.contains(&format!("```{printed}```")), "{printed}");
    }
    assert_eq!(
        windows.run(create),
        linux.run(create).replacen('\n', "\naws: [ERROR]: ", 1)
    );

    let (command, printed) = examples("4.")[1];
    assert_eq!(windows.run_with_status(command), (printed.to_owned(), 252));
    let older = printed.replace("An error occurred (ParamValidation): ", "") + "\n";
    assert_eq!(linux.run_with_status(command), (older, 252));

    let usage = &printed[printed.find("usage:").unwrap()..];
    let missing = "the following arguments are required: --availability-zone";
    let no_file = "Error parsing parameter '--signed-cert': Unable to load paramfile \
        file://nope.crt: [Errno 2] No such file or directory: 'nope.crt'";
    for (args, older, newer) in [
        (
            "create-hsm --cluster-id cluster-igklspoyj5v",
            format!("\naws: [ERROR]: {missing}\n\n{usage}\n"),
            format!("\naws: [ERROR]: An error occurred (ParamValidation): {missing}\n\n{usage}"),
        ),
        (
            "describe-clusters --cluster-id cluster-igklspoyj5v",
            format!("\n{usage}\nUnknown options: --cluster-id, cluster-igklspoyj5v\n\n"),
            format!(
                "\n{usage}\n\naws: [ERROR]: Unknown options: --cluster-id, cluster-igklspoyj5v\n"
            ),
        ),
        (
            "initialize-cluster --cluster-id cluster-igklspoyj5v --signed-cert file://nope.crt \
             --trust-anchor x",
            format!("\n{no_file}\n"),
            format!("\naws: [ERROR]: An error occurred (ParamValidation): {no_file}\n"),
        ),
    ] {
        assert_eq!(
            linux.run_with_status(&format!("aws cloudhsmv2 {args}")),
            (older, 252)
        );
        assert_eq!(
            windows.run_with_status(&format!("aws cloudhsmv2 {args}")),
            (newer, 252)
        );
    }
}

#[test]
fn machine_without_a_role_needs_aws_configure() {
    let mut shell = Shell::new(Preset::ThreeHsms, Flavour::Linux);
    let count = "aws cloudhsmv2 describe-clusters --query 'length(Clusters[0].Hsms)'";
    let no_key = "\nUnable to locate credentials. You can configure credentials by running \"aws \
        configure\".\n";
    assert_eq!(shell.run_with_status(count), (no_key.into(), 253));

    shell.0.screen.clear();
    shell.0.play(&[
        "aws configure",
        "AKIDEXAMPLE",
        "wJalrEXAMPLEKEY",
        "us-west-2",
        "",
    ]);
    let (command, transcript) = examples("4.")[2];
    assert_eq!(
        shell.0.screen,
        format!("{command}\n{transcript}{}", shell.0.prompt())
    );
    assert_eq!(shell.ok(count), "3\n");

    shell.0.play(&["aws configure"]);
    assert_eq!(
        shell.0.prompt(),
        "AWS Access Key ID [****************MPLE]: "
    );
}
