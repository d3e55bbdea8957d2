//! The Windows `more` command. The simulated terminal has scrollback, so this prints everything at
//! once instead of pausing after each page.

use serde::{Deserialize, Serialize};

use super::{Arguments, readable_files};
use crate::{
    kernel::{context::ProgramContext, streams::Sink},
    support::filter::{Filter, Wants},
};

/// How many lines the real `more` prints before it pauses. For longer output, the simulator shows a
/// notice instead of pausing.
const PAGE_LINES: usize = 29;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct More {
    lines: usize,
    /// Whether the output so far ends without a newline.
    #[serde(rename = "is_open")]
    needs_newline: bool,
}

impl Filter for More {
    const NAME: &'static str = "more";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::parse("more", arguments, &["/c", "/s"], &["/e", "/p"], context)?;
        readable_files(&arguments.operands, context, |file| {
            format!("Cannot access file {file}")
        })
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        context.write(bytes);
        self.needs_newline = !bytes.ends_with(b"\n");
        self.lines += bytes.iter().filter(|byte| **byte == b'\n').count();
        Wants::MoreInput
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.needs_newline {
            context.print("\n");
        }
        if self.lines > PAGE_LINES && context.streams.output == Sink::Terminal {
            context.console.notice(
                "On a real machine, the more command pauses after each page. In this lab, it \
                 prints everything at once, so scroll up to read the output.",
            );
        }
        0
    }
}
