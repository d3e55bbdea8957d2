//! Software packages (`docs/reference/host.md` §8).
//!
//! There's no package database. A package counts as installed if the first program it lists exists
//! on the machine. That program's size tells the package's versions apart.

use dojo_base::{
    clock::{Era, LabTime},
    versions::AmazonLinux,
};

use crate::{
    Flavour, Machine, ProgramContext,
    files::{Contents, Path, PathStyle},
};

/// The name prefix that marks a [`Contents::Program`] as a package file. The package's name follows
/// the prefix.
const NAME_PREFIX: &str = "package ";

/// The size reported for every package file, in bytes.
pub(crate) const FILE_SIZE: u64 = 1_982_292;

/// A package that a simulator makes available to download and install. Packages are compared by
/// name only.
#[derive(Clone, Copy, Debug)]
pub struct Package {
    /// The name that package managers use, without a version.
    pub name: &'static str,
    /// The version and release, in RPM's `version-release` format.
    pub version: &'static str,
    /// The operating system and era in which the package is available.
    pub system: (Flavour, Era),
    /// The package's download URL, or [`Self::IN_REPOSITORY`].
    pub url: &'static str,
    /// The install directory for the package's programs.
    pub directory: &'static str,
    /// The package's programs, as `(path in the directory, size in bytes)` pairs. The package
    /// counts as installed if the first program exists.
    pub programs: &'static [(&'static str, u64)],
    /// A larger package that includes the same programs. If the larger package is installed, this
    /// one is left out of the list of installed packages.
    pub included_in: Option<&'static Package>,
    /// A function that installs everything except the programs, such as configuration files.
    pub set_up: fn(&mut Machine, LabTime),
}

impl PartialEq for Package {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Package {
    /// The `url` of a package that's installed by name, from the operating system's repository.
    pub const IN_REPOSITORY: &str = "";

    pub(crate) fn is_in_repository(self) -> bool {
        self.url == Self::IN_REPOSITORY
    }

    pub(crate) fn find_by_url(url: &str, context: &ProgramContext) -> Option<Self> {
        context
            .available_packages()
            .find(|package| package.url == url && !package.is_in_repository())
    }

    /// Finds an available package by name or full name, whether or not it's installed. A name alone
    /// finds the version that's listed first.
    pub(crate) fn find_by_name(name: &str, context: &ProgramContext) -> Option<Self> {
        context
            .available_packages()
            .find(|package| package.name == name || package.full_name() == name)
    }

    /// Returns the parts of the version number, for comparing versions.
    pub(crate) fn version_numbers(self) -> Vec<u32> {
        self.version
            .split(['.', '-'])
            .map_while(|part| part.parse().ok())
            .collect()
    }

    /// Returns `true` if `machine` has this version of the package.
    pub fn is_version_on(self, machine: &Machine) -> bool {
        self.paths().zip(self.programs).next().is_some_and(|(path, (_, expected))| {
machine.files.find(&path, "root").is_ok_and(|entry| matches!(entry.contents, Contents::Program { size, .. } if size == *expected))
})
    }

    /// Returns a placeholder for the package's downloaded file, which has no real data. The file for a
    /// specific version contains its name, so that it has its own checksum.
    pub(crate) fn file(self) -> Contents {
        if self.url.contains(self.version) {
            return Contents::text(format!("Simulated package {}\n", self.full_name()));
        }
        Contents::Program {
            name: format!("{NAME_PREFIX}{}", self.name),
            size: FILE_SIZE,
        }
    }

    /// Identifies a package from its downloaded file. Returns `None` if `contents` isn't a known
    /// package.
    pub(crate) fn find_in_file(contents: &Contents, context: &ProgramContext) -> Option<Self> {
        let Contents::Program { name, .. } = contents else {
            return context
                .available_packages()
                .find(|package| package.file() == *contents);
        };
        Self::find_by_name(name.strip_prefix(NAME_PREFIX)?, context)
    }

    /// Returns the name in RPM's `name-version-release.arch` format.
    pub(crate) fn full_name(self) -> String {
        format!("{}-{}.x86_64", self.name, self.version)
    }

    pub(crate) fn paths(self) -> impl Iterator<Item = Path> {
        self.programs
            .iter()
            .map(move |(path, _)| PathStyle::Linux.path(&format!("{}/{path}", self.directory)))
    }
}

impl ProgramContext<'_> {
    /// Returns the simulator's packages for this machine's operating system and era.
    pub(crate) fn available_packages(&self) -> impl Iterator<Item = Package> {
        let system = (self.flavour(), self.machine().era);
        self.world
            .extension()
            .packages
            .iter()
            .copied()
            .filter(move |package| package.system == system)
    }

    /// Returns the simulator's packages that are installed on this machine.
    pub(crate) fn installed_packages(&self) -> impl Iterator<Item = Package> {
        let is_present = |package: &Package| {
            package
                .paths()
                .next()
                .is_some_and(|path| self.files().find(&path, "root").is_ok())
        };
        let mut installed: Vec<Package> = Vec::new();
        for package in self.available_packages() {
            if !is_present(&package) || package.included_in.is_some_and(is_present) {
                continue;
            }
            match installed.iter_mut().find(|other| **other == package) {
                Some(other) if package.is_version_on(self.machine()) => *other = package,
                Some(_) => {}
                None => installed.push(package),
            }
        }
        installed.into_iter()
    }
}

impl Machine {
    /// Installs a package's programs and then calls its `set_up` function. `at` becomes the files'
    /// modification time.
    pub fn install(&mut self, package: Package, at: LabTime) {
        for (path, size) in package.programs {
            let program = Contents::Program {
                name: path.rsplit('/').next().unwrap_or(path).to_owned(),
                size: *size,
            };
            self.files.put(
                &format!("{}/{path}", package.directory),
                program,
                "root",
                0o755,
                at,
            );
        }
        (package.set_up)(self, at);
    }

    /// Removes a package's programs, leaving its configuration files in place.
    pub(crate) fn uninstall(&mut self, package: Package) {
        for path in package.paths() {
            // The user may have deleted the program already.
            let _ = self.files.remove_as(&path, "root");
        }
    }
}

/// The names and versions of packages that come with Amazon Linux 2. Only packages that a setup
/// guide might tell the learner to install are listed.
pub(crate) const PREINSTALLED_AL2: &[(&str, &str)] = &[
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

/// The names and versions of packages that come with Amazon Linux 2023. Only packages that a setup
/// guide might tell the learner to install are listed.
const PREINSTALLED_AL2023: &[(&str, &str)] = &[
    ("bash", "5.2.15-1.amzn2023.0.2"),
    ("jq", "1.7.1-50.amzn2023"),
    ("nano", "8.3-1.amzn2023"),
    ("openssl", "1:3.2.2-1.amzn2023.0.1"),
    ("unzip", "6.0-57.amzn2023.0.2"),
    ("wget", "1.21.3-1.amzn2023.0.4"),
];

/// Returns the names and versions of the preinstalled packages for the machine's era.
pub(crate) fn preinstalled_packages(
    context: &ProgramContext,
) -> &'static [(&'static str, &'static str)] {
    match context.machine().era.versions().linux {
        AmazonLinux::V2 => PREINSTALLED_AL2,
        AmazonLinux::V2023 => PREINSTALLED_AL2023,
    }
}
