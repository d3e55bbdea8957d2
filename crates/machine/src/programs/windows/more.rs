//! `more` of Windows: a text. A terminal here can scroll back, so it does not stop after each page.

use serde::{Deserialize, Serialize};

use super::{Arguments, readable};
use crate::{
    kernel::{context::ProgramContext, streams::Sink},
    support::filter::{Filter, Wants},
};

/// Lines of a page.
const PAGE: usize = 29;

/// `more`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct More {
    lines: usize,
    /// The last line has no end.
    is_open: bool,
}

impl Filter for More {
    const NAME: &'static str = "more";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::read("more", arguments, &["/c", "/s"], &["/e", "/p"], context)?;
        readable(&arguments.operands, context, |file| {
            format!("Cannot access file {file}")
        })
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        context.write(bytes);
        self.is_open = !bytes.ends_with(b"\n");
        self.lines += bytes.iter().filter(|byte| **byte == b'\n').count();
        Wants::More
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.is_open {
            context.print("\n");
        }
        if self.lines > PAGE && context.streams.output == Sink::Terminal {
            context.console.notice(
                "On a real machine, the more command pauses after each page. In this lab, it prints everything at \
                 once, so scroll up to read the output.",
            );
        }
        0
    }
}
