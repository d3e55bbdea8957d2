//! The supported operating systems.

use serde::{Deserialize, Serialize};

use crate::files::PathStyle;

/// The operating system that a lab's machines run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Flavour {
    /// Amazon Linux, which the learner connects to with `ssh` (`docs/reference/host.md` §2).
    #[default]
    Linux,
    /// Windows Server 2019, which the learner connects to with Remote Desktop
    /// (`docs/reference/host.md` §14).
    Windows,
}

impl Flavour {
    /// Every operating system, in declaration order.
    pub const ALL: [Self; 2] = [Self::Linux, Self::Windows];

    /// Returns the operating system's stable ID, for use in URLs and command-line options.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Linux => "linux",
            Self::Windows => "windows",
        }
    }

    /// Looks up an operating system by its [ID](Self::id).
    pub fn find(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|flavour| flavour.id() == id)
    }

    /// Returns the operating system's path syntax.
    pub const fn style(self) -> PathStyle {
        match self {
            Self::Linux => PathStyle::Linux,
            Self::Windows => PathStyle::Windows,
        }
    }
}
