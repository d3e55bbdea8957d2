//! The whole simulation as a single value: a world, its terminals, and a lesson. It's deterministic
//! and does no I/O.
//!
//! Front ends drive a [`lab::Lab`], which also handles saving, undo, and recording. [`course`] has
//! the built-in lessons and tracks progress through one.

pub mod course;
pub mod lab;

use dojo_world::{host, review};
