//! The answer to a command: one JSON object (`docs/reference/cloudhsm-cli.md` 4 and 10).

use dojo_base::{clock::LabTime, saved};
use serde::Serialize;

use crate::{
    hsm::{Hsm, HsmError, Token, UserType, VALIDITY},
    hsm_text, inferred,
};

/// Why a command was refused.
#[derive(Debug)]
pub(super) struct Refusal {
    /// The stable id of the situation, for events.
    pub id: &'static str,
    pub text: String,
    /// The simulator's explanation, for errors whose real wording doesn't name the cause.
    pub notice: Option<String>,
}

impl Refusal {
    pub fn new(id: &'static str, text: impl Into<String>) -> Self {
        Self {
            id,
            text: text.into(),
            notice: None,
        }
    }

    /// Attaches a notice, which is shown after the tool's own error.
    pub fn explained(self, notice: impl Into<Option<String>>) -> Self {
        Self {
            notice: notice.into(),
            ..self
        }
    }

    /// Returns the refusal of two entries that differ.
    pub fn mismatch() -> Self {
        Self::new("password-mismatch", inferred::HPSWD_MISMATCH)
    }
}

impl From<HsmError> for Refusal {
    fn from(error: HsmError) -> Self {
        Self::new(error.id(), error_text(error))
    }
}

/// Returns the text of a refusal. One that has no text of this tool has that of the device, without its beginning.
fn error_text(error: HsmError) -> &'static str {
    match error {
        HsmError::NoSuchUser => "Specified user does not exist",
        HsmError::UserExists => "User already exists",
        HsmError::SessionLost => "HSM is disconnected",
        HsmError::QuorumMissing => "Quorum approval is required for this operation",
        HsmError::LoginFailure => inferred::CLI_BAD_CREDENTIALS,
        HsmError::NotLoggedIn => inferred::CLI_NOT_LOGGED_IN,
        HsmError::NotPermitted => inferred::CLI_NOT_PERMITTED,
        HsmError::PasswordLength => inferred::CLI_PASSWORD_LENGTH,
        HsmError::UserBusy => inferred::CLI_USER_BUSY,
        HsmError::UserOwnsKeys => inferred::CLI_USER_OWNS_KEYS,
        other => {
            let text = hsm_text::error_text(other);
            text.strip_prefix("HSM Error: ").unwrap_or(text)
        }
    }
}

/// The user that a command was about.
#[derive(Serialize)]
pub(super) struct NamedUser {
    pub username: String,
    pub role: &'static str,
}

#[derive(Serialize)]
pub(super) struct Users {
    pub users: Vec<UserRow>,
}

/// The answer to `user replicate`.
#[derive(Serialize)]
pub(super) struct Replicated {
    pub user: UserRow,
    pub message: &'static str,
}

#[derive(Serialize)]
pub(super) struct Hsms {
    pub hsms: Vec<HsmRow>,
}

/// A user as `user list` shows it (`docs/reference/cloudhsm-cli.md` 6.6).
#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct UserRow {
    pub username: String,
    pub role: &'static str,
    pub locked: &'static str,
    pub mfa: Vec<Strategy>,
    /// Left out of the answer while nobody has anything to do with a quorum (`docs/reference/cloudhsm-cli.md` 12).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quorum: Option<Vec<Strategy>>,
    pub cluster_coverage: &'static str,
}

/// A key that a user has registered.
#[derive(Serialize)]
pub(super) struct Strategy {
    strategy: &'static str,
    status: &'static str,
}

impl Strategy {
    /// Returns what `user list` shows of a key that is on so many of the HSMs that have the user.
    pub fn list(count: usize, of: usize) -> Vec<Self> {
        let status = if count == of { "enabled" } else { INCONSISTENT };
        if count == 0 {
            Vec::new()
        } else {
            vec![Self {
                strategy: "token-sign",
                status,
            }]
        }
    }
}

#[derive(Serialize)]
pub(super) struct TokenRows {
    pub tokens: Vec<saved::Value>,
}

/// A quorum token as `quorum token-sign list` shows it (`docs/reference/cloudhsm-cli.md` 8.3).
#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct TokenRow {
    username: String,
    service: &'static str,
    approvals_required: u32,
    number_of_approvals: usize,
    token_timeout_seconds: u64,
    cluster_coverage: &'static str,
}

impl TokenRow {
    pub fn new(
        username: String,
        service: &'static str,
        hsm: &Hsm,
        token: &Token,
        now: LabTime,
    ) -> Self {
        Self {
            username,
            service,
            approvals_required: hsm.m_value(token.service()),
            number_of_approvals: token.approvers().len(),
            token_timeout_seconds: token.seconds_left(now),
            cluster_coverage: "full",
        }
    }

    /// Returns true if both are tokens of one user for one service.
    pub fn is_for(&self, other: &Self) -> bool {
        (&self.username, self.service) == (&other.username, other.service)
    }

    /// Returns the same token, where not every HSM has it.
    pub fn on_some(self) -> Self {
        Self {
            cluster_coverage: INCONSISTENT,
            ..self
        }
    }
}

/// Seconds for which a token is valid before its approval and after it (`docs/reference/cloudhsm-cli.md` 6.12).
#[derive(Serialize)]
pub(super) struct Timeouts {
    generated: u64,
    approved: u64,
}

impl Default for Timeouts {
    fn default() -> Self {
        Self {
            generated: VALIDITY,
            approved: VALIDITY,
        }
    }
}

/// An HSM as `cluster hsm-info` shows it (`docs/reference/cloudhsm-cli.md` 6.3).
#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct HsmRow {
    vendor: &'static str,
    model: &'static str,
    serial_number: &'static str,
    hardware_version_major: &'static str,
    hardware_version_minor: &'static str,
    firmware_version_major: &'static str,
    firmware_version_minor: &'static str,
    firmware_build_number: &'static str,
    firmware_id: &'static str,
    fips_state: &'static str,
}

impl HsmRow {
    pub fn new(serial_number: &'static str) -> Self {
        Self {
            vendor: "Marvell Semiconductors, Inc.",
            model: "NITROX-III CNN35XX-NFBE",
            serial_number,
            hardware_version_major: "5",
            hardware_version_minor: "3",
            firmware_version_major: "2",
            firmware_version_minor: "6",
            firmware_build_number: "16",
            firmware_id: "CNN35XX-NFBE-FW-2.06-16",
            fips_state: "2 [FIPS mode with single factor authentication]",
        }
    }
}

#[derive(Serialize)]
struct Reply<'a, T: ?Sized> {
    error_code: u8,
    data: &'a T,
}

/// Returns what the tool prints after a success, without the line break at its end.
pub(super) fn success<T: Serialize + ?Sized>(data: &T) -> String {
    saved::write_indented(&Reply {
        error_code: 0,
        data,
    })
}

/// Returns the same for an answer that is one sentence.
pub(super) fn message(words: &str) -> String {
    success(&serde_json::json!({ "message": words }))
}

/// Returns the word for something that is on all HSMs, or not.
pub(super) const fn coverage(is_full: bool) -> &'static str {
    if is_full { "full" } else { INCONSISTENT }
}

/// Returns what the tool prints after a refusal, without the line break at its end.
pub(super) fn failure(refusal: &Refusal) -> String {
    saved::write_indented(&Reply {
        error_code: 1,
        data: refusal.text.as_str(),
    })
}

/// The word of a value that is not the same on all HSMs.
pub(super) const INCONSISTENT: &str = "inconsistent";

/// Returns the word for a type of users (`docs/reference/cloudhsm-cli.md` 11).
pub const fn role_word(user_type: UserType) -> &'static str {
    match user_type {
        UserType::Preco => "unactivated-admin",
        UserType::Co | UserType::Pco => "admin",
        UserType::Cu => "crypto-user",
        UserType::Au => "internal(APPLIANCE_USER)",
    }
}
