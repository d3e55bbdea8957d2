//! Tests for the shells and programs on the emulated machines.
//!
//! Most tests compare output with `docs/reference/host.md`. The tests in `real_shell` compare it
//! with recordings of the real programs instead.

mod bash;
mod cmd;
mod helpers;
mod jq_versions;
mod limits;
mod notices;
mod openssl;
mod patterns;
mod pipes;
mod procedures;
mod prompt;
mod random;
mod real_shell;
mod scp;
mod scripting;
mod ssh;
mod syntax;
mod system_programs;
mod unsupported;
mod waiting_programs;
mod walkthroughs;
mod warnings;
mod windows;
