//! `who`: lists logged-in users. The learner is always the only one.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    system::machine::LEARNER_ADDRESS,
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Who;

impl SimpleProgram for Who {
    fn run(&self, _arguments: &[String], context: &mut ProgramContext) -> i32 {
        let machine = context.machine();
        let time = machine.last_login.unwrap_or_default().format("%F %R");
        let line = format!(
            "{:<8} pts/0        {time} ({LEARNER_ADDRESS})",
            machine.user
        );
        context.print_line(&line);
        0
    }
}
