//! `tac`: the lines of each input, the last one first.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        options::parse,
        wording,
    },
};

/// `tac`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Tac {
    kept: BufferedInput,
}

impl Filter for Tac {
    const NAME: &'static str = "tac";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        Ok(parse(
            Self::NAME,
            arguments,
            &[],
            "brs before regex separator",
            context,
        )?
        .operands)
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.kept.add(bytes, Self::NAME, context)
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let kept = std::mem::take(&mut self.kept).bytes.0;
        let lines: Vec<&[u8]> = kept.split_inclusive(|byte| *byte == b'\n').rev().collect();
        context.write(&lines.concat());
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.kept.has_failed)
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        let words = match error {
            FileError::IsAFolder => format!("{file}: read error: Invalid argument"),
            _ => format!(
                "failed to open ‘{file}’ for reading: {}",
                wording::linux(error)
            ),
        };
        (words, 1)
    }
}
