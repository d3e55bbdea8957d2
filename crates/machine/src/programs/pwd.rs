//! `pwd`: prints the working directory.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Pwd;

impl SimpleProgram for Pwd {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if let Some(option) = arguments.first()
            && option.starts_with('-')
            && !option.chars().all(|letter| "-LP".contains(letter))
        {
            return context.report_unsupported(&format!("pwd {option}"));
        }
        let directory = context.files().style().display(&context.directory);
        context.print_line(&directory);
        0
    }
}
