//! Tests CloudHSM CLI's mutual TLS commands: registering trust anchors and enforcing client
//! certificates (`docs/reference/cloudhsm-cli-keys.md` §4.14, 6, 7.1 and 8).

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_support::review_check;
use dojo_world::Preset;

use crate::support::{
    aws_shell::Shell,
    key_tools::{CLI, CONFIGURE, HSM_ADDRESSES},
};

/// Shell commands that create three CAs (`ca`, `other`, and `third`) and a client certificate,
/// `me.crt`, signed by `ca`.
pub(crate) const CREATE_CERTIFICATES: [&str; 3] = [
    "new='openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'",
    "for n in ca other third; do $new -x509 -days 365 -subj /CN=$n \
     -keyout $n.key -out $n.crt; done",
    "$new -subj /CN=me -keyout me.key -out me.csr; \
     openssl x509 -req -days 365 -in me.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out me.crt",
];

/// The `configure-cli` options for using the client certificate and key that
/// [`CREATE_CERTIFICATES`] generates.
pub(crate) const CLIENT_TLS_OPTIONS: &str = "--client-cert-hsm-tls-file /home/ec2-user/me.crt \
                          --client-key-hsm-tls-file /home/ec2-user/me.key";

const REGISTER: &str = "cluster mtls register-trust-anchor --path";
const ENFORCE: &str = "cluster mtls set-enforcement --level cluster";

#[test]
fn rejects_invalid_duplicate_and_excess_trust_anchors() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "admin");
    shell.run_in_second_terminal(&CREATE_CERTIFICATES);
    shell.run_in_second_terminal(&[
        "for n in $(seq 13); do cat ca.crt; done > long; head -c 300 ca.crt > cut",
    ]);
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

    // Register the trust anchor while one HSM is unreachable. Registering it again later reports an
    // error but still copies the anchor to the HSM that missed it.
    shell.run("quit");
    shell.inject_faults(HSM_ADDRESSES[1], "unreachable");
    shell.start_cli("admin");
    shell.data(&format!("{REGISTER} ca.crt"));
    shell.run("quit");
    shell.inject_faults(HSM_ADDRESSES[1], "healthy");
    shell.start_cli("admin");
    let coverage = |shell: &mut Shell| {
        shell.data("cluster mtls list-trust-anchors")["trust_anchors"][0]["cluster-coverage"]
            .clone()
    };
    assert_eq!(coverage(&mut shell), "inconsistent");
    let already_installed =
        "Certificate error received from Hsm. Trust anchor is already installed in Hsm.";
    assert_eq!(
        shell.error(&format!("{REGISTER} ca.crt")),
        already_installed
    );
    assert_eq!(coverage(&mut shell), "full");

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

    let on_hsm1 = Shell::cli(Preset::Keys, "admin").error("cluster mtls get-enforcement");
    assert_eq!(on_hsm1, "This operation is not supported on hsm1.medium");
}

#[test]
fn enforcement_requires_a_trusted_certificate_and_its_key() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "admin");
    shell.run_in_second_terminal(&CREATE_CERTIFICATES);
    shell.data(&format!("{REGISTER} ca.crt"));
    shell.data("user create --username deputy --role admin --password password1");
    assert!(
        shell
            .error(ENFORCE)
            .ends_with("Current connection must be mtls to set this enforcement.")
    );

    let enforce_as =
        |pin: &str| format!("CLOUDHSM_ROLE=admin CLOUDHSM_PIN={pin} {CLI} {ENFORCE} > answer");
    shell.run_in_second_terminal(&[
        &format!("{CONFIGURE} {CLIENT_TLS_OPTIONS}"),
        &enforce_as("deputy:password1"),
    ]);
    assert!(
        String::from_utf8(shell.read_file("answer"))
            .unwrap()
            .contains("An Admin must be logged in to set policy on an HSM")
    );
    let reviewed = |shell: &Shell| review_check(ReviewCheck::MutualTls, shell.0.lab.world()).status;
    assert_eq!(reviewed(&shell), ReviewStatus::Warning);
    shell.run_in_second_terminal(&[&enforce_as("admin:co12345")]);
    assert_eq!(reviewed(&shell), ReviewStatus::Passed);
    assert_eq!(
        shell.error("user list"),
        "HSM is disconnected",
        "enforcement drops open connections that have no client certificate"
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
            CLIENT_TLS_OPTIONS
                .replace("me.key", key)
                .replace("me.crt", certificate)
        ));
        assert_eq!(
            shell.run_with_status(&format!("{CLI} user list")),
            ("Error: \"HSM is disconnected\"\n".to_owned(), 1),
            "{key}"
        );
    }

    shell.ok(&format!("{CONFIGURE} --client-cert-hsm-tls-file ''"));
    let missing = "Could not read configuration-referenced file client_cert_hsm_tls_path at \
                   location : No such file or directory\n";
    assert_eq!(shell.run(&format!("{CLI} user list")), missing);

    shell.ok(&format!("{CONFIGURE} {CLIENT_TLS_OPTIONS}"));
    shell.start_cli("admin");
    shell.error("cluster mtls deregister-trust-anchor --certificate-reference 1");
    let off = shell.data("cluster mtls set-enforcement --level none");
    assert_eq!(
        off["message"],
        "Mtls enforcement level set to None successfully"
    );
}

#[test]
fn cluster_quorum_protects_trust_anchor_registration() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "admin");
    shell.run_in_second_terminal(&CREATE_CERTIFICATES);
    shell.data("user create --username deputy --role admin --password password1");
    shell.run("logout");
    shell.data("login --username deputy --role admin --password password1");
    shell.register_quorum_key("deputy");
    shell.switch_user("admin");
    shell.register_quorum_key("admin");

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
