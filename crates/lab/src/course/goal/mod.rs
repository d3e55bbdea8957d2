//! Evaluates facts and event patterns, the two kinds of conditions in a goal.
//!
//! [`Scene`] checks facts against the current state of the world and a terminal, and
//! [`MatchableEvent`] checks event patterns against something that just happened. The `all`, `any`,
//! and `not` logic that combines them is in [`dojo_lesson::Goal`].

mod aws;
mod event;

use std::{collections::BTreeSet, rc::Rc};

use dojo_base::{bytes::to_hex, crypto::der, program::InputKind};
use dojo_cluster::{
    cloud::Cluster,
    hsm::{Hsm, Service, User, UserType},
    secret::Secret,
};
use dojo_lesson::{
    Comparison, Fact, KeyPurpose, Place, PromptName, Quantifier, ReviewCheck, ReviewStatus,
    UserKind,
};
use dojo_world::{
    ClientFiles, KEY_FILE, Session, World, account, cli_release, keys, registry, resources,
    review::KNOWN_PASSWORDS,
};
use sha2::{Digest, Sha256};
use strum::VariantArray;

pub use event::MatchableEvent;

/// The mask for a file's group and other permission bits.
const GROUP_AND_OTHER_BITS: u16 = 0o077;

/// A read-only view of the simulated environment and one terminal. It's used to evaluate a lesson's
/// facts (conditions on the current state) and expand its placeholders.
pub struct Scene<'a> {
    /// The simulated clusters, AWS account, and machines.
    pub world: &'a World,
    /// The cluster that a fact or placeholder refers to, unless it names another.
    pub cluster: &'a Cluster,
    /// The terminal session used to evaluate facts about prompts and logins. Those facts are false
    /// if there's no session, such as right after the terminal closes.
    pub session: Option<&'a Session>,
}

impl<'a> Scene<'a> {
    /// Creates a scene for the current cluster.
    pub fn new(world: &'a World, session: Option<&'a Session>) -> Self {
        Self {
            world,
            cluster: world.cluster.current(),
            session,
        }
    }
}

impl dojo_lesson::FactSource for Scene<'_> {
    fn is_false(&self, fact: &Fact) -> bool {
        match fact {
            Fact::PrivateKey(key) => {
                account::has_private_key(&self.world.instance, self.cluster, key.as_deref())
                    == Some(false)
            }
            _ => !self.is_true(fact),
        }
    }

    #[expect(clippy::too_many_lines, reason = "a flat match with one arm per fact")]
    fn is_true(&self, fact: &Fact) -> bool {
        let world = self.world;
        let cluster = self.cluster;
        let files = &world.instance.files;

        match fact {
            Fact::ClusterState(state) => cluster.state().word() == state,
            Fact::UserExists {
                name,
                user_type,
                on,
            } => self.check_user(on, name, &|_, user| has_type(user, *user_type)),
            Fact::NoOtherUsers(names) => self.check_hsms(&Quantifier::Everywhere, &|hsm| {
                hsm.users().iter().all(|user| {
                    user.user_type() == UserType::Au
                        || names.iter().any(|name| has_name(user, name))
                })
            }),
            Fact::UserId { name, id, on } => self.check_user(on, name, &|_, user| user.id() == *id),
            Fact::LockedOut { name, on } => self.check_user(on, name, &Hsm::is_locked),
            Fact::Failures { name, min, on } => {
                self.check_user(on, name, &|_, user| user.login_failures() >= *min)
            }
            Fact::Officers { min, on } => {
                self.check_hsms(on, &|hsm| unlocked_officers(hsm) >= *min as usize)
            }
            Fact::OfficerLoggedIn(on) => self.check_hsms(on, &|hsm| {
                hsm.logged_in_users()
                    .any(|user| user.user_type().is_officer())
            }),
            Fact::PasswordIs { name, password, on } => {
                let secret = Secret::new(&world.salt, password);
                self.check_user(on, name, &|_, user| user.has_password(&secret))
            }
            Fact::PasswordIsPlaceholder { name } => {
                self.check_user(&Quantifier::Somewhere, name, &|_, user| {
                    user.has_placeholder_password()
                })
            }
            Fact::PasswordIsMiscopied { name } => {
                self.check_user(&Quantifier::Somewhere, name, &|_, user| {
                    user.has_miscopied_password()
                })
            }
            Fact::PasswordIsWellKnown { name } => KNOWN_PASSWORDS.iter().any(|password| {
                let secret = Secret::new(&world.salt, password);
                self.check_user(&Quantifier::Somewhere, name, &|_, user| {
                    user.has_password(&secret)
                })
            }),
            Fact::HsmsInSync { comparison, name } => cluster.nodes().windows(2).all(|pair| {
                users_agree(pair[0].hsm(), pair[1].hsm(), *comparison, name.as_deref())
            }),
            Fact::Milestone(milestone) => account::has_reached(world, cluster, *milestone),
            Fact::MilestoneOf(origin, milestone) => account::find_cluster(world, *origin)
                .is_some_and(|cluster| account::has_reached(world, cluster, *milestone)),
            // These two facts check every HSM, so without this guard they could be vacuously true
            // for an uninitialized cluster.
            Fact::Configured | Fact::AllHealthy if !cluster.state().is_claimed() => false,
            Fact::Configured => world.is_cmu_configured(cluster),
            Fact::CliConfigured => world.is_cli_configured(cluster),
            Fact::ClientWorks(client) => registry::probe(world, cluster)
                .iter()
                .any(|report| report.works() && *client == report.component().into()),
            Fact::Installed(name) => files.has_program(name),
            Fact::Setting(client, setting) => account::is_set(world, *client, *setting),
            Fact::LocalFile(name) => account::has_local_file(world, name),
            Fact::TestBackups(count) => count.contains(world.test_backups().count()),
            Fact::CertificateInstalled => world.has_correct_certificate(cluster),
            Fact::TrustAnchor(path) => world.has_trust_anchor(cluster, path),
            Fact::Copied { path, directory } => files.has_copy(path, directory),
            Fact::LinesSaved(text) => files.has_lines_with(text),
            Fact::FileWith {
                name,
                text,
                not_older_than,
            } => match name {
                Some(name) => world.has_file(name, text, not_older_than.as_deref()),
                None => files.has_text("", text),
            },
            Fact::KeyRegistered {
                name,
                purpose,
                file,
                on,
            } => self.check_user(on, name, &|_, user| {
                self.has_registered_key(user, *purpose, file.as_deref())
            }),
            Fact::KeyWith { attributes, on } => {
                self.check_hsms(on, &|hsm| keys::has_key(hsm, attributes))
            }
            Fact::InCluster(id, fact) => fact.is_true(&Scene {
                cluster: world.cluster_with_hsms(id).unwrap_or(cluster),
                ..*self
            }),
            Fact::OfCluster(origin, fact) => account::find_cluster(world, *origin)
                .is_some_and(|cluster| fact.is_true(&Scene { cluster, ..*self })),
            Fact::FileDigest { name, digest } => {
                has_file_with_digest(world, name.as_deref(), digest)
            }
            Fact::PrivateKey(key) => {
                account::has_private_key(&world.instance, cluster, key.as_deref()) == Some(true)
            }
            Fact::Certificate { name, fingerprint } => world
                .home_file(name)
                .is_some_and(|file| account::has_certificate(file, fingerprint)),
            Fact::CommonName { file, name } => der::has_common_name(&self.der_of(file), name),
            Fact::AltName { file, name } => der::has_alt_name(&self.der_of(file), name),
            Fact::IssuedBy { file, ca } => der::is_issued_by(&self.der_of(file), &self.der_of(ca)),
            Fact::MtlsRootKey(file) => account::is_mtls_root_key(&world.instance, cluster, file),
            Fact::Region(region) => world
                .effective_account()
                .record_of(cluster)
                .is_some_and(|record| record.placement.region == *region),
            Fact::CliVersion(version) => {
                files.has_program("cloudhsm-cli")
                    && cli_release(&world.instance).number() == version
            }
            Fact::Aws(fact) => aws::is_true(fact, &world.effective_account(), cluster.id()),
            Fact::KeyUnchanged { key, attributes } => {
                resources::is_key_unchanged(world, key, attributes)
            }
            Fact::StillExists(resource) => resources::exists(world, resource),
            Fact::OriginalKeyWith { key, attributes } => {
                resources::has_key_everywhere(world, key, attributes)
            }
            Fact::PasswordUnchanged { name, originals } => {
                !self.check_user(&Quantifier::Somewhere, name, &|_, user| {
                    let current = (user.id(), user.password_digest().unwrap_or_default());
                    originals.iter().any(|(id, _)| *id == user.id())
                        && !originals.contains(&current)
                })
            }
            Fact::NoOtherShares { originals, allowed } => {
                resources::shares(cluster).all(|(key, user)| {
                    let is_user = |name: &String| name.eq_ignore_ascii_case(user);
                    originals
                        .iter()
                        .any(|(handle, name)| *handle == key.handle && is_user(name))
                        || allowed
                            .iter()
                            .any(|(label, name)| *label == key.label && is_user(name))
                })
            }
            Fact::MValue { service, value, on } => {
                let service = Service::from_number(u32::from(*service));
                self.check_hsms(on, &|hsm| {
                    service.is_some_and(|service| hsm.m_value(service) == *value)
                })
            }
            Fact::Approvers(min) => self.check_hsms(&Quantifier::Everywhere, &|hsm| {
                different_quorum_keys(hsm) >= *min as usize
            }),
            Fact::EnoughApprovers => {
                self.check_hsms(&Quantifier::Everywhere, &has_enough_approvers)
            }
            Fact::ProductionReady => ReviewCheck::VARIANTS.iter().all(|&check| {
                // The slowest checks only warn, so they can't change the result.
                check.only_warns()
                    || registry::review_status(check, world, cluster)
                        .is_some_and(|status| status != ReviewStatus::MustFix)
            }),
            Fact::Review { check, status } => {
                registry::review_status(*check, world, cluster) == Some(*status)
            }
            Fact::BinaryFile(name) => world
                .home_file(name)
                .is_some_and(|bytes| str::from_utf8(bytes).is_err()),
            Fact::PublicKeyOf { label, file } => world.home_file(file).is_some_and(|pem| {
                self.check_hsms(&Quantifier::Somewhere, &|hsm| {
                    keys::has_private_key_for(hsm, label, pem)
                })
            }),
            Fact::AllSimulated => world.unsupported.is_empty(),
            Fact::PrivateKeyAsPublic => files.has_text(".pub", "PRIVATE KEY"),
            Fact::SshKeyUnprotected => self.is_ssh_key_unprotected(),
            Fact::HasToken { service, approvals } => self.check_session(|session| {
                self.check_hsms(&Quantifier::Everywhere, &|hsm| {
                    hsm.tokens_of(session.client()).any(|token| {
                        token.service().number() == *service
                            && token.approvers().len() >= *approvals
                    })
                })
            }),
            Fact::FaultPlanned { fault, address } => cluster
                .faults(address)
                .is_some_and(|faults| faults.contains_any(fault)),
            Fact::AllHealthy => cluster
                .nodes()
                .iter()
                .all(|node| node.faults().is_healthy()),
            Fact::Connected(on) => self.check_session(|session| self.is_connected(session, on)),
            Fact::ServerNumber { address, number } => self
                .server_number(address)
                .is_some_and(|actual| actual.to_string() == *number),
            Fact::CanRestoreUser => self.check_session(Session::can_restore),
            Fact::Mode(mode) => {
                self.check_session(|session| session.mode(cluster) == mode.to_string())
            }
            Fact::TopProgram(program) if program == "powershell" => {
                self.check_session(|session| session.is_at_powershell())
            }
            Fact::TopProgram(program) => self.check_session(|session| session.program() == program),
            Fact::OnMachine(place) => {
                self.check_session(|session| session.is_connected() == (*place == Place::Instance))
            }
            Fact::InDirectory(directory) => self.check_session(|session| {
                session
                    .directory(world)
                    .is_some_and(|current| current == *directory)
            }),
            Fact::AtPrompt(prompt) => {
                self.check_session(|session| is_at_prompt(*prompt, session, world))
            }
            Fact::LoggedIn => self.check_logins(&Quantifier::Everywhere, &|_| true),
            Fact::LoggedInAsOfficer(on) => {
                self.check_logins(on, &|user| user.user_type().is_officer())
            }
            Fact::LoggedInElsewhere {
                name,
                user_type,
                on,
            } => {
                let is_match = |user: &User| {
                    has_name(user, self.resolve_username(name)) && has_type(user, *user_type)
                };
                let this_client = self.session.map(Session::client);
                self.check_hsms(on, &|hsm| {
                    hsm.sessions().any(|(client, user)| {
                        Some(client) != this_client && user.is_some_and(is_match)
                    })
                })
            }
            Fact::LoggedInAs {
                name,
                user_type,
                on,
            } => self.check_logins(on, &|user| {
                has_name(user, self.resolve_username(name)) && has_type(user, *user_type)
            }),
        }
    }
}

impl Scene<'_> {
    /// Resolves a username as it's written in a lesson.
    ///
    /// A name that starts with `@`, such as `@deputy`, refers to the second crypto officer,
    /// whatever name the learner chose. `@deputy` resolves to `deputy` if that officer exists or if
    /// `admin` is the only officer. Otherwise, it resolves to the last officer other than `admin`.
    /// Names without `@` are returned unchanged.
    pub(crate) fn resolve_username<'a>(&'a self, name: &'a str) -> &'a str {
        let Some(suggested) = name.strip_prefix('@') else {
            return name;
        };

        let nodes = self.cluster.nodes();
        let mut officers = nodes
            .iter()
            .flat_map(|node| node.hsm().users())
            .filter(|user| user.user_type().is_officer() && !has_name(user, "admin"));
        if officers.clone().any(|user| has_name(user, suggested)) {
            suggested
        } else {
            officers.next_back().map_or(suggested, |user| user.name())
        }
    }

    /// Returns CMU's server number for the HSM at `address`.
    ///
    /// Uses the numbering from the terminal's running tool if possible. Falls back to CMU's
    /// configuration file, then to the HSM's position in the cluster.
    pub(crate) fn server_number(&self, address: &str) -> Option<usize> {
        let logins = self
            .session
            .map_or_else(Vec::new, |session| session.logins(self.cluster));
        let configured = self.world.instance.configured_hosts();
        let nodes = self.cluster.nodes();

        logins
            .iter()
            .position(|(server, _)| *server == address)
            .or_else(|| configured.iter().position(|host| *host == address))
            .or_else(|| nodes.iter().position(|node| node.eni_ip == address))
    }

    /// Decodes the PEM file `name` in the home directory. The result is empty if that fails.
    fn der_of(&self, name: &str) -> Vec<u8> {
        account::first_pem_block(self.world.home_file(name).unwrap_or_default())
    }

    fn check_session(&self, predicate: impl FnOnce(&Session) -> bool) -> bool {
        self.session.is_some_and(predicate)
    }

    /// Tests `predicate` on each HSM. `on` says which HSMs must pass, such as all or at least one.
    fn check_hsms(&self, on: &Quantifier, predicate: &dyn Fn(&Hsm) -> bool) -> bool {
        let nodes = self.cluster.nodes();
        let results: Vec<_> = nodes
            .iter()
            .map(|node| (node.eni_ip.as_str(), predicate(node.hsm())))
            .collect();
        on.is_met(&results)
    }

    /// Checks that a user called `name` (of any type) exists and satisfies `predicate`. `on` says
    /// which HSMs must pass.
    fn check_user(
        &self,
        on: &Quantifier,
        name: &str,
        predicate: &dyn Fn(&Hsm, &User) -> bool,
    ) -> bool {
        let name = self.resolve_username(name);
        self.check_hsms(on, &|hsm| {
            hsm.users()
                .iter()
                .any(|user| has_name(user, name) && predicate(hsm, user))
        })
    }

    /// Checks that the terminal's tool is logged in as a user who satisfies `predicate`. `on` says
    /// which of the tool's servers must have such a login.
    fn check_logins(&self, on: &Quantifier, predicate: &dyn Fn(&User) -> bool) -> bool {
        self.check_session(|session| {
            let results: Vec<_> = session
                .logins(self.cluster)
                .into_iter()
                .map(|(address, user)| (address, user.is_some_and(predicate)))
                .collect();
            on.is_met(&results)
        })
    }

    /// Returns `true` if the tool in `session` is connected to the required HSMs. `on` says which
    /// HSMs are required, such as all or at least one.
    fn is_connected(&self, session: &Session, on: &Quantifier) -> bool {
        let servers = session.logins(self.cluster);
        let mut results = Vec::new();
        for node in self.cluster.nodes() {
            let address = node.eni_ip.as_str();
            let connected = servers.iter().any(|(server, _)| *server == address);
            results.push((address, connected));
        }
        on.is_met(&results)
    }

    /// Returns `true` if `user` has registered a public key for `purpose`. If `file` is given, it
    /// names a file in the learner's home directory that must contain the same key.
    fn has_registered_key(&self, user: &User, purpose: KeyPurpose, file: Option<&str>) -> bool {
        let key = match purpose {
            KeyPurpose::Quorum => user.quorum_key(),
            KeyPurpose::Login => user.two_factor(),
        };
        let Some(key) = key else {
            return false;
        };
        file.is_none_or(|file| {
            key.pem()
                .is_some_and(|pem| self.world.has_file(file, pem.trim(), None))
        })
    }

    /// Returns `true` if the laptop's SSH key file has any group or other permission bits set.
    fn is_ssh_key_unprotected(&self) -> bool {
        let laptop = &self.world.laptop;
        laptop
            .files
            .find(&laptop.home.join(KEY_FILE), &laptop.user)
            .is_ok_and(|key| key.mode & GROUP_AND_OTHER_BITS != 0)
    }
}

/// Compares usernames case-insensitively, as an HSM does.
fn has_name(user: &User, name: &str) -> bool {
    user.name().eq_ignore_ascii_case(name)
}

fn has_type(user: &User, kind: UserKind) -> bool {
    let user_type = match kind {
        UserKind::Preco => UserType::Preco,
        UserKind::Co => UserType::Co,
        UserKind::Pco => UserType::Pco,
        UserKind::Cu => UserType::Cu,
        UserKind::Au => UserType::Au,
    };
    user.user_type() == user_type
}

fn unlocked_officers(hsm: &Hsm) -> usize {
    hsm.users()
        .iter()
        .filter(|user| user.user_type().is_officer() && !hsm.is_locked(user))
        .count()
}

/// Returns `true` if enough users have registered quorum keys to reach each service's quorum
/// minimum (its M value).
/// Counts the registered quorum keys, ignoring how each one's PEM text is wrapped.
fn different_quorum_keys(hsm: &Hsm) -> usize {
    let keys = hsm
        .users()
        .iter()
        .filter_map(|user| user.quorum_key()?.pem());
    let keys = keys.map(|pem| pem.split_whitespace().collect::<String>());
    keys.collect::<BTreeSet<_>>().len()
}

fn has_enough_approvers(hsm: &Hsm) -> bool {
    let approvers = hsm
        .users()
        .iter()
        .filter(|user| user.quorum_key().is_some())
        .count();
    // An M value of 1 means that quorum is disabled, so no approvers are required.
    Service::ALL
        .into_iter()
        .all(|service| hsm.m_value(service) as usize <= approvers.max(1))
}

fn is_at_prompt(prompt: PromptName, session: &Session, world: &World) -> bool {
    let kind = match prompt {
        PromptName::Input => return session.reads_input(world),
        PromptName::Hidden => return session.prompt(world).is_some_and(|prompt| !prompt.echoes()),
        PromptName::Command => InputKind::Command,
        PromptName::Confirm => InputKind::Confirm,
        PromptName::Retry => InputKind::Retry,
        PromptName::Rollback => InputKind::Rollback,
        PromptName::Answer => InputKind::Answer,
        PromptName::HostKey => InputKind::HostKey,
        PromptName::Continuation => InputKind::Continuation,
    };
    session.input_kind() == Some(kind)
}

/// Returns `true` if two HSMs have users with the same names and types. Depending on `comparison`,
/// user IDs or passwords must also match. If `name` is given, only that user is compared.
fn users_agree(left: &Hsm, right: &Hsm, comparison: Comparison, name: Option<&str>) -> bool {
    let is_match = |a: &User, b: &User| {
        if a.user_type() != b.user_type() || !has_name(a, b.name()) {
            return false;
        }
        match comparison {
            Comparison::Ids => a.id() == b.id(),
            Comparison::Passwords => a.shares_password(b),
            Comparison::Users => true,
        }
    };
    let is_selected = |user: &&Rc<User>| name.is_none_or(|name| has_name(user, name));

    let left_users: Vec<_> = left.users().iter().filter(is_selected).collect();
    let right_users: Vec<_> = right.users().iter().filter(is_selected).collect();
    left_users.len() == right_users.len()
        && left_users
            .iter()
            .all(|a| right_users.iter().any(|b| is_match(a, b)))
}

#[cfg(test)]
mod tests;

fn has_file_with_digest(world: &World, name: Option<&str>, digest: &str) -> bool {
    let is_match = |bytes: &[u8]| to_hex(&Sha256::digest(bytes)).eq_ignore_ascii_case(digest);
    match name {
        Some(name) => world.home_file(name).is_some_and(is_match),
        None => world.instance.files.has_contents(is_match),
    }
}
