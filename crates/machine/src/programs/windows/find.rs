//! The Windows `find` command, which prints the lines that contain a string.

use serde::{Deserialize, Serialize};

use super::{Arguments, lines, readable_files};
use crate::{
    kernel::context::ProgramContext,
    support::filter::{Filter, Wants},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Find {
    text: String,
    ignores_case: bool,
    #[serde(rename = "is_reversed")]
    invert_match: bool,
    #[serde(rename = "counts")]
    count_only: bool,
    #[serde(rename = "has_numbers")]
    show_line_numbers: bool,
    #[serde(rename = "line")]
    line_number: usize,
    /// The number of matching lines (or non-matching lines, with `/v`) so far in the current file.
    #[serde(rename = "found")]
    match_count: usize,
    /// Whether any matching line (or non-matching line, with `/v`) has been found. If none is,
    /// `find` exits with status 1.
    #[serde(rename = "has_found")]
    found_any: bool,
}

impl Find {
    fn matches(&self, line: &str) -> bool {
        if self.text.is_empty() {
            // An empty string never matches, which is why `find /c /v ""` counts every line.
            false
        } else if self.ignores_case {
            line.to_lowercase().contains(&self.text.to_lowercase())
        } else {
            line.contains(&self.text)
        }
    }
}

impl Filter for Find {
    const NAME: &'static str = "FIND";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::parse(
            "find",
            arguments,
            &["/i", "/v", "/c", "/n"],
            &["/off", "/offline"],
            context,
        )?;
        let Some((text, files)) = arguments.operands.split_first() else {
            context.print_error_line("FIND: Parameter format not correct");
            return Err(2);
        };

        self.text.clone_from(text);
        self.ignores_case = arguments.has("/i");
        self.invert_match = arguments.has("/v");
        self.count_only = arguments.has("/c");
        self.show_line_numbers = arguments.has("/n");
        readable_files(files, context, |file| {
            format!("File not found - {}", file.to_uppercase())
        })
    }

    fn start_input(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        self.line_number = 0;
        self.match_count = 0;
        if let Some(file) = file {
            let end = if self.count_only { ": " } else { "\n" };
            context.print(&format!("\n---------- {}{end}", file.to_uppercase()));
        }
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        for line in lines(bytes) {
            self.line_number += 1;
            if self.matches(&line) == self.invert_match {
                continue;
            }
            self.match_count += 1;
            if self.count_only {
                continue;
            }
            if self.show_line_numbers {
                context.print_line(&format!("[{}]{line}", self.line_number));
            } else {
                context.print_line(&line);
            }
        }
        Wants::MoreInput
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        self.found_any |= self.match_count > 0;
        if self.count_only {
            context.print_line(&self.match_count.to_string());
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(!self.found_any)
    }
}
