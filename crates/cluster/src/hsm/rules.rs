//! Authorization rules for HSM operations (`docs/reference/hsm-model.md` §12).
//!
//! The order of the checks matters, because it decides which error a client sees when an operation
//! breaks more than one rule.

use dojo_base::clock::LabTime;

use super::{
    Hsm, HsmError, KeyChange, MaskedUser, NAME_MAX, Operation, Service, SessionHandle, USERS_MAX,
    User, UserType,
};
use crate::{
    hsm::{Proof, proof::SignatureVerdict},
    secret::Secret,
};

impl Hsm {
    /// Checks whether the HSM would accept an operation, without changing or logging anything.
    ///
    /// # Errors
    /// Returns the same error that [`Hsm::perform`] would.
    pub fn authorize(
        &self,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<(), HsmError> {
        if !self.has_session(handle) {
            return Err(HsmError::SessionLost);
        }
        if !operation.is_session_control() && !self.is_encrypted(handle) {
            return Err(HsmError::NotEncrypted);
        }

        match operation {
            Operation::Encrypt if !self.satisfies_mtls(handle) => Err(HsmError::SessionLost),
            Operation::Challenge | Operation::Encrypt | Operation::Close(_) => Ok(()),
            Operation::Key(operation) => self.authorize_key(at, handle, *operation),
            Operation::Mtls(operation) => self.authorize_mtls(handle, *operation),
            Operation::Login {
                user_type,
                name,
                password,
                second_factor,
            } => {
                let user = self.check_login(*user_type, name, password)?;
                self.check_second_factor(handle, user, *second_factor)
            }
            Operation::Logout => self.actor(handle).map(|_| ()),
            Operation::ChangePassword {
                user_type,
                name,
                password,
                keys,
            } => {
                self.check_password_change(handle, *user_type, name, password)?;
                self.check_key_change(handle, *user_type, name, *keys)?;
                if self.needs_quorum(handle, *user_type, name) {
                    self.check_quorum(handle, Service::Users)?;
                }
                Ok(())
            }
            Operation::CreateUser {
                user_type,
                name,
                password,
                second_factor,
            } => {
                self.check_create_user(handle, *user_type, name, password)?;
                if let Some(proof) = second_factor {
                    self.check_challenge_signature(handle, proof)?;
                }
                self.check_quorum(handle, Service::Users)
            }
            Operation::DeleteUser { user_type, name } => {
                self.check_delete_user(handle, *user_type, name)?;
                self.check_quorum(handle, Service::Users)
            }
            Operation::RegisterQuorumKey {
                user_type,
                name,
                proof,
            } => self.check_quorum_key_registration(handle, *user_type, name, proof),
            Operation::SetMValue { service, value } => {
                self.check_officer(handle)?;
                self.check_m_value(handle, *service, *value)
            }
            Operation::GetToken { service } => {
                self.check_officer(handle)?;
                self.check_new_token(at, *service)
            }
            Operation::ApproveToken { records, approvals } => {
                self.actor(handle)?;
                self.check_approvals(handle, records, approvals)
            }
            Operation::DeleteTokens(scope) => {
                self.check_officer(handle)?;
                if self.has_token(*scope) {
                    Ok(())
                } else {
                    Err(HsmError::NoSuchToken)
                }
            }
            Operation::ExtractUser { id } => {
                self.check_officer(handle)?;
                self.user_by_id(*id).map(|_| ()).ok_or(HsmError::NoSuchUser)
            }
            Operation::RestoreUser(user) => self.check_import_user(handle, user),
            Operation::InsertUser(MaskedUser(user)) => self.check_import_user(handle, user),
        }
    }

    fn check_login(
        &self,
        user_type: UserType,
        name: &str,
        password: &Secret,
    ) -> Result<&User, HsmError> {
        let user = self.user(user_type, name).ok_or(HsmError::NoSuchUser)?;
        if self.is_locked(user) || !user.has_password(password) {
            Err(HsmError::LoginFailure)
        } else {
            Ok(user)
        }
    }

    /// Returns `true` if a password change targets someone other than the logged-in user. Changing
    /// your own password never requires quorum approval (`docs/reference/hsm-model.md` §7.1).
    pub(super) fn needs_quorum(
        &self,
        handle: SessionHandle,
        user_type: UserType,
        name: &str,
    ) -> bool {
        self.logged_in(handle)
            .is_none_or(|actor| !actor.is(user_type, name))
    }

    fn check_key_change(
        &self,
        handle: SessionHandle,
        user_type: UserType,
        name: &str,
        keys: KeyChange,
    ) -> Result<(), HsmError> {
        let has_two_factor = self.user(user_type, name).is_some_and(User::has_two_factor);
        match keys {
            KeyChange::Register { proof, .. } => self.check_challenge_signature(handle, proof),
            // A user with two-factor authentication must have a quorum key, so that key can't be
            // removed on its own.
            KeyChange::Remove {
                two_factor: false,
                quorum: true,
            } if has_two_factor => Err(HsmError::TwoFactorEnabled),
            _ => Ok(()),
        }
    }

    /// Checks that the session can register a quorum key for the user called `name`
    /// (`docs/reference/hsm-model.md` §12).
    fn check_quorum_key_registration(
        &self,
        handle: SessionHandle,
        user_type: UserType,
        name: &str,
        proof: &Proof,
    ) -> Result<(), HsmError> {
        let actor = self.actor(handle)?;
        if !actor.is(user_type, name) || matches!(actor.user_type(), UserType::Preco | UserType::Au)
        {
            return Err(HsmError::NotPermitted);
        }
        if actor.has_two_factor() {
            return Err(HsmError::TwoFactorEnabled);
        }

        match proof.verdict {
            SignatureVerdict::Valid => Ok(()),
            SignatureVerdict::Invalid => Err(HsmError::BadSignature),
            SignatureVerdict::BadKey => Err(HsmError::BadPublicKey),
        }
    }

    fn check_password_change(
        &self,
        handle: SessionHandle,
        user_type: UserType,
        name: &str,
        password: &Secret,
    ) -> Result<(), HsmError> {
        let actor = self.actor(handle)?;
        let target = self.user(user_type, name).ok_or(HsmError::NoSuchUser)?;
        let is_own = actor.id() == target.id();
        if !is_own && !actor.user_type().is_officer() {
            return Err(HsmError::NotPermitted);
        }
        check_password(password)?;
        if !is_own && self.is_busy(target) {
            Err(HsmError::UserBusy)
        } else {
            Ok(())
        }
    }

    fn check_create_user(
        &self,
        handle: SessionHandle,
        user_type: UserType,
        name: &str,
        password: &Secret,
    ) -> Result<(), HsmError> {
        self.check_officer(handle)?;
        if !matches!(user_type, UserType::Co | UserType::Pco | UserType::Cu) {
            return Err(HsmError::InvalidInput);
        }
        if !is_valid_user_name(name) {
            return Err(HsmError::BadUserName);
        }
        check_password(password)?;
        self.check_room_for_user(user_type, name)
    }

    fn check_delete_user(
        &self,
        handle: SessionHandle,
        user_type: UserType,
        name: &str,
    ) -> Result<(), HsmError> {
        self.check_officer(handle)?;
        if matches!(user_type, UserType::Preco | UserType::Au) {
            return Err(HsmError::NotPermitted);
        }
        let target = self.user(user_type, name).ok_or(HsmError::NoSuchUser)?;
        if self.is_busy(target) {
            return Err(HsmError::UserBusy);
        }
        let owns_keys =
            user_type == UserType::Cu && self.keys().iter().any(|key| key.is_owned_by(name));
        if owns_keys {
            Err(HsmError::UserOwnsKeys)
        } else {
            Ok(())
        }
    }

    fn check_import_user(&self, handle: SessionHandle, user: &User) -> Result<(), HsmError> {
        self.check_officer(handle)?;
        self.check_room_for_user(user.user_type(), user.name())
    }

    /// Checks that the user doesn't already exist and that the HSM has room for another.
    fn check_room_for_user(&self, user_type: UserType, name: &str) -> Result<(), HsmError> {
        if self.user(user_type, name).is_some() {
            return Err(HsmError::UserExists);
        }
        if self.users.len() >= USERS_MAX {
            return Err(HsmError::TooManyUsers);
        }
        Ok(())
    }

    pub(super) fn check_officer(&self, handle: SessionHandle) -> Result<(), HsmError> {
        if self.actor(handle)?.user_type().is_officer() {
            Ok(())
        } else {
            Err(HsmError::NotPermitted)
        }
    }

    pub(super) fn actor(&self, handle: SessionHandle) -> Result<&User, HsmError> {
        self.logged_in(handle).ok_or(HsmError::NotLoggedIn)
    }

    /// Returns `true` if `user` is logged in on any session.
    fn is_busy(&self, user: &User) -> bool {
        self.sessions
            .iter()
            .any(|session| session.user == Some(user.id()))
    }
}

/// Returns `true` if `name` is 1 to 31 ASCII letters, digits, or underscores
/// (`docs/reference/cmu.md` §7.3).
pub fn is_valid_user_name(name: &str) -> bool {
    (1..=NAME_MAX).contains(&name.len())
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// Checks that a new password is 7 to 32 printable characters (`docs/reference/cmu.md` §7.4).
fn check_password(password: &Secret) -> Result<(), HsmError> {
    if !(7..=32).contains(&password.length()) {
        return Err(HsmError::PasswordLength);
    }
    if !password.is_printable() {
        return Err(HsmError::InvalidInput);
    }
    Ok(())
}
