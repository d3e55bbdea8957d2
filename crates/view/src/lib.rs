//! What the front ends display, computed from a lab as plain data.
//!
//! [`view`] has the models behind the terminal, the lesson, and the cluster panel, and [`runbook`]
//! has the procedures that learners take to a real cluster.

pub mod guides;
pub mod reference;
pub mod runbook;
pub mod view;
