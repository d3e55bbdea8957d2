//! Checks the client instance's certificate file with a real OpenSSL.

use dojo_e2e::real_programs;
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::aws_shell::Shell;

#[test]
fn real_openssl_verifies_the_customer_ca_certificate() {
    let mut shell = Shell::new(Preset::Activation, Flavour::Linux);
    let pem = shell.ok("cat /opt/cloudhsm/etc/customerCA.crt");
    assert!(pem.starts_with("-----BEGIN CERTIFICATE-----\n"));
    assert!(pem.ends_with("-----END CERTIFICATE-----\n"));

    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("ca.crt"), pem).unwrap();
    let args = [
        "verify",
        "-check_ss_sig",
        "-attime",
        "1683900131",
        "-CAfile",
        "ca.crt",
        "ca.crt",
    ];
    let openssl = real_programs::openssl(directory.path(), &args);
    assert!(
        openssl.status.success(),
        "{}",
        String::from_utf8_lossy(&openssl.stderr)
    );
}
