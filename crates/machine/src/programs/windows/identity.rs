//! The Windows commands that identify the user and the machine: `whoami`, `hostname`, `ver`, and
//! `vol`.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

/// The output of `vol`, which `dir` also prints as its header.
pub(super) const VOLUME: &str =
    " Volume in drive C has no label.\n Volume Serial Number is 4CA1-F3B2\n";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Whoami;

impl SimpleProgram for Whoami {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if let Some(option) = arguments.first() {
            return context.report_unsupported(&format!("whoami {option}"));
        }
        let name = format!(r"{}\{}", context.machine().host_name, context.user);
        context.print_line(&name.to_lowercase());
        0
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Hostname;

impl SimpleProgram for Hostname {
    fn run(&self, _arguments: &[String], context: &mut ProgramContext) -> i32 {
        context.print_line(&context.machine().host_name.clone());
        0
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Ver;

impl SimpleProgram for Ver {
    fn run(&self, _arguments: &[String], context: &mut ProgramContext) -> i32 {
        context.print_line("\nMicrosoft Windows [Version 10.0.17763.4252]");
        0
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Vol;

impl SimpleProgram for Vol {
    fn run(&self, _arguments: &[String], context: &mut ProgramContext) -> i32 {
        context.print(VOLUME);
        0
    }
}
