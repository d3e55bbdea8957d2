//! A lab's salt, and the random bytes that are derived from it.

use dojo_base::passwords::PasswordMemory;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::Hex;

/// The per-lab salt for password digests and deterministic random bytes.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Salt {
    pub(super) bytes: Hex,
    /// Whether a [`stand_in`](super::stand_in) (an encoded password digest) is accepted as a password. Set this only
    /// during replay. Otherwise, anyone could log in with a digest copied from a saved lab.
    #[serde(skip)]
    pub accepts_stand_ins: bool,
    /// The passwords behind the stand-ins from [`Self::conceal`]. Without it, nothing is concealed.
    #[serde(skip)]
    pub memory: Option<PasswordMemory>,
}

impl PartialEq for Salt {
    fn eq(&self, other: &Self) -> bool {
        self.bytes == other.bytes
    }
}

impl Eq for Salt {}

impl Salt {
    /// Derives a lab's salt from its random seed.
    pub fn from_seed(seed: u64) -> Self {
        let mut hasher = Sha256::new();
        hasher.update(b"hsm-dojo salt 1");
        hasher.update(seed.to_be_bytes());
        Self {
            bytes: Hex(hasher.finalize().into()),
            accepts_stand_ins: false,
            memory: None,
        }
    }

    /// Derives 32 deterministic pseudo-random bytes from the salt and `label`.
    pub fn random_bytes(&self, label: &str) -> [u8; 32] {
        let mut hasher = Sha256::new();
        hasher.update(b"hsm-dojo chance 1");
        hasher.update(self.bytes.0);
        hasher.update(label);
        hasher.finalize().into()
    }
}
