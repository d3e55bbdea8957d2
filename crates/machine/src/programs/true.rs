//! `true` and `false`: nothing but an exit status.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

/// `true`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct True;

impl SimpleProgram for True {
    fn run(&self, _arguments: &[String], _context: &mut ProgramContext) -> i32 {
        0
    }
}

/// `false`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct False;

impl SimpleProgram for False {
    fn run(&self, _arguments: &[String], _context: &mut ProgramContext) -> i32 {
        1
    }
}
