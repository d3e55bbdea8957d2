//! What an HSM is asked in the property tests of `users`, and its faults: which there are, and which one takes an
//! operation.

use hsm_dojo::{
    cloud::Fault,
    hsm::{HsmError, UserType},
};
use proptest::{prelude::*, sample::select};

use crate::models::users::NAMES;

/// A user that an HSM should have.
#[derive(Clone, Debug, PartialEq)]
pub struct User {
    pub id: u32,
    pub user_type: UserType,
    pub name: &'static str,
    /// `None` if it is unknown.
    pub password: Option<usize>,
    pub failures: u32,
}

/// An operation on an HSM.
pub enum Operation<'a> {
    Login(UserType, &'a str, usize),
    Logout,
    Create(UserType, &'static str, usize),
    Change(UserType, &'a str, usize),
    Delete(UserType, &'a str),
    Restore(User),
    Extract(u32),
    Insert(User),
    /// For this command.
    Read(&'static str),
}

impl Operation<'_> {
    pub fn command(&self) -> &'static str {
        match self {
            Self::Login(..) => "loginHSM",
            Self::Logout => "logoutHSM",
            Self::Create(..) | Self::Restore(_) => "createUser",
            Self::Change(..) => "changePswd",
            Self::Delete(..) => "deleteUser",
            Self::Extract(_) | Self::Insert(_) => "syncUser",
            Self::Read(command) => command,
        }
    }

    pub fn opcode(&self) -> Option<&'static str> {
        let creation = |user_type| {
            if user_type == UserType::Cu {
                "CN_CREATE_USER"
            } else {
                "CN_CREATE_CO"
            }
        };
        Some(match self {
            Self::Login(..) => "CN_LOGIN",
            Self::Logout => "CN_LOGOUT",
            Self::Create(user_type, ..) => creation(*user_type),
            Self::Restore(user) => creation(user.user_type),
            Self::Change(..) => "CN_CHANGE_PSWD",
            Self::Delete(..) => "CN_DELETE_USER",
            Self::Extract(_) => "CN_EXTRACT_MASKED_OBJECT_USER",
            Self::Insert(_) => "CN_INSERT_MASKED_OBJECT_USER",
            Self::Read(_) => return None,
        })
    }
}

/// A fault with the command and the user that it names.
#[derive(Clone, Debug, PartialEq)]
pub struct Planned {
    kind: Kind,
    pub command: Option<&'static str>,
    pub user: Option<&'static str>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    Healthy,
    Slow,
    Unreachable,
    Drops { done: bool },
    Fails { times: u32, error: HsmError },
}

impl Planned {
    /// The fault, by its words.
    pub fn fault(&self) -> Fault {
        let on: String = [self.command, self.user]
            .iter()
            .flatten()
            .map(|word| format!(" {word}"))
            .collect();
        let words = match self.kind {
            Kind::Healthy => "healthy".to_owned(),
            Kind::Slow => "slow".to_owned(),
            Kind::Unreachable => "unreachable".to_owned(),
            Kind::Drops { done: false } => format!("drops{on}"),
            Kind::Drops { done: true } => format!("drops done{on}"),
            Kind::Fails { times, error } => format!("fails{on} {times} {}", error.id()),
        };
        Fault::find(&words).unwrap()
    }
}

pub fn fault() -> impl Strategy<Value = Planned> {
    let error = select(vec![
        HsmError::InvalidInput,
        HsmError::NoSuchUser,
        HsmError::UserExists,
        HsmError::LoginFailure,
    ]);
    let kind = prop_oneof![
        5 => Just(Kind::Healthy),
        1 => Just(Kind::Slow),
        1 => Just(Kind::Unreachable),
        2 => any::<bool>().prop_map(|done| Kind::Drops { done }),
        2 => (1..3u32, error).prop_map(|(times, error)| Kind::Fails { times, error }),
    ];
    let command = prop::option::of(select(vec![
        "loginHSM",
        "logoutHSM",
        "createUser",
        "deleteUser",
        "changePswd",
        "syncUser",
        "listUsers",
        "getHSMInfo",
    ]));
    (kind, command, prop::option::of(select(NAMES.to_vec()))).prop_map(|(kind, command, user)| {
        let is_about_user =
            command.is_some_and(|command| !matches!(command, "listUsers" | "getHSMInfo"));
        // A fault names a user without regard to capitals.
        let user = user
            .filter(|_| is_about_user)
            .map(|name| if name == "ALICE" { "alice" } else { name });
        match kind {
            Kind::Drops { .. } | Kind::Fails { .. } => Planned {
                kind,
                command,
                user,
            },
            _ => Planned {
                kind,
                command: None,
                user: None,
            },
        }
    })
}

/// The faults that one HSM should have.
#[derive(Clone, Debug, Default)]
pub struct FaultList(Vec<Planned>);

impl FaultList {
    /// The faults, as the cluster should have them.
    pub fn list(&self) -> Vec<Fault> {
        self.0.iter().map(Planned::fault).collect()
    }

    pub fn is_unreachable(&self) -> bool {
        self.0
            .iter()
            .any(|planned| planned.kind == Kind::Unreachable)
    }

    /// Takes the first planned fault that fits, by one.
    pub fn take(&mut self, fits: impl Fn(&Planned) -> bool) -> Option<Kind> {
        let is_planned =
            |planned: &Planned| matches!(planned.kind, Kind::Drops { .. } | Kind::Fails { .. });
        let index = self
            .0
            .iter()
            .position(|planned| is_planned(planned) && fits(planned))?;
        let kind = self.0[index].kind;
        match kind {
            Kind::Fails { times, error } if times > 1 => {
                self.0[index].kind = Kind::Fails {
                    times: times - 1,
                    error,
                }
            }
            _ => {
                self.0.remove(index);
            }
        }
        Some(kind)
    }

    /// Sets a fault: one that lasts in front of all others, and a planned one behind them or in place of its equal.
    pub fn set(&mut self, planned: Planned) {
        let lasts = |planned: &Planned| matches!(planned.kind, Kind::Slow | Kind::Unreachable);
        let is_same = |other: &Planned| match (other.kind, planned.kind) {
            (Kind::Fails { error, .. }, Kind::Fails { error: wanted, .. }) => {
                error == wanted && other.command == planned.command && other.user == planned.user
            }
            _ => *other == planned,
        };
        if planned.kind == Kind::Healthy {
            self.0.clear();
        } else if lasts(&planned) {
            self.0.retain(|other| !lasts(other));
            self.0.insert(0, planned);
        } else if let Some(index) = self.0.iter().position(is_same) {
            self.0[index] = planned;
        } else {
            self.0.push(planned);
        }
    }
}
