//! The easy, medium, and hard drills. The learner gets a ticket, which lists the HSMs and
//! users that the cluster should have, and uses CMU to make the cluster match it.

use std::mem;

use dojo_lesson::{
    Block, CertificateProblem, Change, Comparison, ConditionalText, Fact, Goal, Quantifier,
    UserKind, UserState, WorldChange,
};

use super::{
    DrillId, Level, SERVERS, originals,
    prng::Prng,
    template::{
        Drill, at_command_prompt, create_user, hint, initial_change, not, paragraph, user_change,
        with_message,
    },
    users::{CRYPTO_USER_NAMES, LEFTOVER_NAMES, LOCKED_OUT, User, no_other_users},
};

const OFFICER_NAMES: [&str; 4] = ["officer_2", "ines", "marek", "olga"];

pub(super) const START_CMU: &str =
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

/// The problem kinds for all but easy drills. `Missing` is listed twice so that it's picked more
/// often.
const ALL_KINDS: &[ProblemKind] = &[
    ProblemKind::Missing,
    ProblemKind::Missing,
    ProblemKind::WrongPassword,
    ProblemKind::LockedOut,
    ProblemKind::WrongAdminPassword,
    ProblemKind::Leftover,
    ProblemKind::NotConfigured,
    ProblemKind::Certificate,
];

/// The problem kinds for easy drills. Each of these shows up in `listUsers` output.
const EASY_KINDS: &[ProblemKind] = &[
    ProblemKind::Missing,
    ProblemKind::LockedOut,
    ProblemKind::Leftover,
];

/// The kind of a [`Problem`], without details such as which HSM or user it affects.
#[derive(Clone, Copy)]
enum ProblemKind {
    Missing,
    WrongPassword,
    LockedOut,
    WrongAdminPassword,
    Leftover,
    NotConfigured,
    Certificate,
}

/// Something for the learner to fix. `server` is an index into [`SERVERS`], and `user` is an index
/// into [`CmuDrill::users`].
#[derive(Clone, Copy)]
enum Problem {
    Missing { server: usize, user: usize },
    WrongPassword { server: usize, user: usize },
    LockedOut { server: usize, user: usize },
    WrongAdminPassword { server: usize },
    Leftover { server: usize, name: &'static str },
    NotConfigured { server: usize },
    Certificate(CertificateProblem),
}

impl Problem {
    /// Returns the text of the first hint, which only suggests how to find the problem.
    fn where_to_look(self) -> &'static str {
        match self {
            Self::Missing { .. } | Self::Leftover { .. } => {
                "Run `listUsers` and compare the usernames on each server with the ticket."
            }
            Self::LockedOut { .. } => {
                "Check the `LoginFailureCnt` column for each server in the `listUsers` output. Six \
                 failed login attempts lock a user out, and setting a new password unlocks the \
                 user."
            }
            Self::WrongPassword { .. } | Self::WrongAdminPassword { .. } => {
                "Log in as each user in the ticket, and check that the login succeeds on \
                 every server."
            }
            Self::NotConfigured { .. } => {
                "Count the servers that CMU connects to when it starts. There should be one for \
                 each HSM in the ticket."
            }
            Self::Certificate(_) => "Check CMU's startup output for messages about certificates.",
        }
    }

    /// Returns a sort key that orders problems so that each fix comes after its prerequisites.
    ///
    /// `configure` needs the certificate, and fixing users needs a connection to every HSM.
    /// Leftover users are deleted last, because `deleteUser` fails if the learner has already
    /// deleted the user. CMU then prompts for what to do, consuming the next line of the solution.
    fn repair_order(self) -> u8 {
        match self {
            Self::Certificate(_) => 0,
            Self::NotConfigured { .. } => 1,
            Self::Leftover { .. } => 3,
            _ => 2,
        }
    }

    /// Returns the shell command that fixes the problem, or `None` if the fix requires CMU.
    fn shell_command(self) -> Option<&'static str> {
        match self {
            Self::Certificate(_) => {
                Some("sudo cp /home/ec2-user/customerCA.crt /opt/cloudhsm/etc/")
            }
            Self::NotConfigured { .. } => Some("sudo /opt/cloudhsm/bin/configure --cmu 10.0.2.9"),
            _ => None,
        }
    }
}

pub(super) struct CmuDrill {
    admin: User,
    /// A second crypto officer, who can log in to every HSM even if `admin`'s password is wrong.
    officer: User,
    /// The crypto users that the cluster should have, as listed on the learner's ticket.
    users: Vec<User>,
    /// The drill's problems, in the order they were picked. Each is of a different kind.
    problems: Vec<Problem>,
}

impl CmuDrill {
    pub(super) fn generate(id: DrillId) -> Self {
        let mut prng = id.prng();
        let officer = User {
            user_type: UserKind::Co,
            name: prng.choose(&OFFICER_NAMES),
            password: prng.password(),
        };

        let first_name = prng.roll(CRYPTO_USER_NAMES.len());
        let mut user_count = 3 + prng.roll(2);
        if id.level == Some(Level::Hard) {
            // A hard drill can have four problems, and each problem needs its own user.
            user_count = 4;
        }

        let mut drill = Self {
            admin: User::admin(),
            officer,
            users: User::crypto_users(first_name, user_count, &mut prng),
            problems: Vec::new(),
        };
        match id.level {
            None => {
                let draws = 1 + prng.roll(3);
                for _ in 0..draws {
                    drill.draw_problem(ALL_KINDS, &mut prng);
                }
            }
            Some(Level::Easy) => drill.add_problems(1, EASY_KINDS, &mut prng),
            Some(Level::Medium) => drill.add_problems(2, ALL_KINDS, &mut prng),
            // Levels other than `Hard` have their own generators. They reach this arm only if a
            // caller passes such an ID directly to `drill::lesson`.
            Some(_) => {
                let count = 3 + prng.roll(2);
                drill.add_problems(count, ALL_KINDS, &mut prng);
            }
        }
        drill
    }

    fn add_problems(&mut self, count: usize, kinds: &[ProblemKind], prng: &mut Prng) {
        while self.problems.len() < count {
            self.draw_problem(kinds, prng);
        }
    }

    /// Picks a random problem and adds it, unless the drill already has one of the same kind.
    ///
    /// Each problem affects a different crypto user, so problems can't mask or fix each other.
    fn draw_problem(&mut self, kinds: &[ProblemKind], prng: &mut Prng) {
        let server = prng.roll(SERVERS.len());
        let user = self.problems.len();
        let problem = match prng.choose(kinds) {
            ProblemKind::Missing => Problem::Missing { server, user },
            ProblemKind::WrongPassword => Problem::WrongPassword { server, user },
            ProblemKind::LockedOut => Problem::LockedOut { server, user },
            ProblemKind::WrongAdminPassword => Problem::WrongAdminPassword { server },
            ProblemKind::Leftover => Problem::Leftover {
                server,
                name: prng.choose(&LEFTOVER_NAMES),
            },
            ProblemKind::NotConfigured => Problem::NotConfigured { server },
            ProblemKind::Certificate => Problem::Certificate(
                prng.choose(&[CertificateProblem::Missing, CertificateProblem::Foreign]),
            ),
        };

        let is_duplicate = self
            .problems
            .iter()
            .any(|existing| mem::discriminant(existing) == mem::discriminant(&problem));
        if !is_duplicate {
            self.problems.push(problem);
        }
    }

    fn ticket_users(&self) -> impl Iterator<Item = &User> {
        [&self.admin, &self.officer].into_iter().chain(&self.users)
    }

    fn for_every_user(&self, goal: impl Fn(&User) -> Goal) -> Goal {
        Goal::AllOf(self.ticket_users().map(goal).collect())
    }

    fn problems_in_repair_order(&self) -> Vec<Problem> {
        let mut problems = self.problems.clone();
        problems.sort_by_key(|problem| problem.repair_order());
        problems
    }

    /// Returns the world change that introduces `problem` at the start of the drill.
    fn change(&self, problem: Problem) -> Change {
        let unknown_password = UserState::Password("Nobody-knows-1".to_owned());
        match problem {
            Problem::Missing { server, user } => {
                user_change(Some(server), &self.users[user], UserState::Absent)
            }
            Problem::WrongPassword { server, user } => {
                user_change(Some(server), &self.users[user], unknown_password)
            }
            Problem::LockedOut { server, user } => {
                user_change(Some(server), &self.users[user], LOCKED_OUT)
            }
            Problem::WrongAdminPassword { server } => {
                user_change(Some(server), &self.admin, unknown_password)
            }
            Problem::Leftover { server, name } => create_user(Some(server), &User::leftover(name)),
            Problem::NotConfigured { server } => {
                let configured = SERVERS
                    .into_iter()
                    .filter(|address| *address != SERVERS[server])
                    .map(str::to_owned)
                    .collect();
                initial_change(WorldChange::SetConfiguredHsms(configured))
            }
            Problem::Certificate(problem) => initial_change(WorldChange::BreakCertificate(problem)),
        }
    }

    /// Returns a condition that's met until `problem` is fixed.
    fn unresolved(&self, problem: Problem) -> Goal {
        let at = |server: usize| Quantifier::At(SERVERS[server].to_owned());
        let wrong_password = |user: &User, server: usize| {
            Goal::AllOf(vec![
                Goal::Fact(user.exists(at(server))),
                not(user.has_password(at(server))),
            ])
        };
        match problem {
            Problem::Missing { server, user } => not(self.users[user].exists(at(server))),
            Problem::WrongPassword { server, user } => wrong_password(&self.users[user], server),
            Problem::WrongAdminPassword { server } => wrong_password(&self.admin, server),
            Problem::LockedOut { server, user } => {
                Goal::Fact(self.users[user].locked_out(at(server)))
            }
            Problem::Leftover { server, name } => {
                Goal::Fact(User::leftover(name).exists(at(server)))
            }
            Problem::NotConfigured { .. } => not(Fact::Configured),
            Problem::Certificate(_) => not(Fact::CertificateInstalled),
        }
    }

    /// Returns the text of the second hint, which states what's wrong.
    fn diagnosis(&self, problem: Problem) -> String {
        match problem {
            Problem::Missing { server, user } => {
                format!(
                    "`{}` is missing from {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Problem::WrongPassword { server, user } => format!(
                "The password for `{}` on {} doesn't match the ticket.",
                self.users[user].name, SERVERS[server]
            ),
            Problem::LockedOut { server, user } => {
                format!(
                    "`{}` is locked out on {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Problem::WrongAdminPassword { server } => format!(
                "The password for `admin` on {} doesn't match the ticket.",
                SERVERS[server]
            ),
            Problem::Leftover { server, name } => format!(
                "`{name}` exists on {} but isn't listed in the ticket.",
                SERVERS[server]
            ),
            Problem::NotConfigured { .. } => {
                "CMU's configuration file doesn't list the same three HSMs as the ticket."
                    .to_owned()
            }
            Problem::Certificate(_) => {
                "The issuing certificate on the client instance, `customerCA.crt`, is missing or \
                 doesn't belong to this cluster."
                    .to_owned()
            }
        }
    }

    /// Returns the final hints for `problem`, which show the commands to fix it.
    fn fix_hints(&self, problem: Problem) -> Vec<ConditionalText> {
        let unresolved = self.unresolved(problem);
        if let Some(command) = problem.shell_command() {
            let blocks = vec![
                paragraph("In the shell on the client instance, run:"),
                Block::Code(command.to_owned()),
                paragraph(
                    "Then restart CMU, because it reads its configuration and certificate files \
                     only at startup.",
                ),
            ];
            return vec![hint(unresolved, blocks)];
        }

        let connected = Fact::Connected(Quantifier::Everywhere);
        let connect_first = hint(
            Goal::AllOf(vec![unresolved.clone(), not(connected.clone())]),
            vec![paragraph(
                "First, make sure that CMU connects to all three HSMs. Then ask for another hint \
                 to see which commands to run.",
            )],
        );
        let mut lines = self.cmu_commands(problem);
        // A pasted `exit` would answer CMU's retry prompt if the command before it failed.
        let ending = lines.pop_if(|last| last == "y" || last == "exit");
        let mut blocks = vec![
            paragraph(&format!(
                "At the `aws-cloudhsm>` prompt, log in with `{}`, then run:",
                self.login_command()
            )),
            Block::Code(lines.join("\n")),
        ];
        blocks.extend(ending.map(|line| match &*line {
            "y" => paragraph("Enter `y` to confirm."),
            _ => paragraph("Enter `exit` to leave server mode."),
        }));
        let commands = hint(Goal::AllOf(vec![unresolved, Goal::Fact(connected)]), blocks);
        vec![connect_first, commands]
    }

    /// Describes `problem` in the past tense, for the summary at the end of the drill.
    fn finding(&self, problem: Problem) -> String {
        match problem {
            Problem::Missing { server, user } => {
                format!(
                    "`{}` was missing from {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Problem::WrongPassword { server, user } => {
                format!(
                    "`{}` had the wrong password on {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Problem::LockedOut { server, user } => {
                format!(
                    "`{}` was locked out on {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Problem::WrongAdminPassword { server } => {
                format!("`admin` had the wrong password on {}.", SERVERS[server])
            }
            Problem::Leftover { server, name } => format!(
                "`{name}` existed on {} but wasn't listed in the ticket.",
                SERVERS[server]
            ),
            Problem::NotConfigured { server } => {
                format!("CMU's configuration file didn't list {}.", SERVERS[server])
            }
            Problem::Certificate(CertificateProblem::Missing) => {
                "The issuing certificate was missing from the client instance.".to_owned()
            }
            Problem::Certificate(_) => {
                "The issuing certificate on the client instance didn't belong to this cluster."
                    .to_owned()
            }
        }
    }

    /// Returns the command that logs in as an officer whose password works on every HSM.
    fn login_command(&self) -> String {
        let admin_password_is_wrong = self
            .problems
            .iter()
            .any(|problem| matches!(problem, Problem::WrongAdminPassword { .. }));
        let officer = if admin_password_is_wrong {
            &self.officer
        } else {
            &self.admin
        };
        format!("loginHSM CO {} {}", officer.name, officer.password)
    }

    /// Returns the CMU input that fixes `problem`, or an empty list if the fix is a shell command.
    /// Assumes that an officer is logged in to every HSM.
    fn cmu_commands(&self, problem: Problem) -> Vec<String> {
        let reset_password = |user: &User| {
            vec![
                format!(
                    "changePswd {} {} {}",
                    user.user_type, user.name, user.password
                ),
                "y".to_owned(),
            ]
        };

        // Server numbers depend on the order of the HSMs in the learner's CMU configuration file.
        // The `{server ...}` placeholders are expanded when a command is displayed or typed.
        match problem {
            Problem::Missing { server, user } => {
                let name = self.users[user].name;
                let source = SERVERS[(server + 1) % SERVERS.len()];
                let destination = SERVERS[server];
                vec![
                    format!("server {{server {source}}}"),
                    format!("syncUser {{id {name} {source}}} {{server {destination}}}"),
                    "exit".to_owned(),
                ]
            }
            Problem::WrongPassword { user, .. } | Problem::LockedOut { user, .. } => {
                reset_password(&self.users[user])
            }
            Problem::WrongAdminPassword { .. } => reset_password(&self.admin),
            Problem::Leftover { server, name } => vec![
                format!("server {{server {}}}", SERVERS[server]),
                format!("deleteUser CU {name}"),
                "exit".to_owned(),
            ],
            Problem::NotConfigured { .. } | Problem::Certificate(_) => Vec::new(),
        }
    }
}

impl Drill for CmuDrill {
    fn changes(&self) -> Vec<Change> {
        let (leftovers, others): (Vec<Problem>, Vec<Problem>) = self
            .problems
            .iter()
            .partition(|problem| matches!(problem, Problem::Leftover { .. }));

        // HSMs assign user IDs in sequence. Creating a leftover user first shifts the later IDs on
        // that HSM, putting them out of step with the other HSMs.
        let mut changes = Vec::new();
        changes.extend(leftovers.into_iter().map(|problem| self.change(problem)));
        changes.push(create_user(None, &self.officer));
        changes.extend(self.users.iter().map(|user| create_user(None, user)));
        changes.extend(others.into_iter().map(|problem| self.change(problem)));
        changes
    }

    fn ticket(&self) -> Block {
        let mut lines = vec![format!("HSMs  {}", SERVERS.join(", "))];
        lines.extend(self.ticket_users().map(User::ticket_line));
        Block::Code(lines.join("\n"))
    }

    fn hints(&self) -> Vec<ConditionalText> {
        let mut hints = Vec::new();
        for problem in self.problems_in_repair_order() {
            for text in [problem.where_to_look(), &self.diagnosis(problem)] {
                hints.push(hint(self.unresolved(problem), vec![paragraph(text)]));
            }
            hints.extend(self.fix_hints(problem));
        }
        hints
    }

    fn solution(&self) -> Vec<String> {
        let problems = self.problems_in_repair_order();
        let shell_commands: Vec<_> = problems
            .iter()
            .filter_map(|problem| problem.shell_command())
            .collect();

        let mut lines = Vec::new();
        if !shell_commands.is_empty() {
            lines.push("quit".to_owned());
            lines.extend(shell_commands.into_iter().map(str::to_owned));
            lines.push(START_CMU.to_owned());
        }
        lines.push(self.login_command());
        for problem in problems {
            lines.extend(self.cmu_commands(problem));
        }
        lines
    }

    fn goal(&self) -> Goal {
        Goal::AllOf(vec![
            with_message(
                "The HSMs in CMU's configuration file don't match the ticket.",
                Goal::Fact(Fact::Configured),
            ),
            with_message(
                "The issuing certificate on the client instance is missing or doesn't belong to \
                 this cluster.",
                Goal::Fact(Fact::CertificateInstalled),
            ),
            with_message(
                "A user listed in the ticket is missing from at least one HSM.",
                self.for_every_user(|user| Goal::Fact(user.exists(Quantifier::Everywhere))),
            ),
            with_message(
                "At least one HSM has a user that isn't listed in the ticket.",
                no_other_users(self.ticket_users()),
            ),
            with_message(
                "The HSMs don't all have the same users.",
                Goal::Fact(Fact::HsmsInSync {
                    comparison: Comparison::Users,
                    name: None,
                }),
            ),
            with_message(
                "On at least one HSM, a user's password doesn't match the ticket.",
                self.for_every_user(User::has_password_where_present),
            ),
            with_message(
                "A user listed in the ticket is locked out on at least one HSM.",
                self.for_every_user(|user| not(user.locked_out(Quantifier::Somewhere))),
            ),
            at_command_prompt(),
        ])
    }

    fn protected_users(&self) -> Vec<&User> {
        self.ticket_users().collect()
    }

    fn findings(&self) -> Vec<String> {
        self.problems_in_repair_order()
            .into_iter()
            .map(|problem| self.finding(problem))
            .collect()
    }

    fn repairs(&self) -> Vec<Goal> {
        let changes = self.changes();
        self.problems_in_repair_order()
            .into_iter()
            .map(|problem| match problem {
                Problem::Missing { user, .. }
                | Problem::WrongPassword { user, .. }
                | Problem::LockedOut { user, .. } => {
                    originals::can_log_in(&self.users[user], &changes)
                }
                Problem::WrongAdminPassword { .. } => originals::can_log_in(&self.admin, &changes),
                Problem::Leftover { .. }
                | Problem::NotConfigured { .. }
                | Problem::Certificate(_) => Goal::NoneOf(vec![self.unresolved(problem)]),
            })
            .collect()
    }
}
