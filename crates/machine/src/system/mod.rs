//! The machines and their operating system state: host names, accounts, services, and packages.
//!
//! A [`Machine`](machine::Machine) holds everything that's saved for one computer, and [`linux`]
//! and [`windows`] build the initial machines. The other modules hold data and logic that several
//! programs share, such as the service list behind `systemctl`, `sc`, and `ps`.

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
