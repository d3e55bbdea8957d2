//! Former names of public items, kept so that existing programs still compile.

use dojo_base::clock::{Era, LabTime};
use dojo_cluster::hsm::Hsm;

use crate::host::{Preset, World};

#[doc(hidden)]
impl Preset {
    #[deprecated = "renamed to `empty_account_era`"]
    pub const fn empty_in(self) -> Option<Era> {
        self.empty_account_era()
    }

    #[deprecated = "renamed to `is_for_key_management`"]
    pub const fn is_furnished(self) -> bool {
        self.is_for_key_management()
    }
}

#[doc(hidden)]
impl World {
    #[deprecated = "renamed to `hsms_mut`"]
    pub fn devices_mut(&mut self) -> impl Iterator<Item = &mut Hsm> {
        self.hsms_mut()
    }

    #[deprecated = "renamed to `set_start_time`"]
    pub fn begin_at(&mut self, time: LabTime) {
        self.set_start_time(time);
    }

    #[deprecated = "renamed to `set_trust_anchor`"]
    pub fn trust(&mut self, pem: &str) {
        self.set_trust_anchor(pem);
    }

    #[deprecated = "renamed to `unshared_bytes`"]
    pub fn bytes_apart(&self, other: &Self) -> usize {
        self.unshared_bytes(other)
    }

    #[deprecated = "renamed to `is_cmu_configured`"]
    pub fn is_configured(&self) -> bool {
        self.is_cmu_configured()
    }

    #[deprecated = "renamed to `has_correct_certificate`"]
    pub fn has_right_certificate(&self) -> bool {
        self.has_correct_certificate()
    }
}

// Released programs pass a `&World` to functions that take a `&Cluster`, such as `view::users` and
// `Session::mode`. Coercion accepts both without changing those signatures. As with `Clusters`,
// hiding this from Clippy makes `make lint` reject any use of it in our own code.
#[cfg(not(clippy))]
impl std::ops::Deref for World {
    type Target = dojo_cluster::cloud::Cluster;

    fn deref(&self) -> &Self::Target {
        self.cluster.current()
    }
}
