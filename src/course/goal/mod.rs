//! Decides whether a goal is reached: compares its facts with the world, and its events with what has happened.

use std::rc::Rc;

use super::{
    Inline,
    lesson::{EventPattern, Fact, Goal, Quantifier, Stream},
};
use crate::{
    event::ToolEvent,
    host::{Session, World},
    hsm::{AuditEvent, Hsm, PublicKey, Service, Token, User, UserType},
    hsm_text::user_type_word,
    secret::Secret,
};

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
    fields: Vec<(&'static str, String)>,
}

impl From<&ToolEvent> for MatchableEvent {
    fn from(event: &ToolEvent) -> Self {
        Self { stream: Stream::Keyboard, name: event.name(), fields: event.fields() }
    }
}

impl MatchableEvent {
    /// Returns an event of the audit log of the HSM at an address.
    pub fn audited(event: &AuditEvent, address: &str) -> Self {
        let mut fields = vec![("response", event.response.code.to_string()), ("address", address.to_owned())];
        if let Some((name, user_type)) = &event.about {
            fields.extend([("user", name.to_string()), ("type", user_type_word(*user_type).to_owned())]);
        }
        Self { stream: Stream::AuditLog, name: event.opcode.name(), fields }
    }
}

impl EventPattern {
    /// Returns true if the event matches.
    pub fn matches(&self, event: &MatchableEvent, scene: &Scene) -> bool {
        let has = |(key, value): &(String, String)| {
            event.fields.iter().any(|(name, held)| name == key && is_value(key, held, scene.name(value)))
        };
        self.stream == event.stream && self.name == event.name && self.fields.iter().all(has)
    }
}

impl Goal {
    /// Returns true if the goal is reached. `happened` tells for the index of an event of the goal whether it has
    /// happened.
    pub fn is_reached(&self, scene: &Scene, happened: &dyn Fn(usize) -> bool) -> bool {
        self.evaluate(scene, happened, &mut 0)
    }

    /// Evaluates every part, without short circuits, so that each event keeps its index.
    fn evaluate(&self, scene: &Scene, happened: &dyn Fn(usize) -> bool, index: &mut usize) -> bool {
        let mut each =
            |goals: &[Goal]| -> Vec<bool> { goals.iter().map(|goal| goal.evaluate(scene, happened, index)).collect() };
        match self {
            Self::AllOf(goals) => each(goals).into_iter().all(|reached| reached),
            Self::AnyOf(goals) => each(goals).into_iter().any(|reached| reached),
            Self::NoneOf(goals) => !each(goals).into_iter().any(|reached| reached),
            Self::Holds(fact) => fact.holds(scene),
            Self::Happened(_) => {
                *index += 1;
                happened(*index - 1)
            }
            Self::Worded(goal, _) => goal.evaluate(scene, happened, index),
        }
    }

    /// Returns why the goal is not reached: a sentence for each part that is missing, in the order of the parts. Of
    /// alternatives it is the first, which is the one that is taught.
    pub fn missing(&self, scene: &Scene, happened: &dyn Fn(usize) -> bool) -> Vec<&[Inline]> {
        let mut sentences = Vec::new();
        self.add_missing(scene, happened, &mut 0, &mut sentences);
        sentences
    }

    /// Adds the sentences of what is missing, and moves `index` over the events of the goal.
    fn add_missing<'a>(
        &'a self,
        scene: &Scene,
        happened: &dyn Fn(usize) -> bool,
        index: &mut usize,
        sentences: &mut Vec<&'a [Inline]>,
    ) {
        let start = *index;
        if self.evaluate(scene, happened, index) {
            return;
        }
        match self {
            Self::Worded(_, why) if !sentences.contains(&why.as_slice()) => sentences.push(why),
            Self::AllOf(goals) => {
                let mut next = start;
                goals.iter().for_each(|goal| goal.add_missing(scene, happened, &mut next, sentences));
            }
            Self::AnyOf(goals) => {
                goals.iter().take(1).for_each(|goal| goal.add_missing(scene, happened, &mut { start }, sentences));
            }
            _ => {}
        }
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
        !is_part(line[..start].chars().next_back()) && !is_part(line[start + word.len()..].chars().next())
    })
}

impl Fact {
    /// Returns true if the fact holds now.
    pub fn holds(&self, scene: &Scene) -> bool {
        match self {
            Self::ClusterState(state) => scene.world.cluster.state().word() == state,
            Self::UserIs { name, user_type, on } => scene.user(on, name, &|_, user| is_of(user, user_type)),
            Self::NoOtherUsers(names) => scene.device(&Quantifier::Everywhere, &|hsm| {
                let is_known = |user: &User| names.iter().any(|name| is_called(user, name));
                hsm.users().iter().all(|user| user.user_type() == UserType::Au || is_known(user))
            }),
            Self::LockedOut { name, on } => scene.user(on, name, &Hsm::is_locked),
            Self::Failures { name, least, on } => scene.user(on, name, &|_, user| user.login_failures() >= *least),
            Self::Officers { least, on } => scene.device(on, &|hsm| {
                let free = |user: &&Rc<User>| user.user_type().is_officer() && !hsm.is_locked(user);
                hsm.users().iter().filter(free).count() >= *least as usize
            }),
            Self::OfficerLoggedIn(on) => {
                scene.device(on, &|hsm| hsm.logged_in_users().any(|user| user.user_type().is_officer()))
            }
            Self::PasswordIs { name, password, on } => {
                let secret = Secret::new(&scene.world.salt, password);
                scene.user(on, name, &|_, user| user.has_password(&secret))
            }
            Self::PasswordIsPlaceholder { name } => {
                scene.user(&Quantifier::Somewhere, name, &|_, user| user.has_placeholder())
            }
            Self::ServersAgree { what, name } => {
                let nodes = scene.world.cluster.nodes();
                nodes.windows(2).all(|pair| agree(pair[0].hsm(), pair[1].hsm(), what, name.as_deref()))
            }
            Self::Configured => scene.world.is_configured(),
            Self::CliConfigured => scene.world.is_cli_configured(),
            Self::CertificateRight => scene.world.has_right_certificate(),
            Self::TrustAnchor(path) => scene.world.has_trust_anchor(path),
            Self::Copied { path, folder } => scene.world.instance.files.has_copy(path, folder),
            Self::LinesSaved(text) => scene.world.instance.files.has_lines_with(text),
            Self::FileWith { name: None, text, .. } => scene.world.instance.files.has_text("", text),
            Self::FileWith { name: Some(name), text, newer } => scene.world.has_file(name, text, newer.as_deref()),
            Self::KeyRegistered { name, purpose, file, on } => scene.user(on, name, &|_, user| {
                let key = if purpose == "quorum" { user.quorum_key() } else { user.two_factor() };
                let is_in = |file: &String, key: &PublicKey| {
                    key.pem().is_some_and(|pem| scene.world.has_file(file, pem.trim(), None))
                };
                key.is_some_and(|key| file.as_ref().is_none_or(|file| is_in(file, key)))
            }),
            Self::MValue { service, value, on } => {
                let service = Service::find(u32::from(*service));
                scene.device(on, &|hsm| service.is_some_and(|service| hsm.m_value(service) == *value))
            }
            Self::EnoughApprovers => scene.device(&Quantifier::Everywhere, &|hsm| {
                let approvers = hsm.users().iter().filter(|user| user.quorum_key().is_some()).count();
                // With the m value 1 nobody has to approve.
                Service::ALL.into_iter().all(|service| hsm.m_value(service) as usize <= approvers.max(1))
            }),
            Self::PrivateKeyAsPublic => scene.world.instance.files.has_text(".pub", "PRIVATE KEY"),
            Self::HasToken { service, approvals } => scene.terminal(|session| {
                scene.device(&Quantifier::Everywhere, &|hsm| {
                    let is_meant =
                        |token: &Token| token.service().number() == *service && token.approvers().len() >= *approvals;
                    hsm.tokens_of(session.client()).any(is_meant)
                })
            }),
            Self::Planned { fault, at } => {
                scene.world.cluster.faults(at).is_some_and(|faults| faults.has_planned(fault))
            }
            Self::EachHealthy => scene.world.cluster.nodes().iter().all(|node| node.faults().is_healthy()),
            Self::Connected(on) => scene.terminal(|session| {
                let servers = session.logins(scene.world);
                let nodes = scene.world.cluster.nodes().iter().map(|node| node.eni_ip.as_str());
                let found = nodes.map(|node| (node, servers.iter().any(|(address, _)| *address == node)));
                on.is_met(&found.collect::<Vec<_>>())
            }),
            Self::ServerNumber { at, number } => {
                scene.server_number(at).is_some_and(|found| found.to_string() == *number)
            }
            Self::Restorable => scene.terminal(Session::can_restore),
            Self::Mode(mode) => scene.terminal(|session| session.mode(scene.world) == mode),
            Self::TopProgram(program) => scene.terminal(|session| session.program() == program),
            Self::StandsOn(machine) => scene.terminal(|session| session.is_connected() == (machine == "instance")),
            Self::InFolder(folder) => {
                scene.terminal(|session| session.folder(scene.world).is_some_and(|here| here == *folder))
            }
            Self::WaitsFor(what) if what == "input" => scene.terminal(|session| session.reads_input(scene.world)),
            Self::WaitsFor(what) if what == "hidden" => {
                scene.terminal(|session| session.prompt(scene.world).is_some_and(|prompt| !prompt.echoes()))
            }
            Self::WaitsFor(what) => scene.terminal(|session| session.prompt_kind() == what),
            Self::LoggedIn => scene.login(&Quantifier::Everywhere, &|_| true),
            Self::OfficerHere(on) => scene.login(on, &|user| user.user_type().is_officer()),
            Self::LoggedInElsewhere { name, user_type, on } => {
                let is_meant = |user: &User| is_called(user, scene.name(name)) && is_of(user, user_type);
                let here = scene.session.map(Session::client);
                scene.device(on, &|hsm| {
                    hsm.sessions().any(|(client, user)| Some(client) != here && user.is_some_and(is_meant))
                })
            }
            Self::LoggedInAs { name, user_type, on } => {
                scene.login(on, &|user| is_called(user, scene.name(name)) && is_of(user, user_type))
            }
        }
    }
}

impl Scene<'_> {
    /// Returns the name of the user whom a lesson means. `@deputy` is the second officer, whatever the learner has
    /// called it: `deputy` if there is an officer of this name, or none but `admin`. Else it is the last of the list.
    pub fn name<'a>(&'a self, written: &'a str) -> &'a str {
        let Some(proposed) = written.strip_prefix('@') else { return written };
        let users = self.world.cluster.nodes().iter().flat_map(|node| node.hsm().users());
        let mut others = users.filter(|user| user.user_type().is_officer() && !is_called(user, "admin"));
        match others.clone().any(|user| is_called(user, proposed)) {
            true => proposed,
            false => others.next_back().map_or(proposed, |user| user.name()),
        }
    }

    /// Returns the number of the server at an address: in the utility of the terminal, else in the configuration that
    /// it would read, else in the order of the cluster.
    pub fn server_number(&self, address: &str) -> Option<usize> {
        let World { cluster, instance, .. } = self.world;
        let logins = self.session.map_or_else(Vec::new, |session| session.logins(self.world));
        let of = |addresses: &[&str]| addresses.iter().position(|other| *other == address);
        let running: Vec<_> = logins.iter().map(|(address, _)| *address).collect();
        let configured = instance.configured_hosts();
        let configured: Vec<_> = configured.iter().map(AsRef::as_ref).collect();
        let nodes: Vec<_> = cluster.nodes().iter().map(|node| node.eni_ip.as_str()).collect();
        of(&running).or_else(|| of(&configured)).or_else(|| of(&nodes))
    }

    /// Returns true if there is a terminal that passes a test.
    fn terminal(&self, test: impl FnOnce(&Session) -> bool) -> bool {
        self.session.is_some_and(test)
    }

    /// Returns true if enough HSMs of the cluster pass a test.
    fn device(&self, on: &Quantifier, test: &dyn Fn(&Hsm) -> bool) -> bool {
        let nodes = self.world.cluster.nodes().iter();
        on.is_met(&nodes.map(|node| (node.eni_ip.as_str(), test(node.hsm()))).collect::<Vec<_>>())
    }

    /// Returns true if on enough HSMs a user of this name, of any type, passes a test.
    fn user(&self, on: &Quantifier, name: &str, test: &dyn Fn(&Hsm, &User) -> bool) -> bool {
        let name = self.name(name);
        self.device(on, &|hsm| hsm.users().iter().any(|user| is_called(user, name) && test(hsm, user)))
    }

    /// Returns true if on enough servers of the terminal's utility a user is logged in who passes a test.
    fn login(&self, on: &Quantifier, test: &dyn Fn(&User) -> bool) -> bool {
        self.terminal(|session| {
            let logins = session.logins(self.world);
            let verdicts = logins.into_iter().map(|(address, user)| (address, user.is_some_and(test)));
            on.is_met(&verdicts.collect::<Vec<_>>())
        })
    }
}

impl Quantifier {
    /// Returns true if enough servers passed a test. `verdicts` has the results by address.
    fn is_met(&self, verdicts: &[(&str, bool)]) -> bool {
        match self {
            Self::Everywhere => !verdicts.is_empty() && verdicts.iter().all(|(_, holds)| *holds),
            Self::Somewhere => verdicts.iter().any(|(_, holds)| *holds),
            Self::At(address) => verdicts.contains(&(address.as_str(), true)),
        }
    }
}

/// Returns true if this is the name of the user. Case does not count, as on a device.
fn is_called(user: &User, name: &str) -> bool {
    user.name().eq_ignore_ascii_case(name)
}

fn is_of(user: &User, user_type: &str) -> bool {
    user_type_word(user.user_type()) == user_type
}

/// Returns true if two devices hold the same users, or the same users of one name, compared by `what`.
fn agree(one: &Hsm, other: &Hsm, what: &str, name: Option<&str>) -> bool {
    let alike = |user: &User, twin: &User| match what {
        "ids" => user.id() == twin.id(),
        "passwords" => user.shares_password(twin),
        _ => true,
    };
    let same = |user: &User, twin: &User| {
        user.user_type() == twin.user_type() && is_called(user, twin.name()) && alike(user, twin)
    };
    let meant = |user: &&Rc<User>| name.is_none_or(|name| is_called(user, name));
    let (ones, others): (Vec<_>, Vec<_>) =
        (one.users().iter().filter(meant).collect(), other.users().iter().filter(meant).collect());
    ones.len() == others.len() && ones.iter().all(|user| others.iter().any(|twin| same(user, twin)))
}

#[cfg(test)]
mod tests;
