//! Selects which CloudHSM Client SDKs are installed on the client instance.

use serde::{Deserialize, Serialize};

/// The CloudHSM client software on the client instance. The Client SDK 3 and Client SDK 5 packages
/// conflict on a real machine, but the sandbox installs both anyway
/// (`docs/reference/cloudhsm-cli.md` §2.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Software {
    /// Only Client SDK 3 is installed. It includes CMU.
    Sdk3,
    /// Only Client SDK 5 is installed. It includes CloudHSM CLI.
    Sdk5,
    /// Client SDK 3 and Client SDK 5 are installed side by side.
    #[default]
    Both,
    /// No client software, for lessons in which the learner installs it.
    None,
}

impl Software {
    /// Every choice of client software, in declaration order.
    pub const ALL: [Self; 4] = [Self::Sdk3, Self::Sdk5, Self::Both, Self::None];

    /// Returns the ID used in a lesson's `client` field, such as `sdk-3`.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Sdk3 => "sdk-3",
            Self::Sdk5 => "sdk-5",
            Self::Both => "both",
            Self::None => "none",
        }
    }

    /// Parses a client software [ID](Self::id), such as `sdk-3`. Returns `None` if it's unknown.
    pub fn find(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|software| software.id() == id)
    }

    /// Returns the items from `sdk_3`, `sdk_5`, both, or neither, depending on which SDKs are
    /// installed.
    pub(super) fn select<T: Clone>(self, sdk_3: &[T], sdk_5: &[T]) -> Vec<T> {
        match self {
            Self::Sdk3 => sdk_3.to_vec(),
            Self::Sdk5 => sdk_5.to_vec(),
            Self::Both => [sdk_3, sdk_5].concat(),
            Self::None => Vec::new(),
        }
    }
}
