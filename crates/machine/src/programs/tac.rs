//! `tac`: prints the lines of each input in reverse order.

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

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Tac {
    #[serde(rename = "kept")]
    buffer: BufferedInput,
}

impl Filter for Tac {
    const NAME: &'static str = "tac";
    const FLUSHES_ON_ERROR: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let options = parse(Self::NAME, arguments, &[], context)?;
        Ok(options.operands)
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.buffer.add(bytes, Self::NAME, context)
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let input = std::mem::take(&mut self.buffer).bytes.0;
        let lines: Vec<&[u8]> = input.split_inclusive(|byte| *byte == b'\n').rev().collect();
        context.write(&lines.concat());
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.buffer.has_failed)
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        let message = match error {
            FileError::IsADirectory => format!("{file}: read error: Invalid argument"),
            _ => format!(
                "failed to open ‘{file}’ for reading: {}",
                wording::linux_error(error)
            ),
        };
        (message, 1)
    }
}
