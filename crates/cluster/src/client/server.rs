//! Server entries from a tool's configuration file, plus hostname validation.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use crate::{
    cloud::Cluster,
    hsm::{Hsm, HsmError, SessionHandle, User},
};

/// The HSM's listening port for CMU connections (`docs/reference/cmu.md` §2.1).
pub const CMU_PORT: u16 = 2225;

/// The HSM's listening port for Client SDK 5 connections (`docs/reference/cloudhsm-cli.md` §2.4).
pub const SDK_PORT: u16 = 2223;

/// The maximum length of a hostname, in bytes.
const MAX_HOSTNAME_LENGTH: usize = 253;

/// The maximum length of each dot-separated label in a hostname, in bytes.
const MAX_LABEL_LENGTH: usize = 63;

/// An HSM as listed in a tool's configuration, along with the tool's session on it.
///
/// The methods that take a [`Cluster`] inspect the simulator's state directly. They don't contact
/// the HSM, so they take no simulated time and don't trigger faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Server {
    /// The server's display name in the tool's output, such as `server1`.
    pub name: String,
    /// The HSM's IP address or hostname.
    pub hostname: String,
    /// The TCP port to connect to, normally [`CMU_PORT`] or [`SDK_PORT`].
    pub port: u16,
    /// The path of the issuing certificate (the cluster's trust anchor). Older saved labs lack this
    /// field, so it defaults to [`Server::OWNER_CERT_PATH`].
    #[serde(default = "Server::default_owner_cert_path")]
    pub owner_cert_path: String,
    session: Option<SessionHandle>,
}

impl Server {
    /// The issuing certificate's standard path on Linux. This is also the default if the
    /// configuration doesn't specify a path (`docs/reference/cmu.md` §2.1).
    pub const OWNER_CERT_PATH: &'static str = "/opt/cloudhsm/etc/customerCA.crt";

    /// Returns [`Server::OWNER_CERT_PATH`] as a `String`, for use as a serde default.
    pub(crate) fn default_owner_cert_path() -> String {
        Self::OWNER_CERT_PATH.to_owned()
    }

    /// Creates a server that isn't connected yet.
    pub fn new(name: String, hostname: String, port: u16, owner_cert_path: String) -> Self {
        Self {
            name,
            hostname,
            port,
            owner_cert_path,
            session: None,
        }
    }

    /// Returns the ID of the HSM at this server's address, or an empty string if there's no HSM
    /// there.
    pub fn hsm_id<'c>(&self, cluster: &'c Cluster) -> &'c str {
        cluster.hsm_at(&self.hostname).map_or("", Hsm::id)
    }

    /// Returns the user who's logged in on this server's session, if any.
    pub fn logged_in<'c>(&self, cluster: &'c Cluster) -> Option<&'c User> {
        cluster.hsm_at(&self.hostname)?.logged_in(self.session?)
    }

    /// Returns `true` if the tool has a session that the HSM still considers open.
    pub fn is_connected(&self, cluster: &Cluster) -> bool {
        self.hsm_and_session(cluster).is_ok()
    }

    /// Returns `true` if the session is open but isn't encrypted end to end.
    pub(crate) fn is_unencrypted(&self, cluster: &Cluster) -> bool {
        self.hsm_and_session(cluster)
            .is_ok_and(|(hsm, session)| !hsm.is_encrypted(session))
    }

    /// Returns the HSM at this server's address and the tool's session on it.
    ///
    /// # Errors
    /// Returns [`HsmError::SessionLost`] if the session isn't open.
    pub(crate) fn hsm_and_session<'c>(
        &self,
        cluster: &'c Cluster,
    ) -> Result<(&'c Hsm, SessionHandle), HsmError> {
        let hsm = cluster
            .hsm_at(&self.hostname)
            .ok_or(HsmError::SessionLost)?;
        let session = self
            .session
            .filter(|handle| hsm.has_session(*handle))
            .ok_or(HsmError::SessionLost)?;
        Ok((hsm, session))
    }

    /// Returns the session handle, even if the HSM has since dropped the session.
    pub(super) fn session(&self) -> Option<SessionHandle> {
        self.session
    }

    pub(super) fn set_session(&mut self, session: SessionHandle) {
        self.session = Some(session);
    }

    pub(super) fn forget_session(&mut self) {
        self.session = None;
    }
}

/// Returns `true` if `text` is a syntactically valid IP address or hostname.
pub(crate) fn is_valid_host(text: &str) -> bool {
    let looks_like_address = |byte: u8| byte.is_ascii_digit() || byte == b'.';
    if text.contains(':') || text.bytes().all(looks_like_address) {
        return text.parse::<IpAddr>().is_ok();
    }
    text.len() <= MAX_HOSTNAME_LENGTH && text.split('.').all(is_valid_label)
}

fn is_valid_label(label: &str) -> bool {
    (1..=MAX_LABEL_LENGTH).contains(&label.len())
        && label
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
        && !label.starts_with('-')
        && !label.ends_with('-')
}
