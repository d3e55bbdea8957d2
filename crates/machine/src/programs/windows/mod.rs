//! The commands of Windows, one file each, and how they read their arguments.

pub mod certutil;
pub mod clock;
pub mod cmdlets;
pub mod copy;
pub mod del;
pub mod dir;
pub mod fc;
pub mod find;
pub mod findstr;
pub mod md;
pub mod more;
pub mod r#move;
pub mod msiexec;
pub mod names;
pub mod net;
pub mod rd;
pub mod ren;
pub mod sc;
pub mod sort;
pub mod tasklist;
pub mod r#type;
pub mod r#where;

use crate::{files::Path, kernel::context::ProgramContext, support::wildcards::matches};

/// The arguments of a command, read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Arguments {
    /// Switches such as `/y`, in small letters up to a colon.
    switches: Vec<String>,
    /// Everything else.
    operands: Vec<String>,
}

impl Arguments {
    /// Reads arguments. `known` are the switches that the command has here; `others` those that only the real one has.
    ///
    /// # Errors
    /// The exit status, after the command has said what is wrong.
    fn read(
        command: &str,
        arguments: &[String],
        known: &[&str],
        others: &[&str],
        context: &mut ProgramContext,
    ) -> Result<Self, i32> {
        let mut read = Self::default();
        for argument in arguments {
            let Some(switches) = argument.strip_prefix('/') else {
                read.operands.push(argument.clone());
                continue;
            };
            // `/s/q` are two switches; a value may have a slash.
            let switches = if switches.contains(':') {
                vec![switches]
            } else {
                switches.split('/').collect()
            };
            for switch in switches {
                let (name, value) = switch.split_at(switch.find(':').unwrap_or(switch.len()));
                let name = format!("/{}", name.to_ascii_lowercase());
                if others.contains(&&*name) {
                    return Err(context.report_unsupported(&format!("{command} {name}")));
                }
                if !known.contains(&&*name) {
                    context.error_line(&format!("Invalid switch - \"{switch}\"."));
                    context.refuse(command, "usage");
                    return Err(1);
                }
                read.switches.push(name + value);
            }
        }
        Ok(read)
    }

    fn has(&self, switch: &str) -> bool {
        self.switches.iter().any(|given| given == switch)
    }

    /// Returns what follows the colon of a switch, which may be there more than once.
    fn values(&self, switch: &str) -> Vec<&str> {
        self.switches
            .iter()
            .filter_map(|given| given.strip_prefix(switch)?.strip_prefix(':'))
            .collect()
    }
}

/// Returns the files that match the last part of a path, also those in the folders below.
pub fn below(written: &str, context: &ProgramContext) -> Vec<String> {
    let above = &written[..written.rfind(['\\', '/', ':']).map_or(0, |index| index + 1)];
    let (folder, files) = (context.resolve(above), context.files());
    let is_file = |path: &&Path| {
        files
            .find(path, &context.user)
            .is_ok_and(|entry| !entry.is_folder())
    };
    let is_meant = |path: &&Path| matches(&written[above.len()..], path.name().unwrap_or_default());
    let found = files.below(&folder);
    let found = found.iter().filter(is_meant).filter(is_file);
    found
        .map(|path| above.to_owned() + &path.parts()[folder.parts().len()..].join("\\"))
        .collect()
}

/// Returns the files that a filter reads, with patterns replaced by the files that match. It says of each other one
/// what is wrong.
///
/// # Errors
/// The exit status, where none of them can be read.
fn readable(
    operands: &[String],
    context: &mut ProgramContext,
    complaint: impl Fn(&str) -> String,
) -> Result<Vec<String>, i32> {
    let mut files = Vec::new();
    for operand in operands {
        let found = context.matching(operand);
        let found: Vec<String> = found
            .into_iter()
            .filter(|file| context.read(file).is_ok())
            .collect();
        if found.is_empty() {
            context.error_line(&complaint(operand));
        }
        files.extend(found);
    }
    if files.is_empty() && !operands.is_empty() {
        Err(1)
    } else {
        Ok(files)
    }
}

/// Returns the lines of a piece of input, without their ends.
fn lines(bytes: &[u8]) -> impl Iterator<Item = String> {
    let whole = bytes.strip_suffix(b"\n").unwrap_or(bytes);
    whole.split(|byte| *byte == b'\n').map(|line| {
        String::from_utf8_lossy(line)
            .trim_end_matches('\r')
            .to_owned()
    })
}
