//! The `InitializeCluster` operation. The owner claims a cluster by signing its CSR and submitting
//! the certificate (`docs/reference/lifecycle.md` §10).

use dojo_base::{
    bytes::Bytes,
    clock::{LabTime, unix_date},
    crypto::{
        KeyKind,
        x509::{self, Certificate, ChainError, Kind, Name, Task},
    },
    reason::Reason,
};
use serde_json::json;

use super::{
    Call, ClusterRecord,
    call::{ApiResult, Stop, invalid_request, invalid_request_with_notice, not_simulated},
    progress::INITIALIZE,
};
use crate::{cloud::ClusterState, hsm::extract_certificates, inferred, inferred::fill};

/// How far in the future a certificate's start time may be, to allow for the signer's clock skew.
const CLOCK_SKEW_SECONDS: u64 = 300;

/// The limits on a trust anchor's certificate chain, including the root.
const CHAIN_CERTIFICATES_MAX: usize = 4;
const CHAIN_KILOBYTES_MAX: usize = 16;

pub(super) fn initialize(call: &mut Call) -> ApiResult {
    let signed = call.get_str("SignedCert").unwrap_or_default();
    let anchor = call.get_str("TrustAnchor").unwrap_or_default();
    let index = call.cluster()?;
    let record = &call.account.clusters[index];
    let identity = match (record.cluster.state(), record.identity()) {
        (ClusterState::Uninitialized, Some(identity)) => identity,
        (ClusterState::Uninitialized, None) => {
            return Err(invalid_request(
                Reason::NoHsm,
                fill(inferred::API_NO_HSM, &[("id", record.cluster.id())]),
            ));
        }
        _ => return Err(call.wrong_state(index)),
    };

    let certificates = parse_pem(call, signed, Kind::Certificate)?;
    let anchors = parse_pem(call, anchor, Kind::Certificate)?;
    let certificate = match certificates.into_iter().next() {
        Some(certificate) if !anchors.is_empty() => certificate,
        _ => {
            return Err(invalid_request(
                Reason::NoCertificate,
                inferred::API_BAD_CERTIFICATE,
            ));
        }
    };

    // The certificate must be for the CSR's public key. This check also fails if the user swapped
    // the certificate and trust anchor files, or passed the trust anchor as both.
    let csrs = parse_pem(call, identity.csr, Kind::Request)?;
    if csrs
        .iter()
        .all(|csr| csr.public_key != certificate.public_key)
    {
        let reason = if signed == anchor {
            Reason::SameCertificate
        } else {
            Reason::OtherKey
        };
        return Err(invalid_request(reason, inferred::API_KEY_MISMATCH));
    }
    if anchors.len() > CHAIN_CERTIFICATES_MAX || anchor.len() > CHAIN_KILOBYTES_MAX * 1_024 {
        return Err(invalid_anchor(format!(
            "A certificate chain can have up to {CHAIN_CERTIFICATES_MAX} certificates, including \
             the root, and can't be larger than {CHAIN_KILOBYTES_MAX} KB."
        )));
    }
    check_anchors(&anchors)?;
    if anchors.iter().any(|anchor| anchor.kind.is_none()) {
        return Err(not_simulated(
            "a trust anchor whose key isn't RSA, P-256, or P-384",
        ));
    }
    check_chain(call, &certificate, &anchors)?;
    check_dates(call, &certificate, &anchors)?;

    let now = *call.clock;
    call.account.clusters[index].start_initialization(signed, anchor, now);
    call.account.note_activity(index);
    Ok(json!({
        "State": ClusterState::InitializeInProgress.word(),
        "StateMessage":
            "Cluster is initializing. State will change to INITIALIZED upon completion.",
    }))
}

/// Runs a job that parses the certificates or CSRs in `pem`.
fn parse_pem(call: &mut Call, pem: &str, kind: Kind) -> Result<Vec<Certificate>, Stop> {
    let task = Task::Read {
        file: Bytes(pem.into()),
        kind,
        is_pem: true,
    };
    let output = (call.job)(task.into_job())?;
    Ok(x509::TaskOutput::certificates(&output))
}

/// Checks that every trust anchor is a CA certificate with a strong enough key.
fn check_anchors(anchors: &[Certificate]) -> Result<(), Stop> {
    let is_weak = |anchor: &Certificate| matches!(anchor.kind, Some(KeyKind::Rsa(..2_048)));
    let notice = if anchors.iter().any(is_weak) {
        "The trust anchor's RSA key is too short. Use one with at least 2048 bits."
    } else if anchors.iter().all(Certificate::is_ca) {
        return Ok(());
    } else if anchors.len() == 1 {
        "The trust anchor isn't a CA certificate, so it isn't allowed to sign certificates."
    } else {
        "A certificate in the chain isn't a CA certificate. Each one needs CA:true in its basic \
         constraints, and keyCertSign if it has a key usage."
    };
    Err(invalid_anchor(notice))
}

fn invalid_anchor(notice: impl Into<String>) -> Stop {
    invalid_request_with_notice(
        Reason::TrustAnchor,
        inferred::API_TRUST_ANCHOR,
        notice.into(),
    )
}

/// Checks that `anchors` lists exactly the issuers in the verified `chain`, in the same order.
fn check_order(chain: &[Name], anchors: &[Certificate]) -> Result<(), Stop> {
    let subjects = anchors.iter().map(|anchor| &anchor.subject);
    if !subjects.eq(chain.iter().skip(1)) {
        return Err(invalid_anchor(
            "A certificate chain must start with the CA that signed the CSR, continue with each \
             issuer in order, and end with the root. It can't include other certificates.",
        ));
    }
    if anchors
        .windows(2)
        .any(|pair| pair[0].subject.rdns == pair[1].subject.rdns)
    {
        return Err(invalid_anchor(
            "Only the root can have the same subject and issuer. Create the intermediate CA again \
             with a different name.",
        ));
    }
    Ok(())
}

/// Checks that `certificate` was issued by a trust anchor. [`check_dates`] checks the validity
/// periods separately.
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
        for_tls_server: false,
    };
    let chain = x509::TaskOutput::chain(&(call.job)(task.into_job())?);
    if let Some(algorithm) = chain.unsupported_algorithm {
        return Err(not_simulated(format!(
            "this certificate's signature algorithm ({algorithm})"
        )));
    }

    let first_error = chain
        .errors
        .into_iter()
        .find(|(_, error)| !matches!(error, ChainError::NotYetValid | ChainError::Expired));
    match first_error {
        None => check_order(&chain.subjects, anchors),
        Some((0, _)) => Err(invalid_request(
            Reason::OtherCa,
            inferred::API_ISSUER_MISMATCH,
        )),
        Some((_, ChainError::NoIssuer)) => Err(invalid_anchor(
            "The trust anchor doesn't lead to a root certificate. Pass one file that has the \
             intermediate CA, followed by each issuer up to the root.",
        )),
        Some(_) => Err(invalid_request(
            Reason::TrustAnchor,
            inferred::API_TRUST_ANCHOR,
        )),
    }
}

/// Checks that `certificate` and every trust anchor are within their validity periods.
///
/// A request from a real computer is checked against that computer's clock. A request from inside
/// the lab is checked against lab time or the latest certificate start time, whichever is later.
/// Lab time can be years behind real time, so an uploaded certificate would otherwise be rejected
/// as not yet valid.
fn check_dates(
    call: &Call,
    certificate: &Certificate,
    anchors: &[Certificate],
) -> Result<(), Stop> {
    let latest_start = anchors
        .iter()
        .chain([certificate])
        .filter_map(|certificate| Some(certificate.issuance.as_ref()?.not_before))
        .max();
    let now = call
        .real_time
        .unwrap_or_else(|| lab_seconds(call).max(latest_start.unwrap_or_default()));
    // The emulated OpenSSL dates certificates in lab time, which jumps ahead of real time whenever
    // a script waits. Accept start times up to the later of the two clocks.
    let latest_valid_start = now
        .max(lab_seconds(call))
        .saturating_add(CLOCK_SKEW_SECONDS);

    let date_notice = |certificate: &Certificate, name: &str| {
        let dates = certificate.issuance.as_ref()?;
        let problem = if dates.not_after <= now {
            format!("expired on {}", unix_date(dates.not_after))
        } else if dates.not_before > latest_valid_start {
            format!("isn't valid until {}", unix_date(dates.not_before))
        } else {
            return None;
        };
        Some(format!("The {name} {problem} (UTC)."))
    };
    for anchor in anchors {
        if let Some(notice) = date_notice(anchor, "trust anchor") {
            return Err(invalid_anchor(notice));
        }
    }
    if let Some(notice) = date_notice(certificate, "signed certificate") {
        return Err(invalid_request_with_notice(
            Reason::Expired,
            inferred::API_BAD_CERTIFICATE,
            notice,
        ));
    }
    Ok(())
}

fn lab_seconds(call: &Call) -> u64 {
    call.clock.unix_micros() / 1_000_000
}

impl ClusterRecord {
    /// Starts initializing the cluster with a signed certificate and a trust anchor, both in PEM
    /// format. The caller must validate both certificates first.
    pub fn start_initialization(&mut self, signed: &str, anchor: &str, now: LabTime) {
        // Extract only the certificates. People often keep a CA's private key in the same file as
        // its certificate, and that key must not be saved.
        self.cluster.trust(&extract_certificates(anchor));
        self.cluster.set_certificate(&extract_certificates(signed));
        self.cluster.set_state(ClusterState::InitializeInProgress);
        self.due = Some(now.plus_micros(INITIALIZE));
    }
}
