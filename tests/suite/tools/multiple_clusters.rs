//! Tests CloudHSM CLI with more than one configured cluster: choosing a cluster, and replicating
//! keys and users between clusters.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{
    Terminal,
    aws_shell::Shell,
    key_tools::{CLI, CONFIGURE},
    load_lab,
};

#[test]
fn keys_and_users_are_replicated_between_clones() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let [first, second] = shell.clone_cluster();
    let ambiguous = "multiple clusters provided in configuration file. Please specify `cluster-id`";
    assert_eq!(shell.error(&format!("{CLI} user list")), ambiguous);
    assert_eq!(
        shell.run_with_status(&format!("{CONFIGURE} -a 10.0.1.10")),
        (format!("{ambiguous}\n"), 1)
    );

    let ids = format!("--source-cluster-id {first} --destination-cluster-id {second}");
    let on_first = format!("{CLI} --cluster-id {first}");
    let on_second = format!("{CLI} --cluster-id {second}");
    shell.ok("export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345");
    shell.data(&format!(
        "{on_first} user create --username dave --role crypto-user --password password1"
    ));
    let as_alice = "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1";
    let aes = "key generate-symmetric aes --key-length-bytes 32 --label";
    shell.data(&format!("{as_alice} {on_second} {aes} theirs"));
    let original = shell.data(&format!(
        "{as_alice} {on_first} {aes} ours --share-crypto-users dave"
    ));
    let replicate = format!("{CLI} key replicate --filter attr.label=ours {ids}");

    assert_eq!(
        shell.json(&replicate)["data"],
        "Environment variable DESTINATION_CLOUDHSM_ROLE is missing or invalid"
    );
    let destination_login =
        "DESTINATION_CLOUDHSM_ROLE=admin DESTINATION_CLOUDHSM_PIN=admin:co12345";
    assert_eq!(
        shell.json(&format!("{destination_login} {replicate}"))["data"],
        "Key replicate failed on 2 of 2 connections",
        "the key is shared with dave, who isn't in the destination cluster"
    );

    shell.data(&format!(
        "{destination_login} {CLI} user replicate --username dave --role crypto-user {ids}"
    ));
    for _ in 0..2 {
        let copy = shell.data(&format!("{destination_login} {replicate}"))["key"].take();
        assert_eq!(&copy["attributes"], &original["key"]["attributes"]);
        assert_eq!(&copy["key-info"], &original["key"]["key-info"]);
        assert_eq!(
            copy["key-reference"], "0x0000000000000007",
            "the destination already has a key with reference 6"
        );
    }
    assert_eq!(
        shell.data(&format!("{on_first} key list"))["total_key_count"],
        1
    );

    shell.ok(&format!("{CONFIGURE} remove-cluster --cluster-id {first}"));
    assert_eq!(shell.data(&format!("{CLI} key list"))["total_key_count"], 2);
    assert_eq!(
        shell.error(&format!("{on_first} key list")),
        format!("Cluster {first} is not in the configuration file")
    );
    assert!(
        shell
            .0
            .lab
            .world()
            .cluster
            .all()
            .all(|cluster| cluster.clients().is_empty())
    );
}

/// Returns a shell that's logged in to two clones as `admin`, with their IDs in `$from` and `$to`.
fn two_clones() -> Shell {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let [first, second] = shell.clone_cluster();
    shell.ok(&format!("from={first} to={second}"));
    shell.ok("export {,DESTINATION_}CLOUDHSM_{ROLE=admin,PIN=admin:co12345}");
    shell
}

const FROM_TO: &str = "--source-cluster-id $from --destination-cluster-id $to";

#[test]
fn replicating_a_changed_key_fails_until_the_old_copy_is_deleted() {
    let mut shell = two_clones();
    let key = format!("CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 {CLI} key");
    let replicate = format!("{CLI} key replicate --filter attr.label=k {FROM_TO}");
    shell.data(&format!(
        "{key} generate-symmetric aes --key-length-bytes 32 --label k --cluster-id $from"
    ));
    for change in [
        "share --username bob --role crypto-user",
        "unshare --username bob --role crypto-user",
        "set-attribute --name decrypt --value true",
    ] {
        shell.data(&replicate);
        shell.data(&format!(
            "{key} {change} --filter attr.label=k --cluster-id $from"
        ));
        assert_eq!(
            shell.json(&replicate)["data"],
            "Key replicate failed on 2 of 2 connections"
        );
        shell.data(&format!(
            "{key} delete --filter attr.label=k --cluster-id $to"
        ));
    }
    assert_eq!(shell.data(&replicate)["key"]["attributes"]["decrypt"], true);
}

#[test]
fn replicating_a_user_reports_a_conflict_and_warns_about_a_password() {
    let mut shell = two_clones();
    let bob = "--username bob --role crypto-user";
    let replicate = format!("{CLI} user replicate {bob} {FROM_TO}");
    let is_warned = |shell: &Shell| {
        shell
            .0
            .notices
            .iter()
            .any(|notice| notice.contains("different credentials"))
    };
    shell.data(&replicate);
    assert!(!is_warned(&shell));
    shell.data(&format!(
        "{CLI} user change-password {bob} --password Newer-123 --cluster-id $from"
    ));
    shell.data(&replicate);
    assert!(is_warned(&shell));

    shell.run(&format!(
        "for i in $(seq 6); do CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=bob:wrong-one \
         {CLI} key list --cluster-id $to; done"
    ));
    assert_eq!(
        shell.json(&replicate)["data"],
        "User replicate failed on 1 of 2 connections"
    );
    shell.data(&format!("{CLI} user delete {bob} --cluster-id $to"));
    shell.data(&format!(
        "{CLI} user create --username bob --role admin --password Other-123 --cluster-id $to"
    ));
    assert_eq!(
        shell.json(&replicate)["data"],
        "User replicate failed on 2 of 2 connections"
    );
}

#[test]
fn named_cluster_is_selected_even_if_the_connection_fails() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let [first, second] = shell.clone_cluster();
    let query =
        format!("--filters clusterIds={second} --output text --query 'Clusters[].SecurityGroup'");
    shell.ok(&format!(
        "group=$(aws cloudhsmv2 describe-clusters {query})"
    ));
    shell.ok(
        "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d \
         --groups sg-1a7d3e58 $group",
    );

    let (_, status) = shell.run_with_status(&format!("{CLI} user list --cluster-id {first}"));
    assert_ne!(status, 0);
    assert_eq!(shell.0.lab.world().cluster.current().id(), first);
}

#[test]
fn key_replication_fails_between_unrelated_clusters() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let [first, second] = shell.clone_cluster();
    // Give the second cluster a different certificate, so that it's no longer a clone of the first.
    let saved = shell.0.lab.save().replacen(
        &format!("\"id\":\"{second}\","),
        &format!("\"id\":\"{second}\",\"certificate\":\"x\","),
        1,
    );
    shell.0 = Terminal::from_lab(load_lab(&saved).unwrap());

    for side in ["", "DESTINATION_"] {
        shell.ok(&format!(
            "export {side}CLOUDHSM_ROLE=crypto-user {side}CLOUDHSM_PIN=alice:password1"
        ));
    }
    shell.data(&format!(
        "{CLI} key generate-symmetric aes --key-length-bytes 32 --label k --cluster-id {first}"
    ));
    let line = format!(
        "{CLI} key replicate --filter attr.label=k --source-cluster-id {first} \
         --destination-cluster-id {second}"
    );
    assert_eq!(
        shell.json(&line)["data"],
        "Key replicate failed on 2 of 2 connections"
    );
}
