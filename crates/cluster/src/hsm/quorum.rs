//! Quorum (M of N) authentication (`docs/reference/hsm-model.md` §7).
//!
//! Each [`Service`] has an M value, which is the number of approvals that its operations require.
//! To perform one of those operations, a user requests a [`Token`], collects an [`Approval`] from
//! each approver, and submits them. The operation then spends the token, so it can't be reused.

use dojo_base::{bytes::Bytes, clock::LabTime, reason::Reason, saved};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::{Hsm, HsmError, HsmType, Key, PublicKey, SessionHandle, User, UserType};
use crate::hsm::{Proof, proof::SignatureVerdict};

/// The maximum number of quorum tokens on one HSM (`docs/reference/hsm-model.md` §11).
pub const TOKENS_MAX: usize = 1_024;

/// The number of seconds before a newly issued quorum token expires.
pub const TOKEN_LIFETIME_SECONDS: u64 = 600;

/// The length in bytes of the binary record that identifies a quorum token
/// (`docs/reference/cloudhsm-cli.md` §8.2).
pub(crate) const RECORD_LENGTH: usize = 80;

/// The smallest M value (number of required approvals) that enables quorum authentication.
const QUORUM_MIN: u32 = 2;

/// The valid range for a service's M value (the number of approvals it requires).
const M_VALUES: std::ops::RangeInclusive<u32> = QUORUM_MIN..=8;

/// A group of operations that can require quorum approval (`docs/reference/hsm-model.md` §7.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Service {
    /// The quorum service for creating users, deleting users, and changing another user's password.
    Users,
    /// The quorum service for changing M values (the number of approvals that a service requires).
    Quorum,
    /// The quorum service for changing mutual TLS settings. It exists only on `hsm2m.medium`.
    Cluster,
    /// The quorum service for signing with a particular key.
    KeyUsage,
    /// The quorum service for wrapping, unwrapping, sharing, or modifying a particular key.
    KeyManagement,
}

impl Service {
    /// The services that support quorum authentication on every HSM type.
    pub const ALL: [Self; 2] = [Self::Users, Self::Quorum];

    /// Returns the number that identifies the service in CMU commands and token records.
    pub const fn number(self) -> u16 {
        match self {
            Self::Users => 3,
            Self::Quorum => 4,
            Self::KeyUsage => 5,
            Self::KeyManagement => 6,
            Self::Cluster => 7,
        }
    }

    /// Looks up a service by the number used in CMU commands. Returns `None` unless the service is
    /// in [`Service::ALL`], meaning that every HSM type supports it.
    pub fn from_number(number: u32) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|service| u32::from(service.number()) == number)
    }
}

/// The number of approvals that each service requires. A value of 1 means that quorum is off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct MValues {
    users: u32,
    quorum: u32,
    /// The M value for `Service::Cluster`. It's 0 until first set, and `get` treats 0 as 1.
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
    /// Returns `true` if no quorum has been configured, in which case the M values aren't saved.
    pub(super) fn is_default(&self) -> bool {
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

    pub(super) fn set(&mut self, service: Service, value: u32) {
        match service {
            Service::Users => self.users = value,
            Service::Quorum => self.quorum = value,
            Service::Cluster => self.cluster = value,
            Service::KeyUsage | Service::KeyManagement => {}
        }
    }
}

/// A quorum token, which authorizes one operation once it has enough approvals.
///
/// Only the session that requested a token can use it.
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
    /// Returns the token's ID, which is unique only within one HSM.
    pub fn id(&self) -> u32 {
        self.id
    }

    /// Returns the group of operations that the token can be spent on.
    pub fn service(&self) -> Service {
        self.service
    }

    /// Returns the handle of the key that the token applies to, or `None` if the token is for an
    /// administrative service.
    pub fn key(&self) -> Option<u32> {
        self.key
    }

    /// Returns the ID of the user who requested the token.
    pub fn user(&self) -> u32 {
        self.user
    }

    /// Returns the session that requested the token. No other session can use the token.
    pub fn session(&self) -> SessionHandle {
        self.session
    }

    /// Returns the approvers' names, or an empty slice if the token hasn't been approved yet.
    pub fn approvers(&self) -> &[String] {
        &self.approvers
    }

    /// Returns the 80-byte record that identifies the token to tools
    /// (`docs/reference/cloudhsm-cli.md` §8.2).
    pub fn record(&self) -> &[u8] {
        &self.record.0
    }

    /// Returns the number of seconds until the token expires, or 0 if it already has.
    ///
    /// An expired token keeps working until the HSM evicts it to make room for a new one.
    pub fn seconds_left(&self, now: LabTime) -> u64 {
        let age = now.micros().saturating_sub(self.issued.micros()) / 1_000_000;
        TOKEN_LIFETIME_SECONDS.saturating_sub(age)
    }
}

/// One user's signed approval of a quorum token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Approval {
    /// The approver's user type: CO for administrative operations, or CU for key operations.
    pub user_type: UserType,
    /// The approver's username, which is case-insensitive.
    pub name: String,
    /// The result of verifying the approver's signature. The signed data is the concatenation of
    /// the token's records, one from each HSM.
    pub proof: Proof,
}

/// Selects the quorum tokens to delete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenScope {
    /// Selects only the quorum token with this ID.
    One(u32),
    /// Selects the quorum tokens that the logged-in user requested.
    Own,
    /// Selects every quorum token on the HSM, no matter who requested it.
    All,
}

impl Key {
    /// Returns the number of approvals that this key requires for `service`. A value below 2 means
    /// that none are required.
    pub fn required_approvals(&self, service: Service) -> u32 {
        match service {
            Service::KeyUsage => self.quorum.usage,
            Service::KeyManagement => self.quorum.management,
            Service::Users | Service::Quorum | Service::Cluster => 0,
        }
    }
}

impl Hsm {
    /// Returns the services that support quorum authentication on this HSM type.
    pub fn services(&self) -> &'static [Service] {
        match self.policy.hsm_type {
            HsmType::Hsm1 => &Service::ALL,
            HsmType::Hsm2m | HsmType::Hsm2mNonFips => {
                &[Service::Users, Service::Quorum, Service::Cluster]
            }
        }
    }

    /// Returns the number of approvals that `token` requires. This is the key's quorum setting if
    /// the token applies to a key, and the service's M value otherwise.
    pub fn required_approvals(&self, token: &Token) -> u32 {
        match token.key.and_then(|handle| self.key(handle)) {
            Some(key) => key.required_approvals(token.service),
            None => self.m_value(token.service),
        }
    }

    /// Checks that the session has an approved token for `key`, if the key requires one.
    pub(super) fn check_key_quorum(
        &self,
        handle: SessionHandle,
        key: &Key,
        service: Service,
    ) -> Result<(), HsmError> {
        let is_approved = key.required_approvals(service) < QUORUM_MIN
            || self.find_key_token(handle, key.handle, service).is_some();
        if is_approved {
            Ok(())
        } else {
            Err(HsmError::QuorumMissing)
        }
    }

    /// Removes the session's approved token for `key`, if any, so that it can't be used again.
    pub(super) fn spend_key_token(&mut self, handle: SessionHandle, key: u32, service: Service) {
        if let Some(index) = self.find_key_token(handle, key, service) {
            self.tokens.remove(index);
        }
    }

    fn find_key_token(&self, handle: SessionHandle, key: u32, service: Service) -> Option<usize> {
        self.tokens.iter().position(|token| {
            token.session == handle
                && token.key == Some(key)
                && token.service == service
                && !token.approvers.is_empty()
        })
    }

    /// Returns the number of approvals that `service` requires, or 1 if quorum is off for it.
    pub fn m_value(&self, service: Service) -> u32 {
        self.m_values.get(service)
    }

    /// Returns the unspent quorum tokens from all sessions, oldest first.
    pub fn tokens(&self) -> &[Token] {
        &self.tokens
    }

    /// Returns the HSM's number within its cluster, which tools print as `Node`.
    pub fn node_id(&self) -> u32 {
        self.node_id
    }

    /// Checks that the session has an approved token for `service`, if the service requires one.
    pub(super) fn check_quorum(
        &self,
        handle: SessionHandle,
        service: Service,
    ) -> Result<(), HsmError> {
        let required = self.m_value(service);
        if required < QUORUM_MIN
            || self
                .find_approved_token(handle, service, required)
                .is_some()
        {
            Ok(())
        } else {
            Err(HsmError::QuorumMissing)
        }
    }

    /// Removes the session's approved token for `service`, if any, so that it can't be used again.
    pub(super) fn spend_token(&mut self, handle: SessionHandle, service: Service) {
        if let Some(index) = self.find_approved_token(handle, service, self.m_value(service)) {
            self.tokens.remove(index);
        }
    }

    fn find_approved_token(
        &self,
        handle: SessionHandle,
        service: Service,
        approvals: u32,
    ) -> Option<usize> {
        self.tokens.iter().position(|token| {
            token.session == handle
                && token.service == service
                && token.approvers.len() >= approvals as usize
        })
    }

    /// Checks that the session can set `service`'s M value (the number of approvals it requires) to
    /// `value` (`docs/reference/hsm-model.md` §7.2).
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

        let required = self.approvals_for_change(service);
        if required > 0
            && self
                .find_approved_token(handle, Service::Quorum, required)
                .is_none()
        {
            return Err(HsmError::QuorumMissing);
        }
        Ok(())
    }

    /// Returns how many approvals it takes to change a service's M value, or 0 if no token is
    /// needed. This is the larger of the current M values of `service` and `Service::Quorum`.
    fn approvals_for_change(&self, service: Service) -> u32 {
        let required = self.m_value(Service::Quorum).max(self.m_value(service));
        if required < QUORUM_MIN { 0 } else { required }
    }

    pub(super) fn set_m_value(&mut self, handle: SessionHandle, service: Service, value: u32) {
        if let Some(index) =
            self.find_approved_token(handle, Service::Quorum, self.approvals_for_change(service))
        {
            self.tokens.remove(index);
        }
        self.m_values.set(service, value);
    }

    /// Checks that quorum is on for `service` and that the HSM has room for another token.
    pub(super) fn check_new_token(&self, at: LabTime, service: Service) -> Result<(), HsmError> {
        if self.m_value(service) < QUORUM_MIN {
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

    /// Issues a token to the logged-in user. If the token table is full, evicts an expired token.
    pub(super) fn new_token(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        service: Service,
        key: Option<u32>,
    ) -> Result<Token, HsmError> {
        let user = self.logged_in(handle).ok_or(HsmError::NotLoggedIn)?;
        let user_id = user.id();
        let user_name = user.name().to_owned();
        let id = self.last_token.saturating_add(1);

        if self.tokens.len() >= TOKENS_MAX
            && let Some(index) = self
                .tokens
                .iter()
                .position(|token| token.seconds_left(at) == 0)
        {
            self.tokens.remove(index);
        }

        let mut record = self.build_record(at, handle, service.number(), id, &user_name);
        // If the token is for a key, its record has version 2 and includes the key handle
        // (`docs/reference/cloudhsm-cli-keys.md` §7.3).
        if let Some(key) = key {
            record[1] = 2;
            record[12..16].copy_from_slice(&key.to_be_bytes());
        }

        let token = Token {
            id,
            service,
            user: user_id,
            session: handle,
            issued: at,
            record: Bytes(record),
            approvers: Vec::new(),
            key,
        };
        self.last_token = id;
        self.tokens.push(token.clone());
        Ok(token)
    }

    /// Builds the 80-byte, big-endian record for a token or a two-factor challenge
    /// (`docs/reference/cloudhsm-cli.md` §8.2).
    pub(super) fn build_record(
        &self,
        at: LabTime,
        handle: SessionHandle,
        service: u16,
        id: u32,
        user: &str,
    ) -> Vec<u8> {
        let nonce_seed = format!("{} {handle} {service} {id} {}", self.id, at.micros());
        let padded_name = user.bytes().chain(std::iter::repeat(0)).take(32);
        let unix_seconds = at.unix_micros() / 1_000_000;

        let mut record = Vec::with_capacity(RECORD_LENGTH);
        record.extend(1_u16.to_be_bytes()); // Version
        record.extend(service.to_be_bytes());
        record.extend(id.to_be_bytes());
        record.extend([0; 8]); // Key handle
        record.extend(&Sha256::digest(nonce_seed)[..16]);
        record.extend(padded_name);
        record.extend(unix_seconds.to_be_bytes());
        record.extend([0; 8]);
        record
    }

    /// Checks that one of the session's quorum tokens has enough `approvals` and that all of them
    /// are valid. `records` holds the token's record from each HSM, concatenated.
    pub(super) fn check_approvals(
        &self,
        handle: SessionHandle,
        records: &[u8],
        approvals: &[Approval],
    ) -> Result<(), HsmError> {
        let token_index = self
            .find_token_by_record(handle, records)
            .ok_or(HsmError::NoSuchToken)?;
        let token = &self.tokens[token_index];
        let digest = Sha256::digest(records);

        for (index, approval) in approvals.iter().enumerate() {
            let quorum_key = self
                .approver_key(token, approval, &approvals[..index])
                .map_err(|reason| match reason {
                    Reason::ApproverRepeated => HsmError::InvalidInput,
                    _ => HsmError::NoSuchUser,
                })?;
            let proof = &approval.proof;
            if !proof.uses_key(quorum_key)
                || proof.verdict != SignatureVerdict::Valid
                || proof.digest.0 != digest[..]
            {
                return Err(HsmError::BadSignature);
            }
        }

        if approvals.len() < self.required_approvals(token) as usize {
            Err(HsmError::QuorumMissing)
        } else {
            Ok(())
        }
    }

    /// Returns the public key that verifies `approval`, or the reason that its user can't approve
    /// `token` after the `earlier` approvals.
    fn approver_key(
        &self,
        token: &Token,
        approval: &Approval,
        earlier: &[Approval],
    ) -> Result<&PublicKey, Reason> {
        let approver = self
            .user(approval.user_type, &approval.name)
            .ok_or(Reason::ApproverUnknown)?;
        if earlier.iter().any(|it| approver.is(it.user_type, &it.name)) {
            return Err(Reason::ApproverRepeated);
        }
        let may_approve = match token.key {
            Some(key) => self.key(key).is_some_and(|key| key.is_usable_by(approver)),
            None => approver.user_type().is_officer(),
        };
        if !may_approve {
            return Err(Reason::ApproverNotAllowed);
        }
        approver.quorum_key().ok_or(Reason::ApproverUnregistered)
    }

    /// Says what's wrong with an approver, if that's why this HSM returned `error` for `approvals`.
    /// The error alone doesn't tell, because several problems share it.
    pub(crate) fn approver_problem(
        &self,
        error: HsmError,
        records: &[u8],
        approvals: &[Approval],
    ) -> Option<Reason> {
        if !matches!(error, HsmError::NoSuchUser | HsmError::InvalidInput) {
            return None;
        }
        let token = self.tokens.iter().find(|token| {
            records
                .chunks(RECORD_LENGTH)
                .any(|record| record == token.record())
        })?;
        approvals.iter().enumerate().find_map(|(index, approval)| {
            self.approver_key(token, approval, &approvals[..index])
                .err()
        })
    }

    pub(super) fn approve(
        &mut self,
        handle: SessionHandle,
        records: &[u8],
        approvals: &[Approval],
    ) {
        let names = approvals
            .iter()
            .map(|approval| {
                self.user(approval.user_type, &approval.name)
                    .map_or(approval.name.as_str(), User::name)
                    .to_owned()
            })
            .collect();
        if let Some(index) = self.find_token_by_record(handle, records) {
            self.tokens[index].approvers = names;
        }
    }

    /// Returns the index of the token that belongs to this session and appears in `records`.
    /// `records` holds one record from each HSM, concatenated.
    fn find_token_by_record(&self, handle: SessionHandle, records: &[u8]) -> Option<usize> {
        self.tokens.iter().position(|token| {
            token.session == handle
                && records
                    .chunks(RECORD_LENGTH)
                    .any(|record| record == token.record())
        })
    }

    /// Returns `false` only if `scope` is a token ID that doesn't exist. It isn't an error for
    /// `Own` or `All` to match no tokens.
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

    /// Removes all expired tokens, simulating the eviction that happens when an HSM runs out of
    /// room for them.
    pub fn purge_tokens(&mut self, now: LabTime) {
        self.tokens.retain(|token| token.seconds_left(now) > 0);
    }
}
