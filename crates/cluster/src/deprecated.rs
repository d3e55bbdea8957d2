//! Former names of public items, kept so that existing programs still compile.
//!
//! Each submodule is re-exported by the module that originally defined its items. For example,
//! `crate::client` re-exports `deprecated::client`.

use crate::{cloud::Cluster, hsm::Hsm};

pub mod aws_cli {
    #[deprecated = "renamed to `Exit`"]
    pub type End = crate::aws_cli::Exit;
}

pub mod client {
    #[deprecated = "renamed to `ServerResults`"]
    pub type Answered = crate::client::ServerResults;

    #[deprecated = "renamed to `Responses`"]
    pub type Answers = crate::client::Responses;

    #[deprecated = "renamed to `DaemonState`"]
    pub type Daemon = crate::client::DaemonState;

    #[deprecated = "renamed to `SecondFactors`"]
    pub type Factors = crate::client::SecondFactors;

    #[deprecated = "renamed to `KeySpec`"]
    pub type KeyOrder = crate::client::KeySpec;
}

pub mod hsm {
    #[deprecated = "renamed to `CloseReason`"]
    pub type Closing = crate::hsm::CloseReason;

    #[deprecated = "renamed to `HsmType`"]
    pub type DeviceKind = crate::hsm::HsmType;

    #[deprecated = "renamed to `TrustVerdict`"]
    pub type Verdict = crate::hsm::TrustVerdict;
}

pub mod kmu {
    #[deprecated = "renamed to `DaemonState`"]
    pub type Daemon = crate::kmu::DaemonState;
}

pub mod service {
    #[deprecated = "renamed to `PendingChange`"]
    pub type Pending = crate::service::PendingChange;

    #[deprecated = "renamed to `HsmPhase`"]
    pub type Phase = crate::service::HsmPhase;

    #[deprecated = "renamed to `ClusterRecord`"]
    pub type Record = crate::service::ClusterRecord;

    #[deprecated = "renamed to `PendingHsm`"]
    pub type Slot = crate::service::PendingHsm;
}

pub mod service_network {
    #[deprecated = "renamed to `SecurityGroup`"]
    pub type Group = crate::service::network::SecurityGroup;
}

#[doc(hidden)]
impl Cluster {
    #[deprecated = "renamed to `allows_port`"]
    pub fn admits(&self, port: u16) -> bool {
        self.allows_port(port)
    }

    #[deprecated = "renamed to `can_connect`"]
    pub fn is_reached(&self, eni_ip: &str, port: u16) -> bool {
        self.can_connect(eni_ip, port)
    }

    #[deprecated = "renamed to `connect_delay`"]
    pub fn opening_delay(&self, eni_ip: &str, port: u16) -> u64 {
        self.connect_delay(eni_ip, port)
    }

    #[deprecated = "renamed to `custom_trust_anchor`"]
    pub fn own_trust_anchor(&self) -> Option<&str> {
        self.custom_trust_anchor()
    }

    #[deprecated = "renamed to `hsm_at`"]
    pub fn at(&self, eni_ip: &str) -> Option<&Hsm> {
        self.hsm_at(eni_ip)
    }

    #[deprecated = "renamed to `clear_fault`"]
    pub fn end_fault(&mut self, eni_ip: &str, spec: &str) {
        self.clear_fault(eni_ip, spec);
    }

    #[deprecated = "renamed to `is_reachable`"]
    pub fn answers(&self, eni_ip: &str) -> bool {
        self.is_reachable(eni_ip)
    }

    #[deprecated = "renamed to `clone_source`"]
    pub fn source_of_added(&self) -> Option<&Hsm> {
        self.clone_source()
    }

    #[deprecated = "renamed to `update_hsm`"]
    pub fn change_device<T>(
        &mut self,
        eni_ip: &str,
        change: impl FnOnce(&mut Hsm) -> T,
    ) -> Option<T> {
        self.update_hsm(eni_ip, change)
    }

    #[deprecated = "renamed to `hsms_mut`"]
    pub fn devices_mut(&mut self) -> impl Iterator<Item = &mut Hsm> {
        self.hsms_mut()
    }

    #[deprecated = "renamed to `next_key_handle`"]
    pub fn next_key(&self) -> u32 {
        self.next_key_handle()
    }
}

// Released programs write `world.cluster.state()`. A trait implementation can't be deprecated, so
// these two are hidden from Clippy, which makes `make lint` reject any use of them in our own code.
#[cfg(not(clippy))]
impl std::ops::Deref for crate::service::Clusters {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        self.current()
    }
}

#[cfg(not(clippy))]
impl std::ops::DerefMut for crate::service::Clusters {
    fn deref_mut(&mut self) -> &mut Cluster {
        self.current_mut()
    }
}
