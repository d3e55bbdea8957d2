//! The certificates with which a new HSM proves its identity (`docs/reference/lifecycle.md` 9).
//!
//! `scripts/identities` made them in advance, so a cluster costs no search for a key.

use crate::assets::section;

/// Identities of each HSM type: one more than an account has clusters.
pub(super) const COUNT: usize = 5;

/// Returns a text of the file by its name; empty where there is none.
pub fn text(name: &str) -> &'static str {
    section(include_str!("identities.pem"), name).unwrap_or_default()
}

/// What the service shows of the first HSM until its cluster is initialized, in PEM.
#[derive(Clone, Copy, Debug)]
pub struct Identity {
    /// The request for the owner's certificate.
    pub request: &'static str,
    /// The card's certificate for the same key.
    pub hsm: &'static str,
    /// The provider's certificate for the card.
    pub aws_hardware: &'static str,
    /// The manufacturer's certificate for the card.
    pub manufacturer_hardware: &'static str,
}

impl Identity {
    pub(super) fn new(hsm_type: &str, number: usize) -> Self {
        Self {
            request: text(&format!("{hsm_type} csr {number}")),
            hsm: text(&format!("{hsm_type} hsm {number}")),
            aws_hardware: text(&format!("{hsm_type} aws")),
            manufacturer_hardware: text(&format!("{hsm_type} manufacturer")),
        }
    }
}
