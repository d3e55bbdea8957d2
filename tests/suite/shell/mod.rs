//! Tests for the shells and programs on the emulated machines.
//!
//! Most tests compare output with `docs/reference/host.md`. Tests that don't need a lab are in
//! `crates/machine/tests/suite/`.

mod bash;
mod cmd;
mod helpers;
mod openssl;
mod piped_input;
mod procedures;
mod random;
mod real_openssl;
mod scp;
mod ssh;
mod system_programs;
mod unsupported;
mod wake_ups;
mod walkthroughs;
mod windows;
