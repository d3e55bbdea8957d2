//! The release of Bash that a machine has.

use dojo_base::{SIMULATOR, versions::AmazonLinux};

use super::Halt;
use crate::{Machine, kernel::context::ProgramContext};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Version {
    /// Bash 4.2.46, from Amazon Linux 2.
    V4_2,
    /// Bash 5.2.15, from Amazon Linux 2023.
    V5_2,
}

impl Version {
    pub(crate) fn of(context: &ProgramContext) -> Self {
        Self::on(context.machine())
    }

    pub(crate) fn on(machine: &Machine) -> Self {
        match machine.era.versions().linux {
            AmazonLinux::V2 => Self::V4_2,
            AmazonLinux::V2023 => Self::V5_2,
        }
    }

    /// Fails with a notice in Bash 4.2. Call this for a `feature` that's broken in that version in
    /// a way that no script would rely on, so the bug isn't worth reproducing.
    pub(in crate::shell) fn reject_if_4_2(self, feature: &str) -> Result<(), Halt> {
        match self {
            Self::V4_2 => Err(Halt::Bug(feature.to_owned())),
            Self::V5_2 => Ok(()),
        }
    }

    pub(super) fn describe_bug(self, feature: &str) -> String {
        let [major, minor, ..] = self.parts();
        format!(
            "This machine has Bash {major}.{minor}, which can mishandle {feature}. {SIMULATOR} \
             doesn't simulate that bug."
        )
    }

    /// Returns the elements of `BASH_VERSINFO`.
    pub(crate) const fn parts(self) -> [&'static str; 6] {
        match self {
            Self::V4_2 => ["4", "2", "46", "2", "release", "x86_64-koji-linux-gnu"],
            Self::V5_2 => ["5", "2", "15", "1", "release", "x86_64-amazon-linux-gnu"],
        }
    }

    /// Returns the value of `BASH_VERSION`.
    pub(crate) fn text(self) -> String {
        let [major, minor, patch, build, status, _] = self.parts();
        format!("{major}.{minor}.{patch}({build})-{status}")
    }
}
