//! `cut`: selects bytes, characters, or fields from each line.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{Options, flag, parse, value},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Cut {
    /// The unit for positions in `ranges`: `b` for bytes, `c` for characters, or `f` for fields.
    unit: char,
    /// The selected positions, as sorted, inclusive, 1-based ranges.
    ranges: Vec<(usize, usize)>,
    /// Whether to select everything outside `ranges` instead (`--complement`).
    is_inverted: bool,
    delimiter: char,
    output_delimiter: Option<String>,
    /// Whether to skip lines that don't contain the delimiter (`-s`).
    #[serde(rename = "is_strict")]
    only_delimited: bool,
}

impl Filter for Cut {
    const NAME: &'static str = "cut";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            value('b', "bytes"),
            value('c', "characters"),
            value('f', "fields"),
            value('d', "delimiter"),
            flag('n', ""),
            flag('s', "only-delimited"),
            flag('C', "complement").long_only(),
            value('O', "output-delimiter").long_only(),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        if let Err(message) = self.configure(&options) {
            context.print_error_line(&format!(
                "cut: {message}\nTry 'cut --help' for more information."
            ));
            return Err(1);
        }
        Ok(options.operands)
    }

    fn decodes_input(&self) -> bool {
        self.unit != 'b'
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let mut output = Vec::with_capacity(bytes.len());
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            if self.unit == 'b' {
                self.select(line.iter().map(std::slice::from_ref), b"", &mut output);
            } else {
                let text = String::from_utf8_lossy(line);
                if self.unit == 'c' {
                    let characters = text.char_indices().map(|(start, character)| {
                        &text.as_bytes()[start..start + character.len_utf8()]
                    });
                    self.select(characters, b"", &mut output);
                } else if text.contains(self.delimiter) {
                    let fields = text.split(self.delimiter).map(str::as_bytes);
                    self.select(fields, self.delimiter.to_string().as_bytes(), &mut output);
                } else if self.only_delimited {
                    continue;
                } else {
                    output.extend(line);
                }
            }
            output.push(b'\n');
        }
        context.write(&output);
        Wants::MoreInput
    }
}

impl Cut {
    fn configure(&mut self, options: &Options) -> Result<(), &'static str> {
        let lists: Vec<_> = options
            .occurrences
            .iter()
            .filter(|(letter, _)| matches!(letter, 'b' | 'c' | 'f'))
            .collect();
        let (unit, list) = match lists[..] {
            [] => return Err("you must specify a list of bytes, characters, or fields"),
            [option] => option,
            _ => return Err("only one type of list may be specified"),
        };
        self.unit = *unit;
        self.ranges = parse_ranges(list)?;

        let mut delimiter = options.get('d').unwrap_or("\t").chars();
        self.delimiter = delimiter.next().unwrap_or('\0');
        if delimiter.next().is_some() {
            return Err("the delimiter must be a single character");
        }
        if self.unit != 'f' && options.has('d') {
            return Err("an input delimiter may be specified only when operating on fields");
        }
        if self.unit != 'f' && options.has('s') {
            return Err(
                "suppressing non-delimited lines makes sense\n\tonly when operating on fields",
            );
        }

        self.is_inverted = options.has('C');
        self.only_delimited = options.has('s');
        self.output_delimiter = options.get('O').map(str::to_owned);
        Ok(())
    }

    /// Appends the selected `parts` of a line to `output`. They're joined by the
    /// `--output-delimiter` value if there is one, or by `separator` otherwise.
    fn select<'a>(
        &self,
        parts: impl Iterator<Item = &'a [u8]>,
        separator: &[u8],
        output: &mut Vec<u8>,
    ) {
        let mut previous_range = None;
        for (index, part) in parts.enumerate() {
            let range = self
                .ranges
                .iter()
                .position(|(first, last)| (*first..=*last).contains(&(index + 1)));
            if range.is_some() == self.is_inverted {
                continue;
            }

            if let Some(previous_range) = previous_range {
                // When cutting bytes or characters, the output delimiter goes only between ranges.
                match &self.output_delimiter {
                    Some(delimiter) if self.unit == 'f' || previous_range != range => {
                        output.extend(delimiter.as_bytes());
                    }
                    _ => output.extend(separator),
                }
            }
            output.extend(part);
            previous_range = Some(range);
        }
    }
}

/// Parses a list such as `1,3-5,7-` into sorted ranges, merging any that overlap.
fn parse_ranges(list: &str) -> Result<Vec<(usize, usize)>, &'static str> {
    const INVALID: &str = "invalid byte, character or field list";
    let parse_or = |digits: &str, default: usize| match digits {
        "" => Ok(default),
        digits => digits.parse().map_err(|_| INVALID),
    };

    let mut ranges = Vec::new();
    for part in list.split([',', ' ']) {
        let (first, last) = match part.split_once('-') {
            Some(("", "")) => return Err("invalid range with no endpoint: -"),
            Some((first, last)) => (parse_or(first, 1)?, parse_or(last, usize::MAX)?),
            None => {
                let position = parse_or(part, 0)?;
                (position, position)
            }
        };
        if first == 0 {
            return Err("fields and positions are numbered from 1");
        }
        if first > last {
            return Err("invalid decreasing range");
        }
        ranges.push((first, last));
    }

    ranges.sort_unstable();
    ranges.dedup_by(|(next_first, next_last), (_, last)| {
        let overlaps = next_first <= last;
        if overlaps {
            *last = (*last).max(*next_last);
        }
        overlaps
    });
    Ok(ranges)
}
