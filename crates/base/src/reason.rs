//! The closed set of reasons for which a command can fail.

#![allow(
    missing_docs,
    reason = "the catalog in `static/errors/` explains each reason"
)]

use serde::{Serialize, Serializer};
use strum::{IntoStaticStr, VariantArray};

/// Why a command failed. Lessons and saved faults refer to a reason by its [ID](Self::id), so an
/// ID must never change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case", const_into_str)]
pub enum Reason {
    // Errors from an HSM
    LoginFailure,
    UserMissing,
    NotLoggedIn,
    NotPermitted,
    UserBusy,
    BadPasswordLength,
    UserExists,
    BadUserName,
    MaxUsers,
    InvalidInput,
    LimitedMode,
    ConnectionLost,
    UserNotInitialized,
    BadObjectHandle,
    PolicyViolation,
    KeyAccessDenied,
    UserTypeDenied,
    QuorumMissing,
    BadUserType,
    UserOwnsKeys,
    #[strum(serialize = "2fa-bad-signature")]
    BadSecondFactor,
    BadAttribute,
    AttributeReadOnly,
    ObjectExists,
    MaskedObjectForeign,
    NoCertificate,
    BadSignature,
    BadPublicKey,
    #[strum(serialize = "quorum-key-2fa")]
    QuorumKeyWithSecondFactor,
    BadService,
    TokenNotNeeded,
    TokenTableFull,
    TokenMissing,
    MaxKeys,
    KeyUseDenied,

    // Errors from the HSM tools
    #[strum(serialize = "2fa-not-co")]
    SecondFactorForCu,
    #[strum(serialize = "2fa-required")]
    SecondFactorRequired,
    AlreadyActivated,
    AmbiguousCommand,
    AnchorExists,
    ApprovalFile,
    ApprovalTooFew,
    ApproverUnknown,
    BadAnchor,
    BadMValue,
    BadServerNumber,
    CallFailed,
    Certificate,
    ConfigArgument,
    ConfigFile,
    Environment,
    FileRead,
    FileWrite,
    HpswdMismatch,
    KeyInconsistent,
    KeyQuorum,
    KeyUnavailable,
    LoggedIn,
    LongAnchor,
    LongLabel,
    MaxAnchors,
    NoCertificateFile,
    NoDaemon,
    NoFilter,
    NoHsm,
    NoKey,
    #[strum(serialize = "not-base64")]
    NotBase64,
    NotMutual,
    NotReplicated,
    OlderHsm,
    OtherCluster,
    OtherEncoding,
    OtherMgf,
    PasswordMismatch,
    ServerModeOnly,
    SeveralClusters,
    SeveralKeys,
    ShareWithAdmin,
    TokenExists,
    TokenFile,
    TokenFileTooLong,
    UnknownCommand,
    UserExistsOnDestination,
    UserInconsistent,
    WeakHash,
    WrongCapitals,
    WrongCertificate,

    // Errors from the AWS CLI and the AWS APIs
    Address,
    ClusterInUse,
    #[strum(serialize = "ec2")]
    Ec2,
    Expired,
    Fault,
    Filter,
    HasKeys,
    HsmType,
    HsmsLeft,
    KeyType,
    Malformed,
    Mode,
    NameInUse,
    NetworkType,
    NoChange,
    NoCredentials,
    NoLogGroup,
    NoMode,
    NoRegion,
    NoSubnet,
    NotActivated,
    NotFound,
    NotRelated,
    OneZone,
    #[default]
    Other,
    OtherCa,
    OtherKey,
    Policy,
    Quota,
    Region,
    Retention,
    Subnets,
    TrustAnchor,
    UnknownOption,
    Value,
    WhichHsm,
    WrongState,

    // Errors from the shells and general-purpose programs
    BrokenChain,
    CommandNotFound,
    HostKey,
    #[strum(serialize = "is-a-folder")]
    IsADirectory,
    KeyMismatch,
    NoPermission,
    NoRequest,
    NoSuchFile,
    NoSuchHost,
    NoSuchPackage,
    NoSuchService,
    NotCopied,
    NotDone,
    #[strum(serialize = "not-yet")]
    NotSimulated,
    PermissionDenied,
    Redirection,
    Service,
    Syntax,
    TimedOut,
    UnprotectedKey,
    Usage,
    WrongPassphrase,

    // Errors that lessons don't see
    ConfigureArguments,
    NoClusterInfo,
    NoModule,
    NoObject,
    NoSlot,
    ServerUnreachable,

    // Details behind a general error, which tools report only as clues
    ApproverNotAllowed,
    ApproverRepeated,
    ApproverUnregistered,
    ClientCertificateExpired,
    ClientCertificateUntrusted,
    ClientKeyMismatch,
    LastAnchor,
    SameCertificate,
    TrustedNeedsAdmin,

    // Errors from the OpenSSL engine and provider
    ModuleConfig,
    ModuleDigest,
    ModuleKeyLabel,
    ModuleMissing,
    ModulePin,
    ModuleQuorum,
    ReferenceKeyHidden,
    ReferenceKeyMissing,
    ReferenceWithoutModule,
}

impl Serialize for Reason {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.id())
    }
}

impl Reason {
    /// Every reason.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the ID that lessons and the error catalog use, such as `user-missing`.
    pub const fn id(self) -> &'static str {
        self.into_str()
    }

    /// Looks up a reason by its ID.
    pub fn from_id(id: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|reason| reason.id() == id)
    }

    /// Returns `false` for a failure that doesn't count as `command-refused`. Counting it would
    /// change the verdicts of existing lessons that match every rejection.
    pub const fn is_visible_to_lessons(self) -> bool {
        !matches!(
            self,
            Self::ConfigureArguments
                | Self::NoClusterInfo
                | Self::NoModule
                | Self::NoObject
                | Self::NoSlot
                | Self::ServerUnreachable
                | Self::ApproverNotAllowed
                | Self::ApproverRepeated
                | Self::ApproverUnregistered
                | Self::ClientCertificateExpired
                | Self::ClientCertificateUntrusted
                | Self::ClientKeyMismatch
                | Self::LastAnchor
                | Self::SameCertificate
                | Self::TrustedNeedsAdmin
        )
    }
}
