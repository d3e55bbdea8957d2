//! The simulated environment: two machines, an AWS account with its HSM clusters, and a clock. It's
//! deterministic and does no I/O.
//!
//! [`host`] connects the machines to the clusters, and [`review`] judges whether a cluster is ready
//! for production.

pub mod damage;
pub mod host;
pub mod probe;
pub mod review;
