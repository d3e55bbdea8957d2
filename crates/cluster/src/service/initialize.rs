//! `InitializeCluster`: the owner claims a cluster with a certificate for its key (`docs/reference/lifecycle.md` 10).

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    crypto::{
        KeyKind,
        x509::{self, Certificate, Flaw, Kind, Task},
    },
};
use serde_json::json;

use super::{
    Call, Record,
    call::{Answer, Stop, invalid},
    progress::INITIALIZE,
};
use crate::{cloud::ClusterState, hsm::only_certificates, inferred, inferred::fill};

pub(super) fn initialize(call: &mut Call) -> Answer {
    let signed = call.text("SignedCert").unwrap_or_default();
    let anchor = call.text("TrustAnchor").unwrap_or_default();
    let index = call.cluster()?;
    let record = &call.account.clusters[index];
    let identity = match (record.cluster.state(), record.identity()) {
        (ClusterState::Uninitialized, Some(identity)) => identity,
        (ClusterState::Uninitialized, None) => {
            return Err(invalid("no-hsm", fill(inferred::API_NO_HSM, &[("id", record.cluster.id())])));
        }
        _ => return Err(call.wrong_state(index)),
    };
    let (certificates, anchors) = (read(call, signed, Kind::Certificate)?, read(call, anchor, Kind::Certificate)?);
    let Some(certificate) = certificates.into_iter().next().filter(|_| !anchors.is_empty()) else {
        return Err(invalid("no-certificate", inferred::API_NO_CERTIFICATE));
    };
    // A file that was exchanged with the other one, or given twice, is found by its key.
    if read(call, identity.request, Kind::Request)?.iter().all(|request| request.public_key != certificate.public_key) {
        return Err(invalid("other-key", inferred::API_OTHER_KEY));
    }
    let is_strong =
        |anchor: &Certificate| matches!(anchor.kind, Some(KeyKind::Rsa(2_048..) | KeyKind::P256 | KeyKind::P384));
    if !anchors.iter().all(|anchor| anchor.is_ca() && is_strong(anchor)) {
        return Err(invalid("trust-anchor", inferred::API_TRUST_ANCHOR));
    }
    let now = call.clock.unix_micros() / 1_000_000;
    check_chain(call, certificate, anchors, now)?;
    let now = *call.clock;
    call.account.clusters[index].claim(signed, anchor, now);
    call.account.at_hand = index;
    Ok(json!({
        "State": ClusterState::InitializeInProgress.word(),
        "StateMessage": "Cluster is initializing. State will change to INITIALIZED upon completion.",
    }))
}

fn read(call: &mut Call, text: &str, kind: Kind) -> Result<Vec<Certificate>, Stop> {
    let output = (call.job)(Task::Read { file: Bytes(text.into()), kind, is_pem: true }.job())?;
    Ok(x509::Answer::certificates(&output))
}

/// Checks that the trust anchor has issued the certificate. Dates in the future pass, because the certificates of a
/// script have the time of a real machine, which may be ahead of the lab.
fn check_chain(call: &mut Call, certificate: Certificate, trusted: Vec<Certificate>, now: u64) -> Result<(), Stop> {
    let task = Task::Check { certificate: Box::new(certificate), trusted, untrusted: Vec::new(), now };
    let chain = x509::Answer::chain(&(call.job)(task.job())?);
    match chain.flaws.into_iter().find(|(_, flaw)| *flaw != Flaw::NotYetValid) {
        None => Ok(()),
        Some((0, Flaw::Expired)) => Err(invalid("expired", inferred::API_NO_CERTIFICATE)),
        Some((0, _)) => Err(invalid("other-ca", inferred::API_OTHER_CA)),
        Some(_) => Err(invalid("trust-anchor", inferred::API_TRUST_ANCHOR)),
    }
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
