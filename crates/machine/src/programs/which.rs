//! `which`: prints the full path of a command.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Which;

impl SimpleProgram for Which {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let mut status = 0;
        for name in arguments
            .iter()
            .filter(|argument| !argument.starts_with('-'))
        {
            if let Some(path) = context.program_path(name) {
                context.print_line(&path);
            } else {
                let search_path = context.variable("PATH").unwrap_or_default();
                context.print_error_line(&format!("/usr/bin/which: no {name} in ({search_path})"));
                status = 1;
            }
        }
        status
    }
}
