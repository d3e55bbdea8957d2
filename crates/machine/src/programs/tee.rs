//! `tee`: copies standard input to standard output and to files.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::DIRECT_READ_SIZE, streams::Sink},
    support::{
        filter::{Filter, Wants},
        options::{flag, parse},
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Tee {
    sinks: Vec<Sink>,
    /// Whether an output file failed to open.
    has_failed: bool,
}

impl Filter for Tee {
    const NAME: &'static str = "tee";
    const BUFFERS_OUTPUT: bool = false;
    const WRITES_FILES: bool = true;
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [flag('a', "append"), flag('i', "ignore-interrupts")];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        if options.has('i') {
            context
                .console
                .notice_once("In this lab, Ctrl-C stops tee even with -i.");
        }
        for file in &options.operands {
            match context.open_output(file, options.has('a')) {
                Ok(sink) => self.sinks.push(sink),
                Err(error) => {
                    context
                        .print_error_line(&format!("tee: {file}: {}", wording::linux_error(error)));
                    context.report_missing_system_path(file);
                    self.has_failed = true;
                }
            }
        }
        Ok(Vec::new())
    }

    fn read_size(&self, _unread: &[u8]) -> usize {
        DIRECT_READ_SIZE
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        context.write(bytes);
        for sink in &self.sinks {
            if context.broken_pipe {
                break;
            }
            context.write_to(sink, bytes);
        }
        Wants::MoreInput
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.has_failed)
    }
}
