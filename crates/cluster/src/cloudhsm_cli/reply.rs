//! The JSON object that the tool prints after each command
//! (`docs/reference/cloudhsm-cli.md` §4 and 10).

use dojo_base::{
    clock::LabTime,
    console::Console,
    event::{Clue, ToolEvent},
    reason::Reason,
    saved,
};
use serde::Serialize;

use crate::{
    hsm::{Hsm, HsmError, HsmType, TOKEN_LIFETIME_SECONDS, Token, UserType},
    hsm_text, inferred,
};

/// Why a command failed, as reported to both the user and lessons.
#[derive(Debug)]
pub(super) struct CommandError {
    /// A stable identifier for the error, such as `no-key`. Lessons see it in the rejection event.
    pub id: Reason,
    /// The message that the tool prints.
    pub message: String,
    /// An explanation from the simulator, used when the real tool's message doesn't give the cause.
    pub notice: Option<String>,
    pub clue: Option<Clue>,
}

impl CommandError {
    pub(super) fn new(id: Reason, message: impl Into<String>) -> Self {
        Self {
            id,
            message: message.into(),
            notice: None,
            clue: None,
        }
    }

    /// Attaches an explanation from the simulator, which is shown after the tool's own error.
    pub(crate) fn with_notice(self, notice: impl Into<Option<String>>) -> Self {
        Self {
            notice: notice.into(),
            ..self
        }
    }

    pub(crate) fn with_clue(self, clue: impl Into<Option<Clue>>) -> Self {
        Self {
            clue: clue.into(),
            ..self
        }
    }

    pub(crate) fn password_mismatch() -> Self {
        Self::new(Reason::PasswordMismatch, inferred::HPSWD_MISMATCH)
    }
}

/// Prints and reports an error that occurs outside a command, such as a failure to connect.
pub(super) fn report_without_json(error: CommandError, console: &mut Console) {
    console.print_error(&format!("{}\n", error.message));
    console.report(ToolEvent::failed(super::PROGRAM, "", error.id).with_clues(error.clue));
    console.explain(error.notice);
}

impl From<HsmError> for CommandError {
    fn from(error: HsmError) -> Self {
        Self::new(error.reason(), error_text(error))
    }
}

/// Returns CloudHSM CLI's message for an HSM error. If the CLI has no wording of its own, this
/// falls back to the message that the other HSM tools share, minus the prefix.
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

/// The response to a command that logs in or changes a user.
#[derive(Serialize)]
pub(super) struct NamedUser {
    pub username: String,
    pub role: &'static str,
}

#[derive(Serialize)]
pub(super) struct Users {
    pub users: Vec<UserRow>,
}

/// The response to `user replicate`.
#[derive(Serialize)]
pub(super) struct Replicated {
    pub user: UserRow,
    pub message: &'static str,
}

#[derive(Serialize)]
pub(super) struct Hsms {
    pub hsms: Vec<HsmRow>,
}

/// A user as `user list` shows it (`docs/reference/cloudhsm-cli.md` §6.6).
#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct UserRow {
    pub username: String,
    pub role: &'static str,
    pub locked: &'static str,
    pub mfa: Vec<Strategy>,
    /// The status of the user's quorum key. Omitted if no user has registered a quorum key and no
    /// quorum value is above 1 (`docs/reference/cloudhsm-cli.md` §12).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quorum: Option<Vec<Strategy>>,
    pub cluster_coverage: &'static str,
}

/// An entry in a user's `mfa` or `quorum` list, present when the user has registered a key.
#[derive(Serialize)]
pub(super) struct Strategy {
    strategy: &'static str,
    status: &'static str,
}

impl Strategy {
    /// Builds a user's `mfa` or `quorum` list. `total` is the number of HSMs that have the user,
    /// and `with_key` is how many of those have the user's key. The list is empty if none do.
    pub(super) fn list(with_key: usize, total: usize) -> Vec<Self> {
        if with_key == 0 {
            return Vec::new();
        }
        let status = if with_key == total {
            "enabled"
        } else {
            INCONSISTENT
        };
        vec![Self {
            strategy: "token-sign",
            status,
        }]
    }
}

#[derive(Serialize)]
pub(super) struct TokenRows {
    pub tokens: Vec<saved::Value>,
}

/// A quorum token as `quorum token-sign list` shows it (`docs/reference/cloudhsm-cli.md` §8.3).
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
    pub(super) fn new(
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

    pub(crate) fn has_same_user_and_service(&self, other: &Self) -> bool {
        self.username == other.username && self.service == other.service
    }

    /// Marks the token as missing from some of the HSMs.
    pub(crate) fn into_inconsistent(self) -> Self {
        Self {
            cluster_coverage: INCONSISTENT,
            ..self
        }
    }
}

/// How many seconds a token stays valid, before and after it's approved
/// (`docs/reference/cloudhsm-cli.md` §6.12).
#[derive(Serialize)]
pub(super) struct Timeouts {
    generated: u64,
    approved: u64,
}

impl Default for Timeouts {
    fn default() -> Self {
        Self {
            generated: TOKEN_LIFETIME_SECONDS,
            approved: TOKEN_LIFETIME_SECONDS,
        }
    }
}

/// An HSM as `cluster hsm-info` shows it (`docs/reference/cloudhsm-cli.md` §6.3).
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
    pub(super) fn new(serial_number: &'static str, hsm_type: HsmType) -> Self {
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
            fips_state: match hsm_type {
                HsmType::Hsm2mNonFips => "0 [non-FIPS mode with single factor authentication]",
                _ => "2 [FIPS mode with single factor authentication]",
            },
        }
    }
}

#[derive(Serialize)]
struct Reply<'a, T: ?Sized> {
    error_code: u8,
    data: &'a T,
}

/// Formats a successful response, without a trailing newline.
pub(super) fn success<T: Serialize + ?Sized>(data: &T) -> String {
    saved::write_pretty(&Reply {
        error_code: 0,
        data,
    })
}

/// Formats a successful response whose data is just a `message` field.
pub(super) fn message(text: &str) -> String {
    success(&serde_json::json!({ "message": text }))
}

/// Returns the value of a `cluster-coverage` field. `is_full` means that every HSM has the item.
pub(super) const fn coverage(is_full: bool) -> &'static str {
    if is_full { "full" } else { INCONSISTENT }
}

/// Formats an error response, without a trailing newline.
pub(super) fn failure(error: &CommandError) -> String {
    saved::write_pretty(&Reply {
        error_code: 1,
        data: error.message.as_str(),
    })
}

/// The placeholder printed when a value differs between HSMs.
pub(super) const INCONSISTENT: &str = "inconsistent";

/// Returns the role that CloudHSM CLI displays for a user type, such as `admin` for a CO
/// (`docs/reference/cloudhsm-cli.md` §11).
pub const fn role_name(user_type: UserType) -> &'static str {
    match user_type {
        UserType::Preco => "unactivated-admin",
        UserType::Co | UserType::Pco => "admin",
        UserType::Cu => "crypto-user",
        UserType::Au => "internal(APPLIANCE_USER)",
    }
}
