//! What a machine has besides its programs: names, accounts, services and packages.

pub mod archive;
pub mod flavour;
pub mod greeting;
pub mod internet;
pub mod linux;
pub mod machine;
pub mod packages;
pub mod running;
pub mod services;
pub mod windows;
