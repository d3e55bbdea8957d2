//! Runbooks for a cluster that already has users, keys, a key store, or a quorum policy.

use dojo_rehearsal::{
    Report,
    Verdict::{Failed, Inconclusive, Succeeded},
};

use crate::{assert_verdicts, rehearse_bash};

const ADMIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345";
const USER: &str = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=payments:Made-up-1";

#[test]
fn a_key_is_assumed_unless_its_label_could_be_a_typo() {
    let rotate = |old: &str| {
        format!(
            "{USER}
@cli key generate-symmetric aes --label card-2027 --key-length-bytes 32
@cli key set-attribute --filter attr.label={old} --name encrypt --value false"
        )
    };
    let sign = format!(
        "{USER}\necho a > data
@cli crypto sign ecdsa --key-filter attr.label=releases --hash-function sha384 --data-path data"
    );
    assert_verdicts(&[
        (
            &rotate("legacy-master"),
            &[],
            Succeeded,
            "payments owns an AES key",
        ),
        (
            &rotate("legacy-master"),
            &["key:legacy-master=absent"],
            Failed,
            "",
        ),
        (
            &rotate("card-2026"),
            &[],
            Inconclusive,
            "--assume key:card-2026=aes",
        ),
        (&rotate("card-2026"), &["key:card-2026=aes"], Succeeded, ""),
        (
            &rotate("crad-2027"),
            &[],
            Failed,
            "--assume key:crad-2027=aes",
        ),
        (
            &rotate("$(echo old)"),
            &[],
            Inconclusive,
            "--assume key:old=aes",
        ),
        (&sign, &[], Succeeded, "EC key"),
        (
            &sign,
            &["key:releases=aes"],
            Inconclusive,
            "made up the attributes",
        ),
        (
            &format!(
                "{USER}\n@cli key generate-file --encoding pem --path a.pem --filter attr.label=tls"
            ),
            &[],
            Succeeded,
            "",
        ),
    ]);
}

#[test]
fn a_user_in_a_series_is_doubtful() {
    let code = format!(
        "{ADMIN}
@cli user create --username payments_v2 --role crypto-user --password Made-up-1
@cli user delete --username payments_v1 --role crypto-user"
    );
    assert_verdicts(&[
        (&code, &[], Inconclusive, "=crypto-user"),
        (&code, &["user:payments_v1=crypto-user"], Succeeded, ""),
        (&code, &["user:payments_v1=absent"], Failed, ""),
    ]);
}

#[test]
fn a_key_store_and_a_quorum_are_assumed() {
    let store = |verb: &str| {
        format!("aws kms {verb}-custom-key-store --custom-key-store-id cks-1234567890abcdef0")
    };
    let change = format!(
        "{ADMIN}\n@cli user change-password --username kmsuser --role crypto-user --password Made-up-2"
    );
    let update = store("update") + " --key-store-password Made-up-2";
    let update_only = update.clone();
    let mistyped = [
        store("disconnect"),
        change.clone(),
        update.replace("-2", "-3"),
        store("connect"),
    ]
    .join("\n");
    let token = "@cli interactive
login --username admin --role admin --password Made-up-1
quorum token-sign generate --service user --token t.json";
    assert_verdicts(&[
        (
            &[
                store("disconnect"),
                change.clone(),
                update.clone(),
                store("connect"),
            ]
            .join("\n"),
            &[],
            Succeeded,
            "connected AWS KMS",
        ),
        (&[update, store("disconnect")].join("\n"), &[], Failed, ""),
        (&store("connect"), &[], Succeeded, "disconnected AWS KMS"),
        (
            &update_only,
            &[],
            Inconclusive,
            "--assume key-store=disconnected",
        ),
        (&update_only, &["key-store=disconnected"], Succeeded, ""),
        (&mistyped, &[], Inconclusive, "failed to connect"),
        (token, &[], Succeeded, "two approvals"),
        (token, &["quorum=no"], Failed, ""),
        (
            &format!("{token}\nuser delete --username old --role crypto-user --approval t.json"),
            &[],
            Inconclusive,
            "approvers",
        ),
    ]);
}

#[test]
fn a_variable_from_an_untested_program_is_a_placeholder() {
    let add = "@api create-hsm --cluster-id \"$TARGET\" --availability-zone us-west-2a";
    let fetch = "PW=$(aws secretsmanager get-secret-value --secret-id hsm | jq -r .SecretString)
export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=\"admin:$PW\"
@cli user create --username app --role crypto-user --password Made-up-2";
    let mixed_up = format!(
        "APP_PW=$(vault read app)\n{}\nCLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=app:$PW @cli key list",
        fetch.replace("Made-up-2", "$APP_PW")
    );
    let count = "COUNT=$(terraform output count)\n@api describe-clusters --max-results $COUNT";
    assert_verdicts(&[
        (
            &format!("TARGET=$(terraform output -raw id)\n{add}"),
            &[],
            Succeeded,
            "named terraform",
        ),
        (
            &format!(
                "set -e\nf() {{\n  local TARGET=\"$(terraform output \\\n -raw id)\"\n  {add}\n}}\nf"
            ),
            &[],
            Succeeded,
            "",
        ),
        (
            &format!(
                "ALL=$(terraform output -json)\nTARGET=$(echo \"$ALL\" | jq -r .id.value)\n{add}"
            ),
            &[],
            Inconclusive,
            "made up the output",
        ),
        (
            &format!("TARGET=$(terraform output -raw id)\n{add}"),
            &["TARGET=wrong"],
            Inconclusive,
            "Value 'wrong'",
        ),
        (&format!("TARGET=$(echo wrong)\n{add}"), &[], Failed, ""),
        (fetch, &[], Succeeded, ""),
        (fetch, &["PW=it's $hort"], Succeeded, ""),
        (
            fetch,
            &["PW=short"],
            Inconclusive,
            "Incorrect authentication",
        ),
        (
            "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=\"app:$(vault read pw)\"\n@cli key list",
            &[],
            Succeeded,
            "app password",
        ),
        (&mixed_up, &[], Inconclusive, "doesn't give this password"),
        (count, &[], Inconclusive, "made up the output"),
        (count, &["COUNT=5"], Succeeded, ""),
    ]);
    let rehearsal = rehearse_bash(fetch, &["PW=Zebra-1234"]);
    assert!(rehearsal.starting_world().is_user_password("Zebra-1234"));
    assert_eq!(Report::of(&rehearsal).verdict().0, Inconclusive);
    assert!(rehearsal.to_save().plan.values.is_empty());
}

#[test]
fn ubuntu_packages_stand_for_the_labs() {
    let install = |downloaded: &str, installed: &str| {
        format!(
            "wget https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/{downloaded}_amd64.deb
sudo apt install -y ./cloudhsm-cli_latest_{installed}_amd64.deb
sudo /opt/cloudhsm/bin/configure-cli -a <HSM IP>
/opt/cloudhsm/bin/@cli user list"
        )
    };
    let correct = install("Noble/cloudhsm-cli_latest_u24.04", "u24.04");
    let (_, without_download) = correct.split_once('\n').unwrap();
    assert_verdicts(&[
        (&correct, &[], Succeeded, "era=2026"),
        (
            &install("Focal/cloudhsm-cli_latest_u20.04", "u20.04"),
            &[],
            Succeeded,
            "ubuntu=yes",
        ),
        (without_download, &[], Failed, ""),
        (
            &install("Noble/cloudhsm-cli_latest_u24.04", "u22.04"),
            &[],
            Inconclusive,
            "",
        ),
    ]);
    let verdict = |options| Report::of(&rehearse_bash(&correct, options)).verdict().0;
    assert_eq!(
        [verdict(&[]), verdict(&["ubuntu=no"])],
        [Succeeded, Inconclusive]
    );
}

#[test]
fn assumptions_only_add_to_a_preset() {
    let preset = &["preset=active-cluster"][..];
    let around = |change: &str| {
        format!("/opt/cloudhsm/bin/@cli user list\n{change}\n/opt/cloudhsm/bin/@cli user list")
    };
    let delete =
        |name: &str| format!("{ADMIN}\n@cli user delete --username {name} --role crypto-user");
    let package = "https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/Amzn2023/cloudhsm-cli-latest.amzn2023.x86_64.rpm";
    let wrong_password = delete("alice").replace("co12345", "Wrong-123");
    assert_verdicts(&[
        (
            &around("sudo /opt/cloudhsm/bin/configure-cli -a 10.0.1.10 10.0.2.10"),
            preset,
            Succeeded,
            "",
        ),
        (
            &around(&format!("sudo yum install -y {package}")),
            preset,
            Succeeded,
            "",
        ),
        (
            &around("sudo cp customerCA.crt /opt/cloudhsm/etc/"),
            preset,
            Succeeded,
            "",
        ),
        (&delete("alice"), preset, Succeeded, ""),
        (
            &delete("payments"),
            preset,
            Failed,
            "--assume user:payments",
        ),
        (
            &format!("{USER}\n@cli key list\n{}", delete("payments")),
            preset,
            Succeeded,
            "",
        ),
        (
            &format!("{USER}\n@cli key list").replace("payments", "alcie"),
            preset,
            Failed,
            "",
        ),
        (&delete("alcie"), preset, Failed, ""),
        (&wrong_password, preset, Failed, ""),
        (
            &wrong_password,
            &["preset=active-cluster", "password:admin=runbook"],
            Succeeded,
            "",
        ),
    ]);
}
