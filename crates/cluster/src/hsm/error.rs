//! The errors that an HSM returns, with their IDs and audit log response codes.
//!
//! The messages that go with them are in [`crate::hsm_text`].

use dojo_base::reason::Reason;

use crate::inferred;

/// Why an HSM rejected an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HsmError {
    /// The password is wrong or the user is locked out (`docs/reference/errors.md` §2 and 4).
    LoginFailure,
    /// No user has the given name and type.
    NoSuchUser,
    /// The operation requires a login, but no user is logged in to the session.
    NotLoggedIn,
    /// The logged-in user isn't allowed to perform the operation.
    NotPermitted,
    /// The target user is logged in, so it can't be deleted or given a new password.
    UserBusy,
    /// The password isn't 7 to 32 characters long (`docs/reference/cmu.md` §7.4).
    PasswordLength,
    /// A user with the same name and type already exists.
    UserExists,
    /// The username isn't 1 to 31 letters, digits, or underscores (`docs/reference/cmu.md` §7.3).
    BadUserName,
    /// The HSM already has [`USERS_MAX`](super::USERS_MAX) users.
    TooManyUsers,
    /// An argument is invalid, and no more specific error applies.
    InvalidInput,
    /// The operation requires end-to-end encryption, which the session hasn't enabled.
    NotEncrypted,
    /// The session isn't open, or the connection to the HSM was lost.
    SessionLost,
    /// The error that older firmware returns for a missing or uninitialized user
    /// (`docs/reference/errors.md` §2).
    UserNotInitialized,
    /// No key has the given handle (`docs/reference/errors.md` §2).
    BadObjectHandle,
    /// The HSM's FIPS policy or configuration forbids the operation
    /// (`docs/reference/errors.md` §2).
    PolicyViolation,
    /// The key belongs to another user (`docs/reference/errors.md` §2).
    KeyAccessDenied,
    /// This type of user isn't allowed to log in with the current tool
    /// (`docs/reference/errors.md` §2).
    UserTypeDenied,
    /// The operation lacks the required quorum approval (`docs/reference/errors.md` §1.3 and 1.4).
    QuorumMissing,
    /// The user type isn't recognized (`docs/reference/errors.md` §1.8).
    BadUserType,
    /// The user can't be deleted because it still owns keys.
    UserOwnsKeys,
    /// The two-factor signature is invalid, or was made with the wrong key.
    BadAuthenticationData,
    /// The key attribute is unknown, or its value is invalid.
    BadAttribute,
    /// The key attribute is read-only, or can't be set to the requested value.
    AttributeReadOnly,
    /// The key handle or trust anchor being added already exists on the HSM.
    ObjectExists,
    /// The HSM can't decrypt a copied user or key because it came from an unrelated cluster.
    ForeignMaskedObject,
    /// The HSM doesn't have the requested certificate or trust anchor.
    NoCertificate,
    /// A signature for a quorum approval or key registration failed verification.
    BadSignature,
    /// The public key isn't a 2048-bit RSA key in PEM format.
    BadPublicKey,
    /// The user's quorum key can't be changed while two-factor authentication is enabled.
    TwoFactorEnabled,
    /// The HSM doesn't support the given quorum service.
    BadService,
    /// A quorum token was requested for a service that doesn't require approval.
    QuorumNotEnabled,
    /// The HSM already has [`TOKENS_MAX`](super::TOKENS_MAX) quorum tokens, and none has expired.
    TooManyTokens,
    /// The quorum token doesn't exist, or belongs to another session.
    NoSuchToken,
    /// The HSM has no room for more keys.
    TooManyKeys,
    /// The key's attributes don't allow the operation.
    KeyUseDenied,
}

impl HsmError {
    /// Returns the response code for the audit log (`docs/reference/errors.md` §2), or `None` for a
    /// connection error, which the HSM doesn't log.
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

    /// Returns the error's stable ID, such as `user-missing` (`docs/reference/errors.md` §4).
    ///
    /// Lessons and saved faults refer to errors by ID, so an ID must never change. The ID for
    /// [`Self::NotEncrypted`] is `limited-mode` because CMU calls running without encryption
    /// "limited commands mode."
    pub const fn id(self) -> &'static str {
        self.reason().id()
    }

    /// Returns the reason that a tool reports for this error.
    pub const fn reason(self) -> Reason {
        match self {
            Self::LoginFailure => Reason::LoginFailure,
            Self::NoSuchUser => Reason::UserMissing,
            Self::NotLoggedIn => Reason::NotLoggedIn,
            Self::NotPermitted => Reason::NotPermitted,
            Self::UserBusy => Reason::UserBusy,
            Self::PasswordLength => Reason::BadPasswordLength,
            Self::UserExists => Reason::UserExists,
            Self::BadUserName => Reason::BadUserName,
            Self::TooManyUsers => Reason::MaxUsers,
            Self::InvalidInput => Reason::InvalidInput,
            Self::NotEncrypted => Reason::LimitedMode,
            Self::SessionLost => Reason::ConnectionLost,
            Self::UserNotInitialized => Reason::UserNotInitialized,
            Self::BadObjectHandle => Reason::BadObjectHandle,
            Self::PolicyViolation => Reason::PolicyViolation,
            Self::KeyAccessDenied => Reason::KeyAccessDenied,
            Self::UserTypeDenied => Reason::UserTypeDenied,
            Self::QuorumMissing => Reason::QuorumMissing,
            Self::BadUserType => Reason::BadUserType,
            Self::UserOwnsKeys => Reason::UserOwnsKeys,
            Self::BadAuthenticationData => Reason::BadSecondFactor,
            Self::BadAttribute => Reason::BadAttribute,
            Self::AttributeReadOnly => Reason::AttributeReadOnly,
            Self::ObjectExists => Reason::ObjectExists,
            Self::ForeignMaskedObject => Reason::MaskedObjectForeign,
            Self::NoCertificate => Reason::NoCertificate,
            Self::BadSignature => Reason::BadSignature,
            Self::BadPublicKey => Reason::BadPublicKey,
            Self::TwoFactorEnabled => Reason::QuorumKeyWithSecondFactor,
            Self::BadService => Reason::BadService,
            Self::QuorumNotEnabled => Reason::TokenNotNeeded,
            Self::TooManyTokens => Reason::TokenTableFull,
            Self::NoSuchToken => Reason::TokenMissing,
            Self::TooManyKeys => Reason::MaxKeys,
            Self::KeyUseDenied => Reason::KeyUseDenied,
        }
    }

    /// Every error. Those that an HSM can return on its own ([`Self::INTRINSIC`]) come first. The
    /// rest are caused only by an injected fault or a tool's own checks.
    ///
    /// When several errors share a response code, a lookup by code finds the first one.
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

    /// The errors that can occur on a simulated HSM without an injected fault.
    pub const INTRINSIC: &[Self] = Self::ALL.split_at(31).0;

    /// Looks up an error by its ID, decimal response code, or published name (such as
    /// `RET_MXN_AUTH_FAILED`). Some IDs describe a specific cause and map to a more general error.
    /// For example, `locked` maps to `login-failure` (`docs/reference/errors.md` §4).
    ///
    /// Returns `None` for connection errors, because they aren't responses from an HSM.
    pub fn from_name(name: &str) -> Option<Self> {
        let id = match name {
            "RET_USER_LOGIN_FAILURE" | "locked" | "2fa-required" => "login-failure",
            "RET_MXN_AUTH_FAILED" | "approval-too-few" => "quorum-missing",
            "approver-unknown" => "user-missing",
            // Several errors share code 211. Use `invalid-input`, which can apply to any command.
            "2fa-not-co" | "bad-m-value" | "211" => "invalid-input",
            "user-exists-on-destination" => "user-exists",
            id => id,
        };

        Self::ALL.iter().copied().find(|error| {
            error
                .code()
                .is_some_and(|code| error.id() == id || code.to_string() == id)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_error_from_id_code_or_published_name() {
        for error in HsmError::ALL.iter().filter(|error| error.code().is_some()) {
            assert_eq!(HsmError::from_name(error.id()), Some(*error));
            let by_code = HsmError::from_name(&error.code().unwrap().to_string()).unwrap();
            assert_eq!(by_code.code(), error.code());
        }

        for (name, error) in [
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
            assert_eq!(HsmError::from_name(name), Some(error), "{name}");
        }

        for name in [
            "",
            "0",
            "0163",
            "connection-lost",
            "limited-mode",
            "ret_mxn_auth_failed",
            "user-missing ",
        ] {
            assert_eq!(HsmError::from_name(name), None, "{name}");
        }
    }

    #[test]
    fn intrinsic_errors_end_with_key_use_denied() {
        assert_eq!(HsmError::INTRINSIC.last(), Some(&HsmError::KeyUseDenied));
    }
}
