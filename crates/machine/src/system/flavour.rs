//! The two systems that a machine can have.

use serde::{Deserialize, Serialize};

use crate::files::PathStyle;

/// Whether a lab plays on Linux or on Windows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Flavour {
    /// Amazon Linux, reached with `ssh` (`docs/reference/host.md` 2).
    #[default]
    Linux,
    /// Windows Server 2019, reached with Remote Desktop (`docs/reference/host.md` 14).
    Windows,
}

impl Flavour {
    /// The flavours in the order of their declaration.
    pub const ALL: [Self; 2] = [Self::Linux, Self::Windows];

    /// Returns the stable name of the flavour, as in addresses and options.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Linux => "linux",
            Self::Windows => "windows",
        }
    }

    /// Finds a flavour by its stable name.
    pub fn find(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|flavour| flavour.id() == id)
    }

    /// Returns how its machines write paths.
    pub const fn style(self) -> PathStyle {
        match self {
            Self::Linux => PathStyle::Linux,
            Self::Windows => PathStyle::Windows,
        }
    }
}
