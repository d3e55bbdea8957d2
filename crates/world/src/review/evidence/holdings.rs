//! The keys and users, as a report lists them.

use dojo_base::{
    crypto::keys::Algorithm,
    saved,
    text::{escape_bidi, escape_control},
};
use dojo_cluster::hsm::{Class, Flag, Flags, KeyQuorum};
use serde::{Deserialize, Serialize};

use super::{Extent, part::Item};

/// A token key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Key {
    /// The key reference.
    pub reference: u64,
    /// The label, which can have any characters.
    pub label: String,
    /// Whether it's secret, private, or public.
    pub class: Class,
    /// Its algorithm.
    pub algorithm: Algorithm,
    /// The length of a secret key or an RSA modulus. It's 0 otherwise, or if that's unknown.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub bits: usize,
    /// What [`Key::loosest`] returns, or `None` if the key list left any of those attributes out.
    pub flags: Option<Flags>,
    /// The crypto user who owns it.
    pub owner: String,
    /// The other users who can use it, in order of name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shared_with: Vec<String>,
    /// `None` if the key list doesn't say, or the HSMs disagree.
    pub quorum: Option<KeyQuorum>,
}

/// The public or private half of a key pair.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Half {
    /// The key reference.
    pub reference: u64,
    /// A value that only the two halves have in common.
    pub pair: String,
}

/// How a key can leave the HSMs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Export {
    /// It's a public key, so there's nothing to protect.
    Public,
    /// It isn't extractable.
    Never,
    /// Only a wrapping key that an admin trusts can export it.
    WithTrustedKey,
    /// Any wrapping key can export it.
    WithAnyKey,
    /// The key list doesn't say.
    Unknown,
}

impl Key {
    /// The attributes that let a key do something, with CloudHSM CLI's names for them.
    pub const USES: [(Flag, &str); 7] = [
        (Flag::Encrypt, "encrypt"),
        (Flag::Decrypt, "decrypt"),
        (Flag::Sign, "sign"),
        (Flag::Verify, "verify"),
        (Flag::Wrap, "wrap"),
        (Flag::Unwrap, "unwrap"),
        (Flag::Derive, "derive"),
    ];

    /// Iterates over the attributes that [`Self::flags`] keeps.
    pub fn reviewed_flags() -> impl Iterator<Item = Flag> {
        let uses = Self::USES.map(|(flag, _)| flag).into_iter();
        uses.chain([Flag::Extractable, Flag::Trusted, Flag::WrapWithTrusted])
    }

    /// Combines the HSMs' `copies` of a key's attributes into the most that any of them allows.
    pub fn loosest(copies: &[Flags]) -> Flags {
        let mut loosest = Flags::of(&[]);
        for flag in Self::reviewed_flags() {
            loosest.set(flag, copies.iter().any(|it| it.has(flag)));
        }
        let is_restricted = copies.iter().all(|it| it.has(Flag::WrapWithTrusted));
        loosest.set(Flag::WrapWithTrusted, is_restricted);
        loosest
    }

    /// Returns `true` if the attribute is known to be on.
    pub fn has(&self, flag: Flag) -> bool {
        self.flags.is_some_and(|flags| flags.has(flag))
    }

    /// Returns how the key can leave the HSMs.
    pub fn export(&self) -> Export {
        match self.flags {
            _ if self.class == Class::Public => Export::Public,
            None => Export::Unknown,
            Some(flags) if !flags.has(Flag::Extractable) => Export::Never,
            Some(flags) if flags.has(Flag::WrapWithTrusted) => Export::WithTrustedKey,
            Some(_) => Export::WithAnyKey,
        }
    }

    /// Names the key in text that marks code with backticks. An unlabeled key goes by its reference.
    pub fn mention(&self) -> String {
        if self.label.is_empty() {
            return format!("`{:#018x}`", self.reference);
        }
        let label = escape_bidi(&escape_control(&self.label)).replace('`', "'");
        format!("`{}`", label.replace(['\n', '\t'], " "))
    }
}

/// A user's role, as `user list` spells it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// The first admin, before activation.
    UnactivatedAdmin,
    /// An admin.
    Admin,
    /// An admin on some HSMs, and a crypto user on others.
    Inconsistent,
    /// A crypto user.
    CryptoUser,
    /// The user that AWS synchronizes HSMs with.
    #[serde(rename = "internal(APPLIANCE_USER)")]
    Appliance,
}

/// One row of the user list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Member {
    /// The username.
    pub name: String,
    /// The role.
    pub role: Role,
    /// Whether every HSM has the user.
    pub is_on_every_hsm: bool,
    /// Where they're locked out, among the HSMs that have them.
    pub locked: Extent,
    /// Where they've registered a key for multi-factor authentication.
    pub mfa_key: Extent,
    /// Where they've registered a key for approving quorum tokens.
    pub quorum_key: Extent,
}

impl Item for Key {
    fn key(&self) -> String {
        self.reference.to_string()
    }
}

impl Item for Half {
    fn key(&self) -> String {
        self.reference.to_string()
    }
}

impl Item for Member {
    fn key(&self) -> String {
        format!("{} {:?}", self.name.to_ascii_lowercase(), self.role)
    }
}
