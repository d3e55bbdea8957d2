//! Generates CMU commands and predicts their results.

use std::ops::Range;

use dojo_cluster::{
    hsm::{HsmError, UserType},
    hsm_text::{error_text, parse_user_type, user_type_name},
};
use proptest::{prelude::*, sample::select};

use crate::models::users::{
    NAMES, PASSWORDS, any_password,
    cluster::Model,
    hsm::{Operation, Session, User},
};

/// The user types for generated commands. Duplicates make a type more likely to be picked.
const USER_TYPES: [&str; 11] = [
    "CO", "CU", "CO", "CU", "CU", "CU", "CU", "CU", "PRECO", "PCO", "AU",
];

/// A user's type and name, as typed in a command.
type UserArgs = (&'static str, &'static str);

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Credentials {
    user: UserArgs,
    /// An index into `PASSWORDS`.
    password: usize,
    /// Whether the password is entered at a prompt (`-hpswd`) instead of on the command line.
    is_hidden: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Command {
    Login(Credentials),
    Create(Credentials),
    ChangePassword(Credentials),
    Delete(UserArgs),
    Logout,
    /// A command that doesn't modify users, such as `listUsers`. Holds the whole command line.
    Read(&'static str),
    Server(usize),
    Exit,
    Sync {
        user_id: u32,
        destination: usize,
    },
}

pub(super) fn any_command() -> impl Strategy<Value = Command> {
    let user = || (select(USER_TYPES.to_vec()), select(NAMES.to_vec()));
    let credentials = move || {
        (user(), any_password(), prop::bool::weighted(0.1)).prop_map(
            |(user, password, is_hidden)| Credentials {
                user,
                password,
                is_hidden,
            },
        )
    };
    let read_line = select(vec![
        "listUsers",
        "getHSMInfo",
        "enable_e2e",
        "info server 0",
    ]);
    let sync = (1..8u32, 0..4usize).prop_map(|(user_id, destination)| Command::Sync {
        user_id,
        destination,
    });
    prop_oneof![
        3 => Just(Command::admin_login("CO", 0)),
        2 => credentials().prop_map(Command::Login),
        6 => credentials().prop_map(Command::Create),
        4 => credentials().prop_map(Command::ChangePassword),
        4 => user().prop_map(Command::Delete),
        1 => Just(Command::Logout),
        2 => read_line.prop_map(Command::Read),
        2 => (0..4usize).prop_map(Command::Server),
        2 => Just(Command::Exit),
        6 => sync,
    ]
}

impl Command {
    pub(super) fn admin_login(user_type: &'static str, password: usize) -> Self {
        Self::Login(Credentials {
            user: (user_type, "admin"),
            password,
            is_hidden: false,
        })
    }

    fn name(&self) -> &'static str {
        match self {
            Self::Login(_) => "loginHSM",
            Self::Create(_) => "createUser",
            Self::ChangePassword(_) => "changePswd",
            Self::Delete(_) => "deleteUser",
            Self::Logout => "logoutHSM",
            Self::Read(line) => line.split(' ').next().unwrap(),
            Self::Server(_) => "server",
            Self::Exit => "exit",
            Self::Sync { .. } => "syncUser",
        }
    }

    /// Returns the command line, followed by the answers to any password prompts.
    pub(super) fn lines(&self) -> Vec<String> {
        let command = self.name();
        match self {
            Self::Login(credentials)
            | Self::Create(credentials)
            | Self::ChangePassword(credentials) => {
                let (user_type, name) = credentials.user;
                let password = PASSWORDS[credentials.password];
                if !credentials.is_hidden {
                    return vec![format!("{command} {user_type} {name} {password}")];
                }

                let mut lines = vec![
                    format!("{command} {user_type} {name} -hpswd"),
                    password.to_owned(),
                ];
                // A new password has to be entered twice.
                if !matches!(self, Self::Login(_)) {
                    lines.push(password.to_owned());
                }
                lines
            }
            Self::Delete((user_type, name)) => vec![format!("{command} {user_type} {name}")],
            Self::Server(server) => vec![format!("{command} {server}")],
            Self::Sync {
                user_id,
                destination,
            } => vec![format!("{command} {user_id} {destination}")],
            Self::Read(line) => vec![(*line).to_owned()],
            Self::Logout | Self::Exit => vec![command.to_owned()],
        }
    }

    fn needs_confirmation(&self) -> bool {
        matches!(self, Self::Create(_) | Self::ChangePassword(_))
    }

    fn needs_officer(&self) -> bool {
        matches!(self, Self::Create(_) | Self::Delete(_))
    }

    /// Returns the operation to send to each HSM, or `None` if the command's user type is invalid.
    fn operation(&self) -> Option<Operation<'static>> {
        let parse_login_type =
            |keyword| parse_user_type(keyword).filter(|user_type| *user_type != UserType::Au);
        Some(match *self {
            Self::Login(credentials) => {
                let (keyword, name) = credentials.user;
                Operation::Login(parse_login_type(keyword)?, name, credentials.password)
            }
            Self::Create(credentials) => {
                let (keyword, name) = credentials.user;
                let user_type = match keyword {
                    "CO" | "PCO" => UserType::Co,
                    "CU" => UserType::Cu,
                    _ => return None,
                };
                Operation::Create(user_type, name, credentials.password)
            }
            Self::ChangePassword(credentials) => {
                let (keyword, name) = credentials.user;
                Operation::ChangePassword(parse_login_type(keyword)?, name, credentials.password)
            }
            Self::Delete((keyword, name)) => Operation::Delete(parse_user_type(keyword)?, name),
            Self::Logout => Operation::Logout,
            _ => Operation::Read(self.name()),
        })
    }
}

/// The state of a CMU process: either it has exited, or it's waiting at one of its prompts.
#[derive(Clone, Debug)]
pub(super) enum CmuState {
    Exited,
    /// CMU is waiting for a command.
    Ready,
    Confirming(Command),
    /// CMU is asking how to proceed after `command` failed on `server`.
    Failed {
        command: Command,
        server: usize,
        /// The users deleted so far, each with its server index. A rollback restores them.
        deleted: Vec<(usize, User)>,
    },
}

enum Failure {
    Hsm(HsmError),
    InvalidUserType,
}

impl From<HsmError> for Failure {
    fn from(error: HsmError) -> Self {
        Self::Hsm(error)
    }
}

impl Model {
    /// Starts CMU, which connects to each HSM in order and exits if one is unreachable.
    pub(super) fn start_cmu(&mut self, client: usize) {
        self.connected[client] = vec![false; self.hsms.len()];
        self.server_mode[client] = None;
        self.cmu_states[client] = CmuState::Ready;
        for server in 0..self.hsms.len() {
            if self.hsms[server].faults.is_unreachable() {
                self.exit(client, "CN_CLOSE_SESSION");
                return;
            }
            self.hsms[server].open_session(client);
            self.connected[client][server] = true;
        }
    }

    /// Makes a random command more likely to succeed, either by targeting an existing user or by
    /// substituting a prerequisite command (`loginHSM` or `server`).
    ///
    /// `roll` is a random number from 0 to 99 that picks the user. A roll below 30 leaves the
    /// command unchanged, so that invalid commands are still tested.
    pub(super) fn make_plausible(&self, client: usize, command: Command, roll: usize) -> Command {
        if roll < 30 {
            return command;
        }

        let server = self.targets(client).start;
        let users = &self.hsms[server].users;
        let existing = &users[roll % users.len()];
        let user = (user_type_name(existing.user_type), existing.name);
        let is_officer = self
            .targets(client)
            .all(|server| self.hsms[server].require_officer(client).is_ok());
        let logs_in_first = !is_officer && roll < 80;

        match command {
            Command::Login(credentials) => Command::Login(Credentials {
                user,
                password: existing.password.unwrap_or(credentials.password),
                ..credentials
            }),
            Command::Create(_)
            | Command::ChangePassword(_)
            | Command::Delete(_)
            | Command::Sync { .. }
                if logs_in_first =>
            {
                let admin = &users[0];
                Command::admin_login(user_type_name(admin.user_type), admin.password.unwrap_or(0))
            }
            Command::ChangePassword(credentials) => Command::ChangePassword(Credentials {
                user,
                ..credentials
            }),
            Command::Delete(_) => Command::Delete(user),
            Command::Sync {
                mut destination, ..
            } => {
                if self.server_mode[client].is_none() {
                    return Command::Server(destination % self.hsms.len());
                }
                if destination == server {
                    destination = (server + 1) % self.hsms.len();
                }
                Command::Sync {
                    user_id: existing.id,
                    destination,
                }
            }
            Command::Create(_)
            | Command::Logout
            | Command::Read(_)
            | Command::Server(_)
            | Command::Exit => command,
        }
    }

    /// Returns the servers that a command runs on: one in server mode, or all in global mode.
    fn targets(&self, client: usize) -> Range<usize> {
        match self.server_mode[client] {
            Some(server) => server..server + 1,
            None => 0..self.hsms.len(),
        }
    }

    pub(super) fn enter_command(&mut self, client: usize, command: Command) {
        match command {
            Command::Server(server) => {
                if server < self.hsms.len() {
                    self.server_mode[client] = Some(server);
                }
            }
            Command::Exit => self.server_mode[client] = None,
            Command::Read("info server 0") => {}
            Command::Read("enable_e2e") => self.enable_e2e(client),
            Command::Sync {
                user_id,
                destination,
            } => self.sync_user(client, user_id, destination),
            Command::Create(_) | Command::ChangePassword(_) => {
                self.cmu_states[client] = CmuState::Confirming(command);
            }
            _ => self.run(client, command, self.targets(client).start, Vec::new()),
        }
    }

    /// Models `enable_e2e`. The model's sessions are encrypted from the start, so the command's
    /// only effect is to disconnect from unreachable HSMs.
    fn enable_e2e(&mut self, client: usize) {
        for server in self.targets(client) {
            if self.hsms[server].faults.is_unreachable() {
                self.disconnect(client, server);
            }
        }
    }

    /// Answers a confirmation or retry prompt. An invalid answer leaves CMU at the same prompt.
    pub(super) fn enter_answer(&mut self, client: usize, answer: &str) {
        match self.cmu_states[client].clone() {
            CmuState::Confirming(command) => match answer {
                "y" => self.run(client, command, self.targets(client).start, Vec::new()),
                "n" => self.cmu_states[client] = CmuState::Ready,
                _ => {}
            },
            CmuState::Failed {
                command,
                server,
                deleted,
            } => match answer {
                "R" => self.run(client, command, server, deleted),
                "I" => self.run(client, command, server + 1, deleted),
                "A" if command.needs_confirmation() => self.cmu_states[client] = CmuState::Ready,
                "B" if !command.needs_confirmation() => self.roll_back(client, deleted),
                _ => {}
            },
            CmuState::Exited | CmuState::Ready => {}
        }
    }

    fn roll_back(&mut self, client: usize, deleted: Vec<(usize, User)>) {
        self.cmu_states[client] = CmuState::Ready;
        for (server, user) in deleted {
            if let Err(error) = self.send(client, server, &Operation::Restore(user)) {
                self.report_error(client, server, error);
            }
        }
    }

    /// Runs a command on each target server, starting at `first_server`. A command that modifies
    /// users stops at the first failure and asks how to proceed. `deleted` holds the users that the
    /// command has already deleted, so that a rollback can restore them.
    fn run(
        &mut self,
        client: usize,
        command: Command,
        first_server: usize,
        mut deleted: Vec<(usize, User)>,
    ) {
        self.cmu_states[client] = CmuState::Ready;
        for server in first_server..self.targets(client).end {
            let user_to_delete = match command.operation() {
                Some(Operation::Delete(user_type, name)) => {
                    self.hsms[server].find(user_type, name).cloned()
                }
                _ => None,
            };

            let Err(failure) = self.run_on_server(client, &command, server) else {
                if !matches!(command, Command::Read(_)) {
                    self.cmu_results.push("success".to_owned());
                }
                if let Some(user) = user_to_delete {
                    deleted.push((server, user));
                }
                continue;
            };

            match failure {
                Failure::Hsm(error) => self.report_error(client, server, error),
                Failure::InvalidUserType => self.cmu_results.push("invalid user type".to_owned()),
            }
            if command.needs_confirmation() || matches!(command, Command::Delete(_)) {
                self.cmu_states[client] = CmuState::Failed {
                    command,
                    server,
                    deleted,
                };
                return;
            }
        }
    }

    fn run_on_server(
        &mut self,
        client: usize,
        command: &Command,
        server: usize,
    ) -> Result<(), Failure> {
        if let Some(operation) = command.operation() {
            self.send(client, server, &operation)?;
            return Ok(());
        }

        // The user type is invalid, but a lost session or a missing login takes precedence over
        // that error, except in `loginHSM`.
        if !matches!(command, Command::Login(_)) {
            self.send(client, server, &Operation::Read(""))?;
            self.check_login(client, server, command.needs_officer())?;
        }
        Err(Failure::InvalidUserType)
    }

    fn sync_user(&mut self, client: usize, user_id: u32, destination: usize) {
        let Some(source) = self.server_mode[client] else {
            return;
        };
        if destination >= self.hsms.len() || destination == source {
            return;
        }

        match self.copy_user(client, user_id, source, destination) {
            Ok(()) => self.cmu_results.push("success".to_owned()),
            // CMU reports this error in a different format, which `parse_results` skips.
            Err((_, HsmError::UserExists)) => {}
            Err((server, error)) => self.report_error(client, server, error),
        }
    }

    /// Copies a user between HSMs. On failure, returns the failing server's index and its error.
    fn copy_user(
        &mut self,
        client: usize,
        user_id: u32,
        source: usize,
        destination: usize,
    ) -> Result<(), (usize, HsmError)> {
        for needs_officer in [false, true] {
            for server in [source, destination] {
                self.check_login(client, server, needs_officer)
                    .map_err(|error| (server, error))?;
            }
        }

        self.send(client, source, &Operation::Extract(user_id))
            .map_err(|error| (source, error))?;
        let user = self.hsms[source].user_by_id(user_id).unwrap().clone();
        self.send(client, destination, &Operation::Insert(user))
            .map_err(|error| (destination, error))
    }

    fn check_login(
        &self,
        client: usize,
        server: usize,
        needs_officer: bool,
    ) -> Result<(), HsmError> {
        let hsm = &self.hsms[server];
        if !self.connected[client][server] || hsm.sessions[client] == Session::Closed {
            return Err(HsmError::SessionLost);
        }
        hsm.require_login(client)?;
        if needs_officer {
            hsm.require_officer(client)?;
        }
        Ok(())
    }

    /// Records the message that CMU should print, and disconnects if the session was lost.
    fn report_error(&mut self, client: usize, server: usize, error: HsmError) {
        let message = if error == HsmError::PasswordLength {
            "min pswd len 7 and max pswd len 32"
        } else {
            error_text(error)
        };
        self.cmu_results.push(message.to_owned());
        if error == HsmError::SessionLost {
            self.disconnect(client, server);
        }
    }

    pub(super) fn cmu_prompt(&self, client: usize) -> String {
        match &self.cmu_states[client] {
            CmuState::Exited => String::new(),
            CmuState::Ready => match self.server_mode[client] {
                Some(server) => format!("server{server}>"),
                None => "aws-cloudhsm>".to_owned(),
            },
            CmuState::Confirming(_) => "Do you want to continue(y/n)?".to_owned(),
            CmuState::Failed { command, .. } if command.needs_confirmation() => {
                "Retry/Ignore/Abort?(R/I/A):".to_owned()
            }
            CmuState::Failed { .. } => "Retry/rollBack/Ignore?(R/B/I):".to_owned(),
        }
    }
}

/// Extracts the result for each server from CMU's output: `success` or an error message.
pub(super) fn parse_results(printed: &str) -> Vec<String> {
    const COMMANDS: [&str; 8] = [
        "loginHSM",
        "logoutHSM",
        "listUsers",
        "createUser",
        "deleteUser",
        "changePswd",
        "getHSMInfo",
        "syncUser",
    ];

    let mut results = Vec::new();
    for (command, rest) in printed.lines().filter_map(|line| line.split_once(' ')) {
        if !COMMANDS.contains(&command) {
            continue;
        }
        if rest == "success" || rest.starts_with("success on server ") {
            results.push("success".to_owned());
        } else if let Some(message) = rest.strip_prefix("failed: ") {
            results.push(message.to_owned());
        }
    }
    results
}
