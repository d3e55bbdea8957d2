//! One fault of an HSM, and its words: a condition that lasts, or what is planned for the operations to come.
//!
//! A planned fault may name a command and a user, and is used up by the operations that it takes. Source:
//! `docs/reference/errors.md` 4 (connection-lost) and 2 (codes).

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::hsm::{HsmError, KeyOperation, Operation};

/// One fault, or the end of all faults. Its words are the same everywhere: typed, in a lesson, and in saved records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Fault {
    /// It answers as usual, and nothing is planned.
    Healthy,
    /// It answers late.
    Slow,
    /// Its address does not answer. Sessions on it stay open.
    Unreachable,
    /// It loses the connection at its next operation.
    Drops {
        /// Whether the device carries out the operation before that. The client does not learn it.
        done: bool,
        /// The operations that are meant.
        on: Trigger,
    },
    /// It refuses its next operations.
    Fails {
        /// Number of operations left to refuse.
        times: u32,
        /// The error of each.
        error: HsmError,
        /// The operations that are meant.
        on: Trigger,
    },
}

/// The operations that a planned fault is for. Without a command it takes any operation. With one, it takes only what
/// the device would carry out, so that a mistake of the learner does not use it up.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trigger {
    /// One of [`COMMANDS`].
    command: Option<&'static str>,
    /// Name of the user that the operation is about, in small letters. Capitals do not count, as on a device.
    user: Option<String>,
}

/// The commands of CMU and of KMU that ask something of a device. A planned fault names an operation by them. A
/// roll-back creates a user; `syncUser` and `syncKey` read from one device and write to the other. `genSymKey` stands
/// for every new key, and `sign` for every use of one.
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

/// Those of them that are about a user.
const ABOUT_USER: &[&str] = &[
    "loginHSM",
    "logoutHSM",
    "createUser",
    "deleteUser",
    "changePswd",
    "syncUser",
];

/// Returns the command for an operation; empty for one that has none.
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
    /// Parses nothing, `createUser`, or `createUser payments`. A command that is about no user takes none.
    fn find(words: &[&str]) -> Option<Self> {
        let (command, user) = match words {
            [] => return Some(Self::default()),
            [command] => (*command, None),
            [command, user] if !user.is_empty() && ABOUT_USER.contains(command) => {
                (*command, Some(user.to_ascii_lowercase()))
            }
            _ => return None,
        };
        let command = COMMANDS.iter().copied().find(|known| *known == command)?;
        Some(Self {
            command: Some(command),
            user,
        })
    }

    /// Returns true for an operation that is meant.
    fn fits(&self, asked: &Asked) -> bool {
        let Some(command) = self.command else {
            return true;
        };
        let is_user = |name: &String| {
            asked
                .user
                .as_ref()
                .is_some_and(|user| user.eq_ignore_ascii_case(name))
        };
        asked.permitted && command == asked.command && self.user.as_ref().is_none_or(is_user)
    }

    /// Returns the words, each after a blank.
    fn words(&self) -> String {
        let words = [self.command, self.user.as_deref()];
        words
            .into_iter()
            .flatten()
            .fold(String::new(), |words, word| words + " " + word)
    }

    /// Returns the same in a sentence: `createUser operation for payments`.
    fn sentence(&self, times: u32) -> String {
        let mut words = String::new();
        if times > 1 {
            words += &format!("{times} ");
        }
        if let Some(command) = self.command {
            words = words + command + " ";
        }
        words += if times > 1 { "operations" } else { "operation" };
        if let Some(user) = &self.user {
            words = words + " for " + user.as_str();
        }
        words
    }
}

/// What a client asks of a device.
pub(super) struct Asked<'a> {
    /// The command of the utility.
    pub command: &'a str,
    /// The user that it is about.
    pub user: Option<String>,
    /// The device would do it.
    pub permitted: bool,
}

impl Fault {
    /// Parses `healthy`, `slow`, `unreachable`, `drops [done] [COMMAND [USER]]` or
    /// `fails [COMMAND [USER]] TIMES ERROR`: the number of refusals, at least one, and the id or the code of a device's
    /// error.
    pub fn find(words: &str) -> Option<Self> {
        let words: Vec<&str> = words.split(' ').collect();
        Some(match words.as_slice() {
            ["healthy"] => Self::Healthy,
            ["slow"] => Self::Slow,
            ["unreachable"] => Self::Unreachable,
            ["drops", "done", on @ ..] => Self::Drops {
                done: true,
                on: Trigger::find(on)?,
            },
            ["drops", on @ ..] => Self::Drops {
                done: false,
                on: Trigger::find(on)?,
            },
            ["fails", on @ .., times, error] => Self::Fails {
                times: Self::times(times)?,
                error: HsmError::named(error)?,
                on: Trigger::find(on)?,
            },
            _ => return None,
        })
    }

    /// Parses one fault, or several with `; ` between them. They are set one after the other.
    pub fn find_all(words: &str) -> Option<Vec<Self>> {
        words
            .split(';')
            .map(|words| Self::find(words.trim_matches(' ')))
            .collect()
    }

    /// Parses a number of refusals: at least one, digits only.
    pub fn times(word: &str) -> Option<u32> {
        let times = word.parse().ok()?;
        (times > 0 && word.bytes().all(|byte| byte.is_ascii_digit())).then_some(times)
    }

    /// Returns a fault that refuses any operation.
    pub const fn fails(times: u32, error: HsmError) -> Self {
        Self::Fails {
            times,
            error,
            on: Trigger {
                command: None,
                user: None,
            },
        }
    }

    /// Returns a fault that loses the connection at any operation.
    pub const fn drops(done: bool) -> Self {
        Self::Drops {
            done,
            on: Trigger {
                command: None,
                user: None,
            },
        }
    }

    /// Returns the words that [`Fault::find`] parses.
    pub fn words(&self) -> String {
        match self {
            Self::Healthy => "healthy".to_owned(),
            Self::Slow => "slow".to_owned(),
            Self::Unreachable => "unreachable".to_owned(),
            Self::Drops { done: false, on } => "drops".to_owned() + on.words().as_str(),
            Self::Drops { done: true, on } => "drops done".to_owned() + on.words().as_str(),
            Self::Fails { times, error, on } => {
                format!("fails{} {times} {}", on.words(), error.id())
            }
        }
    }

    /// Returns true for a condition that lasts until another one is set.
    pub(super) fn lasts(&self) -> bool {
        matches!(self, Self::Slow | Self::Unreachable)
    }

    /// Returns true if this takes the place of the other: of another condition that lasts, or of the same planned fault
    /// with another count.
    pub(super) fn replaces(&self, other: &Self) -> bool {
        match (self, other) {
            (
                Self::Fails { error, on, .. },
                Self::Fails {
                    error: other,
                    on: others,
                    ..
                },
            ) => error == other && on == others,
            _ => self == other || self.lasts() && other.lasts(),
        }
    }

    /// Returns true if this is what is left of the other: the same fault, whatever its count.
    pub(super) fn is_rest_of(&self, other: &Self) -> bool {
        self == other || !self.lasts() && self.replaces(other)
    }

    /// Returns true for an operation that a planned fault takes.
    pub(super) fn takes(&self, asked: &Asked) -> bool {
        matches!(self, Self::Drops { on, .. } | Self::Fails { on, .. } if on.fits(asked))
    }
}

impl From<Fault> for String {
    fn from(fault: Fault) -> Self {
        fault.words()
    }
}

impl TryFrom<String> for Fault {
    type Error = String;

    fn try_from(words: String) -> Result<Self, String> {
        Self::find(&words).ok_or_else(|| format!("unknown fault {words:?}"))
    }
}

/// Describes the fault as a state ("slow") or as what the HSM will do ("will reject its next operation").
impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Healthy | Self::Slow | Self::Unreachable => f.write_str(&self.words()),
            Self::Drops { done, on } => {
                let when = if *done { "after" } else { "before" };
                write!(
                    f,
                    "will drop the connection {when} performing its next {}",
                    on.sentence(1)
                )
            }
            Self::Fails { times, error, on } => {
                write!(
                    f,
                    "will reject its next {} ({})",
                    on.sentence(*times),
                    error.id()
                )
            }
        }
    }
}
