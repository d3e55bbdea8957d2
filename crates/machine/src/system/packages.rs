//! Packages (`docs/reference/host.md` 8). An installed package is its files: nothing else says
//! whether it is there.

use dojo_base::{
    clock::{Era, LabTime},
    versions::AmazonLinux,
};

use crate::{
    Flavour, Machine, ProgramContext,
    files::{Contents, Path, PathStyle},
};

/// What the names of the files of packages begin with, as the files of a machine know them.
const FILE: &str = "package ";

/// Bytes of the file of a package.
pub const FILE_SIZE: u64 = 1_982_292;

/// A package of a simulator.
#[derive(Clone, Copy, Debug)]
pub struct Package {
    /// Its name.
    pub name: &'static str,
    /// Version and release.
    pub version: &'static str,
    /// The system for which it is.
    pub system: (Flavour, Era),
    /// The address at which it is downloaded.
    pub source: &'static str,
    /// The folder of its programs.
    pub folder: &'static str,
    /// Its programs with their sizes. The first one tells whether it is installed.
    pub programs: &'static [(&'static str, u64)],
    /// A larger package that has the same programs.
    pub part_of: Option<&'static Package>,
    /// Puts on a machine what it brings besides its programs.
    pub set_up: fn(&mut Machine, LabTime),
}

impl PartialEq for Package {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Package {
    /// Finds the package that lies at an address of the Internet.
    pub(crate) fn at(address: &str, context: &ProgramContext) -> Option<Self> {
        context
            .offered_packages()
            .find(|package| package.source == address)
    }

    /// Finds a package by its name.
    pub(crate) fn named(name: &str, context: &ProgramContext) -> Option<Self> {
        context
            .offered_packages()
            .find(|package| package.name == name)
    }

    /// Returns the file of the package. Its bytes are not here, only its size.
    pub(crate) fn file(self) -> Contents {
        Contents::Program {
            name: format!("{FILE}{}", self.name),
            size: FILE_SIZE,
        }
    }

    /// Finds the package that a file holds.
    pub(crate) fn in_file(contents: &Contents, context: &ProgramContext) -> Option<Self> {
        let Contents::Program { name, .. } = contents else {
            return None;
        };
        Self::named(name.strip_prefix(FILE)?, context)
    }

    /// Returns name, version and architecture in one word.
    pub(crate) fn full_name(self) -> String {
        format!("{}-{}.x86_64", self.name, self.version)
    }

    /// Returns the paths of its programs.
    pub(crate) fn paths(self) -> impl Iterator<Item = Path> {
        self.programs
            .iter()
            .map(move |(name, _)| PathStyle::Linux.path(self.folder).join(name))
    }
}

impl ProgramContext<'_> {
    /// Returns the packages of the simulator for the system of this machine.
    pub(crate) fn offered_packages(&self) -> impl Iterator<Item = Package> {
        let system = (self.flavour(), self.machine().era);
        self.world
            .extension()
            .packages
            .iter()
            .copied()
            .filter(move |package| package.system == system)
    }

    /// Returns the packages of the simulator that are installed.
    pub(crate) fn packages(&self) -> impl Iterator<Item = Package> {
        let has = |package: &Package| {
            package
                .paths()
                .next()
                .is_some_and(|path| self.files().find(&path, "root").is_ok())
        };
        self.offered_packages()
            .filter(move |package| has(package) && !package.part_of.is_some_and(has))
    }
}

impl Machine {
    /// Installs a package.
    pub fn install(&mut self, package: Package, at: LabTime) {
        for (name, size) in package.programs {
            let program = Contents::Program {
                name: (*name).to_owned(),
                size: *size,
            };
            self.files.put(
                &format!("{}/{name}", package.folder),
                program,
                "root",
                0o755,
                at,
            );
        }
        (package.set_up)(self, at);
    }

    /// Removes the programs of a package. What was configured stays.
    pub(crate) fn uninstall(&mut self, package: Package) {
        for path in package.paths() {
            // A program that somebody has removed before is not there.
            let _ = self.files.remove_as(&path, "root");
        }
    }
}

/// Programs of the system that a guide may want to install, with the versions that Amazon Linux 2 has already.
pub const OF_SYSTEM: &[(&str, &str)] = &[
    ("bash", "4.2.46-34.amzn2"),
    ("curl", "7.88.1-1.amzn2.0.1"),
    ("jq", "1.5-1.amzn2.0.2"),
    ("nano", "2.9.8-2.amzn2.0.1"),
    ("ncurses-compat-libs", "6.0-8.20170212.amzn2.1.4"),
    ("openssl", "1.0.2k-24.amzn2.0.6"),
    ("sudo", "1.8.23-10.amzn2.3.1"),
    ("tar", "1.26-35.amzn2.0.2"),
    ("unzip", "6.0-57.amzn2.0.1"),
    ("vim-enhanced", "9.0.1367-1.amzn2.0.1"),
    ("wget", "1.14-18.amzn2.1"),
];

/// The same for Amazon Linux 2023.
const OF_SYSTEM_2023: &[(&str, &str)] = &[
    ("bash", "5.2.15-1.amzn2023.0.2"),
    ("jq", "1.7.1-50.amzn2023"),
    ("nano", "8.3-1.amzn2023"),
    ("openssl", "1:3.2.2-1.amzn2023.0.1"),
    ("unzip", "6.0-57.amzn2023.0.2"),
    ("wget", "1.21.3-1.amzn2023.0.4"),
];

/// Returns those of a machine.
pub fn of_system(context: &ProgramContext) -> &'static [(&'static str, &'static str)] {
    match context.machine().era.versions().linux {
        AmazonLinux::V2 => OF_SYSTEM,
        AmazonLinux::V2023 => OF_SYSTEM_2023,
    }
}
