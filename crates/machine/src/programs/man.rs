//! A `man` stub that tells the learner that the simulator has no man pages.

use dojo_base::SIMULATOR;
use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, installed::is_bash_built_in, run::SimpleProgram};

const EXIT_NOT_FOUND: i32 = 16;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Man;

impl SimpleProgram for Man {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let Some(name) = arguments.last() else {
            context.print_error_line("What manual page do you want?");
            return 1;
        };
        if context.program_path(name).is_none() && !is_bash_built_in(name) {
            context.print_error_line(&format!("No manual entry for {name}"));
            return EXIT_NOT_FOUND;
        }

        context.console.not_simulated(format!(
            "{SIMULATOR} doesn't include the man page for {name}. Each lesson explains the \
             commands it uses."
        ));
        0
    }
}
