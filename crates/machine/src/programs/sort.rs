//! `sort`: lines in an order. The order is that of the locale, unless the variables ask for that of bytes.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        collation, decimal,
        decimal::Decimal,
        filter::{BufferedInput, Filter, Wants},
        options::{Opt, Options, flag, parse, value},
        wording,
    },
};

/// Exit status of everything that goes wrong.
const TROUBLE: i32 = 2;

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

/// Options that only the real one has.
const OTHERS: &str = "gimMRSTz batch-size buffer-size debug files0-from general-numeric-sort ignore-nonprinting \
                      month-sort parallel random-sort random-source sort temporary-directory zero-terminated";

/// `sort`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sort {
    keys: Vec<Key>,
    /// Divides the fields; blanks do where there is none.
    separator: Option<u8>,
    /// Whole lines that have the same keys are in reverse order, too.
    is_reversed: bool,
    /// Lines with the same keys stay as they are.
    is_stable: bool,
    /// Of lines with the same keys only the first one stays.
    is_unique: bool,
    /// It only looks whether the lines are in order, and may say where they are not.
    checks: Option<bool>,
    by_bytes: bool,
    output: Option<String>,
    /// The file that is read, for the message of a check.
    file: String,
    lines: BufferedInput,
}

/// What lines are ordered by: from a field and a character, both counted from 1, to others.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Key {
    from: (usize, usize),
    to: Option<(usize, usize)>,
    /// Letters of options, as for the whole program.
    order: String,
}

/// Where a line belongs by one of the keys.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Bytes(Vec<u8>),
    Text(collation::CollationKey),
    /// The unit, and the number in it.
    Number(i32, Decimal),
    /// What is no number, and the number behind it, again and again.
    Version(Vec<(Vec<u8>, u128)>),
}

impl Filter for Sort {
    const NAME: &'static str = "sort";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let options =
            parse(Self::NAME, arguments, OPTIONS, OTHERS, context).map_err(|_| TROUBLE)?;
        if let Err(wrong) = self.set(&options) {
            context.error_line(&format!("sort: {wrong}"));
            return Err(TROUBLE);
        }
        self.by_bytes = collation::is_by_bytes(context);
        // The real one looks at all files before it begins.
        for file in options.operands.iter().filter(|file| *file != "-") {
            if let Err(error) = context.read(file) {
                let problem = if error == FileError::IsAFolder {
                    "read failed"
                } else {
                    "cannot read"
                };
                context.error_line(&format!(
                    "sort: {problem}: {file}: {}",
                    wording::linux(error)
                ));
                return Err(TROUBLE);
            }
        }
        Ok(options.operands)
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file.unwrap_or("-").to_owned();
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.lines.add(bytes, Self::NAME, context)
    }

    fn end(&mut self, _context: &mut ProgramContext) {
        // The last line of one file does not join the first line of the next.
        if self.lines.bytes.0.last().is_some_and(|last| *last != b'\n') {
            self.lines.bytes.0.push(b'\n');
        }
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.lines.has_failed {
            return TROUBLE;
        }
        let bytes = std::mem::take(&mut self.lines.bytes.0);
        let mut lines: Vec<(Vec<Rank>, &[u8])> = bytes
            .split_inclusive(|byte| *byte == b'\n')
            .map(|line| (self.ranks(line), line))
            .collect();
        if let Some(speaks) = self.checks {
            return self.check(&lines, speaks, context);
        }
        lines.sort_by(|one, other| self.compare(one, other));
        if self.is_unique {
            lines.dedup_by(|one, other| self.compare(one, other) == Ordering::Equal);
        }
        let sorted: Vec<u8> = lines
            .into_iter()
            .flat_map(|(_, line)| line)
            .copied()
            .collect();
        match &self.output {
            None => context.write(&sorted),
            Some(file) => match context.open(file, false) {
                Ok(sink) => context.write_to(&sink, &sorted),
                Err(error) => {
                    context.error_line(&format!(
                        "sort: open failed: {file}: {}",
                        wording::linux(error)
                    ));
                    return TROUBLE;
                }
            },
        }
        0
    }
}

impl Sort {
    /// Takes the options.
    fn set(&mut self, options: &Options) -> Result<(), String> {
        let order: String = options
            .given
            .iter()
            .map(|(letter, _)| *letter)
            .filter(|letter| is_order(*letter))
            .collect();
        self.is_reversed = options.has('r');
        self.is_stable = options.has('s');
        self.is_unique = options.has('u');
        self.checks = if options.has('C') {
            Some(false)
        } else {
            options.has('c').then_some(true)
        };
        self.output = options.get('o').map(str::to_owned);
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
        for (_, written) in options.given.iter().filter(|(letter, _)| *letter == 'k') {
            let mut key = Key::read(written)?;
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

    fn ranks(&self, line: &[u8]) -> Vec<Rank> {
        let line = line.strip_suffix(b"\n").unwrap_or(line);
        let whole = Key {
            from: (1, 1),
            ..Key::default()
        };
        let last = Some(&whole).filter(|_| !self.is_unique && !self.is_stable);
        self.keys
            .iter()
            .chain(last)
            .map(|key| key.rank(key.part(line, self.separator), self.by_bytes))
            .collect()
    }

    fn compare(&self, one: &(Vec<Rank>, &[u8]), other: &(Vec<Rank>, &[u8])) -> Ordering {
        for (index, (one, other)) in one.0.iter().zip(&other.0).enumerate() {
            let is_reversed = self
                .keys
                .get(index)
                .map_or(self.is_reversed, |key| key.order.contains('r'));
            match one.cmp(other) {
                Ordering::Equal => {}
                order if is_reversed => return order.reverse(),
                order => return order,
            }
        }
        Ordering::Equal
    }

    fn check(
        &self,
        lines: &[(Vec<Rank>, &[u8])],
        speaks: bool,
        context: &mut ProgramContext,
    ) -> i32 {
        let is_wrong = |pair: &[(Vec<Rank>, &[u8])]| match self.compare(&pair[0], &pair[1]) {
            Ordering::Less => false,
            Ordering::Equal => self.is_unique,
            Ordering::Greater => true,
        };
        let Some(index) = lines.windows(2).position(is_wrong) else {
            return 0;
        };
        if speaks {
            let line = String::from_utf8_lossy(lines[index + 1].1);
            context.error(&format!(
                "sort: {}:{}: disorder: {line}",
                self.file,
                index + 2
            ));
        }
        1
    }
}

/// Returns true for an option that says how lines are compared.
fn is_order(letter: char) -> bool {
    "bdfhnrV".contains(letter)
}

impl Key {
    /// Reads a key such as `2`, `2,2n` or `1.3,1.5`.
    fn read(written: &str) -> Result<Self, String> {
        let position = |part: &str, problem: &str| {
            let digits = part.trim_end_matches(is_order);
            let (field, character) = digits.split_once('.').unwrap_or((digits, "0"));
            match (field.parse(), character.parse()) {
                (Ok(0), _) => Err(format!(
                    "field number is zero: invalid field specification ‘{written}’"
                )),
                (Ok(field), Ok(character)) => {
                    Ok(((field, character), part[digits.len()..].to_owned()))
                }
                _ => Err(format!("{problem}: invalid count at start of ‘{part}’")),
            }
        };
        let (from, to) = written
            .split_once(',')
            .map_or((written, None), |(from, to)| (from, Some(to)));
        let (from, order) = position(from, "invalid number at field start")?;
        let mut key = Self {
            from,
            to: None,
            order,
        };
        if let Some(to) = to {
            let (to, order) = position(to, "invalid number after ','")?;
            key.to = Some(to);
            key.order += &order;
        }
        Ok(key)
    }

    /// Returns the part of a line that the key means.
    fn part<'a>(&self, line: &'a [u8], separator: Option<u8>) -> &'a [u8] {
        let fields = fields(line, separator);
        let start = |field: usize| {
            let start = fields.get(field - 1).map_or(line.len(), |field| field.0);
            let blanks = line[start..]
                .iter()
                .take_while(|byte| is_blank(**byte))
                .count();
            if self.order.contains('b') {
                start + blanks
            } else {
                start
            }
        };
        let from = start(self.from.0).saturating_add(self.from.1.saturating_sub(1));
        let to = match self.to {
            None => line.len(),
            Some((field, 0)) => fields.get(field - 1).map_or(line.len(), |field| field.1),
            Some((field, character)) => start(field).saturating_add(character),
        };
        line.get(from..to.min(line.len())).unwrap_or_default()
    }

    fn rank(&self, part: &[u8], by_bytes: bool) -> Rank {
        let has = |letter| self.order.contains(letter);
        if has('n') || has('h') {
            let (number, rest) = decimal::read(part);
            let units = b"KMGTPEZY";
            let unit = rest.first().and_then(|letter| {
                units
                    .iter()
                    .position(|unit| *unit == letter.to_ascii_uppercase())
            });
            let unit = unit
                .filter(|_| has('h') && number != 0)
                .map_or(0, |unit| unit as i32 + 1);
            return Rank::Number(if number < 0 { -unit } else { unit }, number);
        }
        if has('V') {
            return Rank::Version(version(part));
        }
        let mut part = part.to_vec();
        if has('d') {
            part.retain(|byte| is_blank(*byte) || byte.is_ascii_alphanumeric());
        }
        if has('f') {
            part.make_ascii_uppercase();
        }
        if by_bytes {
            Rank::Bytes(part)
        } else {
            Rank::Text(collation::place(&String::from_utf8_lossy(&part)))
        }
    }
}

fn is_blank(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t')
}

/// Returns start and end of each field of a line. Blanks that divide fields belong to the one behind them.
fn fields(line: &[u8], separator: Option<u8>) -> Vec<(usize, usize)> {
    let mut start = 0;
    let mut field = |part: &[u8], gap: usize| {
        let field = (start, start + part.len());
        start = field.1 + gap;
        field
    };
    match separator {
        Some(separator) => line
            .split(|byte| *byte == separator)
            .map(|part| field(part, 1))
            .collect(),
        None => line
            .chunk_by(|one, next| is_blank(*one) || !is_blank(*next))
            .map(|part| field(part, 0))
            .collect(),
    }
}

/// Divides a text into what is no number and the numbers behind it.
fn version(text: &[u8]) -> Vec<(Vec<u8>, u128)> {
    let mut parts = Vec::new();
    for piece in text.chunk_by(|one, next| !one.is_ascii_digit() || next.is_ascii_digit()) {
        let (words, digits) = piece.split_at(
            piece
                .iter()
                .take_while(|byte| !byte.is_ascii_digit())
                .count(),
        );
        let add = |number: u128, digit: &u8| {
            number
                .saturating_mul(10)
                .saturating_add(u128::from(digit - b'0'))
        };
        parts.push((words.to_vec(), digits.iter().fold(0, add)));
    }
    parts
}
