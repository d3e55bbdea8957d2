//! `printf`: formats and prints its arguments. This imitates the Bash builtin, so error messages
//! start with the shell's name.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    shell::{BashVersion, quoting},
    support::{
        conversion::{Conversion, TOO_WIDE},
        decimal,
        escapes::{EscapeDialect, report_latin_1_bug, unescape},
    },
};

const USAGE: &str = "printf: usage: printf [-v var] format [arguments]";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Printf;

impl SimpleProgram for Printf {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let (output, status) = format(arguments, context);
        context.write(&output);
        status
    }
}

/// Returns the output and exit status of `printf`, and prints any errors.
pub(crate) fn format(arguments: &[String], context: &mut ProgramContext) -> (Vec<u8>, i32) {
    let (format, arguments) = match arguments {
        [dashes, format, rest @ ..] if dashes == "--" => (format, rest),
        [option, ..] if option == "-v" => {
            return (Vec::new(), context.report_unsupported("printf -v"));
        }
        [option, ..] if option.len() > 1 && option.starts_with('-') && option != "--" => {
            context.print_shell_error(&format!(
                "printf: {}: invalid option",
                option.chars().take(2).collect::<String>()
            ));
            context.print_error_line(USAGE);
            return (Vec::new(), 2);
        }
        [format, rest @ ..] if format != "--" => (format, rest),
        _ => {
            context.print_error_line(USAGE);
            return (Vec::new(), 2);
        }
    };

    report_latin_1_bug(format, context);
    if format.contains("%b") {
        report_latin_1_bug(&arguments.join(" "), context);
    }

    let mut printer = Printer {
        version: BashVersion::of(context),
        arguments,
        output: Vec::new(),
        messages: Vec::new(),
    };
    let result = printer.print_all(format);

    let Printer {
        output, messages, ..
    } = printer;
    for message in &messages {
        context.print_shell_error(&format!("printf: {message}"));
    }
    let status = match result {
        Err(Stop::Unsupported(letter)) => context.report_unsupported(&format!("printf %{letter}")),
        Err(Stop::TooWide) => context.report_unsupported(TOO_WIDE),
        Err(Stop::Notation) => context.report_unsupported("this number format in printf %f"),
        Err(Stop::InvalidFormat) => 1,
        Ok(()) | Err(Stop::Requested) => i32::from(
            messages
                .iter()
                .any(|message| !message.starts_with("warning")),
        ),
    };
    (output, status)
}

enum Stop {
    /// A `%b` argument contained `\c`, the escape that suppresses all further output.
    Requested,
    InvalidFormat,
    /// A conversion specifier that the real `printf` accepts but the simulator doesn't.
    Unsupported(char),
    /// A width or precision exceeds the simulator's limit.
    TooWide,
    /// A `%f` argument isn't in plain decimal notation, such as `1e3`.
    Notation,
}

struct Printer<'a> {
    version: BashVersion,
    /// The arguments that haven't been consumed yet.
    arguments: &'a [String],
    output: Vec<u8>,
    /// Errors and warnings to print to standard error.
    messages: Vec<String>,
}

impl Printer<'_> {
    fn next_argument(&mut self) -> Option<&str> {
        let (first, rest) = self.arguments.split_first()?;
        self.arguments = rest;
        Some(first)
    }

    /// Prints `format` repeatedly until the arguments run out. A format that consumes no arguments
    /// is printed only once.
    fn print_all(&mut self, format: &str) -> Result<(), Stop> {
        loop {
            let count_before = self.arguments.len();
            self.print_once(format)?;
            if self.arguments.is_empty() || self.arguments.len() == count_before {
                return Ok(());
            }
        }
    }

    fn print_once(&mut self, format: &str) -> Result<(), Stop> {
        let mut rest = format;
        while let Some(start) = rest.find('%') {
            self.output
                .extend(unescape(&rest[..start], EscapeDialect::Format).0);
            let directive = &rest[start..];
            if let Some(after) = directive.strip_prefix("%%") {
                self.output.push(b'%');
                rest = after;
                continue;
            }

            let (conversion, after) = Conversion::parse(&directive[1..], || self.next_integer());
            if conversion.is_too_wide() {
                return Err(Stop::TooWide);
            }
            if conversion.groups_digits() {
                return Err(Stop::Unsupported('\''));
            }
            rest = after;

            let formatted = match conversion.specifier {
                's' => conversion.format_bytes(self.next_argument().unwrap_or_default().as_bytes()),
                'c' => {
                    let first = self.next_argument().unwrap_or_default().bytes().next();
                    conversion.format_bytes(&[first.unwrap_or(0)])
                }
                'q' => {
                    let version = self.version;
                    let quoted =
                        quoting::for_printf(self.next_argument().unwrap_or_default(), version);
                    conversion.format_bytes(quoted.as_bytes())
                }
                'd' | 'i' => conversion.format_integer(self.next_integer()).into_bytes(),
                'u' | 'x' | 'X' | 'o' => conversion
                    .format_integer(self.next_unsigned().cast_signed())
                    .into_bytes(),
                'f' | 'F' => conversion.format_decimal(self.next_decimal()?).into_bytes(),
                'b' => {
                    let (bytes, continues) = unescape(
                        self.next_argument().unwrap_or_default(),
                        EscapeDialect::Argument,
                    );
                    // Bash 4.2 doesn't pad an empty argument.
                    if !bytes.is_empty() || self.version == BashVersion::V5_2 {
                        self.output.extend(conversion.format_bytes(&bytes));
                    }
                    if continues {
                        continue;
                    }
                    return Err(Stop::Requested);
                }
                letter @ ('e' | 'E' | 'g' | 'G' | 'a' | 'A' | '(' | 'n' | 'Q') => {
                    return Err(Stop::Unsupported(letter));
                }
                '\0' => {
                    self.messages
                        .push(format!("`{directive}': missing format character"));
                    return Err(Stop::InvalidFormat);
                }
                letter => {
                    self.messages
                        .push(format!("`{letter}': invalid format character"));
                    return Err(Stop::InvalidFormat);
                }
            };
            self.output.extend(formatted);
        }
        self.output.extend(unescape(rest, EscapeDialect::Format).0);
        Ok(())
    }

    fn next_integer(&mut self) -> i64 {
        let number = self.next_number(i64::MIN.into()..=i64::MAX.into());
        i64::try_from(number).unwrap_or(if number < 0 { i64::MIN } else { i64::MAX })
    }

    /// As with C's `strtoul`, a negative number wraps around and any overflow gives the maximum.
    fn next_unsigned(&mut self) -> u64 {
        let max = i128::from(u64::MAX);
        let number = self.next_number(-max..=max);
        match u64::try_from(number.unsigned_abs()) {
            Ok(magnitude) if number < 0 => magnitude.wrapping_neg(),
            Ok(magnitude) => magnitude,
            Err(_) => u64::MAX,
        }
    }

    /// Consumes the next argument and parses it as an integer. The argument can be decimal,
    /// hexadecimal (`0x1f`), octal (`017`), or a character code (`'a`). A number outside of
    /// `range` gets a warning.
    fn next_number(&mut self, range: RangeInclusive<i128>) -> i128 {
        let Some(argument) = self.next_argument().map(str::to_owned) else {
            return 0;
        };
        if let Some(quoted) = argument.strip_prefix(['\'', '"']) {
            return quoted
                .chars()
                .next()
                .map_or(0, |character| i128::from(u32::from(character)));
        }

        let (is_negative, text) = split_sign(argument.trim_start());
        let (radix, digits) = match text.strip_prefix("0x").or_else(|| text.strip_prefix("0X")) {
            Some(digits) => (16, digits),
            None if text.starts_with('0') => (8, text),
            None => (10, text),
        };
        let end = digits
            .find(|digit: char| !digit.is_digit(radix))
            .unwrap_or(digits.len());
        if end < digits.len() || (digits.is_empty() && !argument.is_empty()) {
            self.messages.push(format!("{argument}: invalid number"));
        }

        let magnitude = digits[..end]
            .chars()
            .filter_map(|digit| digit.to_digit(radix))
            .fold(0_i128, |number, digit| {
                number
                    .saturating_mul(i128::from(radix))
                    .saturating_add(i128::from(digit))
            });
        let number = if is_negative { -magnitude } else { magnitude };
        if !range.contains(&number) {
            self.messages.push(format!(
                "warning: {argument}: Numerical result out of range"
            ));
        }
        number
    }

    fn next_decimal(&mut self) -> Result<decimal::Decimal, Stop> {
        let argument = self
            .next_argument()
            .filter(|text| !text.is_empty())
            .unwrap_or("0")
            .to_owned();
        let (number, rest) = decimal::parse_prefix(argument.as_bytes());
        let has_other_notation = match rest {
            [b'\'' | b'"', ..] => true,
            [b'e' | b'E' | b'x' | b'X', ..] if rest.len() < argument.len() => true,
            _ => matches!(&*rest.to_ascii_lowercase(), b"inf" | b"infinity" | b"nan"),
        };
        if has_other_notation {
            return Err(Stop::Notation);
        }
        if !rest.is_empty() || !argument.bytes().any(|byte| byte.is_ascii_digit()) {
            self.messages.push(format!("{argument}: invalid number"));
            if self.version == BashVersion::V4_2 {
                return Ok(decimal::parse_prefix(b"0").0);
            }
        }
        Ok(number)
    }
}

/// Splits off a leading sign and returns `(is_negative, rest)`.
fn split_sign(text: &str) -> (bool, &str) {
    (
        text.starts_with('-'),
        text.strip_prefix(['-', '+']).unwrap_or(text),
    )
}
