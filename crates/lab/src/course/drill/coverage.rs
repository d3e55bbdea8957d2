//! The user drills for CloudHSM CLI. In each one, an HSM was added while the cluster was in use,
//! which left the users out of sync. The learner finds and fixes the differences
//! (`docs/reference/cloudhsm-cli.md` §14).

use dojo_lesson::{Block, Change, ConditionalText, Goal, Lesson, Quantifier, UserState};

use super::{
    DrillId, Level, SERVERS, originals,
    prng::Prng,
    template::{
        self, Drill, at_command_prompt, create_user, hint, not, paragraph, user_change,
        with_message,
    },
    users::{CRYPTO_USER_NAMES, LEFTOVER_NAMES, LOCKED_OUT, User, no_other_users},
};

const USER_COUNT: usize = 4;

pub(super) fn lesson(template: Lesson, id: DrillId) -> Lesson {
    template::fill(template, id, &CoverageDrill::generate(id))
}

/// Something for the learner to fix. `user` is an index into [`CoverageDrill::users`].
#[derive(Clone, Copy)]
enum Problem {
    /// The user doesn't exist on the new HSM.
    Missing { user: usize },
    /// The user is locked out on one HSM. `server` is an index into [`SERVERS`].
    LockedOut { user: usize, server: usize },
    /// The user has an old password on the new HSM.
    WrongPassword { user: usize },
    /// A deleted user still exists on the new HSM.
    Leftover { name: &'static str },
}

struct CoverageDrill {
    /// The index in [`SERVERS`] of the HSM that joined the cluster.
    new_hsm: usize,
    /// The crypto users that every HSM should have.
    users: Vec<User>,
    problems: Vec<Problem>,
}

impl CoverageDrill {
    fn generate(id: DrillId) -> Self {
        let mut prng = id.prng();
        let new_hsm = prng.roll(SERVERS.len());
        let first_name = prng.roll(CRYPTO_USER_NAMES.len());
        let users = User::crypto_users(first_name, USER_COUNT, &mut prng);

        let problems = match id.level {
            Some(Level::CliEasy) => different_problems(1, &mut prng),
            Some(Level::CliMedium) => different_problems(2, &mut prng),
            Some(Level::CliHard) => different_problems(3 + prng.roll(2), &mut prng),
            _ => coverage_problems(&mut prng),
        };
        Self {
            new_hsm,
            users,
            problems,
        }
    }

    /// Returns the three hints for `problem`: where to look, what's wrong, and how to fix it.
    fn hints_for(&self, problem: Problem) -> [ConditionalText; 3] {
        let where_to_look = match problem {
            Problem::WrongPassword { .. } => {
                "The list of users doesn't show passwords. Log in once as each listed user."
            }
            Problem::LockedOut { .. } => "Run `user list` and check each user's `locked` field.",
            Problem::Missing { .. } | Problem::Leftover { .. } => {
                "Run `user list`, check each user's `cluster-coverage` field, and compare the \
                 usernames with the worksheet."
            }
        };
        let diagnosis = match problem {
            Problem::WrongPassword { user } => format!(
                "`{}` has the wrong password on at least one HSM.",
                self.users[user].name
            ),
            Problem::Missing { user } => {
                format!(
                    "`{}` is missing from at least one HSM.",
                    self.users[user].name
                )
            }
            Problem::LockedOut { user, .. } => {
                format!(
                    "`{}` is locked out on at least one HSM.",
                    self.users[user].name
                )
            }
            Problem::Leftover { name } => {
                format!("`{name}` exists on at least one HSM but isn't listed on the worksheet.")
            }
        };
        let fix = vec![
            paragraph("While logged in as `admin`, run:"),
            Block::Code(self.fix_command(problem)),
        ];

        [
            vec![paragraph(where_to_look)],
            vec![paragraph(&diagnosis)],
            fix,
        ]
        .map(|blocks| hint(self.unresolved(problem), blocks))
    }

    /// Returns a condition that's met until `problem` is fixed.
    fn unresolved(&self, problem: Problem) -> Goal {
        match problem {
            Problem::WrongPassword { user } => {
                not(self.users[user].has_password(Quantifier::Everywhere))
            }
            Problem::Missing { user } => not(self.users[user].exists(Quantifier::Everywhere)),
            Problem::LockedOut { user, .. } => {
                Goal::Fact(self.users[user].locked_out(Quantifier::Somewhere))
            }
            Problem::Leftover { name } => {
                Goal::Fact(User::leftover(name).exists(Quantifier::Somewhere))
            }
        }
    }

    fn fix_command(&self, problem: Problem) -> String {
        match problem {
            Problem::Missing { user } => user_command("create", &self.users[user]),
            Problem::LockedOut { user, .. } | Problem::WrongPassword { user } => {
                user_command("change-password", &self.users[user])
            }
            Problem::Leftover { name } => {
                format!("user delete --username {name} --role crypto-user")
            }
        }
    }
}

impl Drill for CoverageDrill {
    fn changes(&self) -> Vec<Change> {
        let new_hsm = Some(self.new_hsm);
        let users = self.users.iter().map(|user| create_user(None, user));
        let problems = self.problems.iter().map(|problem| match *problem {
            Problem::Missing { user } => user_change(new_hsm, &self.users[user], UserState::Absent),
            Problem::LockedOut { user, server } => {
                user_change(Some(server), &self.users[user], LOCKED_OUT)
            }
            Problem::WrongPassword { user } => {
                let old_password = UserState::Password("Nobody-knows-1".to_owned());
                user_change(new_hsm, &self.users[user], old_password)
            }
            Problem::Leftover { name } => create_user(new_hsm, &User::leftover(name)),
        });
        users.chain(problems).collect()
    }

    fn ticket(&self) -> Block {
        let User { name, password, .. } = User::admin();
        let mut ticket = format!("admin        {name:<10}{password}");
        for User { name, password, .. } in &self.users {
            ticket.push_str(&format!("\ncrypto-user  {name:<10}{password}"));
        }
        Block::Code(ticket)
    }

    fn hints(&self) -> Vec<ConditionalText> {
        self.problems
            .iter()
            .flat_map(|problem| self.hints_for(*problem))
            .chain(self.users.iter().map(wrong_password_hint))
            .collect()
    }

    fn solution(&self) -> Vec<String> {
        let User { name, password, .. } = User::admin();
        let mut lines = vec![format!(
            "login --username {name} --role admin --password {password}"
        )];
        lines.extend(
            self.problems
                .iter()
                .map(|problem| self.fix_command(*problem)),
        );
        lines
    }

    fn goal(&self) -> Goal {
        let admin = User::admin();
        let users = || [&admin].into_iter().chain(&self.users);
        let for_every_user = |goal: fn(&User) -> Goal| Goal::AllOf(users().map(goal).collect());

        Goal::AllOf(vec![
            with_message(
                "A user listed on the worksheet is missing from at least one HSM.",
                for_every_user(|user| Goal::Fact(user.exists(Quantifier::Everywhere))),
            ),
            with_message(
                "At least one HSM has a user that isn't listed on the worksheet.",
                no_other_users(users()),
            ),
            with_message(
                "On at least one HSM, a user's password doesn't match the worksheet.",
                for_every_user(User::has_password_where_present),
            ),
            with_message(
                "A user listed on the worksheet is locked out on at least one HSM.",
                for_every_user(|user| not(user.locked_out(Quantifier::Somewhere))),
            ),
            at_command_prompt(),
        ])
    }

    fn protected_users(&self) -> Vec<&User> {
        self.users.iter().collect()
    }

    fn repairs(&self) -> Vec<Goal> {
        let changes = self.changes();
        self.problems
            .iter()
            .map(|problem| match *problem {
                Problem::Missing { user }
                | Problem::LockedOut { user, .. }
                | Problem::WrongPassword { user } => {
                    originals::can_log_in(&self.users[user], &changes)
                }
                Problem::Leftover { .. } => Goal::NoneOf(vec![self.unresolved(*problem)]),
            })
            .collect()
    }

    fn findings(&self) -> Vec<String> {
        let new_hsm = SERVERS[self.new_hsm];
        self.problems
            .iter()
            .map(|problem| match *problem {
                Problem::Missing { user } => {
                    format!("`{}` was missing from {new_hsm}.", self.users[user].name)
                }
                Problem::LockedOut { user, server } => {
                    format!(
                        "`{}` was locked out on {}.",
                        self.users[user].name, SERVERS[server]
                    )
                }
                Problem::WrongPassword { user } => format!(
                    "`{}` had the wrong password on {new_hsm}.",
                    self.users[user].name
                ),
                Problem::Leftover { name } => {
                    format!("`{name}` existed on {new_hsm} but wasn't listed on the worksheet.")
                }
            })
            .collect()
    }
}

/// Picks a missing user and up to three more problems, all of which `user list` shows.
fn coverage_problems(prng: &mut Prng) -> Vec<Problem> {
    let mut problems = vec![Problem::Missing { user: 0 }];
    if prng.coin_flip() {
        problems.push(Problem::Missing { user: 1 });
    }
    if prng.coin_flip() {
        problems.push(Problem::LockedOut {
            user: 2,
            server: prng.roll(SERVERS.len()),
        });
    }
    if prng.coin_flip() {
        problems.push(Problem::Leftover {
            name: prng.choose(&LEFTOVER_NAMES),
        });
    }

    problems
}

/// Picks `count` problems of different kinds. If there's only one, `user list` shows it.
fn different_problems(count: usize, prng: &mut Prng) -> Vec<Problem> {
    let first_user = prng.roll(USER_COUNT);
    let user = |offset| (first_user + offset) % USER_COUNT;
    let mut problems = vec![
        Problem::Missing { user: user(0) },
        Problem::LockedOut {
            user: user(1),
            server: prng.roll(SERVERS.len()),
        },
        Problem::Leftover {
            name: prng.choose(&LEFTOVER_NAMES),
        },
    ];
    if count > 1 {
        problems.push(Problem::WrongPassword { user: user(2) });
    }
    while problems.len() > count {
        problems.remove(prng.roll(problems.len()));
    }
    problems
}

fn user_command(subcommand: &str, user: &User) -> String {
    let User { name, password, .. } = user;
    format!("user {subcommand} --username {name} --role crypto-user --password {password}")
}

/// Builds the hint shown when the learner has created `user` with the wrong password. `user list`
/// doesn't reveal this mistake.
fn wrong_password_hint(user: &User) -> ConditionalText {
    let when = Goal::AllOf(vec![
        Goal::Fact(user.exists(Quantifier::Everywhere)),
        not(user.has_password(Quantifier::Everywhere)),
    ]);
    let diagnosis = format!(
        "On at least one HSM, the password for `{}` doesn't match the worksheet. While logged in \
         as `admin`, run:",
        user.name
    );
    let command = user_command("change-password", user);
    hint(when, vec![paragraph(&diagnosis), Block::Code(command)])
}
