//! Wrap and unwrap templates, which limit the keys that a key can wrap or unwrap
//! (`docs/reference/pkcs11.md` §9).

use dojo_base::{bytes::Bytes, crypto::keys::Algorithm};
use serde::{Deserialize, Serialize};

use super::{Class, Flag, Key, Lifetime};
use crate::hsm::SessionHandle;

/// A key's algorithm, without its curve or parameter set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyFamily {
    /// AES of any key length.
    Aes,
    /// Triple DES.
    Des3,
    /// A secret that isn't tied to a cipher.
    GenericSecret,
    /// RSA of any modulus size.
    Rsa,
    /// Any elliptic curve, including Ed25519.
    Ec,
    /// Any ML-DSA parameter set.
    MlDsa,
}

impl From<Algorithm> for KeyFamily {
    fn from(algorithm: Algorithm) -> Self {
        match algorithm {
            Algorithm::Aes => Self::Aes,
            Algorithm::Des3 => Self::Des3,
            Algorithm::GenericSecret => Self::GenericSecret,
            Algorithm::Rsa => Self::Rsa,
            Algorithm::Ec(_) => Self::Ec,
            Algorithm::MlDsa(_) => Self::MlDsa,
        }
    }
}

/// One entry in a template: the value that an attribute must have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Requirement {
    /// A Boolean attribute and its value.
    Flag(Flag, bool),
    /// `true` for a token key, or `false` for a session key.
    Token(bool),
    /// A secret, public, or private key.
    Class(Class),
    /// The key type.
    Family(KeyFamily),
    /// The exact label.
    Label(String),
    /// The exact ID.
    Id(Bytes),
    /// The length of a secret key, in bytes.
    Length(usize),
}

impl Key {
    /// Returns `true` if the key meets every requirement in `template`.
    pub fn matches(&self, template: &[Requirement]) -> bool {
        template.iter().all(|requirement| match requirement {
            Requirement::Flag(flag, is_on) => self.has(*flag) == *is_on,
            Requirement::Token(is_token) => self.is_token() == *is_token,
            Requirement::Class(class) => self.class == *class,
            Requirement::Family(family) => *family == self.material.algorithm.into(),
            Requirement::Label(label) => self.label == *label,
            Requirement::Id(id) => self.id == *id,
            Requirement::Length(length) => self.reported_length() == *length,
        })
    }

    /// Gives a new key the attributes in `template`. The class, type, and length can't be changed,
    /// so the key may still not [match](Self::matches) afterward.
    pub fn apply_template(&mut self, template: &[Requirement]) {
        for requirement in template {
            match requirement {
                Requirement::Flag(flag, is_on) => self.flags.set(*flag, *is_on),
                Requirement::Token(true) => self.lifetime = Lifetime::Token,
                Requirement::Token(false) => {
                    self.lifetime = Lifetime::Session(SessionHandle::CURRENT);
                }
                Requirement::Label(label) => self.label.clone_from(label),
                Requirement::Id(id) => self.id.clone_from(id),
                Requirement::Class(_) | Requirement::Family(_) | Requirement::Length(_) => {}
            }
        }
    }
}
