//! `openssl version`, which reports 1.0.2k on a machine with 2023 software and 3.2.2 on one with
//! 2026 software.

use super::{
    call::{Call, Stop},
    options::OptionSpec,
    version_3,
};

pub(super) const VERSION: OptionSpec = OptionSpec {
    command: "version",
    with_value: "",
    flags: "v",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "",
    usage: "usage:version -[avbofpd]",
};

pub(super) fn version(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&VERSION)?;
    if !options.operands.is_empty() {
        return Err(call.usage_error(VERSION.usage));
    }

    let version = if call.is_v3() {
        version_3::VERSION
    } else {
        "OpenSSL 1.0.2k-fips  26 Jan 2017"
    };
    call.context.print_line(version);
    Ok(())
}
