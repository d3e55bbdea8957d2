//! Mutual TLS, and CloudHSM CLI with several clusters (`docs/reference/cloudhsm-cli-keys.md` 4.14, 6, 7.1 and 8).

use hsm_dojo::host::{Flavour, Preset};

use crate::support::{
    aws_shell::Shell,
    key_tools::{CLI, CONFIGURE, HSMS},
};

/// Makes three CAs, and a client of the first.
pub const CERTIFICATES: [&str; 3] = [
    "new='openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'",
    "for n in ca other third; do $new -x509 -days 365 -subj /CN=$n -keyout $n.key -out $n.crt; done",
    "$new -subj /CN=me -keyout me.key -out me.csr; openssl x509 -req -in me.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out me.crt",
];

/// The options of `configure-cli` for that client.
pub const CLIENT: &str = "--client-cert-hsm-tls-file /home/ec2-user/me.crt --client-key-hsm-tls-file /home/ec2-user/me.key";

const REGISTER: &str = "cluster mtls register-trust-anchor --path";
const ENFORCE: &str = "cluster mtls set-enforcement --level cluster";

#[test]
fn trust_anchors_are_refused_as_measured() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "admin");
    shell.beside(&CERTIFICATES);
    shell.beside(&["for n in $(seq 13); do cat ca.crt; done > long; head -c 300 ca.crt > cut"]);
    assert_eq!(
        shell.error(&format!("{REGISTER} long")),
        "Oversized Certificate: Certificate is too long"
    );
    for file in ["cut", "ca.key"] {
        assert!(
            shell
                .error(&format!("{REGISTER} {file}"))
                .starts_with("Invalid Certificate: Trust anchor could not")
        );
    }
    shell.run("quit");
    shell.fault(HSMS[1], "unreachable");
    shell.start_cli("admin");
    shell.data(&format!("{REGISTER} ca.crt"));
    shell.run("quit");
    shell.fault(HSMS[1], "healthy");
    shell.start_cli("admin");
    let coverage = |shell: &mut Shell| {
        shell.data("cluster mtls list-trust-anchors")["trust_anchors"][0]["cluster-coverage"]
            .clone()
    };
    assert_eq!(coverage(&mut shell), "inconsistent");
    let repaired = "Certificate error received from Hsm. Trust anchor is already installed in Hsm.";
    assert_eq!(
        (
            shell.error(&format!("{REGISTER} ca.crt")).as_str(),
            coverage(&mut shell)
        ),
        (repaired, "full".into())
    );
    assert_eq!(
        shell.error(&format!("{REGISTER} ca.crt")),
        "Invalid Certificate: Trust anchor already exists."
    );
    assert_eq!(
        shell.data(&format!("{REGISTER} other.crt"))["trust_anchor"]["certificate-reference"],
        "0x02"
    );
    assert_eq!(
        shell.error(&format!("{REGISTER} third.crt")),
        "Maximum number of certificates registered."
    );
    let older = Shell::cli(Preset::Keys, "admin").error("cluster mtls get-enforcement");
    assert_eq!(older, "This operation is not supported on hsm1.medium");
}

#[test]
fn an_enforcing_cluster_admits_only_a_client_that_has_the_key_of_its_certificate() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "admin");
    shell.beside(&CERTIFICATES);
    shell.data(&format!("{REGISTER} ca.crt"));
    shell.data("user create --username deputy --role admin --password password1");
    assert!(
        shell
            .error(ENFORCE)
            .ends_with("Current connection must be mtls to set this enforcement.")
    );
    let single =
        |user: &str| format!("CLOUDHSM_ROLE=admin CLOUDHSM_PIN={user} {CLI} {ENFORCE} > answer");
    shell.beside(&[
        &format!("{CONFIGURE} {CLIENT}"),
        &single("deputy:password1"),
    ]);
    assert!(
        String::from_utf8(shell.file("answer"))
            .unwrap()
            .contains("An Admin must be logged in to set policy on an HSM")
    );
    shell.beside(&[&single("admin:co12345")]);
    assert_eq!(
        shell.error("user list"),
        "HSM is disconnected",
        "an open connection without a certificate is cut"
    );
    shell.run("quit");
    shell.ok(&format!(
        "{CLI} user list; openssl pkey -in me.key -pubout -out me.pub"
    ));
    for (certificate, key) in [
        ("me.crt", "ca.key"),
        ("me.crt", "me.pub"),
        ("other.crt", "other.key"),
        ("me.key", "me.key"),
    ] {
        shell.ok(&format!(
            "{CONFIGURE} {}",
            CLIENT.replace("me.key", key).replace("me.crt", certificate)
        ));
        assert_eq!(
            shell.answer(&format!("{CLI} user list")),
            ("Error: \"HSM is disconnected\"\n".to_owned(), 1),
            "{key}"
        );
    }
    shell.ok(&format!("{CONFIGURE} --client-cert-hsm-tls-file ''"));
    let missing = "Could not read configuration-referenced file client_cert_hsm_tls_path at location : No such file or directory\n";
    assert_eq!(shell.run(&format!("{CLI} user list")), missing);
    shell.ok(&format!("{CONFIGURE} {CLIENT}"));
    shell.start_cli("admin");
    shell.error("cluster mtls deregister-trust-anchor --certificate-reference 1");
    let off = shell.data("cluster mtls set-enforcement --level none");
    assert_eq!(
        off["message"],
        "Mtls enforcement level set to None successfully"
    );
}

#[test]
fn a_quorum_guards_the_service_cluster() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "admin");
    shell.beside(&CERTIFICATES);
    shell.data("user create --username deputy --role admin --password password1");
    shell.run("logout");
    shell.data("login --username deputy --role admin --password password1");
    shell.register("deputy");
    shell.become_("admin");
    shell.register("admin");
    shell.data("quorum token-sign set-quorum-value --service cluster --value 2");
    assert_eq!(
        shell
            .data("quorum token-sign list-quorum-values")
            .to_string(),
        r#"{"user":1,"quorum":1,"cluster":2}"#
    );
    assert_eq!(
        shell.error(&format!("{REGISTER} ca.crt")),
        "Quorum approval is required for this operation"
    );
    shell.data("quorum token-sign generate --service cluster --token t");
    shell.approve("t", &["admin", "deputy"]);
    shell.data(&format!("{REGISTER} ca.crt --approval t"));
    shell.error(&format!("{REGISTER} other.crt --approval t"));
}

#[test]
fn keys_and_users_are_replicated_between_clones() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let [first, second] = shell.clone_cluster();
    let several = "multiple clusters provided in configuration file. Please specify `cluster-id`";
    assert_eq!(shell.error(&format!("{CLI} user list")), several);
    assert_eq!(
        shell.answer(&format!("{CONFIGURE} -a 10.0.1.10")),
        (format!("{several}\n"), 1)
    );
    let ids = format!("--source-cluster-id {first} --destination-cluster-id {second}");
    let (on_first, on_second) = (
        format!("{CLI} --cluster-id {first}"),
        format!("{CLI} --cluster-id {second}"),
    );
    shell.ok("export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345");
    shell.data(&format!(
        "{on_first} user create --username dave --role crypto-user --password password1"
    ));
    let as_alice = "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1";
    let aes = "key generate-symmetric aes --key-length-bytes 32 --label";
    shell.data(&format!("{as_alice} {on_second} {aes} theirs"));
    let made = shell.data(&format!(
        "{as_alice} {on_first} {aes} ours --share-crypto-users dave"
    ));
    let replicate = format!("{CLI} key replicate --filter attr.label=ours {ids}");
    let mut words = |line: &str| shell.json(line)["data"].clone();
    assert_eq!(
        words(&replicate),
        "Environment variable DESTINATION_CLOUDHSM_ROLE is missing or invalid"
    );
    let both = "DESTINATION_CLOUDHSM_ROLE=admin DESTINATION_CLOUDHSM_PIN=admin:co12345";
    assert_eq!(
        words(&format!("{both} {replicate}")),
        "Key replicate failed on 2 of 2 connections",
        "dave is not there"
    );
    shell.data(&format!(
        "{both} {CLI} user replicate --username dave --role crypto-user {ids}"
    ));
    for _ in 0..2 {
        let copy = shell.data(&format!("{both} {replicate}"))["key"].take();
        assert_eq!(
            (&copy["attributes"], &copy["key-info"]),
            (&made["key"]["attributes"], &made["key"]["key-info"])
        );
        assert_eq!(
            copy["key-reference"], "0x0000000000000007",
            "6 is another key there"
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

#[test]
fn a_failed_connection_selects_the_cluster_that_was_named() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let [first, second] = shell.clone_cluster();
    let query =
        format!("--filters clusterIds={second} --output text --query 'Clusters[].SecurityGroup'");
    shell.ok(&format!(
        "group=$(aws cloudhsmv2 describe-clusters {query})"
    ));
    shell.ok("aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups sg-1a7d3e58 $group");
    assert_ne!(
        shell
            .answer(&format!("{CLI} user list --cluster-id {first}"))
            .1,
        0
    );
    assert_eq!(shell.0.lab.world().cluster.id(), first);
}

#[test]
fn a_cluster_of_another_line_takes_no_key() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let [first, second] = shell.clone_cluster();
    // The same cluster, as if another certificate had been signed for it.
    let saved = shell.0.lab.save().replacen(
        &format!("\"id\":\"{second}\","),
        &format!("\"id\":\"{second}\",\"certificate\":\"x\","),
        1,
    );
    shell.0 = crate::support::Terminal::of(crate::support::load(&saved).unwrap());
    for side in ["", "DESTINATION_"] {
        shell.ok(&format!(
            "export {side}CLOUDHSM_ROLE=crypto-user {side}CLOUDHSM_PIN=alice:password1"
        ));
    }
    shell.data(&format!(
        "{CLI} key generate-symmetric aes --key-length-bytes 32 --label k --cluster-id {first}"
    ));
    let line = format!(
        "{CLI} key replicate --filter attr.label=k --source-cluster-id {first} --destination-cluster-id {second}"
    );
    assert_eq!(
        shell.json(&line)["data"],
        "Key replicate failed on 2 of 2 connections"
    );
}
