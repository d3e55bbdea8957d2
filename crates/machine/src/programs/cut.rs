//! `cut`: parts of each line, by bytes, characters or fields.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{flag, parse, value},
    },
};

/// `cut`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Cut {
    /// The letter of the option: `b`, `c` or `f`.
    unit: char,
    /// First and last number of each part, counted from 1.
    ranges: Vec<(usize, usize)>,
    /// Everything else is meant.
    is_inverted: bool,
    delimiter: char,
    /// Stands between the parts.
    output_delimiter: Option<String>,
    /// Lines without a delimiter are left out.
    is_strict: bool,
}

impl Filter for Cut {
    const NAME: &'static str = "cut";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            value('b', "bytes"),
            value('c', "characters"),
            value('f', "fields"),
            value('d', "delimiter"),
            flag('n', ""),
            flag('s', "only-delimited"),
            flag('C', "complement").only_named(),
            value('O', "output-delimiter").only_named(),
        ];
        let options = parse(Self::NAME, arguments, &known, "z", context)?;
        let lists: Vec<_> = options
            .given
            .iter()
            .filter(|(letter, _)| matches!(letter, 'b' | 'c' | 'f'))
            .collect();
        let result = match lists[..] {
            [] => Err("you must specify a list of bytes, characters, or fields"),
            [(unit, list)] => {
                self.unit = *unit;
                ranges(list)
            }
            _ => Err("only one type of list may be specified"),
        };
        let mut delimiter = options.get('d').unwrap_or("\t").chars();
        self.delimiter = delimiter.next().unwrap_or('\0');
        let result = match result {
            Ok(_) if delimiter.next().is_some() => Err("the delimiter must be a single character"),
            Ok(_) if self.unit != 'f' && options.has('d') => {
                Err("an input delimiter may be specified only when operating on fields")
            }
            Ok(_) if self.unit != 'f' && options.has('s') => {
                Err("suppressing non-delimited lines makes sense\n\tonly when operating on fields")
            }
            result => result,
        };
        match result {
            Ok(ranges) => self.ranges = ranges,
            Err(wrong) => {
                context.error_line(&format!(
                    "cut: {wrong}\nTry 'cut --help' for more information."
                ));
                return Err(1);
            }
        }
        self.is_inverted = options.has('C');
        self.is_strict = options.has('s');
        self.output_delimiter = options.get('O').map(str::to_owned);
        Ok(options.operands)
    }

    fn decodes_input(&self) -> bool {
        self.unit != 'b'
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let mut cut = Vec::with_capacity(bytes.len());
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            if self.unit == 'b' {
                self.join(line.iter().map(std::slice::from_ref), b"", &mut cut);
            } else {
                let text = String::from_utf8_lossy(line);
                if self.unit == 'c' {
                    let mut buffer = [0; 4];
                    let characters: Vec<Vec<u8>> = text
                        .chars()
                        .map(|character| character.encode_utf8(&mut buffer).as_bytes().to_vec())
                        .collect();
                    self.join(characters.iter().map(Vec::as_slice), b"", &mut cut);
                } else if text.contains(self.delimiter) {
                    let delimiter = self.delimiter.to_string();
                    self.join(
                        text.split(self.delimiter).map(str::as_bytes),
                        delimiter.as_bytes(),
                        &mut cut,
                    );
                } else if self.is_strict {
                    continue;
                } else {
                    cut.extend(line);
                }
            }
            cut.push(b'\n');
        }
        context.write(&cut);
        Wants::More
    }
}

impl Cut {
    /// Adds the parts of a line that are meant.
    fn join<'a>(&self, parts: impl Iterator<Item = &'a [u8]>, between: &[u8], cut: &mut Vec<u8>) {
        let range_of = |number: usize| {
            self.ranges
                .iter()
                .position(|(first, last)| (*first..=*last).contains(&number))
        };
        let mut before = None;
        for (index, part) in parts.enumerate() {
            let range = range_of(index + 1);
            if range.is_some() == self.is_inverted {
                continue;
            }
            // Bytes of one range have nothing between them.
            match &self.output_delimiter {
                _ if before.is_none() => {}
                Some(delimiter) if self.unit == 'f' || before != Some(range) => {
                    cut.extend(delimiter.as_bytes())
                }
                _ => cut.extend(between),
            }
            cut.extend(part);
            before = Some(range);
        }
    }
}

/// Reads a list such as `1,3-5,7-`. Ranges that touch become one.
fn ranges(list: &str) -> Result<Vec<(usize, usize)>, &'static str> {
    const INVALID: &str = "invalid byte, character or field list";
    let number = |digits: &str, default: usize| match digits {
        "" => Ok(default),
        digits => digits.parse().map_err(|_| INVALID),
    };
    let mut ranges = Vec::new();
    for part in list.split([',', ' ']) {
        let (first, last) = match part.split_once('-') {
            Some(("", "")) => return Err("invalid range with no endpoint: -"),
            Some((first, last)) => (number(first, 1)?, number(last, usize::MAX)?),
            None => {
                let number = number(part, 0)?;
                (number, number)
            }
        };
        match (first, last) {
            (0, _) => return Err("fields and positions are numbered from 1"),
            _ if first > last => return Err("invalid decreasing range"),
            range => ranges.push(range),
        }
    }
    ranges.sort_unstable();
    ranges.dedup_by(|next, one| {
        let overlaps = next.0 <= one.1;
        if overlaps {
            one.1 = one.1.max(next.1);
        }
        overlaps
    });
    Ok(ranges)
}
