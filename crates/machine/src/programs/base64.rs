//! `base64`: encodes and decodes Base64.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        base64::{decode, encode},
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse, value},
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Base64 {
    decodes: bool,
    #[serde(rename = "ignores_others")]
    ignores_garbage: bool,
    /// Characters per output line. Zero disables wrapping and omits the final newline.
    width: usize,
    #[serde(rename = "kept")]
    buffer: BufferedInput,
}

impl Filter for Base64 {
    const NAME: &'static str = "base64";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('d', "decode"),
            flag('i', "ignore-garbage"),
            value('w', "wrap"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.decodes = options.has('d');
        self.ignores_garbage = options.has('i');

        let width = options.get('w').unwrap_or("76");
        let Ok(width) = width.parse() else {
            context.print_error_line(&format!("base64: invalid wrap size: {width}"));
            return Err(1);
        };
        self.width = width;

        if let Some(extra) = options.operands.get(1) {
            context.print_error_line(&format!(
                "base64: extra operand ‘{extra}’\nTry 'base64 --help' for more information."
            ));
            return Err(1);
        }
        Ok(options.operands)
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let wants = self.buffer.add(bytes, Self::NAME, context);

        // The input may be endless, so encode it as it arrives. A block of `3 * width` bytes
        // encodes to exactly four lines with no padding, so each block can be encoded on its own.
        let block_size = self.width.max(1).saturating_mul(3);
        let pending = &mut self.buffer.bytes.0;
        if !self.decodes && pending.len() >= block_size {
            let remainder = pending.split_off(pending.len() - pending.len() % block_size);
            let blocks = std::mem::replace(pending, remainder);
            context.write(&encode(&blocks, self.width));
        }
        wants
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let input = std::mem::take(&mut self.buffer.bytes.0);
        if !self.decodes {
            context.write(&encode(&input, self.width));
            return;
        }

        let (bytes, is_valid) = decode(&input, self.ignores_garbage);
        context.write(&bytes);
        if !is_valid {
            context.print_error_line("base64: invalid input");
            self.buffer.has_failed = true;
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.buffer.has_failed)
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        let subject = if error == FileError::IsADirectory {
            "read error"
        } else {
            file
        };
        (format!("{subject}: {}", wording::linux_error(error)), 1)
    }
}
