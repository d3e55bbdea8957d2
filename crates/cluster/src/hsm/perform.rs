//! Applies operations to an HSM and writes their audit events.
//!
//! [`Hsm::perform`] is the entry point. Its authorization checks are in the `rules` module.
//! As on a real HSM, a rejected operation affects only the failure counters and the audit log.

use dojo_base::clock::LabTime;

use super::{
    AuditEvent, AuditResponse, Client, CloseReason, Hsm, HsmError, KeyChange, MaskedUser, NAME_MAX,
    Opcode, Operation, PublicKey, Reply, Service, Session, SessionHandle, User, UserType,
};

/// The parts of an audit event that identify an operation and its target.
pub(super) struct AuditSubject {
    pub opcode: Opcode,
    pub user: Option<(String, UserType)>,
    /// The handles involved in a key operation, as `(private or secret key, public key)`. A handle
    /// is 0 if the operation didn't involve that kind of key.
    pub keys: Option<(u32, u32)>,
}

impl AuditSubject {
    pub(super) fn new(opcode: Opcode, user: Option<(String, UserType)>) -> Self {
        Self {
            opcode,
            user,
            keys: None,
        }
    }
}

impl Hsm {
    /// Opens an unencrypted session. Most operations fail until [`Operation::Encrypt`] is sent.
    pub fn open_session(&mut self, client: Client) -> SessionHandle {
        let handle = SessionHandle(self.next_session);
        self.next_session = self.next_session.wrapping_add(1);
        self.sessions.push(Session {
            handle,
            client,
            user: None,
            encrypted: false,
            challenge: None,
            has_client_certificate: false,
        });
        handle
    }

    /// Authorizes an operation, applies it, and records it in the audit log.
    ///
    /// # Errors
    /// Returns an error if the HSM rejects the operation. Rejections are logged too, and a failed
    /// login counts toward locking the user out.
    pub fn perform(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<Reply, HsmError> {
        // Do this first so that the audit event shows the user's state before the operation. For
        // example, a password change turns a PRECO into a CO, but the event must say PRECO.
        let subject = self.audit_subject(handle, operation);
        let outcome = self
            .authorize(at, handle, operation)
            .and_then(|()| self.apply(at, handle, operation));

        let response = match (operation, &outcome) {
            // A bad second factor is counted and logged like a wrong password
            // (`docs/reference/README.md`, "Output and rules").
            (
                Operation::Login {
                    user_type, name, ..
                },
                Err(HsmError::LoginFailure | HsmError::BadAuthenticationData),
            ) => {
                self.count_failure(*user_type, name);
                AuditResponse::from_error(HsmError::LoginFailure)
            }
            // Logging out when no one is logged in doesn't produce an audit event.
            (Operation::Logout, Err(HsmError::NotLoggedIn)) => None,
            (_, Err(error)) => AuditResponse::from_error(*error),
            (_, Ok(_)) => Some(AuditResponse::success()),
        };
        if let Some(subject) = subject
            && let Some(response) = response
        {
            self.record(at, handle, subject, response);
        }

        outcome
    }

    /// Logs an operation as rejected with `error`, without attempting it.
    ///
    /// Nothing is logged if the operation only sets up or closes the session, or if the error has
    /// no response code.
    pub(crate) fn record_rejection(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
        error: HsmError,
    ) {
        if !operation.is_session_control()
            && let Some(subject) = self.audit_subject(handle, operation)
            && let Some(response) = AuditResponse::from_error(error)
        {
            self.record(at, handle, subject, response);
        }
    }

    /// Closes all of `client`'s sessions. Call this when the client's process has died.
    pub fn drop_client(&mut self, at: LabTime, client: Client) {
        let handles: Vec<_> = self
            .sessions
            .iter()
            .filter(|session| session.client == client)
            .map(|session| session.handle)
            .collect();
        for handle in handles {
            self.close(at, handle, CloseReason::Lost);
        }
    }

    /// Enables end-to-end encryption for the session and records an audit event. Does nothing if
    /// the session is already encrypted.
    pub(super) fn encrypt(&mut self, at: LabTime, handle: SessionHandle) {
        if !self.is_encrypted(handle) {
            self.change_session(handle, |session| session.encrypted = true);
            let subject = AuditSubject::new(Opcode::EncryptSession, None);
            self.record(at, handle, subject, AuditResponse::success());
        }
    }

    /// Closes a session, recording an audit event only if a user was still logged in.
    fn close(&mut self, at: LabTime, handle: SessionHandle, reason: CloseReason) {
        let user = self.logged_in(handle).map(audit_identity);
        self.end_login(handle);
        self.sessions.retain(|session| session.handle != handle);

        if user.is_some() {
            let subject = AuditSubject::new(close_opcode(reason), user);
            self.record(at, handle, subject, AuditResponse::success());
        }
    }

    /// Returns the username that would appear in the operation's audit event, if any.
    pub(crate) fn audited_user_name(
        &self,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Option<String> {
        self.audit_subject(handle, operation)?
            .user
            .map(|(name, _)| name)
    }

    /// Returns the opcode and target to record in the operation's audit event, or `None` if
    /// `perform` shouldn't log the operation.
    fn audit_subject(&self, handle: SessionHandle, operation: &Operation) -> Option<AuditSubject> {
        let as_entered = |user_type: UserType, name: &str| Some((name.to_owned(), user_type));
        let as_stored = |user_type: UserType, name: &str| match self.user(user_type, name) {
            Some(user) => Some(audit_identity(user)),
            None => as_entered(user_type, name),
        };

        let (opcode, user) = match operation {
            Operation::Login {
                user_type, name, ..
            } => (Opcode::Login, as_entered(*user_type, name)),
            Operation::Logout => (Opcode::Logout, self.logged_in(handle).map(audit_identity)),
            Operation::ChangePassword {
                user_type, name, ..
            } => (Opcode::ChangePassword, as_stored(*user_type, name)),
            Operation::CreateUser {
                user_type, name, ..
            } => {
                let user_type = created_type(*user_type);
                (create_opcode(user_type), as_entered(user_type, name))
            }
            Operation::DeleteUser { user_type, name } => {
                (Opcode::DeleteUser, as_stored(*user_type, name))
            }
            Operation::RestoreUser(user) => {
                (create_opcode(user.user_type()), Some(audit_identity(user)))
            }
            Operation::ExtractUser { id } => (
                Opcode::ExtractUser,
                self.user_by_id(*id).map(audit_identity),
            ),
            Operation::InsertUser(MaskedUser(user)) => {
                (Opcode::InsertUser, Some(audit_identity(user)))
            }
            Operation::SetMValue { .. } => (Opcode::SetMValue, None),
            Operation::GetToken { .. } => (Opcode::GetToken, None),
            Operation::ApproveToken { .. } => (Opcode::ApproveToken, None),
            Operation::DeleteTokens(_) => (Opcode::DeleteToken, None),
            Operation::Key(operation) => return self.key_audit_subject(*operation),
            // AWS hasn't published audit events for `Mtls`, `Challenge`, or `RegisterQuorumKey`.
            // `Encrypt` and `Close` are logged by the `encrypt` and `close` methods.
            Operation::Mtls(_)
            | Operation::Challenge
            | Operation::RegisterQuorumKey { .. }
            | Operation::Encrypt
            | Operation::Close(_) => return None,
        };
        Some(AuditSubject::new(opcode, user))
    }

    /// Applies an operation that has already been authorized.
    fn apply(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<Reply, HsmError> {
        match operation {
            Operation::Login {
                user_type, name, ..
            } => self.log_in(handle, *user_type, name),
            Operation::Logout => {
                self.end_login(handle);
                self.change_session(handle, |session| session.user = None);
            }
            Operation::ChangePassword {
                user_type,
                name,
                password,
                keys,
            } => {
                if self.needs_quorum(handle, *user_type, name) {
                    self.spend_token(handle, Service::Users);
                }
                if let Some(user) = self.user_mut(*user_type, name) {
                    user.set_password((*password).clone());
                    user.change_keys(*keys);
                }
            }
            Operation::CreateUser {
                user_type,
                name,
                password,
                second_factor,
            } => {
                self.spend_token(handle, Service::Users);
                let id = self.next_user_id();
                let user_type = created_type(*user_type);
                let mut user = User::new(id, user_type, name, Some((*password).clone()));
                if let Some(proof) = second_factor {
                    user.change_keys(KeyChange::Register {
                        proof,
                        rotates_quorum: true,
                    });
                }
                self.add_user(user);
            }
            Operation::DeleteUser { user_type, name } => {
                self.spend_token(handle, Service::Users);
                self.delete_user(*user_type, name);
            }
            Operation::RestoreUser(user) => self.import_user((*user).clone()),
            Operation::ExtractUser { id } => {
                let user = self.user_by_id(*id).ok_or(HsmError::NoSuchUser)?;
                return Ok(Reply::MaskedUser(MaskedUser(user.clone())));
            }
            Operation::InsertUser(MaskedUser(user)) => {
                let mut user = user.clone();
                user.clear_failures();
                self.import_user(user);
            }
            Operation::Challenge => return Ok(Reply::Challenge(self.new_challenge(at, handle))),
            Operation::RegisterQuorumKey {
                user_type,
                name,
                proof,
            } => {
                if let Some(user) = self.user_mut(*user_type, name) {
                    user.register_quorum_key(PublicKey::new(&proof.key));
                }
            }
            Operation::SetMValue { service, value } => self.set_m_value(handle, *service, *value),
            Operation::GetToken { service } => {
                return self.new_token(at, handle, *service, None).map(Reply::Token);
            }
            Operation::ApproveToken { records, approvals } => {
                self.approve(handle, records, approvals);
            }
            Operation::DeleteTokens(scope) => self.delete_tokens(handle, *scope),
            Operation::Key(operation) => return self.apply_key(at, handle, *operation),
            Operation::Mtls(operation) => {
                for evicted in self.apply_mtls(handle, *operation) {
                    self.close(at, evicted, CloseReason::Lost);
                }
            }
            Operation::Encrypt => self.encrypt(at, handle),
            Operation::Close(reason) => self.close(at, handle, *reason),
        }
        Ok(Reply::Done)
    }

    /// Logs a user in without checking credentials and resets the user's failure counter
    /// (`docs/reference/cmu.md` §7.5).
    pub(super) fn log_in(&mut self, handle: SessionHandle, user_type: UserType, name: &str) {
        let Some(user) = self.user_mut(user_type, name) else {
            return;
        };
        user.clear_failures();
        let id = user.id();
        self.end_login(handle);
        self.change_session(handle, |session| session.user = Some(id));
    }

    /// Counts a failed login. The counter stops increasing once the user is locked out.
    fn count_failure(&mut self, user_type: UserType, name: &str) {
        let limit = self.policy.login_failures_max;
        if let Some(user) = self.user_mut(user_type, name)
            && user.login_failures() <= limit
        {
            user.count_failure();
        }
    }

    /// Discards a session's quorum tokens and session keys, which last only as long as the login.
    fn end_login(&mut self, handle: SessionHandle) {
        self.tokens.retain(|token| token.session() != handle);
        self.remove_session_keys(|session| session == handle);
    }

    pub(super) fn change_session(
        &mut self,
        handle: SessionHandle,
        change: impl FnOnce(&mut Session),
    ) {
        if let Some(session) = self
            .sessions
            .iter_mut()
            .find(|session| session.handle == handle)
        {
            change(session);
        }
    }

    /// Appends an event to the audit log, truncating the username to [`NAME_MAX`] characters.
    pub(super) fn record(
        &mut self,
        at: LabTime,
        session: SessionHandle,
        subject: AuditSubject,
        response: AuditResponse,
    ) {
        let user = subject
            .user
            .map(|(name, user_type)| (name.chars().take(NAME_MAX).collect(), user_type));
        self.log.push(AuditEvent {
            at,
            sequence: self.log.len() as u64,
            reboot_counter: self.reboot_counter,
            opcode: subject.opcode,
            session,
            response,
            user,
            keys: subject.keys,
        });
    }
}

pub(super) fn audit_identity(user: &User) -> (String, UserType) {
    (user.name().to_owned(), user.user_type())
}

/// Returns the type to assign to a new user. Asking for a primary crypto officer (PCO) creates an
/// ordinary CO (`docs/reference/cmu.md` §9.10).
fn created_type(user_type: UserType) -> UserType {
    if user_type == UserType::Pco {
        UserType::Co
    } else {
        user_type
    }
}

/// Returns the audit opcode for creating a user of this type (`docs/reference/cmu.md` §9.10).
const fn create_opcode(user_type: UserType) -> Opcode {
    match user_type {
        UserType::Cu => Opcode::CreateUser,
        _ => Opcode::CreateOfficer,
    }
}

const fn close_opcode(reason: CloseReason) -> Opcode {
    match reason {
        CloseReason::Quit => Opcode::CloseSession,
        CloseReason::Lost => Opcode::AppFinalize,
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use crate::{
        hsm::Policy,
        secret::{Salt, Secret},
    };

    fn secret(text: &str) -> Secret {
        Secret::new(&Salt::from_seed(1), text)
    }

    fn hsm_with_session() -> (Hsm, SessionHandle) {
        let officer = (UserType::Preco, "admin", secret("password"));
        let mut hsm = Hsm::initialized("hsm-udw0tkfg1ab", Policy::default(), officer);
        let handle = open(&mut hsm, 1);
        (hsm, handle)
    }

    fn open(hsm: &mut Hsm, client: u32) -> SessionHandle {
        let handle = hsm.open_session(Client(client));
        hsm.perform(LabTime::default(), handle, &Operation::Encrypt)
            .unwrap();
        handle
    }

    fn login(hsm: &mut Hsm, handle: SessionHandle, password: &str) -> Result<Reply, HsmError> {
        let password = &secret(password);
        let operation = Operation::Login {
            user_type: UserType::Preco,
            name: "admin",
            password,
            second_factor: None,
        };
        hsm.perform(LabTime::default(), handle, &operation)
    }

    fn change_password(
        hsm: &mut Hsm,
        handle: SessionHandle,
        name: &str,
        password: &str,
    ) -> Result<Reply, HsmError> {
        let password = &secret(password);
        let operation = Operation::ChangePassword {
            user_type: UserType::Preco,
            name,
            password,
            keys: KeyChange::EndTwoFactor,
        };
        hsm.perform(LabTime::default(), handle, &operation)
    }

    #[test]
    fn sixth_failed_login_locks_user_and_stops_counter() {
        let (mut hsm, handle) = hsm_with_session();
        for failures in 1..=6 {
            assert_eq!(
                login(&mut hsm, handle, "wrong"),
                Err(HsmError::LoginFailure)
            );
            assert_eq!(hsm.users()[0].login_failures(), failures);
            assert_eq!(hsm.is_locked(&hsm.users()[0]), failures == 6);
        }
        assert_eq!(
            login(&mut hsm, handle, "password"),
            Err(HsmError::LoginFailure)
        );
        assert_eq!(hsm.users()[0].login_failures(), 6);
    }

    #[test]
    fn successful_login_resets_failure_counter() {
        let (mut hsm, handle) = hsm_with_session();
        for _ in 0..5 {
            login(&mut hsm, handle, "wrong").unwrap_err();
        }
        assert_eq!(login(&mut hsm, handle, "password"), Ok(Reply::Done));
        assert_eq!(hsm.users()[0].login_failures(), 0);
    }

    #[test]
    fn preco_becomes_co_and_stays_logged_in_after_password_change() {
        let (mut hsm, handle) = hsm_with_session();
        login(&mut hsm, handle, "password").unwrap();
        change_password(&mut hsm, handle, "admin", "officer1").unwrap();

        let officer = hsm.logged_in(handle).unwrap();
        assert_eq!((officer.id(), officer.user_type()), (1, UserType::Co));
        let last = hsm.audit_log().last().unwrap();
        assert_eq!(last.user, Some(("admin".to_owned(), UserType::Preco)));
    }

    #[test]
    fn changing_another_users_password_requires_officer_and_logged_out_target() {
        let (mut hsm, _) = hsm_with_session();
        let admin_password = secret("co12345");
        let bob_password = secret("bob1234");
        let admin = User::new(1, UserType::Co, "admin", Some(admin_password.clone()));
        Rc::make_mut(&mut hsm.users)[0] = Rc::new(admin);
        hsm.add_user(User::new(
            3,
            UserType::Cu,
            "bob",
            Some(bob_password.clone()),
        ));

        let admin_session = open(&mut hsm, 1);
        let bob_session = open(&mut hsm, 2);
        let mut perform =
            |handle, operation: &Operation| hsm.perform(LabTime::default(), handle, operation);
        let log_in = |user_type, name, password| Operation::Login {
            user_type,
            name,
            password,
            second_factor: None,
        };
        perform(
            admin_session,
            &log_in(UserType::Co, "admin", &admin_password),
        )
        .unwrap();
        perform(bob_session, &log_in(UserType::Cu, "bob", &bob_password)).unwrap();

        let new_password = secret("fresh-one");
        let change = |user_type, name| Operation::ChangePassword {
            user_type,
            name,
            password: &new_password,
            keys: KeyChange::EndTwoFactor,
        };
        let change_admin = change(UserType::Co, "admin");
        let change_bob = change(UserType::Cu, "bob");
        assert_eq!(
            perform(bob_session, &change_admin),
            Err(HsmError::NotPermitted)
        );
        assert_eq!(perform(admin_session, &change_bob), Err(HsmError::UserBusy));
        assert_eq!(
            perform(bob_session, &change_bob),
            Ok(Reply::Done),
            "logged-in users should be able to change their own password"
        );

        perform(bob_session, &Operation::Logout).unwrap();
        assert_eq!(perform(admin_session, &change_bob), Ok(Reply::Done));
    }

    #[test]
    fn rejects_password_outside_7_to_32_characters() {
        let (mut hsm, handle) = hsm_with_session();
        login(&mut hsm, handle, "password").unwrap();
        for (length, outcome) in [
            (6, Err(HsmError::PasswordLength)),
            (33, Err(HsmError::PasswordLength)),
            (7, Ok(Reply::Done)),
        ] {
            assert_eq!(
                change_password(&mut hsm, handle, "admin", &"x".repeat(length)),
                outcome,
                "{length}"
            );
        }
    }

    #[test]
    fn closing_session_blocks_operations_and_is_logged_only_with_user() {
        let (mut hsm, handle) = hsm_with_session();
        let before = hsm.audit_log().len();
        hsm.perform(
            LabTime::default(),
            handle,
            &Operation::Close(CloseReason::Quit),
        )
        .unwrap();
        assert_eq!(hsm.audit_log().len(), before);
        assert_eq!(
            login(&mut hsm, handle, "password"),
            Err(HsmError::SessionLost)
        );

        let handle = open(&mut hsm, 2);
        login(&mut hsm, handle, "password").unwrap();
        hsm.drop_client(LabTime::default(), Client(2));
        assert_eq!(hsm.audit_log().last().unwrap().opcode, Opcode::AppFinalize);
        assert_eq!(hsm.clients().count(), 0);
    }
}
