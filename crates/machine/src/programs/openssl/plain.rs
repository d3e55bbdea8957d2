//! What needs no key: `rand`, `version`, `base64`.

use dojo_base::bytes::to_hex;

use super::{
    call::{Call, Stop},
    messages,
    options::Known,
    version_3,
};
use crate::support::{
    base64::{decode, encode},
    wording,
};

/// Bytes of chance that a call may ask for.
const RAND_MAX: usize = 1 << 20;

/// Letters that a line of base64 may have where it is not one text.
const LINE_MAX: usize = 1_023;

/// Letters of a line that is written.
const LINE: usize = 64;

const RAND: Known = Known {
    values: "out rand",
    flags: "base64 hex",
    others: "engine",
    is_mixed: true,
    unknown: "",
    usage: "Usage: rand [options] num",
};

const VERSION: Known = Known {
    values: "",
    flags: "v",
    others: "a b d f o p",
    is_mixed: true,
    unknown: "",
    usage: "usage:version -[avbofpd]",
};

const BASE64: Known = Known {
    values: "in out",
    flags: "A a base64 d e",
    others: "K S aes-128-cbc aes-192-cbc aes-256-cbc aes128 aes192 aes256 bufsize debug des des3 engine iv k kfile md \
             nopad nosalt none p P pass rc4 salt v",
    is_mixed: true,
    unknown: "unknown option '{}'",
    usage: "",
};

/// Writes bytes of chance.
pub(super) fn rand(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&RAND)?;
    let (hex, base64) = (options.has("hex"), options.has("base64"));
    let digits = |count: &String| {
        let end = count
            .find(|digit: char| !digit.is_ascii_digit())
            .unwrap_or(count.len());
        count[..end].parse::<usize>().ok()
    };
    let [Some(count)] = options.operands.iter().map(digits).collect::<Vec<_>>()[..] else {
        return Err(call.usage(RAND.usage));
    };
    if hex && base64 {
        return Err(call.usage(RAND.usage));
    }
    if count > RAND_MAX {
        return Err(call.report_unsupported("with more than 1 MiB of output"));
    }
    call.open(options.get("out"), |file, error| {
        messages::not_opened(file, "w", error)
    })?;
    let mut bytes: Vec<u8> = (0..count.div_ceil(32))
        .flat_map(|part| call.chance(&part.to_string()))
        .collect();
    bytes.truncate(count);
    call.write(&match () {
        () if hex => format!("{}\n", to_hex(&bytes)).into_bytes(),
        () if base64 => encode(&bytes, LINE),
        () => bytes,
    });
    Ok(())
}

/// Says which version it is.
pub(super) fn version(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&VERSION)?;
    if !options.operands.is_empty() {
        return Err(call.usage(VERSION.usage));
    }
    let version = if call.is_3() {
        version_3::VERSION
    } else {
        "OpenSSL 1.0.2k-fips  26 Jan 2017"
    };
    call.context.line(version);
    Ok(())
}

/// Writes bytes as letters, or back. As `enc` it can do more, which is not here.
pub(super) fn base64(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&BASE64)?;
    if call.name == "enc" && !options.has("base64") && !options.has("a") {
        return Err(call.report_unsupported("without -base64"));
    }
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&BASE64, operand));
    }
    let complaint = |how| {
        move |file: &str, error| {
            format!(
                "{file}: {}\n{}",
                wording::linux(error),
                messages::not_opened(file, how, error)
            )
        }
    };
    let bytes = match options.get("in").map(|file| (file, call.read(file))) {
        None => call.input()?,
        Some((_, Ok(bytes))) => bytes,
        Some((file, Err(error))) => return Err(call.fail(&complaint("r")(file, error))),
    };
    call.open(options.get("out"), complaint("w"))?;
    let is_one = options.has("A");
    call.write(&match options.has("d") {
        true if can_be_read(&bytes, is_one) => decode(&bytes, true).0,
        true => Vec::new(),
        false => encode(&bytes, if is_one { 0 } else { LINE }),
    });
    Ok(())
}

/// Returns true if it reads these letters. Without `-A` it finds nothing in a text without a line break, or with a long
/// line, and says nothing of that. With `-A` it reads one line.
fn can_be_read(letters: &[u8], is_one: bool) -> bool {
    match letters.iter().position(|letter| *letter == b'\n') {
        None => is_one,
        Some(end) if is_one => end + 1 == letters.len(),
        Some(end) => end <= LINE_MAX,
    }
}
