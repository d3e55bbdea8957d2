//! HSM Dojo, a training simulator for AWS CloudHSM clusters.
//!
//! The library is deterministic and does no I/O. It never reads a clock, the network, a file, or a
//! source of randomness. Instead, a front end passes in each input with a timestamp and performs
//! the effects it gets back. The simulated environment and its terminals are plain values, which
//! keeps saving, undo, and testing simple.
//!
//! To drive the simulator, create a [`lab::Lab`] from a [`lab::Start`], render the effects from
//! [`lab::Lab::resume`], and then call [`lab::Lab::apply`] for each input. When an effect requests
//! a wake-up, apply a tick at that time. This example activates a cluster:
//!
//! ```ignore-wasm32
//! use hsm_dojo::{
//!     clock::LabTime,
//!     host::{Flavour, Preset},
//!     lab::{Effect, FIRST_TERMINAL, Input, Lab, Start},
//! };
//!
//! let mut lab = Lab::new(Start::sandbox(Preset::Activation, Flavour::Linux, 1), None);
//! let start = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
//! let mut effects = lab.apply(LabTime::default(), FIRST_TERMINAL, Input::Line(start.into()));
//! while let Some(Effect::WakeAt(at)) = effects.last() {
//!     effects = lab.apply(*at, FIRST_TERMINAL, Input::Tick);
//! }
//! for line in ["loginHSM PRECO admin password", "changePswd PRECO admin -hpswd", "Kiyomizu7", "Kiyomizu7", "y"] {
//!     effects = lab.apply(LabTime::default(), FIRST_TERMINAL, Input::Line(line.into()));
//! }
//! let printed: String = effects.iter().filter_map(|effect| match effect {
//!     Effect::Print(text) => Some(text.plain()),
//!     _ => None,
//! }).collect();
//! assert_eq!(printed, "Changing password for admin(PRECO) on 1 nodes\nchangePswd success on server 0(server1)\n");
//! assert_eq!(lab.world().cluster.state().word(), "ACTIVE");
//! assert!(!lab.save().contains("Kiyomizu7"));
//! ```
//!
//! The API used in this example is stable across versions. See `ARCHITECTURE.md` for a guide to the
//! rest of the code.

/// Simulated time.
pub mod clock {
    pub use dojo_base::clock::LabTime;
}

/// The environments that a lab can start with.
pub mod host {
    pub use dojo_machine::Flavour;
    pub use dojo_world::Preset;
}

/// A running simulation, its inputs, and its effects.
pub mod lab {
    pub use dojo_base::console::Effect;
    pub use dojo_lab::{FIRST_TERMINAL, Input, Lab, Start};
}

#[cfg(target_arch = "wasm32")]
pub mod web;
