//! `head`: the beginning of each input.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        head_tail::HeadTailRange,
        wording,
    },
};

/// `head`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Head {
    extent: HeadTailRange,
    /// Lines or bytes of the present input that are still to come.
    left: usize,
    /// An input of which all but the end is meant.
    kept: BufferedInput,
}

impl Filter for Head {
    const NAME: &'static str = "head";
    // An input without end may have no line break either.
    const BY_LINES: bool = false;
    const OPENS_FOLDERS: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let (extent, options) = HeadTailRange::read(Self::NAME, arguments, &[], "z", context)?;
        self.extent = extent;
        Ok(options.operands)
    }

    fn begin(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        self.extent.begin(file, context);
        self.left = self.extent.count;
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        if self.extent.sign == Some('-') {
            return self.kept.add(bytes, Self::NAME, context);
        }
        let part = &bytes[..self.extent.first(self.left, bytes)];
        context.write(part);
        self.left -= if self.extent.is_bytes {
            part.len()
        } else {
            part.iter().filter(|byte| **byte == b'\n').count()
        };
        if self.left == 0 {
            Wants::Next
        } else {
            Wants::More
        }
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let kept = std::mem::take(&mut self.kept).bytes.0;
        context.write(&kept[..self.extent.last(&kept)]);
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.kept.has_failed)
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        (wording::unreadable(file, error), 1)
    }
}
