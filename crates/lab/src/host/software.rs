//! Which tools are installed on the client instance.

use serde::{Deserialize, Serialize};

/// The client software of the instance. The packages of both generations exclude each other on a real machine; the
/// sandbox has both all the same (`docs/reference/cloudhsm-cli.md` 2.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Software {
    /// Client SDK 3, with CMU.
    Sdk3,
    /// Client SDK 5, with CloudHSM CLI.
    Sdk5,
    /// Both.
    #[default]
    Both,
    /// None: the learner installs it.
    None,
}

impl Software {
    /// The software in the order of its declaration.
    pub const ALL: [Self; 4] = [Self::Sdk3, Self::Sdk5, Self::Both, Self::None];

    /// Returns the stable name, as in lessons.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Sdk3 => "sdk-3",
            Self::Sdk5 => "sdk-5",
            Self::Both => "both",
            Self::None => "none",
        }
    }

    /// Finds software by its stable name.
    pub fn find(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|software| software.id() == id)
    }

    /// Returns what it has of the parts of Client SDK 3 and of Client SDK 5.
    pub(super) fn of<T: Clone>(self, sdk_3: &[T], sdk_5: &[T]) -> Vec<T> {
        match self {
            Self::Sdk3 => sdk_3.to_vec(),
            Self::Sdk5 => sdk_5.to_vec(),
            Self::Both => [sdk_3, sdk_5].concat(),
            Self::None => Vec::new(),
        }
    }
}
