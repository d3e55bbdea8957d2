//! The commands of PowerShell: a table with the name, the parameters and the function of each. Everything that one
//! command gives to the next is text here, and a command begins when all of its input has come.

mod call;
mod content;
mod files;
mod packages;
mod system;

use dojo_base::{
    SIMULATOR,
    bytes::Bytes,
    program::{Event, Outcome},
};
use serde::{Deserialize, Serialize};

pub use self::call::{Call, Failure};
use self::call::{Definition, Given, Refusal};
use crate::kernel::{
    context::ProgramContext,
    run::{INTERRUPTED, Interactive, Run},
    streams::Source,
};

/// Bytes of input that a command can keep.
const INPUT_MAX: usize = 16 << 20;

/// Every command.
const TABLES: [&[Definition]; 4] = [content::TABLE, files::TABLE, packages::TABLE, system::TABLE];

/// A command of PowerShell that was called, and its input so far.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Cmdlet {
    call: Call,
    input: Bytes,
}

impl Interactive for Cmdlet {}

impl Run for Cmdlet {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        let Some(definition) = definition(&self.call.name) else {
            return Outcome::Ended(1);
        };
        let has_input = definition.reads && context.streams.input != Source::Terminal;
        match event {
            Event::Started(_) if has_input => return Outcome::Running,
            Event::Bytes(bytes) if self.input.0.len() + bytes.len() <= INPUT_MAX => {
                self.input.0.extend(bytes);
                return Outcome::Running;
            }
            Event::Bytes(_) => {
                context.error_line("Exception of type 'System.OutOfMemoryException' was thrown.");
                return Outcome::Ended(1);
            }
            Event::Started(_) | Event::EndOfInput => {}
            _ => return Outcome::Ended(INTERRUPTED),
        }
        let input = has_input
            .then(|| String::from_utf8_lossy(&std::mem::take(&mut self.input.0)).into_owned());
        let given = self
            .call
            .bind(definition)
            .map(|given| Given { input, ..given }.at_home(context));
        match given.and_then(|given| (definition.run)(&given, context)) {
            Ok(()) => Outcome::Ended(0),
            Err(Refusal::Unsupported(what)) => Outcome::Ended(report_unsupported(&what, context)),
            Err(Refusal::Failed(failure)) => {
                if !self.call.is_silent() {
                    self.call.complain(&failure, definition.name, context);
                }
                context.refuse(definition.name, "not-done");
                Outcome::Ended(1)
            }
        }
    }
}

/// Says that a real PowerShell has this and the simulated one does not. Returns the exit status.
pub fn report_unsupported(what: &str, context: &mut ProgramContext) -> i32 {
    context.console.not_simulated(format!(
        "{SIMULATOR} doesn't simulate {what} in PowerShell. Nothing was run."
    ));
    context.refuse(what, "not-yet");
    1
}

impl Cmdlet {
    /// Returns the command that a call means; `None` where PowerShell has none of this name.
    pub fn find(call: Call) -> Option<Self> {
        definition(&call.name).map(|_| Self {
            call,
            input: Bytes::default(),
        })
    }
}

fn definition(name: &str) -> Option<&'static Definition> {
    let name = name.to_ascii_lowercase();
    let is_meant = |definition: &&Definition| {
        definition.name.eq_ignore_ascii_case(&name) || definition.aliases.contains(&&*name)
    };
    TABLES.into_iter().flatten().find(is_meant)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_are_as_wide_as_the_window() {
        let words = call::wrapped(&format!("foo : {}", Failure::unknown("foo").words));
        assert_eq!(
            words.lines().next().unwrap().split(' ').next_back(),
            Some("the"),
            "docs/reference/host.md 14.4"
        );
    }
}
