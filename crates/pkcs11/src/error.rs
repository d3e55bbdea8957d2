//! Return codes, and the explanations that go with them in the log.

use dojo_cluster::{client::ClientError, hsm::HsmError};

constants! {
    /// A return value other than `CKR_OK`.
    Code, "CKR_", {
        SLOT_ID_INVALID = 0x3,
        GENERAL_ERROR = 0x5,
        FUNCTION_FAILED = 0x6,
        ARGUMENTS_BAD = 0x7,
        CANT_LOCK = 0xa,
        ATTRIBUTE_READ_ONLY = 0x10,
        ATTRIBUTE_SENSITIVE = 0x11,
        ATTRIBUTE_TYPE_INVALID = 0x12,
        ATTRIBUTE_VALUE_INVALID = 0x13,
        ACTION_PROHIBITED = 0x1b,
        DATA_INVALID = 0x20,
        DATA_LEN_RANGE = 0x21,
        DEVICE_ERROR = 0x30,
        DEVICE_MEMORY = 0x31,
        ENCRYPTED_DATA_INVALID = 0x40,
        ENCRYPTED_DATA_LEN_RANGE = 0x41,
        FUNCTION_NOT_SUPPORTED = 0x54,
        KEY_HANDLE_INVALID = 0x60,
        KEY_TYPE_INCONSISTENT = 0x63,
        KEY_FUNCTION_NOT_PERMITTED = 0x68,
        KEY_NOT_WRAPPABLE = 0x69,
        KEY_UNEXTRACTABLE = 0x6a,
        MECHANISM_INVALID = 0x70,
        MECHANISM_PARAM_INVALID = 0x71,
        OBJECT_HANDLE_INVALID = 0x82,
        OPERATION_ACTIVE = 0x90,
        OPERATION_NOT_INITIALIZED = 0x91,
        PIN_INCORRECT = 0xa0,
        PIN_LOCKED = 0xa4,
        SESSION_COUNT = 0xb1,
        SESSION_HANDLE_INVALID = 0xb3,
        SESSION_PARALLEL_NOT_SUPPORTED = 0xb4,
        SESSION_READ_ONLY = 0xb5,
        SIGNATURE_INVALID = 0xc0,
        SIGNATURE_LEN_RANGE = 0xc1,
        TEMPLATE_INCOMPLETE = 0xd0,
        TEMPLATE_INCONSISTENT = 0xd1,
        USER_ALREADY_LOGGED_IN = 0x100,
        USER_NOT_LOGGED_IN = 0x101,
        USER_TYPE_INVALID = 0x103,
        WRAPPED_KEY_INVALID = 0x110,
        BUFFER_TOO_SMALL = 0x150,
        CRYPTOKI_NOT_INITIALIZED = 0x190,
        CRYPTOKI_ALREADY_INITIALIZED = 0x191,
    }
}

/// The result of a PKCS #11 function.
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// A failed call. The application sees only the code, and everything else goes to the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The value that the function returns.
    pub code: Code,
    /// HSM Dojo's own explanation of why the call failed and how to fix it.
    pub explanation: String,
    /// What the real library logs as the reason, if a public source shows it.
    pub reason: Option<Reason>,
    /// Whether the call could succeed on a real cluster, but HSM Dojo doesn't simulate it.
    pub is_not_simulated: bool,
}

/// A line that the real library logs before it reports a failure (§12).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reason {
    /// The module that logs the line, or `None` if it's the failing function's own.
    pub module: Option<&'static str>,
    /// The message.
    pub text: String,
}

impl Code {
    /// Returns an error with this code. `explanation` should say why the call failed and what to do
    /// about it, and must never include a password or key material.
    pub fn because(self, explanation: impl Into<String>) -> Error {
        Error {
            code: self,
            explanation: explanation.into(),
            reason: None,
            is_not_simulated: false,
        }
    }

    /// Returns an error for something that the real library supports but HSM Dojo doesn't.
    pub(crate) fn not_simulated(self, explanation: impl Into<String>) -> Error {
        Error {
            is_not_simulated: true,
            ..self.because(explanation)
        }
    }
}

impl Error {
    #[must_use]
    pub(crate) fn with_reason(self, module: Option<&'static str>, text: impl Into<String>) -> Self {
        let text = text.into();
        Self {
            reason: Some(Reason { module, text }),
            ..self
        }
    }
}

impl From<HsmError> for Error {
    fn from(error: HsmError) -> Self {
        match error {
            HsmError::SessionLost => Code::DEVICE_ERROR.because(
                "No HSM that could handle the request responded. The library reconnects on its \
                 own, so retry the call. If it keeps failing, check that the cluster has HSMs \
                 and that no fault makes them unreachable.",
            ),
            HsmError::TooManyKeys => Code::DEVICE_MEMORY.because(
                "The HSM has no room for more keys. Delete the keys that you no longer need, and \
                 close sessions to release their session keys.",
            ),
            HsmError::QuorumMissing => Code::FUNCTION_FAILED.because(
                "The key requires quorum approval, which the PKCS #11 library has no way to \
                 submit. Use the key through CloudHSM CLI instead.",
            ),
            HsmError::PolicyViolation => Code::FUNCTION_FAILED.because(
                "The HSM's policy doesn't allow this. Since 2024, clusters in FIPS mode can't \
                 generate or encrypt with Triple DES keys, or encrypt or wrap with CKM_RSA_PKCS. \
                 Use AES or CKM_RSA_PKCS_OAEP instead.",
            ),
            HsmError::KeyAccessDenied => Code::FUNCTION_FAILED.because(
                "Only a key's owner can delete or wrap it, even if the key is shared. Log in as \
                 the owner.",
            ),
            other => Code::FUNCTION_FAILED.because(format!(
                "An HSM rejected the request with the error \"{}\". If you didn't expect that, \
                 check whether a fault is scheduled on the HSM.",
                other.id()
            )),
        }
    }
}

impl From<ClientError> for Error {
    fn from(error: ClientError) -> Self {
        match error {
            ClientError::Hsm(error)
            | ClientError::KeyOperation(error)
            | ClientError::MechanismNotAllowed(error)
            | ClientError::InvalidApproval(error)
            | ClientError::InvalidApprover { error, .. } => error.into(),
            ClientError::TooFewApprovals { .. } => HsmError::QuorumMissing.into(),
            ClientError::KeyUnavailable => Code::FUNCTION_FAILED.because(
                "The key availability check failed: a token key must be on at least two reachable \
                 HSMs. Add or restore an HSM. In a test cluster, you can instead run \
                 'configure-pkcs11 --disable-key-availability-check' and restart the application.",
            ),
            ClientError::WeakHash => Code::FUNCTION_FAILED.because(
                "In FIPS mode, the hash must be at least as strong as the ECDSA key, such as \
                 SHA-256 for P-256 or SHA-384 for P-384. Use a stronger hash, or run \
                 'configure-pkcs11 --enable-ecdsa-with-weak-hash-function'.",
            ),
        }
    }
}
