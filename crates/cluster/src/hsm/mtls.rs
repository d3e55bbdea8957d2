//! Mutual TLS: the CAs whose clients a device knows, and whether it admits others
//! (`docs/reference/cloudhsm-cli-keys.md` 6). No record of these operations is published, so they leave none.

use std::rc::Rc;

use serde::{Deserialize, Serialize};

use super::{DeviceKind, Hsm, HsmError, Service, SessionHandle};

/// The references that trust anchors can have.
const REFERENCES: [u32; 2] = [1, 2];

/// A CA whose certificates identify clients.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TrustAnchor {
    /// Its number.
    pub reference: u32,
    /// Its certificate in PEM.
    pub pem: String,
}

/// What a device knows of mutual TLS.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MutualTls {
    /// The trust anchors in rising reference.
    pub anchors: Vec<TrustAnchor>,
    /// It admits only clients with a certificate.
    pub is_enforced: bool,
}

/// An operation about mutual TLS.
#[derive(Clone, Copy, Debug)]
pub enum MtlsOperation<'a> {
    /// Show that the client has a certificate of the CA with this PEM, before the session is encrypted.
    Present(&'a str),
    /// Register a trust anchor. Its reference is the one that is asked for, where that is free.
    Register(&'a TrustAnchor),
    /// Remove the trust anchor with this reference.
    Deregister(u32),
    /// Admit only clients with a certificate, or all.
    Enforce(bool),
}

impl MutualTls {
    /// Returns the trust anchor with this PEM.
    pub fn anchor(&self, pem: &str) -> Option<&TrustAnchor> {
        self.anchors.iter().find(|anchor| anchor.pem == pem)
    }

    /// Returns the references that no trust anchor has.
    pub fn free(&self) -> impl Iterator<Item = u32> {
        REFERENCES.into_iter().filter(|reference| {
            self.anchors
                .iter()
                .all(|anchor| anchor.reference != *reference)
        })
    }
}

impl Hsm {
    /// Returns what it knows of mutual TLS.
    pub fn mutual_tls(&self) -> &MutualTls {
        &self.mutual_tls
    }

    /// Returns true if it lets a session be encrypted.
    pub(super) fn admits(&self, session: SessionHandle) -> bool {
        !self.mutual_tls.is_enforced || self.is_mutual(session)
    }

    fn is_mutual(&self, session: SessionHandle) -> bool {
        self.session(session).is_some_and(|session| session.mutual)
    }

    pub(super) fn authorise_mtls(
        &self,
        session: SessionHandle,
        operation: MtlsOperation,
    ) -> Result<(), HsmError> {
        let known = &self.mutual_tls;
        if let MtlsOperation::Present(pem) = operation {
            return known.anchor(pem).map(|_| ()).ok_or(HsmError::NoCertificate);
        }
        self.check_officer(session)?;
        match operation {
            _ if self.policy.kind == DeviceKind::Hsm1 => Err(HsmError::PolicyViolation),
            MtlsOperation::Register(anchor) if known.anchor(&anchor.pem).is_some() => {
                Err(HsmError::ObjectExists)
            }
            MtlsOperation::Register(_) if known.free().next().is_none() => {
                Err(HsmError::InvalidInput)
            }
            MtlsOperation::Deregister(reference)
                if known.anchors.iter().all(|one| one.reference != reference) =>
            {
                Err(HsmError::NoCertificate)
            }
            // Nobody could connect any more.
            MtlsOperation::Deregister(_) if known.is_enforced && known.anchors.len() == 1 => {
                Err(HsmError::PolicyViolation)
            }
            MtlsOperation::Enforce(_)
                if !self.actor(session)?.name().eq_ignore_ascii_case("admin") =>
            {
                Err(HsmError::NotPermitted)
            }
            MtlsOperation::Enforce(true)
                if !self.is_mutual(session) || known.anchors.is_empty() =>
            {
                Err(HsmError::NoCertificate)
            }
            _ => self.check_quorum(session, Service::Cluster),
        }
    }

    /// Changes the device. Returns the sessions that it no longer admits.
    pub(super) fn apply_mtls(
        &mut self,
        session: SessionHandle,
        operation: MtlsOperation,
    ) -> Vec<SessionHandle> {
        let known = Rc::make_mut(&mut self.mutual_tls);
        match operation {
            MtlsOperation::Present(_) => {
                self.change_session(session, |session| session.mutual = true);
                return Vec::new();
            }
            MtlsOperation::Register(anchor) => {
                let free = known
                    .free()
                    .find(|free| *free == anchor.reference)
                    .or_else(|| known.free().next());
                known.anchors.extend(free.map(|reference| TrustAnchor {
                    reference,
                    pem: anchor.pem.clone(),
                }));
                known.anchors.sort_by_key(|anchor| anchor.reference);
            }
            MtlsOperation::Deregister(reference) => {
                known.anchors.retain(|anchor| anchor.reference != reference)
            }
            MtlsOperation::Enforce(is_enforced) => known.is_enforced = is_enforced,
        }
        self.spend_token(session, Service::Cluster);
        self.sessions
            .iter()
            .map(|session| session.handle)
            .filter(|handle| !self.admits(*handle))
            .collect()
    }
}
