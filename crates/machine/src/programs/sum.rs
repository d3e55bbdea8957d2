//! `sha256sum` and `md5sum`: digests of files, and whether files still have them.

use dojo_base::bytes::to_hex;
use md5::Md5;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse},
        wording,
    },
};

/// `sha256sum`, or `md5sum`, whose digests have 128 bits.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sum<const BITS: usize> {
    checks: bool,
    /// A check says nothing of files that are as they were, or nothing at all.
    is_quiet: bool,
    is_silent: bool,
    /// Stands before each name.
    mark: char,
    file: String,
    kept: BufferedInput,
    has_failed: bool,
}

impl<const BITS: usize> Filter for Sum<BITS> {
    const NAME: &'static str = if BITS == 128 { "md5sum" } else { "sha256sum" };
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('b', "binary"),
            flag('c', "check"),
            flag('t', "text"),
            flag('q', "quiet").only_named(),
            flag('s', "status").only_named(),
        ];
        let options = parse(Self::NAME, arguments, &known, "w strict warn", context)?;
        self.checks = options.has('c');
        self.is_quiet = options.has('q');
        self.is_silent = options.has('s');
        self.mark = if options.has('b') { '*' } else { ' ' };
        Ok(options.operands)
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file.unwrap_or("-").to_owned();
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.kept.add(bytes, Self::NAME, context)
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let kept = std::mem::take(&mut self.kept.bytes.0);
        if self.checks {
            self.check(&String::from_utf8_lossy(&kept), context);
        } else {
            context.line(&format!(
                "{} {}{}",
                digest(BITS, &kept),
                self.mark,
                self.file
            ));
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.has_failed || self.kept.has_failed)
    }
}

fn digest(bits: usize, bytes: &[u8]) -> String {
    if bits == 128 {
        to_hex(&Md5::digest(bytes))
    } else {
        to_hex(&Sha256::digest(bytes))
    }
}

impl<const BITS: usize> Sum<BITS> {
    /// Compares the files of a list with the digests in it.
    fn check(&mut self, list: &str, context: &mut ProgramContext) {
        let name = Self::NAME;
        let is_digest = |word: &str| {
            word.len() == BITS / 4 && word.bytes().all(|digit| digit.is_ascii_hexdigit())
        };
        let (mut listed, mut different, mut unreadable) = (0, 0, 0);
        for line in list.lines() {
            let Some((expected, file)) = line.trim_start_matches('\\').split_once(' ') else {
                continue;
            };
            let Some(file) = file
                .strip_prefix([' ', '*'])
                .filter(|_| is_digest(expected))
            else {
                continue;
            };
            listed += 1;
            let verdict = match context.read(file) {
                Ok(bytes) if digest(BITS, bytes).eq_ignore_ascii_case(expected) => "OK",
                Ok(_) => {
                    different += 1;
                    "FAILED"
                }
                Err(error) => {
                    context.error_line(&format!("{name}: {file}: {}", wording::linux(error)));
                    unreadable += 1;
                    "FAILED open or read"
                }
            };
            let is_told = !self.is_quiet || verdict != "OK";
            if is_told && !self.is_silent {
                context.line(&format!("{file}: {verdict}"));
            }
        }
        let plural =
            |count, one: &'static str, many: &'static str| if count == 1 { one } else { many };
        self.has_failed |= listed == 0 || different + unreadable > 0;
        if listed == 0 {
            let (file, kind) = (&self.file, if BITS == 128 { "MD5" } else { "SHA256" });
            let file = if file == "-" { "standard input" } else { file };
            context.error_line(&format!(
                "{name}: {file}: no properly formatted {kind} checksum lines found"
            ));
        }
        if unreadable > 0 && !self.is_silent {
            let files = plural(unreadable, "listed file", "listed files");
            context.error_line(&format!(
                "{name}: WARNING: {unreadable} {files} could not be read"
            ));
        }
        if different > 0 && !self.is_silent {
            let sums = plural(different, "computed checksum", "computed checksums");
            context.error_line(&format!(
                "{name}: WARNING: {different} {sums} did NOT match"
            ));
        }
    }
}
