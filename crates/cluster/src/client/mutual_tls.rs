//! Validates a client's mutual TLS certificate (`docs/reference/cloudhsm-cli-keys.md` §6).

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    crypto::{
        Job, JobOutput, KeyFormat, is_protected,
        x509::{Certificate, ChainError, Kind, Task, TaskOutput},
    },
    reason::Reason,
    replay::{Need, RecordedResponse, Replay},
};

use crate::cloud::Cluster;

/// Returns the mutual TLS trust anchors that are registered on any of a cluster's HSMs, in PEM
/// format.
pub fn mutual_tls_anchors(cluster: &Cluster) -> Vec<String> {
    let mut anchors: Vec<_> = cluster
        .nodes()
        .iter()
        .flat_map(|node| &node.hsm().mutual_tls().anchors)
        .flat_map(|anchor| anchor.issuers().cloned())
        .collect();
    anchors.sort();
    anchors.dedup();
    anchors
}

/// Explains why a client can't connect, if its mutual TLS `key` has a passphrase.
pub fn passphrase_problem(key: &[u8]) -> Option<&'static str> {
    is_protected(key).then_some(
        "The mutual TLS client key has a passphrase. A real client would keep stopping to ask for \
         it until its operations time out. Use a key without one.",
    )
}

/// Returns each of the `anchors` that validates the client `certificate`. The list is empty if
/// `key` isn't the certificate's private key.
///
/// # Errors
/// Returns a [`Need`] for the next cryptographic job if it hasn't run yet.
pub fn client_issuers<T>(
    certificate: &[u8],
    key: &[u8],
    anchors: &[String],
    now: LabTime,
    replay: &mut Replay<RecordedResponse<T>>,
) -> Result<Vec<String>, Need> {
    Ok(check_client_certificate(certificate, key, anchors, now, replay)?.unwrap_or_default())
}

/// Like [`client_issuers`], but returns the reason instead of an empty list.
pub(crate) fn check_client_certificate<T>(
    certificate: &[u8],
    key: &[u8],
    anchors: &[String],
    now: LabTime,
    replay: &mut Replay<RecordedResponse<T>>,
) -> Result<Result<Vec<String>, Reason>, Need> {
    let mut chain = parse_certificates(certificate, replay)?;
    let public_key = replay.job(Job::Write {
        key: Bytes(key.to_vec()),
        format: KeyFormat::Public { pem: false },
    })?;
    // `Job::Write` also succeeds on a public key, so confirm that the client has the private key.
    let private_key = replay.job(Job::Read {
        key: Bytes(key.to_vec()),
        passphrase: None,
        is_public: false,
    })?;
    let is_private = matches!(private_key, JobOutput::Read { .. });
    let matches_certificate = chain
        .first()
        .is_some_and(|leaf| *public_key == JobOutput::Data(leaf.public_key.clone()));
    if !is_private || !matches_certificate {
        return Ok(Err(Reason::ClientKeyMismatch));
    }

    let leaf = chain.remove(0);
    let now = now.unix_micros() / 1_000_000;
    let mut issuers = Vec::new();
    let mut problem = Reason::ClientCertificateUntrusted;
    for anchor in anchors {
        let trusted = parse_certificates(anchor.as_bytes(), replay)?;
        let task = Task::Check {
            certificate: Box::new(leaf.clone()),
            trusted,
            untrusted: chain.clone(),
            now,
            for_tls_server: false,
        };
        let errors = TaskOutput::chain(replay.job(task.into_job())?).errors;
        // Accept certificates that aren't valid yet. A script may have just created them on a real
        // machine, whose clock can be ahead of the simulated one.
        if errors
            .iter()
            .all(|(_, error)| *error == ChainError::NotYetValid)
        {
            issuers.push(anchor.clone());
        } else if errors
            .iter()
            .all(|(_, error)| *error == ChainError::Expired)
        {
            problem = Reason::ClientCertificateExpired;
        }
    }
    Ok(if issuers.is_empty() {
        Err(problem)
    } else {
        Ok(issuers)
    })
}

/// Parses a PEM file's certificates. Returns an empty list if any of them is malformed.
///
/// # Errors
/// Returns a [`Need`] for the parsing job if it hasn't run yet.
pub(crate) fn parse_certificates<T>(
    file: &[u8],
    replay: &mut Replay<RecordedResponse<T>>,
) -> Result<Vec<Certificate>, Need> {
    let task = Task::Read {
        file: Bytes(file.to_vec()),
        kind: Kind::Certificate,
        is_pem: true,
    };
    Ok(TaskOutput::certificates(replay.job(task.into_job())?))
}
