//! Tests clusters with a custom CA (`--trust-anchor`), including errors for a wrong certificate.

use dojo_e2e::real_programs;

use crate::support::{
    assert_contains, assert_not_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, assert_status},
};

/// Creates a directory with the CA certificates `ours.crt` and `theirs.crt` and their private keys.
pub(super) fn with_certificates() -> NativeEnv {
    real_programs::require("openssl");
    let native = NativeEnv::new();
    native.write_file("ca.cnf", "[req]\ndistinguished_name = name\n[name]\n");
    native.bash_ok(
        "for name in ours theirs; do
            openssl req -config ca.cnf -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \
                -subj /O=$name -keyout $name.key -out $name.crt
        done",
    );
    native
}

#[test]
fn cluster_trusts_only_the_custom_ca() {
    let native = with_certificates();
    native.bash_ok(
        "cat ours.key ours.crt >both.pem; \
               hsm-dojo init w.json --preset three-hsms --trust-anchor both.pem",
    );
    native.bash_ok(
        "hsm-dojo install bin --state w.json; hsm-dojo certificate w.json | cmp - ours.crt",
    );
    native.bash_ok(
        "cmp etc/customerCA.crt ours.crt; hsm-dojo fault w.json add; cloudhsm-cli user list",
    );
    native.bash_ok(
        "if grep PRIVATE w.json; then false; fi; hsm-dojo init lab.json; \
         hsm-dojo certificate lab.json >lab.crt",
    );

    let get_certificates = "server 0\ngetCert own.pem 4\ngetCert cluster.pem 8\nquit\nquit";
    let fetched = native.bash(&format!(
        "cloudhsm_mgmt_util {CMU_CONFIG_PATH} <<<'{get_certificates}'; cmp own.pem ours.crt"
    ));
    assert_status(&fetched, 0);
    assert_contains(&fetched.stderr, "doesn't have your CA's private key");

    native.bash_ok(
        "cat theirs.crt ours.crt >two.crt
        openssl req -config ca.cnf -x509 -key theirs.key -subj /O=ours -out same.crt",
    );
    for (file, cause) in [
        (
            "two.crt",
            "contains several certificates, but only the first one (subject: O=theirs) is used",
        ),
        (
            "same.crt",
            "has the same subject as the cluster's CA certificate, but it's a different \
             certificate",
        ),
        ("theirs.crt", "contains a certificate for O=theirs"),
        ("lab.crt", "contains a certificate for"),
        ("ours.key", "is a private key"),
    ] {
        let cli = native.bash(&format!(
            "cp {file} etc/customerCA.crt; cloudhsm-cli user list"
        ));
        assert_status(&cli, 1);
        assert!(
            cli.stderr
                .starts_with("Failed to initialize hsm1 context\n"),
            "{}",
            cli.stderr
        );

        let cmu = native.bash(&format!("cloudhsm_mgmt_util {CMU_CONFIG_PATH} <<<quit"));
        assert_not_contains(&cmu.stdout, "E2E enabled");
        assert_not_contains(&cmu.stdout, "dojo");

        for stderr in [
            cli.stderr,
            cmu.stderr,
            native.bash("configure --cmu 10.0.2.9").stderr,
        ] {
            assert_contains(&stderr, &format!("etc/customerCA.crt {cause}"));
            assert_contains(
                &stderr,
                "trusts only its own CA certificate (subject: O=ours).",
            );
        }
    }
}

#[test]
fn private_keys_in_etc_stay_out_of_the_state_file() {
    let native = with_certificates();
    native.bash_ok(
        "hsm-dojo init w.json --preset three-hsms --trust-anchor ours.crt; \
         hsm-dojo install bin --state w.json",
    );
    native.bash_ok(
        "cat ours.crt ours.key | tee both.pem >etc/customerCA.crt; cp theirs.key etc/other.crt",
    );
    native.bash_ok("cloudhsm-cli user list; cmp etc/customerCA.crt both.pem");

    let state = std::fs::read_to_string(native.path("w.json")).unwrap();
    for key in ["ours.key", "theirs.key"] {
        let text = std::fs::read_to_string(native.path(key)).unwrap();
        assert!(!state.contains(text.lines().nth(1).unwrap()), "{key}");
    }
}

#[test]
fn rejects_trust_anchor_that_is_not_a_certificate() {
    let native = with_certificates();
    native.bash_ok(
        "openssl x509 -in ours.crt -outform DER -out der; head -n 4 ours.crt >cut; \
         printf '\\377\\376-\\0' >wide",
    );
    for (file, cause) in [
        ("none", "doesn't exist"),
        ("ours.key", "is a private key"),
        ("der", "is in DER"),
        ("cut", "doesn't contain a complete certificate"),
        ("wide", "is in UTF-16"),
        (".", "can't be read"),
    ] {
        let result = native.bash(&format!("hsm-dojo init w.json --trust-anchor {file}"));
        assert_status(&result, 2);
        assert_contains(&result.stderr, &format!("{file} {cause}"));
        assert!(!native.path("w.json").exists());
    }
}
