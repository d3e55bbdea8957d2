//! Decides whether a goal is reached: compares its facts with the world, and its events with what has happened.

use std::rc::Rc;

use dojo_base::{event::ToolEvent, program::InputKind};
use dojo_cluster::{
    hsm::{AuditEvent, Hsm, PublicKey, Service, Token, User, UserType},
    hsm_text::user_type_word,
    secret::Secret,
};
use dojo_lesson::{
    Comparison, EventPattern, Fact, KeyPurpose, Place, PromptName, Quantifier, Stream, UserKind,
};

use crate::host::{ClientFiles, KEY_FILE, Machine, Session, World, account, keys};

/// What a lesson sees of a lab.
pub struct Scene<'a> {
    /// The world.
    pub world: &'a World,
    /// The terminal; `None` if it has just been closed.
    pub session: Option<&'a Session>,
}

/// An event of either stream, in the form that patterns are compared with.
pub struct MatchableEvent {
    stream: Stream,
    name: &'static str,
    fields: Vec<(String, String)>,
}

impl From<&ToolEvent> for MatchableEvent {
    fn from(event: &ToolEvent) -> Self {
        let fields = event
            .fields()
            .into_iter()
            .filter_map(|(name, value)| Some((name, value?)))
            .collect();
        Self {
            stream: Stream::Keyboard,
            name: event.name(),
            fields,
        }
    }
}

impl MatchableEvent {
    /// Returns an event of the audit log of the HSM at an address.
    pub fn audited(event: &AuditEvent, address: &str) -> Self {
        let mut fields = vec![
            ("response", event.response.code.to_string()),
            ("address", address.to_owned()),
        ];
        if let Some((name, user_type)) = &event.about {
            fields.extend([
                ("user", name.to_string()),
                ("type", user_type_word(*user_type).to_owned()),
            ]);
        }
        let fields = fields
            .into_iter()
            .map(|(name, value)| (name.to_owned(), value))
            .collect();
        Self {
            stream: Stream::AuditLog,
            name: event.opcode.name(),
            fields,
        }
    }

    /// Returns true if the event matches a pattern.
    pub fn matches(&self, pattern: &EventPattern, scene: &Scene) -> bool {
        let has = |(key, value): &(String, String)| {
            self.fields
                .iter()
                .any(|(name, held)| name == key && is_value(key, held, scene.name(value)))
        };
        pattern.stream == self.stream && pattern.name == self.name && pattern.fields.iter().all(has)
    }
}

/// Returns true if a field of an event holds this value. Case does not count in the names of users, as on a device. Of
/// what was printed, one `line` has the words of the value, or each of the `lines` has them, or the value is the
/// `result`: the last word.
fn is_value(key: &str, held: &str, value: &str) -> bool {
    let has_words = |line: &str| value.split(' ').all(|word| has_word(line, word));
    match key {
        "user" | "by" => held.eq_ignore_ascii_case(value),
        "line" => held.lines().any(has_words),
        "lines" => held.lines().all(has_words),
        "result" => held.split_whitespace().next_back() == Some(value),
        _ => held == value,
    }
}

/// Returns true if a line has this word, and not only as a part of a longer one.
fn has_word(line: &str, word: &str) -> bool {
    let is_part = |c: Option<char>| c.is_some_and(char::is_alphanumeric);
    line.match_indices(word).any(|(start, _)| {
        !is_part(line[..start].chars().next_back())
            && !is_part(line[start + word.len()..].chars().next())
    })
}

impl dojo_lesson::Scene for Scene<'_> {
    fn holds(&self, fact: &Fact) -> bool {
        match fact {
            Fact::ClusterState(state) => self.world.cluster.state().word() == state,
            Fact::UserIs {
                name,
                user_type,
                on,
            } => self.user(on, name, &|_, user| is_of(user, *user_type)),
            Fact::NoOtherUsers(names) => self.device(&Quantifier::Everywhere, &|hsm| {
                let is_known = |user: &User| names.iter().any(|name| is_called(user, name));
                hsm.users()
                    .iter()
                    .all(|user| user.user_type() == UserType::Au || is_known(user))
            }),
            Fact::LockedOut { name, on } => self.user(on, name, &Hsm::is_locked),
            Fact::Failures { name, least, on } => {
                self.user(on, name, &|_, user| user.login_failures() >= *least)
            }
            Fact::Officers { least, on } => self.device(on, &|hsm| {
                let free = |user: &&Rc<User>| user.user_type().is_officer() && !hsm.is_locked(user);
                hsm.users().iter().filter(free).count() >= *least as usize
            }),
            Fact::OfficerLoggedIn(on) => self.device(on, &|hsm| {
                hsm.logged_in_users()
                    .any(|user| user.user_type().is_officer())
            }),
            Fact::PasswordIs { name, password, on } => {
                let secret = Secret::new(&self.world.salt, password);
                self.user(on, name, &|_, user| user.has_password(&secret))
            }
            Fact::PasswordIsPlaceholder { name } => {
                self.user(&Quantifier::Somewhere, name, &|_, user| {
                    user.has_placeholder()
                })
            }
            Fact::ServersAgree { what, name } => {
                let nodes = self.world.cluster.nodes();
                nodes
                    .windows(2)
                    .all(|pair| agree(pair[0].hsm(), pair[1].hsm(), *what, name.as_deref()))
            }
            Fact::Road(milestone) => account::has_reached(self.world, *milestone),
            // Without a cluster both would hold for lack of any HSM.
            Fact::Configured | Fact::EachHealthy if !self.world.cluster.state().is_claimed() => {
                false
            }
            Fact::Configured => self.world.is_configured(),
            Fact::CliConfigured => self.world.is_cli_configured(),
            Fact::CertificateRight => self.world.has_right_certificate(),
            Fact::TrustAnchor(path) => self.world.has_trust_anchor(path),
            Fact::Copied { path, folder } => self.world.instance.files.has_copy(path, folder),
            Fact::LinesSaved(text) => self.world.instance.files.has_lines_with(text),
            Fact::FileWith {
                name: None, text, ..
            } => self.world.instance.files.has_text("", text),
            Fact::FileWith {
                name: Some(name),
                text,
                newer,
            } => self.world.has_file(name, text, newer.as_deref()),
            Fact::KeyRegistered {
                name,
                purpose,
                file,
                on,
            } => self.user(on, name, &|_, user| {
                let key = match purpose {
                    KeyPurpose::Quorum => user.quorum_key(),
                    KeyPurpose::Login => user.two_factor(),
                };
                let is_in = |file: &String, key: &PublicKey| {
                    key.pem()
                        .is_some_and(|pem| self.world.has_file(file, pem.trim(), None))
                };
                key.is_some_and(|key| file.as_ref().is_none_or(|file| is_in(file, key)))
            }),
            Fact::KeyWith { words, on } => self.device(on, &|hsm| keys::has_key(hsm, words)),
            Fact::MValue { service, value, on } => {
                let service = Service::find(u32::from(*service));
                self.device(on, &|hsm| {
                    service.is_some_and(|service| hsm.m_value(service) == *value)
                })
            }
            Fact::EnoughApprovers => self.device(&Quantifier::Everywhere, &|hsm| {
                let approvers = hsm
                    .users()
                    .iter()
                    .filter(|user| user.quorum_key().is_some())
                    .count();
                // With the m value 1 nobody has to approve.
                Service::ALL
                    .into_iter()
                    .all(|service| hsm.m_value(service) as usize <= approvers.max(1))
            }),
            Fact::AllSimulated => self.world.unsupported.is_empty(),
            Fact::PrivateKeyAsPublic => self.world.instance.files.has_text(".pub", "PRIVATE KEY"),
            Fact::KeyUnprotected => {
                let Machine {
                    files, home, user, ..
                } = &self.world.laptop;
                files
                    .find(&home.join(KEY_FILE), user)
                    .is_ok_and(|key| key.mode & 0o077 != 0)
            }
            Fact::HasToken { service, approvals } => self.terminal(|session| {
                self.device(&Quantifier::Everywhere, &|hsm| {
                    let is_meant = |token: &Token| {
                        token.service().number() == *service
                            && token.approvers().len() >= *approvals
                    };
                    hsm.tokens_of(session.client()).any(is_meant)
                })
            }),
            Fact::Planned { fault, at } => self
                .world
                .cluster
                .faults(at)
                .is_some_and(|faults| faults.has_planned(fault)),
            Fact::EachHealthy => self
                .world
                .cluster
                .nodes()
                .iter()
                .all(|node| node.faults().is_healthy()),
            Fact::Connected(on) => self.terminal(|session| {
                let servers = session.logins(self.world);
                let nodes = self
                    .world
                    .cluster
                    .nodes()
                    .iter()
                    .map(|node| node.eni_ip.as_str());
                let found =
                    nodes.map(|node| (node, servers.iter().any(|(address, _)| *address == node)));
                on.is_met(&found.collect::<Vec<_>>())
            }),
            Fact::ServerNumber { at, number } => self
                .server_number(at)
                .is_some_and(|found| found.to_string() == *number),
            Fact::Restorable => self.terminal(Session::can_restore),
            Fact::Mode(mode) => {
                self.terminal(|session| session.mode(self.world) == mode.to_string())
            }
            Fact::TopProgram(program) if program == "powershell" => {
                self.terminal(|session| session.is_at_powershell())
            }
            Fact::TopProgram(program) => self.terminal(|session| session.program() == program),
            Fact::OnMachine(place) => {
                self.terminal(|session| session.is_connected() == (*place == Place::Instance))
            }
            Fact::InFolder(folder) => self.terminal(|session| {
                session
                    .folder(self.world)
                    .is_some_and(|here| here == *folder)
            }),
            Fact::AtPrompt(prompt) => self.terminal(|session| is_at(*prompt, session, self.world)),
            Fact::LoggedIn => self.login(&Quantifier::Everywhere, &|_| true),
            Fact::OfficerHere(on) => self.login(on, &|user| user.user_type().is_officer()),
            Fact::LoggedInElsewhere {
                name,
                user_type,
                on,
            } => {
                let is_meant =
                    |user: &User| is_called(user, self.name(name)) && is_of(user, *user_type);
                let here = self.session.map(Session::client);
                self.device(on, &|hsm| {
                    hsm.sessions()
                        .any(|(client, user)| Some(client) != here && user.is_some_and(is_meant))
                })
            }
            Fact::LoggedInAs {
                name,
                user_type,
                on,
            } => self.login(on, &|user| {
                is_called(user, self.name(name)) && is_of(user, *user_type)
            }),
        }
    }
}

impl Scene<'_> {
    /// Returns the name of the user whom a lesson means. `@deputy` is the second officer, whatever the learner has
    /// called it: `deputy` if there is an officer of this name, or none but `admin`. Else it is the last of the list.
    pub fn name<'a>(&'a self, written: &'a str) -> &'a str {
        let Some(proposed) = written.strip_prefix('@') else {
            return written;
        };
        let users = self
            .world
            .cluster
            .nodes()
            .iter()
            .flat_map(|node| node.hsm().users());
        let mut others =
            users.filter(|user| user.user_type().is_officer() && !is_called(user, "admin"));
        match others.clone().any(|user| is_called(user, proposed)) {
            true => proposed,
            false => others.next_back().map_or(proposed, |user| user.name()),
        }
    }

    /// Returns the number of the server at an address: in the utility of the terminal, else in the configuration that
    /// it would read, else in the order of the cluster.
    pub fn server_number(&self, address: &str) -> Option<usize> {
        let World {
            cluster, instance, ..
        } = self.world;
        let logins = self
            .session
            .map_or_else(Vec::new, |session| session.logins(self.world));
        let of = |addresses: &[&str]| addresses.iter().position(|other| *other == address);
        let running: Vec<_> = logins.iter().map(|(address, _)| *address).collect();
        let configured = instance.configured_hosts();
        let configured: Vec<_> = configured.iter().map(AsRef::as_ref).collect();
        let nodes: Vec<_> = cluster
            .nodes()
            .iter()
            .map(|node| node.eni_ip.as_str())
            .collect();
        of(&running)
            .or_else(|| of(&configured))
            .or_else(|| of(&nodes))
    }

    /// Returns true if there is a terminal that passes a test.
    fn terminal(&self, test: impl FnOnce(&Session) -> bool) -> bool {
        self.session.is_some_and(test)
    }

    /// Returns true if enough HSMs of the cluster pass a test.
    fn device(&self, on: &Quantifier, test: &dyn Fn(&Hsm) -> bool) -> bool {
        let nodes = self.world.cluster.nodes().iter();
        on.is_met(
            &nodes
                .map(|node| (node.eni_ip.as_str(), test(node.hsm())))
                .collect::<Vec<_>>(),
        )
    }

    /// Returns true if on enough HSMs a user of this name, of any type, passes a test.
    fn user(&self, on: &Quantifier, name: &str, test: &dyn Fn(&Hsm, &User) -> bool) -> bool {
        let name = self.name(name);
        self.device(on, &|hsm| {
            hsm.users()
                .iter()
                .any(|user| is_called(user, name) && test(hsm, user))
        })
    }

    /// Returns true if on enough servers of the terminal's utility a user is logged in who passes a test.
    fn login(&self, on: &Quantifier, test: &dyn Fn(&User) -> bool) -> bool {
        self.terminal(|session| {
            let logins = session.logins(self.world);
            let verdicts = logins
                .into_iter()
                .map(|(address, user)| (address, user.is_some_and(test)));
            on.is_met(&verdicts.collect::<Vec<_>>())
        })
    }
}

/// Returns true if this is the name of the user. Case does not count, as on a device.
fn is_called(user: &User, name: &str) -> bool {
    user.name().eq_ignore_ascii_case(name)
}

fn is_of(user: &User, kind: UserKind) -> bool {
    let user_type = match kind {
        UserKind::Preco => UserType::Preco,
        UserKind::Co => UserType::Co,
        UserKind::Pco => UserType::Pco,
        UserKind::Cu => UserType::Cu,
        UserKind::Au => UserType::Au,
    };
    user.user_type() == user_type
}

fn is_at(prompt: PromptName, session: &Session, world: &World) -> bool {
    let kind = match prompt {
        PromptName::Input => return session.reads_input(world),
        PromptName::Hidden => return session.prompt(world).is_some_and(|prompt| !prompt.echoes()),
        PromptName::Command => InputKind::Command,
        PromptName::Confirm => InputKind::Confirm,
        PromptName::Retry => InputKind::Retry,
        PromptName::Rollback => InputKind::Rollback,
        PromptName::Answer => InputKind::Answer,
        PromptName::HostKey => InputKind::HostKey,
        PromptName::Rest => InputKind::Rest,
    };
    session.input_kind() == Some(kind)
}

/// Returns true if two devices hold the same users, or the same users of one name, compared by `what`.
fn agree(one: &Hsm, other: &Hsm, what: Comparison, name: Option<&str>) -> bool {
    let alike = |user: &User, twin: &User| match what {
        Comparison::Ids => user.id() == twin.id(),
        Comparison::Passwords => user.shares_password(twin),
        Comparison::Users => true,
    };
    let same = |user: &User, twin: &User| {
        user.user_type() == twin.user_type() && is_called(user, twin.name()) && alike(user, twin)
    };
    let meant = |user: &&Rc<User>| name.is_none_or(|name| is_called(user, name));
    let (ones, others): (Vec<_>, Vec<_>) = (
        one.users().iter().filter(meant).collect(),
        other.users().iter().filter(meant).collect(),
    );
    ones.len() == others.len()
        && ones
            .iter()
            .all(|user| others.iter().any(|twin| same(user, twin)))
}

#[cfg(test)]
mod tests;
