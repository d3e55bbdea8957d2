//! The Windows `msiexec /i` command, which installs one of the simulator's packages
//! (`docs/reference/host.md` §14.3).

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use crate::{
    Package,
    kernel::{context::ProgramContext, run::SimpleProgram},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Msiexec;

/// The exit status when a package can't be opened. The real `msiexec` explains this error in a
/// dialog box, but the simulator has no GUI, so it shows a notice in the terminal.
const PACKAGE_OPEN_FAILED: i32 = 1619;

impl SimpleProgram for Msiexec {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let switch_index = arguments.iter().position(|argument| {
            ["/i", "-i", "/package"].contains(&argument.to_ascii_lowercase().as_str())
        });
        let Some(file) = switch_index.and_then(|index| arguments.get(index + 1)) else {
            return context.report_unsupported("msiexec without /i");
        };

        let entry = context
            .files()
            .find(&context.resolve(file), &context.user)
            .ok();
        let Some(package) = entry.and_then(|entry| Package::find_in_file(&entry.contents, context))
        else {
            context.console.notice(format!(
                "{file} doesn't exist or isn't an installer package. Nothing was installed."
            ));
            context.reject("msiexec", Reason::NoSuchFile);
            return PACKAGE_OPEN_FAILED;
        };

        let now = context.now();
        context
            .world
            .machine_mut(context.machine)
            .install(package, now);
        0
    }
}
