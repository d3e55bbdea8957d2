//! The `true` and `false` commands, which exit with status 0 and 1, respectively.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct True;

impl SimpleProgram for True {
    fn run(&self, _arguments: &[String], _context: &mut ProgramContext) -> i32 {
        0
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct False;

impl SimpleProgram for False {
    fn run(&self, _arguments: &[String], _context: &mut ProgramContext) -> i32 {
        1
    }
}
