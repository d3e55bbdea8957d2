//! `tr`: replaces, removes or joins bytes.

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{flag, parse},
    },
};

/// `tr`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Tr {
    /// What each byte becomes; nothing where bytes stay as they are.
    table: Bytes,
    removed: Bytes,
    /// Of such a byte only one stays, where several follow each other.
    joined: Bytes,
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
        let known = [
            flag('c', "complement"),
            flag('C', ""),
            flag('d', "delete"),
            flag('s', "squeeze-repeats"),
            flag('t', "truncate-set1"),
        ];
        let options = parse(Self::NAME, arguments, &known, "", context)?;
        let has = |letter| options.has(letter);
        let result = match (&options.operands[..], has('d'), has('s')) {
            ([], ..) => Err(usage("missing operand")),
            ([one], true, true) => Err(usage(&missing(
                one,
                "Two strings must be given when both deleting and squeezing repeats.",
            ))),
            ([one], false, false) => Err(usage(&missing(
                one,
                "Two strings must be given when translating.",
            ))),
            ([_, other], true, false) => {
                let why = "Only one string may be given when deleting without squeezing repeats.";
                Err(usage(&format!("extra operand ‘{other}’\n{why}")))
            }
            ([_, _, other, ..], ..) => Err(usage(&format!("extra operand ‘{other}’"))),
            ([first, rest @ ..], deletes, joins) => self.set(
                first,
                rest.first(),
                has('c') || has('C'),
                (deletes, joins, has('t')),
            ),
        };
        result.map(|()| Vec::new()).map_err(|wrong| {
            context.error_line(&format!("tr: {wrong}"));
            1
        })
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let mut changed = Vec::with_capacity(bytes.len());
        for byte in bytes.iter().filter(|byte| !self.removed.0.contains(byte)) {
            let byte = self
                .table
                .0
                .get(usize::from(*byte))
                .copied()
                .unwrap_or(*byte);
            if self.last.replace(byte) != Some(byte) || !self.joined.0.contains(&byte) {
                changed.push(byte);
            }
        }
        context.write(&changed);
        Wants::More
    }
}

impl Tr {
    /// Takes the sets, and whether bytes are removed, joined, and the first set is made as short as the second.
    fn set(
        &mut self,
        first: &str,
        second: Option<&String>,
        is_inverted: bool,
        (deletes, joins, shortens): (bool, bool, bool),
    ) -> Result<(), String> {
        let mut from = set(first, 0)?;
        if is_inverted {
            from = (0..=u8::MAX).filter(|byte| !from.contains(byte)).collect();
        }
        let to = second.map(|second| set(second, from.len())).transpose()?;
        match to {
            _ if deletes => {
                self.removed = Bytes(from);
                self.joined = Bytes(to.filter(|_| joins).unwrap_or_default());
            }
            None => self.joined = Bytes(from),
            Some(mut to) => {
                if shortens {
                    from.truncate(to.len());
                }
                let Some(last) = to.last().copied().or(from.is_empty().then_some(0)) else {
                    return Err("when not truncating set1, string2 must be non-empty".to_owned());
                };
                to.resize(from.len().max(to.len()), last);
                let mut table: Vec<u8> = (0..=u8::MAX).collect();
                from.iter()
                    .zip(&to)
                    .for_each(|(from, to)| table[usize::from(*from)] = *to);
                self.table = Bytes(table);
                self.joined = Bytes(if joins { to } else { Vec::new() });
            }
        }
        Ok(())
    }
}

fn usage(wrong: &str) -> String {
    format!("{wrong}\nTry 'tr --help' for more information.")
}

fn missing(one: &str, why: &str) -> String {
    format!("missing operand after ‘{one}’\n{why}")
}

/// Returns the bytes of a set such as `a-z`, `[:upper:]` or `\n`. `[x*]` fills it up to a length.
fn set(written: &str, length: usize) -> Result<Vec<u8>, String> {
    let (mut set, mut rest) = (Vec::new(), written.as_bytes());
    while !rest.is_empty() {
        if let Some((bytes, after)) = bracket(rest, length.saturating_sub(set.len()))? {
            set.extend(bytes);
            rest = after;
            continue;
        }
        let (first, after) = character(rest);
        rest = after;
        let Some(end) = after.strip_prefix(b"-").filter(|end| !end.is_empty()) else {
            set.push(first);
            continue;
        };
        let (last, after) = character(end);
        if first > last {
            let (first, last) = (char::from(first), char::from(last));
            return Err(format!(
                "range-endpoints of ‘{first}-{last}’ are in reverse collating sequence order"
            ));
        }
        set.extend(first..=last);
        rest = after;
    }
    Ok(set)
}

/// Bytes of a set, and the text behind what was read.
type Part<'a> = (Vec<u8>, &'a [u8]);

/// Reads `[:class:]`, `[=x=]` or `[x*3]`; `None` where the set has something else here.
fn bracket(text: &[u8], missing: usize) -> Result<Option<Part<'_>>, String> {
    let Some(inner) = text.strip_prefix(b"[") else {
        return Ok(None);
    };
    if let Some(name) = inner.strip_prefix(b":") {
        let Some(end) = name.windows(2).position(|pair| pair == b":]") else {
            return Ok(None);
        };
        let (name, after) = (&name[..end], &name[end + 2..]);
        let wrong = || {
            format!(
                "invalid character class ‘{}’",
                String::from_utf8_lossy(name)
            )
        };
        let is_in = class(name).ok_or_else(wrong)?;
        return Ok(Some(((0..=u8::MAX).filter(is_in).collect(), after)));
    }
    match inner {
        [b'=', byte, b'=', b']', after @ ..] => return Ok(Some((vec![*byte], after))),
        [] => return Ok(None),
        _ => {}
    }
    let (byte, after) = character(inner);
    let repeated = after.strip_prefix(b"*").and_then(|count| {
        let end = count.iter().position(|byte| *byte == b']')?;
        let count_text = std::str::from_utf8(&count[..end]).ok()?;
        let number = if count_text.is_empty() {
            0
        } else {
            count_text.parse::<usize>().ok()?
        };
        Some((
            if number == 0 {
                missing
            } else {
                number.min(256)
            },
            &count[end + 1..],
        ))
    });
    Ok(repeated.map(|(count, after)| (vec![byte; count], after)))
}

fn class(name: &[u8]) -> Option<fn(&u8) -> bool> {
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

/// Reads a byte, which may be written with a backslash. The text is not empty.
fn character(text: &[u8]) -> (u8, &[u8]) {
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
