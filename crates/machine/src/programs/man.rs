//! `man`: the simulator has no manual pages, and says so.

use dojo_base::SIMULATOR;
use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

/// `man`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Man;

impl SimpleProgram for Man {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let Some(name) = arguments.last() else {
            context.error_line("What manual page do you want?");
            return 1;
        };
        if context.path_of(name).is_none() && !context.is_built_in(name) {
            context.error_line(&format!("No manual entry for {name}"));
            return 16;
        }
        context.console.not_simulated(format!(
            "{SIMULATOR} doesn't include the man page for {name}. Each lesson explains the commands it uses."
        ));
        0
    }
}
