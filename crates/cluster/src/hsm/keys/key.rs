//! One key.

use std::rc::Rc;

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    crypto::keys::{Algorithm, Material},
    saved,
};
use serde::{Deserialize, Serialize};

use super::{Flag, Flags};
use crate::hsm::{SessionHandle, User, UserType};

/// The class of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Class {
    /// A symmetric key.
    Secret,
    /// The public half of a pair.
    Public,
    /// The private half of a pair.
    Private,
}

impl Class {
    /// Returns false for what a half of a pair cannot do: a public key unwraps nothing, and a private one wraps none.
    pub fn can(self, flag: Flag) -> bool {
        !matches!(
            (self, flag),
            (Self::Public, Flag::Unwrap) | (Self::Private, Flag::Wrap)
        )
    }
}

/// How long a key lives.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Lifetime {
    /// Until it is deleted. It is copied to the other HSMs.
    #[default]
    Token,
    /// As long as the login of this session. It is on one HSM only.
    Session(SessionHandle),
}

/// The approvals that a key needs (`docs/reference/cloudhsm-cli-keys.md` 3.4). Values below 2 ask for none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyQuorum {
    /// To wrap, unwrap, share and change.
    pub management: u32,
    /// To sign.
    pub usage: u32,
}

/// A key. It names users by their names, because their ids may differ between the HSMs. So equal copies are one value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Key {
    /// Its handle, which is the same on every HSM.
    pub handle: u32,
    /// Its class.
    pub class: Class,
    /// Its label. It need not be unique.
    pub label: String,
    /// Its id.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub id: Bytes,
    /// Its attributes that are true.
    pub flags: Flags,
    /// The crypto user who has made it.
    pub owner: String,
    /// The crypto users with whom it is shared, in the order of their shares.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shared: Vec<String>,
    /// The approvals that it needs.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub quorum: KeyQuorum,
    /// How long it lives.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub lifetime: Lifetime,
    /// When it was made.
    pub created: LabTime,
    /// Its numbers.
    pub material: Rc<Material>,
}

impl Key {
    /// Returns a token key with the defaults of CloudHSM CLI (`docs/reference/cloudhsm-cli-keys.md` 9). A device gives
    /// it its owner, its time, and the attributes that follow from its source.
    pub fn new(class: Class, material: Material, label: &str) -> Self {
        let mut flags = Flags::of(&[
            Flag::Destroyable,
            Flag::Extractable,
            Flag::Modifiable,
            Flag::Private,
        ]);
        flags.set(Flag::Sensitive, class != Class::Public);
        flags.set(Flag::Sign, class == Class::Secret);
        flags.set(Flag::Verify, class == Class::Secret);
        Self {
            handle: 0,
            class,
            label: label.to_owned(),
            id: Bytes::default(),
            flags,
            owner: String::new(),
            shared: Vec::new(),
            quorum: KeyQuorum::default(),
            lifetime: Lifetime::Token,
            created: LabTime::default(),
            material: Rc::new(if class == Class::Public {
                material.public_half()
            } else {
                material
            }),
        }
    }

    /// Sets the attributes that say where it comes from: a device has made it, or not.
    pub fn set_origin(&mut self, is_local: bool) {
        self.flags.set(Flag::Local, is_local);
        self.flags
            .set(Flag::AlwaysSensitive, is_local && self.has(Flag::Sensitive));
        self.flags.set(
            Flag::NeverExtractable,
            is_local && !self.has(Flag::Extractable),
        );
    }

    /// Returns true if this attribute is true.
    pub fn has(&self, flag: Flag) -> bool {
        self.flags.has(flag)
    }

    /// Returns true for a key that is no session key.
    pub fn is_token(&self) -> bool {
        self.lifetime == Lifetime::Token
    }

    /// Returns true if this crypto user owns it.
    pub fn is_owned_by(&self, name: &str) -> bool {
        self.owner.eq_ignore_ascii_case(name)
    }

    /// Returns true if it is shared with this crypto user.
    pub fn is_shared_with(&self, name: &str) -> bool {
        self.shared
            .iter()
            .any(|other| other.eq_ignore_ascii_case(name))
    }

    /// Returns true if a user may use it. A public key serves every crypto user.
    pub fn serves(&self, user: &User) -> bool {
        user.user_type() == UserType::Cu
            && (self.class == Class::Public
                || self.is_owned_by(user.name())
                || self.is_shared_with(user.name()))
    }

    /// Returns the length that tools print. That of a pair is not the one that people expect
    /// (`docs/reference/cloudhsm-cli-keys.md` 9).
    pub fn length(&self) -> usize {
        let Material {
            algorithm,
            secret,
            number,
            ..
        } = &*self.material;
        match (*algorithm, self.class) {
            (Algorithm::MlDsa(44), Class::Public) => 1_312,
            (Algorithm::MlDsa(44), _) => 2_560,
            (Algorithm::MlDsa(65), Class::Public) => 1_952,
            (Algorithm::MlDsa(65), _) => 4_032,
            (Algorithm::MlDsa(_), Class::Public) => 2_592,
            (Algorithm::MlDsa(_), _) => 4_896,
            (Algorithm::Rsa, Class::Public) => 2 * number.0.len(),
            (_, Class::Public) => number.0.len(),
            _ => secret.0.len(),
        }
    }

    /// Returns the bits of the modulus of an RSA key.
    pub fn modulus_bits(&self) -> usize {
        let modulus = &self.material.number.0;
        modulus.first().map_or(0, |first| {
            8 * modulus.len() - first.leading_zeros() as usize
        })
    }
}
