//! Tests how `initialize-cluster` handles certificates from a real OpenSSL: signature algorithms,
//! validity dates, encodings, and stray private keys.

use std::fs;

use dojo_e2e::real_programs;

use crate::support::{
    aws_shell::Shell,
    native::{NativeEnv, RunOutput},
};

const CONFIG: &str = "[req]\ndistinguished_name = name\nx509_extensions = root\n[name]\n[root]\n\
    basicConstraints = CA:TRUE\n[ca]\ndefault_ca = issuer\n[issuer]\ndatabase = index\n\
    new_certs_dir = .\nserial = serial\npolicy = name\ndefault_md = sha256\nunique_subject = no\n";
const NEW_CA: &str =
    "openssl req -config ca.cnf -x509 -nodes -subj /CN=Ours -days 9999 -keyout ca.key -out ca.crt";
const SIGN_CSR: &str =
    "openssl x509 -req -in csr -set_serial 1 -CA ca.crt -CAkey ca.key -days 99 -out signed.crt";

/// Creates a directory with a CA, an uninitialized cluster (in the state file `start`), and the
/// cluster's CSR. `key_spec` is passed to `openssl req -newkey` to generate the CA key.
fn with_ca(key_spec: &str) -> NativeEnv {
    real_programs::require("openssl");
    let native = NativeEnv::new();
    native.write_file("ca.cnf", CONFIG);
    native.bash_ok(&format!(
        "export HSM_DOJO_STATE=start; hsm-dojo init start --preset empty-account
        api='hsm-dojo aws cloudhsmv2 --output text'
        $api create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-fd54af9b \
            --query Cluster.ClusterId >id
        hsm-dojo <<<'sleep 900'; $api create-hsm --cluster-id $(<id) --availability-zone us-west-2a
        hsm-dojo <<<'sleep 900'; $api describe-clusters \
            --query Clusters[0].Certificates.ClusterCsr >csr
        {NEW_CA} -newkey {key_spec}"
    ));
    native
}

/// Copies the `start` state file to `world` and runs `initialize-cluster` on the copy. `signed` and
/// `anchor` are the file names of the signed certificate and the trust anchor.
fn initialize(native: &NativeEnv, signed: &str, anchor: &str) -> RunOutput {
    native.bash(&format!(
        "cp start world; HSM_DOJO_STATE=world HSM_DOJO_STRICT=1 hsm-dojo aws cloudhsmv2 \
         initialize-cluster --cluster-id $(<id) --signed-cert file://{signed} \
         --trust-anchor file://{anchor}"
    ))
}

#[track_caller]
fn assert_result(run: &RunOutput, status: i32, message: &str) {
    assert_eq!(run.status, Some(status), "{}", run.stderr);
    assert!(run.stderr.contains(message), "{}", run.stderr);
}

#[test]
fn rsa_pss_signatures_are_verified() {
    let native = with_ca("rsa:3072");
    native.bash_ok(
        "openssl req -config ca.cnf -x509 -nodes -subj /CN=Ours -newkey rsa:3072 -keyout twin.key \
         -out twin.crt",
    );
    for options in [
        "-sha256 -sigopt rsa_pss_saltlen:max",
        "-sha384 -sigopt rsa_pss_saltlen:20",
        "-sha512",
    ] {
        native.bash_ok(&format!(
            "{SIGN_CSR} -sigopt rsa_padding_mode:pss {options}"
        ));
        assert_result(&initialize(&native, "signed.crt", "ca.crt"), 0, "");
        assert_result(
            &initialize(&native, "signed.crt", "twin.crt"),
            254,
            "was not issued by the trust anchor",
        );
    }
}

#[test]
fn unsupported_signature_algorithm_is_reported_by_name() {
    let native = with_ca("rsa:2048");
    for (options, name) in [
        ("-sha224", "sha224WithRSAEncryption"),
        (
            "-sigopt rsa_padding_mode:pss -sigopt rsa_mgf1_md:sha512",
            "rsassaPss",
        ),
    ] {
        native.bash_ok(&format!("{SIGN_CSR} {options}"));
        assert_result(&initialize(&native, "signed.crt", "ca.crt"), 69, name);

        let mut shell = Shell::empty_account();
        for file in ["signed.crt", "ca.crt"] {
            shell.write_file(file, &fs::read_to_string(native.path(file)).unwrap());
        }
        assert_eq!(shell.run("openssl verify -CAfile ca.crt signed.crt"), "");
        assert!(
            shell.0.notices.last().unwrap().contains(name),
            "{:?}",
            shell.0.notices
        );
    }
}

#[test]
fn unusable_trust_anchor_is_explained() {
    let native = with_ca("ec -pkeyopt ec_paramgen_curve:P-521");
    native.bash_ok(SIGN_CSR);
    assert_result(
        &initialize(&native, "signed.crt", "ca.crt"),
        69,
        "a trust anchor whose key isn't RSA, P-256, or P-384",
    );
    assert_result(
        &initialize(&native, "signed.crt", "signed.crt"),
        254,
        "isn't a CA certificate",
    );
}

/// Returns the date `offset` days from today, at midnight UTC, formatted for `openssl ca`.
fn days_from_today(offset: i64) -> String {
    let date = time::OffsetDateTime::UNIX_EPOCH
        + std::time::UNIX_EPOCH.elapsed().unwrap()
        + time::Duration::days(offset);
    format!(
        "{}{:02}{:02}000000Z",
        date.year(),
        u8::from(date.month()),
        date.day()
    )
}

#[test]
fn native_command_checks_validity_against_the_real_clock() {
    let native = with_ca("ec -pkeyopt ec_paramgen_curve:P-256");
    native.bash_ok(
        "touch index; echo 01 >serial; openssl req -config ca.cnf -new -key ca.key -subj /CN=Ours \
         -out ca.csr",
    );
    let issue = |options: &str, start: i64, end: i64| {
        let dates = format!(
            "-startdate {} -enddate {}",
            days_from_today(start),
            days_from_today(end)
        );
        native.bash_ok(&format!(
            "openssl ca -config ca.cnf -batch -notext -preserveDN -keyfile ca.key {options} {dates}"
        ));
    };

    for (start, end, status, message) in [
        (-400, 2, 0, ""),
        (
            -400,
            -1,
            254,
            "hsm-dojo: The signed certificate expired on ",
        ),
        (
            3_000,
            4_000,
            254,
            "hsm-dojo: The signed certificate isn't valid until ",
        ),
    ] {
        issue("-cert ca.crt -in csr -out signed.crt", start, end);
        assert_result(
            &initialize(&native, "signed.crt", "ca.crt"),
            status,
            message,
        );
    }

    native.bash_ok(SIGN_CSR);
    for (start, end, message) in [
        (-400, -1, "anchor expired on "),
        (3_000, 4_000, "anchor isn't valid until "),
    ] {
        issue(
            "-selfsign -extensions root -in ca.csr -out dated.crt",
            start,
            end,
        );
        let run = initialize(&native, "signed.crt", "dated.crt");
        assert_result(&run, 254, "The trust anchor provided is not valid.");
        assert_result(&run, 254, message);
    }
}

#[test]
fn private_key_bundled_with_a_certificate_is_not_saved() {
    let native = with_ca("ec -pkeyopt ec_paramgen_curve:P-256");
    native.bash_ok(&format!(
        "{SIGN_CSR}; cat ca.key ca.crt ca.key >anchor.pem; cat signed.crt ca.key >signed.pem"
    ));
    assert_result(&initialize(&native, "signed.pem", "anchor.pem"), 0, "");

    let key = fs::read_to_string(native.path("ca.key")).unwrap();
    let state = fs::read_to_string(native.path("world")).unwrap();
    assert!(!state.contains("PRIVATE"));
    assert!(!state.contains(key.lines().nth(2).unwrap()));
    native.bash_ok("hsm-dojo certificate world | cmp - ca.crt");
}

#[test]
fn rejected_file_gets_a_notice_with_the_cause() {
    let native = with_ca("ec -pkeyopt ec_paramgen_curve:P-256");
    native.bash_ok(&format!(
        "{SIGN_CSR}; openssl x509 -in ca.crt -outform DER -out der; openssl x509 -in ca.crt \
         -text >dump"
    ));
    let anchor = fs::read(native.path("ca.crt")).unwrap();
    native.write_file("bom", [b"\xef\xbb\xbf", &anchor[..]].concat());
    let mut utf16 = vec![0xff, 0xfe];
    utf16.extend(anchor.iter().flat_map(|byte| [*byte, 0]));
    native.write_file("wide", utf16);
    native.write_file("huge", vec![b'A'; 2 << 20]);

    for (file, status, cause) in [
        ("bom", 254, "hsm-dojo: bom begins with a byte-order mark"),
        ("wide", 252, "hsm-dojo: wide is in UTF-16"),
        ("der", 252, "hsm-dojo: der is in DER format"),
        (
            "dump",
            254,
            "hsm-dojo: dump contains text outside the certificate",
        ),
        ("ca.key", 254, "hsm-dojo: ca.key is a private key"),
    ] {
        assert_result(&initialize(&native, "signed.crt", file), status, cause);
    }

    let run = initialize(&native, "signed.crt", "huge");
    assert_ne!(run.status, Some(0));
    assert!(
        run.stderr
            .contains("huge: it's larger than HSM Dojo's limit of 1 MiB"),
        "{}",
        run.stderr
    );
}
