//! The Windows `sort` command, which sorts lines without regard to case.

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::{Arguments, lines, readable_files};
use crate::{
    kernel::context::ProgramContext,
    support::filter::{Filter, Wants},
};

/// How much input `sort` can buffer before it fails with an error.
const MAX_INPUT_BYTES: usize = 16 << 20;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sort {
    is_reversed: bool,
    #[serde(rename = "kept")]
    input: Bytes,
    /// Whether the input exceeded [`MAX_INPUT_BYTES`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_failed: bool,
}

impl Filter for Sort {
    const NAME: &'static str = "sort";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let unsupported = ["/+1", "/m", "/l", "/rec", "/t", "/o", "/unique"];
        let arguments = Arguments::parse("sort", arguments, &["/r"], &unsupported, context)?;
        self.is_reversed = arguments.has("/r");
        readable_files(&arguments.operands, context, |file| {
            format!("{file}The system cannot find the file specified.")
        })
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        if self.input.0.len() + bytes.len() > MAX_INPUT_BYTES {
            context.print_error_line("Not enough storage is available to process this command.");
            self.input.0.clear();
            self.has_failed = true;
            return Wants::Nothing;
        }
        self.input.0.extend_from_slice(bytes);
        Wants::MoreInput
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.input.0.is_empty() {
            return i32::from(self.has_failed);
        }

        let mut sorted: Vec<String> = lines(&self.input.0).collect();
        sorted.sort_by_key(|line| line.to_lowercase());
        if self.is_reversed {
            sorted.reverse();
        }
        context.print_line(&sorted.join("\n"));
        0
    }
}
