//! `seq`: numbers from one to another.

use dojo_base::program::{Event, Outcome, Waiting};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::{
        conversion::{Conversion, TOO_WIDE},
        decimal,
        decimal::Decimal,
        options::{flag, parse, value},
    },
};

/// Numbers of a turn.
const TURN: usize = 512;

/// `seq`. Its numbers are counted in the smallest digit that was written.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Seq {
    next: i64,
    step: i64,
    last: i64,
    /// Digits behind the point.
    places: usize,
    /// What stands before, in and after the place of the number.
    format: (String, String, String),
    separator: String,
    has_begun: bool,
}

impl Interactive for Seq {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Turn
    }
}

impl Run for Seq {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => {
                if let Err(status) = self.start(&arguments, context) {
                    return Outcome::Ended(status);
                }
            }
            Event::Interrupt => return Outcome::Ended(INTERRUPTED),
            _ => {}
        }
        self.count(context)
    }
}

impl Seq {
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let known = [
            value('f', "format"),
            value('s', "separator"),
            flag('w', "equal-width"),
        ];
        // A negative number is no option.
        let is_number = |word: &String| {
            word.strip_prefix('-')
                .is_some_and(|word| decimal::parse(word).is_some())
        };
        let (before, numbers) = arguments.split_at(
            arguments
                .iter()
                .position(is_number)
                .unwrap_or(arguments.len()),
        );
        let options = parse("seq", before, &known, "", context)?;
        let numbers: Vec<&String> = options.operands.iter().chain(numbers).collect();
        self.separator = options.get('s').unwrap_or("\n").to_owned();
        let result = self
            .set(&numbers)
            .map_err(|wrong| wrong + "\nTry 'seq --help' for more information.");
        let result = result.and_then(|width| match options.get('f') {
            Some(format) => self.set_format(format),
            None => {
                let conversion = if options.has('w') {
                    format!("0{width}f")
                } else {
                    "f".to_owned()
                };
                self.format.1 = conversion;
                Ok(())
            }
        });
        result.map_err(|wrong| {
            context.error_line(&format!("seq: {wrong}"));
            1
        })
    }

    /// Takes first number, step and last number, and returns the columns of the widest.
    fn set(&mut self, numbers: &[&String]) -> Result<usize, String> {
        let one = "1".to_owned();
        let [first, step, last] = match numbers {
            [] => return Err("missing operand".to_owned()),
            [last] => [&one, &one, *last],
            [first, last] => [*first, &one, *last],
            [first, step, last] => [*first, *step, *last],
            [_, _, _, other, ..] => return Err(format!("extra operand ‘{other}’")),
        };
        let places = |number: &str| {
            number
                .split_once('.')
                .map_or(0, |(_, places)| places.len().min(9))
        };
        self.places = places(first).max(places(step));
        let unit = decimal::ONE / Decimal::from(10_u64.pow(self.places as u32));
        for (number, place) in [
            (first, &mut self.next),
            (step, &mut self.step),
            (last, &mut self.last),
        ] {
            let exact =
                decimal::parse(number).and_then(|exact| i64::try_from(exact.div_euclid(unit)).ok());
            *place = exact.ok_or_else(|| format!("invalid floating point argument: {number}"))?;
        }
        if self.step == 0 {
            return Err(format!("invalid Zero increment value: ‘{step}’"));
        }
        Ok([self.next, self.last]
            .map(|number| self.show(number, "f").len())
            .into_iter()
            .max()
            .unwrap_or(0))
    }

    fn set_format(&mut self, format: &str) -> Result<(), String> {
        let Some((before, rest)) = format.split_once('%') else {
            return Err(format!("format ‘{format}’ has no % directive"));
        };
        let (conversion, after) = Conversion::read(rest, || 0);
        match conversion.letter {
            _ if conversion.is_too_wide() => return Err(format!("{TOO_WIDE} are not supported")),
            'f' | 'g' => {}
            '\0' => return Err(format!("format ‘{format}’ ends in %")),
            letter => return Err(format!("format ‘{format}’ has unknown %{letter} directive")),
        }
        let written = &rest[..rest.len() - after.len()];
        self.format = (before.to_owned(), written.to_owned(), after.to_owned());
        Ok(())
    }

    fn show(&self, number: i64, conversion: &str) -> String {
        let unit = decimal::ONE / Decimal::from(10_u64.pow(self.places as u32));
        let (mut conversion, _) = Conversion::read(conversion, || 0);
        if conversion.precision.is_none() || conversion.letter == 'g' {
            conversion.precision = Some(self.places);
        }
        conversion.decimal(Decimal::from(number) * unit)
    }

    /// Prints the numbers of a turn.
    fn count(&mut self, context: &mut ProgramContext) -> Outcome {
        let mut output = String::new();
        for _ in 0..TURN {
            let is_over = if self.step > 0 {
                self.next > self.last
            } else {
                self.next < self.last
            };
            if is_over {
                if self.has_begun {
                    output.push('\n');
                }
                context.print(&output);
                return Outcome::Ended(0);
            }
            if std::mem::replace(&mut self.has_begun, true) {
                output += &self.separator;
            }
            let (before, conversion, after) = &self.format;
            output += &format!("{before}{}{after}", self.show(self.next, conversion));
            let Some(next) = self.next.checked_add(self.step) else {
                self.last = if self.step > 0 { i64::MIN } else { i64::MAX };
                continue;
            };
            self.next = next;
        }
        context.print(&output);
        Outcome::Running
    }
}
