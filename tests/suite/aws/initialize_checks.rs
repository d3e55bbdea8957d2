//! What `initialize-cluster` makes of certificates from a real OpenSSL: algorithms, dates, encodings and stray keys.

use std::fs;

use crate::support::{
    aws_shell::{INITIALIZE, SIGN, Shell},
    native::{Native, Run},
    real_programs,
};

const CONFIG: &str = "[req]\ndistinguished_name = name\nx509_extensions = root\n[name]\n[root]\n\
    basicConstraints = CA:TRUE\n[ca]\ndefault_ca = issuer\n[issuer]\ndatabase = index\nnew_certs_dir = .\n\
    serial = serial\npolicy = name\ndefault_md = sha256\nunique_subject = no\n";
const NEW_CA: &str =
    "openssl req -config ca.cnf -x509 -nodes -subj /CN=Ours -days 9999 -keyout ca.key -out ca.crt";
const SIGN_CSR: &str =
    "openssl x509 -req -in csr -set_serial 1 -CA ca.crt -CAkey ca.key -days 99 -out signed.crt";

/// A directory with an uninitialized cluster in `start`, its CSR, and a CA with this kind of key.
fn with_ca(key: &str) -> Native {
    real_programs::need("openssl");
    let native = Native::new();
    native.put("ca.cnf", CONFIG);
    native.ok(&format!(
        "export HSM_DOJO_STATE=start; hsm-dojo init start --preset empty-account
        api='hsm-dojo aws cloudhsmv2 --output text'
        $api create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-fd54af9b \
            --query Cluster.ClusterId >id
        hsm-dojo <<<'sleep 900'; $api create-hsm --cluster-id $(<id) --availability-zone us-west-2a
        hsm-dojo <<<'sleep 900'; $api describe-clusters --query Clusters[0].Certificates.ClusterCsr >csr
        {NEW_CA} -newkey {key}"
    ));
    native
}

/// Tries these files on a fresh copy of the cluster, in the state file `world`.
fn initialize(native: &Native, signed: &str, anchor: &str) -> Run {
    native.bash(&format!(
        "cp start world; HSM_DOJO_STATE=world HSM_DOJO_STRICT=1 hsm-dojo aws cloudhsmv2 initialize-cluster \
         --cluster-id $(<id) --signed-cert file://{signed} --trust-anchor file://{anchor}"
    ))
}

#[track_caller]
fn assert_ends(run: &Run, status: i32, message: &str) {
    assert_eq!(run.status, Some(status), "{}", run.words);
    assert!(run.words.contains(message), "{}", run.words);
}

#[test]
fn rsa_pss_signatures_are_verified() {
    let native = with_ca("rsa:3072");
    native.ok("openssl req -config ca.cnf -x509 -nodes -subj /CN=Ours -newkey rsa:3072 -keyout twin.key -out twin.crt");
    for options in [
        "-sha256 -sigopt rsa_pss_saltlen:max",
        "-sha384 -sigopt rsa_pss_saltlen:20",
        "-sha512",
    ] {
        native.ok(&format!(
            "{SIGN_CSR} -sigopt rsa_padding_mode:pss {options}"
        ));
        assert_ends(&initialize(&native, "signed.crt", "ca.crt"), 0, "");
        assert_ends(
            &initialize(&native, "signed.crt", "twin.crt"),
            254,
            "was not issued by the trust anchor",
        );
    }
}

#[test]
fn an_algorithm_that_is_not_simulated_is_named_instead_of_being_called_wrong() {
    let native = with_ca("rsa:2048");
    for (options, name) in [
        ("-sha224", "sha224WithRSAEncryption"),
        (
            "-sigopt rsa_padding_mode:pss -sigopt rsa_mgf1_md:sha512",
            "rsassaPss",
        ),
    ] {
        native.ok(&format!("{SIGN_CSR} {options}"));
        assert_ends(&initialize(&native, "signed.crt", "ca.crt"), 69, name);

        let mut shell = Shell::empty();
        for file in ["signed.crt", "ca.crt"] {
            shell.put(file, &fs::read_to_string(native.path(file)).unwrap());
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
fn an_unusable_trust_anchor_is_explained() {
    let native = with_ca("ec -pkeyopt ec_paramgen_curve:P-521");
    native.ok(SIGN_CSR);
    assert_ends(
        &initialize(&native, "signed.crt", "ca.crt"),
        254,
        "key type isn't supported",
    );
    assert_ends(
        &initialize(&native, "signed.crt", "signed.crt"),
        254,
        "isn't a CA certificate",
    );
}

#[test]
fn the_command_checks_dates_against_the_real_clock() {
    let native = with_ca("ec -pkeyopt ec_paramgen_curve:P-256");
    let day = |offset: i64| {
        let date = time::OffsetDateTime::UNIX_EPOCH
            + std::time::UNIX_EPOCH.elapsed().unwrap()
            + time::Duration::days(offset);
        format!(
            "{}{:02}{:02}000000Z",
            date.year(),
            u8::from(date.month()),
            date.day()
        )
    };
    native.ok("touch index; echo 01 >serial; openssl req -config ca.cnf -new -key ca.key -subj /CN=Ours -out ca.csr");
    let issue = |words: &str, start: i64, end: i64| {
        let dates = format!("-startdate {} -enddate {}", day(start), day(end));
        native.ok(&format!(
            "openssl ca -config ca.cnf -batch -notext -preserveDN -keyfile ca.key {words} {dates}"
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
        assert_ends(
            &initialize(&native, "signed.crt", "ca.crt"),
            status,
            message,
        );
    }
    native.ok(SIGN_CSR);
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
        assert_ends(&run, 254, "The trust anchor provided is not valid.");
        assert_ends(&run, 254, message);
    }
}

#[test]
fn a_private_key_next_to_a_certificate_is_not_saved() {
    let native = with_ca("ec -pkeyopt ec_paramgen_curve:P-256");
    native.ok(&format!(
        "{SIGN_CSR}; cat ca.key ca.crt ca.key >anchor.pem; cat signed.crt ca.key >signed.pem"
    ));
    assert_ends(&initialize(&native, "signed.pem", "anchor.pem"), 0, "");
    let key = fs::read_to_string(native.path("ca.key")).unwrap();
    let state = fs::read_to_string(native.path("world")).unwrap();
    assert!(!state.contains("PRIVATE"));
    assert!(!state.contains(key.lines().nth(2).unwrap()));
    native.ok("hsm-dojo certificate world | cmp - ca.crt");
}

#[test]
fn a_rejected_file_gets_a_notice_that_names_the_cause() {
    let native = with_ca("ec -pkeyopt ec_paramgen_curve:P-256");
    native
        .ok(&format!("{SIGN_CSR}; openssl x509 -in ca.crt -outform DER -out der; openssl x509 -in ca.crt -text >dump"));
    let anchor = fs::read(native.path("ca.crt")).unwrap();
    native.put("bom", [b"\xef\xbb\xbf", &anchor[..]].concat());
    native.put(
        "wide",
        [0xff, 0xfe]
            .into_iter()
            .chain(anchor.iter().flat_map(|byte| [*byte, 0]))
            .collect::<Vec<u8>>(),
    );
    native.put("huge", vec![b'A'; 2 << 20]);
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
        assert_ends(&initialize(&native, "signed.crt", file), status, cause);
    }
    let run = initialize(&native, "signed.crt", "huge");
    assert_ne!(run.status, Some(0));
    assert!(
        run.words
            .contains("huge: it's larger than HSM Dojo's limit of 1 MiB"),
        "{}",
        run.words
    );
}

#[test]
fn in_a_lab_an_expired_certificate_is_explained_too() {
    let mut shell = Shell::empty().with_request();
    shell.ok(SIGN);
    shell.ok("openssl x509 -req -days 1 -in cluster.csr -CA ca.crt -CAkey ca.key -out cluster.crt; sleep 2d");
    assert!(
        shell
            .refused(INITIALIZE)
            .contains("certificate provided is not valid")
    );
    assert_eq!(
        shell.0.notices.last().unwrap(),
        "The signed certificate expired on 2026-09-15 (UTC)."
    );
}

#[test]
fn a_file_with_too_many_certificates_is_not_read_in_part() {
    let mut shell = Shell::empty().with_request();
    shell.ok(SIGN);
    shell.ok("yes ca.crt | head -n 201 | xargs cat >bundle.crt");
    let (output, status) = shell.answer("openssl verify -CAfile bundle.crt cluster.crt");
    assert_ne!(status, 0, "{output}");
    assert!(
        shell.0.notices.last().unwrap().contains("bundle.crt"),
        "{:?}",
        shell.0.notices
    );
}
