//! The AWS CLI and the service behind it, against `docs/reference/road-from-an-empty-account.md`.

use dojo_cluster::service::table::{OPERATIONS, Service, Shape, kebab_case};
use hsm_dojo::{
    host::{Flavour, Preset},
    lab::{FIRST_TERMINAL, Input},
};
use regex_lite::Regex;

use crate::{
    support,
    support::{
        START_COMMANDS, Terminal,
        aws_shell::{INITIALIZE, SIGN, SUBNETS, Shell},
        native::Native,
    },
    tools::faults::play_in,
};

const REFERENCE: &str = include_str!("../../../docs/reference/road-from-an-empty-account.md");

/// Returns the commands of a section of the reference that stand alone in a block, with what each prints.
fn blocks(section: &str) -> Vec<(&'static str, &'static str)> {
    let text = REFERENCE
        .split_once(&format!("# {section} "))
        .unwrap()
        .1
        .split("\n#")
        .next()
        .unwrap();
    let blocks = text.split("```\n").skip(1).step_by(2);
    blocks
        .filter_map(|block| block.strip_prefix("$ ")?.split_once('\n'))
        .collect()
}

/// Returns a text without what differs from lab to lab. Tables keep their form.
fn general(text: &str) -> String {
    let varying = [
        r"\b(cluster|hsm|backup)-[a-z2-7]{11}\b",
        r"20\d\d-\d\d-\d\dT[\d:.]{15}",
    ];
    let pem = Regex::new(r"MII[A-Za-z0-9+/=.]+((\\n|\n)[A-Za-z0-9+/=]+)*").unwrap();
    // Identifiers of EC2 have 8 digits in old accounts, and 17 in new ones.
    let of_ec2 = Regex::new(r"\b(sg|eni)-[0-9a-f]{8,17} *").unwrap();
    let text = of_ec2
        .replace_all(&pem.replace_all(text, "MII"), "$1")
        .into_owned();
    let masked = |found: &regex_lite::Captures| "x".repeat(found[0].len());
    varying.iter().fold(text, |text, pattern| {
        Regex::new(pattern)
            .unwrap()
            .replace_all(&text, masked)
            .into_owned()
    })
}

#[track_caller]
fn replay(shell: &mut Shell, (command, printed): (&str, &str)) {
    let command = command.replace("cluster-igklspoyj5v", "{cluster}");
    assert_eq!(general(&shell.run(&command)), general(printed), "{command}");
}

#[test]
fn the_replies_are_those_of_the_reference() {
    let mut shell = Shell::empty();
    // A time of whole seconds is printed without a fraction.
    shell.ok("sleep 0.069");
    replay(&mut shell, blocks("5.1")[0]);
    shell.wait("State", "UNINITIALIZED");
    replay(&mut shell, blocks("6.2")[1]);
    replay(&mut shell, blocks("5.3")[0]);
    shell.wait("Hsms[0].State", "ACTIVE");
    replay(&mut shell, blocks("5.4")[0]);
    shell.ok("aws cloudhsmv2 describe-clusters --output text --query Clusters[].Certificates.ClusterCsr >cluster.csr");
    shell.ok(SIGN);
    let reply = shell.ok(INITIALIZE);
    assert!(REFERENCE.contains(&format!("```\n{reply}```")), "{reply}");

    let mut shell = Shell::active();
    for index in [0, 2, 3] {
        replay(&mut shell, blocks("6.2")[index]);
    }
    let (command, printed) = blocks("5.8")[0];
    replay(
        &mut shell,
        (
            &format!("{command} --query '{{Backups: Backups[:1]}}'"),
            printed,
        ),
    );
}

#[test]
fn what_is_not_there_yet_is_printed_as_the_reference_says() {
    let mut shell = Shell::empty().with_cluster();
    for (words, printed) in [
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
            shell.ok(&format!("aws cloudhsmv2 describe-clusters {words}")),
            printed,
            "{words}"
        );
    }
}

#[test]
fn the_queries_of_scripts_are_answered() {
    let mut shell = Shell::active();
    for (words, printed) in [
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
            shell.ok(&format!("aws cloudhsmv2 describe-clusters {words}")),
            printed,
            "{words}"
        );
    }
}

#[test]
fn each_version_words_its_errors_as_the_reference_says() {
    let mut linux = Shell::empty();
    let mut windows = Shell::new(Preset::EmptyAccount, Flavour::Windows);
    let create =
        "aws cloudhsmv2 create-cluster --hsm-type hsm1.medium --subnet-ids subnet-fd54af9b";
    let no_region = "You must specify a region. You can also configure your region by running \"aws configure\".";
    assert_eq!(
        windows.answer(create),
        (
            format!("\naws: [ERROR]: An error occurred (NoRegion): {no_region}\n"),
            253
        )
    );
    windows.ok("aws configure set region us-west-2");
    for shell in [&mut linux, &mut windows] {
        let (printed, status) = shell.answer(create);
        assert!(
            status == 254 && REFERENCE.contains(&format!("```{printed}```")),
            "{printed}"
        );
    }
    assert_eq!(
        windows.run(create),
        linux.run(create).replacen('\n', "\naws: [ERROR]: ", 1)
    );
    let (command, printed) = blocks("4.")[1];
    assert_eq!(windows.answer(command), (printed.to_owned(), 252));
    let older = printed.replace("An error occurred (ParamValidation): ", "") + "\n";
    assert_eq!(linux.answer(command), (older, 252));
    let usage = &printed[printed.find("usage:").unwrap()..];
    let missing = "the following arguments are required: --availability-zone";
    let no_file = "Error parsing parameter '--signed-cert': Unable to load paramfile file://nope.crt: [Errno 2] No such \
        file or directory: 'nope.crt'";
    for (words, older, newer) in [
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
            "initialize-cluster --cluster-id cluster-igklspoyj5v --signed-cert file://nope.crt --trust-anchor x",
            format!("\n{no_file}\n"),
            format!("\naws: [ERROR]: An error occurred (ParamValidation): {no_file}\n"),
        ),
    ] {
        assert_eq!(
            linux.answer(&format!("aws cloudhsmv2 {words}")),
            (older, 252)
        );
        assert_eq!(
            windows.answer(&format!("aws cloudhsmv2 {words}")),
            (newer, 252)
        );
    }
}

#[test]
fn a_machine_without_a_role_needs_aws_configure() {
    let mut shell = Shell::new(Preset::ThreeHsms, Flavour::Linux);
    let count = "aws cloudhsmv2 describe-clusters --query 'length(Clusters[0].Hsms)'";
    let no_key = "\nUnable to locate credentials. You can configure credentials by running \"aws configure\".\n";
    assert_eq!(shell.answer(count), (no_key.into(), 253));
    shell.0.screen.clear();
    shell.0.play(&[
        "aws configure",
        "AKIDEXAMPLE",
        "wJalrEXAMPLEKEY",
        "us-west-2",
        "",
    ]);
    let (command, dialogue) = blocks("4.")[2];
    assert_eq!(
        shell.0.screen,
        format!("{command}\n{dialogue}{}", shell.0.prompt())
    );
    assert_eq!(shell.ok(count), "3\n");
    shell.0.play(&["aws configure"]);
    assert_eq!(
        shell.0.prompt(),
        "AWS Access Key ID [****************MPLE]: "
    );
}

#[test]
fn calls_out_of_order_are_refused_and_change_nothing() {
    let invalid = |text: &str| format!("CloudHsmInvalidRequestException: {text}");
    let mut shell = Shell::empty();
    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium";
    let no_mode = shell.refused(&format!("{create} --subnet-ids {SUBNETS}"));
    assert_eq!(
        no_mode,
        invalid("Mode is a required argument for this hsm type.")
    );
    assert_eq!(
        shell.refused(&format!(
            "{create} --mode FIPS --subnet-ids subnet-aaaaaaaaaaaaaaaa"
        )),
        "CloudHsmResourceNotFoundException: The subnet ID 'subnet-aaaaaaaaaaaaaaaa' does not exist"
    );
    assert_eq!(
        shell.refused("aws cloudhsmv2 list-tags --resource-id cluster-igklspoyj5v"),
        "CloudHsmResourceNotFoundException: The resource 'cluster-igklspoyj5v' was not found."
    );
    shell.ok(&format!(
        "{create} --mode FIPS --subnet-ids {SUBNETS} subnet-fd54af9b"
    ));
    let hsm = "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone";
    assert!(
        shell
            .refused(&format!("{hsm} us-west-2a"))
            .contains("is not in a valid state")
    );
    shell.wait("State", "UNINITIALIZED");
    assert!(
        shell
            .refused(&format!("{hsm} us-west-2c"))
            .contains("has no subnet")
    );
    let zone = shell.refused(&format!("{hsm} us-west-2"));
    assert!(
        REFERENCE.contains(&zone.split_once(": ").unwrap().1.replace('|', "\\|")),
        "{zone}"
    );
    let early =
        "aws cloudhsmv2 initialize-cluster --cluster-id {cluster} --signed-cert x --trust-anchor x";
    assert!(
        shell
            .refused(early)
            .contains("does not contain an active HSM")
    );
    shell.ok(&format!("{hsm} us-west-2a"));
    let second = shell
        .0
        .filled("Cluster '{cluster}' already contains an HSM but has not yet been fully activated");
    assert_eq!(
        shell.refused(&format!("{hsm} us-west-2b")),
        invalid(&second)
    );
    assert!(
        shell
            .refused("aws cloudhsmv2 delete-cluster --cluster-id {cluster}")
            .contains("contains HSMs")
    );
    let mut shell = Shell::empty().initialized();
    assert_eq!(
        shell.refused(&format!("{hsm} us-west-2b")),
        invalid(&second)
    );
    assert!(
        shell
            .refused(INITIALIZE)
            .contains("is not in a valid state")
    );
    assert_eq!(shell.ask("keys(Certificates)"), "ClusterCertificate");
}

#[test]
fn every_operation_stands_missing_wrong_and_foreign_values() {
    let mut shell = Shell::active();
    assert_eq!(
        OPERATIONS
            .iter()
            .filter(|operation| operation.service == Service::CloudHsm)
            .count(),
        18
    );
    let values = [
        "''",
        "x",
        "é",
        "-1",
        "'{'",
        "'[1]'",
        "a=b,=",
        "file://none",
        "file://.",
        "cluster-aaaaaaaaaaa",
    ];
    for operation in OPERATIONS {
        let command = format!("aws {} {}", operation.service.name(), operation.command());
        let needed: Vec<_> = operation
            .members
            .iter()
            .filter(|member| member.is_required)
            .collect();
        let (printed, status) = shell.answer(&command);
        assert_eq!(status == 252, !needed.is_empty(), "{command}\n{printed}");
        // A switch is checked later, and only if all other options are there.
        let mut named = needed
            .iter()
            .filter(|member| member.shape != Shape::Boolean);
        assert!(
            named.all(|member| printed.contains(&format!("--{}", kebab_case(member.name)))),
            "{printed}"
        );
        assert_eq!(
            shell.answer(&format!("{command} --no-such-option")).1,
            252,
            "{command}"
        );
        for value in values.iter().filter(|_| !operation.members.is_empty()) {
            let options: String = operation
                .members
                .iter()
                .map(|member| format!(" --{} {value}", kebab_case(member.name)))
                .collect();
            let (printed, status) = shell.answer(&format!("{command}{options}"));
            assert!(
                status == 127
                    || matches!(status, 0 | 252 | 254 | 255) && !printed.trim().is_empty(),
                "{command}{options}\n{printed}"
            );
        }
    }
    assert_eq!(shell.ask("[State, length(Hsms)]"), "ACTIVE\t2");
}

#[test]
fn a_backup_brings_the_users_into_another_cluster() {
    let mut shell = Shell::active();
    let backups = |shell: &mut Shell, query: &str| {
        shell
            .ok(&format!(
                "aws cloudhsmv2 describe-backups --output text --query 'Backups[0].{query}'"
            ))
            .trim()
            .to_owned()
    };
    let (id, arn) = (
        backups(&mut shell, "BackupId"),
        backups(&mut shell, "BackupArn"),
    );
    let state = "--output text --query Backup.BackupState";
    assert_eq!(
        shell.ok(&format!(
            "aws cloudhsmv2 delete-backup --backup-id {id} {state}"
        )),
        "PENDING_DELETION\n"
    );
    let create = format!(
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --subnet-ids {SUBNETS} --source-backup-id {id}"
    );
    assert!(
        shell
            .refused(&format!("{create} --mode FIPS"))
            .contains("is not in the state READY")
    );
    assert_eq!(
        shell.ok(&format!(
            "aws cloudhsmv2 restore-backup --backup-id {id} {state}"
        )),
        "READY\n"
    );
    shell.ok(&format!(
        "aws cloudhsmv2 modify-backup-attributes --backup-id {id} --never-expires"
    ));
    assert_eq!(backups(&mut shell, "NeverExpires"), "True");
    let policy = r#"{"Statement":[]}"#;
    shell.ok(&format!(
        "aws cloudhsmv2 put-resource-policy --resource-arn {arn} --policy '{policy}'"
    ));
    let get = format!("aws cloudhsmv2 get-resource-policy --resource-arn {arn} --output text");
    assert_eq!(shell.ok(&get), format!("{policy}\n"));
    shell.ok(&format!(
        "aws cloudhsmv2 delete-resource-policy --resource-arn {arn}"
    ));
    assert_eq!(shell.ok(&get), "");
    shell.ok(&format!(
        "aws cloudhsmv2 copy-backup-to-region --backup-id {id} --destination-region eu-west-1"
    ));
    let copies = "aws cloudhsmv2 describe-backups --region eu-west-1 --output text --query Backups[].SourceBackup";
    assert_eq!(shell.ok(copies).trim(), id);
    assert!(
        shell
            .refused(&format!("{create} --mode NON_FIPS"))
            .contains("the mode of its source backup")
    );

    let first = shell.0.filled("{cluster}");
    shell.ok(&format!(
        "new=$({create} --mode FIPS --output text --query Cluster.ClusterId); sleep 300"
    ));
    shell.ok(
        "aws cloudhsmv2 create-hsm --cluster-id $new --availability-zone us-west-2a; sleep 600",
    );
    assert_ne!(shell.0.filled("{cluster}"), first);
    assert_eq!(
        shell.ask("[State, SourceBackupId, Hsms[0].EniIp]"),
        format!("ACTIVE\t{id}\t10.0.1.13")
    );
    shell.ok("aws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp --port 2223-2225 --cidr 10.0.0.0/16");
    shell.ok("sudo /opt/cloudhsm/bin/configure-cli --cluster-id $new");
    let admin = "/opt/cloudhsm/bin/cloudhsm-cli user list | jq -r '.data.users[0].role'";
    assert_eq!(shell.ok(admin), "admin\n");
}

#[test]
fn a_cluster_has_tags_and_a_retention_and_goes_after_its_hsms() {
    let mut shell = Shell::empty().initialized();
    let tags = "aws cloudhsmv2 list-tags --resource-id {cluster} --output text";
    shell.ok("aws cloudhsmv2 tag-resource --resource-id {cluster} --tag-list Key=a,Value=1 Key=b,Value=2");
    shell.ok("aws cloudhsmv2 untag-resource --resource-id {cluster} --tag-key-list a");
    assert_eq!(shell.ok(tags), "TAGLIST\tb\t2\n");
    let modify = "aws cloudhsmv2 modify-cluster --cluster-id {cluster} --backup-retention-policy Type=DAYS,Value";
    shell.ok(&format!("{modify}=7"));
    assert!(
        shell
            .refused(&format!("{modify}=6"))
            .contains("between 7 and 379")
    );
    assert_eq!(shell.ask("BackupRetentionPolicy.Value"), "7");
    shell.ok("aws cloudhsmv2 delete-hsm --cluster-id {cluster} --eni-ip 10.0.1.12");
    let delete =
        "aws cloudhsmv2 delete-cluster --cluster-id {cluster} --output text --query Cluster.State";
    assert!(
        shell
            .refused(delete)
            .starts_with("CloudHsmInvalidRequestException")
    );
    shell.wait("length(Hsms)", "0");
    assert_eq!(shell.ok(delete), "DELETE_IN_PROGRESS\n");
    assert_eq!(
        shell.ok("sleep 600; aws cloudhsmv2 describe-clusters --query Clusters[0].State"),
        "\"DELETED\"\n"
    );
    assert_eq!(
        shell.ok("sleep 600; aws cloudhsmv2 describe-clusters --query Clusters"),
        "[]\n"
    );
}

#[test]
fn an_account_has_four_clusters_and_they_come_in_pages() {
    let mut shell = Shell::empty();
    let create = format!(
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids {SUBNETS}"
    );
    shell.ok(&format!("for n in 1 2 3 4; do {create}; done; sleep 300"));
    assert!(shell.refused(&create).contains("limit of 4 clusters"));
    let ids = "jq -r '.Clusters[].ClusterId'";
    let all = shell.ok(&format!("aws cloudhsmv2 describe-clusters | {ids}"));
    let first = shell.ok(&format!(
        "aws cloudhsmv2 describe-clusters --max-items 3 | tee page | {ids}"
    ));
    let rest = shell.ok(&format!(
        "aws cloudhsmv2 describe-clusters --starting-token $(jq -r .NextToken page) | {ids}"
    ));
    assert_eq!(
        (first.lines().count(), rest.lines().count(), first + &rest),
        (3, 1, all)
    );
}

#[test]
fn a_long_reply_waits_in_the_pager_and_a_short_one_does_not() {
    let mut shell = Shell::empty().with_request();
    shell.ok("unset AWS_PAGER");
    let prompt = shell.0.prompt();
    for words in [
        "--query Clusters[].State",
        "--no-cli-pager",
        "| cat",
        "> file",
    ] {
        shell.run(&format!("aws cloudhsmv2 describe-clusters {words}"));
        assert_eq!(shell.0.prompt(), prompt, "{words}");
    }
    shell.run("aws cloudhsmv2 describe-clusters");
    assert_eq!(shell.0.prompt(), ":");
    shell.run("q");
    assert_eq!(shell.0.prompt(), prompt);
}

#[test]
fn a_loop_waits_for_a_state_and_an_interrupted_wait_loses_nothing() {
    let mut shell = Shell::empty().with_cluster();
    shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a");
    let line = shell.0.filled(
        "watch aws cloudhsmv2 describe-clusters --output text --query Clusters[].Hsms[].State",
    );
    let now = shell.0.lab.world().clock;
    shell.0.lab.apply(now, FIRST_TERMINAL, Input::Line(line));
    shell.0.play(&["^C"]);
    let other = shell.0.lab.open_shell();
    let second = shell
        .0
        .filled("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2b");
    play_in(&mut shell.0.lab, other, &format!("{second} 2> refusal"));
    assert!(shell.ok("cat refusal").contains("already contains an HSM"));
    let ask = "aws cloudhsmv2 describe-clusters --output text --query Clusters[].Hsms[].State";
    let printed = shell.ok(&format!(
        "while [ \"$state\" != ACTIVE ]; do state=$({ask}); echo $state; sleep 1; done"
    ));
    assert!(
        printed.starts_with("CREATE_IN_PROGRESS\n") && printed.lines().count() <= 3,
        "{printed}"
    );
    assert!(
        shell
            .0
            .notices
            .last()
            .unwrap()
            .contains("advanced the lab's clock")
    );
}

#[test]
fn the_road_of_2023_ends_in_cmu() {
    let mut shell = Shell::new(Preset::EmptyAccount2023, Flavour::Linux).initialized();
    assert_eq!(
        shell.ask("[HsmType, Mode, Hsms[0].StateMessage]"),
        "hsm1.medium\tNone\tHSM created."
    );
    shell.ok("sudo cp ca.crt /opt/cloudhsm/etc/customerCA.crt; sudo /opt/cloudhsm/bin/configure -a {address}");
    shell.run(START_COMMANDS[0]);
    assert_ne!(shell.0.prompt(), "aws-cloudhsm>", "the ports are closed");
    shell.ok("aws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp --port 2223-2225 --cidr 10.0.0.10/32");
    shell.0.start_cmu(Flavour::Linux);
    shell.0.play(&[
        "loginHSM PRECO admin password",
        "changePswd PRECO admin Kiyomizu7",
        "y",
        "quit",
    ]);
    shell.wait("State", "ACTIVE");
    shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2b");
    shell.wait("Hsms[1].State", "ACTIVE");
    assert_eq!(shell.0.lab.world().cluster.nodes().len(), 2);
}

#[test]
fn a_road_that_is_opened_again_after_each_line_ends_like_one_that_is_not() {
    for ids in [
        &["the-whole-road", "verify-identity"],
        &[
            "create-and-initialize-windows",
            "install-and-configure-windows",
        ],
    ] {
        for id in ids {
            let (mut plain, mut reloaded) = (Terminal::lesson(id), Terminal::lesson(id));
            let lesson = plain.lab.lesson().unwrap().clone();
            for line in lesson.steps.iter().flat_map(|step| &step.solution) {
                plain.play(&[line]);
                reloaded.play(&[line]);
                reloaded = Terminal::of(support::load(&reloaded.lab.save()).unwrap());
                assert!(reloaded.lab.world() == plain.lab.world(), "{id}: {line}");
            }
            assert!(
                reloaded.lab.progress().unwrap().is_complete(&lesson),
                "{id}"
            );
        }
    }
}

#[test]
fn each_drill_shows_the_message_that_its_lab_gives() {
    let drills = hsm_dojo::course::lessons()
        .into_iter()
        .filter(|lesson| lesson.id.starts_with("repair-"));
    assert_eq!(drills.clone().count(), 17);
    // One message needs two terminals. The near miss of that drill gets it.
    for drill in drills.filter(|drill| drill.id != "repair-key-approval") {
        let text = support::course_file(&drill.id).unwrap();
        let listing = text
            .split_once("\n    $ ")
            .unwrap()
            .1
            .split("\n\n")
            .next()
            .unwrap();
        let mut shell = Shell(Terminal::before(&drill.id, "repair"));
        let (before, last) = listing.split_once("\n    $ ").unwrap_or(("true", listing));
        let (command, shown) = last.split_once('\n').unwrap();
        shell.ok(before);
        let printed = shell.run(command).replace('\t', "  ");
        for line in shown.lines() {
            assert!(
                printed.contains(shell.0.filled(line.trim()).as_str()),
                "{}: {line}\n{printed}",
                drill.id
            );
        }
    }
}

#[test]
fn a_query_cannot_fill_the_memory() {
    let mut shell = Shell::empty();
    let zeros = format!("`[{}]`", ["0"; 40].join(","));
    let nested = (0..5).fold(zeros.clone(), |inner, _| format!("map(&{inner},{zeros})"));
    let doubled = vec![format!("[{}]", ["@"; 20].join(",")); 3].join("|");
    for query in [nested, doubled] {
        assert_eq!(
            shell.answer(&format!("aws ec2 describe-subnets --query '{query}'")),
            (String::new(), 127)
        );
        assert!(
            shell
                .0
                .notices
                .pop()
                .unwrap()
                .contains("doesn't simulate a --query that produces")
        );
    }
}

#[test]
fn a_file_may_be_named_from_the_home_folder() {
    let mut shell = Shell::empty();
    shell.ok("echo '{\"states\":[\"ACTIVE\"]}' > filters; cd /tmp");
    assert_eq!(
        shell.ok("aws cloudhsmv2 describe-clusters --filters file://~/filters --query Clusters"),
        "[]\n"
    );
    let native = Native::new();
    native.ok("echo '{}' > filters; HOME=$PWD hsm-dojo aws cloudhsmv2 describe-clusters --filters file://~/filters");
}

#[test]
fn a_learner_who_drops_their_own_group_is_told() {
    let mut shell = Shell::empty().with_cluster();
    for (groups, is_told) in [("sg-1a7d3e58 {group}", false), ("{group}", true)] {
        shell.0.notices.clear();
        shell.ok(&format!(
            "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups {groups}"
        ));
        assert_eq!(
            shell
                .0
                .notices
                .iter()
                .any(|notice| notice.contains("locked out")),
            is_told
        );
    }
}

#[test]
fn the_link_is_made_on_request_and_keeps_no_key() {
    let native = Native::installed("--preset empty-account");
    assert!(!native.path("bin/aws").exists());
    native.ok("hsm-dojo install bin --state w.json --aws; bin/aws configure set output text");
    for name in [
        "aws_secret_access_key",
        "prod.aws_secret_access_key",
        "AWS_SECRET_ACCESS_KEY",
        "aws_security_token",
    ] {
        native.ok(&format!(
            "bin/aws configure set {name} wJalrEXAMPLEKEY; if grep wJalr w.json; then false; fi"
        ));
    }
    assert_eq!(
        native.ok("bin/aws sts get-caller-identity --query Account"),
        "111122223333\n"
    );
}

#[test]
fn an_account_without_a_cluster_passes_no_check_and_has_no_trust_anchor() {
    let native = Native::installed("--preset empty-account");
    for fact in ["healthy", "configured", "'state ACTIVE'"] {
        assert_eq!(
            native.bash(&format!("hsm-dojo check w.json {fact}")).status,
            Some(1),
            "{fact}"
        );
    }
    let certificate = native.bash("hsm-dojo certificate w.json");
    assert_eq!(
        (certificate.out.as_str(), certificate.status),
        ("", Some(2))
    );
}

#[test]
fn an_hsm_that_is_added_as_a_fault_gets_an_address_of_its_own() {
    let native = Native::installed("--preset single");
    let addresses = native.ok("aws='hsm-dojo aws --state w.json cloudhsmv2 --output text'
        id=$($aws describe-clusters --query Clusters[].ClusterId)
        $aws create-hsm --cluster-id $id --availability-zone us-west-2b >&2; hsm-dojo fault w.json add >&2
        for _ in 1 2 3 4; do $aws describe-clusters --query Clusters[].Hsms[].[EniIp]; done | tail -n 3 | sort -u");
    assert_eq!(addresses.lines().count(), 3, "{addresses}");
}

#[test]
fn the_client_daemon_finds_its_own_cluster_among_several() {
    let mut shell = Shell::new(Preset::Single, Flavour::Linux);
    shell.ok("export AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b");
    let create =
        format!("aws cloudhsmv2 create-cluster --hsm-type hsm1.medium --subnet-ids {SUBNETS}");
    shell.ok(&format!(
        "new=$({create} --query Cluster.ClusterId --output text); sleep 300"
    ));
    shell.ok(
        "aws cloudhsmv2 create-hsm --cluster-id $new --availability-zone us-west-2a; sleep 400",
    );
    shell.ok("sudo systemctl stop cloudhsm-client; sudo rm -f /opt/cloudhsm/daemon/1/cluster.info");
    assert_eq!(
        shell.ok("sudo systemctl start cloudhsm-client; cat /opt/cloudhsm/daemon/1/cluster.info"),
        "10.0.2.9\n"
    );
}
