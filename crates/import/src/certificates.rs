//! Reads certificates, and finds the CA that signed the cluster's.

use dojo_base::{
    bytes::Bytes,
    crypto::x509::{Certificate, ChainError, Kind, Task, TaskOutput},
};
use dojo_jobs::run_file_job;
use pem::{EncodeConfig, LineEnding, Pem};

use crate::facts::Found;

/// Far longer than any real chain.
const LINKS_MAX: usize = 10;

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

/// The CAs from the one that signed the cluster's certificate up to a root.
pub(crate) struct Chain<'a> {
    /// If a CA's certificate was reissued, this has the one that lasts longest.
    pub links: Vec<Certificate>,
    pub files: Vec<&'a str>,
    /// Whether it ends with a root, and every signature could be checked.
    pub is_verified: bool,
    /// Whether the files have more than one certificate for a CA.
    pub has_alternatives: bool,
}

impl<'a> Chain<'a> {
    /// Returns `None` if nothing in `files` signed `certificate`.
    pub(crate) fn of(
        certificate: &Certificate,
        files: &[Found<'a, Vec<Certificate>>],
    ) -> Option<Self> {
        let mut chain = Self {
            links: Vec::new(),
            files: Vec::new(),
            is_verified: true,
            has_alternatives: false,
        };
        let all = (files.iter()).flat_map(|(file, all)| all.iter().map(move |it| (*file, it)));
        let expires = |link: &Certificate| link.issuance.as_ref().map(|it| it.not_after);
        let mut last = certificate;
        while (chain.links.is_empty() || !last.is_self_signed) && chain.links.len() < LINKS_MAX {
            let issuers: Vec<_> = (all.clone())
                .filter(|(_, ca)| ca.der != last.der && !chain.links.contains(ca))
                .filter_map(|(file, ca)| Some((signs(ca, last)?, file, ca)))
                .collect();
            let Some(&(is_checked, file, ca)) = issuers.iter().max_by_key(|it| expires(it.2))
            else {
                break;
            };
            chain.has_alternatives |= issuers.iter().any(|it| expires(it.2) != expires(ca));
            chain.is_verified &= is_checked;
            chain.files.push(file);
            chain.links.push(ca.clone());
            last = ca;
        }
        chain.is_verified &= last.is_self_signed;
        (!chain.links.is_empty()).then_some(chain)
    }
}

/// Returns `None` unless `ca` issued `certificate`, and `Some(false)` if only their names show that.
fn signs(ca: &Certificate, certificate: &Certificate) -> Option<bool> {
    let task = Task::Check {
        certificate: Box::new(certificate.clone()),
        trusted: vec![ca.clone()],
        untrusted: Vec::new(),
        now: 0,
        for_tls_server: false,
    };
    let chain = TaskOutput::chain(&run_file_job(&task.into_job())?);
    let is_checked = chain.unsupported_algorithm.is_none();
    let is_forged = is_checked && chain.errors.contains(&(0, ChainError::BadSignature));
    (chain.subjects.len() >= 2 && !is_forged).then_some(is_checked)
}
