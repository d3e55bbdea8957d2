//! `od`: dumps bytes in octal, hexadecimal, or decimal, or as characters.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse, value},
    },
};

const BYTES_PER_LINE: usize = 16;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Od {
    /// The offset column's radix (`-A`): `o` (octal), `x` (hex), `d` (decimal), or `n` (no column).
    radix: char,
    #[serde(rename = "forms")]
    types: Vec<OutputType>,
    /// The number of input bytes to skip (`-j`).
    #[serde(rename = "skipped")]
    skip: usize,
    /// The maximum number of bytes to dump (`-N`).
    length: Option<usize>,
    /// Whether to print repeated lines instead of replacing them with `*` (`-v`).
    #[serde(rename = "shows_all")]
    shows_duplicates: bool,
    /// Whether at least one input was opened successfully, even if it was empty.
    #[serde(rename = "has_begun")]
    has_input: bool,
    #[serde(rename = "kept")]
    buffer: BufferedInput,
}

/// One output format, as selected by `-t`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct OutputType {
    /// The format letter: `o` for octal, `x` for hexadecimal, `d` for signed decimal, `u` for
    /// unsigned decimal, or `c` for characters.
    kind: char,
    /// The number of bytes per value: 1, 2, 4, or 8.
    size: usize,
    /// Whether to end each row with its bytes as printable characters (the `z` suffix in `-t x1z`).
    has_text: bool,
}

impl Filter for Od {
    const NAME: &'static str = "od";
    const BY_LINES: bool = false;
    const OPENS_DIRECTORIES: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            value('A', "address-radix"),
            value('t', "format"),
            value('N', "read-bytes"),
            value('j', "skip-bytes"),
            flag('v', "output-duplicates"),
            flag('b', ""),
            flag('c', ""),
            flag('d', ""),
            flag('o', ""),
            flag('x', ""),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.radix = options
            .get('A')
            .and_then(|radix| radix.chars().next())
            .unwrap_or('o');
        self.shows_duplicates = options.has('v');
        let number = |letter| options.get(letter).and_then(|number| number.parse().ok());
        self.skip = number('j').unwrap_or(0);
        self.length = number('N');

        for (letter, argument) in &options.occurrences {
            let spec = match letter {
                't' => argument.as_str(),
                'b' => "o1",
                'c' => "c",
                'd' => "u2",
                'o' => "o2",
                'x' => "x2",
                _ => continue,
            };
            let Some(types) = parse_types(spec) else {
                return Err(context.report_unsupported(&format!("od -t {spec}")));
            };
            self.types.extend(types);
        }
        if self.types.is_empty() {
            self.types.push(OutputType {
                kind: 'o',
                size: 2,
                has_text: false,
            });
        }

        let size = self.types[0].size;
        if self.types.iter().any(|other| other.size != size) {
            return Err(context.report_unsupported("od with output types of different sizes"));
        }
        Ok(options.operands)
    }

    fn start_input(&mut self, _file: Option<&str>, _context: &mut ProgramContext) {
        self.has_input = true;
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.buffer
            .add_up_to((self.skip, self.length), bytes, Self::NAME, context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.buffer.has_failed || !self.has_input {
            return 1;
        }
        let input = std::mem::take(&mut self.buffer.bytes.0);
        let rest = input.get(self.skip..).unwrap_or_default();
        let length = self.length.unwrap_or(usize::MAX).min(rest.len());
        context.print(&self.dump(&rest[..length]));
        0
    }
}

impl Od {
    fn dump(&self, bytes: &[u8]) -> String {
        let width = self.types.iter().map(OutputType::width).max().unwrap_or(0);
        let mut output = String::new();
        let mut previous_line = None;
        let mut is_eliding = false;

        for (index, line) in bytes.chunks(BYTES_PER_LINE).enumerate() {
            let is_duplicate = previous_line == Some(line);
            previous_line = Some(line);
            if is_duplicate && line.len() == BYTES_PER_LINE && !self.shows_duplicates {
                if !is_eliding {
                    output += "*\n";
                }
                is_eliding = true;
                continue;
            }
            is_eliding = false;

            // Each type gets its own row, but only the first row shows the offset.
            let mut prefix = self.format_offset(self.skip + index * BYTES_PER_LINE);
            for output_type in &self.types {
                output += &prefix;
                output += &output_type.format_row(line, width);
                output.push('\n');
                prefix = " ".repeat(prefix.len());
            }
        }

        if self.radix != 'n' {
            output += &(self.format_offset(self.skip + bytes.len()) + "\n");
        }
        output
    }

    fn format_offset(&self, offset: usize) -> String {
        match self.radix {
            'n' => String::new(),
            'x' => format!("{offset:06x}"),
            'd' => format!("{offset:07}"),
            _ => format!("{offset:07o}"),
        }
    }
}

/// Parses a `-t` value such as `x1z` or `o2`. Returns `None` if it includes an unsupported type.
fn parse_types(spec: &str) -> Option<Vec<OutputType>> {
    let mut types = Vec::new();
    let mut chars = spec.chars().peekable();
    while let Some(kind) = chars.next() {
        if !"oxduc".contains(kind) {
            return None;
        }
        let size = if kind == 'c' {
            1
        } else {
            match chars.next_if(|size| matches!(size, '1' | '2' | '4' | '8' | 'C')) {
                Some('C') => 1,
                Some(digit) => digit.to_digit(10)? as usize,
                None => 4,
            }
        };
        let has_text = chars.next_if_eq(&'z').is_some();
        types.push(OutputType {
            kind,
            size,
            has_text,
        });
    }
    Some(types)
}

impl OutputType {
    /// Returns the maximum width of a formatted value of this type, in characters.
    fn width(&self) -> usize {
        // Each array lists the widths of 1-, 2-, 4-, and 8-byte values.
        let widths = match self.kind {
            'x' => [2, 4, 8, 16],
            'o' => [3, 6, 11, 22],
            'u' => [3, 5, 10, 20],
            'd' => [4, 6, 11, 20],
            _ => [3; 4],
        };
        widths[self.size.trailing_zeros() as usize]
    }

    fn format_row(&self, line: &[u8], width: usize) -> String {
        let mut row: String = line
            .chunks(self.size)
            .map(|bytes| format!(" {:>width$}", self.format_value(bytes)))
            .collect();
        if self.has_text {
            let text = line.iter().map(|byte| {
                if matches!(byte, b' '..=b'~') {
                    char::from(*byte)
                } else {
                    '.'
                }
            });
            let row_width = BYTES_PER_LINE / self.size * (width + 1);
            row = format!("{row:<row_width$}  >{}<", text.collect::<String>());
        }
        row
    }

    /// Formats `bytes` as a single little-endian value.
    fn format_value(&self, bytes: &[u8]) -> String {
        let number = bytes
            .iter()
            .rev()
            .fold(0_u64, |number, byte| number << 8 | u64::from(*byte));
        let width = self.width();
        match self.kind {
            'x' => format!("{number:0width$x}"),
            'o' => format!("{number:0width$o}"),
            'u' => number.to_string(),
            'd' => {
                // Sign-extend the value to 64 bits.
                let unused_bits = 64 - 8 * self.size as u32;
                ((number << unused_bits) as i64 >> unused_bits).to_string()
            }
            _ => format_character(bytes[0]),
        }
    }
}

/// Formats a byte for `od -c`: as a printable character, a C escape, or three octal digits.
fn format_character(byte: u8) -> String {
    let escape = match byte {
        0 => "\\0",
        7 => "\\a",
        8 => "\\b",
        b'\t' => "\\t",
        b'\n' => "\\n",
        11 => "\\v",
        12 => "\\f",
        b'\r' => "\\r",
        b' '..=b'~' => return char::from(byte).to_string(),
        _ => return format!("{byte:03o}"),
    };
    escape.to_owned()
}
