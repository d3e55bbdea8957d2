//! Checks the issuers, subjects, and validity of the built-in certificates with a real OpenSSL.

use std::{fs, path::PathBuf};

use dojo_base::clock::LabTime;
use dojo_cluster::{
    assets::{self, Certificates},
    hsm::{CertificateKind, Hsm, TrustVerdict},
};
use dojo_e2e::real_programs;
use dojo_machine::Flavour;
use dojo_world::Preset;
use tempfile::TempDir;

const YEAR_SECONDS: u64 = 365 * 24 * 60 * 60;

// The certificate type numbers that CMU's `getCert` accepts (`docs/reference/cmu.md` §9.22).
const MANUFACTURER_ROOT: u32 = 1;
const CARD_CERT: u32 = 2;
const CUSTOMER_ROOT: u32 = 4;
const CLUSTER_CERT: u32 = 8;
const HSM_CERT: u32 = 16;

const MANUFACTURER_SUBJECT: &str = "C=US,ST=California,L=San Jose,O=Cavium\\, Inc. (SIMULATED),\
    OU=LiquidSecurity,CN=localca.liquidsecurity.cavium.com";

/// A temporary working directory for OpenSSL, along with the built-in certificates to check.
struct OpensslDirectory {
    directory: TempDir,
    certificates: Certificates,
}

impl OpensslDirectory {
    fn new() -> Self {
        Self {
            directory: TempDir::new().unwrap(),
            certificates: Certificates::built_in(),
        }
    }

    /// Returns one of the HSM's certificates in PEM format. `number` is a `getCert` certificate
    /// type, such as `HSM_CERT`.
    fn certificate(&self, hsm: &Hsm, number: u32) -> &str {
        let name = hsm.certificate(CertificateKind::from_number(number).unwrap());
        name.and_then(|name| self.certificates.text(&name))
            .unwrap_or_else(|| panic!("the HSM has no certificate number {number}"))
    }

    fn put(&self, name: &str, text: &str) -> PathBuf {
        let path = self.directory.path().join(name);
        fs::write(&path, text).unwrap();
        path
    }

    /// Runs OpenSSL with the arguments in `line`. Returns `(combined output, succeeded)`.
    fn openssl(&self, line: &str) -> (String, bool) {
        let args: Vec<&str> = line.split_whitespace().collect();
        let output = real_programs::openssl(self.directory.path(), &args);
        (
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
            output.status.success(),
        )
    }

    /// Runs `openssl x509 -noout` with `options` on the certificate `pem` and returns the output.
    fn inspect(&self, pem: &str, options: &str) -> String {
        self.put("shown.crt", pem);
        let (printed, succeeded) = self.openssl(&format!("x509 -in shown.crt -noout {options}"));
        assert!(succeeded, "{printed}");
        printed.trim_end().to_owned()
    }

    /// Returns `true` if the certificate verifies against `chain`, both at a lab's default start
    /// time and nine years later.
    fn verifies(&self, pem: &str, chain: &[&str]) -> bool {
        self.put("verified.crt", pem);
        self.put("chain.crt", &chain.concat());
        let start = LabTime::default().unix_micros() / 1_000_000;
        [start, start + 9 * YEAR_SECONDS].iter().all(|time| {
            let (printed, succeeded) = self.openssl(&format!(
                "verify -attime {time} -CAfile chain.crt verified.crt"
            ));
            // Only chain errors mention a depth. Any other failure means the test is broken.
            assert!(succeeded || printed.contains("depth lookup"), "{printed}");
            succeeded
        })
    }
}

/// Returns the HSMs of the largest preset. Each one runs on a different hardware card.
fn hsms() -> Vec<Hsm> {
    let world = Preset::Big.world(Flavour::Linux, 1);
    let nodes = world.cluster.current().nodes();
    nodes.iter().map(|node| node.hsm().clone()).collect()
}

#[test]
fn each_hsm_chains_to_the_manufacturer_through_its_own_card() {
    let directory = OpensslDirectory::new();
    let hsms = hsms();
    for (index, hsm) in hsms.iter().enumerate() {
        let serial = hsm.serial_number();
        let root = directory.certificate(hsm, MANUFACTURER_ROOT);
        let card_cert = directory.certificate(hsm, CARD_CERT);
        let hsm_cert = directory.certificate(hsm, HSM_CERT);
        assert!(directory.verifies(card_cert, &[root]), "{serial}");
        assert!(directory.verifies(hsm_cert, &[card_cert, root]), "{serial}");
        assert!(
            !directory.verifies(hsm_cert, &[root]),
            "{serial} verifies without its card"
        );

        let other_card_cert = directory.certificate(&hsms[(index + 1) % hsms.len()], CARD_CERT);
        assert!(
            !directory.verifies(hsm_cert, &[other_card_cert, root]),
            "{serial} verifies with another card"
        );
    }
}

#[test]
fn subjects_match_real_cards() {
    // The subject is a five-valued RDN, then the common name (`docs/reference/lifecycle.md` §9.2).
    let subject = |name: &str| {
        format!("C=US+ST=CA+O=Cavium+OU=N3FIPS+L=SanJose,CN=HSM:{name}\\, for FIPS mode")
    };
    let directory = OpensslDirectory::new();
    let options = "-subject -issuer -serial -nameopt RFC2253,-dn_rev";
    for hsm in hsms() {
        let serial = hsm.serial_number();
        let card_subject = subject(serial);
        let card_fields = directory.inspect(directory.certificate(&hsm, CARD_CERT), options);
        let expected = format!("subject={card_subject}\nissuer={MANUFACTURER_SUBJECT}\n");
        assert!(card_fields.starts_with(&expected), "{card_fields}");

        let hsm_fields = directory.inspect(directory.certificate(&hsm, HSM_CERT), options);
        let (_, rest) = hsm_fields.split_once(":PARTN:").unwrap();
        let partition = rest.split('\\').next().unwrap();
        assert!(
            (1..=32).contains(&partition.parse().unwrap()),
            "{hsm_fields}"
        );
        let hsm_subject = subject(&format!("{serial}:PARTN:{partition}"));
        assert_eq!(
            hsm_fields,
            format!("subject={hsm_subject}\nissuer={card_subject}\nserial=01")
        );
    }

    let root_fields = directory.inspect(
        directory.certificate(&hsms()[0], MANUFACTURER_ROOT),
        "-subject -issuer -nameopt RFC2253,-dn_rev",
    );
    assert_eq!(
        root_fields,
        format!("subject={MANUFACTURER_SUBJECT}\nissuer={MANUFACTURER_SUBJECT}")
    );
}

/// The expected subject is from `docs/reference/host.md` §7.3, converted to OpenSSL 3.0's format.
#[test]
fn one_line_subject_matches_the_reference() {
    let directory = OpensslDirectory::new();
    let printed = directory.inspect(
        directory.certificate(&hsms()[0], HSM_CERT),
        "-subject -nameopt oneline",
    );
    let subject = "C = US + ST = CA + O = Cavium + OU = N3FIPS + L = SanJose, \
        CN = \"HSM:5.3G1953-ICM001225:PARTN:7, for FIPS mode\"";
    assert_eq!(printed, format!("subject={subject}"));
}

#[test]
fn customer_ca_issued_the_cluster_certificate_for_the_first_hsm() {
    let directory = OpensslDirectory::new();
    let hsms = hsms();
    let anchor = directory.certificate(&hsms[0], CUSTOMER_ROOT);
    let cluster_cert = directory.certificate(&hsms[0], CLUSTER_CERT);
    let hsm_cert = directory.certificate(&hsms[0], HSM_CERT);
    let manufacturer_root = directory.certificate(&hsms[0], MANUFACTURER_ROOT);
    assert!(directory.verifies(cluster_cert, &[anchor]));
    assert!(directory.verifies(anchor, &[anchor]));
    assert!(!directory.verifies(hsm_cert, &[anchor]));
    assert!(!directory.verifies(cluster_cert, &[manufacturer_root]));
    assert_eq!(anchor, assets::installed(assets::CUSTOMER_CA).unwrap());

    // The cluster certificate is issued from the first HSM's CSR, so it has the same public key and
    // subject as that HSM's certificate.
    assert_eq!(
        directory.inspect(cluster_cert, "-pubkey -subject"),
        directory.inspect(hsm_cert, "-pubkey -subject")
    );
    assert!(
        directory
            .inspect(cluster_cert, "-text")
            .contains("Version: 1 (0x0)")
    );

    for other in &hsms[1..] {
        assert_eq!(directory.certificate(other, CUSTOMER_ROOT), anchor);
        assert_eq!(directory.certificate(other, CLUSTER_CERT), cluster_cert);
        assert_ne!(
            directory.inspect(directory.certificate(other, HSM_CERT), "-pubkey"),
            directory.inspect(hsm_cert, "-pubkey")
        );
    }
}

#[test]
fn only_issuers_are_ca_certificates() {
    let directory = OpensslDirectory::new();
    for (index, hsm) in hsms().iter().enumerate() {
        for (number, is_ca) in [
            (MANUFACTURER_ROOT, true),
            (CARD_CERT, true),
            (CUSTOMER_ROOT, true),
            (CLUSTER_CERT, false),
            (HSM_CERT, false),
        ] {
            // Check the shared certificates on the first HSM only.
            if index > 0 && !matches!(number, CARD_CERT | HSM_CERT) {
                continue;
            }
            let printed = directory.inspect(directory.certificate(hsm, number), "-text");
            let context = format!("certificate {number} of {}", hsm.serial_number());
            assert_eq!(printed.contains("CA:TRUE"), is_ca, "{context}");
            assert!(printed.contains("sha256WithRSAEncryption"), "{context}");
            assert!(printed.contains("(2048 bit)"), "{context}");
        }
    }
}

#[test]
fn installed_keys_are_valid_and_the_client_key_matches_its_certificate() {
    let directory = OpensslDirectory::new();
    let asset = |name: &str| assets::installed(name).unwrap();
    directory.put("client.key", asset(assets::CLIENT_KEY));
    directory.put("learner.key", asset(assets::LEARNER_KEY));

    let (public_key, _) = directory.openssl("pkey -in client.key -pubout");
    assert_eq!(
        public_key.trim_end(),
        directory.inspect(asset(assets::CLIENT_CRT), "-pubkey")
    );

    let (printed, succeeded) = directory.openssl("pkey -in learner.key -noout");
    assert!(succeeded, "{printed}");
}

#[test]
fn trust_anchor_is_recognized_after_openssl_reformats_it() {
    let directory = OpensslDirectory::new();
    let hsm = &hsms()[0];
    directory.put("anchor.crt", directory.certificate(hsm, CUSTOMER_ROOT));
    let verdict = |options: &str| {
        let (printed, _) = directory.openssl(&format!("x509 {options}"));
        hsm.verify_trust_anchor(printed.as_bytes())
    };
    assert_eq!(verdict("-in anchor.crt -text"), TrustVerdict::Trusted);
    assert_eq!(
        verdict("-in anchor.crt -subject -issuer"),
        TrustVerdict::Trusted
    );
    assert_eq!(
        verdict("-in anchor.crt -pubkey -noout"),
        TrustVerdict::NotACertificate
    );

    // Give `openssl req` a minimal configuration file, because some systems have no default one.
    directory.put("new.cnf", "[req]\ndistinguished_name = name\n[name]\n");
    let (printed, succeeded) = directory.openssl(
        "req -config new.cnf -x509 -newkey rsa:2048 -nodes -keyout new.key -subj /CN=another \
         -out new.crt",
    );
    assert!(succeeded, "{printed}");
    assert_eq!(verdict("-in new.crt"), TrustVerdict::Untrusted);
}
