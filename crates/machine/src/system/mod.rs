//! The machines and their operating system state: host names, accounts, services, and packages.
//!
//! A [`Machine`](machine::Machine) holds everything that's saved for one computer, and [`linux`]
//! and [`windows`] build the initial machines. The other modules hold data and logic that several
//! programs share, such as the service list behind `systemctl`, `sc`, and `ps`.

pub(crate) mod archive;
pub(crate) mod flavour;
pub(crate) mod greeting;
pub(crate) mod internet;
pub(crate) mod linux;
pub(crate) mod machine;
pub(crate) mod packages;
pub(crate) mod running;
pub(crate) mod services;
pub(crate) mod windows;
