//! The simulated environment (machines, AWS account, and clock) that a lab's terminals share.

use std::rc::Rc;

use dojo_base::{clock::LabTime, saved};
use dojo_cluster::{
    assets::{self, Certificates},
    cloud::Cluster,
    kmu::Wording,
    secret::{Salt, Secret},
    service::{Account, Clusters},
};
use dojo_machine::{Machine, MachineId, files::FileError};
use serde::{Deserialize, Serialize};

use super::{Import, UnsupportedCalls};

/// A lab's simulated environment: two machines, the AWS account with its clusters, and a clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "SavedWorld", into = "SavedWorld")]
pub struct World {
    /// The salt for password digests. It also seeds the lab's pseudo-random values.
    pub salt: Salt,
    /// The current simulated time.
    pub clock: LabTime,
    /// The clusters and their AWS account.
    pub cluster: Clusters,
    /// The learner's local computer, where lessons start.
    pub laptop: Machine,
    /// The EC2 client instance, where the HSM tools run.
    pub instance: Machine,
    /// Whether the machines' files are intact. Earlier releases masked password-like text in files
    /// when saving, so this is `false` for a world loaded from one of those saves.
    pub whole: bool,
    /// A log of the commands that triggered a "not simulated" notice.
    pub unsupported: UnsupportedCalls,
    /// The version of its messages that KMU prints.
    pub kmu_wording: Wording,
    /// Set if this world is a copy of a real cluster.
    pub import: Option<Rc<Import>>,
    /// The HSMs' certificates. This field is set only while programs run, and it isn't saved.
    pub certificates: Option<Rc<Certificates>>,
    /// The real Unix time in seconds, from `Lab::set_real_time`.
    /// It's set only while programs or the review run with access to real files, and isn't saved.
    pub real_time: Option<u64>,
}

/// The saved form of a [`World`], which stores the current cluster outside its account.
#[derive(Serialize, Deserialize)]
struct SavedWorld {
    salt: Salt,
    clock: LabTime,
    cluster: Cluster,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    account: Option<Account>,
    /// Whether the client instance has an IAM role. This is set only if there's no account yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    role: bool,
    laptop: Machine,
    instance: Machine,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    whole: bool,
    #[serde(default, skip_serializing_if = "UnsupportedCalls::is_empty")]
    unsupported: UnsupportedCalls,
    #[serde(default, skip_serializing_if = "saved::is_default")]
    kmu_wording: Wording,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    import: Option<Rc<Import>>,
}

impl From<World> for SavedWorld {
    fn from(world: World) -> Self {
        let (cluster, account) = world.cluster.to_saved();
        Self {
            salt: world.salt,
            clock: world.clock,
            cluster,
            role: account.is_none() && world.cluster.has_role(),
            account,
            laptop: world.laptop,
            instance: world.instance,
            whole: world.whole,
            unsupported: world.unsupported,
            kmu_wording: world.kmu_wording,
            import: world.import,
        }
    }
}

impl From<SavedWorld> for World {
    fn from(saved: SavedWorld) -> Self {
        let SavedWorld {
            salt,
            clock,
            cluster,
            account,
            role,
            mut laptop,
            mut instance,
            whole,
            unsupported,
            kmu_wording,
            import,
        } = saved;

        // Built-in certificates and keys are saved by name only, so restore their contents.
        laptop.files.attach_assets(assets::installed);
        instance.files.attach_assets(assets::installed);

        let mut cluster = Clusters::from_saved(cluster, account);
        if role {
            cluster.grant_role();
        }
        Self {
            salt,
            clock,
            cluster,
            laptop,
            instance,
            whole,
            unsupported,
            kmu_wording,
            import,
            certificates: None,
            real_time: None,
        }
    }
}

impl World {
    /// Returns the machine that `id` identifies: the laptop or the client instance.
    pub fn machine(&self, id: MachineId) -> &Machine {
        match id {
            MachineId::Laptop => &self.laptop,
            MachineId::Instance => &self.instance,
        }
    }

    pub(super) fn machine_mut(&mut self, id: MachineId) -> &mut Machine {
        match id {
            MachineId::Laptop => &mut self.laptop,
            MachineId::Instance => &mut self.instance,
        }
    }

    /// Estimates how many bytes of this world's memory aren't shared with `other`, an earlier or
    /// later snapshot of the same world.
    pub fn unshared_bytes(&self, other: &Self) -> usize {
        let mut bytes = self.laptop.files.unshared_bytes(&other.laptop.files)
            + self.instance.files.unshared_bytes(&other.instance.files);
        for (node, other_node) in self
            .cluster
            .current()
            .nodes()
            .iter()
            .zip(other.cluster.current().nodes())
        {
            if !node.shares_hsm(other_node) {
                bytes += node.hsm().unshared_bytes(other_node.hsm());
            }
        }
        bytes
    }

    /// Returns `true` if `text` is the password of any user on any of the current cluster's HSMs.
    pub fn is_user_password(&self, text: &str) -> bool {
        self.is_user_secret(&Secret::new(&self.salt, text))
    }

    /// Like [`Self::is_user_password`], for a password that's already hashed.
    pub fn is_user_secret(&self, secret: &Secret) -> bool {
        self.cluster
            .current()
            .nodes()
            .iter()
            .flat_map(|node| node.hsm().users())
            .any(|user| user.has_password(secret))
    }

    /// Writes `text` to a file on machine `id`, or deletes the file if `text` is `None`. File
    /// permissions are ignored, and a relative `path` starts at the learner's home directory.
    ///
    /// # Errors
    /// Fails if the path isn't valid for a file, the disk is full, or there's no file to delete.
    pub fn put_file(
        &mut self,
        id: MachineId,
        path: &str,
        text: Option<String>,
    ) -> Result<(), FileError> {
        let clock = self.clock;
        let machine = self.machine_mut(id);
        let path = machine.files.style().resolve(&machine.home, path);
        match text {
            Some(text) => machine
                .files
                .write(&path, text.into_bytes(), &machine.user, clock),
            None => machine.files.remove(&path),
        }
    }

    /// Returns the contents of the file `name` in the learner's home directory on the client
    /// instance.
    pub fn home_file(&self, name: &str) -> Option<&[u8]> {
        let Machine {
            files, home, user, ..
        } = &self.instance;
        files.read(&files.style().resolve(home, name), user).ok()
    }

    /// Returns `true` if the file `name` in the learner's home directory on the client instance
    /// contains `text`. If `not_older_than` names an existing file, `name` must also be at least as
    /// new as that file.
    pub fn has_file(&self, name: &str, text: &str, not_older_than: Option<&str>) -> bool {
        let Machine {
            files, home, user, ..
        } = &self.instance;
        let find = |name| files.find(&files.style().resolve(home, name), user).ok();
        let Some(file) = find(name) else {
            return false;
        };

        String::from_utf8_lossy(file.contents.bytes()).contains(text)
            && not_older_than
                .and_then(find)
                .is_none_or(|other| other.modified <= file.modified)
    }
}
