//! One hardware security module: its users, keys, sessions, failure counters and audit log.
//!
//! A device knows no command line, no cluster and no lesson. The time comes with each operation. Every change that a
//! client asks for goes through [`Hsm::perform`], which authorises, applies and records. Reading takes `&Hsm` and
//! leaves nothing. Source: `docs/reference/hsm-model.md`, sections 3 to 5, 10 and 12; `docs/reference/lifecycle.md` 9
//! for certificates.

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
mod user;
mod users;

use std::{fmt, rc::Rc};

pub use audit::{AuditEvent, AuditResponse, Opcode};
pub use audit_log::{AuditChunk, AuditLog, CHUNK_EVENTS};
pub use certificate::{Card, CertificateKind, Verdict, first_certificate, only_certificates};
use dojo_base::{bytes::Bytes, clock::LabTime, saved};
pub use error::HsmError;
pub use keys::{
    Attribute, AttributeValue, Change, Class, Flag, Flags, Key, KeyCounts, KeyList, KeyOperation,
    KeyQuorum, LABEL_MAX, Lifetime, MaskedKey, Source, key_pages,
};
pub use mtls::{MtlsOperation, MutualTls, TrustAnchor};
pub use operation::{Closing, MaskedUser, Operation, Reply};
use perform::Subject;
pub use proof::{Proof, SignatureVerdict};
use quorum::MValues;
pub use quorum::{Approval, RECORD_LENGTH, Service, TOKENS_MAX, Token, TokenScope, VALIDITY};
pub use rules::is_user_name;
use serde::{Deserialize, Serialize};
pub use user::{KeyChange, PublicKey, User, UserType};
pub use users::user_pages;

use crate::secret::Secret;

/// Names one session on one device, as the audit log prints it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SessionHandle(u32);

impl SessionHandle {
    /// Stands for the session of an operation, in a key that a device is asked to store.
    pub const THIS: Self = Self(0);
}

impl fmt::Display for SessionHandle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:#x}", self.0)
    }
}

/// Names the process that holds a session, so that the sessions of a lost process can be dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Client(pub u32);

impl Client {
    /// The client of simulated logins from elsewhere. No process stands behind it, so its sessions are never dropped.
    pub const ELSEWHERE: Self = Self(u32::MAX);
}

/// An open session of a client on this device; at most one user is logged in on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Session {
    handle: SessionHandle,
    client: Client,
    user: Option<u32>,
    /// Encrypted end to end. Records of earlier versions have only such sessions.
    #[serde(default = "is_encrypted_by_default")]
    encrypted: bool,
    /// The digest that a second factor has to sign.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    challenge: Option<Bytes>,
    /// The client has shown a certificate of a trust anchor.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    mutual: bool,
}

/// Returns what a session is where the record does not say.
fn is_encrypted_by_default() -> bool {
    true
}

/// Settings of a device that its cluster prescribes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// Failed logins before the one that locks a user (`docs/reference/cmu.md` 7.5): 5, or 20 in clusters of before
    /// February 2018.
    pub login_failures_max: u32,
    /// Its type and its mode.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub kind: DeviceKind,
}

/// The type of a device, and its mode.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DeviceKind {
    /// `hsm1.medium`, which is always in FIPS mode.
    #[default]
    Hsm1,
    /// `hsm2m.medium` in FIPS mode.
    Hsm2m,
    /// `hsm2m.medium` outside of it.
    Hsm2mNonFips,
}

impl DeviceKind {
    /// Returns the number of keys that it holds at most (`docs/reference/hsm-model.md` 11).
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
            kind: DeviceKind::Hsm1,
        }
    }
}

/// One device.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hsm {
    id: String,
    policy: Policy,
    /// Shared with snapshots until they change, as each user is.
    users: Rc<Vec<Rc<User>>>,
    sessions: Vec<Session>,
    next_session: u32,
    reboot_counter: u32,
    log: AuditLog,
    /// The highest user id ever given; 0 in records of versions that could not delete users.
    #[serde(default)]
    last_user: u32,
    #[serde(default)]
    card: Card,
    /// It has no owner yet: it holds the certificates of its manufacturer only.
    #[serde(default)]
    unclaimed: bool,
    /// SHA-256 of its owner's certificate in DER, where that is not the one of the lab.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    owner: Option<Bytes>,
    #[serde(default)]
    node_id: u32,
    #[serde(default, skip_serializing_if = "MValues::is_default")]
    m_values: MValues,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    tokens: Vec<Token>,
    /// The highest number ever given to a token.
    #[serde(default)]
    last_token: u32,
    /// In rising handle, and shared with snapshots and other devices as the users are.
    #[serde(default, skip_serializing_if = "KeyList::is_empty")]
    keys: KeyList,
    /// The highest handle that a key has ever had.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    last_key: u32,
    #[serde(default, skip_serializing_if = "saved::is_default")]
    mutual_tls: Rc<MutualTls>,
}

/// Users that a device holds at most (`docs/reference/hsm-model.md` 11).
pub const USERS_MAX: usize = 1_024;

/// Users and keys are saved in pages that each cover this many consecutive IDs or handles. Saved pages are named by
/// their content, so changing this would only make them stop being shared.
pub const PAGE_SIZE: u32 = 64;

/// Characters of a user name at most (`docs/reference/cmu.md` 7.3). The log cuts a longer one.
const NAME_MAX: usize = 31;
/// First session handle of a device; the form is that of published logs (`docs/reference/hsm-model.md` 5).
const FIRST_SESSION: u32 = 0x0201_0003;
/// Session handle of the events that set a device up (`docs/reference/hsm-model.md` 10.5).
const SETUP_SESSION: SessionHandle = SessionHandle(0x0100_4001);

impl Hsm {
    /// Returns a device after its initialization, with the audit events of its set-up and the appliance user
    /// (`docs/reference/hsm-model.md` 2.3 and 10.5), on the first card. `officer` becomes user 1.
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
        hsm.add(User::new(1, user_type, name, Some(password)));
        hsm.add(User::new(2, UserType::Au, "app_user", None));
        let start = LabTime::default();
        for (opcode, about) in [
            (Opcode::InitToken, None),
            (Opcode::GenPswdEncKey, None),
            (
                Opcode::CreateApplianceUser,
                Some(("app_user".to_owned(), UserType::Au)),
            ),
            (Opcode::InitDone, None),
        ] {
            hsm.record(
                start,
                SETUP_SESSION,
                Subject {
                    opcode,
                    about,
                    keys: None,
                },
                AuditResponse::success(),
            );
        }
        hsm
    }

    /// Returns the same device with this number in its cluster.
    #[must_use]
    pub fn with_node_id(self, node_id: u32) -> Self {
        Self { node_id, ..self }
    }

    /// Returns the same device as one of this kind.
    #[must_use]
    pub fn of_kind(mut self, kind: DeviceKind) -> Self {
        self.policy.kind = kind;
        self
    }

    /// Returns the same device with one more user, who has the next id.
    #[must_use]
    pub fn with_user(mut self, user_type: UserType, name: &str, password: Secret) -> Self {
        let id = self.users.last().map_or(1, |user| user.id() + 1);
        self.add(User::new(id, user_type, name, Some(password)));
        self
    }

    /// Returns the same device with this many more crypto users, named `user_3` and so on by their ids, who share a
    /// password.
    #[must_use]
    pub fn with_crypto_users(mut self, count: u32, password: &Secret) -> Self {
        let first = self.users.last().map_or(1, |user| user.id() + 1);
        let user = |id| {
            Rc::new(User::new(
                id,
                UserType::Cu,
                &format!("user_{id}"),
                Some(password.clone()),
            ))
        };
        Rc::make_mut(&mut self.users).extend((first..first + count).map(user));
        self
    }

    /// Returns the identifier, such as `hsm-udw0tkfg1ab`.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Returns about how many bytes it has in memory that an earlier or later state of it does not share.
    pub fn bytes_apart(&self, other: &Self) -> usize {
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

    /// Returns `true` if it has more users or keys than fit on one saved page.
    pub fn exceeds_one_page(&self) -> bool {
        self.users.len().max(self.keys.len()) > PAGE_SIZE as usize
    }

    /// Returns the users in rising user id.
    pub fn users(&self) -> &[Rc<User>] {
        &self.users
    }

    /// Returns the user with this name (in any case) and type; a PCO is found as a CO (`docs/reference/cmu.md` 7.1,
    /// 7.3).
    pub fn user(&self, user_type: UserType, name: &str) -> Option<&User> {
        self.users
            .iter()
            .map(Rc::as_ref)
            .find(|user| user.is(user_type, name))
    }

    /// Returns the user with this id.
    pub fn user_by_id(&self, id: u32) -> Option<&User> {
        self.users
            .iter()
            .map(Rc::as_ref)
            .find(|user| user.id() == id)
    }

    /// Returns the user logged in on a session.
    pub fn logged_in(&self, handle: SessionHandle) -> Option<&User> {
        self.user_by_id(self.session(handle)?.user?)
    }

    /// Returns the users logged in on any session, in the order of the sessions.
    pub fn logged_in_users(&self) -> impl Iterator<Item = &User> {
        self.sessions().filter_map(|(_, user)| user)
    }

    /// Returns the open sessions in the order they were opened: the client, and the user logged in.
    pub fn sessions(&self) -> impl Iterator<Item = (Client, Option<&User>)> {
        self.sessions
            .iter()
            .map(|session| (session.client, self.logged_in(session.handle)))
    }

    /// Returns the tokens of the sessions of a client.
    pub fn tokens_of(&self, client: Client) -> impl Iterator<Item = &Token> {
        let is_its = move |token: &&Token| {
            self.session(token.session())
                .is_some_and(|session| session.client == client)
        };
        self.tokens.iter().filter(is_its)
    }

    /// Returns true if the user has more failures than the limit.
    pub fn is_locked(&self, user: &User) -> bool {
        user.login_failures() > self.policy.login_failures_max
    }

    /// Returns the settings.
    pub fn policy(&self) -> &Policy {
        &self.policy
    }

    /// Returns the audit log, oldest event first, sequence numbers without gaps.
    pub fn audit_log(&self) -> &AuditLog {
        &self.log
    }

    /// Returns the client of each session.
    pub fn clients(&self) -> impl Iterator<Item = Client> {
        self.sessions.iter().map(|session| session.client)
    }

    /// Returns true if the session is open.
    pub fn has_session(&self, handle: SessionHandle) -> bool {
        self.session(handle).is_some()
    }

    /// Returns true if the session is open and encrypted end to end.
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
