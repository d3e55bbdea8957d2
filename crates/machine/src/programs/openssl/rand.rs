//! `openssl rand`, which prints random bytes.

use dojo_base::bytes::to_hex;

use super::{
    base64::LINE_WIDTH,
    call::{Call, Stop},
    messages,
    options::OptionSpec,
};
use crate::support::base64::encode;

/// The maximum number of bytes that one command can generate. The real command has no such limit.
const MAX_BYTES: usize = 1 << 20;

/// The number of bytes that [`Call::random_bytes`] returns at a time.
const BLOCK_SIZE: usize = 32;

pub(super) const RAND: OptionSpec = OptionSpec {
    command: "rand",
    with_value: "out rand",
    flags: "base64 hex",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "",
    usage: "Usage: rand [options] num",
};

pub(super) fn rand(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&RAND)?;
    let hex = options.has("hex");
    let base64 = options.has("base64");
    let count = match options.operands.as_slice() {
        [operand] => parse_count(operand),
        _ => None,
    };
    let Some(count) = count else {
        return Err(call.usage_error(RAND.usage));
    };
    if hex && base64 {
        return Err(call.usage_error(RAND.usage));
    }
    if count > MAX_BYTES {
        return Err(call.report_unsupported("with more than 1 MiB of output"));
    }

    call.open_output(options.get("out"), |file, error| {
        messages::open_error(file, "w", error)
    })?;
    let mut bytes: Vec<u8> = (0..count.div_ceil(BLOCK_SIZE))
        .flat_map(|block| call.random_bytes(&block.to_string()))
        .collect();
    bytes.truncate(count);

    let output = if hex {
        format!("{}\n", to_hex(&bytes)).into_bytes()
    } else if base64 {
        encode(&bytes, LINE_WIDTH)
    } else {
        bytes
    };
    call.write(&output);
    Ok(())
}

/// Parses the leading digits of `operand` as a byte count, ignoring anything after them.
fn parse_count(operand: &str) -> Option<usize> {
    let end = operand
        .find(|c: char| !c.is_ascii_digit())
        .unwrap_or(operand.len());
    operand[..end].parse().ok()
}
