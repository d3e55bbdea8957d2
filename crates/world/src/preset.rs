//! The predefined environments that a lab can start from (`docs/reference/README.md`, "Presets").

use dojo_base::clock::{Era, LabTime};
use dojo_cluster::{
    assets::CUSTOMER_CA,
    cloud::{Cluster, HSMS_MAX, Node},
    hsm::{Card, Hsm, Policy, USERS_MAX, UserType},
    kmu::Wording,
    secret::{Salt, Secret},
    service::Account,
};
use dojo_machine::{Flavour, files::Contents};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::{
    ClientPaths, UnsupportedCalls, client::install, keys, software::Software, world::World,
};

/// A predefined starting state for a [`World`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Preset {
    /// An initialized cluster with one HSM, configured as `server1`. This is the starting point for
    /// AWS's activation guide.
    #[default]
    Activation,
    /// An active cluster with one HSM and the CO `admin` (password `co12345`).
    Single,
    /// An active cluster with three HSMs and the CO `admin` (password `co12345`).
    ThreeHsms,
    /// Like [`Preset::ThreeHsms`], plus the CO `example_officer` and the CU `example_user`. The CU
    /// is missing from the second HSM, and the CO has a different password on the third.
    OutOfSync,
    /// An active cluster with two HSMs, the PCO `admin` (password `co12345`), and the COs
    /// `officer1` to `officer5` (passwords `password1` to `password5`). This is the starting point
    /// for AWS's quorum guide.
    Quorum,
    /// An active cluster from before February 2018, with one HSM and the PCO `admin` (password
    /// `co12345`). Users are locked out after 20 failed logins.
    OldCluster,
    /// An active cluster with 28 HSMs and 1,024 users on each, including the CO `admin` (password
    /// `co12345`). Every CU's password is `cu12345`.
    Big,
    /// An initialized cluster with one HSM. The client is freshly installed, so it has neither the
    /// HSM's IP address nor the issuing certificate.
    NewClient,
    /// An AWS account with no cluster, as of 2026.
    EmptyAccount,
    /// An AWS account with no cluster, as of May 2023.
    #[serde(rename = "empty-account-2023")]
    EmptyAccount2023,
    /// An active cluster with two HSMs, the CO `admin` (password `co12345`), and sample keys that
    /// belong to the CUs `alice`, `bob`, and `carol`.
    Keys,
    /// An AWS account as of 2026, with an active cluster of two `hsm2m.medium` HSMs. It has the
    /// same users as [`Preset::Keys`], but no keys.
    ActiveCluster,
    /// Like [`Preset::ActiveCluster`], but in non-FIPS mode.
    NonFipsCluster,
    /// Like [`Preset::ActiveCluster`], but with an HSM in each of three Availability Zones, and a
    /// second CO, `deputy`.
    RecommendedCluster,
}

/// A user to create, as `(type, name, password)`.
type UserSpec = (UserType, &'static str, &'static str);

struct ClusterSpec {
    /// The IP address and Availability Zone of each HSM.
    placements: Vec<(String, String)>,
    /// The first server's name in CMU's configuration, or `None` to use its IP address.
    server_name: Option<&'static str>,
    /// The `admin` user's type and password.
    admin: (UserType, &'static str),
    /// Given an HSM's index, returns the users to create on it in addition to `admin`.
    users: fn(usize) -> &'static [UserSpec],
    /// How many crypto users to generate on each HSM.
    generated_users: u32,
    login_failures_max: u32,
}

impl ClusterSpec {
    /// Describes an active cluster with the default policy, where `admin` is the only officer.
    fn active(placements: Vec<(String, String)>) -> Self {
        Self {
            placements,
            server_name: None,
            admin: (UserType::Co, "co12345"),
            users: |_| &[],
            generated_users: 0,
            login_failures_max: Policy::default().login_failures_max,
        }
    }

    fn active_at(placements: &[(&str, &str)]) -> Self {
        let placements = placements
            .iter()
            .map(|&(ip, zone)| (ip.to_owned(), zone.to_owned()));
        Self::active(placements.collect())
    }
}

impl Preset {
    /// Every preset, in declaration order.
    pub const ALL: [Self; 14] = [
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
        Self::NonFipsCluster,
        Self::RecommendedCluster,
    ];

    /// Returns the stable ID used in lessons, URLs, and command-line options, such as `three-hsms`.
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
            Self::NonFipsCluster => "non-fips-cluster",
            Self::RecommendedCluster => "recommended-cluster",
        }
    }

    /// Returns the name that learners see in the list of presets.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Activation => "Ready to activate",
            Self::Single => "One HSM",
            Self::ThreeHsms => "Three HSMs",
            Self::OutOfSync => "Users out of sync",
            Self::Quorum => "Ready for a quorum",
            Self::OldCluster => "Cluster from before 2018",
            Self::Big => "Largest possible cluster",
            Self::NewClient => "Unconfigured client",
            Self::EmptyAccount => "Empty AWS account",
            Self::EmptyAccount2023 => "Empty AWS account in 2023",
            Self::Keys => "Sample keys",
            Self::ActiveCluster => "Ready for keys",
            Self::NonFipsCluster => "Non-FIPS cluster",
            Self::RecommendedCluster => "Recommended cluster",
        }
    }

    /// Returns a short description for learners, including any credentials that they need.
    pub const fn summary(self) -> &'static str {
        match self {
            Self::Activation => {
                "A cluster with one HSM, initialized but not yet activated. This is where AWS's \
                 activation guide begins."
            }
            Self::Single => {
                "An active cluster with one HSM. Crypto officer: admin (password co12345)."
            }
            Self::ThreeHsms => {
                "An active cluster with three HSMs. Crypto officer: admin (password co12345)."
            }
            Self::OutOfSync => {
                "A cluster of three HSMs whose users are out of sync. Find out how the HSMs \
                 differ. Crypto officers: admin (password co12345) and example_officer. Crypto \
                 user: example_user. The password for both example users is password1."
            }
            Self::Quorum => {
                "Two HSMs and six crypto officers for practicing quorum authentication. No quorum \
                 is set up yet. Primary crypto officer (PCO): admin (password co12345). Crypto \
                 officers: officer1 through officer5, whose passwords are password1 through \
                 password5."
            }
            Self::OldCluster => {
                "An active cluster created before February 2018, with one HSM at 10.0.2.9. The \
                 admin user (password co12345) is a primary crypto officer (PCO), and users are \
                 allowed 20 failed login attempts."
            }
            Self::Big => {
                "The largest possible cluster: 28 HSMs with 1,024 users each. Crypto officer: \
                 admin (password co12345)."
            }
            Self::NewClient => {
                "A cluster with one HSM at 10.0.1.12, initialized but not yet activated. You still \
                 need to configure the client with the HSM's IP address and customerCA.crt. That \
                 certificate is in your home directory."
            }
            Self::EmptyAccount => {
                "An AWS account with no cluster, simulating AWS as it is today. Create a cluster \
                 with the AWS CLI, then activate it with CloudHSM CLI."
            }
            Self::EmptyAccount2023 => {
                "An AWS account with no cluster, simulating AWS as of May 2023. Create a cluster \
                 with the AWS CLI, then activate it with either CloudHSM Management Utility (CMU) \
                 or CloudHSM CLI."
            }
            Self::Keys => {
                "Two HSMs with sample keys that you can explore with CMU, key_mgmt_util, and \
                 CloudHSM CLI. Crypto officer: admin (password co12345). Crypto users: alice, bob, \
                 and carol. Each crypto user's password is password1."
            }
            Self::NonFipsCluster => {
                "An active cluster of two hsm2m.medium HSMs in non-FIPS mode, which allows \
                 algorithms such as Ed25519. Crypto officer: admin (password co12345). Crypto \
                 users: alice, bob, and carol. Each crypto user's password is password1."
            }
            Self::RecommendedCluster => {
                "An active cluster of three hsm2m.medium HSMs in three Availability Zones. Crypto \
                 officers: admin (password co12345) and deputy. Crypto users: alice, bob, and \
                 carol. Every password except admin's is password1."
            }
            Self::ActiveCluster => {
                "An AWS account with an active cluster of two hsm2m.medium HSMs and no keys yet, \
                 simulating AWS as of 2026. Crypto officer: admin (password co12345). Crypto \
                 users: alice, bob, and carol. Each crypto user's password is password1."
            }
        }
    }

    /// Looks up a preset by its [ID](Self::id).
    pub fn find(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|preset| preset.id() == id)
    }

    /// Returns the era (2023 or 2026) if this preset is an empty AWS account, or `None` if it
    /// starts with a cluster.
    pub const fn empty_account_era(self) -> Option<Era> {
        match self {
            Self::EmptyAccount => Some(Era::Y2026),
            Self::EmptyAccount2023 => Some(Era::Y2023),
            _ => None,
        }
    }

    /// Returns `true` if the preset starts without an active cluster.
    pub const fn needs_setup(self) -> bool {
        matches!(self, Self::Activation | Self::NewClient) || self.empty_account_era().is_some()
    }

    /// Returns `true` for the key management presets, such as `keys`.
    pub const fn is_for_key_management(self) -> bool {
        matches!(
            self,
            Self::Keys | Self::ActiveCluster | Self::NonFipsCluster | Self::RecommendedCluster
        )
    }

    fn cluster_spec(self) -> ClusterSpec {
        const ONE_HSM: &[(&str, &str)] = &[("10.0.2.9", "us-west-2a")];
        const THREE_HSMS: &[(&str, &str)] = &[
            ("10.0.2.9", "us-west-2a"),
            ("10.0.3.11", "us-west-2b"),
            ("10.0.1.12", "us-west-2c"),
        ];

        match self {
            Self::Activation | Self::NewClient => ClusterSpec {
                server_name: Some("server1"),
                admin: (UserType::Preco, "password"),
                ..ClusterSpec::active_at(&[("10.0.1.12", "us-west-2a")])
            },
            Self::EmptyAccount | Self::EmptyAccount2023 => ClusterSpec::active(Vec::new()),
            Self::Single => ClusterSpec::active_at(ONE_HSM),
            Self::ThreeHsms => ClusterSpec::active_at(THREE_HSMS),
            Self::OutOfSync => ClusterSpec {
                users: out_of_sync_users,
                ..ClusterSpec::active_at(THREE_HSMS)
            },
            Self::Quorum => ClusterSpec {
                admin: (UserType::Pco, "co12345"),
                users: |_| &OFFICERS,
                ..ClusterSpec::active_at(&[("10.0.2.14", "us-west-2b"), ("10.0.1.4", "us-west-2a")])
            },
            Self::Keys | Self::ActiveCluster | Self::NonFipsCluster => ClusterSpec {
                users: |_| &CRYPTO_USERS,
                ..ClusterSpec::active((0..2).map(hsm_placement).collect())
            },
            Self::RecommendedCluster => ClusterSpec {
                users: |_| &RECOMMENDED_USERS,
                ..ClusterSpec::active((0..3).map(hsm_placement).collect())
            },
            Self::OldCluster => ClusterSpec {
                admin: (UserType::Pco, "co12345"),
                login_failures_max: 20,
                ..ClusterSpec::active_at(ONE_HSM)
            },
            Self::Big => ClusterSpec {
                // Leave room for `admin` and the appliance user.
                generated_users: USERS_MAX as u32 - 2,
                ..ClusterSpec::active((0..HSMS_MAX).map(hsm_placement).collect())
            },
        }
    }

    /// Builds this preset's world with the default client software, [`Software::Both`].
    pub fn world(self, flavour: Flavour, seed: u64) -> World {
        self.world_with(Software::Both, flavour, seed)
    }

    /// Builds this preset's world with `software` installed on the client instance.
    pub fn world_with(self, software: Software, flavour: Flavour, seed: u64) -> World {
        if let Some(era) = self.empty_account_era() {
            return empty_account_world(flavour, era, seed, software);
        }
        self.finish(cluster_world(flavour, seed, &self.cluster_spec(), software))
    }

    /// Builds this preset's world with one HSM at each IP address in `addresses`. Use this to match
    /// an existing configuration file.
    pub fn world_at(self, flavour: Flavour, seed: u64, addresses: &[String]) -> World {
        let spec = ClusterSpec {
            placements: addresses
                .iter()
                .map(|ip| (ip.clone(), "us-west-2a".to_owned()))
                .collect(),
            ..self.cluster_spec()
        };
        self.finish(cluster_world(flavour, seed, &spec, Software::Both))
    }

    /// Applies the parts of a preset that a [`ClusterSpec`] can't describe.
    fn finish(self, mut world: World) -> World {
        if self == Self::NewClient {
            world.unconfigure();
        }
        keys::finish_preset(&mut world, self);
        world
    }
}

/// The additional crypto officers in [`Preset::Quorum`].
const OFFICERS: [UserSpec; 5] = [
    (UserType::Co, "officer1", "password1"),
    (UserType::Co, "officer2", "password2"),
    (UserType::Co, "officer3", "password3"),
    (UserType::Co, "officer4", "password4"),
    (UserType::Co, "officer5", "password5"),
];

/// The crypto users in the key management presets.
const CRYPTO_USERS: [UserSpec; 3] = [
    (UserType::Cu, "alice", "password1"),
    (UserType::Cu, "bob", "password1"),
    (UserType::Cu, "carol", "password1"),
];

const RECOMMENDED_USERS: [UserSpec; 4] = [
    CRYPTO_USERS[0],
    CRYPTO_USERS[1],
    CRYPTO_USERS[2],
    (UserType::Co, "deputy", "password1"),
];

/// Returns the additional users on the HSM at `index` in [`Preset::OutOfSync`].
fn out_of_sync_users(index: usize) -> &'static [UserSpec] {
    const OFFICER: UserSpec = (UserType::Co, "example_officer", "password1");
    const USER: UserSpec = (UserType::Cu, "example_user", "password1");
    match index {
        1 => &[OFFICER],
        2 => &[(UserType::Co, "example_officer", "password3"), USER],
        _ => &[OFFICER, USER],
    }
}

/// Builds a world with an existing cluster and a client instance that's configured for it.
fn cluster_world(flavour: Flavour, seed: u64, spec: &ClusterSpec, software: Software) -> World {
    let salt = Salt::from_seed(seed);
    let mut nodes = Vec::new();
    let mut servers = Vec::new();
    for (index, (ip, zone)) in spec.placements.iter().enumerate() {
        nodes.push(Node::new(ip, zone, build_hsm(spec, index, seed, &salt)));
        let name = match spec.server_name {
            Some(name) if index == 0 => name,
            _ => ip,
        };
        servers.push((name.to_owned(), ip.clone()));
    }

    let cluster_id = format!("cluster-{}", generate_id(seed, "cluster", 0));
    World {
        clock: LabTime::default(),
        cluster: Cluster::new(cluster_id, nodes).into(),
        laptop: install::laptop(flavour),
        instance: install::configured_instance(flavour, &servers, software),
        certificates: None,
        real_time: None,
        salt,
        whole: true,
        kmu_wording: Wording::default(),
        import: None,
        unsupported: UnsupportedCalls::default(),
    }
}

fn build_hsm(spec: &ClusterSpec, index: usize, seed: u64, salt: &Salt) -> Hsm {
    let (admin_type, admin_password) = spec.admin;
    let admin = (admin_type, "admin", Secret::new(salt, admin_password));
    let policy = Policy {
        login_failures_max: spec.login_failures_max,
        ..Policy::default()
    };
    // Node IDs count down to match the published example output, where the first HSM has the
    // highest ID (`docs/reference/cmu.md` §9.26).
    let node_id = (spec.placements.len() - 1 - index) as u32;

    let mut hsm = Hsm::initialized(hsm_id(seed, index), policy, admin)
        .with_node_id(node_id)
        .with_card(Card::for_hsm(seed, index));
    for (user_type, name, password) in (spec.users)(index) {
        hsm = hsm.with_user(*user_type, name, Secret::new(salt, password));
    }
    hsm.with_crypto_users(spec.generated_users, &Secret::new(salt, "cu12345"))
}

fn empty_account_world(flavour: Flavour, era: Era, seed: u64, software: Software) -> World {
    let instance = install::unconfigured_instance(flavour, era, software);
    let mut world = World {
        salt: Salt::from_seed(seed),
        clock: LabTime::default(),
        cluster: Account::empty(era, &instance.address).into(),
        laptop: install::laptop(flavour).with_era(era),
        instance,
        whole: true,
        kmu_wording: Wording::default(),
        import: None,
        unsupported: UnsupportedCalls::default(),
        certificates: None,
        real_time: None,
    };
    world.set_start_time(era.start_time());
    world
}

impl World {
    /// Sets the starting time of a newly built world and its machines.
    pub fn set_start_time(&mut self, time: LabTime) {
        self.clock = time;
        self.laptop.set_start_time(time);
        self.instance.set_start_time(time);
    }

    /// Resets the client software to its freshly installed state, with no HSMs configured, and
    /// moves the trust anchor to the learner's home directory.
    pub fn unconfigure(&mut self) {
        let anchor = Contents::text(self.cluster.current().trust_anchor());
        let machine = &mut self.instance;
        install::unconfigure(machine);

        let home_copy = machine
            .files
            .style()
            .display(&machine.home.join(CUSTOMER_CA));
        machine
            .files
            .put(&home_copy, anchor, &machine.user, 0o644, LabTime::default());
    }

    /// Sets the cluster's trust anchor to the first certificate in `pem`. Also overwrites the
    /// client instance's existing copies of `customerCA.crt` with `pem`.
    pub fn set_trust_anchor(&mut self, pem: &str) {
        self.cluster.current_mut().trust(pem);

        let machine = &mut self.instance;
        let home_copy = machine
            .files
            .style()
            .display(&machine.home.join(CUSTOMER_CA));
        for path in [machine.flavour.customer_ca(), &home_copy] {
            if let Some(entry) = machine.files.entry_mut(&machine.files.style().path(path)) {
                entry.contents = Contents::text(pem);
            }
        }
    }
}

/// Returns the IP address and Availability Zone for the HSM at `index`, rotating through three
/// zones.
pub(super) fn hsm_placement(index: usize) -> (String, String) {
    let zone = index % 3;
    let letter = ["a", "b", "c"][zone];
    (
        format!("10.0.{}.{}", zone + 1, 10 + index / 3),
        format!("us-west-2{letter}"),
    )
}

fn hsm_id(seed: u64, index: usize) -> String {
    format!("hsm-{}", generate_id(seed, "hsm", index as u64))
}

/// Derives the 11 base32 characters that follow the prefix of a cluster or HSM ID
/// (`docs/reference/hsm-model.md` §1).
pub(super) fn generate_id(seed: u64, label: &str, number: u64) -> String {
    const ALPHABET: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
    const LENGTH: usize = 11;

    let mut hasher = Sha256::new();
    hasher.update(label.as_bytes());
    hasher.update(seed.to_be_bytes());
    hasher.update(number.to_be_bytes());
    hasher
        .finalize()
        .iter()
        .take(LENGTH)
        .map(|byte| char::from(ALPHABET[usize::from(byte & 31)]))
        .collect()
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;
    use dojo_cluster::cloud::ClusterState;

    use super::*;

    #[test]
    fn presets_have_the_documented_state_and_size() {
        for preset in Preset::ALL {
            assert_eq!(Preset::find(preset.id()), Some(preset));
            let world = preset.world(Flavour::Linux, 1);

            let is_active = world.cluster.current().state() == ClusterState::Active;
            let expect_active = !matches!(preset, Preset::Activation | Preset::NewClient)
                && preset.empty_account_era().is_none();
            assert_eq!(is_active, expect_active, "{}", preset.id());

            let users: usize = world
                .cluster
                .current()
                .nodes()
                .iter()
                .map(|node| node.hsm().users().len())
                .sum();
            let expected = match preset {
                Preset::Keys | Preset::ActiveCluster | Preset::NonFipsCluster => (2, 10),
                Preset::Activation | Preset::NewClient | Preset::Single | Preset::OldCluster => {
                    (1, 2)
                }
                Preset::EmptyAccount | Preset::EmptyAccount2023 => (0, 0),
                Preset::RecommendedCluster => (3, 18),
                Preset::ThreeHsms => (3, 6),
                Preset::OutOfSync => (3, 11),
                Preset::Quorum => (2, 14),
                Preset::Big => (28, 28_672),
            };
            assert_eq!(
                (world.cluster.current().nodes().len(), users),
                expected,
                "{}",
                preset.id()
            );
        }
    }

    #[test]
    fn out_of_sync_hsms_differ_in_one_user_and_one_password() {
        let world = Preset::OutOfSync.world(Flavour::Linux, 1);
        let summary = Preset::OutOfSync.summary();
        let hsm = |index: usize| world.cluster.current().nodes()[index].hsm();
        // Returns the user's ID and whether the password matches, or `None` for a missing user.
        let look_up = |index: usize, user_type, name: &str, password: &str| {
            assert!(summary.contains(name), "{summary}");
            assert!(summary.contains(password), "{summary}");
            let user = hsm(index).user(user_type, name)?;
            let matches = user.has_password(&Secret::new(&world.salt, password));
            Some((user.id(), matches))
        };

        for index in 0..3 {
            assert_eq!(
                look_up(index, UserType::Co, "admin", "co12345"),
                Some((1, true))
            );
            assert_eq!(
                look_up(index, UserType::Co, "example_officer", "password1"),
                Some((3, index != 2))
            );
            let user = if index == 1 { None } else { Some((4, true)) };
            assert_eq!(
                look_up(index, UserType::Cu, "example_user", "password1"),
                user
            );
        }

        // Learners are meant to discover the mismatched password, so the summary must not list it.
        assert!(!summary.contains("password3"), "{summary}");
        let officer = hsm(2).user(UserType::Co, "example_officer").unwrap();
        assert!(officer.has_password(&Secret::new(&world.salt, "password3")));
    }

    #[test]
    fn old_cluster_has_a_pco_and_allows_20_failed_logins() {
        let world = Preset::OldCluster.world(Flavour::Linux, 1);
        let hsm = world.cluster.current().hsm_at("10.0.2.9").unwrap();
        let admin = &hsm.users()[0];
        assert_eq!((admin.name(), admin.user_type()), ("admin", UserType::Pco));
        assert!(admin.has_password(&Secret::new(&world.salt, "co12345")));
        assert_eq!(hsm.policy().login_failures_max, 20);
    }

    #[test]
    fn world_is_determined_by_the_seed() {
        let world = |seed| saved::write(&Preset::Activation.world(Flavour::Linux, seed));
        assert_eq!(world(7), world(7));
        assert_ne!(world(7), world(8));
    }

    #[test]
    fn hsm_ids_have_the_documented_format() {
        let id = hsm_id(3, 1);
        let body = id.strip_prefix("hsm-").unwrap();
        assert_eq!(body.len(), 11, "{id}");
        assert!(
            body.chars().all(|c| matches!(c, 'a'..='z' | '2'..='7')),
            "{id}"
        );
    }
}
