//! `tr`: translates, deletes, or squeezes bytes.

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{Options, flag, parse_before_command},
    },
};

/// The maximum repeat count `N` in `[x*N]`. It's capped because there are only 256 byte values.
const MAX_REPEAT: usize = 256;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Tr {
    /// A 256-entry table that maps each byte to its replacement. Empty if nothing is translated.
    table: Bytes,
    #[serde(rename = "removed")]
    deleted: Bytes,
    /// The bytes to squeeze (`-s`). A run of the same byte from this set is printed only once.
    #[serde(rename = "joined")]
    squeezed: Bytes,
    /// The most recent output byte, used to squeeze a run that spans two chunks of input.
    last: Option<u8>,
}

impl Filter for Tr {
    const NAME: &'static str = "tr";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('c', "complement"),
            flag('C', ""),
            flag('d', "delete"),
            flag('s', "squeeze-repeats"),
            flag('t', "truncate-set1"),
        ];
        // Options end at the first set, so the second one can start with a hyphen.
        let options = parse_before_command(Self::NAME, arguments, &supported, context)?;
        if let Err(message) = self.configure(&options) {
            context.print_error_line(&format!("tr: {message}"));
            return Err(1);
        }
        Ok(Vec::new())
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let mut output = Vec::with_capacity(bytes.len());
        for byte in bytes.iter().filter(|byte| !self.deleted.0.contains(byte)) {
            let translated = *self.table.0.get(usize::from(*byte)).unwrap_or(byte);
            if self.last != Some(translated) || !self.squeezed.0.contains(&translated) {
                output.push(translated);
            }
            self.last = Some(translated);
        }
        context.write(&output);
        Wants::MoreInput
    }
}

impl Tr {
    /// Builds the translation table and the sets of bytes to delete and squeeze. Returns an error
    /// message if the operands are invalid.
    fn configure(&mut self, options: &Options) -> Result<(), String> {
        let deletes = options.has('d');
        let squeezes = options.has('s');
        let (first, second) = split_operands(&options.operands, deletes, squeezes)
            .map_err(|message| format!("{message}\nTry 'tr --help' for more information."))?;

        let mut from = parse_set(first, 0)?;
        if options.has('c') || options.has('C') {
            from = (0..=u8::MAX).filter(|byte| !from.contains(byte)).collect();
        }
        let to = second
            .map(|second| parse_set(second, from.len()))
            .transpose()?;

        if deletes {
            self.deleted = Bytes(from);
            if squeezes {
                self.squeezed = Bytes(to.unwrap_or_default());
            }
            return Ok(());
        }
        let Some(mut to) = to else {
            self.squeezed = Bytes(from);
            return Ok(());
        };

        if options.has('t') {
            from.truncate(to.len());
        }
        if to.len() < from.len() {
            // Pad the second set by repeating its last byte.
            let Some(&last) = to.last() else {
                return Err("when not truncating set1, string2 must be non-empty".to_owned());
            };
            to.resize(from.len(), last);
        }

        let mut table: Vec<u8> = (0..=u8::MAX).collect();
        for (byte, replacement) in from.iter().zip(&to) {
            table[usize::from(*byte)] = *replacement;
        }
        self.table = Bytes(table);
        if squeezes {
            self.squeezed = Bytes(to);
        }
        Ok(())
    }
}

/// Splits the operands into `SET1` and an optional `SET2`. Returns an error message if there are
/// too many or too few operands. The number required depends on `-d` and `-s`.
fn split_operands(
    operands: &[String],
    deletes: bool,
    squeezes: bool,
) -> Result<(&String, Option<&String>), String> {
    let missing_after =
        |first: &str, reason: &str| format!("missing operand after ‘{first}’\n{reason}");
    match operands {
        [] => Err("missing operand".to_owned()),
        [first] if deletes && squeezes => Err(missing_after(
            first,
            "Two strings must be given when both deleting and squeezing repeats.",
        )),
        [first] if !deletes && !squeezes => Err(missing_after(
            first,
            "Two strings must be given when translating.",
        )),
        [_, extra] if deletes && !squeezes => {
            let reason = "Only one string may be given when deleting without squeezing repeats.";
            Err(format!("extra operand ‘{extra}’\n{reason}"))
        }
        [_, _, extra, ..] => Err(format!("extra operand ‘{extra}’")),
        [first, rest @ ..] => Ok((first, rest.first())),
    }
}

/// Expands a set such as `a-z`, `[:upper:]`, or `\n` into its bytes. A repeat with no count
/// (`[x*]`) adds copies of `x` until the set is `target_len` bytes long.
fn parse_set(spec: &str, target_len: usize) -> Result<Vec<u8>, String> {
    let mut set = Vec::new();
    let mut rest = spec.as_bytes();
    while !rest.is_empty() {
        if let Some((bytes, after)) = parse_bracket(rest, target_len.saturating_sub(set.len()))? {
            set.extend(bytes);
            rest = after;
            continue;
        }

        let (first, after) = parse_byte(rest);
        rest = after;
        let Some(end) = after.strip_prefix(b"-").filter(|end| !end.is_empty()) else {
            set.push(first);
            continue;
        };

        let (last, after) = parse_byte(end);
        if first > last {
            return Err(format!(
                "range-endpoints of ‘{}-{}’ are in reverse collating sequence order",
                char::from(first),
                char::from(last)
            ));
        }
        set.extend(first..=last);
        rest = after;
    }
    Ok(set)
}

/// A parsed bracket expression such as `[:digit:]`, as `(expanded bytes, remaining text)`.
type Expansion<'a> = (Vec<u8>, &'a [u8]);

/// Parses a leading `[:class:]`, `[=x=]`, or `[x*N]`, or returns `Ok(None)` if there isn't one. A
/// missing or zero `N` defaults to `fill_count`.
fn parse_bracket(text: &[u8], fill_count: usize) -> Result<Option<Expansion<'_>>, String> {
    match text {
        [b'[', b':', rest @ ..] => parse_class(rest),
        [b'[', b'=', byte, b'=', b']', after @ ..] => Ok(Some((vec![*byte], after))),
        [b'[', rest @ ..] if !rest.is_empty() => Ok(parse_repeat(rest, fill_count)),
        _ => Ok(None),
    }
}

/// Parses the rest of a character class after its opening `[:`.
fn parse_class(text: &[u8]) -> Result<Option<Expansion<'_>>, String> {
    let Some(end) = text.windows(2).position(|pair| pair == b":]") else {
        return Ok(None);
    };
    let name = &text[..end];
    let Some(is_member) = class_predicate(name) else {
        return Err(format!(
            "invalid character class ‘{}’",
            String::from_utf8_lossy(name)
        ));
    };
    Ok(Some((
        (0..=u8::MAX).filter(is_member).collect(),
        &text[end + 2..],
    )))
}

/// Parses the rest of `[x*N]` after its opening bracket. `text` must not be empty.
fn parse_repeat(text: &[u8], fill_count: usize) -> Option<Expansion<'_>> {
    let (byte, after) = parse_byte(text);
    let rest = after.strip_prefix(b"*")?;
    let end = rest.iter().position(|byte| *byte == b']')?;
    let requested = match std::str::from_utf8(&rest[..end]).ok()? {
        "" => 0,
        digits => digits.parse::<usize>().ok()?,
    };
    let count = if requested == 0 {
        fill_count
    } else {
        requested.min(MAX_REPEAT)
    };
    Some((vec![byte; count], &rest[end + 1..]))
}

fn class_predicate(name: &[u8]) -> Option<fn(&u8) -> bool> {
    Some(match name {
        b"alnum" => u8::is_ascii_alphanumeric,
        b"alpha" => u8::is_ascii_alphabetic,
        b"blank" => |byte| matches!(byte, b' ' | b'\t'),
        b"cntrl" => u8::is_ascii_control,
        b"digit" => u8::is_ascii_digit,
        b"graph" => u8::is_ascii_graphic,
        b"lower" => u8::is_ascii_lowercase,
        b"print" => |byte| matches!(byte, b' '..=b'~'),
        b"punct" => u8::is_ascii_punctuation,
        b"space" => |byte| matches!(byte, b' ' | b'\t'..=b'\r'),
        b"upper" => u8::is_ascii_uppercase,
        b"xdigit" => u8::is_ascii_hexdigit,
        _ => return None,
    })
}

/// Parses one literal byte or backslash escape and returns it with the remaining text. `text` must
/// not be empty.
fn parse_byte(text: &[u8]) -> (u8, &[u8]) {
    let [b'\\', next, after @ ..] = text else {
        return (text[0], &text[1..]);
    };
    let byte = match next {
        b'a' => 7,
        b'b' => 8,
        b'f' => 12,
        b'n' => b'\n',
        b'r' => b'\r',
        b't' => b'\t',
        b'v' => 11,
        b'0'..=b'7' => {
            let digits = text[1..]
                .iter()
                .take(3)
                .take_while(|digit| matches!(digit, b'0'..=b'7'))
                .count();
            let code = text[1..=digits]
                .iter()
                .fold(0, |code: u16, digit| code * 8 + u16::from(digit - b'0'));
            return (code as u8, &text[1 + digits..]);
        }
        other => *other,
    };
    (byte, after)
}
