//! Tests that run the `hsm-dojo` command as a real process.
//!
//! Each test gets its own temporary directory from
//! [`NativeEnv`](crate::support::native::NativeEnv). Dropping that value deletes the directory, so
//! keep it alive while any process is using the directory.

mod audit;
mod aws_link;
mod check;
mod cli_log;
mod client_directory;
mod cloudhsm_cli;
mod cmu_config;
mod command_line;
mod daemon;
mod determinism;
mod differences;
mod encodings;
mod explain;
mod faults_and_users;
mod helpers;
mod import;
mod init;
mod installation;
mod kmu_wording;
mod large_state;
mod long_logs;
mod pasting;
mod pipe;
mod pipelines;
// These tests depend on how Linux's terminal driver echoes control keys and buffers input.
#[cfg(target_os = "linux")]
mod pty;
mod real_time;
mod rehearse;
mod rehearse_advice;
mod review;
mod run;
mod shared_state;
mod shell;
mod state_files;
mod state_writes;
mod status;
mod strict_mode;
mod stub_aws;
