//! The client side of a cluster, shared by all tools. Nothing here prints, because each tool has its own wording.
//!
//! [`Connections`] holds a session on each HSM and sends an operation to the ones it's told to. CMU, which addresses
//! HSMs individually, works at this level. Two clients build on it to treat the cluster as one device. [`ClusterClient`]
//! behaves like Client SDK 5: it logs in, finds, creates and uses keys, and enforces the rules for key availability, weak
//! hashes and quorums. [`DaemonClient`] behaves like Client SDK 3 and its client daemon.

mod answers;
mod connections;
mod daemon;
mod error;
mod key_management;
mod key_use;
mod keys;
mod quorum;
mod server;
mod session;

pub use answers::{Answers, finished, succeeded};
pub use connections::{Connections, Encryption, OpenError};
pub use daemon::{CreatedKeys, Daemon, DaemonClient, DaemonError, NodeResults};
use dojo_base::clock::LabTime;
pub use dojo_base::event::EventOrigin;
pub use error::ClientError;
pub use key_use::Prepared;
pub use keys::{Answered, FoundKey, KeyOrder, event_about, key_event, number_keys};
pub use quorum::Approvals;
pub use server::{PORT, SDK_PORT, Server, is_host};
pub use session::{ClientOptions, ClusterClient, ConnectError, Factors, Login, LoginError};

use crate::{
    hsm::{Client, Closing, HsmError, Operation, Reply},
    service::Clusters,
};

/// Lab time, in microseconds, that an operation takes on each server (`docs/reference/README.md`, "Data").
pub const MICROS_PER_SERVER: u64 = 50_000;

/// What a tool reaches of the world: the cluster, the time, and the process that holds its sessions.
pub struct Network<'a> {
    /// The lab's clusters. The selected one is the tool's, once it has called [`Network::select`].
    pub cluster: &'a mut Clusters,
    /// Lab time. Operations move it on.
    pub clock: &'a mut LabTime,
    /// The process that runs the tool.
    pub client: Client,
}

impl Network<'_> {
    /// Borrows the network for a shorter lifetime.
    pub fn reborrow(&mut self) -> Network<'_> {
        Network {
            cluster: self.cluster,
            clock: self.clock,
            client: self.client,
        }
    }

    /// Selects the cluster that these servers belong to.
    pub fn select(&mut self, connections: &Connections) {
        self.cluster.select_by_address(
            connections
                .servers()
                .iter()
                .map(|server| server.hostname.as_str()),
        );
    }

    /// Moves lab time on.
    fn pass(&mut self, micros: u64) {
        *self.clock = self.clock.plus_micros(micros);
    }

    /// Performs an operation on a server. Costs no time.
    fn perform(&mut self, server: &Server, operation: &Operation) -> Result<Reply, HsmError> {
        let session = server.session().ok_or(HsmError::SessionLost)?;
        self.cluster
            .perform(&server.hostname, *self.clock, session, operation)
    }

    /// Closes the session on a server, if there is one.
    fn close(&mut self, server: &mut Server, closing: Closing) {
        // A device that has lost the session has nothing to close.
        let _ = self.perform(server, &Operation::Close(closing));
        server.forget_session();
    }
}
