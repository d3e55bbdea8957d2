//! Tests of the token on a cluster in memory. Tests that use the shared library and real PKCS #11
//! clients are in the workspace's `e2e/tests/programs/pkcs11`.

mod availability;
mod ciphers;
mod cluster_changes;
mod objects;
mod sessions;
mod signatures;
mod support;
mod warnings;
mod wrapping;
