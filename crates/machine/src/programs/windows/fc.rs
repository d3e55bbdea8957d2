//! `fc` of Windows: compares two files.

use serde::{Deserialize, Serialize};

use super::{Arguments, lines};
use crate::kernel::{context::ProgramContext, run::SimpleProgram};

/// `fc`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Fc;

const OTHERS: &[&str] = &["/a", "/c", "/l", "/lb", "/n", "/off", "/t", "/u", "/w"];

impl SimpleProgram for Fc {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let arguments = match Arguments::read("fc", arguments, &["/b"], OTHERS, context) {
            Ok(arguments) => arguments,
            Err(status) => return status,
        };
        let [one, other] = arguments.operands.as_slice() else {
            context.error_line("FC: Insufficient number of file specifications");
            return 2;
        };
        let mut texts = Vec::new();
        for file in [one, other] {
            match context.read(file).map(<[u8]>::to_vec) {
                Ok(bytes) => texts.push(bytes),
                Err(_) => {
                    context.error_line(&format!(
                        "FC: cannot open {} - No such file or folder\n",
                        file.to_uppercase()
                    ));
                    return 2;
                }
            }
        }
        let upper = other.to_uppercase();
        context.line(&format!("Comparing files {one} and {upper}"));
        let is_same = texts[0] == texts[1];
        let differences = match is_same {
            true => "FC: no differences encountered\n".to_owned(),
            false if arguments.has("/b") => bytes_apart(&texts[0], &texts[1], one, &upper),
            false => lines_apart(&texts[0], &texts[1], one, &upper),
        };
        context.line(&differences);
        i32::from(!is_same)
    }
}

/// Returns the bytes that differ, each with its place.
fn bytes_apart(one: &[u8], other: &[u8], one_name: &str, other_name: &str) -> String {
    let pairs = one
        .iter()
        .zip(other)
        .enumerate()
        .filter(|(_, (one, other))| one != other);
    let mut rows: Vec<String> = pairs
        .map(|(at, (one, other))| format!("{at:08X}: {one:02X} {other:02X}"))
        .collect();
    match one.len().cmp(&other.len()) {
        std::cmp::Ordering::Less => rows.push(format!("FC: {other_name} longer than {one_name}\n")),
        std::cmp::Ordering::Greater => {
            rows.push(format!("FC: {one_name} longer than {other_name}\n"))
        }
        std::cmp::Ordering::Equal => rows.push(String::new()),
    }
    rows.join("\n")
}

/// Returns everything between the first and the last line that differ, with a line around it that both files have.
fn lines_apart(one: &[u8], other: &[u8], one_name: &str, other_name: &str) -> String {
    let (one, other): (Vec<String>, Vec<String>) = (lines(one).collect(), lines(other).collect());
    let same = one
        .iter()
        .zip(&other)
        .take_while(|(one, other)| one == other)
        .count();
    let left = one.len().min(other.len()) - same;
    let same_end = one
        .iter()
        .rev()
        .zip(other.iter().rev())
        .take(left)
        .take_while(|(one, other)| one == other)
        .count();
    let part = |lines: &[String]| {
        lines[same.saturating_sub(1)..(lines.len() - same_end + 1).min(lines.len())].join("\n")
    };
    format!(
        "***** {one_name}\n{}\n***** {other_name}\n{}\n*****\n",
        part(&one),
        part(&other)
    )
}
