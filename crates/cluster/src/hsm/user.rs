//! HSM users and their credentials (`docs/reference/hsm-model.md` §3, `docs/reference/cmu.md` §7).

use serde::{Deserialize, Serialize};

use crate::{hsm::Proof, secret::Secret};

/// A user's role, which determines the operations that the user can perform.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum UserType {
    /// The precrypto officer, a temporary user that becomes a CO when the cluster is activated.
    Preco,
    /// A crypto officer, who manages users.
    Co,
    /// The primary crypto officer in early clusters, who has the same permissions as a CO.
    Pco,
    /// A crypto user, who creates and uses keys.
    Cu,
    /// The appliance user, which belongs to the CloudHSM service.
    Au,
}

impl UserType {
    /// Every user type, in declaration order.
    pub const ALL: &[Self] = &[Self::Preco, Self::Co, Self::Pco, Self::Cu, Self::Au];

    /// Returns `true` for CO and PCO, the types that can manage users.
    pub const fn is_officer(self) -> bool {
        matches!(self, Self::Co | Self::Pco)
    }

    /// Returns the type's name and code as the audit log prints them
    /// (`docs/reference/hsm-model.md` §3.1).
    pub const fn audit_name(self) -> &'static str {
        match self {
            Self::Cu => "CN_CRYPTO_USER (1)",
            Self::Co | Self::Pco => "CN_CRYPTO_OFFICER (2)",
            Self::Au => "CN_APPLIANCE_USER (5)",
            Self::Preco => "CN_CRYPTO_PRE_OFFICER (6)",
        }
    }

    /// Returns `true` if the two user types are the same. CO and PCO count as the same type.
    fn matches(self, other: Self) -> bool {
        self == other || (self.is_officer() && other.is_officer())
    }
}

/// A user account on one HSM. Each HSM in a cluster has its own copy, and the copies can differ.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct User {
    id: u32,
    user_type: UserType,
    name: String,
    /// The hashed password, or `None` if the customer doesn't know it, as with the appliance user.
    password: Option<Secret>,
    login_failures: u32,
    #[serde(with = "saved_key")]
    quorum_key: Option<PublicKey>,
    /// The user's two-factor public key, or `None` if two-factor authentication is off.
    #[serde(with = "saved_key")]
    two_factor: Option<PublicKey>,
}

/// A public key that a user registered for quorum approvals or two-factor authentication.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicKey {
    /// The key file's exact contents, or `None` if the saved state only records that a key exists.
    pem: Option<String>,
}

impl PublicKey {
    /// Wraps PEM text without parsing or validating it.
    pub fn new(pem: impl Into<String>) -> Self {
        Self {
            pem: Some(pem.into()),
        }
    }

    /// Returns the PEM text, or `None` if the key was saved without its contents.
    pub fn pem(&self) -> Option<&str> {
        self.pem.as_deref()
    }
}

/// How a password change affects the user's registered public keys.
#[derive(Clone, Copy, Debug)]
pub enum KeyChange<'a> {
    /// Leaves the quorum key and the two-factor key unchanged.
    Keep,
    /// Turns off two-factor authentication and removes the quorum key, as CMU does
    /// (`docs/reference/hsm-model.md` §3.3). Has no effect if two-factor is already off.
    EndTwoFactor,
    /// Unregisters the two-factor key, the quorum key, or both.
    Remove {
        /// Whether to remove the two-factor key.
        two_factor: bool,
        /// Whether to remove the quorum key.
        quorum: bool,
    },
    /// Registers a two-factor key, which also becomes the quorum key if the user doesn't have one.
    Register {
        /// The new key, with its signature over the session's challenge.
        proof: &'a Proof,
        /// Whether the new key also replaces an existing quorum key.
        rotates_quorum: bool,
    },
}

/// Serializes an optional key as `false` if there's no key, `true` if its contents are unknown, or
/// an object otherwise. For compatibility with older saved data, a bare PEM string is accepted too.
mod saved_key {
    use std::fmt;

    use serde::{
        Deserialize, Deserializer, Serialize, Serializer,
        de::{Error, MapAccess, Visitor, value::MapAccessDeserializer},
    };

    use super::PublicKey;

    #[allow(
        clippy::ref_option,
        reason = "serde's `with` attribute requires this signature"
    )]
    pub(super) fn serialize<S: Serializer>(
        key: &Option<PublicKey>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        match key {
            Some(key) if key.pem.is_some() => key.serialize(serializer),
            _ => serializer.serialize_bool(key.is_some()),
        }
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<PublicKey>, D::Error> {
        deserializer.deserialize_any(KeyVisitor)
    }

    struct KeyVisitor;

    impl<'de> Visitor<'de> for KeyVisitor {
        type Value = Option<PublicKey>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a public key or a boolean")
        }

        fn visit_bool<E: Error>(self, has_key: bool) -> Result<Self::Value, E> {
            Ok(has_key.then_some(PublicKey { pem: None }))
        }

        fn visit_str<E: Error>(self, pem: &str) -> Result<Self::Value, E> {
            Ok(Some(PublicKey::new(pem)))
        }

        fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Self::Value, A::Error> {
            PublicKey::deserialize(MapAccessDeserializer::new(fields)).map(Some)
        }
    }
}

impl User {
    pub(super) fn new(id: u32, user_type: UserType, name: &str, password: Option<Secret>) -> Self {
        Self {
            id,
            user_type,
            name: name.to_owned(),
            password,
            login_failures: 0,
            quorum_key: None,
            two_factor: None,
        }
    }

    /// Returns the user's ID on this HSM. The same user can have a different ID on other HSMs.
    pub fn id(&self) -> u32 {
        self.id
    }

    /// Returns the user's current role. A PRECO becomes a CO when its password changes.
    pub fn user_type(&self) -> UserType {
        self.user_type
    }

    /// Returns the username with its original capitalization.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the number of failed logins since the last successful login or password change.
    pub fn login_failures(&self) -> u32 {
        self.login_failures
    }

    /// Returns `true` if the user has a quorum key, which `listUsers` shows as `MofnPubKey`.
    pub fn has_quorum_key(&self) -> bool {
        self.quorum_key.is_some()
    }

    /// Returns the public key that verifies this user's quorum approvals, if one is registered.
    pub fn quorum_key(&self) -> Option<&PublicKey> {
        self.quorum_key.as_ref()
    }

    /// Returns the two-factor public key, or `None` if two-factor authentication is off.
    pub fn two_factor(&self) -> Option<&PublicKey> {
        self.two_factor.as_ref()
    }

    /// Returns `true` if the password is in angle brackets, which suggests that the learner copied
    /// a placeholder such as `<NewPassword>` from the AWS documentation.
    pub fn has_placeholder_password(&self) -> bool {
        self.password.as_ref().is_some_and(Secret::is_placeholder)
    }

    /// Returns `true` if the password is in quotation marks or has a word processor's punctuation.
    pub fn has_miscopied_password(&self) -> bool {
        self.password
            .as_ref()
            .and_then(Secret::copy_mistake)
            .is_some()
    }

    /// Returns `true` if the user has two-factor authentication and must sign a challenge to log
    /// in.
    pub fn has_two_factor(&self) -> bool {
        self.two_factor.is_some()
    }

    /// Returns `true` if `password` is correct. Always returns `false` for the appliance user.
    pub fn has_password(&self, password: &Secret) -> bool {
        self.password.as_ref() == Some(password)
    }

    /// Returns the password's salted digest in hexadecimal, or `None` for the appliance user.
    pub fn password_digest(&self) -> Option<String> {
        self.password.as_ref().map(Secret::digest_hex)
    }

    /// Returns the password's length in characters, or `None` for the appliance user.
    pub fn password_length(&self) -> Option<usize> {
        self.password.as_ref().map(Secret::length)
    }

    /// Returns `true` if both users have the same password, or if both passwords are unknown.
    pub fn shares_password(&self, other: &Self) -> bool {
        self.password == other.password
    }

    /// Returns `true` if the user has this type and name. Names are case-insensitive, and CO and
    /// PCO count as the same type.
    pub fn is(&self, user_type: UserType, name: &str) -> bool {
        self.user_type.matches(user_type) && self.name.eq_ignore_ascii_case(name)
    }

    #[must_use]
    pub(super) fn with_id(self, id: u32) -> Self {
        Self { id, ..self }
    }

    pub(super) fn count_failure(&mut self) {
        self.login_failures = self.login_failures.saturating_add(1);
    }

    pub(super) fn clear_failures(&mut self) {
        self.set_failures(0);
    }

    pub(super) fn set_failures(&mut self, failures: u32) {
        self.login_failures = failures;
    }

    pub(super) fn register_quorum_key(&mut self, key: PublicKey) {
        self.quorum_key = Some(key);
    }

    pub(super) fn register_two_factor_key(&mut self, key: PublicKey) {
        self.two_factor = Some(key);
    }

    /// Turns off two-factor authentication and unregisters the quorum key. Does nothing if
    /// two-factor authentication is already off.
    pub(super) fn end_two_factor(&mut self) {
        if self.two_factor.take().is_some() {
            self.quorum_key = None;
        }
    }

    pub(super) fn change_keys(&mut self, change: KeyChange) {
        match change {
            KeyChange::Keep => {}
            KeyChange::EndTwoFactor => self.end_two_factor(),
            KeyChange::Remove { two_factor, quorum } => {
                if two_factor {
                    self.two_factor = None;
                }
                if quorum {
                    self.quorum_key = None;
                }
            }
            KeyChange::Register {
                proof,
                rotates_quorum,
            } => {
                let key = PublicKey::new(&proof.key);
                if rotates_quorum || self.quorum_key.is_none() {
                    self.quorum_key = Some(key.clone());
                }
                self.two_factor = Some(key);
            }
        }
    }

    /// Sets the password, resets the failure counter, and promotes a PRECO to a CO
    /// (`docs/reference/hsm-model.md` §3.3).
    pub(super) fn set_password(&mut self, password: Secret) {
        self.password = Some(password);
        self.login_failures = 0;
        if self.user_type == UserType::Preco {
            self.user_type = UserType::Co;
        }
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;
    use crate::secret::Salt;

    #[test]
    fn pco_matches_co_and_names_ignore_case() {
        let user = User::new(1, UserType::Pco, "Admin", None);
        assert!(user.is(UserType::Co, "aDMIN"));
        assert!(user.is(UserType::Pco, "admin"));
        assert!(!user.is(UserType::Cu, "admin"));
        assert!(!user.is(UserType::Preco, "admin"));
    }

    #[test]
    fn password_change_removes_quorum_key_only_with_two_factor() {
        let secret = Secret::new(&Salt::from_seed(1), "password1");
        let key = Some(PublicKey::new("-----BEGIN PUBLIC KEY-----"));
        let alice = User::new(3, UserType::Co, "alice", None);
        let mut user = User {
            two_factor: key.clone(),
            quorum_key: key.clone(),
            ..alice
        };
        user.set_password(secret.clone());
        user.change_keys(KeyChange::EndTwoFactor);
        assert!(!user.has_two_factor());
        assert!(!user.has_quorum_key());

        user.quorum_key = key;
        user.set_password(secret);
        user.change_keys(KeyChange::EndTwoFactor);
        assert!(user.has_quorum_key());
    }

    #[test]
    fn reads_every_saved_key_format() {
        let user = User::new(3, UserType::Co, "alice", None);
        let text = saved::write(&user);
        assert!(
            text.contains(r#""quorum_key":false,"two_factor":false"#),
            "{text}"
        );

        let with_key =
            |key: &str| text.replace(r#""quorum_key":false"#, &format!(r#""quorum_key":{key}"#));
        for (key, pem, written) in [
            ("true", None, "true"),
            (r#""PEM""#, Some("PEM"), r#"{"pem":"PEM"}"#),
            (r#"{"pem":"PEM"}"#, Some("PEM"), r#"{"pem":"PEM"}"#),
            (
                r#"{"pem":"PEM","a field of later versions":[1]}"#,
                Some("PEM"),
                r#"{"pem":"PEM"}"#,
            ),
        ] {
            let user: User = saved::read(&with_key(key)).unwrap();
            assert_eq!(user.quorum_key.as_ref().map(PublicKey::pem), Some(pem));
            assert_eq!(saved::write(&user), with_key(written));
        }

        for damaged in ["7", "[]", r#"{"pem":7}"#] {
            assert!(
                saved::read::<User>(&with_key(damaged)).is_err(),
                "{damaged}"
            );
        }
        let error = saved::read::<User>(&with_key("7")).unwrap_err().to_string();
        let expected = "a public key or a boolean";
        assert_eq!(
            error,
            format!("quorum_key: invalid type: integer `7`, expected {expected}")
        );
    }
}
