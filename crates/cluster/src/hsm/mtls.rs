//! Mutual TLS, which lets an HSM require client certificates from CAs that it trusts
//! (`docs/reference/cloudhsm-cli-keys.md` §6).
//!
//! The simulator doesn't log mutual TLS operations, because there are no published examples of
//! their audit events.

use std::rc::Rc;

use serde::{Deserialize, Serialize};

use super::{Hsm, HsmError, HsmType, Service, SessionHandle};

/// The valid trust anchor reference numbers. An HSM can have at most two trust anchors.
const REFERENCES: [u32; 2] = [1, 2];

/// A CA certificate that an HSM trusts to issue client certificates.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TrustAnchor {
    /// The number that identifies this trust anchor in CloudHSM CLI, either 1 or 2.
    pub reference: u32,
    /// The CA certificate in PEM format. Trust anchors are matched by this exact text.
    pub pem: String,
    /// In a copy of a real cluster, a made-up CA whose clients count as this one's. No one has the
    /// real CA's private key, so the copy's clients can't get a certificate from it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stand_in: Option<String>,
}

impl TrustAnchor {
    /// Iterates over the CA certificates that it accepts clients from, in PEM format.
    pub fn issuers(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.pem).chain(&self.stand_in)
    }
}

/// An HSM's mutual TLS settings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MutualTls {
    /// The registered trust anchors, sorted by reference number.
    pub anchors: Vec<TrustAnchor>,
    /// Whether the HSM rejects clients that don't present a trusted certificate.
    pub is_enforced: bool,
}

/// An operation that uses or configures mutual TLS.
#[derive(Clone, Copy, Debug)]
pub enum MtlsOperation<'a> {
    /// Presents a client certificate. Holds the issuing CA's certificate in PEM format. A client
    /// sends this before it encrypts the session.
    Present(&'a str),
    /// Registers a trust anchor under the requested reference number, or under a free one if that
    /// number is taken.
    Register(&'a TrustAnchor),
    /// Removes the trust anchor with this reference number.
    Deregister(u32),
    /// Sets whether the HSM requires client certificates. Passing `true` closes any session that
    /// doesn't have one.
    Enforce(bool),
}

impl MutualTls {
    /// Finds the trust anchor whose PEM text is exactly `pem`.
    pub fn anchor(&self, pem: &str) -> Option<&TrustAnchor> {
        self.anchors.iter().find(|anchor| anchor.pem == pem)
    }

    /// Returns the unused reference numbers in ascending order.
    pub(crate) fn free_references(&self) -> impl Iterator<Item = u32> {
        REFERENCES.into_iter().filter(|reference| {
            self.anchors
                .iter()
                .all(|anchor| anchor.reference != *reference)
        })
    }
}

impl Hsm {
    /// Returns the HSM's mutual TLS settings: its trust anchors and whether mutual TLS is enforced.
    pub fn mutual_tls(&self) -> &MutualTls {
        &self.mutual_tls
    }

    /// Returns `true` if mutual TLS isn't enforced or the session has a client certificate.
    pub(super) fn satisfies_mtls(&self, session: SessionHandle) -> bool {
        !self.mutual_tls.is_enforced || self.has_client_certificate(session)
    }

    fn has_client_certificate(&self, session: SessionHandle) -> bool {
        self.session(session)
            .is_some_and(|session| session.has_client_certificate)
    }

    pub(super) fn authorize_mtls(
        &self,
        session: SessionHandle,
        operation: MtlsOperation,
    ) -> Result<(), HsmError> {
        let settings = &self.mutual_tls;
        if let MtlsOperation::Present(pem) = operation {
            let mut issuers = settings.anchors.iter().flat_map(TrustAnchor::issuers);
            return (issuers.any(|issuer| issuer == pem).then_some(()))
                .ok_or(HsmError::NoCertificate);
        }

        self.check_officer(session)?;
        if self.policy.hsm_type == HsmType::Hsm1 {
            return Err(HsmError::PolicyViolation);
        }

        match operation {
            MtlsOperation::Register(anchor) if settings.anchor(&anchor.pem).is_some() => {
                Err(HsmError::ObjectExists)
            }
            MtlsOperation::Register(_) if settings.free_references().next().is_none() => {
                Err(HsmError::InvalidInput)
            }
            MtlsOperation::Deregister(reference)
                if settings
                    .anchors
                    .iter()
                    .all(|anchor| anchor.reference != reference) =>
            {
                Err(HsmError::NoCertificate)
            }
            // Removing the last trust anchor would lock every client out.
            MtlsOperation::Deregister(_) if settings.is_enforced && settings.anchors.len() == 1 => {
                Err(HsmError::PolicyViolation)
            }
            MtlsOperation::Enforce(_)
                if !self.actor(session)?.name().eq_ignore_ascii_case("admin") =>
            {
                Err(HsmError::NotPermitted)
            }
            MtlsOperation::Enforce(true)
                if !self.has_client_certificate(session) || settings.anchors.is_empty() =>
            {
                Err(HsmError::NoCertificate)
            }
            _ => self.check_quorum(session, Service::Cluster),
        }
    }

    /// Applies an authorized operation and returns the sessions that must be closed as a result.
    pub(super) fn apply_mtls(
        &mut self,
        session: SessionHandle,
        operation: MtlsOperation,
    ) -> Vec<SessionHandle> {
        let settings = Rc::make_mut(&mut self.mutual_tls);
        match operation {
            MtlsOperation::Present(_) => {
                self.change_session(session, |session| session.has_client_certificate = true);
                return Vec::new();
            }
            MtlsOperation::Register(anchor) => {
                let reference = settings
                    .free_references()
                    .find(|reference| *reference == anchor.reference)
                    .or_else(|| settings.free_references().next());
                if let Some(reference) = reference {
                    let index = (settings.anchors).partition_point(|it| it.reference < reference);
                    let anchor = TrustAnchor {
                        reference,
                        ..anchor.clone()
                    };
                    settings.anchors.insert(index, anchor);
                }
            }
            MtlsOperation::Deregister(reference) => {
                settings
                    .anchors
                    .retain(|anchor| anchor.reference != reference);
            }
            MtlsOperation::Enforce(is_enforced) => settings.is_enforced = is_enforced,
        }

        self.spend_token(session, Service::Cluster);
        self.sessions
            .iter()
            .map(|session| session.handle)
            .filter(|handle| !self.satisfies_mtls(*handle))
            .collect()
    }
}
