//! Audit events, which record an operation, its session, and the HSM's response
//! (`docs/reference/hsm-model.md` §10).
//!
//! [`RawRecord`](crate::hsm_text::RawRecord) formats an event the way CloudHSM does.

use std::fmt;

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use super::{HsmError, SessionHandle, UserType};

/// The kind of operation that an audit event records (`docs/reference/hsm-model.md` §10.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Opcode {
    /// The HSM started initializing. This is the first event in a new HSM's log.
    InitToken,
    /// The HSM generated its password encryption key during initialization.
    GenPswdEncKey,
    /// The HSM created the appliance user (`app_user`) during initialization.
    CreateApplianceUser,
    /// The HSM finished initializing.
    InitDone,
    /// A client enabled end-to-end encryption on a session.
    EncryptSession,
    /// The HSM started restoring from a backup. This is the first event in a restored HSM's log.
    RestoreBegin,
    /// The HSM finished restoring from a backup.
    RestoreEnd,
    /// A login attempt. The event records the username exactly as it was entered.
    Login,
    /// An explicit logout, which leaves the session open.
    Logout,
    /// A request to create a crypto user (CU).
    CreateUser,
    /// A request to create a crypto officer (CO).
    CreateOfficer,
    /// A request to delete a crypto user (CU) or crypto officer (CO).
    DeleteUser,
    /// A password change. The event names the user whose password is being changed.
    ChangePassword,
    /// A change to the number of approvals that a quorum service requires.
    SetMValue,
    /// A request for a quorum token.
    GetToken,
    /// A submission of signed approvals for a quorum token.
    ApproveToken,
    /// A request to delete one or more quorum tokens.
    DeleteToken,
    /// A user or key was exported as a masked object (encrypted for transfer to another HSM).
    ExtractUser,
    /// A user or key was imported from a masked object that another HSM exported.
    InsertUser,
    /// A client closed its session while a user was still logged in.
    CloseSession,
    /// A connection was lost while a user was still logged in.
    AppFinalize,
    /// A request to generate a symmetric key.
    GenerateKey,
    /// A request to generate a key pair. The event records both key handles.
    GenerateKeyPair,
    /// A request to import a key without unwrapping it.
    CreateObject,
    /// A change to one of a key's attributes.
    ModifyObject,
    /// A request to delete a key.
    DestroyObject,
    /// A request to share or unshare a key.
    ShareObject,
    /// A request to wrap a key for export. The event records the exported key's handle.
    WrapKey,
    /// A request to unwrap a key into the HSM. The event records the new key's handle.
    UnwrapKey,
    /// A request to derive a key from another key. The event records the new key's handle.
    DeriveKey,
}

impl Opcode {
    /// Every opcode, in declaration order.
    pub const ALL: [Self; 30] = [
        Self::InitToken,
        Self::GenPswdEncKey,
        Self::CreateApplianceUser,
        Self::InitDone,
        Self::EncryptSession,
        Self::RestoreBegin,
        Self::RestoreEnd,
        Self::Login,
        Self::Logout,
        Self::CreateUser,
        Self::CreateOfficer,
        Self::DeleteUser,
        Self::ChangePassword,
        Self::SetMValue,
        Self::GetToken,
        Self::ApproveToken,
        Self::DeleteToken,
        Self::ExtractUser,
        Self::InsertUser,
        Self::CloseSession,
        Self::AppFinalize,
        Self::GenerateKey,
        Self::GenerateKeyPair,
        Self::CreateObject,
        Self::ModifyObject,
        Self::DestroyObject,
        Self::ShareObject,
        Self::WrapKey,
        Self::UnwrapKey,
        Self::DeriveKey,
    ];

    /// Looks up an opcode by its exact name in the log, such as `CN_LOGIN`.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|opcode| opcode.name() == name)
    }

    /// Returns the name that appears in the log, such as `CN_LOGIN`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::InitToken => "CN_INIT_TOKEN",
            Self::GenPswdEncKey => "CN_GEN_PSWD_ENC_KEY",
            Self::CreateApplianceUser => "CN_CREATE_APPLIANCE_USER",
            Self::InitDone => "CN_INIT_DONE",
            Self::EncryptSession => "CN_ENCRYPT_SESSION_V2",
            Self::RestoreBegin => "CN_RESTORE_BEGIN",
            Self::RestoreEnd => "CN_RESTORE_END",
            Self::Login => "CN_LOGIN",
            Self::Logout => "CN_LOGOUT",
            Self::CreateUser => "CN_CREATE_USER",
            Self::CreateOfficer => "CN_CREATE_CO",
            Self::DeleteUser => "CN_DELETE_USER",
            Self::ChangePassword => "CN_CHANGE_PSWD",
            Self::SetMValue => "CN_SET_M_VALUE",
            Self::GetToken => "CN_GET_TOKEN",
            Self::ApproveToken => "CN_APPROVE_TOKEN",
            Self::DeleteToken => "CN_DELETE_TOKEN",
            Self::ExtractUser => "CN_EXTRACT_MASKED_OBJECT_USER",
            Self::InsertUser => "CN_INSERT_MASKED_OBJECT_USER",
            Self::CloseSession => "CN_CLOSE_SESSION",
            Self::AppFinalize => "CN_APP_FINALIZE",
            Self::GenerateKey => "CN_GENERATE_KEY",
            Self::GenerateKeyPair => "CN_GENERATE_KEY_PAIR",
            Self::CreateObject => "CN_CREATE_OBJECT",
            Self::ModifyObject => "CN_MODIFY_OBJECT",
            Self::DestroyObject => "CN_DESTROY_OBJECT",
            Self::ShareObject => "CN_SHARE_OBJECT",
            Self::WrapKey => "CN_WRAP_KEY",
            Self::UnwrapKey => "CN_UNWRAP_KEY",
            Self::DeriveKey => "CN_DERIVE_KEY",
        }
    }

    /// Returns the numeric opcode, or `None` if no public source gives it.
    pub const fn number(self) -> Option<u16> {
        match self {
            Self::InitToken => Some(0x1),
            Self::GenPswdEncKey => Some(0x1d),
            Self::CreateApplianceUser => Some(0xfc),
            Self::InitDone => Some(0x95),
            Self::Login => Some(0xd),
            Self::Logout => Some(0xe),
            Self::CreateUser => Some(0x3),
            Self::CreateOfficer => Some(0x4),
            Self::DeleteUser => Some(0xa1),
            Self::ChangePassword => Some(0x9),
            Self::ExtractUser => Some(0xf0),
            Self::InsertUser => Some(0xf1),
            Self::GenerateKey => Some(0x17),
            Self::GenerateKeyPair => Some(0x19),
            Self::DestroyObject => Some(0x11),
            Self::ShareObject => Some(0x12),
            Self::WrapKey => Some(0x1a),
            Self::UnwrapKey => Some(0x1b),
            Self::CreateObject
            | Self::DeriveKey
            | Self::ModifyObject
            | Self::RestoreBegin
            | Self::RestoreEnd
            | Self::EncryptSession
            | Self::SetMValue
            | Self::GetToken
            | Self::ApproveToken
            | Self::DeleteToken
            | Self::CloseSession
            | Self::AppFinalize => None,
        }
    }
}

impl fmt::Display for Opcode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.number() {
            Some(number) => write!(f, "{} ({number:#x})", self.name()),
            None => f.write_str(self.name()),
        }
    }
}

/// The outcome of an operation, as recorded in the audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditResponse {
    /// The response code, which the log prints in decimal. Zero means success.
    pub code: u16,
    /// A message to show instead of the standard one for `code`. Only events saved by older
    /// releases have one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

impl AuditResponse {
    /// Creates a response that uses the standard message for `code`.
    pub const fn new(code: u16) -> Self {
        Self { code, text: None }
    }

    /// Creates the response for a successful operation, which has code 0.
    pub const fn success() -> Self {
        Self::new(0)
    }

    /// Creates the response for a rejected operation, or returns `None` if `error` isn't logged.
    pub(super) fn from_error(error: HsmError) -> Option<Self> {
        error.code().map(Self::new)
    }
}

/// One entry in an HSM's audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditEvent {
    /// The simulated time when the HSM received the operation.
    pub at: LabTime,
    /// The event's zero-based position in the HSM's audit log.
    pub sequence: u64,
    /// The HSM's reboot count. Simulated HSMs never reboot, so it's the same throughout a log.
    pub reboot_counter: u32,
    /// The operation that was attempted, whether or not it succeeded.
    pub opcode: Opcode,
    /// The session that requested the operation.
    pub session: SessionHandle,
    /// Whether the operation succeeded, and the error code if it didn't.
    pub response: AuditResponse,
    /// The name and type of the user that the operation targeted, if any.
    #[serde(rename = "about")]
    pub user: Option<(String, UserType)>,
    /// The handles involved in a key operation, as `(private or secret key, public key)`. A handle
    /// is 0 if the operation didn't involve that kind of key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<(u32, u32)>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn opcode_display_omits_unpublished_number() {
        assert_eq!(Opcode::AppFinalize.to_string(), "CN_APP_FINALIZE");
        assert_eq!(Opcode::ChangePassword.to_string(), "CN_CHANGE_PSWD (0x9)");
    }
}
