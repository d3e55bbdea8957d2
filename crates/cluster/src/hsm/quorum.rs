//! Quorum authentication: how many officers must approve an operation, and the tokens that they approve
//! (`docs/reference/hsm-model.md` 7), and the challenges of two-factor authentication (8).

use dojo_base::{bytes::Bytes, clock::LabTime, saved};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::{DeviceKind, Hsm, HsmError, Key, PublicKey, SessionHandle, User, UserType};
use crate::hsm::{Proof, proof::SignatureVerdict};

/// Tokens that a device holds at most (`docs/reference/hsm-model.md` 11).
pub const TOKENS_MAX: usize = 1_024;

/// Seconds for which a token is valid.
pub const VALIDITY: u64 = 600;

/// Bytes of the record of a token (`docs/reference/cloudhsm-cli.md` 8.2).
pub const RECORD_LENGTH: usize = 80;

/// The fewest and the most officers that a quorum can have.
const M_VALUES: std::ops::RangeInclusive<u32> = 2..=8;

/// The operations that a quorum approves (`docs/reference/hsm-model.md` 7.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Service {
    /// Users: create and delete them, set the password of another one.
    Users,
    /// The m values.
    Quorum,
    /// Mutual TLS, on `hsm2m.medium`.
    Cluster,
    /// Signatures with one key.
    KeyUsage,
    /// Wrapping, unwrapping, shares and attributes of one key.
    KeyManagement,
}

impl Service {
    /// The services that have an m value on every device.
    pub const ALL: [Self; 2] = [Self::Users, Self::Quorum];

    /// Returns its number on the device.
    pub const fn number(self) -> u16 {
        match self {
            Self::Users => 3,
            Self::Quorum => 4,
            Self::KeyUsage => 5,
            Self::KeyManagement => 6,
            Self::Cluster => 7,
        }
    }

    /// Finds one of [`Service::ALL`] by its number.
    pub fn find(number: u32) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|service| u32::from(service.number()) == number)
    }
}

/// The number of approvals that each service needs. 1 means that it needs none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct MValues {
    users: u32,
    quorum: u32,
    /// 0 until it is set.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    cluster: u32,
}

impl Default for MValues {
    fn default() -> Self {
        Self {
            users: 1,
            quorum: 1,
            cluster: 0,
        }
    }
}

impl MValues {
    /// Returns true for the values of a device without a quorum, which are not saved.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }

    fn get(self, service: Service) -> u32 {
        match service {
            Service::Users => self.users,
            Service::Quorum => self.quorum,
            Service::Cluster => self.cluster.max(1),
            Service::KeyUsage | Service::KeyManagement => 1,
        }
    }

    fn set(&mut self, service: Service, value: u32) {
        match service {
            Service::Users => self.users = value,
            Service::Quorum => self.quorum = value,
            Service::Cluster => self.cluster = value,
            Service::KeyUsage | Service::KeyManagement => {}
        }
    }
}

/// A token: the right to one operation, once enough officers have approved it. It belongs to the session that asked for
/// it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Token {
    id: u32,
    service: Service,
    user: u32,
    session: SessionHandle,
    issued: LabTime,
    record: Bytes,
    approvers: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    key: Option<u32>,
}

impl Token {
    /// Returns its number on the device.
    pub fn id(&self) -> u32 {
        self.id
    }

    /// Returns what it is for.
    pub fn service(&self) -> Service {
        self.service
    }

    /// Returns the handle of the key that it is for.
    pub fn key(&self) -> Option<u32> {
        self.key
    }

    /// Returns the id of the user who asked for it.
    pub fn user(&self) -> u32 {
        self.user
    }

    /// Returns the session that it belongs to.
    pub fn session(&self) -> SessionHandle {
        self.session
    }

    /// Returns the names of the officers who have approved it.
    pub fn approvers(&self) -> &[String] {
        &self.approvers
    }

    /// Returns the 80 bytes by which tools name it (`docs/reference/cloudhsm-cli.md` 8.2).
    pub fn record(&self) -> &[u8] {
        &self.record.0
    }

    /// Returns the seconds for which it is still valid. A token without any left works until the device needs its
    /// place.
    pub fn seconds_left(&self, now: LabTime) -> u64 {
        let age = now.micros().saturating_sub(self.issued.micros()) / 1_000_000;
        VALIDITY.saturating_sub(age)
    }
}

/// The approval of one officer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Approval {
    /// The officer's type.
    pub user_type: UserType,
    /// The officer's name.
    pub name: String,
    /// The signature over the records of the token on all devices.
    pub proof: Proof,
}

/// Which tokens are deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenScope {
    /// The one with this number.
    One(u32),
    /// Those of the user who is logged in.
    Own,
    /// All of them.
    All,
}

impl Key {
    /// Returns the number of approvals that it needs for a service.
    pub fn approvals(&self, service: Service) -> u32 {
        match service {
            Service::KeyUsage => self.quorum.usage,
            Service::KeyManagement => self.quorum.management,
            Service::Users | Service::Quorum | Service::Cluster => 0,
        }
    }
}

impl Hsm {
    /// Returns the services that have an m value.
    pub fn services(&self) -> &'static [Service] {
        match self.policy.kind {
            DeviceKind::Hsm1 => &Service::ALL,
            DeviceKind::Hsm2m | DeviceKind::Hsm2mNonFips => {
                &[Service::Users, Service::Quorum, Service::Cluster]
            }
        }
    }

    /// Returns the number of approvals that a token needs.
    pub fn approvals_for(&self, token: &Token) -> u32 {
        token
            .key
            .and_then(|key| self.key(key))
            .map_or(self.m_value(token.service), |key| {
                key.approvals(token.service)
            })
    }

    /// Refuses an operation with a key that a quorum must approve and has not.
    pub(super) fn check_key_quorum(
        &self,
        handle: SessionHandle,
        key: &Key,
        service: Service,
    ) -> Result<(), HsmError> {
        let is_approved =
            key.approvals(service) < 2 || self.key_token(handle, key.handle, service).is_some();
        if is_approved {
            Ok(())
        } else {
            Err(HsmError::QuorumMissing)
        }
    }

    /// Uses up the token with which a quorum has approved an operation with a key.
    pub(super) fn spend_key_token(&mut self, handle: SessionHandle, key: u32, service: Service) {
        if let Some(index) = self.key_token(handle, key, service) {
            self.tokens.remove(index);
        }
    }

    /// Returns the place of an approved token of this session for a key.
    fn key_token(&self, handle: SessionHandle, key: u32, service: Service) -> Option<usize> {
        let is_meant = |token: &Token| {
            (token.session, token.key, token.service) == (handle, Some(key), service)
        };
        self.tokens
            .iter()
            .position(|token| is_meant(token) && !token.approvers.is_empty())
    }

    /// Returns the number of approvals that a service needs; 1 where it needs none.
    pub fn m_value(&self, service: Service) -> u32 {
        self.m_values.get(service)
    }

    /// Returns the tokens, the oldest first.
    pub fn tokens(&self) -> &[Token] {
        &self.tokens
    }

    /// Returns the number of the device in its cluster, which tools print as `Node`.
    pub fn node_id(&self) -> u32 {
        self.node_id
    }

    /// Refuses an operation that a quorum must approve and has not.
    pub(super) fn check_quorum(
        &self,
        handle: SessionHandle,
        service: Service,
    ) -> Result<(), HsmError> {
        let m = self.m_value(service);
        if m < 2 || self.approved_token(handle, service, m).is_some() {
            Ok(())
        } else {
            Err(HsmError::QuorumMissing)
        }
    }

    /// Uses up the token with which a quorum has approved an operation. Where none is needed, there is none.
    pub(super) fn spend_token(&mut self, handle: SessionHandle, service: Service) {
        if let Some(index) = self.approved_token(handle, service, self.m_value(service)) {
            self.tokens.remove(index);
        }
    }

    /// Returns the place of a token of this session that enough officers have approved.
    fn approved_token(
        &self,
        handle: SessionHandle,
        service: Service,
        approvals: u32,
    ) -> Option<usize> {
        let is_approved = |token: &Token| {
            token.session == handle
                && token.service == service
                && token.approvers.len() >= approvals as usize
        };
        self.tokens.iter().position(is_approved)
    }

    /// Decides about a new m value (`docs/reference/hsm-model.md` 7.2).
    pub(super) fn check_m_value(
        &self,
        handle: SessionHandle,
        service: Service,
        value: u32,
    ) -> Result<(), HsmError> {
        let officers = self
            .users
            .iter()
            .filter(|user| user.user_type().is_officer())
            .count();
        if !M_VALUES.contains(&value) || value as usize > officers {
            return Err(HsmError::InvalidInput);
        }
        if !self.services().contains(&service) {
            return Err(HsmError::BadService);
        }
        match self.approvals_for_change(service) {
            0 => Ok(()),
            approvals
                if self
                    .approved_token(handle, Service::Quorum, approvals)
                    .is_some() =>
            {
                Ok(())
            }
            _ => Err(HsmError::QuorumMissing),
        }
    }

    /// Returns the number of approvals that a change of an m value needs; 0 for one that needs no token.
    fn approvals_for_change(&self, service: Service) -> u32 {
        let (guard, present) = (self.m_value(Service::Quorum), self.m_value(service));
        if guard < 2 && present < 2 {
            0
        } else {
            guard.max(present)
        }
    }

    pub(super) fn set_m_value(&mut self, handle: SessionHandle, service: Service, value: u32) {
        if let Some(index) =
            self.approved_token(handle, Service::Quorum, self.approvals_for_change(service))
        {
            self.tokens.remove(index);
        }
        self.m_values.set(service, value);
    }

    /// Refuses a token that nobody needs, and one for which there is no room.
    pub(super) fn check_new_token(&self, at: LabTime, service: Service) -> Result<(), HsmError> {
        if self.m_value(service) < 2 {
            return Err(HsmError::QuorumNotEnabled);
        }
        self.check_room_for_token(at)
    }

    pub(super) fn check_room_for_token(&self, at: LabTime) -> Result<(), HsmError> {
        let is_expired = |token: &Token| token.seconds_left(at) == 0;
        if self.tokens.len() < TOKENS_MAX || self.tokens.iter().any(is_expired) {
            return Ok(());
        }
        Err(HsmError::TooManyTokens)
    }

    /// Adds a token of the user who is logged in. An expired one makes room for it where the device is full.
    pub(super) fn new_token(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        service: Service,
        key: Option<u32>,
    ) -> Result<Token, HsmError> {
        let user = self.logged_in(handle).ok_or(HsmError::NotLoggedIn)?;
        let (id, user, name) = (
            self.last_token.saturating_add(1),
            user.id(),
            user.name().to_owned(),
        );
        if self.tokens.len() >= TOKENS_MAX
            && let Some(index) = self
                .tokens
                .iter()
                .position(|token| token.seconds_left(at) == 0)
        {
            self.tokens.remove(index);
        }
        let mut record = Bytes(self.record_of(at, handle, service.number(), id, &name));
        // `docs/reference/cloudhsm-cli-keys.md` 7.3.
        if let Some(key) = key {
            record.0[1] = 2;
            record.0[12..16].copy_from_slice(&key.to_be_bytes());
        }
        let token = Token {
            id,
            service,
            user,
            session: handle,
            issued: at,
            record,
            approvers: Vec::new(),
            key,
        };
        self.last_token = id;
        self.tokens.push(token.clone());
        Ok(token)
    }

    /// Returns a record in the published form: 80 bytes, big-endian, with bytes that no other record has.
    fn record_of(
        &self,
        at: LabTime,
        handle: SessionHandle,
        service: u16,
        id: u32,
        user: &str,
    ) -> Vec<u8> {
        let mut record = Vec::with_capacity(RECORD_LENGTH);
        record.extend(1_u16.to_be_bytes());
        record.extend(service.to_be_bytes());
        record.extend(id.to_be_bytes());
        record.extend([0; 8]);
        let own = format!("{} {handle} {service} {id} {}", self.id, at.micros());
        record.extend(&Sha256::digest(own)[..16]);
        record.extend(
            user.as_bytes()
                .iter()
                .copied()
                .chain(std::iter::repeat(0))
                .take(32),
        );
        record.extend((at.unix_micros() / 1_000_000).to_be_bytes());
        record.extend([0; 8]);
        record
    }

    /// Decides about the approvals for a token of this session. `records` holds its record on every device.
    pub(super) fn check_approvals(
        &self,
        handle: SessionHandle,
        records: &[u8],
        approvals: &[Approval],
    ) -> Result<(), HsmError> {
        let token = &self.tokens[self
            .token_in(handle, records)
            .ok_or(HsmError::NoSuchToken)?];
        let digest = Sha256::digest(records);
        for (
            index,
            Approval {
                user_type,
                name,
                proof,
            },
        ) in approvals.iter().enumerate()
        {
            let approver = self.user(*user_type, name).ok_or(HsmError::NoSuchUser)?;
            let is_same = |other: &Approval| approver.is(other.user_type, &other.name);
            if approvals[..index].iter().any(is_same) {
                return Err(HsmError::InvalidInput);
            }
            let may_approve = match token.key {
                Some(key) => self.key(key).is_some_and(|key| key.serves(approver)),
                None => approver.user_type().is_officer(),
            };
            let key = approver.quorum_key().filter(|_| may_approve);
            if !is_key(key.ok_or(HsmError::NoSuchUser)?, proof) {
                return Err(HsmError::BadSignature);
            }
            if proof.verdict != SignatureVerdict::Valid || proof.digest.0 != digest[..] {
                return Err(HsmError::BadSignature);
            }
        }
        if approvals.len() < self.approvals_for(token) as usize {
            Err(HsmError::QuorumMissing)
        } else {
            Ok(())
        }
    }

    pub(super) fn approve(
        &mut self,
        handle: SessionHandle,
        records: &[u8],
        approvals: &[Approval],
    ) {
        let names = |approval: &Approval| {
            self.user(approval.user_type, &approval.name)
                .map_or(approval.name.clone(), |user| user.name().to_owned())
        };
        let names = approvals.iter().map(names).collect();
        if let Some(index) = self.token_in(handle, records) {
            self.tokens[index].approvers = names;
        }
    }

    /// Returns the place of the token of this session whose record is among these.
    fn token_in(&self, handle: SessionHandle, records: &[u8]) -> Option<usize> {
        let is_among = |token: &Token| {
            records
                .chunks(RECORD_LENGTH)
                .any(|record| record == token.record())
        };
        self.tokens
            .iter()
            .position(|token| token.session == handle && is_among(token))
    }

    /// Returns true if such a token is there.
    pub(super) fn has_token(&self, scope: TokenScope) -> bool {
        match scope {
            TokenScope::One(id) => self.tokens.iter().any(|token| token.id == id),
            TokenScope::Own | TokenScope::All => true,
        }
    }

    pub(super) fn delete_tokens(&mut self, handle: SessionHandle, scope: TokenScope) {
        let user = self.logged_in(handle).map(User::id);
        self.tokens.retain(|token| match scope {
            TokenScope::One(id) => token.id != id,
            TokenScope::Own => Some(token.user) != user,
            TokenScope::All => false,
        });
    }

    /// Removes the tokens that are no longer valid, as a device does when it needs their place.
    pub fn purge_tokens(&mut self, now: LabTime) {
        self.tokens.retain(|token| token.seconds_left(now) > 0);
    }

    /// Returns a new record whose digest a second factor signs, and remembers it for the session.
    pub(super) fn new_challenge(&mut self, at: LabTime, handle: SessionHandle) -> Vec<u8> {
        let user = self.logged_in(handle).map_or("", User::name).to_owned();
        let record = self.record_of(at, handle, 0, 0, &user);
        let digest = Bytes(Sha256::digest(&record).to_vec());
        if let Some(session) = self
            .sessions
            .iter_mut()
            .find(|session| session.handle == handle)
        {
            session.challenge = Some(digest);
        }
        record
    }

    /// Decides about the signature of a second factor over the challenge of the session.
    pub(super) fn check_factor(
        &self,
        handle: SessionHandle,
        proof: &Proof,
    ) -> Result<(), HsmError> {
        let challenge = self
            .session(handle)
            .and_then(|session| session.challenge.as_ref());
        match proof.verdict == SignatureVerdict::Valid && challenge == Some(&proof.digest) {
            true => Ok(()),
            false => Err(HsmError::BadAuthenticationData),
        }
    }

    /// Decides about the login of a user who may have two-factor authentication. Without it the second factor does not
    /// matter.
    pub(super) fn check_second_factor(
        &self,
        handle: SessionHandle,
        user: &User,
        factor: Option<&Proof>,
    ) -> Result<(), HsmError> {
        let Some(key) = user.two_factor() else {
            return Ok(());
        };
        let proof = factor.ok_or(HsmError::LoginFailure)?;
        self.check_factor(handle, proof)?;
        if is_key(key, proof) {
            Ok(())
        } else {
            Err(HsmError::BadAuthenticationData)
        }
    }
}

/// Returns true if a signature was compared with this key.
fn is_key(key: &PublicKey, proof: &Proof) -> bool {
    key.pem() == Some(&proof.key)
}
