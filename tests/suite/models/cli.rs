//! The third person of the property tests of `users`: commands of CloudHSM CLI, and what it should answer.

use std::collections::BTreeMap;

use hsm_dojo::{
    hsm::{HsmError, UserType},
    saved::{self, Value},
};
use proptest::{prelude::*, sample::select};

use crate::models::{
    faults::Operation,
    users::{Model, NAMES, PASSWORDS, PEOPLE},
};

#[derive(Clone, Debug)]
pub enum Command {
    Activate(usize),
    Login(Who, usize),
    Logout,
    List,
    Create(Who, usize),
    Change(Who, usize),
    Delete(Who),
}

/// A user as typed: the role, and the name.
type Who = (UserType, &'static str);

/// The text of an answer: `ok`, the rows of `user list`, or why the command was refused.
type Answer = String;

pub fn command() -> impl Strategy<Value = Command> {
    let who = || {
        (
            select(vec![UserType::Co, UserType::Cu]),
            select(NAMES.to_vec()),
        )
    };
    let password = || prop_oneof![8 => 0..3usize, 1 => 3..PASSWORDS.len()];
    prop_oneof![
        1 => password().prop_map(Command::Activate),
        6 => Just(Command::Login((UserType::Co, "admin"), 0)),
        3 => (who(), password()).prop_map(|(who, password)| Command::Login(who, password)),
        2 => Just(Command::Logout),
        4 => Just(Command::List),
        5 => (who(), password()).prop_map(|(who, password)| Command::Create(who, password)),
        4 => (who(), password()).prop_map(|(who, password)| Command::Change(who, password)),
        4 => who().prop_map(Command::Delete),
    ]
}

impl Command {
    pub fn line(&self) -> String {
        let user = |(user_type, name): Who| {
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
            Self::Login(who, password) => {
                format!("login {} --password {}", user(who), PASSWORDS[password])
            }
            Self::Logout => "logout".to_owned(),
            Self::List => "user list".to_owned(),
            Self::Create(who, password) => format!(
                "user create {} --password {}",
                user(who),
                PASSWORDS[password]
            ),
            Self::Change(who, password) => {
                format!(
                    "user change-password {} --password {}",
                    user(who),
                    PASSWORDS[password]
                )
            }
            Self::Delete(who) => format!("user delete {}", user(who)),
        }
    }
}

/// Returns what the tool has answered, from what it has printed with its next prompt.
pub fn answer(printed: &str) -> Answer {
    let json = printed.strip_suffix("aws-cloudhsm > ").unwrap();
    let answer = saved::parse(json).unwrap_or_else(|error| panic!("{error}: {json}"));
    let data = &answer["data"];
    match (answer["error_code"].as_u64(), data["users"].as_array()) {
        (Some(1), _) => data.as_str().unwrap().to_owned(),
        (_, Some(users)) => {
            let row = |user: &Value| {
                let words = ["username", "role", "locked", "cluster-coverage"]
                    .map(|key| user[key].as_str().unwrap());
                words.join(" ")
            };
            users.iter().map(row).collect::<Vec<_>>().join("\n")
        }
        _ => "ok".to_owned(),
    }
}

const ALREADY_LOGGED_IN: &str = "A user is already logged in";
const INCONSISTENT: &str = "Specified user is inconsistent across the cluster";

/// The text of a refusal of an HSM.
fn text(error: HsmError) -> String {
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
        other => panic!("no HSM of this test refuses with {other:?}"),
    }
    .to_owned()
}

impl Model {
    /// Connects to every HSM that answers.
    pub fn start_cli(&mut self) {
        self.logins = 0;
        self.held[PEOPLE] = self
            .devices
            .iter()
            .map(|device| !device.faults.is_unreachable())
            .collect();
        self.is_cli_up = self.held[PEOPLE].contains(&true);
        for index in self.connected() {
            self.devices[index].sessions[PEOPLE] = Some(None);
            self.devices[index].log.push(("CN_ENCRYPT_SESSION_V2", 0));
        }
    }

    fn connected(&self) -> Vec<usize> {
        (0..self.devices.len())
            .filter(|index| self.held[PEOPLE][*index])
            .collect()
    }

    /// Carries a command out, and returns the expected answer.
    pub fn cli(&mut self, command: &Command) -> Answer {
        let fits = |password: usize| (8..=32).contains(&PASSWORDS[password].len());
        let outcome = match *command {
            Command::Activate(password) => return self.activate(fits(password)),
            Command::List => return self.list().unwrap_or_else(text),
            Command::Login(who, password) => return self.log_in(who, password),
            Command::Create(_, password) | Command::Change(_, password) if !fits(password) => {
                Err(HsmError::PasswordLength)
            }
            Command::Change(who, _) if self.is_inconsistent(who) => return INCONSISTENT.to_owned(),
            Command::Logout => all(&self.everywhere(&Operation::Logout)),
            Command::Create((user_type, name), password) => news(
                self.everywhere(&Operation::Create(user_type, name, password)),
                HsmError::UserExists,
            ),
            Command::Change((user_type, name), password) => {
                all(&self.everywhere(&Operation::Change(user_type, name, password)))
            }
            Command::Delete((user_type, name)) => news(
                self.everywhere(&Operation::Delete(user_type, name)),
                HsmError::NoSuchUser,
            ),
        };
        outcome.map_or_else(text, |()| "ok".to_owned())
    }

    /// The initial password is not that of these HSMs.
    fn activate(&mut self, fits: bool) -> Answer {
        if let Err(error) = self.read("") {
            return text(error);
        }
        let has_preco = |index: &usize| {
            self.devices[*index]
                .users
                .iter()
                .any(|user| user.user_type == UserType::Preco)
        };
        let new: Vec<_> = self.connected().into_iter().filter(has_preco).collect();
        match new.is_empty() {
            true => "Cluster has already been activated".to_owned(),
            false if !fits => text(HsmError::PasswordLength),
            false => {
                let login = Operation::Login(UserType::Preco, "admin", usize::MAX);
                all(&self.on(&new, &login))
                    .map_or_else(text, |()| panic!("the password is not that one"))
            }
        }
    }

    fn log_in(&mut self, (user_type, name): Who, password: usize) -> Answer {
        let servers = self.connected();
        if servers
            .iter()
            .any(|index| self.devices[*index].actor(PEOPLE).is_some())
        {
            return ALREADY_LOGGED_IN.to_owned();
        }
        if self.is_inconsistent((user_type, name)) {
            return INCONSISTENT.to_owned();
        }
        if servers.is_empty() {
            return text(HsmError::SessionLost);
        }
        let login = Operation::Login(user_type, name, password);
        let first = servers[self.logins % servers.len()];
        self.logins += 1;
        let others: Vec<_> = servers
            .into_iter()
            .filter(|index| *index != first)
            .collect();
        let mut outcome = all(&self.on(&[first], &login));
        if outcome.is_ok() && !others.is_empty() {
            outcome = all(&self.on(&others, &login));
            if outcome.is_err() {
                self.everywhere(&Operation::Logout);
            }
        }
        match outcome {
            Ok(()) => "ok".to_owned(),
            Err(HsmError::NoSuchUser) => text(HsmError::LoginFailure),
            Err(error) => text(error),
        }
    }

    fn is_inconsistent(&mut self, (user_type, name): Who) -> bool {
        let servers = self.connected();
        let found = servers
            .iter()
            .filter(|index| self.devices[**index].find(user_type, name).is_some())
            .count();
        found != 0 && found != servers.len()
    }

    fn read(&mut self, command: &'static str) -> Result<(), HsmError> {
        let answers = self.everywhere(&Operation::Read(command));
        let refused = answers
            .into_iter()
            .filter_map(Result::err)
            .find(|error| *error != HsmError::SessionLost);
        match refused {
            Some(error) => Err(error),
            None if self.connected().is_empty() => Err(HsmError::SessionLost),
            None => Ok(()),
        }
    }

    /// The rows of `user list`: officers first, then by name.
    fn list(&mut self) -> Result<Answer, HsmError> {
        self.read("listUsers")?;
        let servers = self.connected();
        let mut rows: BTreeMap<(usize, String), Vec<(&str, bool)>> = BTreeMap::new();
        for user in servers.iter().flat_map(|index| &self.devices[*index].users) {
            let (rank, role) = match user.user_type {
                UserType::Preco => (0, "unactivated-admin"),
                UserType::Co | UserType::Pco => (0, "admin"),
                UserType::Cu => (1, "crypto-user"),
                UserType::Au => (2, "internal(APPLIANCE_USER)"),
            };
            rows.entry((rank, user.name.to_lowercase()))
                .or_default()
                .push((role, user.failures > 5));
        }
        let row = |((_, name), found): ((usize, String), Vec<(&str, bool)>)| {
            let same = |is: bool, word: &str| {
                if is {
                    word.to_owned()
                } else {
                    "inconsistent".to_owned()
                }
            };
            let (role, locked) = found[0];
            let role = same(found.iter().all(|(other, _)| *other == role), role);
            let locked = same(
                found.iter().all(|(_, other)| *other == locked),
                &locked.to_string(),
            );
            [
                name,
                role,
                locked,
                same(found.len() == servers.len(), "full"),
            ]
            .join(" ")
        };
        Ok(rows.into_iter().map(row).collect::<Vec<_>>().join("\n"))
    }

    fn everywhere(&mut self, operation: &Operation) -> Vec<Result<(), HsmError>> {
        self.on(&self.connected(), operation)
    }

    fn on(&mut self, servers: &[usize], operation: &Operation) -> Vec<Result<(), HsmError>> {
        let mut answers = Vec::new();
        for index in servers {
            let outcome = self.ask(PEOPLE, *index, operation);
            if outcome == Err(HsmError::SessionLost)
                && std::mem::take(&mut self.held[PEOPLE][*index])
            {
                self.devices[*index].close(PEOPLE, "CN_APP_FINALIZE");
            }
            answers.push(outcome);
        }
        answers
    }
}

/// The outcome of what every HSM must do.
fn all(answers: &[Result<(), HsmError>]) -> Result<(), HsmError> {
    let first = answers.iter().find(|answer| answer.is_err());
    first.copied().unwrap_or(if answers.is_empty() {
        Err(HsmError::SessionLost)
    } else {
        Ok(())
    })
}

/// The outcome of what some HSMs may have done before. They refuse it with `done`.
fn news(mut answers: Vec<Result<(), HsmError>>, done: HsmError) -> Result<(), HsmError> {
    let asked = answers.len();
    answers.retain(|answer| *answer != Err(done));
    if answers.is_empty() && asked > 0 {
        Err(done)
    } else {
        all(&answers)
    }
}
