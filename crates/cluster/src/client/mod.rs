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
pub mod log;
mod mutual_tls;
mod network;
pub mod probe;
mod quorum;
mod responses;
mod server;
mod session;

pub use connections::{Connections, Encryption, OpenError};
pub(crate) use daemon::CreatedKeys;
pub use daemon::{DaemonClient, DaemonError, DaemonState, NodeResults};
pub use error::ClientError;
pub use key_use::Prepared;
pub use keys::{FoundKey, KeySpec, assign_key_handles};
pub(crate) use keys::{ServerResults, key_change_event, key_event};
pub(crate) use mutual_tls::check_client_certificate;
pub(crate) use mutual_tls::parse_certificates;
pub use mutual_tls::{client_issuers, mutual_tls_anchors, passphrase_problem};
pub use network::Network;
pub use probe::ProbeError;
pub use quorum::Approvals;
pub use responses::Responses;
pub(crate) use responses::{all_succeeded, succeeded_or_already_applied};
pub(crate) use server::is_valid_host;
pub use server::{CMU_PORT, SDK_PORT, Server};
pub(crate) use session::login_clue;
pub use session::{ClientOptions, ClusterClient, ConnectError, Login, LoginError, SecondFactors};

/// The simulated round-trip time to a server, in microseconds
/// (`docs/reference/README.md`, "Data").
pub(crate) const MICROS_PER_SERVER: u64 = 50_000;
