//! `printenv`: prints the named environment variables, or all of them.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Printenv;

impl SimpleProgram for Printenv {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let variables = context.all_variables();
        if arguments.is_empty() {
            for (name, value) in &variables {
                context.print_line(&format!("{name}={value}"));
            }
            context.report_partial_environment();
            return 0;
        }

        let mut status = 0;
        for name in arguments {
            context.report_omitted_variable(name);
            match variables.get(name) {
                Some(value) => {
                    if !context.writes_to_screen() {
                        context.examine(value);
                    }
                    context.print_line(value);
                }
                None => status = 1,
            }
        }
        status
    }
}
