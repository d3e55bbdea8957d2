//! Builds a `World` (the simulated environment) with specific HSMs, users, and files, for cases
//! that the presets don't cover.

use dojo_cluster::{
    cloud::{Cluster, Node},
    hsm::{Hsm, PublicKey, UserType},
    hsm_text::parse_user_type,
    secret::Secret,
};
use dojo_lab::{Lab, Start};
use dojo_machine::{Flavour, MachineId};
use dojo_world::{Preset, World};

#[derive(Clone)]
pub struct TestUser<'a> {
    /// The user type as CMU spells it, such as `CO`.
    pub user_type: &'a str,
    pub name: &'a str,
    /// The user's password, or `None` for the appliance user (customers don't know its password).
    pub password: Option<&'a str>,
    /// Whether the user has registered a public key for quorum authentication.
    pub quorum_key: bool,
}

impl<'a> TestUser<'a> {
    pub fn new(user_type: &'a str, name: &'a str, password: &'a str) -> Self {
        Self {
            user_type,
            name,
            password: Some(password),
            quorum_key: false,
        }
    }

    /// Returns the appliance user, which every initialized HSM has.
    pub fn app_user() -> Self {
        Self {
            user_type: "AU",
            name: "app_user",
            password: None,
            quorum_key: false,
        }
    }

    fn user_type(&self) -> UserType {
        parse_user_type(self.user_type)
            .unwrap_or_else(|| panic!("unknown user type {}", self.user_type))
    }
}

/// Builds a customized version of a preset environment, as either a bare `World` or a sandbox lab.
pub struct WorldBuilder {
    start: Start,
    world: World,
}

impl WorldBuilder {
    /// Creates a builder for a Linux sandbox based on `preset`.
    pub fn preset(preset: Preset) -> Self {
        let start = Start::sandbox(preset, Flavour::Linux, 1);
        Self {
            world: preset.world(start.flavour, start.seed),
            start,
        }
    }

    /// Creates a builder based on `preset`, using `addresses` as the HSMs' IP addresses.
    pub fn with_addresses(preset: Preset, flavour: Flavour, addresses: &[&str]) -> Self {
        let start = Start::sandbox(preset, flavour, 1);
        let addresses: Vec<String> = addresses
            .iter()
            .map(|address| (*address).to_owned())
            .collect();
        Self {
            world: preset.world_at(flavour, start.seed, &addresses),
            start,
        }
    }

    /// Creates a builder for a cluster with one HSM per `(IP address, users)` entry in `hsms`. User
    /// IDs are assigned in order, starting at 1.
    pub fn hsms(flavour: Flavour, hsms: &[(&str, Vec<TestUser>)]) -> Self {
        let addresses: Vec<&str> = hsms.iter().map(|(address, _)| *address).collect();
        let mut builder = Self::with_addresses(Preset::Single, flavour, &addresses);
        for (address, users) in hsms {
            builder = builder.users(address, users);
        }
        builder
    }

    /// Replaces the HSM at `address` with a new one that has exactly these users.
    ///
    /// The first user becomes the HSM's initial officer. The appliance user, if present, must be
    /// second.
    pub fn users(mut self, address: &str, users: &[TestUser]) -> Self {
        let cluster = self.world.cluster.current();
        assert!(
            cluster.hsm_at(address).is_some(),
            "there is no HSM at {address}"
        );

        let nodes = cluster.nodes().iter().map(|node| {
            if node.eni_ip == address {
                let hsm = self.replacement_hsm(node.hsm(), users);
                Node::new(address, &node.availability_zone, hsm)
            } else {
                node.clone()
            }
        });
        *self.world.cluster.current_mut() = Cluster::new(cluster.id(), nodes.collect());
        self
    }

    pub fn without_file(mut self, path: &str) -> Self {
        self.world
            .put_file(MachineId::Instance, path, None)
            .unwrap();
        self
    }

    pub fn world(self) -> World {
        self.world
    }

    pub fn lab(self) -> Lab {
        let mut lab = Lab::new(self.start, None);
        lab.set_world(self.world);
        lab
    }

    fn replacement_hsm(&self, old: &Hsm, users: &[TestUser]) -> Hsm {
        let secret = |account: &TestUser| {
            Secret::new(&self.world.salt, account.password.expect(account.name))
        };
        let (officer, others) = users
            .split_first()
            .expect("an HSM needs at least an officer");
        let first_user = (officer.user_type(), officer.name, secret(officer));
        let mut hsm =
            Hsm::initialized(old.id(), old.policy().clone(), first_user).with_card(old.card());

        // Initialization has already created the appliance user.
        let has_app_user = others
            .first()
            .is_some_and(|account| account.user_type == "AU");
        let to_create = if has_app_user { &others[1..] } else { others };
        for account in to_create {
            hsm = hsm.with_user(account.user_type(), account.name, secret(account));
        }
        if !has_app_user {
            assert!(hsm.remove_user(UserType::Au, "app_user"));
        }

        for account in users.iter().filter(|account| account.quorum_key) {
            let key = PublicKey::new("a key");
            assert!(hsm.register_quorum_key(account.user_type(), account.name, key));
        }
        hsm
    }
}

/// The user's home directory on a Linux client instance.
pub const HOME: &str = "/home/ec2-user";

/// Writes a file on the client instance as `ec2-user`.
pub fn write_file(world: &mut World, path: &str, bytes: &[u8]) {
    let files = &mut world.instance.files;
    let path = files.style().path(path);
    files
        .write(&path, bytes.to_vec(), "ec2-user", world.clock)
        .unwrap();
}
