//! Tests the notices that explain why a lab rejected a certificate.

use crate::support::aws_shell::{CREATE_CA_AND_SIGN, INITIALIZE, Shell};

#[test]
fn expired_certificate_is_explained_in_a_lab() {
    let mut shell = Shell::empty_account().with_csr();
    shell.ok(CREATE_CA_AND_SIGN);
    shell.ok(
        "openssl x509 -req -days 1 -in cluster.csr -CA ca.crt -CAkey ca.key -out cluster.crt; \
         sleep 2d",
    );
    let error = shell.aws_error(INITIALIZE);
    assert!(
        error.contains("certificate provided is not valid"),
        "{error}"
    );
    assert_eq!(
        shell.0.notices.last().unwrap(),
        "The signed certificate expired on 2026-09-15 (UTC)."
    );
}

#[test]
fn oversized_certificate_bundle_is_rejected() {
    let mut shell = Shell::empty_account().with_csr();
    shell.ok(CREATE_CA_AND_SIGN);
    shell.ok("yes ca.crt | head -n 201 | xargs cat >bundle.crt");
    let (output, status) = shell.run_with_status("openssl verify -CAfile bundle.crt cluster.crt");
    assert_ne!(status, 0, "{output}");
    assert!(
        shell.0.notices.last().unwrap().contains("bundle.crt"),
        "{:?}",
        shell.0.notices
    );
}
