//! The `Key` type, and the types that describe a key's class, lifetime, and quorum requirements.

use std::rc::Rc;

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    crypto::keys::{Algorithm, KeyMaterial},
    saved,
};
use serde::{Deserialize, Serialize};

use super::{Flag, Flags, Requirement, Source};
use crate::hsm::{SessionHandle, User, UserType};

/// A key's PKCS #11 object class.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Class {
    /// A symmetric key, such as an AES key.
    Secret,
    /// The public half of a key pair, which every crypto user can use.
    Public,
    /// The private half of a key pair.
    Private,
}

impl Class {
    /// Returns `true` if this class supports `flag`. The only unsupported combinations are `Unwrap`
    /// on a public key and `Wrap` on a private key.
    pub fn supports(self, flag: Flag) -> bool {
        !matches!(
            (self, flag),
            (Self::Public, Flag::Unwrap) | (Self::Private, Flag::Wrap)
        )
    }
}

/// Whether a key is a persistent token key or a temporary session key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Lifetime {
    /// The key persists until it's deleted, and is copied to the cluster's other HSMs.
    #[default]
    Token,
    /// The key exists on only one HSM and is deleted when the given session logs out or closes.
    Session(SessionHandle),
}

/// The number of approvals required to use or manage a key
/// (`docs/reference/cloudhsm-cli-keys.md` §3.4). A value below 2 means that none are required.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyQuorum {
    /// The number of approvals required to wrap, unwrap, share, or modify the key.
    pub management: u32,
    /// The number of approvals required to sign with the key.
    pub usage: u32,
}

/// A key stored on an HSM.
///
/// A key refers to users by name, because a user can have a different ID on each HSM. As a result,
/// the key is identical on every HSM in a cluster, and the HSMs can share one copy in memory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Key {
    /// The key's numeric identifier. It's the same on every HSM in the cluster.
    pub handle: u32,
    /// Whether this is a secret, public, or private key.
    pub class: Class,
    /// A user-chosen name, which doesn't have to be unique.
    pub label: String,
    /// The optional, user-chosen `id` attribute. It's empty by default and unrelated to the handle.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub id: Bytes,
    /// The key's Boolean attributes, such as whether it's extractable.
    pub flags: Flags,
    /// The name of the crypto user who created the key.
    pub owner: String,
    /// The names of the crypto users that the key is shared with, in the order they were added.
    #[serde(rename = "shared", default, skip_serializing_if = "Vec::is_empty")]
    pub shared_with: Vec<String>,
    /// The number of approvals required to use or manage the key.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub quorum: KeyQuorum,
    /// What a key must be like for this key to wrap it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrap_template: Vec<Requirement>,
    /// What a key must be like for this key to unwrap it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unwrap_template: Vec<Requirement>,
    /// Whether this is a persistent token key or a temporary session key.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub lifetime: Lifetime,
    /// The simulated time when the key was created. This determines when the key is automatically
    /// copied to HSMs that don't have it.
    pub created: LabTime,
    /// The algorithm and key bytes. A public key's material has no private part.
    pub material: Rc<KeyMaterial>,
}

impl Key {
    /// Creates a token key with CloudHSM CLI's default attributes
    /// (`docs/reference/cloudhsm-cli-keys.md` §9).
    ///
    /// The HSM fills in the owner, the creation time, and attributes such as `local` when it stores
    /// the key.
    pub fn new(class: Class, material: KeyMaterial, label: &str) -> Self {
        let mut flags = Flags::of(&[
            Flag::Destroyable,
            Flag::Extractable,
            Flag::Modifiable,
            Flag::Private,
        ]);
        flags.set(Flag::Sensitive, class != Class::Public);
        flags.set(Flag::Sign, class == Class::Secret);
        flags.set(Flag::Verify, class == Class::Secret);

        let material = if class == Class::Public {
            material.to_public()
        } else {
            material
        };
        Self {
            // The client assigns the real handle when it stores the key.
            handle: 0,
            class,
            label: label.to_owned(),
            id: Bytes::default(),
            flags,
            owner: String::new(),
            shared_with: Vec::new(),
            quorum: KeyQuorum::default(),
            wrap_template: Vec::new(),
            unwrap_template: Vec::new(),
            lifetime: Lifetime::Token,
            created: LabTime::default(),
            material: Rc::new(material),
        }
    }

    /// Sets the `local`, `always-sensitive`, and `never-extractable` attributes, which depend on
    /// whether the key was generated or derived on an HSM.
    pub fn set_origin(&mut self, source: Source) {
        let is_local = matches!(source, Source::Generated | Source::Derived(_));
        self.flags.set(Flag::Local, is_local);
        self.flags
            .set(Flag::AlwaysSensitive, is_local && self.has(Flag::Sensitive));
        self.flags.set(
            Flag::NeverExtractable,
            is_local && !self.has(Flag::Extractable),
        );
    }

    /// Returns the value of one of the key's Boolean attributes.
    pub fn has(&self, flag: Flag) -> bool {
        self.flags.has(flag)
    }

    /// Returns `true` if this key and `other` are the public and private halves of one key pair.
    pub fn is_paired_with(&self, other: &Self) -> bool {
        self.class != other.class && self.material.public == other.material.public
    }

    /// Returns `true` for a persistent token key and `false` for a session key.
    pub fn is_token(&self) -> bool {
        self.lifetime == Lifetime::Token
    }

    /// Returns `true` if `name` is the key's owner, ignoring case.
    pub fn is_owned_by(&self, name: &str) -> bool {
        self.owner.eq_ignore_ascii_case(name)
    }

    /// Returns `true` if the key is shared with `name`, ignoring case. The owner doesn't count.
    pub fn is_shared_with(&self, name: &str) -> bool {
        self.shared_with
            .iter()
            .any(|user| user.eq_ignore_ascii_case(name))
    }

    pub(super) fn unshare(&mut self, name: &str) {
        self.shared_with
            .retain(|user| !user.eq_ignore_ascii_case(name));
    }

    /// Returns `true` if `user` can use this key. Only crypto users can use keys: any public key,
    /// and any key that they own or that's shared with them.
    pub fn is_usable_by(&self, user: &User) -> bool {
        user.user_type() == UserType::Cu
            && (self.class == Class::Public
                || self.is_owned_by(user.name())
                || self.is_shared_with(user.name()))
    }

    /// Returns the key's length in bytes, as the HSM tools report it.
    ///
    /// For a public or private key, this differs from the nominal key size. For example, an RSA
    /// public key reports twice its modulus length (`docs/reference/cloudhsm-cli-keys.md` §9).
    pub fn reported_length(&self) -> usize {
        let KeyMaterial {
            algorithm,
            secret,
            public_value,
            ..
        } = &*self.material;
        match (*algorithm, self.class) {
            // Key sizes from FIPS 204. The wildcard arms are for ML-DSA-87.
            (Algorithm::MlDsa(44), Class::Public) => 1_312,
            (Algorithm::MlDsa(44), _) => 2_560,
            (Algorithm::MlDsa(65), Class::Public) => 1_952,
            (Algorithm::MlDsa(65), _) => 4_032,
            (Algorithm::MlDsa(_), Class::Public) => 2_592,
            (Algorithm::MlDsa(_), _) => 4_896,
            (Algorithm::Rsa, Class::Public) => 2 * public_value.0.len(),
            (_, Class::Public) => public_value.0.len(),
            _ => secret.0.len(),
        }
    }

    /// Returns the modulus size in bits. The result is only meaningful for an RSA key.
    pub fn modulus_bits(&self) -> usize {
        let modulus = &self.material.public_value.0;
        modulus.first().map_or(0, |first| {
            8 * modulus.len() - first.leading_zeros() as usize
        })
    }
}
