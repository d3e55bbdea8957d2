//! A cluster that trusts the CA of a team, and what is said of another certificate.

use crate::support::{
    native::{CONFIG, Native},
    real_programs,
};

/// Returns a folder with the certificates `ours.crt` and `theirs.crt`, and their keys.
pub fn with_certificates() -> Native {
    real_programs::need("openssl");
    let native = Native::new();
    native.put("ca.cnf", "[req]\ndistinguished_name = name\n[name]\n");
    native.ok("for name in ours theirs; do
            openssl req -config ca.cnf -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /O=$name \
                -keyout $name.key -out $name.crt
        done");
    native
}

#[test]
fn the_cluster_trusts_that_certificate_and_no_other() {
    let native = with_certificates();
    native.ok("cat ours.key ours.crt >both.pem; hsm-dojo init w.json --preset three-hsms --trust-anchor both.pem");
    native.ok("hsm-dojo install bin --state w.json; hsm-dojo certificate w.json | cmp - ours.crt");
    native.ok("cmp etc/customerCA.crt ours.crt; hsm-dojo fault w.json add; cloudhsm-cli user list");
    native.ok("if grep PRIVATE w.json; then false; fi; hsm-dojo init lab.json; hsm-dojo certificate lab.json >lab.crt");
    let certificates = "server 0\ngetCert own.pem 4\ngetCert cluster.pem 8\nquit\nquit";
    let fetched = native.bash(&format!(
        "cloudhsm_mgmt_util {CONFIG} <<<'{certificates}'; cmp own.pem ours.crt"
    ));
    assert!(
        fetched.status == Some(0)
            && fetched.words.contains(
                "doesn't have your CA's private \
        key"
            ),
        "{}",
        fetched.words
    );
    native.ok("cat theirs.crt ours.crt >two.crt
        openssl req -config ca.cnf -x509 -key theirs.key -subj /O=ours -out same.crt");
    for (file, cause) in [
        (
            "two.crt",
            "contains several certificates, but only the first one (subject: O=theirs) is used",
        ),
        (
            "same.crt",
            "has the same subject as the cluster's CA certificate, but it's a different certificate",
        ),
        ("theirs.crt", "contains a certificate for O=theirs"),
        ("lab.crt", "contains a certificate for"),
        ("ours.key", "is a private key"),
    ] {
        let cli = native.bash(&format!(
            "cp {file} etc/customerCA.crt; cloudhsm-cli user list"
        ));
        assert!(
            cli.status == Some(1) && cli.words.starts_with("Failed to initialize hsm1 context\n"),
            "{}",
            cli.words
        );
        let cmu = native.bash(&format!("cloudhsm_mgmt_util {CONFIG} <<<quit"));
        assert!(
            !cmu.out.contains("E2E enabled") && !cmu.out.contains("dojo"),
            "{}",
            cmu.out
        );
        for said in [
            cli.words,
            cmu.words,
            native.bash("configure --cmu 10.0.2.9").words,
        ] {
            assert!(
                said.contains(&format!("etc/customerCA.crt {cause}")),
                "{said}"
            );
            assert!(
                said.contains("trusts only its own CA certificate (subject: O=ours)."),
                "{said}"
            );
        }
    }
}

#[test]
fn a_private_key_in_the_client_directory_stays_out_of_the_state_file() {
    let native = with_certificates();
    native.ok("hsm-dojo init w.json --preset three-hsms --trust-anchor ours.crt; hsm-dojo install bin --state w.json");
    native.ok(
        "cat ours.crt ours.key | tee both.pem >etc/customerCA.crt; cp theirs.key etc/other.crt",
    );
    native.ok("cloudhsm-cli user list; cmp etc/customerCA.crt both.pem");
    let state = std::fs::read_to_string(native.path("w.json")).unwrap();
    for key in ["ours.key", "theirs.key"] {
        let text = std::fs::read_to_string(native.path(key)).unwrap();
        assert!(!state.contains(text.lines().nth(1).unwrap()), "{key}");
    }
}

#[test]
fn a_file_without_a_certificate_is_refused_with_its_cause() {
    let native = with_certificates();
    native
        .ok("openssl x509 -in ours.crt -outform DER -out der; head -n 4 ours.crt >cut; printf '\\377\\376-\\0' >wide");
    for (file, cause) in [
        ("none", "doesn't exist"),
        ("ours.key", "is a private key"),
        ("der", "is in DER"),
        ("cut", "doesn't contain a complete certificate"),
        ("wide", "is in UTF-16"),
        (".", "can't be read"),
    ] {
        let refused = native.bash(&format!("hsm-dojo init w.json --trust-anchor {file}"));
        assert!(
            refused.status == Some(2) && refused.words.contains(&format!("{file} {cause}")),
            "{}",
            refused.words
        );
        assert!(!native.path("w.json").exists());
    }
}
