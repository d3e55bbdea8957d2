//! Tests the lifecycle of a CloudHSM key store and of the KMS keys in it.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{
    aws_shell::{CREATE_CA_AND_SIGN, INITIALIZE, SUBNETS, Shell},
    native::NativeEnv,
};

const CREATE_KEY: &str = "aws kms create-key --origin AWS_CLOUDHSM --custom-key-store-id {store}";
const CREATE_KMS_USER: &str = "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 \
    /opt/cloudhsm/bin/cloudhsm-cli user create --username kmsuser --role crypto-user \
    --password password1";

fn create_store(name: &str, cluster: &str) -> String {
    format!(
        "aws kms create-custom-key-store --custom-key-store-name {name} \
         --cloud-hsm-cluster-id {cluster} --key-store-password password1 \
         --trust-anchor-certificate file:///opt/cloudhsm/etc/customerCA.crt"
    )
}

/// Builds a command such as `aws kms connect-custom-key-store`. The test shell replaces `{store}`
/// with the key store's ID.
fn store_command(verb: &str) -> String {
    format!("aws kms {verb}-custom-key-store --custom-key-store-id {{store}}")
}

fn connect(shell: &mut Shell) {
    shell.ok(&format!("{}; sleep 180", store_command("connect")));
}

/// Returns a shell with a connected key store that has one key. The shell variable `$key` holds the
/// key's ID, and `$old` holds the cluster's ID.
fn with_key() -> Shell {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    shell.ok(&format!("old={{cluster}}; {CREATE_KMS_USER}"));
    shell.ok(&create_store("payments", "$old"));
    connect(&mut shell);
    shell.ok(&format!(
        "key=$({CREATE_KEY} --output text --query KeyMetadata.KeyId)"
    ));
    shell
}

/// Restores a backup of cluster `$old` to a new cluster with HSMs in two Availability Zones. Stores
/// the new cluster's ID in the shell variable `$new`.
fn restore_cluster(shell: &mut Shell) {
    shell.ok(
        "aws cloudhsmv2 create-hsm --cluster-id $old --availability-zone us-west-2a; sleep 600",
    );
    shell.ok("backup=$(aws cloudhsmv2 describe-backups --output text --query Backups[0].BackupId)");
    let create = format!(
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids {SUBNETS}"
    );
    shell.ok(&format!(
        "new=$({create} --source-backup-id $backup --output text --query Cluster.ClusterId); \
         sleep 600"
    ));
    for zone in ["us-west-2a", "us-west-2b"] {
        shell.ok(&format!(
            "aws cloudhsmv2 create-hsm --cluster-id $new --availability-zone {zone}; sleep 600"
        ));
    }
}

#[track_caller]
fn assert_rejected(shell: &mut Shell, line: &str, class: &str) {
    let error = shell.aws_error(line);
    assert!(error.starts_with(&format!("{class}:")), "{line}\n{error}");
}

fn key_state(shell: &mut Shell) -> String {
    shell.ok(
        "aws kms describe-key --key-id $key --output text --query KeyMetadata.[KeyState,Enabled]",
    )
}

/// Returns the number of KMS-created keys on each HSM.
fn backing_keys(shell: &Shell) -> Vec<usize> {
    let nodes = shell.0.lab.world().cluster.current().nodes().iter();
    nodes
        .map(|node| {
            node.hsm()
                .keys()
                .iter()
                .filter(|key| key.label.starts_with("arn:aws:kms"))
                .count()
        })
        .collect()
}

#[test]
fn connecting_twice_is_valid_but_disconnecting_twice_is_not() {
    let mut shell = with_key();
    connect(&mut shell);
    assert_eq!(key_state(&mut shell), "Enabled\tTrue\n");
    shell.ok(&store_command("disconnect"));
    assert_eq!(key_state(&mut shell), "Unavailable\tFalse\n");
    assert_rejected(
        &mut shell,
        &store_command("disconnect"),
        "CustomKeyStoreInvalidStateException",
    );
}

#[test]
fn describe_rejects_an_id_together_with_a_name() {
    let both = "aws kms describe-custom-key-stores --custom-key-store-id {store} \
        --custom-key-store-name payments";
    assert_rejected(&mut with_key(), both, "ValidationException");
}

#[test]
fn update_requires_a_disconnected_key_store_and_two_hsms() {
    let mut shell = with_key();
    let set_password = format!("{} --key-store-password password2", store_command("update"));
    assert_rejected(
        &mut shell,
        &set_password,
        "CustomKeyStoreInvalidStateException",
    );
    shell.ok(&format!(
        "{} --new-custom-key-store-name cards",
        store_command("update")
    ));
    shell.ok("aws kms describe-custom-key-stores --custom-key-store-name cards");
    shell.ok(&store_command("disconnect"));
    shell.ok("aws cloudhsmv2 delete-hsm --cluster-id $old --eni-ip {address}");
    assert_rejected(
        &mut shell,
        &set_password,
        "CloudHsmClusterInvalidConfigurationException",
    );
}

#[test]
fn key_store_moves_to_a_restored_cluster_after_the_original_is_deleted() {
    let mut shell = with_key();
    shell.ok(&store_command("disconnect"));
    restore_cluster(&mut shell);
    assert_rejected(
        &mut shell,
        &create_store("second", "$new"),
        "CloudHsmClusterInUseException",
    );

    let hsms = "aws cloudhsmv2 describe-clusters --filters clusterIds=$old --output text \
        --query Clusters[].Hsms[].HsmId";
    shell.ok(&format!(
        "for id in $({hsms}); do aws cloudhsmv2 delete-hsm --cluster-id $old --hsm-id $id; done"
    ));
    shell.ok("sleep 600; aws cloudhsmv2 delete-cluster --cluster-id $old; sleep 600");
    shell.ok(&format!(
        "{} --cloud-hsm-cluster-id $new",
        store_command("update")
    ));
    connect(&mut shell);
    assert_eq!(key_state(&mut shell), "Enabled\tTrue\n");
    assert_eq!(
        shell.ok(&format!(
            "{CREATE_KEY} --output text --query KeyMetadata.CloudHsmClusterId"
        )),
        shell.ok("echo $new")
    );
}

#[test]
fn key_store_cannot_move_to_an_unrelated_cluster() {
    let mut shell = with_key();
    shell.ok(&store_command("disconnect"));
    let create = format!(
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids {SUBNETS}"
    );
    shell.ok(&format!(
        "new=$({create} --output text --query Cluster.ClusterId); sleep 600"
    ));
    let update = format!("{} --cloud-hsm-cluster-id $new", store_command("update"));
    assert_eq!(
        shell.aws_error(&update).trim_end(),
        "CloudHsmClusterNotActiveException: Cluster is not active."
    );
    let unknown = update.replace("$new", "cluster-aaaaaaaaaaa");
    assert_eq!(
        shell.aws_error(&unknown).trim_end(),
        "CloudHsmClusterNotFoundException:"
    );

    shell.ok(
        "aws cloudhsmv2 create-hsm --cluster-id $new --availability-zone us-west-2a; sleep 600",
    );
    shell.ok("aws cloudhsmv2 describe-clusters --output text \
        --query Clusters[].Certificates.ClusterCsr >cluster.csr");
    shell.ok(CREATE_CA_AND_SIGN);
    shell.ok(INITIALIZE);
    shell.wait_for("State", "INITIALIZED");
    shell.ok(
        "aws ec2 authorize-security-group-ingress --group-id {group} --protocol all \
         --cidr 10.0.0.0/16",
    );
    shell.ok("sudo cp ca.crt /opt/cloudhsm/etc/customerCA.crt; \
        sudo /opt/cloudhsm/bin/configure-cli --cluster-id $new --region us-west-2");
    shell.ok("/opt/cloudhsm/bin/cloudhsm-cli cluster activate --password Kiyomizu7");
    assert_rejected(&mut shell, &update, "CloudHsmClusterNotRelatedException");
}

#[test]
fn key_and_its_material_are_deleted_after_the_waiting_period() {
    let mut shell = with_key();
    let schedule = "aws kms schedule-key-deletion --key-id $key --output text \
        --query [KeyState,PendingWindowInDays]";
    for days in [6, 31] {
        assert_rejected(
            &mut shell,
            &format!("{schedule} --pending-window-in-days {days}"),
            "ValidationException",
        );
    }
    assert_eq!(
        shell.ok(&format!("{schedule} --pending-window-in-days 7")),
        "PendingDeletion\t7\n"
    );
    assert_rejected(&mut shell, schedule, "KMSInvalidStateException");

    shell.ok("sleep 167h");
    assert_eq!(key_state(&mut shell), "PendingDeletion\tFalse\n");
    assert_eq!(backing_keys(&shell), [1, 1]);
    shell.ok("sleep 1h");
    assert_eq!(shell.ok("aws kms list-keys --query Keys"), "[]\n");
    assert_eq!(backing_keys(&shell), [0, 0]);
    assert_rejected(
        &mut shell,
        "aws kms describe-key --key-id $key",
        "NotFoundException",
    );
    assert_ne!(
        shell.ok(&format!(
            "{CREATE_KEY} --output text --query KeyMetadata.KeyId"
        )),
        shell.ok("echo $key")
    );
}

#[test]
fn disconnected_key_store_leaves_key_material_behind() {
    let mut shell = with_key();
    shell.ok(&store_command("disconnect"));
    assert_eq!(
        shell.ok("aws kms schedule-key-deletion --key-id $key --query PendingWindowInDays"),
        "30\n"
    );
    assert_rejected(
        &mut shell,
        &store_command("delete"),
        "CustomKeyStoreHasCMKsException",
    );
    shell.ok(&format!("sleep 30d; {}", store_command("delete")));
    assert_eq!(
        shell.ok("aws kms describe-custom-key-stores --query CustomKeyStores"),
        "[]\n"
    );
    assert_eq!(backing_keys(&shell), [1, 1]);
}

#[test]
fn canceling_deletion_leaves_the_key_disabled() {
    let mut shell = with_key();
    assert_rejected(
        &mut shell,
        "aws kms cancel-key-deletion --key-id $key",
        "KMSInvalidStateException",
    );
    shell.ok("arn=$(aws kms schedule-key-deletion --key-id $key --output text --query KeyId)");
    assert_rejected(
        &mut shell,
        "aws kms enable-key --key-id $key",
        "KMSInvalidStateException",
    );
    shell.ok("aws kms cancel-key-deletion --key-id $arn; sleep 31d");
    assert_eq!(key_state(&mut shell), "Disabled\tFalse\n");
    shell.ok("aws kms enable-key --key-id $key");
    assert_eq!(key_state(&mut shell), "Enabled\tTrue\n");
    shell.ok("aws kms disable-key --key-id $key");
    assert_eq!(key_state(&mut shell), "Disabled\tFalse\n");
}

#[test]
fn key_store_supports_only_symmetric_encryption_keys() {
    let mut shell = with_key();
    assert_rejected(
        &mut shell,
        &format!("{CREATE_KEY} --key-spec RSA_2048"),
        "ValidationException",
    );
    for option in [
        "--customer-master-key-spec HMAC_256",
        "--key-usage SIGN_VERIFY",
        "--multi-region",
    ] {
        assert_rejected(
            &mut shell,
            &format!("{CREATE_KEY} {option}"),
            "UnsupportedOperationException",
        );
    }
    assert_rejected(
        &mut shell,
        &format!("{CREATE_KEY} --tags TagKey=a,TagValue=1 TagKey=a,TagValue=2"),
        "TagException",
    );

    let options = "--key-spec SYMMETRIC_DEFAULT --no-multi-region --description cards \
        --tags TagKey=team,TagValue=pay";
    shell.ok(&format!(
        "key=$({CREATE_KEY} {options} --output text --query KeyMetadata.KeyId)"
    ));
    assert_eq!(
        shell.ok("aws kms list-resource-tags --key-id $key --output text"),
        "TAGS\tteam\tpay\n"
    );
    assert_eq!(
        shell
            .ok("aws kms describe-key --key-id $key --output text --query KeyMetadata.Description"),
        "cards\n"
    );
}

#[test]
fn keys_can_be_deleted_from_a_state_file_without_a_key_list() {
    let native = NativeEnv::new();
    native.write_file(
        "w.json",
        include_str!("../../samples/key_store_without_key_list.json"),
    );
    let kms = "hsm-dojo aws --state w.json kms --output text";
    // `create-key` printed these IDs when the sample state file was created.
    let ids = "a48c4d65-25db-2823-419c-9266d74f0cdd\t234ae993-096a-720e-d4e5-f2ced3aad800\n";
    assert_eq!(
        native.bash_ok(&format!("{kms} list-keys --query Keys[].KeyId")),
        ids
    );
    for id in ids.split_whitespace() {
        native.bash_ok(&format!("{kms} schedule-key-deletion --key-id {id}"));
    }
    native.bash_ok("echo 'sleep 30d' | hsm-dojo --state w.json");
    for verb in ["disconnect", "update", "delete"] {
        native.bash_ok(&format!(
            "{kms} {verb}-custom-key-store --custom-key-store-id cks-029226c699f819d51"
        ));
    }
}

#[test]
fn a_key_has_the_default_policy() {
    let mut shell = with_key();
    let command = "aws kms get-key-policy --key-id $key --policy-name";
    let principal = shell.ok(&format!(
        "{command} default --output text --query Policy | jq -r '.Statement[].Principal.AWS'"
    ));
    assert_eq!(principal, "arn:aws:iam::111122223333:root\n");
    assert_rejected(&mut shell, &format!("{command} other"), "NotFoundException");
}

const STATE: &str = "aws kms describe-custom-key-stores --output text \
    --query CustomKeyStores[].ConnectionState";

#[test]
fn a_key_store_is_unusable_until_it_finishes_connecting() {
    let mut shell = with_key();
    shell.ok(&store_command("disconnect"));
    shell.ok(&store_command("connect"));
    assert_eq!(shell.ok(STATE), "CONNECTING\n");
    assert_rejected(
        &mut shell,
        CREATE_KEY,
        "CustomKeyStoreInvalidStateException",
    );

    // Connecting again doesn't restart the attempt.
    shell.ok(&store_command("connect"));
    assert_eq!(shell.ok(STATE), "CONNECTED\n");
    shell.ok(CREATE_KEY);
}

#[test]
fn disconnecting_cancels_a_connection_attempt() {
    let mut shell = with_key();
    for verb in ["disconnect", "connect", "disconnect"] {
        shell.ok(&store_command(verb));
    }
    assert_eq!(shell.ok(&format!("sleep 600; {STATE}")), "DISCONNECTED\n");
}

#[test]
fn renaming_a_connected_key_store_in_2023_is_recorded_as_not_simulated() {
    let native = NativeEnv::installed("--preset keys");
    native.bash_ok(&format!(
        "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 cloudhsm-cli user create \
             --username kmsuser --role crypto-user --password password1
         id=$(hsm-dojo aws --state w.json cloudhsmv2 describe-clusters --output text \
             --query Clusters[].ClusterId)
         export HSM_DOJO_STATE=w.json
         hsm-dojo {} > store
         hsm-dojo aws kms connect-custom-key-store --cli-input-json file://store
         echo 'sleep 180' | hsm-dojo
         hsm-dojo check w.json all-simulated",
        create_store("payments", "$id").replace("/opt/cloudhsm/", "")
    ));
    let result = native.bash(
        "hsm-dojo aws --state w.json --strict kms update-custom-key-store \
         --cli-input-json file://store --new-custom-key-store-name cards",
    );
    assert_eq!(result.status, Some(69), "{}", result.stderr);
}

#[test]
fn listing_keys_by_owner_gets_a_notice() {
    let mut shell = Shell::empty_account();
    let line = "aws kms list-keys --resource-owners OTHER_ACCOUNTS_VIA_RAM";
    assert_eq!(shell.run_with_status(line), (String::new(), 127));
}
