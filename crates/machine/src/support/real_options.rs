//! The options that the real programs have, so that one we don't simulate is never called unknown
//! (`docs/reference/host.md` §5).
//!
//! The lists load with [`OTHER_CODE`](crate::OTHER_CODE). Code in an earlier group has to reach them
//! through [`CODE`], or they would become part of its download.

use dojo_base::versions::OpenSsl;

use crate::{Extension, ProgramCode};

const ID: &str = "real-options";

pub(crate) const CODE: ProgramCode = ProgramCode::lookup(ID, list);

/// Returns the words under the heading `[name]`, or an empty string if there's no such heading.
fn list(name: &str) -> &'static str {
    include_str!("real_options.txt")
        .split("\n[")
        .find_map(|section| section.strip_prefix(name)?.strip_prefix("]\n"))
        .unwrap_or_default()
}

/// Returns a program's options with their dashes, separated by whitespace. If the lists haven't
/// loaded, the result is empty, and `extension` treats the request like a missing program.
pub(crate) fn of(program: &str, extension: &Extension) -> &'static str {
    (extension.code)(ID)
        .and_then(|code| code.look_up(program))
        .unwrap_or_default()
}

/// Returns `true` if the OpenSSL command has `option`, which includes its dash.
pub(crate) fn openssl_has(command: &str, option: &str, version: OpenSsl) -> bool {
    let series = if version >= OpenSsl::V3 { "3" } else { "1.0.2" };
    [
        format!("openssl {command}"),
        format!("openssl {command} {series}"),
    ]
    .iter()
    .flat_map(|name| list(name).split_ascii_whitespace())
    .any(|word| match word.strip_prefix('@') {
        // The names of ciphers and digests aren't case-sensitive.
        Some(algorithms) => openssl_has(algorithms, &option.to_ascii_lowercase(), version),
        None => word == option,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{LINUX_CODE, OTHER_CODE, WINDOWS_CODE};

    #[test]
    fn lists_load_with_the_last_group_of_programs() {
        assert!(ProgramCode::find(&[LINUX_CODE, WINDOWS_CODE], ID).is_none());
        assert!(ProgramCode::find(&[OTHER_CODE], ID).is_some());
    }
}
