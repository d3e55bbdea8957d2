//! The cmd built-in `dir`, which lists directory contents (`docs/reference/host.md` §14.4).

use std::cmp::Ordering;

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use super::{Arguments, identity::VOLUME, with_commas};
use crate::{
    files::{Entry, Path},
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{wildcards::matches, wording},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Dir;

/// The free space that `dir` reports, regardless of what's on the drive.
const BYTES_FREE: u64 = 14_842_474_496;

const SWITCHES: &[&str] = &["/a", "/b", "/c", "/n", "/o", "/p", "/s"];
const UNSUPPORTED_SWITCHES: &[&str] = &[
    "/w", "/q", "/x", "/4", "/d", "/l", "/r", "/t", "/tc", "/ta", "/tw",
];

/// Splits combined switches such as `/b/s`, and normalizes forms like `/ad` and `/on` to `/a:d` and
/// `/o:n`.
fn split_switches(argument: &str) -> Vec<String> {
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

/// Parses the value of `/a` or `/o`, such as `g-d`, into `(lowercase letter, is_negated)` pairs. A
/// `-` negates the letter after it.
fn parse_letters(value: &str) -> impl Iterator<Item = (char, bool)> {
    value
        .char_indices()
        .filter(|(_, letter)| *letter != '-')
        .map(|(index, letter)| (letter.to_ascii_lowercase(), value[..index].ends_with('-')))
}

/// Returns `true` if an entry passes the `/a` filter. Directories have only the `d` attribute, and
/// files have only `a` (archive). Hidden and system files aren't simulated.
fn has_attributes(is_directory: bool, filter: &str) -> bool {
    let attribute = if is_directory { 'd' } else { 'a' };
    parse_letters(filter).all(|(letter, is_negated)| (letter == attribute) != is_negated)
}

/// Compares two entries using the letters given to `/o`: `d` (date), `e` (extension), `g`
/// (directories first), `s` (size), or `n` (name). Later letters break ties.
fn compare(a: &Entry, b: &Entry, sort_keys: &str) -> Ordering {
    let extension = |entry: &Entry| {
        entry
            .name
            .rsplit_once('.')
            .map(|(_, extension)| extension.to_lowercase())
    };
    parse_letters(sort_keys).fold(Ordering::Equal, |order, (key, is_reversed)| {
        let next = match key {
            'd' => a.modified.cmp(&b.modified),
            'e' => extension(a).cmp(&extension(b)),
            'g' => b.is_directory().cmp(&a.is_directory()),
            's' => size(a).cmp(&size(b)),
            _ => a.name.to_lowercase().cmp(&b.name.to_lowercase()),
        };
        order.then(if is_reversed { next.reverse() } else { next })
    })
}

/// Formats directory listings and accumulates the totals for the summary.
struct Listing<'a, 'b> {
    context: &'a ProgramContext<'b>,
    arguments: Arguments,
    total_files: usize,
    total_bytes: u64,
    total_directories: usize,
}

impl SimpleProgram for Dir {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let arguments: Vec<String> = arguments
            .iter()
            .flat_map(|argument| split_switches(argument))
            .collect();
        let mut arguments =
            match Arguments::parse("dir", &arguments, SWITCHES, UNSUPPORTED_SWITCHES, context) {
                Ok(arguments) => arguments,
                Err(status) => return status,
            };
        let mut targets = std::mem::take(&mut arguments.operands);
        if targets.is_empty() {
            targets.push(".".to_owned());
        }
        let is_bare = arguments.has("/b");

        let mut listing = Listing {
            context,
            arguments,
            total_files: 0,
            total_bytes: 0,
            total_directories: 0,
        };
        let sections: Vec<Option<String>> = targets
            .iter()
            .map(|target| listing.list_target(target))
            .collect();
        let summary = listing.summary();
        let found_any = sections.iter().any(Option::is_some);

        if !is_bare {
            context.print(&format!("{VOLUME}\n"));
        }
        for (index, section) in sections.into_iter().enumerate() {
            match section {
                Some(text) if index > 0 && !is_bare => context.print(&format!("\n{text}")),
                Some(text) => context.print(&text),
                None => context.print_error_line("File Not Found"),
            }
        }
        if found_any && !is_bare {
            context.print(&summary);
        }
        i32::from(!found_any)
    }
}

impl Listing<'_, '_> {
    /// Formats the listing for one operand, which is a directory or a file name pattern. Returns
    /// `None` if nothing matches.
    fn list_target(&mut self, target: &str) -> Option<String> {
        let files = self.context.files();
        let user = &self.context.user;
        // A drive letter by itself means the current directory.
        let target = if target.eq_ignore_ascii_case("c:") {
            "."
        } else {
            target
        };
        let path = files.with_stored_case(&self.context.resolve(target));
        let (directory, pattern) = if files.check_can_enter(&path, user).is_ok() {
            (path, "*".to_owned())
        } else {
            (path.parent(), path.name().unwrap_or_default().to_owned())
        };

        let mut directories = vec![directory.clone()];
        if self.arguments.has("/s") {
            let descendants = files.descendants(&directory).into_iter();
            directories
                .extend(descendants.filter(|path| files.check_can_enter(path, user).is_ok()));
        }
        let listings: Vec<String> = directories
            .iter()
            .filter_map(|directory| self.list_directory(directory, &pattern))
            .collect();
        let separator = if self.arguments.has("/b") { "" } else { "\n" };
        (!listings.is_empty()).then(|| listings.join(separator))
    }

    /// Formats the entries in `directory` that match `pattern`. Returns `None` if there's nothing
    /// to display or the directory is unreadable.
    fn list_directory(&mut self, directory: &Path, pattern: &str) -> Option<String> {
        let files = self.context.files();
        let is_bare = self.arguments.has("/b");
        let attributes = self.arguments.values("/a").pop().unwrap_or_default();
        let mut entries = files.list(directory, &self.context.user).ok()?;
        entries.retain(|entry| {
            matches(pattern, &entry.name) && has_attributes(entry.is_directory(), attributes)
        });
        if let Some(value) = self.arguments.values("/o").pop() {
            let sort_keys = if value.is_empty() { "gn" } else { value };
            entries.sort_by(|a, b| compare(a, b, sort_keys));
        }

        // The root of a drive has no `.` or `..` entries.
        let has_dots =
            pattern == "*" && directory.components().len() > 1 && has_attributes(true, attributes);
        if entries.is_empty() && (!has_dots || is_bare) {
            return None;
        }

        let display_path = files.style().display(directory);
        if is_bare {
            let prefix = if self.arguments.has("/s") {
                format!("{display_path}\\")
            } else {
                String::new()
            };
            let lines = entries
                .iter()
                .map(|entry| format!("{prefix}{}\n", entry.name));
            return Some(lines.collect());
        }

        let dots: &[&str] = if has_dots { &[".", ".."] } else { &[] };
        let mut lines = vec![format!(" Directory of {display_path}\n")];
        for name in dots {
            lines.push(entry_row(name, None, LabTime::default()));
        }
        for entry in &entries {
            lines.push(entry_row(&entry.name, size(entry), entry.modified));
        }

        let sizes: Vec<u64> = entries.iter().filter_map(|entry| size(entry)).collect();
        let bytes: u64 = sizes.iter().sum();
        self.total_directories += entries.len() - sizes.len() + dots.len();
        self.total_files += sizes.len();
        self.total_bytes += bytes;
        Some(lines.join("\n") + "\n" + &file_count_row(sizes.len(), bytes))
    }

    fn summary(&self) -> String {
        let totals = if self.arguments.has("/s") {
            let row = file_count_row(self.total_files, self.total_bytes);
            format!("\n     Total Files Listed:\n{row}")
        } else {
            String::new()
        };
        format!(
            "{totals}{:>16} Dir(s) {:>15} bytes free\n",
            self.total_directories,
            with_commas(BYTES_FREE)
        )
    }
}

fn file_count_row(count: usize, bytes: u64) -> String {
    format!("{count:>16} File(s) {:>14} bytes\n", with_commas(bytes))
}

fn size(entry: &Entry) -> Option<u64> {
    (!entry.is_directory()).then(|| entry.size())
}

fn entry_row(name: &str, size: Option<u64>, modified: LabTime) -> String {
    let size_column = match size {
        Some(size) => format!("{:>17}", with_commas(size)),
        None => "   <DIR>         ".to_owned(),
    };
    format!(
        "{}  {} {size_column} {name}",
        wording::windows_listing_date(modified),
        wording::windows_listing_time(modified)
    )
}
