//! `msiexec /i`: installs a package of the simulator (`docs/reference/host.md` 14.3).

use serde::{Deserialize, Serialize};

use crate::{
    Package,
    kernel::{context::ProgramContext, run::SimpleProgram},
};

/// `msiexec`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Msiexec;

/// Exit status where the package cannot be opened. The real program says so only in a window.
const NO_PACKAGE: i32 = 1619;

impl SimpleProgram for Msiexec {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let option = arguments
            .iter()
            .position(|word| ["/i", "-i", "/package"].contains(&&*word.to_ascii_lowercase()));
        let Some(file) = option.and_then(|index| arguments.get(index + 1)) else {
            return context.report_unsupported("msiexec without /i");
        };
        let entry = context
            .files()
            .find(&context.resolve(file), &context.user)
            .ok();
        let Some(package) = entry.and_then(|entry| Package::in_file(&entry.contents, context))
        else {
            context.console.notice(format!(
                "{file} doesn't exist or isn't an installer package. Nothing was installed."
            ));
            context.refuse("msiexec", "no-such-file");
            return NO_PACKAGE;
        };
        let now = context.now();
        context
            .world
            .machine_mut(context.machine)
            .install(package, now);
        0
    }
}
