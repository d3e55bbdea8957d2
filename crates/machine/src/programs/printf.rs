//! `printf`: arguments in a format. It is a part of bash, and complains as it does.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        conversion::{Conversion, TOO_WIDE},
        decimal,
        escapes::{Reader, unescape},
    },
};

const USAGE: &str = "printf: usage: printf [-v var] format [arguments]";

/// `printf`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Printf;

impl SimpleProgram for Printf {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let (format, arguments) = match arguments {
            [dashes, format, rest @ ..] if dashes == "--" => (format, rest),
            [option, ..] if option == "-v" => return context.report_unsupported("printf -v"),
            [option, ..] if option.len() > 1 && option.starts_with('-') && option != "--" => {
                context.complain(&format!(
                    "printf: {}: invalid option",
                    option.chars().take(2).collect::<String>()
                ));
                context.error_line(USAGE);
                return 2;
            }
            [format, rest @ ..] if format != "--" => (format, rest),
            _ => {
                context.error_line(USAGE);
                return 2;
            }
        };
        let mut printing = Printing {
            arguments,
            output: Vec::new(),
            complaints: Vec::new(),
        };
        let end = loop {
            let before = printing.arguments.len();
            let end = printing.once(format);
            // The format is used again for as long as it takes arguments.
            if end.is_err() || printing.arguments.is_empty() || printing.arguments.len() == before {
                break end;
            }
        };
        let Printing {
            output, complaints, ..
        } = printing;
        complaints
            .iter()
            .for_each(|words| context.complain(&format!("printf: {words}")));
        context.write(&output);
        match end {
            Err(End::Unsupported(letter)) => {
                context.report_unsupported(&format!("printf %{letter}"))
            }
            Err(End::TooWide) => context.report_unsupported(TOO_WIDE),
            Err(End::Wrong) => 1,
            _ => i32::from(complaints.iter().any(|words| !words.starts_with("warning"))),
        }
    }
}

/// Why nothing more is printed.
enum End {
    /// `\c` in an argument.
    Asked,
    /// The format is wrong.
    Wrong,
    /// A real `printf` has this conversion.
    Unsupported(char),
    /// A width or precision is over the limit.
    TooWide,
}

struct Printing<'a> {
    /// The arguments that were not printed yet.
    arguments: &'a [String],
    output: Vec<u8>,
    complaints: Vec<String>,
}

impl Printing<'_> {
    fn argument(&mut self) -> Option<&str> {
        let (first, rest) = self.arguments.split_first()?;
        self.arguments = rest;
        Some(first)
    }

    /// Prints the format once.
    fn once(&mut self, format: &str) -> Result<(), End> {
        let mut rest = format;
        while let Some(at) = rest.find('%') {
            self.output.extend(unescape(&rest[..at], Reader::Code).0);
            let written = &rest[at..];
            if let Some(after) = written.strip_prefix("%%") {
                self.output.push(b'%');
                rest = after;
                continue;
            }
            let (conversion, after) = Conversion::read(&written[1..], || self.integer());
            if conversion.is_too_wide() {
                return Err(End::TooWide);
            }
            rest = after;
            let shown = match conversion.letter {
                's' => conversion.text(self.argument().unwrap_or_default()),
                'c' => conversion.text(
                    &self
                        .argument()
                        .unwrap_or_default()
                        .chars()
                        .take(1)
                        .collect::<String>(),
                ),
                'q' => conversion.text(&quoted(self.argument().unwrap_or_default())),
                'd' | 'i' | 'u' | 'x' | 'X' | 'o' => conversion.integer(self.integer()),
                'f' | 'F' => conversion.decimal(self.decimal()),
                'b' => {
                    let (text, goes_on) =
                        unescape(self.argument().unwrap_or_default(), Reader::Argument);
                    self.output.extend(text);
                    if goes_on {
                        continue;
                    }
                    return Err(End::Asked);
                }
                letter @ ('e' | 'E' | 'g' | 'G' | 'a' | 'A' | '(' | 'n') => {
                    return Err(End::Unsupported(letter));
                }
                '\0' => {
                    self.complaints
                        .push(format!("`{written}': missing format character"));
                    return Err(End::Wrong);
                }
                letter => {
                    self.complaints
                        .push(format!("`{letter}': invalid format character"));
                    return Err(End::Wrong);
                }
            };
            self.output.extend(shown.bytes());
        }
        self.output.extend(unescape(rest, Reader::Code).0);
        Ok(())
    }

    /// Takes an argument as an integer: decimal, `0x1f`, `017`, or the code of a character as `'a`.
    fn integer(&mut self) -> i64 {
        let Some(written) = self.argument().map(str::to_owned) else {
            return 0;
        };
        if let Some(character) = written.strip_prefix(['\'', '"']) {
            return character
                .chars()
                .next()
                .map_or(0, |character| i64::from(u32::from(character)));
        }
        let text = written.trim_start();
        let (is_negative, text) = text
            .strip_prefix('-')
            .map_or((false, text), |text| (true, text));
        let text = text.strip_prefix('+').unwrap_or(text);
        let (radix, digits) = match text.strip_prefix("0x").or_else(|| text.strip_prefix("0X")) {
            Some(digits) => (16, digits),
            None if text.starts_with('0') => (8, text),
            None => (10, text),
        };
        let end = digits
            .find(|digit: char| !digit.is_digit(radix))
            .unwrap_or(digits.len());
        if end < digits.len() || text.is_empty() && !written.is_empty() {
            self.complaints.push(format!("{written}: invalid number"));
        }
        let number = digits[..end]
            .chars()
            .filter_map(|digit| digit.to_digit(radix))
            .fold(0_i128, |number, digit| {
                number
                    .saturating_mul(i128::from(radix))
                    .saturating_add(i128::from(digit))
            });
        let number = if is_negative { -number } else { number };
        i64::try_from(number).unwrap_or_else(|_| {
            self.complaints
                .push(format!("warning: {written}: Numerical result out of range"));
            if is_negative { i64::MIN } else { i64::MAX }
        })
    }

    fn decimal(&mut self) -> decimal::Decimal {
        let written = self.argument().unwrap_or("0").to_owned();
        let (number, rest) = decimal::read(written.as_bytes());
        if !rest.is_empty() || !written.bytes().any(|byte| byte.is_ascii_digit()) {
            self.complaints.push(format!("{written}: invalid number"));
        }
        number
    }
}

/// Returns a text as bash would have to read it.
fn quoted(text: &str) -> String {
    if text.is_empty() {
        return "''".to_owned();
    }
    let is_plain = |letter: char| letter.is_alphanumeric() || "_-./:=@%+".contains(letter);
    text.chars().fold(String::new(), |mut quoted, letter| {
        if !is_plain(letter) {
            quoted.push('\\');
        }
        quoted.push(letter);
        quoted
    })
}
