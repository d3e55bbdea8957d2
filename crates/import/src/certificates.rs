//! Reads certificates, and finds the CA that signed the cluster's.

use dojo_base::{
    bytes::Bytes,
    crypto::x509::{Certificate, ChainError, Kind, Task, TaskOutput},
};
use dojo_jobs::run_file_job;
use pem::{EncodeConfig, LineEnding, Pem};

/// Certificate files are small, and a copy has to store the ones that it uses.
const BYTES_MAX: usize = 1 << 19;

/// Parses every certificate in PEM `text`, or returns `None` if any is incomplete.
pub(crate) fn read(text: &str) -> Option<Vec<Certificate>> {
    if text.len() > BYTES_MAX {
        return None;
    }
    let task = Task::Read {
        file: Bytes(text.replace("\r\n", "\n").into_bytes()),
        kind: Kind::Certificate,
        is_pem: true,
    };
    let chain = TaskOutput::certificates(&run_file_job(&task.into_job())?);
    (!chain.is_empty() && chain.len() == text.matches("-----BEGIN").count()).then_some(chain)
}

pub(crate) fn to_pem(chain: &[Certificate]) -> String {
    let blocks = chain.iter().map(|link| encode("CERTIFICATE", &link.der));
    blocks.collect()
}

pub(crate) fn encode(label: &str, der: &Bytes) -> String {
    let config = EncodeConfig::new().set_line_ending(LineEnding::LF);
    pem::encode_config(&Pem::new(label, der.0.as_slice()), config)
}

/// How well a file's certificates account for the cluster certificate, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Issuer {
    Unrelated,
    /// The names match, but the chain has no root or its signatures couldn't be checked.
    Named,
    Verified,
}

pub(crate) fn issuer(certificate: &Certificate, file: &[Certificate]) -> Issuer {
    let task = Task::Check {
        certificate: Box::new(certificate.clone()),
        trusted: file.to_vec(),
        untrusted: Vec::new(),
        now: 0,
        for_tls_server: false,
    };
    let Some(output) = run_file_job(&task.into_job()) else {
        return Issuer::Unrelated;
    };
    let chain = TaskOutput::chain(&output);
    let mut errors = chain.errors.iter().map(|(_, error)| *error);
    let is_forged = errors
        .clone()
        .any(|error| error == ChainError::BadSignature)
        && chain.unsupported_algorithm.is_none();
    if chain.subjects.len() < 2 || is_forged {
        Issuer::Unrelated
    } else if errors.all(|error| matches!(error, ChainError::NotYetValid | ChainError::Expired)) {
        Issuer::Verified
    } else {
        Issuer::Named
    }
}
