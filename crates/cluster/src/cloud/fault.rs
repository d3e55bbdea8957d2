//! A single simulated HSM fault and its text syntax.
//!
//! A *persistent* fault makes an HSM slow or unreachable until it's cleared. A *scheduled* fault
//! affects upcoming operations and is used up as it fires. It can be limited to one command and
//! user. See `docs/reference/errors.md` §4 (connection-lost) and 2 (codes).

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::hsm::{HsmError, KeyOperation, Operation};

/// A simulated problem with an HSM.
///
/// Faults are written the same way on command lines, in lessons, and in saved data. See
/// [`Fault::parse`] for the syntax.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Fault {
    /// No fault. Setting this clears all of an HSM's faults.
    Healthy,
    /// The HSM delays every response by a few seconds.
    Slow,
    /// The HSM doesn't respond at all, although its sessions stay open.
    Unreachable,
    /// The connection drops during the next operation that matches `trigger`.
    Drops {
        /// Whether the HSM performs the operation before the drop. The client can't tell.
        done: bool,
        /// Selects the operation that causes the drop.
        trigger: Trigger,
    },
    /// The HSM rejects the next `times` operations that match `trigger`.
    Fails {
        /// How many more operations to reject.
        times: u32,
        /// The error to return for each rejected operation.
        error: HsmError,
        /// Selects the operations to reject.
        trigger: Trigger,
    },
}

/// Selects which upcoming operations set off a `Fault::Drops` or `Fault::Fails` fault.
///
/// The default trigger matches every operation. A trigger with a command matches only operations
/// that the HSM would otherwise accept, so that a learner's mistake doesn't use up the fault.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trigger {
    /// The command name to match, from [`COMMANDS`], or `None` to match any command.
    command: Option<&'static str>,
    /// The target user's name, stored in lowercase because usernames are case-insensitive.
    user: Option<String>,
}

/// The CMU and KMU command names that a [`Trigger`] can use to select operations.
///
/// Some names cover more than one command. `createUser` includes rolling back a deletion,
/// `genSymKey` includes creating any key, and `sign` includes verifying, encrypting, and
/// decrypting. `syncUser` and `syncKey` match on both the source and the destination HSM.
pub const COMMANDS: &[&str] = &[
    "loginHSM",
    "logoutHSM",
    "createUser",
    "deleteUser",
    "changePswd",
    "syncUser",
    "listUsers",
    "getHSMInfo",
    "getCert",
    "registerQuorumPubKey",
    "getToken",
    "approveToken",
    "listTokens",
    "delToken",
    "getMValue",
    "setMValue",
    "findAllKeys",
    "getKeyInfo",
    "getAttribute",
    "setAttribute",
    "shareKey",
    "syncKey",
    "findKey",
    "genSymKey",
    "deleteKey",
    "wrapKey",
    "sign",
];

/// The commands that accept a `USER` argument in a trigger.
const USER_COMMANDS: &[&str] = &[
    "loginHSM",
    "logoutHSM",
    "createUser",
    "deleteUser",
    "changePswd",
    "syncUser",
];

/// Returns the command name that fault triggers use for `operation`, or an empty string if
/// [`COMMANDS`] has no name for it.
pub(super) fn command_of(operation: &Operation) -> &'static str {
    match operation {
        Operation::Login { .. } => "loginHSM",
        Operation::Logout => "logoutHSM",
        Operation::CreateUser { .. } | Operation::RestoreUser(_) => "createUser",
        Operation::DeleteUser { .. } => "deleteUser",
        Operation::ChangePassword { .. } => "changePswd",
        Operation::ExtractUser { .. } | Operation::InsertUser(_) => "syncUser",
        Operation::RegisterQuorumKey { .. } => "registerQuorumPubKey",
        Operation::GetToken { .. } | Operation::Key(KeyOperation::GetToken(..)) => "getToken",
        Operation::ApproveToken { .. } => "approveToken",
        Operation::DeleteTokens(_) => "delToken",
        Operation::SetMValue { .. } => "setMValue",
        Operation::Key(KeyOperation::Create(..)) => "genSymKey",
        Operation::Key(KeyOperation::Extract(_) | KeyOperation::Insert(_)) => "syncKey",
        Operation::Key(KeyOperation::Delete(_) | KeyOperation::Discard(_)) => "deleteKey",
        Operation::Key(KeyOperation::Share { .. }) => "shareKey",
        Operation::Key(KeyOperation::Change(..)) => "setAttribute",
        Operation::Key(KeyOperation::Use(..)) => "sign",
        Operation::Key(KeyOperation::Wrap { .. }) => "wrapKey",
        Operation::Key(KeyOperation::SpendToken(..))
        | Operation::Mtls(_)
        | Operation::Challenge
        | Operation::Encrypt
        | Operation::Close(_) => "",
    }
}

impl Trigger {
    const ANY: Self = Self {
        command: None,
        user: None,
    };

    /// Parses `[COMMAND [USER]]`. A user is allowed only after one of [`USER_COMMANDS`].
    fn parse(args: &[&str]) -> Option<Self> {
        let (name, user) = match args {
            [] => return Some(Self::ANY),
            [name] => (*name, None),
            [name, user] if !user.is_empty() && USER_COMMANDS.contains(name) => {
                (*name, Some(user.to_ascii_lowercase()))
            }
            _ => return None,
        };
        let command = COMMANDS.iter().copied().find(|command| *command == name)?;
        Some(Self {
            command: Some(command),
            user,
        })
    }

    fn matches(&self, request: &Request) -> bool {
        let Some(command) = self.command else {
            return true;
        };
        let user_matches = match (&self.user, &request.user) {
            (None, _) => true,
            (Some(expected), Some(actual)) => actual.eq_ignore_ascii_case(expected),
            (Some(_), None) => false,
        };
        request.permitted && command == request.command && user_matches
    }

    /// Formats the trigger as part of a fault's syntax, with a space before each argument.
    fn to_spec(&self) -> String {
        let mut spec = String::new();
        for arg in [self.command, self.user.as_deref()].into_iter().flatten() {
            spec.push(' ');
            spec.push_str(arg);
        }
        spec
    }

    /// Describes the matching operations, as in "2 createUser operations for payments".
    fn describe(&self, times: u32) -> String {
        let mut phrase = String::new();
        if times > 1 {
            phrase += &format!("{times} ");
        }
        if let Some(command) = self.command {
            phrase += command;
            phrase += " ";
        }
        phrase += if times > 1 { "operations" } else { "operation" };
        if let Some(user) = &self.user {
            phrase += " for ";
            phrase += user;
        }
        phrase
    }
}

/// The parts of a client request that determine whether it matches a [`Trigger`].
pub(super) struct Request<'a> {
    /// The request's command name in [`COMMANDS`], or an empty string if it has none.
    pub command: &'a str,
    /// The target user's name, if the request has one.
    pub user: Option<String>,
    /// Whether the HSM would accept the request if there were no fault.
    pub permitted: bool,
}

impl Fault {
    /// Parses a fault in one of these forms, or returns `None` if `spec` is invalid:
    ///
    /// - `healthy`, `slow`, or `unreachable`
    /// - `drops [done] [COMMAND [USER]]`
    /// - `fails [COMMAND [USER]] TIMES ERROR`, where `TIMES` is at least 1 and `ERROR` is an HSM
    ///   error's ID or code
    pub fn parse(spec: &str) -> Option<Self> {
        let args: Vec<&str> = spec.split(' ').collect();
        Some(match args.as_slice() {
            ["healthy"] => Self::Healthy,
            ["slow"] => Self::Slow,
            ["unreachable"] => Self::Unreachable,
            ["drops", "done", trigger @ ..] => Self::Drops {
                done: true,
                trigger: Trigger::parse(trigger)?,
            },
            ["drops", trigger @ ..] => Self::Drops {
                done: false,
                trigger: Trigger::parse(trigger)?,
            },
            ["fails", trigger @ .., times, error] => Self::Fails {
                times: Self::parse_times(times)?,
                error: HsmError::from_name(error)?,
                trigger: Trigger::parse(trigger)?,
            },
            _ => return None,
        })
    }

    /// Parses a semicolon-separated list of faults, or returns `None` if any of them is invalid.
    pub fn parse_list(specs: &str) -> Option<Vec<Self>> {
        specs
            .split(';')
            .map(|spec| Self::parse(spec.trim_matches(' ')))
            .collect()
    }

    /// Parses the `TIMES` argument of a `fails` fault, which is a positive integer with no sign.
    pub fn parse_times(text: &str) -> Option<u32> {
        let times = text.parse().ok()?;
        (times > 0 && text.bytes().all(|byte| byte.is_ascii_digit())).then_some(times)
    }

    /// Creates a fault that rejects the next `times` operations of any kind.
    pub const fn fails(times: u32, error: HsmError) -> Self {
        Self::Fails {
            times,
            error,
            trigger: Trigger::ANY,
        }
    }

    /// Creates a fault that drops the connection during the next operation of any kind. If `done`
    /// is true, the HSM performs the operation first.
    pub const fn drops(done: bool) -> Self {
        Self::Drops {
            done,
            trigger: Trigger::ANY,
        }
    }

    /// Formats the fault as text that [`Fault::parse`] accepts.
    pub fn to_spec(&self) -> String {
        match self {
            Self::Healthy => "healthy".to_owned(),
            Self::Slow => "slow".to_owned(),
            Self::Unreachable => "unreachable".to_owned(),
            Self::Drops { done, trigger } => {
                let keyword = if *done { "drops done" } else { "drops" };
                format!("{keyword}{}", trigger.to_spec())
            }
            Self::Fails {
                times,
                error,
                trigger,
            } => {
                format!("fails{} {times} {}", trigger.to_spec(), error.id())
            }
        }
    }

    /// Returns `true` for a fault that stays in effect until it's replaced or cleared.
    pub(super) fn is_persistent(&self) -> bool {
        matches!(self, Self::Slow | Self::Unreachable)
    }

    /// Returns `true` if setting this fault should replace `other`: either both are persistent, or
    /// they differ only in how many more times they'll fire.
    pub(super) fn replaces(&self, other: &Self) -> bool {
        self.eq_ignoring_count(other) || (self.is_persistent() && other.is_persistent())
    }

    /// Returns `true` if the faults are equal, ignoring how many more times they'll fire.
    pub(super) fn eq_ignoring_count(&self, other: &Self) -> bool {
        match (self, other) {
            (
                Self::Fails { error, trigger, .. },
                Self::Fails {
                    error: other_error,
                    trigger: other_trigger,
                    ..
                },
            ) => error == other_error && trigger == other_trigger,
            _ => self == other,
        }
    }

    /// Returns `true` if this is a scheduled fault whose trigger matches `request`.
    pub(super) fn is_triggered_by(&self, request: &Request) -> bool {
        match self {
            Self::Drops { trigger, .. } | Self::Fails { trigger, .. } => trigger.matches(request),
            Self::Healthy | Self::Slow | Self::Unreachable => false,
        }
    }
}

impl From<Fault> for String {
    fn from(fault: Fault) -> Self {
        fault.to_spec()
    }
}

impl TryFrom<String> for Fault {
    type Error = String;

    fn try_from(spec: String) -> Result<Self, String> {
        Self::parse(&spec).ok_or_else(|| format!("unknown fault {spec:?}"))
    }
}

/// Describes the fault as either a state, such as being slow, or an upcoming action, such as
/// rejecting the next operation.
impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Healthy | Self::Slow | Self::Unreachable => f.write_str(&self.to_spec()),
            Self::Drops { done, trigger } => {
                let when = if *done { "after" } else { "before" };
                let operation = trigger.describe(1);
                write!(
                    f,
                    "will drop the connection {when} performing its next {operation}"
                )
            }
            Self::Fails {
                times,
                error,
                trigger,
            } => {
                let operations = trigger.describe(*times);
                write!(f, "will reject its next {operations} ({})", error.id())
            }
        }
    }
}
