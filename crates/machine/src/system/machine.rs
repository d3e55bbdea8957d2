//! The saved state of one emulated computer.

use dojo_base::{
    clock::{Era, LabTime},
    saved::is_default,
    versions::AmazonLinux,
};
use serde::{Deserialize, Serialize};

use super::{flavour::Flavour, linux, services::Services, windows};
use crate::files::{Files, Path};

/// Identifies one of a lab's two machines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MachineId {
    /// The learner's local computer, which connects to the instance.
    Laptop,
    /// The EC2 client instance.
    Instance,
}

impl MachineId {
    /// Returns the machine's name in events: `laptop` or `instance`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Laptop => "laptop",
            Self::Instance => "instance",
        }
    }
}

/// An emulated computer. Its processes are stored separately, in each terminal's
/// [`Session`](crate::Session).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machine {
    /// Whether this is the laptop or the instance.
    #[serde(rename = "place")]
    pub id: MachineId,
    /// The operating system, which determines the shell, programs, and path syntax.
    pub flavour: Flavour,
    /// The IPv4 address, such as `10.0.0.10`.
    pub address: String,
    /// The host name without a domain, such as `ip-10-0-0-10`.
    pub host_name: String,
    /// The name of the learner's account, such as `ec2-user`.
    pub user: String,
    /// The home directory of the learner's account.
    pub home: Path,
    /// The working directory of a new shell.
    #[serde(rename = "start")]
    pub initial_directory: Path,
    /// The machine's file system. Software counts as installed if its executables exist here.
    pub files: Files,
    /// The time of the most recent remote login, for display in the Linux login banner.
    pub last_login: Option<LabTime>,
    /// The services that have been started or stopped since boot.
    #[serde(default, skip_serializing_if = "Services::is_unchanged")]
    pub services: Services,
    /// The era that determines the operating system and program versions.
    #[serde(default, skip_serializing_if = "is_default")]
    pub era: Era,
    /// When the lab started. System services also report this as their start time.
    #[serde(rename = "began", default, skip_serializing_if = "is_default")]
    pub start_time: LabTime,
    /// The AWS Region that the machine works in, if it isn't the usual one.
    #[serde(default, skip_serializing_if = "is_default")]
    pub region: Option<String>,
}

/// The IP address of the Linux client instance (`docs/reference/host.md` §2).
pub(crate) const LINUX_ADDRESS: &str = "10.0.0.10";

/// The IP address of the Windows client instance (`docs/reference/README.md`, "The learner's own
/// computer").
pub(crate) const WINDOWS_ADDRESS: &str = "10.0.0.11";

/// The public IP address that the learner connects from (`docs/reference/host.md` §2).
pub(crate) const LEARNER_ADDRESS: &str = "203.0.113.25";

/// The names and UIDs of the system accounts on every Linux machine.
pub(crate) const ACCOUNTS: [(&str, u32); 4] =
    [("root", 0), ("bin", 1), ("daemon", 2), ("nobody", 99)];

impl Machine {
    /// Creates a machine with only its operating system installed.
    pub fn new(id: MachineId, flavour: Flavour) -> Self {
        match (flavour, id) {
            (Flavour::Linux, MachineId::Laptop) => linux::laptop(),
            (Flavour::Linux, MachineId::Instance) => linux::instance(),
            (Flavour::Windows, MachineId::Laptop) => windows::laptop(),
            (Flavour::Windows, MachineId::Instance) => windows::instance(),
        }
    }

    /// Returns the machine's default AWS Region.
    pub fn aws_region(&self) -> &str {
        self.region.as_deref().unwrap_or("us-west-2")
    }

    /// Sets the machine's era. If that era uses Amazon Linux 2023, this also upgrades the Linux
    /// instance.
    #[must_use]
    pub fn with_era(mut self, era: Era) -> Self {
        self.era = era;
        if era.versions().linux >= AmazonLinux::V2023
            && self.flavour == Flavour::Linux
            && self.id == MachineId::Instance
        {
            linux::upgrade(&mut self.files);
        }
        self
    }

    /// Sets a new machine's start time, which also becomes the modification time of all its files.
    pub fn set_start_time(&mut self, time: LabTime) {
        self.start_time = time;
        self.files.set_all_modified(time);
    }

    /// Creates a machine with an empty file system.
    pub(super) fn bare(
        id: MachineId,
        flavour: Flavour,
        address: &str,
        host_name: &str,
        user: &str,
        home: &str,
    ) -> Self {
        let style = flavour.style();
        Self {
            id,
            flavour,
            address: address.into(),
            host_name: host_name.into(),
            user: user.into(),
            home: style.path(home),
            initial_directory: style.path(home),
            files: Files::new(style),
            last_login: None,
            services: Services::default(),
            era: Era::default(),
            start_time: LabTime::default(),
            region: None,
        }
    }

    /// Returns the fully qualified host name. The laptop has no domain.
    pub(crate) fn full_host_name(&self) -> String {
        match self.id {
            MachineId::Instance => {
                format!("{}.{}.compute.internal", self.host_name, self.aws_region())
            }
            MachineId::Laptop => self.host_name.clone(),
        }
    }

    /// Returns a user's home directory, without checking that the user or directory exists.
    pub fn home_of(&self, user: &str) -> Path {
        if user == self.user {
            self.home.clone()
        } else if user == "root" {
            self.files.style().path("/root")
        } else {
            self.files.style().path(&format!("/home/{user}"))
        }
    }

    /// Reads the file at an absolute path, ignoring permissions. Returns `None` if there's no such
    /// file.
    pub fn read_file(&self, path: &str) -> Option<&[u8]> {
        self.files
            .read(&self.flavour.style().path(path), "root")
            .ok()
    }
}
