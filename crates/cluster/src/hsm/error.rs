//! Why a device refuses: a name and the code in its audit log. The texts are in `hsm_text`, which tools and printers
//! share.

use crate::inferred;

/// A refusal by a device.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HsmError {
    /// Wrong password, or the user is locked (`docs/reference/errors.md` 2 and 4, locked).
    LoginFailure,
    /// No user with that name and type.
    NoSuchUser,
    /// No user is logged in on this session.
    NotLoggedIn,
    /// The logged-in user's type may not do this.
    NotPermitted,
    /// The user is logged in on another session.
    UserBusy,
    /// The password is shorter than 7 or longer than 32 characters (`docs/reference/cmu.md` 7.4).
    PasswordLength,
    /// A user of that name and type exists.
    UserExists,
    /// The name is empty, longer than 31 characters, or has characters other than letters, digits and underscores
    /// (`docs/reference/cmu.md` 7.3).
    BadUserName,
    /// The device holds the largest number of users.
    TooManyUsers,
    /// A value the device cannot take.
    InvalidInput,
    /// The session is not encrypted end to end.
    NotEncrypted,
    /// The session is not, or no longer, open.
    SessionLost,
    /// The user is not initialized, or there is none: what older firmware says (`docs/reference/errors.md` 2).
    UserNotInitialized,
    /// There is no object with this handle (`docs/reference/errors.md` 2).
    BadObjectHandle,
    /// The FIPS policy of the device forbids it (`docs/reference/errors.md` 2).
    PolicyViolation,
    /// The user has no access to the key (`docs/reference/errors.md` 2).
    KeyAccessDenied,
    /// A user of this type may not use this tool (`docs/reference/errors.md` 2).
    UserTypeDenied,
    /// A quorum has not approved it (`docs/reference/errors.md` 1.3 and 1.4).
    QuorumMissing,
    /// The word is no type of users (`docs/reference/errors.md` 1.8).
    BadUserType,
    /// The user owns keys.
    UserOwnsKeys,
    /// The signature of a second factor is refused.
    BadAuthenticationData,
    /// There is no such attribute of a key, or its value has another form.
    BadAttribute,
    /// The attribute of a key cannot be changed.
    AttributeReadOnly,
    /// The device has an object with this handle.
    ObjectExists,
    /// The masked object comes from another cluster.
    ForeignMaskedObject,
    /// The device has no such certificate.
    NoCertificate,
    /// A signature does not verify.
    BadSignature,
    /// The text is no public key.
    BadPublicKey,
    /// The user has a second factor, so the key of the quorum cannot be registered.
    TwoFactorEnabled,
    /// There is no such service of a quorum.
    BadService,
    /// No quorum is needed for this service.
    QuorumNotEnabled,
    /// The device holds the largest number of quorum tokens.
    TooManyTokens,
    /// The session has no such quorum token.
    NoSuchToken,
    /// The device holds the largest number of keys.
    TooManyKeys,
    /// The attributes of a key do not allow it.
    KeyUseDenied,
}

impl HsmError {
    /// Returns the response code in the audit log (`docs/reference/errors.md` 2); `None` where the device records
    /// nothing.
    pub const fn code(self) -> Option<u16> {
        match self {
            Self::LoginFailure => Some(163),
            Self::NoSuchUser => Some(206),
            Self::NotLoggedIn => Some(inferred::NOT_LOGGED_IN_CODE),
            Self::NotPermitted => Some(inferred::NOT_PERMITTED_CODE),
            Self::UserBusy => Some(inferred::USER_BUSY_CODE),
            Self::UserExists => Some(inferred::USER_EXISTS_CODE),
            Self::TooManyUsers => Some(inferred::TOO_MANY_USERS_CODE),
            Self::PasswordLength | Self::BadUserName | Self::InvalidInput | Self::BadUserType => {
                Some(inferred::INVALID_INPUT_CODE)
            }
            Self::NotEncrypted | Self::SessionLost => None,
            Self::UserNotInitialized => Some(157),
            Self::BadObjectHandle => Some(168),
            Self::PolicyViolation => Some(179),
            Self::KeyAccessDenied => Some(198),
            Self::UserTypeDenied => Some(219),
            Self::QuorumMissing => Some(inferred::QUORUM_MISSING_CODE),
            Self::UserOwnsKeys => Some(inferred::USER_OWNS_KEYS_CODE),
            Self::BadAuthenticationData => Some(inferred::BAD_AUTHENTICATION_DATA_CODE),
            Self::BadAttribute => Some(inferred::BAD_ATTRIBUTE_CODE),
            Self::AttributeReadOnly => Some(inferred::ATTRIBUTE_READ_ONLY_CODE),
            Self::ObjectExists => Some(inferred::OBJECT_EXISTS_CODE),
            Self::ForeignMaskedObject => Some(inferred::FOREIGN_MASKED_OBJECT_CODE),
            Self::NoCertificate => Some(inferred::NO_CERTIFICATE_CODE),
            Self::BadSignature => Some(inferred::BAD_SIGNATURE_CODE),
            Self::BadPublicKey => Some(inferred::BAD_PUBLIC_KEY_CODE),
            Self::TwoFactorEnabled => Some(inferred::TWO_FACTOR_ENABLED_CODE),
            Self::BadService => Some(inferred::BAD_SERVICE_CODE),
            Self::QuorumNotEnabled => Some(inferred::QUORUM_NOT_ENABLED_CODE),
            Self::TooManyTokens => Some(inferred::TOO_MANY_TOKENS_CODE),
            Self::NoSuchToken => Some(inferred::NO_SUCH_TOKEN_CODE),
            Self::TooManyKeys => Some(inferred::TOO_MANY_KEYS_CODE),
            Self::KeyUseDenied => Some(inferred::KEY_USE_DENIED_CODE),
        }
    }

    /// Returns the stable id of the situation (`docs/reference/errors.md` 4). Lessons name situations by it, and
    /// faults are saved with it, so no id is renamed. `limited-mode` is the mode of a tool whose sessions are not
    /// encrypted.
    pub const fn id(self) -> &'static str {
        match self {
            Self::LoginFailure => "login-failure",
            Self::NoSuchUser => "user-missing",
            Self::NotLoggedIn => "not-logged-in",
            Self::NotPermitted => "not-permitted",
            Self::UserBusy => "user-busy",
            Self::PasswordLength => "bad-password-length",
            Self::UserExists => "user-exists",
            Self::BadUserName => "bad-user-name",
            Self::TooManyUsers => "max-users",
            Self::InvalidInput => "invalid-input",
            Self::NotEncrypted => "limited-mode",
            Self::SessionLost => "connection-lost",
            Self::UserNotInitialized => "user-not-initialized",
            Self::BadObjectHandle => "bad-object-handle",
            Self::PolicyViolation => "policy-violation",
            Self::KeyAccessDenied => "key-access-denied",
            Self::UserTypeDenied => "user-type-denied",
            Self::QuorumMissing => "quorum-missing",
            Self::BadUserType => "bad-user-type",
            Self::UserOwnsKeys => "user-owns-keys",
            Self::BadAuthenticationData => "2fa-bad-signature",
            Self::BadAttribute => "bad-attribute",
            Self::AttributeReadOnly => "attribute-read-only",
            Self::ObjectExists => "object-exists",
            Self::ForeignMaskedObject => "masked-object-foreign",
            Self::NoCertificate => "no-certificate",
            Self::BadSignature => "bad-signature",
            Self::BadPublicKey => "bad-public-key",
            Self::TwoFactorEnabled => "quorum-key-2fa",
            Self::BadService => "bad-service",
            Self::QuorumNotEnabled => "token-not-needed",
            Self::TooManyTokens => "token-table-full",
            Self::NoSuchToken => "token-missing",
            Self::TooManyKeys => "max-keys",
            Self::KeyUseDenied => "key-use-denied",
        }
    }

    /// Every refusal: first those that a device of this simulator gives by itself, then those that only a planned fault
    /// gives. Of several with the same code the first is meant.
    pub const ALL: &[Self] = &[
        Self::LoginFailure,
        Self::NoSuchUser,
        Self::NotLoggedIn,
        Self::NotPermitted,
        Self::UserBusy,
        Self::PasswordLength,
        Self::UserExists,
        Self::BadUserName,
        Self::TooManyUsers,
        Self::InvalidInput,
        Self::NotEncrypted,
        Self::SessionLost,
        Self::QuorumMissing,
        Self::BadAuthenticationData,
        Self::BadSignature,
        Self::BadPublicKey,
        Self::TwoFactorEnabled,
        Self::QuorumNotEnabled,
        Self::TooManyTokens,
        Self::NoSuchToken,
        Self::BadObjectHandle,
        Self::PolicyViolation,
        Self::KeyAccessDenied,
        Self::UserOwnsKeys,
        Self::BadAttribute,
        Self::AttributeReadOnly,
        Self::ObjectExists,
        Self::NoCertificate,
        Self::BadService,
        Self::TooManyKeys,
        Self::KeyUseDenied,
        Self::UserNotInitialized,
        Self::UserTypeDenied,
        Self::BadUserType,
        Self::ForeignMaskedObject,
    ];

    /// The refusals that a device of this simulator gives by itself.
    pub const OWN: &[Self] = Self::ALL.split_at(31).0;

    /// Returns the refusal of a device that a word names: by its id, by its code, by its name in the published texts
    /// (`RET_MXN_AUTH_FAILED`), or by the id of another situation with the same answer (`docs/reference/errors.md` 4).
    /// A lost connection is not an answer of a device, so it has no code.
    pub fn named(word: &str) -> Option<Self> {
        let id = match word {
            "RET_USER_LOGIN_FAILURE" | "locked" | "2fa-required" => "login-failure",
            "RET_MXN_AUTH_FAILED" | "approval-too-few" => "quorum-missing",
            "approver-unknown" => "user-missing",
            // Several errors have the code 211. This one fits any command.
            "2fa-not-co" | "bad-m-value" | "211" => "invalid-input",
            "user-exists-on-destination" => "user-exists",
            id => id,
        };
        let mut answers = Self::ALL
            .iter()
            .copied()
            .filter(|error| error.code().is_some());
        answers.find(|error| {
            error.id() == id || error.code().is_some_and(|code| code.to_string() == id)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_of_a_device_is_named_by_its_id_its_code_or_its_published_name() {
        for error in HsmError::ALL.iter().filter(|error| error.code().is_some()) {
            assert_eq!(HsmError::named(error.id()), Some(*error));
            let of_code = HsmError::named(&error.code().unwrap().to_string()).unwrap();
            assert_eq!(of_code.code(), error.code());
        }
        for (word, error) in [
            ("157", HsmError::UserNotInitialized),
            ("163", HsmError::LoginFailure),
            ("168", HsmError::BadObjectHandle),
            ("179", HsmError::PolicyViolation),
            ("198", HsmError::KeyAccessDenied),
            ("206", HsmError::NoSuchUser),
            ("219", HsmError::UserTypeDenied),
            ("RET_MXN_AUTH_FAILED", HsmError::QuorumMissing),
            ("RET_USER_LOGIN_FAILURE", HsmError::LoginFailure),
            ("locked", HsmError::LoginFailure),
            ("approver-unknown", HsmError::NoSuchUser),
        ] {
            assert_eq!(HsmError::named(word), Some(error), "{word}");
        }
        for word in [
            "",
            "0",
            "0163",
            "connection-lost",
            "limited-mode",
            "ret_mxn_auth_failed",
            "user-missing ",
        ] {
            assert_eq!(HsmError::named(word), None, "{word}");
        }
    }

    #[test]
    fn a_device_gives_the_first_refusals_by_itself() {
        assert_eq!(HsmError::OWN.last(), Some(&HsmError::KeyUseDenied));
    }
}
