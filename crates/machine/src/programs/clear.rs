//! `clear` on Linux and `cls` on Windows, which clear the screen.

use dojo_base::console::Effect;
use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Clear;

impl SimpleProgram for Clear {
    fn run(&self, _arguments: &[String], context: &mut ProgramContext) -> i32 {
        context.console.emit(Effect::Clear);
        0
    }
}
