//! Presets: the worlds a lab can start in (`docs/reference/README.md`, "Presets").

use dojo_base::clock::{Era, LabTime};
use dojo_cluster::{
    assets::CUSTOMER_CA,
    cloud::{Cluster, HSMS_MAX, Node},
    hsm::{Card, Hsm, Policy, USERS_MAX, UserType},
    secret::{Salt, Secret},
    service::Account,
};
use dojo_machine::{Flavour, files::Contents};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::{ClientPaths, client::install, keys, software::Software, world::World};

/// A world to start in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Preset {
    /// One HSM, INITIALIZED, configured as `server1`: the start of the provider's page on activation.
    #[default]
    Activation,
    /// One HSM, ACTIVE, CO `admin`/`co12345`.
    Single,
    /// Three HSMs, ACTIVE, CO `admin`/`co12345`.
    ThreeHsms,
    /// The same with CO `example_officer` and CU `example_user`: the second HSM lacks the CU, the third has another
    /// password for the CO.
    OutOfSync,
    /// Two HSMs, ACTIVE, PCO `admin`/`co12345`, and the COs `officer1`/`password1` to `officer5`/`password5`: the start
    /// of the provider's pages on quorum.
    Quorum,
    /// One HSM of before February 2018, ACTIVE, PCO `admin`/`co12345`, with 20 failed logins before the lock.
    OldCluster,
    /// 28 HSMs, ACTIVE, with 1,024 users each: CO `admin`/`co12345`, and CUs with the password `cu12345`.
    Big,
    /// One HSM, INITIALIZED, and a client as its packages bring it: no address and no certificate.
    NewClient,
    /// An account without a cluster, and the machines of 2026.
    EmptyAccount,
    /// The same in May 2023.
    #[serde(rename = "empty-account-2023")]
    EmptyAccount2023,
    /// Two HSMs, ACTIVE, CO `admin`/`co12345`, and the CUs `alice`, `bob` and `carol` with keys.
    Keys,
    /// An account of 2026 with two `hsm2m.medium`, and the same users without keys.
    ActiveCluster,
}

/// What a preset puts on its HSMs.
struct Recipe {
    addresses: Vec<(String, String)>,
    /// The configured name of the first server, where it is not its address.
    server_name: Option<&'static str>,
    officer: (UserType, &'static str),
    /// Further users with their passwords, by the index of the HSM.
    users: fn(usize) -> &'static [(UserType, &'static str, &'static str)],
    /// Number of crypto users that each of them has.
    crypto_users: u32,
    login_failures_max: u32,
}

impl Preset {
    /// Every preset.
    pub const ALL: [Self; 12] = [
        Self::Activation,
        Self::Single,
        Self::ThreeHsms,
        Self::OutOfSync,
        Self::Quorum,
        Self::OldCluster,
        Self::Big,
        Self::NewClient,
        Self::EmptyAccount,
        Self::EmptyAccount2023,
        Self::Keys,
        Self::ActiveCluster,
    ];

    /// Returns the stable name.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Activation => "activation",
            Self::Single => "single",
            Self::ThreeHsms => "three-hsms",
            Self::OutOfSync => "out-of-sync",
            Self::Quorum => "quorum",
            Self::OldCluster => "old-cluster",
            Self::Big => "big",
            Self::NewClient => "new-client",
            Self::EmptyAccount => "empty-account",
            Self::EmptyAccount2023 => "empty-account-2023",
            Self::Keys => "keys",
            Self::ActiveCluster => "active-cluster",
        }
    }

    /// Returns one sentence that describes it.
    pub const fn summary(self) -> &'static str {
        match self {
            Self::Activation => {
                "A cluster with one HSM, initialized but not yet activated. This is where AWS's activation guide \
                 begins."
            }
            Self::Single => {
                "An active cluster with one HSM. Crypto officer: admin (password co12345)."
            }
            Self::ThreeHsms => {
                "An active cluster with three HSMs. Crypto officer: admin (password co12345)."
            }
            Self::OutOfSync => {
                "A cluster of three HSMs whose users are out of sync. Find out how the HSMs differ. Crypto officers: \
                 admin (password co12345) and example_officer. Crypto user: example_user. The password for both \
                 example users is password1."
            }
            Self::Quorum => {
                "Two HSMs and six crypto officers for practicing quorum authentication. No quorum is set up yet. \
                 Primary crypto officer (PCO): admin (password co12345). Crypto officers: officer1 through officer5, \
                 whose passwords are password1 through password5."
            }
            Self::OldCluster => {
                "An active cluster created before February 2018, with one HSM at 10.0.2.9. The admin user (password \
                 co12345) is a primary crypto officer (PCO), and users are allowed 20 failed login attempts."
            }
            Self::Big => {
                "The largest possible cluster: 28 HSMs with 1,024 users each. Crypto officer: admin (password co12345)."
            }
            Self::NewClient => {
                "A cluster with one HSM at 10.0.1.12, initialized but not yet activated. You still need to configure \
                 the client with the HSM's IP address and customerCA.crt. That certificate is in your home directory."
            }
            Self::EmptyAccount => {
                "An AWS account with no cluster, simulating AWS as it is today. Create a cluster with the AWS CLI, \
                 then activate it with CloudHSM CLI."
            }
            Self::EmptyAccount2023 => {
                "An AWS account with no cluster, simulating AWS as of May 2023. Create a cluster with the AWS CLI, \
                 then activate it with either CloudHSM Management Utility (CMU) or CloudHSM CLI."
            }
            Self::Keys => {
                "Two HSMs with sample keys that you can explore with CMU, key_mgmt_util, and CloudHSM CLI. Crypto \
                 officer: admin (password co12345). Crypto users: alice, bob, and carol. Each crypto user's password \
                 is password1."
            }
            Self::ActiveCluster => {
                "An AWS account with an active cluster of two hsm2m.medium HSMs and no keys yet, simulating AWS as of \
                 2026. Crypto officer: admin (password co12345). Crypto users: alice, bob, and carol. Each crypto \
                 user's password is password1."
            }
        }
    }

    /// Finds a preset by its stable name.
    pub fn find(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|preset| preset.id() == id)
    }

    /// Returns the era of a preset that begins without a cluster; `None` for any other.
    pub const fn empty_in(self) -> Option<Era> {
        match self {
            Self::EmptyAccount => Some(Era::Y2026),
            Self::EmptyAccount2023 => Some(Era::Y2023),
            _ => None,
        }
    }

    /// Returns `true` for the presets that are meant for working with keys.
    pub const fn is_furnished(self) -> bool {
        matches!(self, Self::Keys | Self::ActiveCluster)
    }

    fn recipe(self) -> Recipe {
        let fixed = |servers: &[(&str, &str)]| {
            servers
                .iter()
                .map(|(ip, zone)| ((*ip).to_owned(), (*zone).to_owned()))
                .collect()
        };
        let active = |addresses| Recipe {
            addresses,
            server_name: None,
            officer: (UserType::Co, "co12345"),
            users: |_| &[],
            crypto_users: 0,
            login_failures_max: Policy::default().login_failures_max,
        };
        let single = || active(fixed(&[("10.0.2.9", "us-west-2a")]));
        let three = || {
            active(fixed(&[
                ("10.0.2.9", "us-west-2a"),
                ("10.0.3.11", "us-west-2b"),
                ("10.0.1.12", "us-west-2c"),
            ]))
        };
        match self {
            Self::Activation | Self::NewClient => Recipe {
                server_name: Some("server1"),
                officer: (UserType::Preco, "password"),
                ..active(fixed(&[("10.0.1.12", "us-west-2a")]))
            },
            Self::EmptyAccount | Self::EmptyAccount2023 => active(Vec::new()),
            Self::Single => single(),
            Self::ThreeHsms => three(),
            Self::OutOfSync => Recipe {
                users: out_of_sync_users,
                ..three()
            },
            Self::Quorum => Recipe {
                officer: (UserType::Pco, "co12345"),
                users: |_| &OFFICERS,
                ..active(fixed(&[
                    ("10.0.2.14", "us-west-2b"),
                    ("10.0.1.4", "us-west-2a"),
                ]))
            },
            Self::Keys | Self::ActiveCluster => Recipe {
                users: |_| &CRYPTO_USERS,
                ..active((0..2).map(spread).collect())
            },
            Self::OldCluster => Recipe {
                officer: (UserType::Pco, "co12345"),
                login_failures_max: 20,
                ..single()
            },
            Self::Big => Recipe {
                crypto_users: USERS_MAX as u32 - 2,
                ..active((0..HSMS_MAX).map(spread).collect())
            },
        }
    }

    /// Returns the world of this preset, with all client software.
    pub fn world(self, flavour: Flavour, seed: u64) -> World {
        self.world_with(Software::Both, flavour, seed)
    }

    /// Returns the world of this preset, with this software on the client instance.
    pub fn world_with(self, software: Software, flavour: Flavour, seed: u64) -> World {
        if let Some(era) = self.empty_in() {
            return empty(flavour, era, seed, software);
        }
        let recipe = self.recipe();
        self.finish(build(flavour, seed, &recipe, &recipe.addresses, software))
    }

    /// Returns the world of this preset with one HSM at each of these addresses, for a configuration file from outside.
    pub fn world_at(self, flavour: Flavour, seed: u64, addresses: &[String]) -> World {
        let servers: Vec<_> = addresses
            .iter()
            .map(|ip| (ip.clone(), "us-west-2a".to_owned()))
            .collect();
        self.finish(build(
            flavour,
            seed,
            &self.recipe(),
            &servers,
            Software::Both,
        ))
    }

    fn finish(self, mut world: World) -> World {
        if self == Self::NewClient {
            world.unconfigure();
        }
        keys::furnish(&mut world, self);
        world
    }
}

/// The officers of [`Preset::Quorum`].
const OFFICERS: [(UserType, &str, &str); 5] = [
    (UserType::Co, "officer1", "password1"),
    (UserType::Co, "officer2", "password2"),
    (UserType::Co, "officer3", "password3"),
    (UserType::Co, "officer4", "password4"),
    (UserType::Co, "officer5", "password5"),
];

/// The crypto users of the presets for keys.
const CRYPTO_USERS: [(UserType, &str, &str); 3] = [
    (UserType::Cu, "alice", "password1"),
    (UserType::Cu, "bob", "password1"),
    (UserType::Cu, "carol", "password1"),
];

/// Returns the further users of an HSM of [`Preset::OutOfSync`].
fn out_of_sync_users(index: usize) -> &'static [(UserType, &'static str, &'static str)] {
    const OFFICER: (UserType, &str, &str) = (UserType::Co, "example_officer", "password1");
    const USER: (UserType, &str, &str) = (UserType::Cu, "example_user", "password1");
    match index {
        1 => &[OFFICER],
        2 => &[(UserType::Co, "example_officer", "password3"), USER],
        _ => &[OFFICER, USER],
    }
}

fn build(
    flavour: Flavour,
    seed: u64,
    recipe: &Recipe,
    servers: &[(String, String)],
    software: Software,
) -> World {
    let salt = Salt::from_seed(seed);
    let (user_type, password) = recipe.officer;
    let device = |index: usize| {
        let officer = (user_type, "admin", Secret::new(&salt, password));
        let policy = Policy {
            login_failures_max: recipe.login_failures_max,
            ..Policy::default()
        };
        // In the published example the first HSM has the highest number (`docs/reference/cmu.md` 9.26).
        let node_id = (servers.len() - 1 - index) as u32;
        let device = Hsm::initialized(hsm_id(seed, index), policy, officer).with_node_id(node_id);
        let mut device = device.on_card(Card::of_hsm(seed, index));
        for (user_type, name, password) in (recipe.users)(index) {
            device = device.with_user(*user_type, name, Secret::new(&salt, password));
        }
        device.with_crypto_users(recipe.crypto_users, &Secret::new(&salt, "cu12345"))
    };
    let nodes = servers
        .iter()
        .enumerate()
        .map(|(index, (ip, zone))| Node::new(ip, zone, device(index)))
        .collect();
    let names: Vec<_> = servers
        .iter()
        .enumerate()
        .map(|(index, (ip, _))| {
            (
                recipe
                    .server_name
                    .filter(|_| index == 0)
                    .unwrap_or(ip)
                    .to_owned(),
                ip.clone(),
            )
        })
        .collect();
    World {
        clock: LabTime::default(),
        cluster: Cluster::new(format!("cluster-{}", base32(seed, "cluster", 0)), nodes).into(),
        laptop: install::laptop(flavour),
        instance: install::instance(flavour, &names, software),
        certificates: None,
        real_time: None,
        salt,
        whole: true,
        unsupported: Default::default(),
    }
}

/// Returns a world with an empty account.
fn empty(flavour: Flavour, era: Era, seed: u64, software: Software) -> World {
    let instance = install::new_instance(flavour, era, software);
    let mut world = World {
        salt: Salt::from_seed(seed),
        clock: LabTime::default(),
        cluster: Account::empty(era, &instance.address).into(),
        laptop: install::laptop(flavour).of_era(era),
        instance,
        whole: true,
        unsupported: Default::default(),
        certificates: None,
        real_time: None,
    };
    world.begin_at(era.beginning());
    world
}

impl World {
    /// Lets a new world begin at this time.
    pub fn begin_at(&mut self, time: LabTime) {
        self.clock = time;
        [&mut self.laptop, &mut self.instance]
            .into_iter()
            .for_each(|machine| machine.begin_at(time));
    }

    /// Makes the client what its packages bring: its configurations name no HSM. The trust anchor is moved to the
    /// learner's home.
    pub fn unconfigure(&mut self) {
        let (anchor, machine) = (
            Contents::text(self.cluster.trust_anchor()),
            &mut self.instance,
        );
        install::unconfigure(machine);
        let home = machine
            .files
            .style()
            .display(&machine.home.join(CUSTOMER_CA));
        machine
            .files
            .put(&home, anchor, &machine.user, 0o644, LabTime::default());
    }

    /// Makes the first certificate in a text the trust anchor of the cluster, and puts the text in place of the lab's
    /// certificate on the client instance.
    pub fn trust(&mut self, pem: &str) {
        self.cluster.trust(pem);
        let machine = &mut self.instance;
        let home = machine
            .files
            .style()
            .display(&machine.home.join(CUSTOMER_CA));
        for path in [machine.flavour.customer_ca(), &home] {
            if let Some(entry) = machine.files.entry_mut(&machine.files.style().path(path)) {
                entry.contents = Contents::text(pem);
            }
        }
    }

    /// Adds an HSM that is restored from a backup of the first one, or of the last one there was, at an address of its
    /// own. The client instance does not learn of it. Returns the address; `None` where there is no room, or nothing to
    /// restore.
    pub(super) fn restore_hsm(&mut self) -> Option<String> {
        let count = self.cluster.nodes().len();
        let (backup, room) = (self.cluster.source_of_added()?, count < HSMS_MAX);
        let is_taken = |ip: &str| {
            self.cluster.at(ip).is_some()
                || self.account().is_some_and(|account| account.has_hsm_at(ip))
        };
        let (ip, zone) = (count..)
            .map(spread)
            .find(|(ip, _)| !is_taken(ip))
            .filter(|_| room)?;
        // A world does not keep its seed. Lab time and cluster make the new identifier differ from all others.
        let id = |number| {
            format!(
                "hsm-{}",
                base32(self.clock.micros(), self.cluster.id(), number)
            )
        };
        let is_free = |id: &String| {
            self.cluster
                .nodes()
                .iter()
                .all(|node| node.hsm().id() != id)
        };
        let id = (count as u64..).map(id).find(is_free)?;
        let cards: Vec<_> = self
            .cluster
            .nodes()
            .iter()
            .map(|node| node.hsm().card())
            .collect();
        let highest = self
            .cluster
            .nodes()
            .iter()
            .map(|node| node.hsm().node_id())
            .max();
        let device = backup.restored(id, Card::next_free(&cards), self.clock);
        let device = device.with_node_id(highest.map_or(0, |highest| highest + 1));
        self.cluster.add(Node::new(&ip, zone, device));
        Some(ip)
    }
}

/// Returns address and zone of one HSM out of many, which are spread over three zones.
fn spread(index: usize) -> (String, String) {
    let zone = index % 3;
    let letter = ["a", "b", "c"][zone];
    (
        format!("10.0.{}.{}", zone + 1, 10 + index / 3),
        format!("us-west-2{letter}"),
    )
}

fn hsm_id(seed: u64, index: usize) -> String {
    format!("hsm-{}", base32(seed, "hsm", index as u64))
}

/// Returns eleven characters of the alphabet that identifiers use (`docs/reference/hsm-model.md` 1), drawn from the
/// seed.
fn base32(seed: u64, what: &str, number: u64) -> String {
    const ALPHABET: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
    let mut hasher = Sha256::new();
    hasher.update(what.as_bytes());
    hasher.update(seed.to_be_bytes());
    hasher.update(number.to_be_bytes());
    hasher
        .finalize()
        .iter()
        .take(11)
        .map(|byte| char::from(ALPHABET[usize::from(byte & 31)]))
        .collect()
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;
    use dojo_cluster::cloud::ClusterState;

    use super::*;

    #[test]
    fn presets_hold_what_the_reference_says() {
        for preset in Preset::ALL {
            assert_eq!(Preset::find(preset.id()), Some(preset));
            let world = preset.world(Flavour::Linux, 1);
            let active = world.cluster.state() == ClusterState::Active;
            assert_eq!(
                active,
                !matches!(preset, Preset::Activation | Preset::NewClient)
                    && preset.empty_in().is_none(),
                "{}",
                preset.id()
            );
            let users: usize = world
                .cluster
                .nodes()
                .iter()
                .map(|node| node.hsm().users().len())
                .sum();
            let expected = match preset {
                Preset::Keys | Preset::ActiveCluster => (2, 10),
                Preset::Activation | Preset::NewClient | Preset::Single | Preset::OldCluster => {
                    (1, 2)
                }
                Preset::EmptyAccount | Preset::EmptyAccount2023 => (0, 0),
                Preset::ThreeHsms => (3, 6),
                Preset::OutOfSync => (3, 11),
                Preset::Quorum => (2, 14),
                Preset::Big => (28, 28_672),
            };
            assert_eq!(
                (world.cluster.nodes().len(), users),
                expected,
                "{}",
                preset.id()
            );
        }
    }

    #[test]
    fn the_hsms_of_out_of_sync_differ_in_a_user_and_in_a_password() {
        let (world, summary) = (
            Preset::OutOfSync.world(Flavour::Linux, 1),
            Preset::OutOfSync.summary(),
        );
        let users = |index: usize| world.cluster.nodes()[index].hsm();
        let knows = |index: usize, user_type, name: &str, password: &str| {
            assert!(
                summary.contains(name) && summary.contains(password),
                "{summary}"
            );
            let user = users(index).user(user_type, name);
            user.map(|user| {
                (
                    user.id(),
                    user.has_password(&Secret::new(&world.salt, password)),
                )
            })
        };
        for index in 0..3 {
            assert_eq!(
                knows(index, UserType::Co, "admin", "co12345"),
                Some((1, true))
            );
            assert_eq!(
                knows(index, UserType::Co, "example_officer", "password1"),
                Some((3, index != 2))
            );
            let user = if index == 1 { None } else { Some((4, true)) };
            assert_eq!(
                knows(index, UserType::Cu, "example_user", "password1"),
                user
            );
        }
        // The words do not say what the lesson of this preset asks.
        assert!(!summary.contains("password3"), "{summary}");
        let officer = users(2).user(UserType::Co, "example_officer").unwrap();
        assert!(officer.has_password(&Secret::new(&world.salt, "password3")));
    }

    #[test]
    fn the_old_cluster_has_a_pco_and_20_tries() {
        let world = Preset::OldCluster.world(Flavour::Linux, 1);
        let hsm = world.cluster.at("10.0.2.9").unwrap();
        let admin = &hsm.users()[0];
        assert_eq!((admin.name(), admin.user_type()), ("admin", UserType::Pco));
        assert!(admin.has_password(&Secret::new(&world.salt, "co12345")));
        assert_eq!(hsm.policy().login_failures_max, 20);
    }

    #[test]
    fn the_same_seed_gives_the_same_world_and_another_seed_another() {
        let world = |seed| saved::write(&Preset::Activation.world(Flavour::Linux, seed));
        assert_eq!(world(7), world(7));
        assert_ne!(world(7), world(8));
    }

    #[test]
    fn identifiers_have_the_published_form() {
        let id = hsm_id(3, 1);
        let body = id.strip_prefix("hsm-").unwrap();
        assert!(
            body.len() == 11 && body.chars().all(|c| matches!(c, 'a'..='z' | '2'..='7')),
            "{id}"
        );
    }
}
