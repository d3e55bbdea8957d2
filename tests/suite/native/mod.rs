//! The `hsm-dojo` command, run as a real process.

mod audit;
mod check;
mod client_folder;
mod cloudhsm_cli;
mod command_line;
mod large_state;
mod long_logs;
mod own_ca;
mod pipe;
mod pipelines;
mod pty;
mod real_time;
mod scripts;
mod state_by_name;
mod state_writes;
mod wrong_scripts;
