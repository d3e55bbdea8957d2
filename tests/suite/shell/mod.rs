//! The shells and programs of the emulated machines.

mod openssl;
mod output;
mod random;
mod real_shell;
mod system_programs;
mod waiting_programs;
mod windows;
