//! `rev`: reverses the characters in each line.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::parse,
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Rev;

impl Filter for Rev {
    const NAME: &'static str = "rev";
    const FLUSHES_ON_ERROR: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        Ok(parse(Self::NAME, arguments, &[], context)?.operands)
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        for line in String::from_utf8_lossy(bytes).split_inclusive('\n') {
            let (text, end) = line
                .strip_suffix('\n')
                .map_or((line, ""), |text| (text, "\n"));
            context.print(&(text.chars().rev().collect::<String>() + end));
        }
        Wants::MoreInput
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        (
            format!("cannot open {file}: {}", wording::linux_error(error)),
            1,
        )
    }
}
