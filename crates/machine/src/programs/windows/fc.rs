//! The Windows `fc` command, which compares two files.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

use super::{Arguments, lines};
use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Fc;

const UNSUPPORTED_SWITCHES: &[&str] = &["/a", "/c", "/l", "/lb", "/n", "/off", "/t", "/u", "/w"];

impl SimpleProgram for Fc {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let arguments =
            match Arguments::parse("fc", arguments, &["/b"], UNSUPPORTED_SWITCHES, context) {
                Ok(arguments) => arguments,
                Err(status) => return status,
            };
        let [left_name, right_name] = arguments.operands.as_slice() else {
            context.print_error_line("FC: Insufficient number of file specifications");
            return 2;
        };

        let mut contents = Vec::new();
        for file in [left_name, right_name] {
            let Ok(bytes) = context.read(file) else {
                context.print_error_line(&format!(
                    "FC: cannot open {} - No such file or folder\n",
                    file.to_uppercase()
                ));
                return 2;
            };
            contents.push(bytes.to_vec());
        }
        let left = &contents[0];
        let right = &contents[1];

        // The real `fc` uppercases only the second file name.
        let right_name = right_name.to_uppercase();
        context.print_line(&format!("Comparing files {left_name} and {right_name}"));
        let is_same = left == right;
        let report = if is_same {
            "FC: no differences encountered\n".to_owned()
        } else if arguments.has("/b") {
            diff_bytes(left, right, left_name, &right_name)
        } else {
            diff_lines(left, right, left_name, &right_name)
        };
        context.print_line(&report);
        i32::from(!is_same)
    }
}

/// Formats the report for `fc /b`. Each row shows an offset where the files differ and each file's
/// byte at that offset. If one file is longer, a note follows the rows.
fn diff_bytes(left: &[u8], right: &[u8], left_name: &str, right_name: &str) -> String {
    let mut rows: Vec<String> = left
        .iter()
        .zip(right)
        .enumerate()
        .filter(|(_, (a, b))| a != b)
        .map(|(offset, (a, b))| format!("{offset:08X}: {a:02X} {b:02X}"))
        .collect();
    rows.push(match left.len().cmp(&right.len()) {
        Ordering::Less => format!("FC: {right_name} longer than {left_name}\n"),
        Ordering::Greater => format!("FC: {left_name} longer than {right_name}\n"),
        Ordering::Equal => String::new(),
    });
    rows.join("\n")
}

/// Formats a single hunk that runs from the first differing line to the last, with one line of
/// context on each side.
fn diff_lines(left: &[u8], right: &[u8], left_name: &str, right_name: &str) -> String {
    let left: Vec<String> = lines(left).collect();
    let right: Vec<String> = lines(right).collect();
    let common_prefix = left.iter().zip(&right).take_while(|(a, b)| a == b).count();
    let remaining = left.len().min(right.len()) - common_prefix;
    let common_suffix = left
        .iter()
        .rev()
        .zip(right.iter().rev())
        .take(remaining)
        .take_while(|(a, b)| a == b)
        .count();

    let hunk = |lines: &[String]| {
        let start = common_prefix.saturating_sub(1);
        let end = (lines.len() - common_suffix + 1).min(lines.len());
        lines[start..end].join("\n")
    };
    format!(
        "***** {left_name}\n{}\n***** {right_name}\n{}\n*****\n",
        hunk(&left),
        hunk(&right)
    )
}
