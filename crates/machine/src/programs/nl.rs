//! `nl`: numbers lines.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{Options, parse, value},
    },
};

/// The widest line number field (`-w`) that the simulator supports.
const MAX_WIDTH: usize = 1000;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Nl {
    /// Which lines to number: `a` for all, `t` for nonempty lines, or `n` for none.
    style: char,
    /// How numbers are aligned: `ln` (left), `rn` (right), or `rz` (right, with leading zeros).
    format: String,
    separator: String,
    width: usize,
    step: i64,
    #[serde(rename = "next")]
    next_number: i64,
}

impl Filter for Nl {
    const NAME: &'static str = "nl";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            value('b', "body-numbering"),
            value('i', "line-increment"),
            value('n', "number-format"),
            value('s', "number-separator"),
            value('v', "starting-line-number"),
            value('w', "number-width"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        let width = parse_number(&options, 'w', 6);
        if width.is_some_and(|width| width > MAX_WIDTH as i64) {
            return Err(context.report_unsupported(&format!("nl -w with a width over {MAX_WIDTH}")));
        }
        if options.get('b').is_some_and(|style| style.starts_with('p')) {
            return Err(context.report_unsupported("nl -b p"));
        }

        if let Err(message) = self.configure(&options, width) {
            context.print_error_line(&format!(
                "nl: {message}\nTry 'nl --help' for more information."
            ));
            return Err(1);
        }
        Ok(options.operands)
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let mut output = Vec::with_capacity(bytes.len() * 2);
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            if self.style == 'a' || (self.style == 't' && !line.is_empty()) {
                let number = self.next_number;
                let width = self.width;
                let number = match &*self.format {
                    "ln" => format!("{number:<width$}"),
                    "rz" => format!("{number:0>width$}"),
                    _ => format!("{number:>width$}"),
                };
                output.extend((number + &self.separator).bytes());
                self.next_number = self.next_number.saturating_add(self.step);
            } else {
                output.extend(" ".repeat(self.width + self.separator.len()).bytes());
            }
            output.extend(line);
            output.push(b'\n');
        }
        context.write(&output);
        Wants::MoreInput
    }
}

impl Nl {
    /// Applies the options, or returns an error message if they're invalid. `width` is `None` if
    /// the value of `-w` isn't a number.
    fn configure(&mut self, options: &Options, width: Option<i64>) -> Result<(), String> {
        let invalid = |description: &str, letter| {
            let value = options.get(letter).unwrap_or_default();
            format!("invalid {description}: ‘{value}’")
        };

        self.step =
            parse_number(options, 'i', 1).ok_or_else(|| invalid("line number increment", 'i'))?;
        self.next_number =
            parse_number(options, 'v', 1).ok_or_else(|| invalid("starting line number", 'v'))?;
        self.width = match width {
            Some(width @ 1..) => width as usize,
            _ => return Err(invalid("line number field width", 'w')),
        };
        self.style = match options.get('b').unwrap_or("t") {
            "a" => 'a',
            "t" => 't',
            "n" => 'n',
            _ => return Err(invalid("body numbering style", 'b')),
        };
        self.format = match options.get('n').unwrap_or("rn") {
            format @ ("ln" | "rn" | "rz") => format.to_owned(),
            _ => return Err(invalid("line numbering format", 'n')),
        };
        self.separator = options.get('s').unwrap_or("\t").to_owned();
        Ok(())
    }
}

/// Parses an option's value as a number. Returns `default` if the option is absent, and `None` if
/// its value isn't a number.
fn parse_number(options: &Options, letter: char, default: i64) -> Option<i64> {
    match options.get(letter) {
        Some(text) => text.parse().ok(),
        None => Some(default),
    }
}
