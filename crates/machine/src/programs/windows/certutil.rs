//! The Windows `certutil` command. Only `-hashfile`, `-encode`, and `-decode` are simulated.

use dojo_base::{bytes::to_hex, reason::Reason};
use md5::Md5;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256, Sha384, Sha512};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{base64, wording},
};

const BASE64_LINE_WIDTH: usize = 64;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Certutil;

enum Error {
    /// A Windows system error, which is printed in the real `certutil`'s format.
    Win32 {
        /// The HRESULT, which is also the exit status.
        code: u32,
        name: &'static str,
        message: &'static str,
    },
    /// The operation isn't simulated. The user has already been shown a notice.
    Unsupported,
}

const FILE_EXISTS: Error = Error::Win32 {
    code: 0x8007_0050,
    name: "WIN32: 80 ERROR_FILE_EXISTS",
    message: "The file exists.",
};
const INVALID_DATA: Error = Error::Win32 {
    code: 0x8007_000d,
    name: "WIN32: 13 ERROR_INVALID_DATA",
    message: "The data is invalid.",
};

impl From<FileError> for Error {
    fn from(error: FileError) -> Self {
        match error {
            FileError::Missing => Self::Win32 {
                code: 0x8007_0002,
                name: "WIN32: 2 ERROR_FILE_NOT_FOUND",
                message: wording::FILE_NOT_FOUND,
            },
            FileError::NotADirectory => Self::Win32 {
                code: 0x8007_0003,
                name: "WIN32: 3 ERROR_PATH_NOT_FOUND",
                message: wording::PATH_NOT_FOUND,
            },
            FileError::Full => Self::Win32 {
                code: 0x8007_0070,
                name: "WIN32: 112 ERROR_DISK_FULL",
                message: wording::windows_error(error),
            },
            FileError::IsADirectory | FileError::Denied => Self::Win32 {
                code: 0x8007_0005,
                name: "WIN32: 5 ERROR_ACCESS_DENIED",
                message: wording::ACCESS_DENIED,
            },
        }
    }
}

impl SimpleProgram for Certutil {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let (options, operands): (Vec<&String>, Vec<&String>) = arguments
            .iter()
            .partition(|argument| argument.starts_with(['-', '/']));
        let options: Vec<String> = options
            .iter()
            .map(|option| option[1..].to_ascii_lowercase())
            .collect();
        let overwrite = options.iter().any(|option| option == "f");
        let command = options
            .iter()
            .find(|option| *option != "f")
            .map_or("", String::as_str);

        let result = match (command, operands.as_slice()) {
            ("hashfile", [file]) => print_digest(file, "SHA1", context),
            ("hashfile", [file, algorithm]) => {
                print_digest(file, &algorithm.to_ascii_uppercase(), context)
            }
            ("encode" | "decode", [from, to]) => convert(command, from, to, overwrite, context),
            _ => {
                return context
                    .report_unsupported(&format!("certutil -{command} with these arguments"));
            }
        };

        match result {
            Ok(()) => {
                context.print_line(&format!(
                    "CertUtil: -{command} command completed successfully."
                ));
                0
            }
            Err(Error::Win32 {
                code,
                name,
                message,
            }) => {
                context.print_error_line(&format!(
                    "CertUtil: -{command} command FAILED: 0x{code:08x} ({name})\n\
                     CertUtil: {message}"
                ));
                context.reject("certutil", Reason::NotDone);
                code.cast_signed()
            }
            Err(Error::Unsupported) => 1,
        }
    }
}

/// Returns the digest of `bytes` in hex, or `None` if the algorithm isn't simulated. The algorithm
/// name must be uppercase.
pub(super) fn digest(algorithm: &str, bytes: &[u8]) -> Option<String> {
    Some(match algorithm {
        "MD5" => to_hex(&Md5::digest(bytes)),
        "SHA256" => to_hex(&Sha256::digest(bytes)),
        "SHA384" => to_hex(&Sha384::digest(bytes)),
        "SHA512" => to_hex(&Sha512::digest(bytes)),
        _ => return None,
    })
}

fn print_digest(file: &str, algorithm: &str, context: &mut ProgramContext) -> Result<(), Error> {
    let Some(digest) = digest(algorithm, context.read(file)?) else {
        context.report_unsupported(&format!(
            "certutil -hashfile with {algorithm} (use SHA256 instead)"
        ));
        return Err(Error::Unsupported);
    };
    context.print_line(&format!("{algorithm} hash of {file}:\n{digest}"));
    Ok(())
}

/// Runs `certutil -encode` (to base64) or `-decode` (from base64), as selected by `command`. Fails
/// if the output file `to` already exists, unless `overwrite` is set.
fn convert(
    command: &str,
    from: &str,
    to: &str,
    overwrite: bool,
    context: &mut ProgramContext,
) -> Result<(), Error> {
    let input = context.read(from)?;
    let output = if command == "encode" {
        encode(input)
    } else {
        decode(input).ok_or(INVALID_DATA)?
    };
    let path = context.resolve(to);
    if !overwrite && context.files().find(&path, &context.user).is_ok() {
        return Err(FILE_EXISTS);
    }

    let lengths = format!(
        "Input Length = {}\nOutput Length = {}",
        input.len(),
        output.len()
    );
    let user = context.user.clone();
    let now = context.now();
    context.files_mut().write_as(&path, output, &user, now)?;
    context.print_line(&lengths);
    Ok(())
}

/// Encodes `bytes` as base64. Like `certutil`, always adds a certificate header and footer, even if
/// the data isn't a certificate.
fn encode(bytes: &[u8]) -> Vec<u8> {
    let lines = base64::encode(bytes, BASE64_LINE_WIDTH);
    [
        b"-----BEGIN CERTIFICATE-----\n",
        &lines[..],
        b"-----END CERTIFICATE-----\n",
    ]
    .concat()
}

/// Decodes base64, ignoring whitespace and any header or footer. Returns `None` for invalid input.
fn decode(text: &[u8]) -> Option<Vec<u8>> {
    let lines = text
        .split(|byte| *byte == b'\n')
        .filter(|line| !line.starts_with(b"-----"));
    let encoded: Vec<u8> = lines
        .flatten()
        .copied()
        .filter(|byte| !byte.is_ascii_whitespace())
        .collect();
    let (bytes, is_valid) = base64::decode(&encoded, false);
    is_valid.then_some(bytes)
}

#[cfg(test)]
mod tests {
    use super::{decode, encode};

    #[test]
    fn base64_round_trips() {
        for bytes in [&b""[..], b"a", b"ab", b"abc", &[0, 255, 128, 7, 9]] {
            assert_eq!(decode(&encode(bytes)).unwrap(), bytes);
        }
        assert!(encode(b"Man").windows(5).any(|part| part == b"TWFu\n"));
        assert_eq!(decode(b"S0VZ"), Some(b"KEY".to_vec()));
        assert_eq!(decode(b"no base64!"), None);
    }
}
