//! A machine of the lab: its files, its user and its names.

use dojo_base::{
    clock::{Era, LabTime},
    program::{FileFailure, FileRequest},
    saved::is_default,
    versions::AmazonLinux,
};
use serde::{Deserialize, Serialize};

use super::{flavour::Flavour, linux, services::Services, windows};
use crate::files::{Files, Path};

/// Which of the two machines of a lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MachineId {
    /// The learner's own computer.
    Laptop,
    /// The client instance.
    Instance,
}

/// One machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machine {
    /// Which one it is.
    #[serde(rename = "place")]
    pub id: MachineId,
    /// Its system.
    pub flavour: Flavour,
    /// Its address.
    pub address: String,
    /// Short host name.
    pub host_name: String,
    /// Account of the learner on it.
    pub user: String,
    /// Home folder of that account.
    pub home: Path,
    /// Folder in which a shell starts.
    pub start: Path,
    /// Its files.
    pub files: Files,
    /// Last login from outside.
    pub last_login: Option<LabTime>,
    /// What was started and stopped on it.
    #[serde(default, skip_serializing_if = "Services::are_untouched")]
    pub services: Services,
    /// The time of its system and its programs.
    #[serde(default, skip_serializing_if = "is_default")]
    pub era: Era,
    /// When its lab began.
    #[serde(default, skip_serializing_if = "is_default")]
    pub began: LabTime,
}

/// Address of the Linux client instance (`docs/reference/host.md` 2).
pub const LINUX_ADDRESS: &str = "10.0.0.10";
/// Address of the Windows client instance (`docs/reference/README.md`, "The learner's own computer").
pub const WINDOWS_ADDRESS: &str = "10.0.0.11";
/// Public address from which the learner comes (`docs/reference/host.md` 2).
pub const LEARNER_ADDRESS: &str = "203.0.113.25";
/// Accounts of every Linux machine besides the learner's, with their numbers.
pub const ACCOUNTS: [(&str, u32); 4] = [("root", 0), ("bin", 1), ("daemon", 2), ("nobody", 99)];

impl Machine {
    /// Returns a machine with nothing but its system.
    pub fn new(id: MachineId, flavour: Flavour) -> Self {
        match (flavour, id) {
            (Flavour::Linux, MachineId::Laptop) => linux::laptop(),
            (Flavour::Linux, MachineId::Instance) => linux::instance(),
            (Flavour::Windows, MachineId::Laptop) => windows::laptop(),
            (Flavour::Windows, MachineId::Instance) => windows::instance(),
        }
    }

    /// Returns the same machine with the system of another era.
    #[must_use]
    pub fn of_era(mut self, era: Era) -> Self {
        self.era = era;
        if era.versions().linux >= AmazonLinux::V2023
            && (self.flavour, self.id) == (Flavour::Linux, MachineId::Instance)
        {
            linux::upgrade(&mut self.files);
        }
        self
    }

    /// Gives a new machine, and all of its files, the time at which its lab begins.
    pub fn begin_at(&mut self, time: LabTime) {
        self.began = time;
        self.files.date_all(time);
    }

    /// Returns a machine without files.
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
            start: style.path(home),
            files: Files::new(style),
            last_login: None,
            services: Services::default(),
            era: Era::default(),
            began: LabTime::default(),
        }
    }

    /// Returns the host name with its domain.
    pub fn full_host_name(&self) -> String {
        match self.id {
            MachineId::Instance => format!("{}.us-west-2.compute.internal", self.host_name),
            MachineId::Laptop => self.host_name.clone(),
        }
    }

    /// Returns the home folder of a user.
    pub fn home_of(&self, user: &str) -> Path {
        match user {
            user if user == self.user => self.home.clone(),
            "root" => self.files.style().path("/root"),
            user => self.files.style().path(&format!("/home/{user}")),
        }
    }

    /// Returns the bytes of a file, regardless of its rights.
    pub fn bytes(&self, path: &str) -> Option<&[u8]> {
        self.files
            .read(&self.flavour.style().path(path), "root")
            .ok()
    }

    /// Serves what a program asks of the files.
    pub(crate) fn serve(
        &mut self,
        request: FileRequest,
        folder: &Path,
        user: &str,
        now: LabTime,
    ) -> Result<Vec<u8>, FileFailure> {
        let files = &mut self.files;
        let served = match request {
            FileRequest::Read { path } => files
                .read(&files.style().resolve(folder, &path), user)
                .map(<[u8]>::to_vec),
            FileRequest::Digest { path, hash } => files
                .read(&files.style().resolve(folder, &path), user)
                .map(|bytes| hash.digest(bytes)),
            FileRequest::Write { path, bytes } => files
                .write_as(&files.style().resolve(folder, &path), bytes, user, now)
                .map(|()| Vec::new()),
        };
        served.map_err(|_| FileFailure)
    }
}
