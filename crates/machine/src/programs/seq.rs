//! `seq`: prints a sequence of numbers.

use dojo_base::program::{Event, Outcome, Waiting};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::{
        conversion::{Conversion, TOO_WIDE},
        decimal::{self, Decimal},
        options::{Options, flag, parse, value},
    },
};

/// How many numbers to print before yielding to other processes.
const NUMBERS_PER_TURN: usize = 512;

const MAX_DECIMAL_PLACES: usize = 9;

/// A running `seq` process. To avoid rounding errors, `next`, `step`, and `last` are integers
/// scaled by 10^`decimal_places`. With two decimal places, 1.25 is stored as 125.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Seq {
    next: i64,
    step: i64,
    last: i64,
    #[serde(rename = "places")]
    decimal_places: usize,
    /// The output format, as `(prefix, conversion, suffix)`. The conversion is in `printf` syntax,
    /// without its `%`.
    format: (String, String, String),
    separator: String,
    #[serde(rename = "has_begun")]
    has_printed: bool,
}

impl Interactive for Seq {
    fn has_side_effects(&self) -> bool {
        false
    }

    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Turn
    }
}

impl Run for Seq {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => {
                context.enable_buffering();
                if let Err(status) = self.start(&arguments, context) {
                    return Outcome::Exited(status);
                }
            }
            Event::Interrupt => return Outcome::Exited(INTERRUPTED),
            _ => {}
        }
        self.print_batch(context)
    }
}

impl Seq {
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let supported = [
            value('f', "format"),
            value('s', "separator"),
            flag('w', "equal-width"),
        ];
        // Stop parsing options at the first negative number, so that `-1` isn't read as an option.
        let is_negative_number = |argument: &String| {
            argument
                .strip_prefix('-')
                .is_some_and(|digits| decimal::parse(digits).is_some())
        };
        let options_end = arguments
            .iter()
            .position(is_negative_number)
            .unwrap_or(arguments.len());
        let (leading, trailing) = arguments.split_at(options_end);
        let options = parse("seq", leading, &supported, context)?;
        let numbers: Vec<&str> = options
            .operands
            .iter()
            .chain(trailing)
            .map(String::as_str)
            .collect();

        if let Err(message) = self.configure(&options, &numbers) {
            context.print_error_line(&format!("seq: {message}"));
            return Err(1);
        }
        Ok(())
    }

    fn configure(&mut self, options: &Options, numbers: &[&str]) -> Result<(), String> {
        self.separator = options.get('s').unwrap_or("\n").to_owned();
        self.set_range(numbers)
            .map_err(|message| message + "\nTry 'seq --help' for more information.")?;
        if let Some(format) = options.get('f') {
            return self.set_format(format);
        }

        self.format.1 = if options.has('w') {
            let first_width = self.format_number(self.next, "f").len();
            let last_width = self.format_number(self.last, "f").len();
            format!("0{}f", first_width.max(last_width))
        } else {
            "f".to_owned()
        };
        Ok(())
    }

    /// Parses the operands, which have the form `[FIRST [STEP]] LAST`.
    fn set_range(&mut self, numbers: &[&str]) -> Result<(), String> {
        let (first, step, last) = match *numbers {
            [] => return Err("missing operand".to_owned()),
            [last] => ("1", "1", last),
            [first, last] => (first, "1", last),
            [first, step, last] => (first, step, last),
            [_, _, _, extra, ..] => return Err(format!("extra operand ‘{extra}’")),
        };
        let count_places = |number: &str| {
            number
                .split_once('.')
                .map_or(0, |(_, fraction)| fraction.len().min(MAX_DECIMAL_PLACES))
        };
        self.decimal_places = count_places(first).max(count_places(step));

        self.next = self.parse_number(first)?;
        self.step = self.parse_number(step)?;
        self.last = self.parse_number(last)?;
        if self.step == 0 {
            return Err(format!("invalid Zero increment value: ‘{step}’"));
        }
        Ok(())
    }

    fn set_format(&mut self, format: &str) -> Result<(), String> {
        let Some((prefix, rest)) = format.split_once('%') else {
            return Err(format!("format ‘{format}’ has no % directive"));
        };
        let (conversion, suffix) = Conversion::parse(rest, || 0);
        if conversion.is_too_wide() {
            return Err(format!("{TOO_WIDE} are not supported"));
        }
        match conversion.specifier {
            'f' | 'g' => {}
            '\0' => return Err(format!("format ‘{format}’ ends in %")),
            letter => return Err(format!("format ‘{format}’ has unknown %{letter} directive")),
        }

        let spec = &rest[..rest.len() - suffix.len()];
        self.format = (prefix.to_owned(), spec.to_owned(), suffix.to_owned());
        Ok(())
    }

    /// Returns the scale factor for `next`, `step`, and `last`. With two decimal places, it's 0.01.
    fn unit(&self) -> Decimal {
        decimal::ONE / Decimal::from(10_u64.pow(self.decimal_places as u32))
    }

    fn parse_number(&self, text: &str) -> Result<i64, String> {
        decimal::parse(text)
            .and_then(|number| i64::try_from(number.div_euclid(self.unit())).ok())
            .ok_or_else(|| format!("invalid floating point argument: {text}"))
    }

    fn format_number(&self, number: i64, spec: &str) -> String {
        let (mut conversion, _) = Conversion::parse(spec, || 0);
        if conversion.precision.is_none() || conversion.specifier == 'g' {
            conversion.precision = Some(self.decimal_places);
        }
        conversion.format_decimal(Decimal::from(number) * self.unit())
    }

    fn print_batch(&mut self, context: &mut ProgramContext) -> Outcome {
        let mut output = String::new();
        for _ in 0..NUMBERS_PER_TURN {
            let is_finished = if self.step > 0 {
                self.next > self.last
            } else {
                self.next < self.last
            };
            if is_finished {
                if self.has_printed {
                    output.push('\n');
                }
                context.print(&output);
                return Outcome::Exited(0);
            }

            if self.has_printed {
                output += &self.separator;
            }
            self.has_printed = true;
            let (prefix, spec, suffix) = &self.format;
            output += &format!("{prefix}{}{suffix}", self.format_number(self.next, spec));

            match self.next.checked_add(self.step) {
                Some(next) => self.next = next,
                // The next number would overflow. Set `last` so that the next iteration stops.
                None => self.last = if self.step > 0 { i64::MIN } else { i64::MAX },
            }
        }
        context.print(&output);
        Outcome::Running
    }
}
