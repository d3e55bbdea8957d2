//! `dir` of cmd: what a folder of Windows looks like (`docs/reference/host.md` 14.4).

use std::cmp::Ordering;

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use super::{Arguments, names::VOLUME};
use crate::{
    files::{Entry, Path},
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{wildcards::matches, wording},
};

/// `dir`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Dir;

/// Free bytes of the emulated drive.
const BYTES_FREE: u64 = 14_842_474_496;

const KNOWN: &[&str] = &["/a", "/b", "/c", "/n", "/o", "/p", "/s"];
const OTHERS: &[&str] = &[
    "/w", "/q", "/x", "/4", "/d", "/l", "/r", "/t", "/tc", "/ta", "/tw",
];

/// Divides joined switches, and puts a colon behind `/a` and `/o`, where it may be left out.
fn divided(argument: &str) -> Vec<String> {
    let Some(switches) = argument.strip_prefix('/') else {
        return vec![argument.to_owned()];
    };
    let with_colon = |switch: &str| match switch.chars().next() {
        Some(letter @ ('a' | 'A' | 'o' | 'O')) => {
            format!("/{letter}:{}", switch[1..].trim_start_matches(':'))
        }
        _ => format!("/{switch}"),
    };
    switches.split('/').map(with_colon).collect()
}

/// Divides letters such as `g-d`. Those behind a `-` mean the opposite.
fn signed(letters: &str) -> impl Iterator<Item = (char, bool)> {
    let with_sign =
        |(at, letter): (usize, char)| (letter.to_ascii_lowercase(), letters[..at].ends_with('-'));
    letters
        .char_indices()
        .map(with_sign)
        .filter(|(letter, _)| *letter != '-')
}

/// Returns true for what has the attributes of `/a`. Nothing here is hidden or a part of the system.
fn has_attributes(is_folder: bool, letters: &str) -> bool {
    signed(letters)
        .all(|(letter, is_negated)| is_negated != (letter == if is_folder { 'd' } else { 'a' }))
}

/// Compares two entries in the order of `/o`.
fn order(one: &Entry, other: &Entry, letters: &str) -> Ordering {
    let ending = |entry: &Entry| {
        entry
            .name
            .rsplit_once('.')
            .map(|(_, ending)| ending.to_lowercase())
    };
    signed(letters).fold(Ordering::Equal, |order, (letter, is_reversed)| {
        let next = match letter {
            'd' => one.modified.cmp(&other.modified),
            'e' => ending(one).cmp(&ending(other)),
            'g' => other.is_folder().cmp(&one.is_folder()),
            's' => size(one).cmp(&size(other)),
            _ => one.name.to_lowercase().cmp(&other.name.to_lowercase()),
        };
        order.then(if is_reversed { next.reverse() } else { next })
    })
}

/// What is listed.
struct Listing<'a, 'b> {
    context: &'a ProgramContext<'b>,
    arguments: Arguments,
    /// Files and bytes of all folders.
    files: usize,
    bytes: u64,
    folders: usize,
}

impl SimpleProgram for Dir {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let arguments: Vec<String> = arguments
            .iter()
            .flat_map(|argument| divided(argument))
            .collect();
        let mut arguments = match Arguments::read("dir", &arguments, KNOWN, OTHERS, context) {
            Ok(arguments) => arguments,
            Err(status) => return status,
        };
        let targets = std::mem::take(&mut arguments.operands);
        let targets = if targets.is_empty() {
            vec![".".to_owned()]
        } else {
            targets
        };
        let (is_bare, is_deep) = (arguments.has("/b"), arguments.has("/s"));
        let mut listing = Listing {
            context,
            arguments,
            files: 0,
            bytes: 0,
            folders: 0,
        };
        let texts: Vec<Option<String>> = targets
            .iter()
            .map(|target| listing.target(target))
            .collect();
        let total = match is_deep {
            true => format!(
                "\n     Total Files Listed:\n{}",
                files_row(listing.files, listing.bytes)
            ),
            false => String::new(),
        };
        let free = format!(
            "{total}{:>16} Dir(s) {:>15} bytes free\n",
            listing.folders,
            grouped(BYTES_FREE)
        );
        let has_found = texts.iter().any(Option::is_some);
        if !is_bare {
            context.print(&format!("{VOLUME}\n"));
        }
        for (index, text) in texts.into_iter().enumerate() {
            match text {
                Some(text) if index > 0 && !is_bare => context.print(&format!("\n{text}")),
                Some(text) => context.print(&text),
                None => context.error_line("File Not Found"),
            }
        }
        if has_found && !is_bare {
            context.print(&free);
        }
        i32::from(!has_found)
    }
}

impl Listing<'_, '_> {
    /// Lists a folder, or what matches in it; `None` where there is nothing.
    fn target(&mut self, written: &str) -> Option<String> {
        let files = self.context.files();
        // A drive alone means the present folder.
        let written = if written.eq_ignore_ascii_case("c:") {
            "."
        } else {
            written
        };
        let path = files.spelled(&self.context.resolve(written));
        let is_folder = files.enter(&path, &self.context.user).is_ok();
        let (folder, pattern) = match is_folder {
            true => (path, "*".to_owned()),
            false => (path.parent(), path.name().unwrap_or_default().to_owned()),
        };
        let below = if self.arguments.has("/s") {
            files.below(&folder)
        } else {
            Vec::new()
        };
        let below = below
            .into_iter()
            .filter(|path| files.enter(path, &self.context.user).is_ok());
        let folders: Vec<Path> = [folder].into_iter().chain(below).collect();
        let listed: Vec<String> = folders
            .iter()
            .filter_map(|folder| self.folder(folder, &pattern))
            .collect();
        (!listed.is_empty()).then(|| listed.join(if self.arguments.has("/b") { "" } else { "\n" }))
    }

    fn folder(&mut self, folder: &Path, pattern: &str) -> Option<String> {
        let (files, is_bare) = (self.context.files(), self.arguments.has("/b"));
        let letters = |switch| self.arguments.values(switch).pop();
        let attributes = letters("/a").unwrap_or_default();
        let mut entries = files.list(folder, &self.context.user).ok()?;
        entries.retain(|entry| {
            matches(pattern, &entry.name) && has_attributes(entry.is_folder(), attributes)
        });
        if let Some(letters) = letters("/o") {
            entries.sort_by(|one, other| {
                order(one, other, if letters.is_empty() { "gn" } else { letters })
            });
        }
        let has_dots =
            pattern == "*" && folder.parts().len() > 1 && has_attributes(true, attributes);
        if entries.is_empty() && (!has_dots || is_bare) {
            return None;
        }
        let shown = files.style().display(folder);
        if is_bare {
            let above = if self.arguments.has("/s") {
                format!("{shown}\\")
            } else {
                String::new()
            };
            return Some(
                entries
                    .iter()
                    .map(|entry| format!("{above}{}\n", entry.name))
                    .collect(),
            );
        }
        let dots: &[&str] = if has_dots { &[".", ".."] } else { &[] };
        let mut lines = vec![format!(" Directory of {shown}\n")];
        lines.extend(dots.iter().map(|name| row(name, None, LabTime::default())));
        lines.extend(
            entries
                .iter()
                .map(|entry| row(&entry.name, size(entry), entry.modified)),
        );
        let sizes: Vec<u64> = entries.iter().filter_map(|entry| size(entry)).collect();
        self.folders += entries.len() - sizes.len() + dots.len();
        self.files += sizes.len();
        self.bytes += sizes.iter().sum::<u64>();
        Some(lines.join("\n") + "\n" + &files_row(sizes.len(), sizes.iter().sum()))
    }
}

fn files_row(count: usize, bytes: u64) -> String {
    format!("{count:>16} File(s) {:>14} bytes\n", grouped(bytes))
}

/// Returns the size that is shown; `None` for a folder.
fn size(entry: &Entry) -> Option<u64> {
    (!entry.is_folder()).then(|| entry.size())
}

fn row(name: &str, size: Option<u64>, modified: LabTime) -> String {
    let what = size.map_or_else(
        || "   <DIR>         ".to_owned(),
        |size| format!("{:>17}", grouped(size)),
    );
    format!(
        "{}  {} {what} {name}",
        wording::windows_day(modified),
        wording::windows_minute(modified)
    )
}

/// Returns a number with a comma before every three digits.
pub(super) fn grouped(number: u64) -> String {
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
