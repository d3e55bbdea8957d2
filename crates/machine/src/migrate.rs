//! Repairs the sessions that earlier releases saved.
//!
//! A running script is saved as compiled steps, without its source, so it can't be compiled again.
//! The interpreter therefore still accepts older steps in `finish_test`, `is_in_condition`, and
//! `report_syntax_error`.

use dojo_base::{
    crypto::{
        Job, JobOutput,
        x509::{Extension, TaskOutput},
    },
    passwords::has_stand_in,
    saved::Value,
};
use serde::{Deserialize, Deserializer};

use crate::{
    kernel::{
        process::Process,
        program::{Program, State},
        unsaved::{Unsaved, any_string},
    },
    shell::quoting::ends_with_escape,
};

const ALT_NAMES_OID: &str = "2.5.29.17";

/// Gives each process in a simple stack the user that was saved with the shell before it.
pub(crate) fn move_users_to_children(stack: &mut [Process]) {
    let mut user = None;
    for process in stack {
        process.is_isolated = user.is_some();
        process.user = user;
        user = match &mut process.program {
            Program::Shell(shell) => shell.take_program_user(),
            Program::Other(..) => None,
        };
    }
}

/// Converts a variable with an empty name, which marked a cleared environment, and an interrupt that
/// was saved with the shell.
pub(crate) fn process(process: &mut Process) {
    if let Program::Shell(shell) = &mut process.program {
        process.clear_env |= shell.remove_variable("");
        process.was_interrupted |= shell.take_saved_interrupt();
    } else {
        process.clear_env |= process.variables.iter().any(|(name, _)| name.is_empty());
        process.variables.retain(|(name, _)| !name.is_empty());
    }
}

/// Joins the continued lines in a here-document, which the parser now does. This runs on expansion,
/// because a body can be anywhere in a saved script or function.
pub(crate) fn here_document(text: &str) -> String {
    let mut joined = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        if let Some(content) = line.strip_suffix('\n')
            && ends_with_escape(content.as_bytes())
        {
            joined += &content[..content.len() - 1];
        } else {
            joined += line;
        }
    }
    joined
}

/// Loads a paused `openssl` command's finished jobs. If a certificate among them has only the OID
/// of its alternative names, they're all dropped, and the command runs them again when it resumes.
pub(crate) fn finished_jobs<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<(Job, JobOutput)>, D::Error> {
    let jobs = Vec::<(Job, JobOutput)>::deserialize(deserializer)?;
    let lacks_names = jobs
        .iter()
        .flat_map(|(_, output)| TaskOutput::certificates(output))
        .flat_map(|certificate| certificate.extensions)
        .any(|(_, extension)| matches!(extension, Extension::Other(oid) if oid == ALT_NAMES_OID));
    Ok(if lacks_names { Vec::new() } else { jobs })
}

/// Returns a replacement for a program's unreadable `state`, if version 0.3.0 corrupted it. That
/// version put a stand-in wherever a password appeared, even in a key's hexadecimal digits.
pub(crate) fn corrupted_program(state: &Value) -> Option<Box<dyn State>> {
    any_string(state, &has_stand_in).then(|| Box::<Unsaved>::default() as _)
}

/// Empties the binary data that version 0.3.0 corrupted in a saved session's shells and pipes.
/// Returns `true` if there was any.
pub(crate) fn clear_corrupted_bytes(session: &mut Value) -> bool {
    let mut found = false;
    for (name, value) in session.as_object_mut().into_iter().flatten() {
        match value {
            Value::Array(programs) if name == "stack" => {
                for shell in programs.iter_mut().filter_map(|it| it.get_mut("shell")) {
                    found |= clear_corrupted_hex(shell);
                }
            }
            other => found |= clear_corrupted_hex(other),
        }
    }
    found
}

fn clear_corrupted_hex(tree: &mut Value) -> bool {
    if let Some(Value::String(digits)) = tree.get_mut("hex")
        && has_stand_in(digits)
    {
        digits.clear();
        return true;
    }
    let clear = |found, value| clear_corrupted_hex(value) | found;
    match tree {
        Value::Array(items) => items.iter_mut().fold(false, clear),
        Value::Object(fields) => fields.values_mut().fold(false, clear),
        _ => false,
    }
}
