//! Finds the certificates and keys that prove who owns the cluster.
//!
//! An initialized cluster stores its own certificates. Until then, the newest suitable files on the
//! client instance stand in for them, so that a mistake can be caught while it's still fixable.

use dojo_base::{clock::LabTime, crypto::Fingerprint, text::pluralize};
use dojo_cluster::{cloud::Cluster, hsm::first_certificate, service::ClusterRecord};
use dojo_machine::{Machine, files::Entry};
use x509_cert::{Certificate, der::Decode, name::Name};

use super::{
    World,
    account::{certifies_hsm_key, is_customer_ca},
};

const SECONDS_PER_DAY: u64 = 86_400;
const MICROS_PER_SECOND: u64 = 1_000_000;

/// The parts of a certificate that the readiness review and the trust chain view use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateInfo {
    /// The subject's common name, or the whole subject if it doesn't have one.
    pub name: String,
    /// The file on the client instance, or `None` if the cluster stores the certificate.
    pub path: Option<String>,
    /// When the certificate expires, as a Unix time in seconds.
    pub(crate) expires: u64,
    key: Fingerprint,
    subject: Name,
    issuer: Name,
}

impl CertificateInfo {
    fn parse(der: &[u8], path: Option<String>) -> Option<Self> {
        let certificate = Certificate::from_der(der).ok()?;
        let fields = certificate.tbs_certificate();
        let subject = fields.subject();
        let name = match subject.common_name() {
            Ok(Some(name)) => name.value().into_owned(),
            _ => subject.to_string(),
        };
        Some(Self {
            name,
            path,
            expires: fields.validity().not_after.to_unix_duration().as_secs(),
            key: Fingerprint::of_certified_key(der)?,
            subject: subject.clone(),
            issuer: fields.issuer().clone(),
        })
    }

    /// Parses every certificate in PEM `text`. An entry is `None` if that certificate can't be read.
    pub(crate) fn read_all(text: &str, path: Option<&str>) -> Vec<Option<Self>> {
        pem_certificates(text)
            .map(|pem| Self::parse(&first_certificate(pem)?, path.map(str::to_owned)))
            .collect()
    }

    /// Compares names only, without verifying the signature.
    pub(crate) fn is_issued_by(&self, ca: &Self) -> bool {
        self.issuer == ca.subject
    }

    /// Returns the number of days until the certificate expires, rounded up, or 0 if it has
    /// expired.
    pub fn days_left(&self, now: LabTime) -> u64 {
        days_left(self.expires, now)
    }

    pub(crate) fn has_same_key(&self, other: &Self) -> bool {
        self.key == other.key
    }

    /// Says when the certificate expires, as in `expires in 30 days`.
    pub fn expiration(&self, now: LabTime) -> String {
        expiration(self.days_left(now))
    }
}

/// Like [`CertificateInfo::days_left`], for a Unix time in seconds.
pub(crate) fn days_left(expires: u64, now: LabTime) -> u64 {
    let now = now.unix_micros() / MICROS_PER_SECOND;
    expires.saturating_sub(now).div_ceil(SECONDS_PER_DAY)
}

/// Like [`CertificateInfo::expiration`].
pub(crate) fn expiration(days_left: u64) -> String {
    match days_left {
        0 => "has expired".to_owned(),
        days @ ..730 => format!("expires in {}", pluralize(days as usize, "day")),
        days => format!("expires in {} years", (days + 182) / 365),
    }
}

/// Iterates over the suffixes of `text` that start with a PEM certificate.
pub(crate) fn pem_certificates(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices("-----BEGIN CERTIFICATE-----")
        .map(|(start, _)| &text[start..])
}

/// Returns the cluster's trust anchor. Before initialization, returns the CA that signed the
/// cluster certificate, or else the learner's newest CA.
pub fn ca_certificate(world: &World, cluster: &Cluster) -> Option<CertificateInfo> {
    if cluster.state().is_claimed() {
        return CertificateInfo::parse(&first_certificate(cluster.trust_anchor())?, None);
    }
    let issuer = cluster_certificate(world, cluster).map(|certificate| certificate.issuer);
    saved_certificates(world, |_, der| is_customer_ca(der))
        .max_by_key(|(modified, ca)| (Some(&ca.subject) == issuer.as_ref(), *modified))
        .map(|(_, certificate)| certificate)
}

/// Returns every certificate in the same file as [`ca_certificate`], such as an intermediate CA and
/// its root. Before initialization, this includes issuers that are still in separate files. An
/// entry is `None` if that certificate can't be read.
pub(crate) fn ca_chain(world: &World, cluster: &Cluster) -> Vec<Option<CertificateInfo>> {
    let path = ca_certificate(world, cluster).and_then(|certificate| certificate.path);
    let text = match &path {
        Some(path) => String::from_utf8_lossy(world.instance.read_file(path).unwrap_or_default()),
        None if cluster.state().is_claimed() => cluster.trust_anchor().into(),
        None => return Vec::new(),
    };
    let mut chain = CertificateInfo::read_all(&text, path.as_deref());
    while path.is_some()
        && let Some(issuer) = missing_issuer(world, &chain)
    {
        chain.push(Some(issuer));
    }
    chain
}

/// Finds the newest saved certificate for the issuer of the last one in `chain`, unless the chain
/// already has it.
fn missing_issuer(world: &World, chain: &[Option<CertificateInfo>]) -> Option<CertificateInfo> {
    let issuer = &chain.last()?.as_ref()?.issuer;
    if chain.iter().flatten().any(|ca| ca.subject == *issuer) {
        return None;
    }
    saved_certificates(world, |_, der| is_customer_ca(der))
        .filter(|(_, ca)| ca.subject == *issuer)
        .max_by_key(|(modified, _)| *modified)
        .map(|(_, ca)| ca)
}

/// Returns whichever expires first: [`ca_certificate`] or one of its issuers.
pub fn first_ca_to_expire(world: &World, cluster: &Cluster) -> Option<CertificateInfo> {
    let chain = ca_chain(world, cluster).into_iter().flatten();
    chain.min_by_key(|ca| ca.expires)
}

/// Returns the certificate that the learner signed for the cluster. A preset that starts with an
/// initialized cluster might not have one.
pub fn cluster_certificate(world: &World, cluster: &Cluster) -> Option<CertificateInfo> {
    if cluster.state().is_claimed() {
        return CertificateInfo::parse(&first_certificate(cluster.certificate()?)?, None);
    }
    let identity = world
        .account()?
        .record_of(cluster)
        .and_then(ClusterRecord::identity)?;
    saved_certificates(world, move |file, _| certifies_hsm_key(file, identity))
        .max_by_key(|(modified, _)| *modified)
        .map(|(_, certificate)| certificate)
}

/// Iterates over the certificates in the learner's home directory on the client instance that pass
/// `filter`, with the time that each was written.
fn saved_certificates(
    world: &World,
    filter: impl Fn(&Entry, &[u8]) -> bool,
) -> impl Iterator<Item = (LabTime, CertificateInfo)> {
    let Machine { files, home, .. } = &world.instance;
    files.descendants(home).into_iter().filter_map(move |path| {
        let file = files.find(&path, "root").ok()?;
        let der = first_certificate(str::from_utf8(file.contents.bytes()).ok()?)?;
        if !filter(file, &der) {
            return None;
        }
        let certificate = CertificateInfo::parse(&der, Some(files.style().display(&path)))?;
        Some((file.modified, certificate))
    })
}

/// The paths of the files on one machine that might contain a CA's private key.
#[derive(Debug)]
pub struct PrivateKeys {
    /// Files that contain the CA's key, with no passphrase.
    pub unencrypted: Vec<String>,
    /// Files that contain the CA's key in encrypted form, or an encrypted key that can't be
    /// identified because this lab has no record of writing it.
    pub encrypted: Vec<String>,
}

/// Searches all of `machine` for the private key of `ca`.
pub fn private_keys(machine: &Machine, ca: &CertificateInfo) -> PrivateKeys {
    let keys = machine.files.private_keys();
    let paths = |is_encrypted: bool| {
        let mut paths: Vec<_> = keys
            .iter()
            .filter(|key| key.is_encrypted == is_encrypted && key.might_be(&ca.key))
            .map(|key| machine.files.style().display(&key.path))
            .collect();
        paths.dedup();
        paths
    };
    PrivateKeys {
        unencrypted: paths(false),
        encrypted: paths(true),
    }
}

/// Returns `true` if `machine` definitely has the private key of `ca`, encrypted or not.
pub(crate) fn has_identified_key(machine: &Machine, ca: &CertificateInfo) -> bool {
    let keys = machine.files.private_keys();
    keys.iter()
        .any(|key| key.fingerprint.as_ref() == Some(&ca.key))
}
