//! The machines of a lab and what runs on them: shells, the programs that they start, and CMU as one program among
//! others.
//!
//! A [`World`] is what all terminals of a lab share: the cluster and the machines. A [`Session`] is the stack of
//! programs of one terminal, the topmost of which has the keyboard. Both are plain values. Source:
//! `docs/reference/host.md`.
//!
//! All programs implement one trait (`run`), and one list has them all (`registry`). A new program is a file in
//! `programs`, an id in `installed` and a line in the registry. It writes to its streams and does not know where they
//! lead.

mod base64;
mod change;
mod client_config;
mod collation;
mod conversion;
mod decimal;
mod duration;
mod each_file;
mod encoding;
mod escapes;
mod expression;
mod extent;
mod filter;
mod flavour;
mod greeting;
mod installed;
mod internet;
mod launch;
mod linux;
mod machine;
mod options;
mod packages;
mod pair;
mod permissions;
mod preset;
mod process;
mod programs;
mod registry;
mod run;
mod running;
mod services;
mod session;
mod shell;
mod sizes;
mod software;
mod streams;
mod surroundings;
mod target;
mod walk;
mod wildcards;
mod windows;
mod wording;
mod world;

pub use change::{NodeChange, Unchanged};
pub use flavour::Flavour;
pub use machine::{KEY_FILE, LINUX_ADDRESS, Machine, MachineId, WINDOWS_ADDRESS};
pub use preset::Preset;
pub use session::{Session, Tool};
pub use software::Software;
pub use world::World;
