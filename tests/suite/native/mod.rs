//! Tests that run the `hsm-dojo` command as a real process.
//!
//! Each test works in its own temporary directory, a
//! [`NativeEnv`](crate::support::native::NativeEnv), which is deleted when it's dropped. Keep it
//! alive for as long as any process is using it.

mod audit;
mod broken_scripts;
mod check;
mod client_directory;
mod cloudhsm_cli;
mod cmu_config;
mod command_line;
mod custom_ca;
mod determinism;
mod faults_and_users;
mod helpers;
mod init;
mod installation;
mod large_state;
mod long_logs;
mod pipe;
mod pipelines;
mod pty;
mod real_time;
mod scripts;
mod shared_state;
mod shell;
mod state_files;
mod state_writes;
mod strict_mode;
