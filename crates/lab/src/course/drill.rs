//! Drills: a broken cluster to diagnose and repair, generated from a level and a number.
//!
//! A drill is a lesson with the text, situations and notes of the lesson `drill`. What is broken is generated here, and
//! with it the handover sheet, the goal, the solution and the last hints. Level and number are the end of the id
//! (`drill-easy-4711`), so a link to it gives the same drill on every machine. Drills of versions without levels have
//! only a number (`drill-4711`).

use std::fmt;

use dojo_lesson::{
    Aside, Block, CertificateProblem, Change, Comparison, Condition, Document, Fact, Goal, Inline,
    Lesson, PromptName, Quantifier, UserKind, WorldChange,
};

/// Id of the lesson that drills are made from.
pub const TEMPLATE: &str = "drill";
/// Id of the lesson that drills about coverage are made from.
pub const COVERAGE: &str = "drill-coverage";
/// Id of the lesson that drills about a quorum are made from.
pub const QUORUM: &str = "drill-quorum";
/// Number of drills from which [`DrillId::random`] chooses. Drills with larger numbers can be opened by their id.
const RANDOM_DRILLS: u64 = 100_000;
/// Id of the step in which the cluster is repaired.
pub(super) const REPAIR: &str = "repair";

/// Prefix of the ids of situations that only the template has.
pub(super) const SAMPLE: &str = "sample-";

/// The HSMs of the preset, in the order of its configuration.
pub(super) const SERVERS: [&str; 3] = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];
pub(super) const ADMIN: (&str, &str) = ("admin", "co12345");
const OFFICERS: [&str; 4] = ["officer_2", "ines", "marek", "olga"];
pub(super) const USERS: [&str; 6] = [
    "payroll", "billing", "archive", "tls_edge", "signing", "kiosk",
];
pub(super) const LEFTOVERS: [&str; 4] = ["intern", "test", "old_app", "tmp_user"];
const PASSWORDS: [&str; 6] = ["Harbor", "Lantern", "Meadow", "Copper", "Willow", "Anchor"];

/// The kinds of trouble as `add_trouble` numbers them, and those of them that the list of users shows.
const EVERY_KIND: &[u8] = &[0, 1, 2, 3, 4, 5, 6, 7];
const EASY_KINDS: &[u8] = &[0, 3, 5];

const START: &str = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

/// Returns true for the id of a lesson that drills are made from.
pub fn is_template(id: &str) -> bool {
    [TEMPLATE, COVERAGE, QUORUM].contains(&id)
}

/// What is wrong in a drill, and how much.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// One thing is wrong, and the list of users shows it.
    Easy,
    /// Two things are wrong.
    Medium,
    /// Three or four things are wrong.
    Hard,
    /// Users are not the same on all HSMs, and CloudHSM CLI repairs it (`coverage`).
    Coverage,
    /// Somebody has prepared an approval, and the HSMs refuse it (`quorum`).
    Quorum,
}

impl Level {
    /// Every level.
    pub const ALL: [Self; 5] = [
        Self::Easy,
        Self::Medium,
        Self::Hard,
        Self::Coverage,
        Self::Quorum,
    ];

    /// Returns its word, as in ids.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Easy => "easy",
            Self::Medium => "medium",
            Self::Hard => "hard",
            Self::Coverage => "coverage",
            Self::Quorum => "quorum",
        }
    }

    /// Returns the level of a word.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|level| level.word() == word)
    }
}

/// What a drill is generated from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrillId {
    /// The level. A drill of versions without levels has none: it has one to three troubles.
    pub level: Option<Level>,
    /// The number.
    pub number: u32,
}

impl DrillId {
    /// Parses the id of a drill; `None` if it is the id of something else.
    pub fn find(id: &str) -> Option<Self> {
        let rest = id.strip_prefix(TEMPLATE)?.strip_prefix('-')?;
        let (level, digits) = match rest.split_once('-') {
            Some((word, digits)) => (Some(Level::find(word)?), digits),
            None => (None, rest),
        };
        // Each drill has exactly one id.
        let number = digits
            .parse()
            .ok()
            .filter(|number: &u32| number.to_string() == digits)?;
        Some(Self { level, number })
    }

    /// Returns the drill of a level that a random number selects.
    pub fn random(level: Level, random: u64) -> Self {
        let number = u32::try_from(random % RANDOM_DRILLS).unwrap_or_default();
        Self {
            level: Some(level),
            number,
        }
    }

    /// Returns the id of the lesson that it is made from.
    pub(super) fn template(self) -> &'static str {
        match self.level {
            Some(Level::Coverage) => COVERAGE,
            Some(Level::Quorum) => QUORUM,
            _ => TEMPLATE,
        }
    }

    /// Returns its title.
    pub(super) fn title(self, template: &str) -> String {
        let level = self.level.filter(|_| self.template() == TEMPLATE);
        let level = level.map_or(String::new(), |level| format!(" ({})", level.word()));
        format!("{template} {}{level}", self.number)
    }

    /// Returns a generator for what is drawn. Drills of different levels differ in more than the number of troubles.
    pub(super) fn prng(self) -> Prng {
        let level = self.level.map_or(0, |level| level as u64 + 1);
        Prng(level << 32 | u64::from(self.number))
    }
}

/// Prints the id.
impl fmt::Display for DrillId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.level {
            Some(level) => write!(f, "{TEMPLATE}-{}-{}", level.word(), self.number),
            None => write!(f, "{TEMPLATE}-{}", self.number),
        }
    }
}

/// A user on the handover sheet.
#[derive(Clone)]
pub(super) struct User {
    pub user_type: UserKind,
    pub name: &'static str,
    pub password: String,
}

/// One thing that is wrong. `server` and `user` are indexes of a server and of a crypto user on the sheet.
#[derive(Clone, Copy)]
enum Trouble {
    Missing { server: usize, user: usize },
    OtherPassword { server: usize, user: usize },
    LockedOut { server: usize, user: usize },
    OfficersPassword { server: usize },
    Leftover { server: usize, name: &'static str },
    NotListed { server: usize },
    Certificate { which: CertificateProblem },
}

/// What a kind of drill writes into its template.
pub(super) trait Scenario {
    /// Returns how the world differs from the template's.
    fn changes(&self) -> Vec<Change>;
    /// Returns the handover sheet.
    fn listing(&self) -> Block;
    /// Returns the hints in small doses: for each trouble where to look, what is wrong, and how to repair it. They hold
    /// until it is repaired.
    fn hints(&self) -> Vec<Aside>;
    /// Returns the lines that repair the cluster.
    fn solution(&self) -> Vec<String>;
    /// Returns the goal of the repair. Its sentences say what kind of thing is wrong, and not where.
    fn goal(&self) -> Goal;
    /// Returns what was wrong, a sentence for each trouble.
    fn findings(&self) -> Vec<String>;
}

/// Makes a drill of its template.
pub fn lesson(template: Lesson, id: DrillId) -> Lesson {
    fill(template, id, &Drill::drawn(id))
}

/// Fills a template with what was drawn.
pub(super) fn fill(mut template: Lesson, id: DrillId, drill: &dyn Scenario) -> Lesson {
    let next = DrillId {
        number: id.number.wrapping_add(1),
        ..id
    };
    template.id = id.to_string();
    template.title = id.title(&template.title);
    template.changes = drill.changes();
    template.findings = drill
        .findings()
        .iter()
        .map(|finding| words(finding))
        .collect();
    template.next = Some(next.to_string());
    put_sheet(&mut template.text, drill.listing());
    template
        .situations
        .retain(|situation| !situation.id.starts_with(SAMPLE));
    if let Some(step) = template.steps.iter_mut().find(|step| step.id == REPAIR) {
        // With the sheet again, because the introduction is collapsed by now.
        put_sheet(&mut step.text, drill.listing());
        step.hints.truncate(1);
        step.hints.extend(drill.hints());
        step.solution = drill.solution();
        step.goal = drill.goal();
    }
    template
}

/// Puts the sheet of a drill in place of the template's own.
fn put_sheet(text: &mut Document, sheet: Block) {
    match text
        .0
        .iter_mut()
        .find(|block| matches!(block, Block::Listing(_)))
    {
        Some(listing) => *listing = sheet,
        None => text.0.push(sheet),
    }
}

/// What was generated.
struct Drill {
    admin: User,
    officer: User,
    users: Vec<User>,
    troubles: Vec<Trouble>,
}

impl Trouble {
    /// Returns where to look for it.
    fn place(self) -> &'static str {
        match self {
            Self::Missing { .. } | Self::Leftover { .. } => {
                "Run `listUsers` and compare the usernames on each server with the handoff sheet."
            }
            Self::LockedOut { .. } => {
                "Check the `LoginFailureCnt` column for each server in the `listUsers` output. Six failed login \
                 attempts lock a user out, and setting a new password unlocks the user."
            }
            Self::OtherPassword { .. } | Self::OfficersPassword { .. } => {
                "Log in as each user on the handoff sheet, and check that the login succeeds on every server."
            }
            Self::NotListed { .. } => {
                "Count the servers that CMU connects to when it starts. There should be one \
                 for each HSM on the handoff sheet."
            }
            Self::Certificate { .. } => {
                "Check CMU's startup output for messages about certificates."
            }
        }
    }
}

impl Scenario for Drill {
    fn changes(&self) -> Vec<Change> {
        let change = |server: Option<usize>, what| Change {
            after: None,
            until: None,
            server: server.map(|index| SERVERS[index].to_owned()),
            what,
        };
        let has = |user: &User, with| WorldChange::HasUser {
            user_type: user.user_type.to_string(),
            name: user.name.to_owned(),
            with,
        };
        let password = |text: &str| Condition::Password(text.to_owned());
        // Leftover users come first, so that the ids of later users differ.
        let leftovers = self.troubles.iter().filter_map(|trouble| match *trouble {
            Trouble::Leftover { server, name } => {
                let user = User {
                    user_type: UserKind::Cu,
                    name,
                    password: "leftover1".to_owned(),
                };
                Some(change(Some(server), has(&user, password(&user.password))))
            }
            _ => None,
        });
        let users = self
            .sheet()
            .skip(1)
            .map(|user| change(None, has(user, password(&user.password))));
        let others = self.troubles.iter().filter_map(|trouble| {
            Some(match *trouble {
                Trouble::Missing { server, user } => {
                    change(Some(server), has(&self.users[user], Condition::Absent))
                }
                Trouble::OtherPassword { server, user } => change(
                    Some(server),
                    has(&self.users[user], password("Nobody-knows-1")),
                ),
                Trouble::LockedOut { server, user } => change(
                    Some(server),
                    has(&self.users[user], Condition::FailedLogins(6)),
                ),
                Trouble::OfficersPassword { server } => {
                    change(Some(server), has(&self.admin, password("Nobody-knows-1")))
                }
                Trouble::NotListed { server } => {
                    let listed = SERVERS
                        .into_iter()
                        .filter(|address| *address != SERVERS[server]);
                    change(
                        None,
                        WorldChange::Lists(listed.map(str::to_owned).collect()),
                    )
                }
                Trouble::Certificate { which } => change(None, WorldChange::HasCertificate(which)),
                Trouble::Leftover { .. } => return None,
            })
        });
        leftovers.chain(users).chain(others).collect()
    }

    fn listing(&self) -> Block {
        let mut lines = format!("HSMs  {}", SERVERS.join(", "));
        for User {
            user_type,
            name,
            password,
        } in self.sheet()
        {
            lines.push_str(&format!("\n{user_type}    {name:<10}{password}"));
        }
        Block::Listing(lines)
    }

    fn hints(&self) -> Vec<Aside> {
        let paragraph = |text: &str| Block::Paragraph(words(text));
        let connected = || Goal::Holds(Fact::Connected(Quantifier::Everywhere));
        let mut hints = Vec::new();
        // What is wrong on the client instance comes first, because the rest needs all connections.
        for trouble in self.in_order() {
            let wrong = || self.is_wrong(trouble);
            let mut hint = |when, blocks| {
                hints.push(Aside {
                    when,
                    text: Document(blocks),
                })
            };
            hint(wrong(), vec![paragraph(trouble.place())]);
            hint(wrong(), vec![paragraph(&self.pointer(trouble))]);
            match self.cluster_way(trouble) {
                lines if lines.is_empty() => {
                    let lines = Block::Listing(Self::shell_way(trouble).join("\n"));
                    let then = "Then restart CMU, because it reads its configuration and certificate files only at \
                        startup.";
                    hint(
                        wrong(),
                        vec![
                            paragraph("In the shell on the client instance, run:"),
                            lines,
                            paragraph(then),
                        ],
                    );
                }
                lines => {
                    let first = "First, make sure that CMU connects to all three HSMs. Then ask for another hint \
                         to see which commands to run.";
                    hint(
                        Goal::AllOf(vec![wrong(), Goal::NoneOf(vec![connected()])]),
                        vec![paragraph(first)],
                    );
                    let at = &format!(
                        "At the `aws-cloudhsm>` prompt, log in with `{}`, then run:",
                        self.login()
                    );
                    let lines = vec![paragraph(at), Block::Listing(lines.join("\n"))];
                    hint(Goal::AllOf(vec![wrong(), connected()]), lines);
                }
            }
        }
        hints
    }

    fn solution(&self) -> Vec<String> {
        let troubles = self.in_order();
        let host: Vec<String> = troubles
            .iter()
            .flat_map(|trouble| Self::shell_way(*trouble))
            .collect();
        let mut lines = Vec::new();
        if !host.is_empty() {
            lines.push("quit".to_owned());
            lines.extend(host);
            lines.push(START.to_owned());
        }
        lines.push(self.login());
        lines.extend(
            troubles
                .iter()
                .flat_map(|trouble| self.cluster_way(*trouble)),
        );
        lines
    }

    fn findings(&self) -> Vec<String> {
        let finding = |trouble| match trouble {
            Trouble::Missing { server, user } => {
                format!(
                    "`{}` was missing from {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Trouble::OtherPassword { server, user } => {
                format!(
                    "`{}` had the wrong password on {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Trouble::LockedOut { server, user } => {
                format!(
                    "`{}` was locked out on {}.",
                    self.users[user].name, SERVERS[server]
                )
            }
            Trouble::OfficersPassword { server } => {
                format!("`admin` had the wrong password on {}.", SERVERS[server])
            }
            Trouble::Leftover { server, name } => {
                format!(
                    "`{name}` existed on {} but wasn't listed on the handoff sheet.",
                    SERVERS[server]
                )
            }
            Trouble::NotListed { server } => {
                format!("CMU's configuration file didn't list {}.", SERVERS[server])
            }
            Trouble::Certificate {
                which: CertificateProblem::Missing,
            } => "The issuing certificate was missing from the client instance.".to_owned(),
            Trouble::Certificate { .. } => {
                "The issuing certificate on the client instance didn't belong to this cluster."
                    .to_owned()
            }
        };
        self.in_order().into_iter().map(finding).collect()
    }

    fn goal(&self) -> Goal {
        let somewhere = || Quantifier::Somewhere;
        let each = |goal: &dyn Fn(&User) -> Goal| Goal::AllOf(self.sheet().map(goal).collect());
        // A user who is missing on an HSM has no other password there.
        let right_password = |user: &User| {
            let on = |server: &str| Quantifier::At(server.to_owned());
            let right = |server| {
                Goal::AnyOf(vec![
                    not(exists(user, on(server))),
                    Goal::Holds(has_password(user, on(server))),
                ])
            };
            Goal::AllOf(SERVERS.map(right).into())
        };
        let known = self.sheet().map(|user| user.name.to_owned()).collect();
        let parts = [
            (
                "The HSMs in CMU's configuration file don't match the handoff sheet.",
                Goal::Holds(Fact::Configured),
            ),
            (
                "The issuing certificate on the client instance is missing or doesn't belong to this cluster.",
                Goal::Holds(Fact::CertificateRight),
            ),
            (
                "A user listed on the handoff sheet is missing from at least one HSM.",
                each(&|user| Goal::Holds(exists(user, Quantifier::Everywhere))),
            ),
            (
                "At least one HSM has a user that isn't listed on the handoff sheet.",
                Goal::Holds(Fact::NoOtherUsers(known)),
            ),
            (
                "The HSMs don't all have the same users.",
                Goal::Holds(Fact::ServersAgree {
                    what: Comparison::Users,
                    name: None,
                }),
            ),
            (
                "On at least one HSM, a user's password doesn't match the handoff sheet.",
                each(&right_password),
            ),
            (
                "A user listed on the handoff sheet is locked out on at least one HSM.",
                each(&|user| not(is_locked(user, somewhere()))),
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
        let officer = User {
            user_type: UserKind::Co,
            name: OFFICERS[prng.roll(OFFICERS.len())],
            password: prng.password(),
        };
        let first = prng.roll(USERS.len());
        let count = 3 + prng.roll(2);
        // Each trouble has a user of its own.
        let count = if id.level == Some(Level::Hard) {
            4
        } else {
            count
        };
        let user = |index: usize| User {
            user_type: UserKind::Cu,
            name: USERS[(first + index) % USERS.len()],
            password: prng.password(),
        };
        let users: Vec<User> = (0..count).map(user).collect();
        let (name, known) = ADMIN;
        let admin = User {
            user_type: UserKind::Co,
            name,
            password: known.to_owned(),
        };
        let mut drill = Self {
            admin,
            officer,
            users,
            troubles: Vec::new(),
        };
        match id.level {
            None => (0..1 + prng.roll(3)).for_each(|_| drill.add_trouble(EVERY_KIND, &mut prng)),
            Some(Level::Easy) => drill.add_troubles(1, EASY_KINDS, &mut prng),
            Some(Level::Medium) => drill.add_troubles(2, EVERY_KIND, &mut prng),
            // The other two kinds are drawn in `coverage` and `quorum`.
            Some(Level::Hard | Level::Coverage | Level::Quorum) => {
                let count = 3 + prng.roll(2);
                drill.add_troubles(count, EVERY_KIND, &mut prng);
            }
        }
        drill
    }

    /// Adds troubles until there is this number.
    fn add_troubles(&mut self, count: usize, kinds: &[u8], prng: &mut Prng) {
        while self.troubles.len() < count {
            self.add_trouble(kinds, prng);
        }
    }

    /// Adds a trouble of one of these kinds, unless another one hides or repairs it: each kind once, and each crypto
    /// user at most once.
    fn add_trouble(&mut self, kinds: &[u8], prng: &mut Prng) {
        let (server, user) = (prng.roll(SERVERS.len()), self.troubles.len());
        let kind = prng.roll(kinds.len());
        let trouble = match kinds[kind] {
            0 | 1 => Trouble::Missing { server, user },
            2 => Trouble::OtherPassword { server, user },
            3 => Trouble::LockedOut { server, user },
            4 => Trouble::OfficersPassword { server },
            5 => Trouble::Leftover {
                server,
                name: LEFTOVERS[prng.roll(LEFTOVERS.len())],
            },
            6 => Trouble::NotListed { server },
            _ => Trouble::Certificate {
                which: [CertificateProblem::Missing, CertificateProblem::Foreign][prng.roll(2)],
            },
        };
        let is_new =
            |known: &Trouble| std::mem::discriminant(known) != std::mem::discriminant(&trouble);
        if self.troubles.iter().all(is_new) {
            self.troubles.push(trouble);
        }
    }

    fn sheet(&self) -> impl Iterator<Item = &User> {
        [&self.admin, &self.officer].into_iter().chain(&self.users)
    }

    /// Returns the condition that holds until a trouble is repaired.
    fn is_wrong(&self, trouble: Trouble) -> Goal {
        let at = |server: usize| Quantifier::At(SERVERS[server].to_owned());
        let another_password = |user: &User, on: Quantifier| {
            Goal::AllOf(vec![
                Goal::Holds(exists(user, on.clone())),
                not(has_password(user, on)),
            ])
        };
        match trouble {
            Trouble::Missing { server, user } => not(exists(&self.users[user], at(server))),
            Trouble::OtherPassword { server, user } => {
                another_password(&self.users[user], at(server))
            }
            Trouble::OfficersPassword { server } => another_password(&self.admin, at(server)),
            Trouble::LockedOut { server, user } => {
                Goal::Holds(is_locked(&self.users[user], at(server)))
            }
            Trouble::Leftover { server, name } => Goal::Holds(Fact::UserIs {
                name: name.to_owned(),
                user_type: UserKind::Cu,
                on: at(server),
            }),
            Trouble::NotListed { .. } => not(Fact::Configured),
            Trouble::Certificate { .. } => not(Fact::CertificateRight),
        }
    }

    /// Returns what is wrong, as a sentence.
    fn pointer(&self, trouble: Trouble) -> String {
        match trouble {
            Trouble::Missing { server, user } => {
                format!("`{}` is missing from {}.", self.users[user].name, SERVERS[server])
            }
            Trouble::OtherPassword { server, user } => {
                let (name, address) = (self.users[user].name, SERVERS[server]);
                format!("The password for `{name}` on {address} doesn't match the handoff sheet.")
            }
            Trouble::LockedOut { server, user } => {
                format!("`{}` is locked out on {}.", self.users[user].name, SERVERS[server])
            }
            Trouble::OfficersPassword { server } => {
                format!("The password for `admin` on {} doesn't match the handoff sheet.", SERVERS[server])
            }
            Trouble::Leftover { server, name } => {
                format!("`{name}` exists on {} but isn't listed on the handoff sheet.", SERVERS[server])
            }
            Trouble::NotListed { .. } => {
                "CMU's configuration file doesn't list the same three HSMs as the handoff sheet.".to_owned()
            }
            Trouble::Certificate { .. } => {
                "The issuing certificate on the client instance, `customerCA.crt`, is missing or doesn't belong to \
                 this cluster."
                    .to_owned()
            }
        }
    }

    /// Returns the troubles in the order in which they are repaired. `configure` needs the certificate, and the devices
    /// need all connections. Leftover users are deleted last: if one is gone already, the utility asks a question that
    /// would take up the next line.
    fn in_order(&self) -> Vec<Trouble> {
        let turn = |trouble: &Trouble| match trouble {
            Trouble::Certificate { .. } => 0,
            Trouble::NotListed { .. } => 1,
            Trouble::Leftover { .. } => 3,
            _ => 2,
        };
        let each = |now| {
            self.troubles
                .iter()
                .copied()
                .filter(move |trouble| turn(trouble) == now)
        };
        (0..4).flat_map(each).collect()
    }

    /// Returns the lines that repair a trouble of the client instance.
    fn shell_way(trouble: Trouble) -> Vec<String> {
        match trouble {
            Trouble::Certificate { .. } => {
                vec!["sudo cp /home/ec2-user/customerCA.crt /opt/cloudhsm/etc/".to_owned()]
            }
            Trouble::NotListed { .. } => {
                vec!["sudo /opt/cloudhsm/bin/configure --cmu 10.0.2.9".to_owned()]
            }
            _ => Vec::new(),
        }
    }

    /// Returns the officer whose password is right on every HSM.
    fn logged_in(&self) -> &User {
        let wrong = self
            .troubles
            .iter()
            .any(|trouble| matches!(trouble, Trouble::OfficersPassword { .. }));
        if wrong { &self.officer } else { &self.admin }
    }

    /// Returns the line that logs that officer in.
    fn login(&self) -> String {
        let User { name, password, .. } = self.logged_in();
        format!("loginHSM CO {name} {password}")
    }

    /// Returns the lines that repair a trouble of the devices, for an officer who is logged in everywhere.
    fn cluster_way(&self, trouble: Trouble) -> Vec<String> {
        let new_password = |user: &User| {
            vec![
                format!(
                    "changePswd {} {} {}",
                    user.user_type, user.name, user.password
                ),
                "y".to_owned(),
            ]
        };
        match trouble {
            Trouble::Missing { server, user } => {
                // The numbers are those of the learner's utility.
                let (source, destination) =
                    (SERVERS[(server + 1) % SERVERS.len()], SERVERS[server]);
                let sync = format!(
                    "syncUser {{id {} {source}}} {{server {destination}}}",
                    self.users[user].name
                );
                vec![
                    format!("server {{server {source}}}"),
                    sync,
                    "exit".to_owned(),
                ]
            }
            Trouble::OtherPassword { user, .. } | Trouble::LockedOut { user, .. } => {
                new_password(&self.users[user])
            }
            Trouble::OfficersPassword { .. } => new_password(&self.admin),
            Trouble::Leftover { server, name } => {
                let server = format!("server {{server {}}}", SERVERS[server]);
                vec![server, format!("deleteUser CU {name}"), "exit".to_owned()]
            }
            Trouble::NotListed { .. } | Trouble::Certificate { .. } => Vec::new(),
        }
    }
}

/// A generator of pseudorandom numbers (SplitMix64), so that a drill depends on its number only.
pub(super) struct Prng(u64);

impl Prng {
    /// Returns a number below `sides`.
    pub fn roll(&mut self, sides: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % sides as u64) as usize
    }

    /// Returns a password.
    pub fn password(&mut self) -> String {
        let word = PASSWORDS[self.roll(PASSWORDS.len())];
        format!("{word}{}", 1000 + self.roll(9000))
    }
}

pub(super) fn exists(user: &User, on: Quantifier) -> Fact {
    Fact::UserIs {
        name: user.name.to_owned(),
        user_type: user.user_type,
        on,
    }
}

pub(super) fn has_password(user: &User, on: Quantifier) -> Fact {
    Fact::PasswordIs {
        name: user.name.to_owned(),
        password: user.password.clone(),
        on,
    }
}

pub(super) fn is_locked(user: &User, on: Quantifier) -> Fact {
    Fact::LockedOut {
        name: user.name.to_owned(),
        on,
    }
}

pub(super) fn not(fact: Fact) -> Goal {
    Goal::NoneOf(vec![Goal::Holds(fact)])
}

/// Returns a sentence. What is between backticks is code.
pub fn words(text: &str) -> Vec<Inline> {
    let inline = |(index, part): (usize, &str)| match index % 2 {
        0 => Inline::Words(part.to_owned()),
        _ => Inline::Code(part.to_owned()),
    };
    text.split('`').enumerate().map(inline).collect()
}
