//! Tests that a script gets AWS's result, or a notice where the simulator's might differ.

use std::{
    fs::File,
    time::{Duration, SystemTime},
};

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

/// Activates a new cluster with the installed tool, and returns the command that adds an HSM to it.
fn just_activated() -> (NativeEnv, String) {
    let commands = ClusterPlan::DANGEROUS.commands();
    let native = NativeEnv::installed("--preset empty-account");
    let (activate, setup) = commands.split_last().unwrap();
    in_lab(&native, setup);
    let id = cluster_id(&native);
    native.bash_ok(activate.trim_start_matches("/opt/cloudhsm/bin/"));
    let add =
        format!("{AWS} cloudhsmv2 create-hsm --cluster-id {id} --availability-zone us-west-2b");
    (native, add)
}

/// Makes it look as if the script has slept since its last command.
fn pause(native: &NativeEnv, seconds: u64) {
    let file = File::options().write(true).open(native.path("w.json"));
    let saved = SystemTime::now() - Duration::from_secs(seconds);
    file.unwrap().set_modified(saved).unwrap();
}

#[test]
fn adding_an_hsm_right_after_activation_fails_until_a_retry() {
    let (native, add) = just_activated();
    let early = native.bash(&add);
    assert_status(&early, 254);
    assert_contains(&early.stderr, "has not yet been fully activated");
    assert_contains(&early.stderr, "Poll describe-clusters");
    native.bash_ok(&format!("{add} || {add}"));
}

#[test]
fn a_script_can_poll_until_aws_reports_the_activation() {
    let (native, add) = just_activated();
    let poll = format!("{AWS} cloudhsmv2 describe-clusters --query Clusters[0].State");
    assert_eq!(native.bash_ok(&poll), "INITIALIZED\n");
    assert_eq!(native.bash_ok(&poll), "ACTIVE\n");
    native.bash_ok(&add);
}

#[test]
fn a_script_with_a_seed_can_sleep_until_aws_reports_the_activation() {
    let (native, add) = just_activated();
    pause(&native, 45);
    native.bash_ok("cloudhsm-cli user list");
    pause(&native, 45);
    native.bash_ok(&add);
}

#[test]
fn a_paused_cluster_resumes_from_its_newest_remaining_backup() {
    for (deletes_backups, condition) in [(false, "key"), (true, "not key")] {
        let native = NativeEnv::installed("--preset active-cluster");
        let id = cluster_id(&native);
        native.bash_ok(&format!(
            "hsm() {{ {AWS} cloudhsmv2 \"$@\"; }}
             wait_for_aws() {{ echo 'sleep 600' | hsm-dojo --state w.json; }}
             wait_for_aws
             old=$(hsm describe-backups --query Backups[0].BackupId)
             CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 \
                 cloudhsm-cli key generate-symmetric aes --label newer --key-length-bytes 32
             for address in 10.0.1.10 10.0.2.10; do
                 hsm delete-hsm --cluster-id {id} --eni-ip $address
             done
             wait_for_aws
             for backup in $(hsm describe-backups --query Backups[].BackupId); do
                 if {deletes_backups} && [ $backup != $old ]; then
                     hsm delete-backup --backup-id $backup
                 fi
             done
             hsm create-hsm --cluster-id {id} --availability-zone us-west-2a
             wait_for_aws
             hsm-dojo check w.json 'hsms 1' 'user alice' '{condition} label=newer'"
        ));
    }
}

#[test]
fn configure_needs_the_clusters_region() {
    let native = NativeEnv::installed("--preset active-cluster");
    let configure = format!("configure-cli --cluster-id {}", cluster_id(&native));
    assert_contains(&native.bash(&configure).stderr, "looked in us-east-1");
    for (prefix, status) in [
        ("", 1),
        ("AWS_REGION=eu-west-1", 1),
        ("AWS_REGION=us-west-2", 0),
        ("AWS_DEFAULT_REGION=us-west-2", 0),
        (
            "hsm-dojo aws --state w.json configure set region us-west-2 --profile prod;
          AWS_PROFILE=prod",
            0,
        ),
        ("SUDO_USER=ann AWS_PROFILE=prod", 1),
    ] {
        let result = native.bash(&format!("{prefix} {configure}"));
        assert_eq!(result.status, Some(status), "{prefix}: {}", result.stderr);
    }
}

#[test]
fn a_client_certificate_expires_by_the_real_clock() {
    // With a seed, the simulated date is in September 2026, so this certificate has expired.
    for (days, status) in [(9_000, 0), (1, 1)] {
        let native = NativeEnv::installed("--preset active-cluster");
        let result = native.bash(&format!(
            "hsm-dojo --state w.json <<'END'
new='openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
$new -x509 -days 9000 -subj /CN=ca -keyout ca.key -out ca.crt
$new -subj /CN=me -keyout me.key -out me.csr
openssl x509 -req -days {days} -in me.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out me.crt
export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 PATH=$PATH:/opt/cloudhsm/bin
cloudhsm-cli cluster mtls register-trust-anchor --path ca.crt
sudo /opt/cloudhsm/bin/configure-cli --client-cert-hsm-tls-file ~/me.crt --client-key-hsm-tls-file ~/me.key
cloudhsm-cli cluster mtls set-enforcement --level cluster
END
cloudhsm-cli user list"
        ));
        assert_status(&result, status);
        assert_eq!(result.stderr.contains("HSM is disconnected"), status == 1);
    }
}

#[test]
fn a_tool_says_when_it_starts_a_new_state_file() {
    let native = NativeEnv::new();
    let list = "hsm-dojo cli --state typo.json user list";
    let notice = format!("new state file, {},", native.path("typo.json").display());
    assert_contains(&notices(&native, list), &notice);
    assert_eq!(notices(&native, list), "");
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
             configure-cli --cluster-id {id} --region us-west-2"
        ));
        assert_status(&result, status);
        assert_contains(&result.stderr, "Retrying the call.");
    }
}

#[test]
fn a_client_key_with_a_passphrase_is_rejected() {
    for (option, is_encrypted) in [("-nodes", false), ("-passout pass:example", true)] {
        let native = NativeEnv::installed("--preset active-cluster");
        let result = native.bash(&format!(
            "hsm-dojo --state w.json <<'END'
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=a -keyout k -out c {option}
sudo /opt/cloudhsm/bin/configure-cli --client-cert-hsm-tls-file ~/c --client-key-hsm-tls-file ~/k
/opt/cloudhsm/bin/cloudhsm-cli user list
END"
        ));
        assert_eq!(result.stdout.contains("alice"), !is_encrypted);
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
         configure-cli --cluster-id {first} --region us-west-2
         configure-cli add-cluster --cluster-id $second --region us-west-2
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
