//! `sort` of Windows: lines in the order of the alphabet, in which capitals do not matter.

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::{Arguments, lines, readable};
use crate::{
    kernel::context::ProgramContext,
    support::filter::{Filter, Wants},
};

/// Bytes that it can keep.
const KEPT_MAX: usize = 16 << 20;

/// `sort`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sort {
    is_reversed: bool,
    kept: Bytes,
    /// The input was over the limit.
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
        let others = ["/+1", "/m", "/l", "/rec", "/t", "/o", "/unique"];
        let arguments = Arguments::read("sort", arguments, &["/r"], &others, context)?;
        self.is_reversed = arguments.has("/r");
        readable(&arguments.operands, context, |file| {
            format!("{file}The system cannot find the file specified.")
        })
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        if self.kept.0.len() + bytes.len() > KEPT_MAX {
            context.error_line("Not enough storage is available to process this command.");
            self.kept.0.clear();
            self.has_failed = true;
            return Wants::Nothing;
        }
        self.kept.0.extend_from_slice(bytes);
        Wants::More
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.kept.0.is_empty() {
            return i32::from(self.has_failed);
        }
        let mut sorted: Vec<String> = lines(&self.kept.0).collect();
        sorted.sort_by_key(|line| line.to_lowercase());
        if self.is_reversed {
            sorted.reverse();
        }
        context.line(&sorted.join("\n"));
        0
    }
}
