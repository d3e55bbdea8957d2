//! The simulation as one value: two machines, a cluster and a lesson. It's deterministic and does no I/O.
//!
//! [`lab::Lab`] is what front ends drive. It's built on [`host`], which joins the machines and the cluster, and on
//! [`course`], which tracks a lesson. The remaining modules are used by both front ends: [`authoring`] for custom
//! lessons and tasks, [`results`] for grading, and [`view`] and [`platform`] for what they display and report.

pub mod authoring;
pub mod course;
pub mod handed;
pub mod host;
pub mod lab;
pub mod platform;
pub mod results;
pub mod view;
