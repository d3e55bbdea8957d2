//! Tests how KMS uses the `kmsuser` account in the cluster behind a CloudHSM key store.

use dojo_cluster::hsm::User;
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{
    Terminal,
    aws_shell::Shell,
    key_tools::{CLI, HSM_ADDRESSES},
};

/// Builds a command such as `aws kms connect-custom-key-store`. The test shell replaces `{store}`
/// with the key store's ID.
fn store_command(verb: &str) -> String {
    format!("aws kms {verb}-custom-key-store --custom-key-store-id {{store}}")
}

/// Reconnects the key store and returns its connection state and error code.
fn reconnect(shell: &mut Shell) -> String {
    // Ignore errors from `disconnect`, which fails if the key store is already disconnected.
    let line = format!(
        "{} 2>/dev/null; {}; sleep 180",
        store_command("disconnect"),
        store_command("connect")
    );
    assert_eq!(shell.ok(&line), "");
    shell.ok("aws kms describe-custom-key-stores --output text \
        --query 'CustomKeyStores[].[ConnectionState,ConnectionErrorCode]'")
}

#[test]
fn kms_takes_over_the_kmsuser_password() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let create = "aws kms create-custom-key-store --custom-key-store-name s \
        --cloud-hsm-cluster-id {cluster} --key-store-password password1 \
        --trust-anchor-certificate file:///opt/cloudhsm/etc/customerCA.crt";
    let error = shell.aws_error(&create.replace("file://", ""));
    assert!(
        error.starts_with("IncorrectTrustAnchorException"),
        "{error}"
    );
    shell.ok(create);
    let error = shell.aws_error(&create.replace("name s", "name t"));
    assert!(
        error.starts_with("CloudHsmClusterInUseException"),
        "{error}"
    );

    assert_eq!(reconnect(&mut shell), "FAILED\tUSER_NOT_FOUND\n");
    let error = shell.aws_error(&store_command("connect"));
    assert!(
        error.starts_with("CustomKeyStoreInvalidStateException"),
        "{error}"
    );

    shell.ok("export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345");
    let user_command = |command: &str| {
        format!("{CLI} user {command} --username kmsuser --role crypto-user --password password1")
    };
    shell.data(&user_command("create"));
    let as_kmsuser =
        format!("CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=kmsuser:password1 {CLI} key list -v");
    shell.data(&as_kmsuser);

    assert_eq!(reconnect(&mut shell), "CONNECTED\tNone\n");
    assert_eq!(
        shell.error(&as_kmsuser),
        "Incorrect authentication credentials."
    );
    assert_eq!(
        shell.error(&user_command("change-password")),
        "User is currently logged in"
    );

    let create_key = "aws kms create-key --origin AWS_CLOUDHSM --custom-key-store-id {store} \
        --output text --query KeyMetadata.Arn";
    let arn = shell.ok(create_key);
    assert_eq!(
        reconnect(&mut shell),
        "CONNECTED\tNone\n",
        "KMS should remember the password that it chose"
    );

    shell.ok(&store_command("disconnect"));
    shell.data(&user_command("change-password"));
    let key = &shell.data(&as_kmsuser)["matched_keys"][0];
    assert_eq!(key["attributes"]["label"], arn.trim());
    assert_eq!(key["key-info"]["cluster-coverage"], "full");
    let uses = [
        "encrypt",
        "decrypt",
        "wrap",
        "unwrap",
        "sign",
        "verify",
        "extractable",
    ];
    assert_eq!(
        uses.map(|name| key["attributes"][name] == true),
        [true, true, true, true, false, false, false]
    );

    assert_eq!(reconnect(&mut shell), "FAILED\tINVALID_CREDENTIALS\n");
    shell.ok(&format!(
        "{}; {} --key-store-password password1",
        store_command("disconnect"),
        store_command("update")
    ));
    let error = shell.aws_error(&store_command("delete"));
    assert!(
        error.starts_with("CustomKeyStoreHasCMKsException"),
        "{error}"
    );
    assert_eq!(reconnect(&mut shell), "CONNECTED\tNone\n");

    shell.ok(&format!(
        "aws cloudhsmv2 delete-hsm --cluster-id {{cluster}} --eni-ip {}",
        HSM_ADDRESSES[1]
    ));
    let error = shell.aws_error(create_key);
    let message = "CloudHSM cluster must contain active HSMs in at least two Availability Zones";
    assert!(error.ends_with(message), "{error}");
}

#[test]
fn kms_logs_in_to_a_new_hsm() {
    let mut shell = Shell(Terminal::before("key-store", "key"));
    shell.ok(
        "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2c; \
         sleep 900",
    );
    let nodes = shell.0.lab.world().cluster.current().nodes().iter();
    let names: Vec<_> = nodes
        .map(|node| node.hsm().logged_in_elsewhere().map(User::name))
        .collect();
    assert_eq!(names, [Some("kmsuser"); 3]);
}
