//! Tests for the review's checks of mutual TLS and its client keys.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::Preset;

use super::{finding, status};
use crate::{
    probe::with_mutual_tls,
    support::{Terminal, assert_contains},
};

#[test]
fn mutual_tls_is_skipped_where_it_is_not_supported() {
    for (terminal, reason) in [
        (Terminal::sandbox(Preset::Single), "hsm1.medium"),
        (Terminal::lesson("repair-key-store"), "key store"),
    ] {
        let finding = finding(&terminal, ReviewCheck::MutualTls);
        assert_eq!(finding.status, ReviewStatus::NotApplicable);
        assert!(finding.title.contains(reason), "{finding:?}");
    }
}

#[test]
fn mutual_tls_certificate_that_expires_soon_is_a_warning() {
    let mut terminal = with_mutual_tls("cluster");
    let issue = |days: u32, ca: &str| {
        format!(
            "openssl x509 -req -in me.csr -days {days} -CA {ca}.crt -CAkey {ca}.key -out me.crt"
        )
    };
    let register = "openssl req -x509 -key other.key -subj /CN=brief \
        -out brief.crt; cp other.key brief.key; \
        /opt/cloudhsm/bin/cloudhsm-cli cluster mtls register-trust-anchor --path brief.crt";
    for (line, warning) in [
        (issue(30, "ca"), Some("me.crt` expires in 30 days")),
        (issue(365, "ca"), None),
        (register.to_owned(), None),
        (issue(365, "brief"), Some("`brief` expires in 30 days")),
    ] {
        terminal.attempt(&[&line]);
        let finding = finding(&terminal, ReviewCheck::MutualTls);
        assert_eq!(finding.is_problem(), warning.is_some(), "{line}");
        assert_contains(&finding.title, warning.unwrap_or("enforces"));
    }
}

#[test]
fn world_readable_client_key_is_a_warning() {
    let mut terminal = with_mutual_tls("cluster");
    terminal.attempt(&["cp me.key /tmp; sudo /opt/cloudhsm/bin/configure-pkcs11 \
        --client-cert-hsm-tls-file ~/me.crt --client-key-hsm-tls-file /tmp/me.key"]);
    for (mode, expected) in [(644, ReviewStatus::Warning), (640, ReviewStatus::Passed)] {
        terminal.attempt(&[format!("chmod {mode} /tmp/me.key")]);
        assert_eq!(status(&terminal, ReviewCheck::ClientKeys), expected);
    }
}
