//! Tests that a script gets AWS's result, or a notice where the simulator's might differ.

use crate::support::{
    assert_contains, assert_not_contains,
    clusters::ClusterPlan,
    native::{NativeEnv, assert_status},
};

const AWS: &str = "hsm-dojo aws --state w.json --region us-west-2 --output text";
const AS_ADMIN: &str = "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 cloudhsm-cli";

fn cluster_id(native: &NativeEnv) -> String {
    let id = native.bash_ok(&format!(
        "{AWS} cloudhsmv2 describe-clusters --query Clusters[0].ClusterId"
    ));
    id.trim().to_owned()
}

fn notices(native: &NativeEnv, script: &str) -> String {
    let result = native.bash(script);
    assert_status(&result, 0);
    result.stderr
}

fn in_lab(native: &NativeEnv, lines: &[String]) {
    native.bash_ok(&format!(
        "hsm-dojo --state w.json <<'END'\n{}\nEND",
        lines.join("\n")
    ));
}

#[test]
fn adding_an_hsm_right_after_activation_gets_a_warning() {
    let commands = ClusterPlan::DANGEROUS.commands();
    for checks_state in [false, true] {
        let native = NativeEnv::installed("--preset empty-account");
        let (activate, setup) = commands.split_last().unwrap();
        in_lab(&native, setup);
        let id = cluster_id(&native);
        native.bash_ok(activate.trim_start_matches("/opt/cloudhsm/bin/"));
        if checks_state {
            cluster_id(&native);
        }
        let add = format!(
            "HSM_DOJO_STRICT=1 {AWS} cloudhsmv2 create-hsm --cluster-id {id} --availability-zone us-west-2b"
        );
        assert_eq!(notices(&native, &add).contains("ACTIVE"), !checks_state);
    }
}

#[test]
fn a_fault_on_an_uninitialized_hsm_is_explained() {
    let native = NativeEnv::installed("--preset empty-account");
    in_lab(&native, &ClusterPlan::SAFE.until_signed());
    let result = native.bash("hsm-dojo fault w.json; hsm-dojo fault w.json 10.0.1.12 replace");
    assert_status(&result, 2);
    assert_contains(&result.stdout, "10.0.1.12  waiting");
    assert_contains(&result.stderr, "10.0.1.12 is waiting");
}

#[test]
fn a_log_search_by_the_real_clock_gets_a_notice() {
    let native = NativeEnv::installed("--preset active-cluster");
    let id = cluster_id(&native);
    let search =
        format!("{AWS} logs filter-log-events --log-group-name /aws/cloudhsm/{id} --start-time");
    assert_eq!(notices(&native, &format!("{search} 1")), "");
    assert_contains(
        &notices(&native, &format!("{search} $(date +%s)000")),
        "simulated",
    );
}

#[test]
fn only_a_removed_hsm_has_an_end_marker() {
    let native = NativeEnv::installed("--preset active-cluster");
    let id = cluster_id(&native);
    let search = format!(
        "{AWS} logs filter-log-events --log-group-name /aws/cloudhsm/{id} \
         --filter-pattern END_MARKER_OPCODE --query events[].logStreamName"
    );
    assert_eq!(native.bash_ok(&search).trim(), "");
    let hsm = native.bash_ok(&format!(
        "{AWS} cloudhsmv2 delete-hsm --cluster-id {id} --eni-ip 10.0.1.10"
    ));
    assert_eq!(native.bash_ok(&search), hsm);
}

#[test]
fn configure_retries_its_lookup_and_then_fails() {
    let native = NativeEnv::installed("--preset active-cluster");
    let id = cluster_id(&native);
    for (failures, status) in [(2, 0), (3, 1)] {
        let result = native.bash(&format!(
            "hsm-dojo fault w.json api fails DescribeClusters {failures}
             configure-cli --cluster-id {id}"
        ));
        assert_status(&result, status);
        assert_contains(&result.stderr, "Retrying the call.");
    }
}

#[test]
fn a_client_key_with_a_passphrase_gets_a_notice() {
    for (option, is_encrypted) in [("-nodes", false), ("-passout pass:example", true)] {
        let native = NativeEnv::installed("--preset active-cluster");
        let result = native.bash(&format!(
            "hsm-dojo --state w.json <<'END'
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=a -keyout k -out c {option}
sudo /opt/cloudhsm/bin/configure-cli --client-cert-hsm-tls-file ~/c --client-key-hsm-tls-file ~/k
/opt/cloudhsm/bin/cloudhsm-cli user list
END"
        ));
        assert_contains(&result.stdout, "alice");
        assert_eq!(result.stderr.contains("has a passphrase"), is_encrypted);
    }
}

#[test]
fn a_name_with_a_different_role_on_each_hsm_is_one_inconsistent_user() {
    let native = NativeEnv::installed("--preset active-cluster");
    let create = format!("{AS_ADMIN} user create --username dave --password Kiyomizu8 --role");
    for (address, role) in [("10.0.1.10", "admin"), ("10.0.2.10", "crypto-user")] {
        native.bash(&format!(
            "hsm-dojo fault w.json {address} fails createUser 1 invalid-input; {create} {role}"
        ));
    }
    let users = native.bash_ok("cloudhsm-cli user list");
    assert_contains(&users, r#""role": "inconsistent""#);
    assert_eq!(users.matches("inconsistent").count(), 1);

    assert_contains(&notices(&native, &format!("{create} admin")), "same name");
    assert_eq!(
        native
            .bash_ok("cloudhsm-cli user list")
            .matches("dave")
            .count(),
        2
    );
}

#[test]
fn an_error_on_the_second_cluster_is_not_blamed_on_the_first() {
    let native = NativeEnv::installed("--preset active-cluster");
    let first = cluster_id(&native);
    let result = native.bash(&format!(
        "wait_for_aws() {{ echo 'sleep 600' | hsm-dojo --state w.json; }}
         wait_for_aws
         second=$({AWS} cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
             --subnet-ids subnet-fd54af9b --query Cluster.ClusterId --source-backup-id \
             $({AWS} cloudhsmv2 describe-backups --query Backups[0].BackupId))
         wait_for_aws
         {AWS} cloudhsmv2 create-hsm --cluster-id $second --availability-zone us-west-2a
         wait_for_aws
         configure-cli --cluster-id {first}
         configure-cli add-cluster --cluster-id $second
         cloudhsm-cli user list --cluster-id $second"
    ));
    assert_contains(&result.stderr, "security group");
    assert_not_contains(&result.stderr, "no HSM at");
}

#[test]
fn documented_commands_are_not_treated_as_typos() {
    let native = NativeEnv::installed("--preset active-cluster");
    for line in [
        "openssl list -digest-algorithms",
        "/opt/cloudhsm/bin/cloudhsm-cli key generate-file --encoding ksp-key-reference --all",
        "sudo dnf -y install https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/Amzn2023/\
         cloudhsm-pkcs11-latest.amzn2023.x86_64.rpm; /opt/cloudhsm/bin/pkcs11_info",
    ] {
        let result = native.bash(&format!("echo '{line}' | hsm-dojo --state w.json"));
        assert_contains(&result.stderr, "simulate");
    }
}
