//! `whoami`: prints the current user's name.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Whoami;

impl SimpleProgram for Whoami {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if let Some(extra) = arguments.first() {
            context.print_error_line(&format!(
                "whoami: extra operand ‘{extra}’\nTry 'whoami --help' for more information."
            ));
            return 1;
        }

        let user = context.user.clone();
        context.print_line(&user);
        0
    }
}
