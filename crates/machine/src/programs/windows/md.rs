//! The cmd built-in `md` (or `mkdir`), which creates directories, including any missing parents.

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::wording,
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Md;

impl SimpleProgram for Md {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            context.print_error_line(wording::INCORRECT_SYNTAX);
            return 1;
        }
        arguments
            .iter()
            .map(|operand| create(operand, context))
            .max()
            .unwrap_or(0)
    }
}

/// Creates one directory and its missing parents. Returns the exit status.
fn create(operand: &str, context: &mut ProgramContext) -> i32 {
    let path = context.resolve(operand);
    let user = context.user.clone();
    let now = context.now();
    if context.files().find(&path, &user).is_ok() {
        context.print_error_line(&format!("A subdirectory or file {operand} already exists."));
        context.reject("md", Reason::NotDone);
        return 1;
    }

    let mut missing = vec![path];
    while let Some(parent) = missing.last().map(|path| path.parent())
        && parent.components().len() > 1
        && context.files().find(&parent, &user).is_err()
    {
        missing.push(parent);
    }

    for directory in missing.iter().rev() {
        if let Err(error) = context
            .files_mut()
            .create_directory(directory, 0o755, &user, now)
        {
            context.print_error_line(wording::windows_error(error));
            context.reject("md", Reason::NotDone);
            return 1;
        }
    }
    0
}
