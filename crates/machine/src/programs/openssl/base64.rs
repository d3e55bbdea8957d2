//! `openssl base64` and `openssl enc -base64`. Encryption with `enc` isn't simulated.

use super::{
    call::{Call, Stop},
    messages,
    options::OptionSpec,
};
use crate::support::base64::{decode, encode};

/// The column at which OpenSSL wraps base64 output.
pub(super) const LINE_WIDTH: usize = 64;

/// The longest input line that OpenSSL decodes without `-A`, in bytes.
const MAX_INPUT_LINE: usize = 1_023;

pub(super) const BASE64: OptionSpec = OptionSpec {
    command: "enc",
    with_value: "in out",
    flags: "A a base64 d e",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "unknown option '{}'",
    usage: "",
};

pub(super) fn base64(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&BASE64)?;
    if call.name == "enc" && !options.has("base64") && !options.has("a") {
        return Err(call.report_unsupported("without -base64"));
    }
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&BASE64, operand));
    }

    let bytes = match options.get("in") {
        None => call.input()?,
        Some(file) => call
            .read(file)
            .map_err(|error| call.fail(&messages::open_error_with_summary(file, "r", error)))?,
    };
    call.open_out_option(&options)?;

    let single_line = options.has("A");
    let output = if !options.has("d") {
        encode(&bytes, if single_line { 0 } else { LINE_WIDTH })
    } else if can_decode(&bytes, single_line) {
        decode(&bytes, true).0
    } else {
        Vec::new()
    };
    call.write(&output);
    Ok(())
}

/// Returns `true` if OpenSSL would decode `input` rather than silently ignore it.
///
/// With `-A` (`single_line`), the input must be exactly one line. Otherwise, the first line must be
/// at most `MAX_INPUT_LINE` bytes long and be followed by a newline.
fn can_decode(input: &[u8], single_line: bool) -> bool {
    match input.iter().position(|byte| *byte == b'\n') {
        None => single_line,
        Some(end) if single_line => end + 1 == input.len(),
        Some(end) => end <= MAX_INPUT_LINE,
    }
}
