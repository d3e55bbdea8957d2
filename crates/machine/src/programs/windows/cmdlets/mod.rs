//! PowerShell's cmdlets.
//!
//! The shell parses a command into a [`Call`], and [`Cmdlet`] runs it. Each cmdlet is a
//! [`Definition`] in one of the [`TABLES`], which gives its name, parameters, and implementation.
//!
//! Unlike in the real PowerShell, pipelines carry text instead of objects, and a cmdlet doesn't run
//! until it has all of its input. A few pieces of syntax that operate on a command's output, such
//! as `-replace` and `.Count`, are also implemented as cmdlets.

mod call;
mod content;
mod definition;
mod error;
mod files;
mod packages;
mod system;

use dojo_base::{
    SIMULATOR,
    bytes::Bytes,
    program::{Event, Outcome},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

pub(crate) use self::{call::Call, error::ErrorRecord};
use self::{definition::Definition, error::CmdletError};
use crate::kernel::{
    context::ProgramContext,
    run::{INTERRUPTED, Interactive, Run},
    streams::Source,
};

/// How much pipeline input a cmdlet can buffer before it fails with an out-of-memory error.
const MAX_INPUT_BYTES: usize = 16 << 20;

const TABLES: [&[Definition]; 4] = [content::TABLE, files::TABLE, packages::TABLE, system::TABLE];

/// A running cmdlet and the pipeline input it has received so far.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Cmdlet {
    call: Call,
    input: Bytes,
}

impl Interactive for Cmdlet {}

impl Run for Cmdlet {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        let Some(definition) = find_definition(&self.call.name) else {
            return Outcome::Exited(1);
        };
        let has_input = definition.reads_input && context.streams.input != Source::Terminal;
        match event {
            Event::Started(_) if has_input => return Outcome::Running,
            Event::Bytes(bytes) if self.input.0.len() + bytes.len() <= MAX_INPUT_BYTES => {
                self.input.0.extend(bytes);
                return Outcome::Running;
            }
            Event::Bytes(_) => {
                context.print_error_line(
                    "Exception of type 'System.OutOfMemoryException' was thrown.",
                );
                return Outcome::Exited(1);
            }
            Event::Started(_) | Event::EndOfInput => {}
            _ => return Outcome::Exited(INTERRUPTED),
        }

        let input = has_input
            .then(|| String::from_utf8_lossy(&std::mem::take(&mut self.input.0)).into_owned());
        let result = self.call.bind(definition).and_then(|mut params| {
            params.input = input;
            (definition.run)(&params.expand_home(context), context)
        });

        match result {
            Ok(()) => Outcome::Exited(0),
            Err(CmdletError::Unsupported(what)) => {
                Outcome::Exited(report_unsupported(&what, context))
            }
            Err(CmdletError::Failed(failure)) => {
                if !self.call.is_silent() {
                    self.call.print_error(&failure, definition.name, context);
                }
                context.reject(definition.name, Reason::NotDone);
                Outcome::Exited(1)
            }
        }
    }
}

/// Displays a notice that the PowerShell feature `what` isn't simulated. Returns exit status 1.
pub(crate) fn report_unsupported(what: &str, context: &mut ProgramContext) -> i32 {
    context.console.not_simulated(format!(
        "{SIMULATOR} doesn't simulate {what} in PowerShell. Nothing was run."
    ));
    context.reject(what, Reason::NotSimulated);
    1
}

impl Cmdlet {
    /// Creates the process for `call`. Returns `None` if no cmdlet has that name or alias.
    pub(crate) fn find(call: Call) -> Option<Self> {
        find_definition(&call.name).map(|_| Self {
            call,
            input: Bytes::default(),
        })
    }
}

fn find_definition(name: &str) -> Option<&'static Definition> {
    let name = name.to_ascii_lowercase();
    TABLES.into_iter().flatten().find(|definition| {
        definition.name.eq_ignore_ascii_case(&name) || definition.aliases.contains(&name.as_str())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_messages_wrap_at_the_window_width() {
        let wrapped = call::wrap(&format!(
            "foo : {}",
            ErrorRecord::command_not_found("foo").message
        ));
        assert_eq!(
            wrapped.lines().next().unwrap().split(' ').next_back(),
            Some("the"),
            "docs/reference/host.md 14.4"
        );
    }
}
