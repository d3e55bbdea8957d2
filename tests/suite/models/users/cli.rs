//! Generates CloudHSM CLI commands and predicts their responses.

use std::collections::BTreeMap;

use dojo_base::saved::{self, Value};
use dojo_cluster::hsm::{HsmError, UserType};
use proptest::{prelude::*, sample::select};

use crate::models::users::{
    CLI_CLIENT, NAMES, PASSWORDS, any_password, cluster::Model, hsm::Operation,
};

const ALREADY_LOGGED_IN: &str = "A user is already logged in";
const INCONSISTENT: &str = "Specified user is inconsistent across the cluster";

/// A CloudHSM CLI command. Passwords are indexes into `PASSWORDS`.
#[derive(Clone, Debug)]
pub(super) enum Command {
    Activate(usize),
    Login(UserArgs, usize),
    Logout,
    List,
    Create(UserArgs, usize),
    ChangePassword(UserArgs, usize),
    Delete(UserArgs),
}

/// A user's role and name, as given in a command.
type UserArgs = (UserType, &'static str);

/// A CloudHSM CLI response, reduced to `ok`, the rows of `user list`, or an error message.
type Summary = String;

type Outcome = Result<(), HsmError>;

pub(super) fn any_command() -> impl Strategy<Value = Command> {
    let user = || {
        (
            select(vec![UserType::Co, UserType::Cu]),
            select(NAMES.to_vec()),
        )
    };
    let credentials = || (user(), any_password());
    prop_oneof![
        1 => any_password().prop_map(Command::Activate),
        6 => Just(Command::Login((UserType::Co, "admin"), 0)),
        3 => credentials().prop_map(|(user, password)| Command::Login(user, password)),
        2 => Just(Command::Logout),
        4 => Just(Command::List),
        5 => credentials().prop_map(|(user, password)| Command::Create(user, password)),
        4 => credentials().prop_map(|(user, password)| Command::ChangePassword(user, password)),
        4 => user().prop_map(Command::Delete),
    ]
}

impl Command {
    pub(super) fn line(&self) -> String {
        let options = |(user_type, name): UserArgs| {
            let role = if user_type == UserType::Co {
                "admin"
            } else {
                "crypto-user"
            };
            format!("--username {name} --role {role}")
        };
        match *self {
            Self::Activate(password) => {
                format!("cluster activate --password {}", PASSWORDS[password])
            }
            Self::Login(user, password) => {
                format!("login {} --password {}", options(user), PASSWORDS[password])
            }
            Self::Logout => "logout".to_owned(),
            Self::List => "user list".to_owned(),
            Self::Create(user, password) => format!(
                "user create {} --password {}",
                options(user),
                PASSWORDS[password]
            ),
            Self::ChangePassword(user, password) => {
                format!(
                    "user change-password {} --password {}",
                    options(user),
                    PASSWORDS[password]
                )
            }
            Self::Delete(user) => format!("user delete {}", options(user)),
        }
    }
}

/// Reduces the JSON response in `printed` to `ok`, the rows of `user list`, or an error message.
/// `printed` must end with the next prompt.
pub(super) fn summarize(printed: &str) -> Summary {
    let json = printed.strip_suffix("aws-cloudhsm > ").unwrap();
    let response = saved::parse(json).unwrap_or_else(|error| panic!("{error}: {json}"));
    let data = &response["data"];
    if response["error_code"].as_u64() == Some(1) {
        return data.as_str().unwrap().to_owned();
    }
    let Some(users) = data["users"].as_array() else {
        return "ok".to_owned();
    };

    let row = |user: &Value| {
        ["username", "role", "locked", "cluster-coverage"]
            .map(|key| user[key].as_str().unwrap())
            .join(" ")
    };
    users.iter().map(row).collect::<Vec<_>>().join("\n")
}

fn error_message(error: HsmError) -> String {
    match error {
        HsmError::LoginFailure => "Incorrect authentication credentials.",
        HsmError::NoSuchUser => "Specified user does not exist",
        HsmError::UserExists => "User already exists",
        HsmError::UserBusy => "User is currently logged in",
        HsmError::NotLoggedIn => "User is not logged in",
        HsmError::NotPermitted => "This operation is not permitted for this user",
        HsmError::PasswordLength => "Password must be between 8 and 32 characters",
        HsmError::SessionLost => "HSM is disconnected",
        HsmError::BadUserName | HsmError::InvalidInput => "Invalid input data/params",
        other => panic!("no HSM in this test should return {other:?}"),
    }
    .to_owned()
}

/// Returns `true` if `PASSWORDS[password]` passes CloudHSM CLI's length check, which is stricter
/// than the HSM's.
fn has_valid_length(password: usize) -> bool {
    (8..=32).contains(&PASSWORDS[password].len())
}

impl Model {
    /// Starts CloudHSM CLI, which connects to every reachable HSM and exits if there are none.
    pub(super) fn start_cli(&mut self) {
        self.cli_login_count = 0;
        self.connected[CLI_CLIENT] = self
            .hsms
            .iter()
            .map(|hsm| !hsm.faults.is_unreachable())
            .collect();
        self.is_cli_running = self.connected[CLI_CLIENT].contains(&true);
        for server in self.cli_servers() {
            self.hsms[server].open_session(CLI_CLIENT);
        }
    }

    fn cli_servers(&self) -> Vec<usize> {
        (0..self.hsms.len())
            .filter(|server| self.connected[CLI_CLIENT][*server])
            .collect()
    }

    /// Applies a command to the model and returns the expected response.
    pub(super) fn run_cli(&mut self, command: &Command) -> Summary {
        let outcome = match *command {
            Command::Activate(password) => return self.activate(password),
            Command::List => return self.list_users().unwrap_or_else(error_message),
            Command::Login(user, password) => return self.log_in(user, password),
            Command::Create(_, password) | Command::ChangePassword(_, password)
                if !has_valid_length(password) =>
            {
                Err(HsmError::PasswordLength)
            }
            Command::ChangePassword(user, _) if self.is_inconsistent(user) => {
                return INCONSISTENT.to_owned();
            }
            Command::Logout => require_all(&self.broadcast(&Operation::Logout)),
            Command::Create((user_type, name), password) => require_remaining(
                self.broadcast(&Operation::Create(user_type, name, password)),
                HsmError::UserExists,
            ),
            Command::ChangePassword((user_type, name), password) => {
                require_all(&self.broadcast(&Operation::ChangePassword(user_type, name, password)))
            }
            Command::Delete((user_type, name)) => require_remaining(
                self.broadcast(&Operation::Delete(user_type, name)),
                HsmError::NoSuchUser,
            ),
        };
        outcome.map_or_else(error_message, |()| "ok".to_owned())
    }

    /// Predicts the response to `cluster activate`. The command always fails in this test, because
    /// it logs in with the default PRECO password and these HSMs have a different password.
    fn activate(&mut self, password: usize) -> Summary {
        if let Err(error) = self.read("") {
            return error_message(error);
        }

        let mut unactivated = self.cli_servers();
        unactivated.retain(|server| {
            let users = &self.hsms[*server].users;
            users.iter().any(|user| user.user_type == UserType::Preco)
        });
        if unactivated.is_empty() {
            return "Cluster has already been activated".to_owned();
        }
        if !has_valid_length(password) {
            return error_message(HsmError::PasswordLength);
        }

        let login = Operation::Login(UserType::Preco, "admin", usize::MAX);
        let outcome = require_all(&self.send_to_each(&unactivated, &login));
        error_message(outcome.expect_err("the default password should be rejected"))
    }

    /// Logs in to one HSM, chosen round-robin. If that succeeds, logs in to the rest.
    fn log_in(&mut self, (user_type, name): UserArgs, password: usize) -> Summary {
        let mut servers = self.cli_servers();
        if servers
            .iter()
            .any(|server| self.hsms[*server].logged_in_user(CLI_CLIENT).is_some())
        {
            return ALREADY_LOGGED_IN.to_owned();
        }
        if self.is_inconsistent((user_type, name)) {
            return INCONSISTENT.to_owned();
        }
        if servers.is_empty() {
            return error_message(HsmError::SessionLost);
        }

        let login = Operation::Login(user_type, name, password);
        let first = servers.remove(self.cli_login_count % servers.len());
        self.cli_login_count += 1;
        let mut outcome = require_all(&self.send_to_each(&[first], &login));
        if outcome.is_ok() && !servers.is_empty() {
            outcome = require_all(&self.send_to_each(&servers, &login));
            if outcome.is_err() {
                self.broadcast(&Operation::Logout);
            }
        }

        match outcome {
            Ok(()) => "ok".to_owned(),
            Err(HsmError::NoSuchUser) => error_message(HsmError::LoginFailure),
            Err(error) => error_message(error),
        }
    }

    /// Returns `true` if the user exists on some of the connected HSMs but not on all of them.
    fn is_inconsistent(&mut self, (user_type, name): UserArgs) -> bool {
        let servers = self.cli_servers();
        let copies = servers
            .iter()
            .filter(|server| self.hsms[**server].find(user_type, name).is_some())
            .count();
        copies != 0 && copies != servers.len()
    }

    /// Sends a read-only request to every connected HSM. Lost sessions are ignored as long as one
    /// connection remains. A fault that targets `command` can make the request fail.
    fn read(&mut self, command: &'static str) -> Outcome {
        for outcome in self.broadcast(&Operation::Read(command)) {
            if outcome != Err(HsmError::SessionLost) {
                outcome?;
            }
        }
        if self.cli_servers().is_empty() {
            return Err(HsmError::SessionLost);
        }
        Ok(())
    }

    /// Returns the rows of `user list`, sorted by role (admins first) and then by name.
    fn list_users(&mut self) -> Result<Summary, HsmError> {
        self.read("listUsers")?;

        let servers = self.cli_servers();
        let mut users: BTreeMap<(usize, String), Vec<(&str, bool)>> = BTreeMap::new();
        for user in servers.iter().flat_map(|server| &self.hsms[*server].users) {
            let (rank, role) = match user.user_type {
                UserType::Preco => (0, "unactivated-admin"),
                UserType::Co | UserType::Pco => (0, "admin"),
                UserType::Cu => (1, "crypto-user"),
                UserType::Au => (2, "internal(APPLIANCE_USER)"),
            };
            // A name is one user, unless some HSM has it twice.
            let name = user.name.to_lowercase();
            let is_shared = servers.iter().any(|server| {
                let users = self.hsms[*server].users.iter();
                users
                    .filter(|other| other.name.to_lowercase() == name)
                    .count()
                    > 1
            });
            let earlier = users.keys().find(|(_, other)| *other == name && !is_shared);
            users
                .entry(earlier.cloned().unwrap_or((rank, name)))
                .or_default()
                .push((role, user.is_locked()));
        }

        let mut rows = Vec::new();
        for ((_, name), copies) in users {
            let (role, is_locked) = copies[0];
            let roles_agree = copies.iter().all(|(other, _)| *other == role);
            let locks_agree = copies.iter().all(|(_, other)| *other == is_locked);
            let cells = [
                name,
                cell(role, roles_agree),
                cell(&is_locked.to_string(), locks_agree),
                cell("full", copies.len() == servers.len()),
            ];
            rows.push(cells.join(" "));
        }
        Ok(rows.join("\n"))
    }

    fn broadcast(&mut self, operation: &Operation) -> Vec<Outcome> {
        self.send_to_each(&self.cli_servers(), operation)
    }

    fn send_to_each(&mut self, servers: &[usize], operation: &Operation) -> Vec<Outcome> {
        let mut outcomes = Vec::new();
        for &server in servers {
            let outcome = self.send(CLI_CLIENT, server, operation);
            if outcome == Err(HsmError::SessionLost) {
                self.disconnect(CLI_CLIENT, server);
            }
            outcomes.push(outcome);
        }
        outcomes
    }
}

fn cell(value: &str, is_consistent: bool) -> String {
    if is_consistent {
        value.to_owned()
    } else {
        "inconsistent".to_owned()
    }
}

/// Combines the outcomes of an operation that must succeed on every HSM. Fails with the first
/// error, or with `SessionLost` if there were no HSMs.
fn require_all(outcomes: &[Outcome]) -> Outcome {
    if outcomes.is_empty() {
        return Err(HsmError::SessionLost);
    }
    outcomes.iter().copied().collect()
}

/// Combines the outcomes of a change that may already be in effect on some HSMs. Those HSMs return
/// the `already_done` error, which is ignored unless every HSM returns it.
fn require_remaining(mut outcomes: Vec<Outcome>, already_done: HsmError) -> Outcome {
    let hsm_count = outcomes.len();
    outcomes.retain(|outcome| *outcome != Err(already_done));
    if outcomes.is_empty() && hsm_count > 0 {
        Err(already_done)
    } else {
        require_all(&outcomes)
    }
}
