//! The Windows commands: cmd built-ins such as `dir`, programs such as `findstr`, and PowerShell's
//! [`cmdlets`].
//!
//! This module also has the helpers that the commands share, such as [`Arguments`], which parses
//! `/x` switches. Windows shells don't expand wildcards, so each command does that itself.

pub(crate) mod certutil;
pub(crate) mod clock;
pub(crate) mod cmdlets;
pub(crate) mod copy;
pub(crate) mod del;
pub(crate) mod dir;
pub(crate) mod fc;
pub(crate) mod find;
pub(crate) mod findstr;
pub(crate) mod identity;
pub(crate) mod md;
pub(crate) mod more;
pub(crate) mod r#move;
pub(crate) mod msiexec;
pub(crate) mod net;
pub(crate) mod rd;
pub(crate) mod ren;
pub(crate) mod sc;
pub(crate) mod sort;
mod target;
pub(crate) mod tasklist;
pub(crate) mod r#type;
pub(crate) mod r#where;

use dojo_base::reason::Reason;

use crate::{kernel::context::ProgramContext, support::wildcards::matches};

/// A command's arguments, separated into switches and operands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Arguments {
    /// Switches such as `/y` or `/c:Text`. Names are lowercased, but values keep their case.
    switches: Vec<String>,
    operands: Vec<String>,
}

impl Arguments {
    /// Parses the arguments of `command`. `unsupported` lists the real command's switches that
    /// aren't simulated.
    ///
    /// # Errors
    ///
    /// If a switch isn't in `supported`, reports it and returns the exit status as `Err`.
    fn parse(
        command: &str,
        arguments: &[String],
        supported: &[&str],
        unsupported: &[&str],
        context: &mut ProgramContext,
    ) -> Result<Self, i32> {
        let mut parsed = Self::default();
        for argument in arguments {
            let Some(switches) = argument.strip_prefix('/') else {
                parsed.operands.push(argument.clone());
                continue;
            };
            // `/s/q` is two switches, but a slash after a colon is part of the value.
            let switches = if switches.contains(':') {
                vec![switches]
            } else {
                switches.split('/').collect()
            };

            for switch in switches {
                let (name, value) = switch.split_at(switch.find(':').unwrap_or(switch.len()));
                let name = format!("/{}", name.to_ascii_lowercase());
                if unsupported.contains(&name.as_str()) {
                    return Err(context.report_unsupported(&format!("{command} {name}")));
                }
                if !supported.contains(&name.as_str()) {
                    context.print_error_line(&format!("Invalid switch - \"{switch}\"."));
                    context.reject(command, Reason::Usage);
                    return Err(1);
                }
                parsed.switches.push(name + value);
            }
        }
        Ok(parsed)
    }

    fn has(&self, name: &str) -> bool {
        self.switches.iter().any(|switch| switch == name)
    }

    /// Returns every value given for a switch, such as `a` and `b` for `/c:a /c:b`.
    fn values(&self, name: &str) -> Vec<&str> {
        self.switches
            .iter()
            .filter_map(|switch| switch.strip_prefix(name)?.strip_prefix(':'))
            .collect()
    }
}

/// Searches a directory tree for files whose names match the last component of `path`. Each result
/// keeps the directory part of `path` as typed, so a relative path gives relative results.
fn find_recursively(path: &str, context: &ProgramContext) -> Vec<String> {
    let name_start = path.rfind(['\\', '/', ':']).map_or(0, |index| index + 1);
    let (prefix, pattern) = path.split_at(name_start);
    let directory = context.resolve(prefix);
    let files = context.files();

    files
        .descendants(&directory)
        .iter()
        .filter(|path| matches(pattern, path.name().unwrap_or_default()))
        .filter(|path| {
            files
                .find(path, &context.user)
                .is_ok_and(|entry| !entry.is_directory())
        })
        .map(|path| {
            prefix.to_owned() + &path.components()[directory.components().len()..].join("\\")
        })
        .collect()
}

/// Expands wildcards in `operands` and returns the readable files. Prints `format_error(operand)`
/// for each operand that doesn't match a readable file.
///
/// # Errors
///
/// Returns the exit status as `Err` if operands were given but none matches a readable file.
fn readable_files(
    operands: &[String],
    context: &mut ProgramContext,
    format_error: impl Fn(&str) -> String,
) -> Result<Vec<String>, i32> {
    let mut files = Vec::new();
    for operand in operands {
        let mut found = context.files_matching(operand);
        found.retain(|file| context.read(file).is_ok());
        if found.is_empty() {
            context.print_error_line(&format_error(operand));
        }
        files.extend(found);
    }

    if files.is_empty() && !operands.is_empty() {
        Err(1)
    } else {
        Ok(files)
    }
}

/// Splits input into lines, removing LF or CRLF line endings.
fn lines(bytes: &[u8]) -> impl Iterator<Item = String> {
    let trimmed = bytes.strip_suffix(b"\n").unwrap_or(bytes);
    trimmed.split(|byte| *byte == b'\n').map(|line| {
        String::from_utf8_lossy(line)
            .trim_end_matches('\r')
            .to_owned()
    })
}

fn with_commas(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.char_indices() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}
