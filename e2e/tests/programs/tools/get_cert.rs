//! Checks that a real OpenSSL accepts the certificate chain that `getCert` saves.

use dojo_base::clock::LabTime;
use dojo_e2e::real_programs;

use crate::support::native::{CMU_CONFIG_PATH, NativeEnv, run};

#[test]
fn real_openssl_verifies_the_saved_chain() {
    let native = NativeEnv::new();
    let lines = [1, 2, 4, 8, 16]
        .map(|kind| format!("getCert {kind}.crt {kind}\n"))
        .concat();
    run(
        native.cmu(CMU_CONFIG_PATH),
        format!("server 0\n{lines}quit\n"),
    );

    let now = (LabTime::default().unix_micros() / 1_000_000).to_string();
    let verify = |options: &str| {
        let mut args = vec!["verify", "-attime", &now];
        args.extend(options.split(' '));
        String::from_utf8(real_programs::openssl(&native.path("."), &args).stdout).unwrap()
    };
    assert_eq!(verify("-CAfile 1.crt 2.crt"), "2.crt: OK\n");
    assert_eq!(
        verify("-CAfile 1.crt -untrusted 2.crt 16.crt"),
        "16.crt: OK\n"
    );
    assert_eq!(verify("-CAfile 4.crt 8.crt"), "8.crt: OK\n");
    assert_ne!(verify("-CAfile 4.crt 16.crt"), "16.crt: OK\n");
}
