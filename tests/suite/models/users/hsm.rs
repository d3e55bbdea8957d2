//! A model of one HSM: its users, sessions, faults, and audit log.

use dojo_cluster::hsm::{HsmError, UserType};

use crate::models::users::{
    CLIENT_COUNT, PASSWORDS,
    faults::{FaultKind, FaultList, FaultModel},
};

/// The number of consecutive failed logins that locks a user out.
const LOCKOUT_FAILURES: u32 = 6;
const MAX_NAME_LENGTH: usize = 31;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct User {
    pub id: u32,
    pub user_type: UserType,
    pub name: &'static str,
    /// An index into `PASSWORDS`, or `None` if the test doesn't know the password.
    pub password: Option<usize>,
    pub login_failures: u32,
}

impl User {
    fn new(id: u32, user_type: UserType, name: &'static str, password: Option<usize>) -> Self {
        Self {
            id,
            user_type,
            name,
            password,
            login_failures: 0,
        }
    }

    pub(super) fn is_locked(&self) -> bool {
        self.login_failures >= LOCKOUT_FAILURES
    }
}

/// A request that a tool sends to one HSM. Passwords are indexes into `PASSWORDS`.
pub(super) enum Operation<'a> {
    Login(UserType, &'a str, usize),
    Logout,
    Create(UserType, &'static str, usize),
    ChangePassword(UserType, &'a str, usize),
    Delete(UserType, &'a str),
    /// Re-creates a deleted user when CMU rolls back `deleteUser`.
    Restore(User),
    /// The first half of `syncUser`, which reads the user with this ID from the source HSM.
    Extract(u32),
    /// The second half of `syncUser`, which adds the user to the destination HSM.
    Insert(User),
    /// A read-only request. The string names the CMU command, such as `listUsers`, so that a fault
    /// can target it. It's empty if the request doesn't correspond to a command.
    Read(&'static str),
}

impl Operation<'_> {
    /// Returns the CMU command name that identifies this operation in a fault.
    fn command(&self) -> &'static str {
        match self {
            Self::Login(..) => "loginHSM",
            Self::Logout => "logoutHSM",
            Self::Create(..) | Self::Restore(_) => "createUser",
            Self::ChangePassword(..) => "changePswd",
            Self::Delete(..) => "deleteUser",
            Self::Extract(_) | Self::Insert(_) => "syncUser",
            Self::Read(command) => command,
        }
    }

    /// Returns the operation's audit log opcode, or `None` if it isn't logged.
    fn opcode(&self) -> Option<&'static str> {
        let create_opcode = |user_type| {
            if user_type == UserType::Cu {
                "CN_CREATE_USER"
            } else {
                "CN_CREATE_CO"
            }
        };
        Some(match self {
            Self::Login(..) => "CN_LOGIN",
            Self::Logout => "CN_LOGOUT",
            Self::Create(user_type, ..) => create_opcode(*user_type),
            Self::Restore(user) => create_opcode(user.user_type),
            Self::ChangePassword(..) => "CN_CHANGE_PSWD",
            Self::Delete(..) => "CN_DELETE_USER",
            Self::Extract(_) => "CN_EXTRACT_MASKED_OBJECT_USER",
            Self::Insert(_) => "CN_INSERT_MASKED_OBJECT_USER",
            Self::Read(_) => return None,
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Session {
    Closed,
    /// An open session with no user logged in.
    Anonymous,
    /// An open session, logged in as the user with this ID.
    LoggedIn(u32),
}

#[derive(Clone, Debug)]
pub(super) struct HsmModel {
    /// The HSM's users, sorted by ID.
    pub users: Vec<User>,
    /// The highest user ID ever assigned, even if that user has since been deleted.
    highest_id: u32,
    pub faults: FaultList,
    /// Each client's session, indexed by client number.
    pub sessions: [Session; CLIENT_COUNT],
    /// The opcode and response code of each audit event.
    pub log: Vec<(&'static str, u16)>,
}

impl HsmModel {
    /// Creates the HSM at `index` in its cluster. In an activated cluster, the first HSM has two
    /// extra users, so that the HSMs are out of sync from the start.
    pub(super) fn new(admin_type: UserType, index: usize) -> Self {
        let mut users = vec![
            User::new(1, admin_type, "admin", Some(0)),
            User::new(2, UserType::Au, "app_user", None),
        ];
        if index == 0 && matches!(admin_type, UserType::Co | UserType::Pco) {
            users.push(User::new(3, UserType::Cu, "alice", Some(1)));
            users.push(User::new(4, UserType::Co, "bob", Some(1)));
        }

        let setup_opcodes = [
            "CN_INIT_TOKEN",
            "CN_GEN_PSWD_ENC_KEY",
            "CN_CREATE_APPLIANCE_USER",
            "CN_INIT_DONE",
        ];
        Self {
            highest_id: users.len() as u32,
            users,
            faults: FaultList::default(),
            sessions: [Session::Closed; CLIENT_COUNT],
            log: setup_opcodes.map(|opcode| (opcode, 0)).to_vec(),
        }
    }

    /// Performs `operation` for `client`, unless a fault interferes.
    pub(super) fn perform(&mut self, client: usize, operation: &Operation) -> Result<(), HsmError> {
        if self.sessions[client] == Session::Closed || self.faults.is_unreachable() {
            return Err(HsmError::SessionLost);
        }

        let subject = self.subject(client, operation);
        let would_succeed = self.clone().apply(client, operation).is_ok();
        let is_subject =
            |name: &str| subject.is_some_and(|subject| subject.eq_ignore_ascii_case(name));
        // A fault that targets a command triggers only if the operation would otherwise succeed.
        let triggers = |fault: &FaultModel| {
            fault.command.is_none_or(|command| {
                would_succeed && command == operation.command() && fault.user.is_none_or(is_subject)
            })
        };

        match self.faults.trigger(triggers) {
            None => self.apply_and_log(client, operation),
            Some(FaultKind::Fails { error, .. }) => {
                self.log.extend(operation.opcode().zip(error.code()));
                Err(error)
            }
            Some(kind) => {
                if matches!(kind, FaultKind::Drops { completes: true }) {
                    let _ = self.apply_and_log(client, operation);
                }
                self.close_session(client, "CN_APP_FINALIZE");
                Err(HsmError::SessionLost)
            }
        }
    }

    fn subject<'a>(&self, client: usize, operation: &Operation<'a>) -> Option<&'a str> {
        match operation {
            Operation::Read(_) => None,
            Operation::Login(_, name, _)
            | Operation::ChangePassword(_, name, _)
            | Operation::Delete(_, name) => Some(name),
            Operation::Create(_, name, _) => Some(name),
            Operation::Logout => self.logged_in_user(client).map(|user| user.name),
            Operation::Restore(user) | Operation::Insert(user) => Some(user.name),
            Operation::Extract(id) => self.user_by_id(*id).map(|user| user.name),
        }
    }

    fn apply_and_log(&mut self, client: usize, operation: &Operation) -> Result<(), HsmError> {
        let outcome = self.apply(client, operation);
        // Logging out when nobody is logged in leaves no audit event.
        let is_unlogged = matches!(
            (operation, outcome),
            (Operation::Logout, Err(HsmError::NotLoggedIn))
        );
        if !is_unlogged {
            let code = outcome.map_or_else(HsmError::code, |()| Some(0));
            self.log.extend(operation.opcode().zip(code));
        }
        outcome
    }

    fn apply(&mut self, client: usize, operation: &Operation) -> Result<(), HsmError> {
        match operation {
            Operation::Read(_) => {}
            Operation::Login(user_type, name, password) => {
                let user = self.find(*user_type, name).ok_or(HsmError::NoSuchUser)?;
                if user.is_locked() || user.password != Some(*password) {
                    user.login_failures = LOCKOUT_FAILURES.min(user.login_failures + 1);
                    return Err(HsmError::LoginFailure);
                }
                user.login_failures = 0;
                self.sessions[client] = Session::LoggedIn(user.id);
            }
            Operation::Logout => {
                self.require_login(client)?;
                self.sessions[client] = Session::Anonymous;
            }
            Operation::Create(user_type, name, password) => {
                self.require_officer(client)?;
                if name.len() > MAX_NAME_LENGTH || name.contains('-') {
                    return Err(HsmError::BadUserName);
                }
                check_password_length(*password)?;
                self.add(User::new(0, *user_type, name, Some(*password)))?;
            }
            Operation::ChangePassword(user_type, name, password) => {
                let actor = self.require_login(client)?;
                let target_id = self.find(*user_type, name).ok_or(HsmError::NoSuchUser)?.id;
                let is_own_password = actor.id == target_id;
                if !is_own_password && !actor.user_type.is_officer() {
                    return Err(HsmError::NotPermitted);
                }
                check_password_length(*password)?;
                if !is_own_password && self.sessions.contains(&Session::LoggedIn(target_id)) {
                    return Err(HsmError::UserBusy);
                }

                let target = self.find(*user_type, name).unwrap();
                target.password = Some(*password);
                target.login_failures = 0;
                if target.user_type == UserType::Preco {
                    target.user_type = UserType::Co;
                }
            }
            Operation::Delete(user_type, name) => {
                self.require_officer(client)?;
                if matches!(user_type, UserType::Preco | UserType::Au) {
                    return Err(HsmError::NotPermitted);
                }
                let id = self.find(*user_type, name).ok_or(HsmError::NoSuchUser)?.id;
                if self.sessions.contains(&Session::LoggedIn(id)) {
                    return Err(HsmError::UserBusy);
                }
                self.users.retain(|user| user.id != id);
            }
            Operation::Restore(user) => {
                self.require_officer(client)?;
                self.add(user.clone())?;
            }
            Operation::Insert(user) => {
                self.require_officer(client)?;
                self.add(User {
                    login_failures: 0,
                    ..user.clone()
                })?;
            }
            Operation::Extract(id) => {
                self.require_officer(client)?;
                self.user_by_id(*id).ok_or(HsmError::NoSuchUser)?;
            }
        }
        Ok(())
    }

    /// Finds a user by type and case-insensitive name. CO and PCO count as the same type.
    pub(super) fn find(&mut self, user_type: UserType, name: &str) -> Option<&mut User> {
        let type_matches =
            |other: UserType| other == user_type || (other.is_officer() && user_type.is_officer());
        self.users
            .iter_mut()
            .find(|user| type_matches(user.user_type) && user.name.eq_ignore_ascii_case(name))
    }

    pub(super) fn user_by_id(&self, id: u32) -> Option<&User> {
        self.users.iter().find(|user| user.id == id)
    }

    /// Adds a user, assigning a new ID if the user's ID is 0 or already taken.
    fn add(&mut self, mut user: User) -> Result<(), HsmError> {
        if self.find(user.user_type, user.name).is_some() {
            return Err(HsmError::UserExists);
        }
        if user.id == 0 || self.user_by_id(user.id).is_some() {
            user.id = self.highest_id + 1;
        }
        self.highest_id = self.highest_id.max(user.id);
        self.users.push(user);
        self.users.sort_by_key(|user| user.id);
        Ok(())
    }

    pub(super) fn logged_in_user(&self, client: usize) -> Option<User> {
        match self.sessions[client] {
            Session::LoggedIn(id) => self.user_by_id(id).cloned(),
            Session::Closed | Session::Anonymous => None,
        }
    }

    pub(super) fn require_login(&self, client: usize) -> Result<User, HsmError> {
        self.logged_in_user(client).ok_or(HsmError::NotLoggedIn)
    }

    pub(super) fn require_officer(&self, client: usize) -> Result<(), HsmError> {
        if self.require_login(client)?.user_type.is_officer() {
            Ok(())
        } else {
            Err(HsmError::NotPermitted)
        }
    }

    pub(super) fn open_session(&mut self, client: usize) {
        self.sessions[client] = Session::Anonymous;
        self.log.push(("CN_ENCRYPT_SESSION_V2", 0));
    }

    /// Closes a client's session. The audit log records `opcode` only if a user was logged in.
    pub(super) fn close_session(&mut self, client: usize, opcode: &'static str) {
        if self.logged_in_user(client).is_some() {
            self.log.push((opcode, 0));
        }
        self.sessions[client] = Session::Closed;
    }
}

fn check_password_length(password: usize) -> Result<(), HsmError> {
    if (7..=32).contains(&PASSWORDS[password].len()) {
        Ok(())
    } else {
        Err(HsmError::PasswordLength)
    }
}
