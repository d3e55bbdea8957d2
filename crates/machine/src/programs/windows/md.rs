//! `md` and `mkdir` of cmd: create folders, also those above.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::wording,
};

/// `md`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Md;

impl SimpleProgram for Md {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            context.error_line(wording::SYNTAX);
            return 1;
        }
        arguments
            .iter()
            .map(|written| create(written, context))
            .max()
            .unwrap_or(0)
    }
}

fn create(written: &str, context: &mut ProgramContext) -> i32 {
    let (path, user, now) = (
        context.resolve(written),
        context.user.clone(),
        context.now(),
    );
    if context.files().find(&path, &user).is_ok() {
        context.error_line(&format!("A subdirectory or file {written} already exists."));
        context.refuse("md", "not-done");
        return 1;
    }
    let mut missing = vec![path];
    while let Some(above) = missing.last().map(|path| path.parent())
        && above.parts().len() > 1
        && context.files().find(&above, &user).is_err()
    {
        missing.push(above);
    }
    for folder in missing.iter().rev() {
        if let Err(error) = context.files_mut().create_folder(folder, 0o755, &user, now) {
            context.error_line(wording::windows(error));
            context.refuse("md", "not-done");
            return 1;
        }
    }
    0
}
