//! The HSM users that appear in drills, and the goal conditions that apply to them.

use dojo_lesson::{Fact, Goal, Quantifier, UserKind, UserState};

use super::{SERVERS, prng::Prng, template::not};

pub(super) const CRYPTO_USER_NAMES: [&str; 6] = [
    "payroll", "billing", "archive", "tls_edge", "signing", "kiosk",
];

/// Names for leftover users, who exist on an HSM but aren't on the drill's list of expected users.
pub(super) const LEFTOVER_NAMES: [&str; 4] = ["intern", "test", "old_app", "tmp_user"];

/// The state of a user who has been locked out by too many failed logins.
pub(super) const LOCKED_OUT: UserState = UserState::FailedLogins(6);

/// An HSM user that a drill creates, or lists as an expected user on the learner's ticket.
#[derive(Clone)]
pub(super) struct User {
    pub user_type: UserKind,
    pub name: &'static str,
    pub password: String,
}

impl User {
    /// Returns the `admin` crypto officer, who already exists on every HSM when a drill starts.
    pub(super) fn admin() -> Self {
        Self {
            user_type: UserKind::Co,
            name: "admin",
            password: "co12345".to_owned(),
        }
    }

    pub(super) fn leftover(name: &'static str) -> Self {
        Self {
            user_type: UserKind::Cu,
            name,
            password: "leftover1".to_owned(),
        }
    }

    /// Generates `count` crypto users with random passwords. Their names are consecutive entries
    /// of [`CRYPTO_USER_NAMES`], starting at index `first` and wrapping around.
    pub(super) fn crypto_users(first: usize, count: usize, prng: &mut Prng) -> Vec<Self> {
        (first..first + count)
            .map(|index| Self {
                user_type: UserKind::Cu,
                name: CRYPTO_USER_NAMES[index % CRYPTO_USER_NAMES.len()],
                password: prng.password(),
            })
            .collect()
    }

    /// Formats the user as a ticket row: type (such as `CU`), name, and password.
    pub(crate) fn ticket_line(&self) -> String {
        format!("{}    {:<10}{}", self.user_type, self.name, self.password)
    }

    pub(super) fn exists(&self, on: Quantifier) -> Fact {
        Fact::UserExists {
            name: self.name.to_owned(),
            user_type: self.user_type,
            on,
        }
    }

    pub(super) fn has_password(&self, on: Quantifier) -> Fact {
        Fact::PasswordIs {
            name: self.name.to_owned(),
            password: self.password.clone(),
            on,
        }
    }

    /// Builds a goal that checks the password on each HSM where the user exists. Skipping the other
    /// HSMs keeps a missing user from also being reported as having the wrong password.
    pub(crate) fn has_password_where_present(&self) -> Goal {
        let per_server = SERVERS.map(|address| {
            let on = Quantifier::At(address.to_owned());
            Goal::AnyOf(vec![
                not(self.exists(on.clone())),
                Goal::Fact(self.has_password(on)),
            ])
        });
        Goal::AllOf(per_server.into())
    }

    /// Builds a goal that no HSM has a user with this name and the other type. Facts about
    /// passwords and lockouts go by name alone, so such a user could satisfy them instead.
    pub(crate) fn has_no_namesake(&self) -> Goal {
        let user_type = if self.user_type == UserKind::Cu {
            UserKind::Co
        } else {
            UserKind::Cu
        };
        let namesake = Self {
            user_type,
            ..self.clone()
        };
        not(namesake.exists(Quantifier::Somewhere))
    }

    pub(super) fn locked_out(&self, on: Quantifier) -> Fact {
        Fact::LockedOut {
            name: self.name.to_owned(),
            on,
        }
    }
}

/// Builds a goal that every user on the HSMs is either one of `users` or the appliance user.
pub(super) fn no_other_users<'a>(users: impl Iterator<Item = &'a User>) -> Goal {
    let (names, mut goals): (Vec<_>, Vec<_>) = users
        .map(|user| (user.name.to_owned(), user.has_no_namesake()))
        .unzip();
    goals.push(Goal::Fact(Fact::NoOtherUsers(names)));
    Goal::AllOf(goals)
}
