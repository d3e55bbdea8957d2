//! The subcommands that run once and exit.
//!
//! Each entry point takes the parsed [`CommandArgs`](crate::args::options::CommandArgs) and returns
//! an exit status. A negative result, such as a failed check, is a nonzero status rather than a
//! [`Failure`](crate::failure::Failure).

pub(crate) mod api_fault;
pub(crate) mod audit;
pub(crate) mod certificate;
pub(crate) mod check;
pub(crate) mod client_files;
mod course_report;
pub(crate) mod explain;
pub(crate) mod fault;
mod import;
pub(crate) mod init;
pub(crate) mod input_file;
pub(crate) mod lesson;
mod library_copy;
pub(crate) mod list;
pub(crate) mod rehearse;
pub(crate) mod review;
pub(crate) mod run;
pub(crate) mod runbook;
pub(crate) mod status;
pub(crate) mod target;
pub(crate) mod users;
pub(crate) mod verify;
