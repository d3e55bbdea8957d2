//! Changes that the simulator makes to an HSM directly: setting up a lesson, restoring a backup,
//! and simulating a login from another machine.
//!
//! Simulated logins appear in the audit log like any other login, so that the log stays consistent
//! with the HSM's state. Lesson setup isn't logged.

use std::rc::Rc;

use dojo_base::clock::LabTime;

use super::{
    AuditLog, AuditResponse, Card, Client, FIRST_SESSION, Hsm, HsmError, Key, MutualTls, Opcode,
    Operation, PublicKey, SETUP_SESSION, Service, Session, User, UserType,
    perform::{AuditSubject, audit_identity},
};
use crate::secret::Secret;

impl Hsm {
    /// Sets a user's password and turns off two-factor authentication. Creates the user if they
    /// don't exist.
    ///
    /// Always returns `true`, to match the other setup methods, which return whether they
    /// succeeded.
    pub fn set_user_password(&mut self, user_type: UserType, name: &str, password: Secret) -> bool {
        match self.user_mut(user_type, name) {
            Some(user) => {
                user.set_password(password);
                user.end_two_factor();
            }
            None => self.add_user(User::new(
                self.next_user_id(),
                user_type,
                name,
                Some(password),
            )),
        }
        true
    }

    /// Removes the crypto users, keys, and sessions. The admins and settings stay.
    pub(crate) fn clear_contents(&mut self) {
        Rc::make_mut(&mut self.users).retain(|user| user.user_type() != UserType::Cu);
        self.keys = Default::default();
        self.sessions.clear();
    }

    /// Deletes a user without any authorization checks. Returns `false` if there's no such user.
    pub fn remove_user(&mut self, user_type: UserType, name: &str) -> bool {
        let found = self.user(user_type, name).is_some();
        self.delete_user(user_type, name);
        found
    }

    /// Overwrites a user's count of failed logins. Returns `false` if there's no such user.
    pub fn set_login_failures(&mut self, user_type: UserType, name: &str, failures: u32) -> bool {
        let Some(user) = self.user_mut(user_type, name) else {
            return false;
        };
        user.set_failures(failures);
        true
    }

    /// Sets a user's quorum key without requiring a signature. Returns `false` if there's no such
    /// user.
    pub fn register_quorum_key(&mut self, user_type: UserType, name: &str, key: PublicKey) -> bool {
        let Some(user) = self.user_mut(user_type, name) else {
            return false;
        };
        user.register_quorum_key(key);
        true
    }

    /// Turns on two-factor authentication for a user, if they exist, without requiring a signature.
    pub fn register_two_factor_key(&mut self, user_type: UserType, name: &str, key: PublicKey) {
        if let Some(user) = self.user_mut(user_type, name) {
            user.register_two_factor_key(key);
        }
    }

    /// Replaces all of the keys without checking their owners. `keys` must be sorted by handle, and
    /// new keys get handles above `last_handle`.
    pub fn replace_keys(&mut self, keys: Vec<Rc<Key>>, last_handle: u32) {
        self.keys = keys.into();
        self.last_key = last_handle;
    }

    /// Replaces the mutual TLS settings without any authorization checks.
    pub fn replace_mutual_tls(&mut self, settings: MutualTls) {
        self.mutual_tls = Rc::new(settings);
    }

    /// Sets a service's M value without checking that there are enough approvers.
    pub fn require_approvals(&mut self, service: Service, count: u32) {
        self.m_values.set(service, count);
    }

    /// Creates a new HSM as if restored from a backup of this one
    /// (`docs/reference/hsm-model.md` §2.4).
    ///
    /// The new HSM has the same users (with their IDs and failure counters), token keys, policy,
    /// and quorum settings. It has no sessions, and its audit log starts with the restore events.
    #[must_use]
    pub fn restored(&self, id: String, card: Card, at: LabTime) -> Self {
        let mut hsm = Self {
            id,
            policy: self.policy.clone(),
            users: self.users.clone(),
            sessions: Vec::new(),
            next_session: FIRST_SESSION,
            reboot_counter: self.reboot_counter,
            log: AuditLog::default(),
            last_user: self.last_user,
            card,
            unclaimed: self.unclaimed,
            owner: self.owner.clone(),
            node_id: 0,
            m_values: self.m_values,
            tokens: Vec::new(),
            last_token: 0,
            keys: self.keys.clone(),
            last_key: self.last_key,
            mutual_tls: self.mutual_tls.clone(),
        };
        hsm.remove_session_keys(|_| true);

        for opcode in [Opcode::RestoreBegin, Opcode::RestoreEnd] {
            let subject = AuditSubject::new(opcode, None);
            hsm.record(at, SETUP_SESSION, subject, AuditResponse::success());
        }
        hsm
    }

    /// Returns the next session handle to be assigned. It's higher than every earlier handle.
    pub fn next_session(&self) -> u32 {
        self.next_session
    }

    /// Raises the next session handle to at least `handle`, so that a stale handle from a removed
    /// HSM can't match a session on this HSM.
    pub(crate) fn begin_sessions_at(&mut self, handle: u32) {
        self.next_session = self.next_session.max(handle);
    }

    /// Simulates a login from another machine, without requiring a password.
    ///
    /// These logins all share one session, so each replaces the previous one
    /// (`docs/reference/cmu.md` §8).
    ///
    /// # Errors
    /// Returns one of these errors and leaves the HSM unchanged:
    ///
    /// - [`HsmError::NoSuchUser`] if the user doesn't exist.
    /// - [`HsmError::LoginFailure`] if the user is locked out.
    /// - [`HsmError::NotPermitted`] for the appliance user, whose logins never appear in an audit
    ///   log (`docs/reference/hsm-model.md` §10.1).
    /// - [`HsmError::UserBusy`] if the user is already logged in from another machine.
    pub fn log_in_elsewhere(
        &mut self,
        at: LabTime,
        user_type: UserType,
        name: &str,
    ) -> Result<(), HsmError> {
        let user = self.user(user_type, name).ok_or(HsmError::NoSuchUser)?;
        if self.is_locked(user) {
            return Err(HsmError::LoginFailure);
        }
        if user.user_type() == UserType::Au {
            return Err(HsmError::NotPermitted);
        }

        let id = user.id();
        let subject = AuditSubject::new(Opcode::Login, Some(audit_identity(user)));
        let handle = match self.session_from_elsewhere() {
            Some(session) if session.user == Some(id) => return Err(HsmError::UserBusy),
            Some(session) => session.handle,
            None => self.open_session(Client::ELSEWHERE),
        };

        // Assume that the other machine has a client certificate if it needs one.
        let is_enforced = self.mutual_tls.is_enforced;
        self.change_session(handle, |session| {
            session.has_client_certificate = is_enforced;
        });
        self.encrypt(at, handle);
        self.log_in(handle, user_type, name);
        self.record(at, handle, subject, AuditResponse::success());
        Ok(())
    }

    /// Ends the simulated login from another machine ([`Hsm::log_in_elsewhere`]) and closes its
    /// session. Returns `false` if there was no such login.
    pub fn log_out_elsewhere(&mut self, at: LabTime) -> bool {
        let (closed, remaining): (Vec<Session>, _) = std::mem::take(&mut self.sessions)
            .into_iter()
            .partition(|session| session.client == Client::ELSEWHERE);
        self.sessions = remaining;

        let mut logged_out = false;
        for Session { handle, user, .. } in closed {
            if let Some(user) = user.and_then(|id| self.user_by_id(id)) {
                // Closing a session after a logout isn't logged, so this is the only event.
                let subject = AuditSubject::new(Opcode::Logout, Some(audit_identity(user)));
                self.record(at, handle, subject, AuditResponse::success());
                logged_out = true;
            }
        }
        logged_out
    }

    /// Performs an operation as the user who's logged in from another machine through
    /// [`Hsm::log_in_elsewhere`].
    ///
    /// # Errors
    /// Returns [`HsmError::NotLoggedIn`] if there's no such session, or any error from
    /// [`Hsm::perform`].
    pub fn perform_elsewhere(
        &mut self,
        at: LabTime,
        operation: &Operation,
    ) -> Result<(), HsmError> {
        let session = self.session_from_elsewhere().ok_or(HsmError::NotLoggedIn)?;
        self.perform(at, session.handle, operation)?;
        Ok(())
    }

    /// Returns the user who's logged in from another machine ([`Hsm::log_in_elsewhere`]), if any.
    pub fn logged_in_elsewhere(&self) -> Option<&User> {
        self.sessions()
            .filter(|(client, _)| *client == Client::ELSEWHERE)
            .find_map(|(_, user)| user)
    }

    fn session_from_elsewhere(&self) -> Option<&Session> {
        self.sessions
            .iter()
            .find(|session| session.client == Client::ELSEWHERE)
    }
}
