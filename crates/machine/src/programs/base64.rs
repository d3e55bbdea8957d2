//! `base64`: bytes as letters, and back.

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

/// `base64`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Base64 {
    decodes: bool,
    ignores_others: bool,
    /// Letters of a line; 0 for one line without an end.
    width: usize,
    kept: BufferedInput,
}

impl Filter for Base64 {
    const NAME: &'static str = "base64";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('d', "decode"),
            flag('i', "ignore-garbage"),
            value('w', "wrap"),
        ];
        let options = parse(Self::NAME, arguments, &known, "", context)?;
        self.decodes = options.has('d');
        self.ignores_others = options.has('i');
        let width = options.get('w').unwrap_or("76");
        let wrong = match (width.parse(), options.operands.get(1)) {
            (Ok(width), None) => {
                self.width = width;
                return Ok(options.operands);
            }
            (Err(_), _) => format!("invalid wrap size: {width}"),
            (_, Some(other)) => {
                format!("extra operand ‘{other}’\nTry 'base64 --help' for more information.")
            }
        };
        context.error_line(&format!("base64: {wrong}"));
        Err(1)
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let wants = self.kept.add(bytes, Self::NAME, context);
        // The input may have no end. Four lines are a whole number of bytes, whatever their width.
        let (kept, unit) = (&mut self.kept.bytes.0, self.width.max(1).saturating_mul(3));
        if !self.decodes && kept.len() >= unit {
            let rest = kept.split_off(kept.len() - kept.len() % unit);
            context.write(&encode(&std::mem::replace(kept, rest), self.width));
        }
        wants
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let kept = std::mem::take(&mut self.kept.bytes.0);
        if !self.decodes {
            context.write(&encode(&kept, self.width));
            return;
        }
        let (bytes, is_whole) = decode(&kept, self.ignores_others);
        context.write(&bytes);
        if !is_whole {
            context.error_line("base64: invalid input");
            self.kept.has_failed = true;
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.kept.has_failed)
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        let subject = if error == FileError::IsAFolder {
            "read error"
        } else {
            file
        };
        (format!("{subject}: {}", wording::linux(error)), 1)
    }
}
