//! The certificates that prove a new HSM's identity (`docs/reference/lifecycle.md` §9).
//!
//! `scripts/identities` generates them ahead of time, so creating a cluster doesn't have to wait
//! for key generation.

use crate::assets::section;

/// The number of pregenerated identities (a CSR and its certificates) per HSM type. This is one
/// more than the cluster quota, so a new cluster can always get an unused identity.
pub(super) const COUNT: usize = 5;

/// Returns the section of `identities.pem` called `name`, such as `customer key`, or an empty
/// string if there isn't one.
pub fn pem(name: &str) -> &'static str {
    section(include_str!("identities.pem"), name).unwrap_or_default()
}

/// The PEM-encoded CSR and certificates that the API returns for an uninitialized cluster's first
/// HSM.
#[derive(Clone, Copy, Debug)]
pub struct Identity {
    /// The certificate signing request for the cluster's owner to sign (`ClusterCsr`).
    pub csr: &'static str,
    /// The certificate for the CSR's key, issued by the HSM hardware (`HsmCertificate`).
    pub hsm: &'static str,
    /// The AWS-issued certificate for the HSM hardware (`AwsHardwareCertificate`).
    pub aws_hardware: &'static str,
    /// The manufacturer-issued certificate for the HSM hardware
    /// (`ManufacturerHardwareCertificate`).
    pub manufacturer_hardware: &'static str,
}

impl Identity {
    pub(super) fn new(hsm_type: &str, index: usize) -> Self {
        Self {
            csr: pem(&format!("{hsm_type} csr {index}")),
            hsm: pem(&format!("{hsm_type} hsm {index}")),
            aws_hardware: pem(&format!("{hsm_type} aws")),
            manufacturer_hardware: pem(&format!("{hsm_type} manufacturer")),
        }
    }
}
