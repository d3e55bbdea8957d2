//! `printenv`: the values of environment variables.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

/// `printenv`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Printenv;

impl SimpleProgram for Printenv {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let variables = context.all_variables();
        if arguments.is_empty() {
            variables
                .iter()
                .for_each(|(name, value)| context.line(&format!("{name}={value}")));
        }
        let found: Vec<_> = arguments
            .iter()
            .filter_map(|name| variables.get(name))
            .collect();
        found.iter().for_each(|value| context.line(value));
        i32::from(found.len() < arguments.len())
    }
}
