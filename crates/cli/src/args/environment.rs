//! Reads the environment variables that `hsm-dojo` and the simulated tools use.
//!
//! An empty variable is treated as unset. A test scans this file's string literals for variable
//! names and checks that each one is documented in the help.

use std::{env, path::PathBuf};

use dojo_cluster::{aws_cli, cloudhsm_cli::Environment, secret::Salt};
use dojo_store::environment::variable;

/// Collects the environment variables that the simulated tools read. The password in `CLOUDHSM_PIN`
/// is hashed with `salt`.
pub(crate) fn tool_variables(salt: &Salt) -> Environment {
    let mut variables = Environment::default();
    for (name, value) in env::vars_os() {
        variables.set(&name.to_string_lossy(), &value.to_string_lossy(), salt);
    }
    variables
}

/// Prepares the arguments for the simulated AWS CLI, which can't read the real environment. This
/// expands `~` in `file://` paths and encodes variables such as `AWS_REGION` as extra arguments.
///
/// Access keys and the files in `~/.aws` are never read, because they could be real credentials.
pub(crate) fn aws_arguments(arguments: Vec<String>) -> Vec<String> {
    let names = [
        "AWS_PROFILE",
        "AWS_REGION",
        "AWS_DEFAULT_REGION",
        "AWS_DEFAULT_OUTPUT",
    ];
    let encode = |name| {
        Some(aws_cli::variable_argument(
            name,
            &variable(name)?.to_string_lossy(),
        ))
    };
    let home = variable("HOME")
        .or_else(|| variable("USERPROFILE"))
        .unwrap_or_else(|| "~".into());
    names
        .into_iter()
        .filter_map(encode)
        .chain(aws_cli::expand_home(arguments, &home.to_string_lossy()))
        .collect()
}

/// Returns the directory for lessons that were left without a state file.
pub(crate) fn saved_lessons() -> Option<PathBuf> {
    let state = variable("XDG_STATE_HOME").map(PathBuf::from);
    let state = state.or_else(|| Some(PathBuf::from(variable("HOME")?).join(".local/state")));
    Some(state?.join("hsm-dojo"))
}

/// Returns the shell command for the user's text editor: `$VISUAL`, `$EDITOR`, or `vi`.
pub(crate) fn editor() -> String {
    variable("VISUAL")
        .or_else(|| variable("EDITOR"))
        .and_then(|editor| editor.into_string().ok())
        .unwrap_or_else(|| "vi".to_owned())
}

/// Returns `false` if `TERM` names a terminal that doesn't support the line editor's escape codes.
pub(crate) fn can_edit_lines() -> bool {
    variable("TERM").is_none_or(|terminal| {
        !["dumb", "cons25", "emacs"]
            .iter()
            .any(|plain| terminal == *plain)
    })
}
