//! The native suite: transcripts, models, lessons and rules for the source, in one binary.

#![allow(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, reason = "tests")]

// The entry points of the fuzzer, which are run here with other input.
#[path = "../../fuzz/entries.rs"]
mod entries;

mod arguments;
mod audit_command;
mod bad_input;
mod certificate_chain;
mod check;
mod cli_lines;
mod client_folder;
mod cloudhsm_cli;
mod coaching;
mod command_line;
mod configure;
mod damaged_saves;
mod device_sharing;
mod drills;
mod effort;
mod encryption;
mod errors;
mod faults;
mod get_cert;
mod lab;
mod lesson_texts;
mod lessons;
mod long_logs;
mod machine;
mod manual;
mod model;
mod model_cli;
mod model_faults;
mod model_invariants;
mod model_quorum;
mod native_cli;
mod not_simulated;
mod openssl;
mod own_ca;
mod packages;
mod pipe;
mod pipelines;
mod platform;
mod pty;
mod published_sessions;
mod quorum;
mod random_input;
mod random_shell;
mod real_shell;
mod real_time;
mod reloads;
mod saved;
mod saved_parts;
mod scripts;
mod secrets;
mod shells;
mod solution;
mod staging;
mod state_by_name;
mod state_writes;
mod support;
mod system_programs;
mod tally;
mod tidy;
mod transcript_files;
mod transcripts;
mod view;
mod waiting_programs;
mod walk_through;
mod windows;
mod wording;
mod world_builder;
mod wrong_scripts;
