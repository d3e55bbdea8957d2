//! `find` of Windows: the lines that have a text.

use serde::{Deserialize, Serialize};

use super::{Arguments, lines, readable};
use crate::{
    kernel::context::ProgramContext,
    support::filter::{Filter, Wants},
};

/// `find`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Find {
    text: String,
    ignores_case: bool,
    is_reversed: bool,
    counts: bool,
    has_numbers: bool,
    /// Lines of the present input, and how many of them were found.
    line: usize,
    found: usize,
    has_found: bool,
}

impl Filter for Find {
    const NAME: &'static str = "FIND";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::read(
            "find",
            arguments,
            &["/i", "/v", "/c", "/n"],
            &["/off", "/offline"],
            context,
        )?;
        let Some((text, files)) = arguments.operands.split_first() else {
            context.error_line("FIND: Parameter format not correct");
            return Err(2);
        };
        self.text = text.as_str().into();
        (self.ignores_case, self.is_reversed) = (arguments.has("/i"), arguments.has("/v"));
        (self.counts, self.has_numbers) = (arguments.has("/c"), arguments.has("/n"));
        readable(files, context, |file| {
            format!("File not found - {}", file.to_uppercase())
        })
    }

    fn begin(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        (self.line, self.found) = (0, 0);
        if let Some(file) = file {
            let end = if self.counts { ": " } else { "\n" };
            context.print(&format!("\n---------- {}{end}", file.to_uppercase()));
        }
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        for line in lines(bytes) {
            self.line += 1;
            // An empty text is in no line, so that `/c /v ""` counts all.
            let has_text = match self.ignores_case {
                _ if self.text.is_empty() => false,
                true => line.to_lowercase().contains(&self.text.to_lowercase()),
                false => line.contains(&*self.text),
            };
            if has_text == self.is_reversed {
                continue;
            }
            self.found += 1;
            match (self.counts, self.has_numbers) {
                (true, _) => {}
                (_, true) => context.line(&format!("[{}]{line}", self.line)),
                _ => context.line(&line),
            }
        }
        Wants::More
    }

    fn end(&mut self, context: &mut ProgramContext) {
        self.has_found |= self.found > 0;
        if self.counts {
            context.line(&self.found.to_string());
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(!self.has_found)
    }
}
