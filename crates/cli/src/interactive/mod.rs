//! Running the emulated shell, or a single tool without a shell, on the real terminal.

pub(crate) mod audit_view;
pub(crate) mod coach;
pub(crate) mod config_file;
pub(crate) mod configure;
pub(crate) mod file_editor;
pub(crate) mod local_file;
pub(crate) mod shell;
pub(crate) mod tool;
