//! Who may do what on a device, in the order in which it checks (`docs/reference/hsm-model.md` 12).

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
    /// Decides whether the device carries an operation out. Nothing changes.
    ///
    /// # Errors
    /// Why it would refuse.
    pub fn authorise(
        &self,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<(), HsmError> {
        if !self.has_session(handle) {
            return Err(HsmError::SessionLost);
        }
        if !operation.is_about_session() && !self.is_encrypted(handle) {
            return Err(HsmError::NotEncrypted);
        }
        match operation {
            Operation::Encrypt if !self.admits(handle) => Err(HsmError::SessionLost),
            Operation::Challenge | Operation::Encrypt | Operation::Close(_) => Ok(()),
            Operation::Key(operation) => self.authorise_key(at, handle, *operation),
            Operation::Mtls(operation) => self.authorise_mtls(handle, *operation),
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
                self.check_change(handle, *user_type, name, password)?;
                self.check_keys(handle, *user_type, name, *keys)?;
                match self.needs_quorum(handle, *user_type, name) {
                    true => self.check_quorum(handle, Service::Users),
                    false => Ok(()),
                }
            }
            Operation::CreateUser {
                user_type,
                name,
                password,
                second_factor,
            } => {
                self.check_create(handle, *user_type, name, password)?;
                if let Some(proof) = second_factor {
                    self.check_factor(handle, proof)?;
                }
                self.check_quorum(handle, Service::Users)
            }
            Operation::DeleteUser { user_type, name } => {
                self.check_delete(handle, *user_type, name)?;
                self.check_quorum(handle, Service::Users)
            }
            Operation::RegisterQuorumKey {
                user_type,
                name,
                proof,
            } => self.check_registration(handle, *user_type, name, proof),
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
            Operation::RestoreUser(user) => self.check_received(handle, user),
            Operation::InsertUser(MaskedUser(user)) => self.check_received(handle, user),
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

    /// Returns true for the password of another user, which a quorum must approve (`docs/reference/hsm-model.md` 7.1).
    pub(super) fn needs_quorum(
        &self,
        handle: SessionHandle,
        user_type: UserType,
        name: &str,
    ) -> bool {
        self.logged_in(handle)
            .is_none_or(|actor| !actor.is(user_type, name))
    }

    fn check_keys(
        &self,
        handle: SessionHandle,
        user_type: UserType,
        name: &str,
        keys: KeyChange,
    ) -> Result<(), HsmError> {
        let has_two_factor = self.user(user_type, name).is_some_and(User::has_two_factor);
        match keys {
            KeyChange::Register { proof, .. } => self.check_factor(handle, proof),
            // Who has a second factor has a key for quorum.
            KeyChange::Remove {
                two_factor: false,
                quorum: true,
            } if has_two_factor => Err(HsmError::TwoFactorEnabled),
            _ => Ok(()),
        }
    }

    /// Decides about the key that a user registers for quorum (`docs/reference/hsm-model.md` 12).
    fn check_registration(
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
        match proof.verdict {
            _ if actor.has_two_factor() => Err(HsmError::TwoFactorEnabled),
            SignatureVerdict::Valid => Ok(()),
            SignatureVerdict::Invalid => Err(HsmError::BadSignature),
            SignatureVerdict::BadKey => Err(HsmError::BadPublicKey),
        }
    }

    fn check_change(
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

    fn check_create(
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
        if !is_user_name(name) {
            return Err(HsmError::BadUserName);
        }
        check_password(password)?;
        self.check_room(user_type, name)
    }

    fn check_delete(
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

    fn check_received(&self, handle: SessionHandle, user: &User) -> Result<(), HsmError> {
        self.check_officer(handle)?;
        self.check_room(user.user_type(), user.name())
    }

    /// Refuses a user who exists, or for whom there is no room.
    fn check_room(&self, user_type: UserType, name: &str) -> Result<(), HsmError> {
        match self.user(user_type, name) {
            Some(_) => Err(HsmError::UserExists),
            None if self.users.len() >= USERS_MAX => Err(HsmError::TooManyUsers),
            None => Ok(()),
        }
    }

    /// Refuses if no officer is logged in.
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

    /// Returns true if the user is logged in on any session.
    fn is_busy(&self, user: &User) -> bool {
        self.sessions
            .iter()
            .any(|session| session.user == Some(user.id()))
    }
}

/// Returns true for a name that a new user can have (`docs/reference/cmu.md` 7.3).
pub fn is_user_name(name: &str) -> bool {
    (1..=NAME_MAX).contains(&name.len())
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// Refuses a password that does not have 7 to 32 printable characters (`docs/reference/cmu.md` 7.4).
fn check_password(password: &Secret) -> Result<(), HsmError> {
    match password.length() {
        7..=32 if password.is_printable() => Ok(()),
        7..=32 => Err(HsmError::InvalidInput),
        _ => Err(HsmError::PasswordLength),
    }
}
