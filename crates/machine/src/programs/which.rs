//! `which`: the path of the program that a name starts.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

/// `which`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Which;

impl SimpleProgram for Which {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let mut status = 0;
        for name in arguments.iter().filter(|word| !word.starts_with('-')) {
            match context.path_of(name) {
                Some(path) => context.line(&path),
                None => {
                    let path = context.variable("PATH").unwrap_or_default();
                    context.error_line(&format!("/usr/bin/which: no {name} in ({path})"));
                    status = 1;
                }
            }
        }
        status
    }
}
