//! `certutil` of Windows, for what people do with files: digests, and texts in base64.

use dojo_base::bytes::to_hex;
use md5::Md5;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256, Sha384, Sha512};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{base64, wording},
};

/// `certutil`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Certutil;

/// Why a command has failed: the number, its name and its sentence.
type Failure = (u32, &'static str, &'static str);

const EXISTS: Failure = (
    0x8007_0050,
    "WIN32: 80 ERROR_FILE_EXISTS",
    "The file exists.",
);
const NO_DATA: Failure = (
    0x8007_000d,
    "WIN32: 13 ERROR_INVALID_DATA",
    "The data is invalid.",
);

impl SimpleProgram for Certutil {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let (options, words): (Vec<&String>, Vec<&String>) = arguments
            .iter()
            .partition(|argument| argument.starts_with(['-', '/']));
        let options: Vec<String> = options
            .iter()
            .map(|option| option[1..].to_ascii_lowercase())
            .collect();
        let replaces = options.iter().any(|option| option == "f");
        let command = options
            .iter()
            .find(|option| *option != "f")
            .map_or("", |option| option);
        let outcome = match (command, words.as_slice()) {
            ("hashfile", [file]) => print_digest(file, "SHA1", context),
            ("hashfile", [file, algorithm]) => {
                print_digest(file, &algorithm.to_ascii_uppercase(), context)
            }
            ("encode" | "decode", [from, to]) => translate(command, from, to, replaces, context),
            _ => {
                return context
                    .report_unsupported(&format!("certutil -{command} with these arguments"));
            }
        };
        match outcome {
            Some(Ok(())) => {
                context.line(&format!(
                    "CertUtil: -{command} command completed successfully."
                ));
                0
            }
            Some(Err((number, name, words))) => {
                context.error_line(&format!(
                    "CertUtil: -{command} command FAILED: 0x{number:08x} ({name})\nCertUtil: {words}"
                ));
                context.refuse("certutil", "not-done");
                number.cast_signed()
            }
            None => 1,
        }
    }
}

fn failure(error: FileError) -> Failure {
    match error {
        FileError::Missing => (
            0x8007_0002,
            "WIN32: 2 ERROR_FILE_NOT_FOUND",
            wording::NO_FILE,
        ),
        FileError::NotAFolder => (
            0x8007_0003,
            "WIN32: 3 ERROR_PATH_NOT_FOUND",
            wording::NO_PATH,
        ),
        FileError::Full => (
            0x8007_0070,
            "WIN32: 112 ERROR_DISK_FULL",
            wording::windows(error),
        ),
        FileError::IsAFolder | FileError::Denied => {
            (0x8007_0005, "WIN32: 5 ERROR_ACCESS_DENIED", wording::DENIED)
        }
    }
}

/// Returns a digest in hexadecimal digits; `None` where the simulator does not have the algorithm.
pub(super) fn digest(algorithm: &str, bytes: &[u8]) -> Option<String> {
    Some(match algorithm {
        "MD5" => to_hex(&Md5::digest(bytes)),
        "SHA256" => to_hex(&Sha256::digest(bytes)),
        "SHA384" => to_hex(&Sha384::digest(bytes)),
        "SHA512" => to_hex(&Sha512::digest(bytes)),
        _ => return None,
    })
}

/// Prints the digest of a file; `None` where the simulator does not have the algorithm.
fn print_digest(
    file: &str,
    algorithm: &str,
    context: &mut ProgramContext,
) -> Option<Result<(), Failure>> {
    let digest = match context.read(file) {
        Err(error) => return Some(Err(failure(error))),
        Ok(bytes) => digest(algorithm, bytes),
    };
    let Some(digest) = digest else {
        context.report_unsupported(&format!(
            "certutil -hashfile with {algorithm} (use SHA256 instead)"
        ));
        return None;
    };
    context.line(&format!("{algorithm} hash of {file}:\n{digest}"));
    Some(Ok(()))
}

/// Writes a file in base64 into another one, or the other way round.
fn translate(
    command: &str,
    from: &str,
    to: &str,
    replaces: bool,
    context: &mut ProgramContext,
) -> Option<Result<(), Failure>> {
    let bytes = match context.read(from) {
        Ok(bytes) => bytes.to_vec(),
        Err(error) => return Some(Err(failure(error))),
    };
    let Some(translated) = (if command == "encode" {
        Some(encode(&bytes))
    } else {
        decode(&bytes)
    }) else {
        return Some(Err(NO_DATA));
    };
    let path = context.resolve(to);
    if !replaces && context.files().find(&path, &context.user).is_ok() {
        return Some(Err(EXISTS));
    }
    let lengths = format!(
        "Input Length = {}\nOutput Length = {}",
        bytes.len(),
        translated.len()
    );
    let (user, now) = (context.user.clone(), context.now());
    Some(
        match context.files_mut().write_as(&path, translated, &user, now) {
            Ok(()) => {
                context.line(&lengths);
                Ok(())
            }
            Err(error) => Err(failure(error)),
        },
    )
}

/// Returns bytes in base64, between the lines that `certutil` writes around them.
fn encode(bytes: &[u8]) -> Vec<u8> {
    let lines = base64::encode(bytes, 64);
    [
        b"-----BEGIN CERTIFICATE-----\n",
        &lines[..],
        b"-----END CERTIFICATE-----\n",
    ]
    .concat()
}

/// Returns the bytes of a text in base64, with or without such lines around it; `None` where it is none.
fn decode(text: &[u8]) -> Option<Vec<u8>> {
    let lines = text
        .split(|byte| *byte == b'\n')
        .filter(|line| !line.starts_with(b"-----"));
    let letters: Vec<u8> = lines
        .flatten()
        .copied()
        .filter(|byte| !byte.is_ascii_whitespace())
        .collect();
    let (bytes, is_whole) = base64::decode(&letters, false);
    is_whole.then_some(bytes)
}

#[cfg(test)]
mod tests {
    use super::{decode, encode};

    #[test]
    fn bytes_come_back_from_base64() {
        for bytes in [&b""[..], b"a", b"ab", b"abc", &[0, 255, 128, 7, 9]] {
            assert_eq!(decode(&encode(bytes)).unwrap(), bytes);
        }
        assert!(encode(b"Man").windows(5).any(|part| part == b"TWFu\n"));
        assert_eq!(decode(b"S0VZ"), Some(b"KEY".to_vec()));
        assert_eq!(decode(b"no base64!"), None);
    }
}
