//! `sort`: sorts lines.
//!
//! Text is compared using the locale's collation order, or byte by byte if the environment selects
//! the `C` or `POSIX` locale.

use std::{cmp::Ordering, ops::Range};

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        collation,
        decimal::{self, Decimal},
        filter::{BufferedInput, Filter, Wants},
        options::{Opt, Options, flag, parse, value},
        wording,
    },
};

/// The exit status for errors. Status 1 is reserved for when `-c` finds unsorted input.
const EXIT_ERROR: i32 = 2;

/// The size suffixes that `-h` recognizes, from smallest to largest.
const SIZE_SUFFIXES: &[u8] = b"KMGTPEZY";

const OPTIONS: &[Opt] = &[
    flag('b', "ignore-leading-blanks"),
    flag('d', "dictionary-order"),
    flag('f', "ignore-case"),
    flag('h', "human-numeric-sort"),
    flag('n', "numeric-sort"),
    flag('r', "reverse"),
    flag('V', "version-sort"),
    flag('s', "stable"),
    flag('u', "unique"),
    flag('c', "check"),
    flag('C', ""),
    flag('m', "merge"),
    value('k', "key"),
    value('o', "output"),
    value('t', "field-separator"),
];

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sort {
    keys: Vec<Key>,
    /// The field separator (`-t`). If it's `None`, fields are separated by spaces and tabs.
    separator: Option<u8>,
    /// Whether to reverse the whole-line comparison that breaks ties (`-r`). This doesn't affect
    /// sort keys, which are reversed only if their own `Key::order` contains `r`.
    is_reversed: bool,
    /// Whether lines with equal keys stay in their input order (`-s`).
    is_stable: bool,
    /// Whether to keep only the first of several lines with equal keys (`-u`).
    is_unique: bool,
    /// `Some` if the input should be checked instead of sorted. `Some(true)` (`-c`) reports the
    /// first out-of-order line, and `Some(false)` (`-C`) prints nothing.
    #[serde(rename = "checks")]
    check_mode: Option<bool>,
    /// Whether to compare bytes instead of using the locale's collation order.
    by_bytes: bool,
    #[serde(rename = "output")]
    output_file: Option<String>,
    /// The name of the file being read, which `-c` prints when a line is out of order.
    file: String,
    #[serde(rename = "lines")]
    buffer: BufferedInput,
}

/// A sort key, as given to `-k`. Positions are 1-based `(field, character)` pairs. A character
/// position of 0 means the start of the field in `from`, or the end of the field in `to`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Key {
    from: (usize, usize),
    /// The inclusive end of the key, or `None` for the end of the line.
    to: Option<(usize, usize)>,
    /// The ordering options for this key as a string of letters, such as `nr` for reverse numeric.
    order: String,
}

/// A sort key's value for one line, precomputed so that it can be compared with `Ord`.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Bytes(Vec<u8>),
    Text(collation::CollationKey),
    /// A number, as `(suffix rank, value)`. The rank is 1 for `K`, 2 for `M`, and so on, or 0
    /// without `-h`. Comparing the rank first puts `900K` before `1M`.
    Number(i32, Decimal),
    /// A version string split into `(text, number)` pairs, such as `("v", 1), (".", 10)`.
    Version(Vec<(Vec<u8>, u128)>),
}

struct RankedLine<'a> {
    ranks: Vec<Rank>,
    /// The line, including its newline.
    text: &'a [u8],
}

impl Filter for Sort {
    const NAME: &'static str = "sort";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let options = parse(Self::NAME, arguments, OPTIONS, context).map_err(|_| EXIT_ERROR)?;
        if let Err(message) = self.configure(&options) {
            context.print_error_line(&format!("sort: {message}"));
            return Err(EXIT_ERROR);
        }
        self.by_bytes = collation::uses_byte_order(context);

        // The real `sort` checks that every file is readable before it starts.
        for file in options
            .operands
            .iter()
            .filter(|file| !matches!(file.as_str(), "-" | "/dev/stdin"))
        {
            if let Err(error) = context.read(file) {
                let problem = if error == FileError::IsADirectory {
                    "read failed"
                } else {
                    "cannot read"
                };
                context.print_error_line(&format!(
                    "sort: {problem}: {file}: {}",
                    wording::linux_error(error)
                ));
                return Err(EXIT_ERROR);
            }
        }
        Ok(options.operands)
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file.unwrap_or("-").to_owned();
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.buffer.add(bytes, Self::NAME, context)
    }

    fn end_input(&mut self, _context: &mut ProgramContext) {
        // Keep an unterminated last line from running into the next file's first line.
        let bytes = &mut self.buffer.bytes.0;
        if bytes.last().is_some_and(|last| *last != b'\n') {
            bytes.push(b'\n');
        }
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.buffer.has_failed {
            return EXIT_ERROR;
        }

        let input = std::mem::take(&mut self.buffer.bytes.0);
        let mut lines: Vec<RankedLine> = input
            .split_inclusive(|byte| *byte == b'\n')
            .map(|text| RankedLine {
                ranks: self.ranks(text),
                text,
            })
            .collect();
        if let Some(reports_disorder) = self.check_mode {
            return self.check(&lines, reports_disorder, context);
        }

        lines.sort_by(|a, b| self.compare(a, b));
        if self.is_unique {
            lines.dedup_by(|a, b| self.compare(a, b) == Ordering::Equal);
        }

        let sorted: Vec<u8> = lines.iter().flat_map(|line| line.text).copied().collect();
        match &self.output_file {
            None => context.write(&sorted),
            Some(file) => match context.open_output(file, false) {
                Ok(sink) => context.write_to(&sink, &sorted),
                Err(error) => {
                    context.print_error_line(&format!(
                        "sort: open failed: {file}: {}",
                        wording::linux_error(error)
                    ));
                    return EXIT_ERROR;
                }
            },
        }
        0
    }
}

impl Sort {
    fn configure(&mut self, options: &Options) -> Result<(), String> {
        self.is_reversed = options.has('r');
        self.is_stable = options.has('s');
        self.is_unique = options.has('u');
        self.check_mode = if options.has('C') {
            Some(false)
        } else {
            options.has('c').then_some(true)
        };
        self.output_file = options.get('o').map(str::to_owned);
        self.separator = match options.get('t').map(str::as_bytes) {
            None => None,
            Some([]) => return Err("empty tab".to_owned()),
            Some([separator]) => Some(*separator),
            Some(_) => {
                return Err(format!(
                    "multi-character tab ‘{}’",
                    options.get('t').unwrap_or_default()
                ));
            }
        };

        // A key with no ordering options of its own inherits the global ones.
        let order: String = options
            .occurrences
            .iter()
            .map(|(letter, _)| *letter)
            .filter(|letter| is_ordering_option(*letter))
            .collect();
        for (_, spec) in options
            .occurrences
            .iter()
            .filter(|(letter, _)| *letter == 'k')
        {
            let mut key = Key::parse(spec)?;
            if key.order.is_empty() {
                key.order.clone_from(&order);
            }
            self.keys.push(key);
        }
        if self.keys.is_empty() {
            self.keys.push(Key {
                from: (1, 1),
                to: None,
                order,
            });
        }
        Ok(())
    }

    /// Returns the values to sort `line` by, one per sort key. Unless `-u` or `-s` is set, the
    /// whole line is added as a final tiebreaker.
    fn ranks(&self, line: &[u8]) -> Vec<Rank> {
        let line = line.strip_suffix(b"\n").unwrap_or(line);
        let whole_line = Key {
            from: (1, 1),
            ..Key::default()
        };
        let tiebreaker = (!self.is_unique && !self.is_stable).then_some(&whole_line);
        self.keys
            .iter()
            .chain(tiebreaker)
            .map(|key| key.rank(key.extract(line, self.separator), self.by_bytes))
            .collect()
    }

    fn compare(&self, a: &RankedLine, b: &RankedLine) -> Ordering {
        for (index, (a, b)) in a.ranks.iter().zip(&b.ranks).enumerate() {
            let is_reversed = self
                .keys
                .get(index)
                .map_or(self.is_reversed, |key| key.order.contains('r'));
            match a.cmp(b) {
                Ordering::Equal => {}
                order if is_reversed => return order.reverse(),
                order => return order,
            }
        }
        Ordering::Equal
    }

    /// Returns exit status 0 if `lines` are already sorted, and 1 otherwise. If `reports_disorder`
    /// is set, also prints the first out-of-order line.
    fn check(
        &self,
        lines: &[RankedLine],
        reports_disorder: bool,
        context: &mut ProgramContext,
    ) -> i32 {
        let is_out_of_order = |pair: &[RankedLine]| match self.compare(&pair[0], &pair[1]) {
            Ordering::Less => false,
            Ordering::Equal => self.is_unique,
            Ordering::Greater => true,
        };
        let Some(index) = lines.windows(2).position(is_out_of_order) else {
            return 0;
        };

        if reports_disorder {
            let line = String::from_utf8_lossy(lines[index + 1].text);
            context.print_error(&format!(
                "sort: {}:{}: disorder: {line}",
                self.file,
                index + 2
            ));
        }
        1
    }
}

fn is_ordering_option(letter: char) -> bool {
    "bdfhnrV".contains(letter)
}

impl Key {
    /// Parses a `-k` sort key, such as `2`, `2,2n`, or `1.3,1.5`.
    fn parse(spec: &str) -> Result<Self, String> {
        let parse_position = |part: &str, error_prefix: &str| {
            let digits = part.trim_end_matches(is_ordering_option);
            let (field, character) = digits.split_once('.').unwrap_or((digits, "0"));
            match (field.parse(), character.parse()) {
                (Ok(0), _) => Err(format!(
                    "field number is zero: invalid field specification ‘{spec}’"
                )),
                (Ok(field), Ok(character)) => {
                    Ok(((field, character), part[digits.len()..].to_owned()))
                }
                _ => Err(format!(
                    "{error_prefix}: invalid count at start of ‘{part}’"
                )),
            }
        };

        let (start, end) = match spec.split_once(',') {
            Some((start, end)) => (start, Some(end)),
            None => (spec, None),
        };
        let (from, order) = parse_position(start, "invalid number at field start")?;
        let mut key = Self {
            from,
            to: None,
            order,
        };
        if let Some(end) = end {
            let (to, order) = parse_position(end, "invalid number after ','")?;
            key.to = Some(to);
            key.order += &order;
        }
        Ok(key)
    }

    fn extract<'a>(&self, line: &'a [u8], separator: Option<u8>) -> &'a [u8] {
        let fields = field_ranges(line, separator);
        let field_start = |field: usize| {
            let start = fields
                .get(field - 1)
                .map_or(line.len(), |range| range.start);
            if self.order.contains('b') {
                let whitespace = line[start..].iter().take_while(|byte| is_blank(**byte));
                start + whitespace.count()
            } else {
                start
            }
        };

        let (field, character) = self.from;
        let start = field_start(field).saturating_add(character.saturating_sub(1));
        let end = match self.to {
            None => line.len(),
            Some((field, 0)) => fields.get(field - 1).map_or(line.len(), |range| range.end),
            Some((field, character)) => field_start(field).saturating_add(character),
        };
        line.get(start..end.min(line.len())).unwrap_or_default()
    }

    fn rank(&self, text: &[u8], by_bytes: bool) -> Rank {
        let has = |letter| self.order.contains(letter);
        if has('n') || has('h') {
            let (number, rest) = decimal::parse_prefix(text);
            let magnitude = if has('h') && number != 0 {
                suffix_magnitude(rest)
            } else {
                0
            };
            return Rank::Number(if number < 0 { -magnitude } else { magnitude }, number);
        }
        if has('V') {
            return Rank::Version(split_version(text));
        }

        let mut text = text.to_vec();
        if has('d') {
            text.retain(|byte| is_blank(*byte) || byte.is_ascii_alphanumeric());
        }
        if has('f') {
            text.make_ascii_uppercase();
        }
        if by_bytes {
            Rank::Bytes(text)
        } else {
            Rank::Text(collation::collation_key(&String::from_utf8_lossy(&text)))
        }
    }
}

fn is_blank(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t')
}

/// Returns 1 if `text` starts with `K`, 2 for `M`, and so on, or 0 if it has no size suffix.
fn suffix_magnitude(text: &[u8]) -> i32 {
    let Some(letter) = text.first() else {
        return 0;
    };
    SIZE_SUFFIXES
        .iter()
        .position(|suffix| *suffix == letter.to_ascii_uppercase())
        .map_or(0, |index| index as i32 + 1)
}

/// Returns the byte range of each field in `line`. Without a separator, a field includes the
/// whitespace before it.
fn field_ranges(line: &[u8], separator: Option<u8>) -> Vec<Range<usize>> {
    let mut start = 0;
    let mut next_range = |field: &[u8], separator_len: usize| {
        let range = start..start + field.len();
        start = range.end + separator_len;
        range
    };
    match separator {
        Some(separator) => line
            .split(|byte| *byte == separator)
            .map(|field| next_range(field, 1))
            .collect(),
        None => line
            .chunk_by(|byte, next| is_blank(*byte) || !is_blank(*next))
            .map(|field| next_range(field, 0))
            .collect(),
    }
}

/// Splits a version string into `(text, number)` pairs. For example, `v1.10` becomes `("v", 1)` and
/// `(".", 10)`.
fn split_version(version: &[u8]) -> Vec<(Vec<u8>, u128)> {
    let mut parts = Vec::new();
    for part in version.chunk_by(|byte, next| !byte.is_ascii_digit() || next.is_ascii_digit()) {
        let text_len = part
            .iter()
            .take_while(|byte| !byte.is_ascii_digit())
            .count();
        let (text, digits) = part.split_at(text_len);
        let number = digits.iter().fold(0_u128, |number, digit| {
            number
                .saturating_mul(10)
                .saturating_add(u128::from(digit - b'0'))
        });
        parts.push((text.to_vec(), number));
    }
    parts
}
