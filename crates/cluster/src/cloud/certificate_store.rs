//! The certificates that applications keep in a cluster (`docs/reference/pkcs11.md` §10).

use std::rc::Rc;

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};

/// The maximum number of certificates that a cluster can store.
pub const CERTIFICATES_MAX: usize = 60;

/// A certificate and its PKCS #11 attributes. The application supplies each one, and none of them
/// is checked against the certificate.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct StoredCertificate {
    /// The certificate in DER format.
    pub value: Bytes,
    /// The subject's name in DER format.
    pub subject: Bytes,
    /// The issuer's name in DER format.
    pub issuer: Bytes,
    /// The serial number in DER format.
    pub serial_number: Bytes,
    /// A name that doesn't have to be unique.
    pub label: Bytes,
    /// By convention, the same as the ID of the certificate's private key.
    pub id: Bytes,
    /// The first day of validity, as `YYYYMMDD`.
    pub start_date: Bytes,
    /// The last day of validity, as `YYYYMMDD`.
    pub end_date: Bytes,
    /// The public key as a DER `SubjectPublicKeyInfo`.
    pub public_key_info: Bytes,
}

/// A cluster's stored certificates. Each has a number that's never reused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateStore {
    last_number: u32,
    certificates: Vec<(u32, Rc<StoredCertificate>)>,
}

impl CertificateStore {
    /// Iterates over the certificates and their numbers, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = (u32, &StoredCertificate)> {
        self.certificates
            .iter()
            .map(|(number, certificate)| (*number, &**certificate))
    }

    /// Looks up a certificate by its number.
    pub fn get(&self, number: u32) -> Option<&StoredCertificate> {
        self.iter()
            .find_map(|(candidate, certificate)| (candidate == number).then_some(certificate))
    }

    /// Stores a certificate and returns its number, or `None` if the store is full.
    pub fn add(&mut self, certificate: StoredCertificate) -> Option<u32> {
        if self.certificates.len() >= CERTIFICATES_MAX {
            return None;
        }
        self.last_number = self.last_number.checked_add(1)?;
        self.certificates
            .push((self.last_number, Rc::new(certificate)));
        Some(self.last_number)
    }

    /// Replaces a certificate. Does nothing if there's none with that number.
    pub fn replace(&mut self, number: u32, certificate: StoredCertificate) {
        if let Some(entry) = self.certificates.iter_mut().find(|entry| entry.0 == number) {
            entry.1 = Rc::new(certificate);
        }
    }

    /// Deletes a certificate. Does nothing if there's none with that number.
    pub fn remove(&mut self, number: u32) {
        self.certificates.retain(|entry| entry.0 != number);
    }
}
