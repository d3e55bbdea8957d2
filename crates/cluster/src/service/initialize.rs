//! `InitializeCluster`: the owner claims a cluster with a certificate for its key (`docs/reference/lifecycle.md` 10).

use dojo_base::{
    bytes::Bytes,
    clock::{LabTime, unix_date},
    crypto::{
        KeyKind,
        x509::{self, Certificate, Flaw, Kind, Task},
    },
};
use serde_json::json;

use super::{
    Call, Record,
    call::{Answer, Stop, invalid, invalid_because, not_simulated},
    progress::INITIALIZE,
};
use crate::{cloud::ClusterState, hsm::only_certificates, inferred, inferred::fill};

/// How far ahead the clock of the computer that signed a certificate may be.
const CLOCK_SKEW_SECONDS: u64 = 300;

pub(super) fn initialize(call: &mut Call) -> Answer {
    let signed = call.text("SignedCert").unwrap_or_default();
    let anchor = call.text("TrustAnchor").unwrap_or_default();
    let index = call.cluster()?;
    let record = &call.account.clusters[index];
    let identity = match (record.cluster.state(), record.identity()) {
        (ClusterState::Uninitialized, Some(identity)) => identity,
        (ClusterState::Uninitialized, None) => {
            return Err(invalid(
                "no-hsm",
                fill(inferred::API_NO_HSM, &[("id", record.cluster.id())]),
            ));
        }
        _ => return Err(call.wrong_state(index)),
    };
    let (certificates, anchors) = (
        read(call, signed, Kind::Certificate)?,
        read(call, anchor, Kind::Certificate)?,
    );
    let Some(certificate) = certificates
        .into_iter()
        .next()
        .filter(|_| !anchors.is_empty())
    else {
        return Err(invalid("no-certificate", inferred::API_NO_CERTIFICATE));
    };
    // A file that was exchanged with the other one, or given twice, is found by its key.
    if read(call, identity.request, Kind::Request)?
        .iter()
        .all(|request| request.public_key != certificate.public_key)
    {
        return Err(invalid("other-key", inferred::API_OTHER_KEY));
    }
    let is_strong = |anchor: &Certificate| {
        matches!(
            anchor.kind,
            Some(KeyKind::Rsa(2_048..) | KeyKind::P256 | KeyKind::P384)
        )
    };
    let bad_anchor = |notice: &str| {
        invalid_because(
            "trust-anchor",
            inferred::API_TRUST_ANCHOR,
            notice.to_owned(),
        )
    };
    if !anchors.iter().all(is_strong) {
        return Err(bad_anchor(
            "The trust anchor's key type isn't supported. The AWS documentation lists RSA 2048 and RSA 4096. HSM Dojo \
             accepts RSA keys of at least 2048 bits and EC keys on the P-256 or P-384 curve.",
        ));
    }
    if !anchors.iter().all(Certificate::is_ca) {
        return Err(bad_anchor(
            "The trust anchor isn't a CA certificate, so it isn't allowed to sign certificates.",
        ));
    }
    check_chain(call, &certificate, &anchors)?;
    check_dates(call, &certificate, &anchors)?;
    let now = *call.clock;
    call.account.clusters[index].claim(signed, anchor, now);
    call.account.selected = index;
    Ok(json!({
        "State": ClusterState::InitializeInProgress.word(),
        "StateMessage": "Cluster is initializing. State will change to INITIALIZED upon completion.",
    }))
}

fn read(call: &mut Call, text: &str, kind: Kind) -> Result<Vec<Certificate>, Stop> {
    let output = (call.job)(
        Task::Read {
            file: Bytes(text.into()),
            kind,
            is_pem: true,
        }
        .job(),
    )?;
    Ok(x509::Answer::certificates(&output))
}

/// Checks that the trust anchor issued the certificate. Dates are left to [`check_dates`].
fn check_chain(
    call: &mut Call,
    certificate: &Certificate,
    anchors: &[Certificate],
) -> Result<(), Stop> {
    let certificate = Box::new(certificate.clone());
    let task = Task::Check {
        certificate,
        trusted: anchors.to_vec(),
        untrusted: Vec::new(),
        now: lab_seconds(call),
    };
    let chain = x509::Answer::chain(&(call.job)(task.job())?);
    if let Some(algorithm) = chain.unsupported_algorithm {
        return Err(not_simulated(format!(
            "this certificate's signature algorithm ({algorithm})"
        )));
    }
    match chain
        .flaws
        .into_iter()
        .find(|(_, flaw)| !matches!(flaw, Flaw::NotYetValid | Flaw::Expired))
    {
        None => Ok(()),
        Some((0, _)) => Err(invalid("other-ca", inferred::API_OTHER_CA)),
        Some(_) => Err(invalid("trust-anchor", inferred::API_TRUST_ANCHOR)),
    }
}

/// Checks that all the certificates are valid now.
///
/// A request from a real computer is checked against that computer's clock. Within a lab, a certificate that starts in
/// the future must have been uploaded from a real computer whose time is unknown, so "now" moves up to its start.
fn check_dates(
    call: &Call,
    certificate: &Certificate,
    anchors: &[Certificate],
) -> Result<(), Stop> {
    let anchors = anchors.iter().map(|anchor| {
        (
            anchor,
            "trust anchor",
            "trust-anchor",
            inferred::API_TRUST_ANCHOR,
        )
    });
    let all = anchors.chain([(
        certificate,
        "signed certificate",
        "expired",
        inferred::API_NO_CERTIFICATE,
    )]);
    let latest_start = all
        .clone()
        .filter_map(|(certificate, ..)| Some(certificate.issuance.as_ref()?.not_before))
        .max();
    let now = call
        .real_time
        .unwrap_or_else(|| lab_seconds(call).max(latest_start.unwrap_or_default()));
    // The lab's own OpenSSL dates certificates by lab time, which skips ahead of real time whenever a script waits.
    let latest_valid_start = now
        .max(lab_seconds(call))
        .saturating_add(CLOCK_SKEW_SECONDS);
    for (certificate, name, reason, message) in all {
        let problem = match &certificate.issuance {
            Some(dates) if dates.not_after <= now => {
                format!("expired on {}", unix_date(dates.not_after))
            }
            Some(dates) if dates.not_before > latest_valid_start => {
                format!("isn't valid until {}", unix_date(dates.not_before))
            }
            _ => continue,
        };
        return Err(invalid_because(
            reason,
            message,
            format!("The {name} {problem} (UTC)."),
        ));
    }
    Ok(())
}

fn lab_seconds(call: &Call) -> u64 {
    call.clock.unix_micros() / 1_000_000
}

impl Record {
    /// Begins the initialization with certificates that are known to be right.
    pub fn claim(&mut self, signed: &str, anchor: &str, now: LabTime) {
        // People often keep a CA's private key in the same file as its certificate. It must not be saved.
        self.cluster.trust(&only_certificates(anchor));
        self.cluster.set_certificate(&only_certificates(signed));
        self.cluster.set_state(ClusterState::InitializeInProgress);
        self.due = Some(now.plus_micros(INITIALIZE));
    }
}
