//! A model of one hardware security module (HSM).
//!
//! An [`Hsm`] holds [`User`]s, [`Key`]s, quorum [`Token`]s, open sessions, and an [`AuditLog`]. A
//! client opens a session with [`Hsm::open_session`] and passes each [`Operation`] to
//! [`Hsm::perform`], which authorizes it, applies it, and logs it. The result is a [`Reply`] or an
//! [`HsmError`]. A rejected operation affects only the login failure counters and the audit log.
//! Reads take `&Hsm` and are never logged.
//!
//! An HSM is independent of command lines, clusters, and lessons. It has no clock either, so the
//! caller passes in the time with each operation. Users, keys, and most of the audit log are
//! reference-counted, which makes an HSM cheap to clone for an undo snapshot.
//!
//! The behavior follows `docs/reference/hsm-model.md`, sections 3 to 5, 10 and 12. For
//! certificates, see `docs/reference/lifecycle.md` §9.

mod audit;
mod audit_log;
mod certificate;
mod error;
mod keys;
mod mtls;
mod operation;
mod perform;
mod proof;
mod quorum;
mod rules;
mod setup;
mod two_factor;
mod user;
mod users;

use std::{fmt, rc::Rc};

pub use audit::{AuditEvent, AuditResponse, Opcode};
pub use audit_log::{AuditChunk, AuditLog, CHUNK_EVENTS};
pub(crate) use certificate::extract_certificates;
pub use certificate::{Card, CertificateKind, TrustVerdict, first_certificate};
use dojo_base::{bytes::Bytes, clock::LabTime, saved};
pub use error::HsmError;
pub use keys::{
    Attribute, AttributeValue, Change, Class, Flag, Flags, Key, KeyCounts, KeyFamily, KeyList,
    KeyOperation, KeyPages, KeyQuorum, LABEL_MAX, Lifetime, MaskedKey, Requirement,
    SessionKeyDelta, Source,
};
pub use mtls::{MtlsOperation, MutualTls, TrustAnchor};
pub use operation::{CloseReason, MaskedUser, Operation, Reply};
use perform::AuditSubject;
pub use proof::{Proof, SignatureVerdict};
use quorum::MValues;
pub(crate) use quorum::RECORD_LENGTH;
pub use quorum::{Approval, Service, TOKEN_LIFETIME_SECONDS, TOKENS_MAX, Token, TokenScope};
pub use rules::is_valid_user_name;
use serde::{Deserialize, Serialize};
pub use user::{KeyChange, PublicKey, User, UserType};
pub use users::user_pages;

use crate::secret::Secret;

/// Identifies a session on one HSM. It's displayed in hexadecimal, as in the audit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SessionHandle(u32);

impl SessionHandle {
    /// A placeholder session handle for building a session key before its session is known. When
    /// the HSM stores the key, it substitutes the handle of the session that created the key.
    pub const CURRENT: Self = Self(0);
}

impl fmt::Display for SessionHandle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:#x}", self.0)
    }
}

/// Identifies the process that owns a session, so that its sessions can be closed if it dies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Client(pub u32);

impl Client {
    /// The client ID for simulated logins from another machine. No process backs these sessions, so
    /// they're exempt from the cleanup that closes a dead process's sessions.
    pub const ELSEWHERE: Self = Self(u32::MAX);
}

/// A client's connection to an HSM, with at most one user logged in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Session {
    handle: SessionHandle,
    client: Client,
    /// The ID of the logged-in user.
    user: Option<u32>,
    /// Whether end-to-end encryption is on. Defaults to `true` if saved data lacks this field.
    #[serde(default = "is_encrypted_by_default")]
    encrypted: bool,
    /// The digest that the client must sign for two-factor authentication.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    challenge: Option<Bytes>,
    /// Whether the client presented a certificate issued by one of the mutual TLS trust anchors.
    #[serde(rename = "mutual", default, skip_serializing_if = "saved::is_default")]
    has_client_certificate: bool,
}

fn is_encrypted_by_default() -> bool {
    true
}

/// The settings that an HSM inherits from its cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// The number of consecutive failed logins allowed. The next failure locks the user out
    /// (`docs/reference/cmu.md` §7.5). The limit is 5, or 20 in clusters from before February 2018.
    pub login_failures_max: u32,
    /// The hardware type and FIPS mode, which determine key capacity, algorithms, and features.
    #[serde(rename = "kind", default, skip_serializing_if = "saved::is_default")]
    pub hsm_type: HsmType,
}

/// An HSM's hardware type, together with its FIPS mode.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum HsmType {
    /// `hsm1.medium`, which is always in FIPS mode.
    #[default]
    Hsm1,
    /// `hsm2m.medium` in FIPS mode.
    Hsm2m,
    /// `hsm2m.medium` in non-FIPS mode.
    Hsm2mNonFips,
}

impl HsmType {
    /// Returns how many keys this type of HSM can store (`docs/reference/hsm-model.md` §11).
    pub const fn keys_max(self) -> usize {
        if matches!(self, Self::Hsm1) {
            3_300
        } else {
            16_666
        }
    }
}

impl Default for Policy {
    fn default() -> Self {
        Self {
            login_failures_max: 5,
            hsm_type: HsmType::Hsm1,
        }
    }
}

/// The complete state of one HSM. Clients change it through [`Hsm::perform`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hsm {
    id: String,
    policy: Policy,
    /// The users, sorted by ID. Undo snapshots share both the list and its users (copy-on-write).
    users: Rc<Vec<Rc<User>>>,
    sessions: Vec<Session>,
    next_session: u32,
    reboot_counter: u32,
    log: AuditLog,
    /// The highest user ID ever assigned, updated only when a user is deleted (0 until then). New
    /// users get higher IDs, so a deleted user's ID is never reused.
    #[serde(default)]
    last_user: u32,
    #[serde(default)]
    card: Card,
    /// Whether the HSM has no owner yet. Until it has one, it holds only the manufacturer's
    /// certificates and doesn't trust any owner certificate.
    #[serde(default)]
    unclaimed: bool,
    /// The SHA-256 digest of the owner's certificate in DER form, or `None` if the owner uses the
    /// simulator's built-in certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    owner: Option<Bytes>,
    #[serde(default)]
    node_id: u32,
    #[serde(default, skip_serializing_if = "MValues::is_default")]
    m_values: MValues,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    tokens: Vec<Token>,
    /// The ID of the most recently issued quorum token.
    #[serde(default)]
    last_token: u32,
    /// The keys, sorted by handle. They're shared copy-on-write with undo snapshots and other HSMs.
    #[serde(default, skip_serializing_if = "KeyList::is_empty")]
    keys: KeyList,
    /// The highest key handle ever assigned, even if that key has since been deleted.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    last_key: u32,
    #[serde(default, skip_serializing_if = "saved::is_default")]
    mutual_tls: Rc<MutualTls>,
}

/// The maximum number of users on one HSM (`docs/reference/hsm-model.md` §11).
pub const USERS_MAX: usize = 1_024;

/// The number of consecutive user IDs or key handles in one page. Long lists of users and keys are
/// split into pages that are saved separately.
///
/// It's safe to change this value. Saved labs would still load, because they refer to pages by
/// content rather than by position.
pub const PAGE_SIZE: u32 = 64;

/// The maximum length of a username, in characters (`docs/reference/cmu.md` §7.3). The audit log
/// truncates longer names.
const NAME_MAX: usize = 31;

/// The first session handle that an HSM assigns, chosen to resemble the handles in published logs
/// (`docs/reference/hsm-model.md` §5).
const FIRST_SESSION: u32 = 0x0201_0003;

/// The session handle recorded in an HSM's initialization and restore audit events
/// (`docs/reference/hsm-model.md` §10.5).
const SETUP_SESSION: SessionHandle = SessionHandle(0x0100_4001);

impl Hsm {
    /// Creates a newly initialized HSM with the default serial number.
    ///
    /// The HSM starts with two users: `officer` (a type, name, and password) as user 1, and the
    /// appliance user as user 2. The audit log starts with the initialization events
    /// (`docs/reference/hsm-model.md` §2.3 and 10.5).
    pub fn initialized(
        id: impl Into<String>,
        policy: Policy,
        officer: (UserType, &str, Secret),
    ) -> Self {
        let mut hsm = Self {
            id: id.into(),
            policy,
            users: Rc::default(),
            sessions: Vec::new(),
            next_session: FIRST_SESSION,
            reboot_counter: 0xe8,
            log: AuditLog::default(),
            last_user: 0,
            card: Card::default(),
            unclaimed: false,
            owner: None,
            node_id: 0,
            m_values: MValues::default(),
            tokens: Vec::new(),
            last_token: 0,
            keys: KeyList::default(),
            last_key: 0,
            mutual_tls: Rc::default(),
        };

        let (user_type, name, password) = officer;
        hsm.add_user(User::new(1, user_type, name, Some(password)));
        hsm.add_user(User::new(2, UserType::Au, "app_user", None));

        let app_user = ("app_user".to_owned(), UserType::Au);
        for subject in [
            AuditSubject::new(Opcode::InitToken, None),
            AuditSubject::new(Opcode::GenPswdEncKey, None),
            AuditSubject::new(Opcode::CreateApplianceUser, Some(app_user)),
            AuditSubject::new(Opcode::InitDone, None),
        ] {
            hsm.record(
                LabTime::default(),
                SETUP_SESSION,
                subject,
                AuditResponse::success(),
            );
        }
        hsm
    }

    /// Sets the number that identifies this HSM within its cluster.
    #[must_use]
    pub fn with_node_id(self, node_id: u32) -> Self {
        Self { node_id, ..self }
    }

    /// Sets the hardware type and FIPS mode.
    #[must_use]
    pub fn with_type(mut self, kind: HsmType) -> Self {
        self.policy.hsm_type = kind;
        self
    }

    /// Adds a user with the next user ID, bypassing authorization and the audit log.
    #[must_use]
    pub fn with_user(mut self, user_type: UserType, name: &str, password: Secret) -> Self {
        let id = self.users.last().map_or(1, |user| user.id() + 1);
        self.add_user(User::new(id, user_type, name, Some(password)));
        self
    }

    /// Adds `count` crypto users that share `password`. Their names include their user IDs, as in
    /// `user_3`.
    #[must_use]
    pub fn with_crypto_users(mut self, count: u32, password: &Secret) -> Self {
        let first_id = self.users.last().map_or(1, |user| user.id() + 1);
        let new_users = (first_id..first_id + count).map(|id| {
            let name = format!("user_{id}");
            Rc::new(User::new(id, UserType::Cu, &name, Some(password.clone())))
        });
        Rc::make_mut(&mut self.users).extend(new_users);
        self
    }

    /// Returns the HSM's ID in the AWS API, such as `hsm-udw0tkfg1ab`.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Estimates this HSM's memory use in bytes, excluding anything shared with `other` (an earlier
    /// or later snapshot of the same HSM).
    pub fn unshared_bytes(&self, other: &Self) -> usize {
        let users = if Rc::ptr_eq(&self.users, &other.users) {
            0
        } else {
            self.users.len()
        };
        let keys = if self.keys.contents().ptr_eq(other.keys.contents()) {
            0
        } else {
            self.keys.len()
        };
        size_of::<Self>() + (users + keys) * size_of::<Rc<User>>() + size_of_val(self.log.tail())
    }

    /// Returns `true` if the HSM has more than `PAGE_SIZE` users or more than `PAGE_SIZE` keys.
    pub fn exceeds_one_page(&self) -> bool {
        self.users.len().max(self.keys.len()) > PAGE_SIZE as usize
    }

    /// Returns the users in ascending ID order.
    pub fn users(&self) -> &[Rc<User>] {
        &self.users
    }

    /// Finds a user by type and case-insensitive name. PCO and CO count as the same type
    /// (`docs/reference/cmu.md` §7.1, 7.3).
    pub fn user(&self, user_type: UserType, name: &str) -> Option<&User> {
        self.users
            .iter()
            .map(Rc::as_ref)
            .find(|user| user.is(user_type, name))
    }

    /// Finds a user by ID. The same user can have different IDs on different HSMs.
    pub fn user_by_id(&self, id: u32) -> Option<&User> {
        self.users
            .iter()
            .map(Rc::as_ref)
            .find(|user| user.id() == id)
    }

    /// Returns the session's user, or `None` if the session is closed or no one is logged in.
    pub fn logged_in(&self, handle: SessionHandle) -> Option<&User> {
        self.user_by_id(self.session(handle)?.user?)
    }

    /// Returns each session's logged-in user, oldest session first. Skips sessions where no one is
    /// logged in.
    pub fn logged_in_users(&self) -> impl Iterator<Item = &User> {
        self.sessions().filter_map(|(_, user)| user)
    }

    /// Returns the client and logged-in user of each open session, oldest first.
    pub fn sessions(&self) -> impl Iterator<Item = (Client, Option<&User>)> {
        self.sessions
            .iter()
            .map(|session| (session.client, self.logged_in(session.handle)))
    }

    /// Returns the quorum tokens that belong to any of `client`'s sessions.
    pub fn tokens_of(&self, client: Client) -> impl Iterator<Item = &Token> {
        self.tokens.iter().filter(move |token| {
            self.session(token.session())
                .is_some_and(|session| session.client == client)
        })
    }

    /// Returns `true` if `user` has exceeded the limit on failed logins.
    pub fn is_locked(&self, user: &User) -> bool {
        user.login_failures() > self.policy.login_failures_max
    }

    /// Returns the settings that the HSM inherited from its cluster.
    pub fn policy(&self) -> &Policy {
        &self.policy
    }

    /// Returns the audit log. Its events are in order, with no gaps in their sequence numbers.
    pub fn audit_log(&self) -> &AuditLog {
        &self.log
    }

    /// Returns the client that owns each open session. A client appears once per session.
    pub fn clients(&self) -> impl Iterator<Item = Client> {
        self.sessions.iter().map(|session| session.client)
    }

    /// Returns `true` if `handle` refers to an open session.
    pub(crate) fn has_session(&self, handle: SessionHandle) -> bool {
        self.session(handle).is_some()
    }

    /// Returns `true` if the session is open and has end-to-end encryption enabled.
    pub fn is_encrypted(&self, handle: SessionHandle) -> bool {
        self.session(handle)
            .is_some_and(|session| session.encrypted)
    }

    fn session(&self, handle: SessionHandle) -> Option<&Session> {
        self.sessions
            .iter()
            .find(|session| session.handle == handle)
    }
}
