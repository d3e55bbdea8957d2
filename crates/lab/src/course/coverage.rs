//! Drills about `cluster-coverage`: an HSM has joined a cluster that was in use, and since then users are not the same
//! on all HSMs. CloudHSM CLI shows it and repairs it (`docs/reference/cloudhsm-cli.md` 14).

use dojo_lesson::{
    Aside, Block, Change, Condition, Document, Fact, Goal, Lesson, PromptName, Quantifier,
    UserKind, WorldChange,
};

use super::{
    drill,
    drill::{
        ADMIN, DrillId, LEFTOVERS, SERVERS, Scenario, USERS, User, exists, has_password, is_locked,
        not, words,
    },
};

/// One thing that is wrong. `user` is the index of a user on the sheet.
#[derive(Clone, Copy)]
enum Trouble {
    /// The new HSM lacks the user.
    Missing { user: usize },
    /// The user is locked on one HSM.
    Locked { user: usize, server: usize },
    /// The user was deleted, but not on the new HSM.
    Leftover { name: &'static str },
}

/// Returns the hint for a user whom the learner has created with another password. No list shows it.
fn other_password(user: &User) -> Aside {
    let User { name, password, .. } = user;
    let wrong = format!(
        "On at least one HSM, the password for `{name}` doesn't match the worksheet. While logged in as `admin`, run:"
    );
    let line =
        format!("user change-password --username {name} --role crypto-user --password {password}");
    let everywhere = || Quantifier::Everywhere;
    let when = Goal::AllOf(vec![
        Goal::Holds(exists(user, everywhere())),
        not(has_password(user, everywhere())),
    ]);
    Aside {
        when,
        text: Document(vec![Block::Paragraph(words(&wrong)), Block::Listing(line)]),
    }
}

/// What was drawn.
struct Drill {
    /// The new HSM.
    joined: usize,
    users: Vec<User>,
    troubles: Vec<Trouble>,
}

/// Makes a drill of its template.
pub(super) fn lesson(template: Lesson, id: DrillId) -> Lesson {
    drill::fill(template, id, &Drill::drawn(id))
}

impl Scenario for Drill {
    fn changes(&self) -> Vec<Change> {
        let joined = || Some(SERVERS[self.joined].to_owned());
        let change = |server: Option<String>, name: &str, with| {
            let what = WorldChange::HasUser {
                user_type: "CU".to_owned(),
                name: name.to_owned(),
                with,
            };
            Change {
                after: None,
                until: None,
                server,
                what,
            }
        };
        let users = self
            .users
            .iter()
            .map(|user| change(None, user.name, Condition::Password(user.password.clone())));
        let troubles = self.troubles.iter().map(|trouble| match *trouble {
            Trouble::Missing { user } => change(joined(), self.users[user].name, Condition::Absent),
            Trouble::Locked { user, server } => change(
                Some(SERVERS[server].to_owned()),
                self.users[user].name,
                Condition::FailedLogins(6),
            ),
            Trouble::Leftover { name } => {
                change(joined(), name, Condition::Password("leftover1".to_owned()))
            }
        });
        users.chain(troubles).collect()
    }

    fn listing(&self) -> Block {
        let (name, password) = ADMIN;
        let mut sheet = format!("admin        {name:<10}{password}");
        for User { name, password, .. } in &self.users {
            sheet.push_str(&format!("\ncrypto-user  {name:<10}{password}"));
        }
        Block::Listing(sheet)
    }

    fn hints(&self) -> Vec<Aside> {
        let troubles = self
            .troubles
            .iter()
            .flat_map(|trouble| self.hints_about(*trouble));
        troubles
            .chain(self.users.iter().map(other_password))
            .collect()
    }

    fn solution(&self) -> Vec<String> {
        let (name, password) = ADMIN;
        let login = format!("login --username {name} --role admin --password {password}");
        std::iter::once(login)
            .chain(self.troubles.iter().map(|trouble| self.way(*trouble)))
            .collect()
    }

    fn findings(&self) -> Vec<String> {
        let joined = SERVERS[self.joined];
        let finding = |trouble: &Trouble| match *trouble {
            Trouble::Missing { user } => {
                format!("`{}` was missing from {joined}.", self.users[user].name)
            }
            Trouble::Locked { user, server } => {
                format!(
                    "`{}` was locked out on {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Trouble::Leftover { name } => {
                format!("`{name}` existed on {joined} but wasn't listed on the worksheet.")
            }
        };
        self.troubles.iter().map(finding).collect()
    }

    fn goal(&self) -> Goal {
        let each =
            |goal: &dyn Fn(&User) -> Goal| Goal::AllOf(self.users.iter().map(goal).collect());
        let known = std::iter::once(ADMIN.0)
            .chain(self.users.iter().map(|user| user.name))
            .map(str::to_owned);
        let (name, password) = ADMIN;
        let admin = User {
            user_type: UserKind::Co,
            name,
            password: password.to_owned(),
        };
        let parts = [
            (
                "A user listed on the worksheet is missing from at least one HSM.",
                each(&|user| Goal::Holds(exists(user, Quantifier::Everywhere))),
            ),
            (
                "At least one HSM has a user that isn't listed on the worksheet.",
                Goal::Holds(Fact::NoOtherUsers(known.collect())),
            ),
            (
                "On at least one HSM, a user's password doesn't match the worksheet.",
                Goal::AllOf(vec![
                    Goal::Holds(has_password(&admin, Quantifier::Everywhere)),
                    each(&|user| Goal::Holds(has_password(user, Quantifier::Everywhere))),
                ]),
            ),
            (
                "A user listed on the worksheet is locked out on at least one HSM.",
                each(&|user| not(is_locked(user, Quantifier::Somewhere))),
            ),
            (
                "The terminal is still waiting for you to answer a prompt.",
                Goal::Holds(Fact::AtPrompt(PromptName::Command)),
            ),
        ];
        Goal::AllOf(
            parts
                .into_iter()
                .map(|(why, goal)| Goal::Worded(Box::new(goal), words(why)))
                .collect(),
        )
    }
}

impl Drill {
    fn drawn(id: DrillId) -> Self {
        let mut prng = id.prng();
        let (joined, first) = (prng.roll(SERVERS.len()), prng.roll(USERS.len()));
        let user = |index: usize| User {
            user_type: UserKind::Cu,
            name: USERS[(first + index) % USERS.len()],
            password: prng.password(),
        };
        let users = (0..4).map(user).collect();
        let mut troubles = vec![Trouble::Missing { user: 0 }];
        if prng.roll(2) == 0 {
            troubles.push(Trouble::Missing { user: 1 });
        }
        if prng.roll(2) == 0 {
            troubles.push(Trouble::Locked {
                user: 2,
                server: prng.roll(SERVERS.len()),
            });
        }
        if prng.roll(2) == 0 {
            troubles.push(Trouble::Leftover {
                name: LEFTOVERS[prng.roll(LEFTOVERS.len())],
            });
        }
        Self {
            joined,
            users,
            troubles,
        }
    }

    /// Returns the hints for a trouble: where to look, what is wrong, and the line that repairs it. They hold until it
    /// is repaired.
    fn hints_about(&self, trouble: Trouble) -> [Aside; 3] {
        let place = match trouble {
            Trouble::Locked { .. } => "Run `user list` and check each user's `locked` field.",
            _ => {
                "Run `user list`, check each user's `cluster-coverage` field, and compare the usernames with the \
                 worksheet."
            }
        };
        let pointer = match trouble {
            Trouble::Missing { user } => format!(
                "`{}` is missing from at least one HSM.",
                self.users[user].name
            ),
            Trouble::Locked { user, .. } => format!(
                "`{}` is locked out on at least one HSM.",
                self.users[user].name
            ),
            Trouble::Leftover { name } => {
                format!("`{name}` exists on at least one HSM but isn't listed on the worksheet.")
            }
        };
        let paragraph = |text: &str| Block::Paragraph(words(text));
        let line = vec![
            paragraph("While logged in as `admin`, run:"),
            Block::Listing(self.way(trouble)),
        ];
        let texts = [vec![paragraph(place)], vec![paragraph(&pointer)], line];
        texts.map(|blocks| Aside {
            when: self.is_wrong(trouble),
            text: Document(blocks),
        })
    }

    /// Returns the condition that holds until a trouble is repaired.
    fn is_wrong(&self, trouble: Trouble) -> Goal {
        match trouble {
            Trouble::Missing { user } => not(exists(&self.users[user], Quantifier::Everywhere)),
            Trouble::Locked { user, .. } => {
                Goal::Holds(is_locked(&self.users[user], Quantifier::Somewhere))
            }
            Trouble::Leftover { name } => Goal::Holds(Fact::UserIs {
                name: name.to_owned(),
                user_type: UserKind::Cu,
                on: Quantifier::Somewhere,
            }),
        }
    }

    /// Returns the line that repairs a trouble.
    fn way(&self, trouble: Trouble) -> String {
        let with = |command: &str, User { name, password, .. }: &User| {
            format!("user {command} --username {name} --role crypto-user --password {password}")
        };
        match trouble {
            Trouble::Missing { user } => with("create", &self.users[user]),
            Trouble::Locked { user, .. } => with("change-password", &self.users[user]),
            Trouble::Leftover { name } => {
                format!("user delete --username {name} --role crypto-user")
            }
        }
    }
}
