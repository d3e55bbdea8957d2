//! The client side of a cluster, shared by all the HSM tools.
//!
//! [`Connections`] holds a session on each HSM and sends operations to the HSMs that the caller
//! chooses. CMU, which addresses HSMs individually, works at this level. Two clients build on it to
//! treat the cluster as a single HSM:
//!
//! - [`ClusterClient`] behaves like Client SDK 5. It logs in, manages and uses keys, and enforces
//!   the rules for key availability, weak hashes, and quorums.
//! - [`DaemonClient`] behaves like Client SDK 3 and its client daemon.
//!
//! A *server* is one entry in a tool's list of HSMs (see [`Server`]), and methods identify it by
//! its index in that list. Nothing here prints, because each tool has its own wording.

mod connections;
mod daemon;
mod error;
mod key_management;
mod key_use;
mod keys;
mod mutual_tls;
mod probe;
mod quorum;
mod responses;
mod server;
mod session;

pub use connections::{Connections, Encryption, OpenError};
pub use daemon::{CreatedKeys, DaemonClient, DaemonError, DaemonState, NodeResults};
use dojo_base::clock::LabTime;
pub use dojo_base::event::EventOrigin;
pub use error::ClientError;
pub use key_use::Prepared;
pub use keys::{FoundKey, KeySpec, ServerResults, assign_key_handles, key_change_event, key_event};
pub use mutual_tls::{client_issuers, mutual_tls_anchors, parse_certificates};
pub use probe::{Probe, ProbeError};
pub use quorum::Approvals;
pub use responses::{Responses, all_succeeded, succeeded_or_already_applied};
pub use server::{CMU_PORT, SDK_PORT, Server, is_valid_host};
pub use session::{ClientOptions, ClusterClient, ConnectError, Login, LoginError, SecondFactors};

use crate::{
    hsm::{Client, CloseReason, HsmError, Operation, Reply},
    service::Clusters,
};

#[doc(hidden)]
pub use crate::deprecated::client::*;

/// The simulated round-trip time to a server, in microseconds
/// (`docs/reference/README.md`, "Data").
pub const MICROS_PER_SERVER: u64 = 50_000;

/// The simulator state that a tool needs to contact HSMs.
pub struct Network<'a> {
    /// The lab's clusters. Call [`Network::select`] to choose the tool's configured cluster.
    pub cluster: &'a mut Clusters,
    /// The simulated clock, which advances as operations run.
    pub clock: &'a mut LabTime,
    /// Identifies the tool's process as the owner of any sessions it opens.
    pub client: Client,
}

impl Network<'_> {
    /// Returns a temporary `Network` that borrows from `self`. Use it to pass a `Network` by value
    /// without moving the original.
    pub fn reborrow(&mut self) -> Network<'_> {
        Network {
            cluster: self.cluster,
            clock: self.clock,
            client: self.client,
        }
    }

    /// Selects the cluster that the servers in `connections` belong to.
    pub fn select(&mut self, connections: &Connections) {
        self.cluster.select_by_address(
            connections
                .servers()
                .iter()
                .map(|server| server.hostname.as_str()),
        );
    }

    fn advance_clock(&mut self, micros: u64) {
        *self.clock = self.clock.plus_micros(micros);
    }

    /// Performs an operation on a server without advancing the clock.
    fn perform(&mut self, server: &Server, operation: &Operation) -> Result<Reply, HsmError> {
        let session = server.session().ok_or(HsmError::SessionLost)?;
        self.cluster
            .perform(&server.hostname, *self.clock, session, operation)
    }

    fn close(&mut self, server: &mut Server, closing: CloseReason) {
        // Ignore errors. If the HSM has already lost the session, there's nothing to close.
        let _ = self.perform(server, &Operation::Close(closing));
        server.forget_session();
    }
}
