//! `ls`: lists files and directories (`docs/reference/host.md` §5).

use std::{cmp::Reverse, fmt::Write};

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use crate::{
    files::{Contents, Entry, FileError, Path},
    kernel::{
        context::ProgramContext, run::SimpleProgram, search_path::is_system_directory,
        streams::Sink,
    },
    support::{
        collation,
        options::{Options, flag, parse, value},
        permissions,
        sizes::human_readable,
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Ls;

const SCREEN_WIDTH: usize = 80;

const COLUMN_GAP: usize = 2;

const EXIT_ERROR: i32 = 2;

impl SimpleProgram for Ls {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('l', ""),
            flag('a', "all"),
            flag('A', "almost-all"),
            flag('h', "human-readable"),
            flag('1', ""),
            flag('d', "directory"),
            flag('R', "recursive"),
            flag('t', ""),
            flag('S', ""),
            flag('r', "reverse"),
            flag('F', "classify"),
            flag('C', ""),
            // `--color` is accepted, but the output is never colored.
            value('\0', "color"),
        ];
        // Drop a bare `--color` so that it doesn't take the next argument as its value.
        let arguments: Vec<String> = arguments
            .iter()
            .filter(|argument| *argument != "--color")
            .cloned()
            .collect();
        let options = match parse("ls", &arguments, &supported, context) {
            Ok(options) => options,
            Err(1) => return EXIT_ERROR,
            Err(status) => return status,
        };
        let operands = if options.operands.is_empty() {
            vec![".".to_owned()]
        } else {
            options.operands.clone()
        };

        let needs_details = options.has('l') || options.has('F');
        let is_unsupported = |name: &&String| {
            (needs_details || is_system_directory(name)) && is_system_file(name, context)
        };
        if let Some(name) = operands.iter().find(is_unsupported) {
            return context.report_unsupported(&format!("the details of {name} in ls"));
        }

        for name in &operands {
            if !is_system_file(name, context) {
                context.report_missing_system_path(name);
            }
        }

        let mut listing = Listing {
            context,
            options,
            output: String::new(),
            errors: String::new(),
        };
        listing.list_operands(operands);

        let Listing { output, errors, .. } = listing;
        context.print_error(&errors);
        context.print(&output);
        if errors.is_empty() { 0 } else { EXIT_ERROR }
    }
}

/// Returns `true` for a device, program, or directory that works, but isn't in the file system.
fn is_system_file(path: &str, context: &ProgramContext) -> bool {
    (is_system_directory(path)
        || context.is_standard_path(path)
        || context.is_null_device(path)
        || context.is_random_device(path))
        && context
            .files()
            .find(&context.resolve(path), "root")
            .is_err()
}

struct Listing<'a, 'b> {
    context: &'a ProgramContext<'b>,
    options: Options,
    output: String,
    errors: String,
}

impl Listing<'_, '_> {
    /// Lists the file operands first, then the contents of each directory operand.
    fn list_operands(&mut self, operands: Vec<String>) {
        let mut files = Vec::new();
        let mut directories = Vec::new();
        for name in operands {
            let path = self.context.resolve(&name);
            if is_system_file(&name, self.context) {
                files.push(self.entry_named(&name, &path));
                continue;
            }
            let entry = if self.context.is_root(&name) {
                Ok(self.entry_named(&name, &path))
            } else {
                self.context.find(&name).cloned()
            };
            match entry {
                Ok(entry) if entry.is_directory() && !self.options.has('d') => {
                    directories.push((name, path));
                }
                Ok(entry) => files.push(Entry { name, ..entry }),
                Err(error) => {
                    self.add_error(&format!(
                        "cannot access {name}: {}",
                        wording::linux_error(error)
                    ));
                }
            }
        }
        let has_headings =
            files.len() + directories.len() > 1 || self.options.has('R') || !self.errors.is_empty();

        self.sort(&mut files);
        self.output = self.format_entries(&files, &self.context.directory);

        // Sort in reverse, because the loop pops directories from the end.
        directories.sort_by_cached_key(|(name, _)| Reverse(collation::collation_key(name)));
        while let Some((name, path)) = directories.pop() {
            let Some(entries) = self.read_entries(&name, &path) else {
                continue;
            };

            if has_headings {
                let separator = if self.output.is_empty() { "" } else { "\n" };
                let _ = writeln!(self.output, "{separator}{name}:");
            }
            if self.options.has('l') {
                // The total is in KiB, and files occupy whole 4 KiB blocks.
                let total: u64 = entries
                    .iter()
                    .map(|entry| entry.size().div_ceil(4096) * 4)
                    .sum();
                let _ = writeln!(self.output, "total {total}");
            }
            self.output += &self.format_entries(&entries, &path);

            if self.options.has('R') {
                let parent = name.trim_end_matches('/');
                for entry in entries.iter().rev() {
                    if entry.is_directory() && !matches!(&*entry.name, "." | "..") {
                        directories
                            .push((format!("{parent}/{}", entry.name), path.join(&entry.name)));
                    }
                }
            }
        }
    }

    /// Returns the entries to show for a directory, in display order. If the directory can't be
    /// read, records an error and returns `None`.
    fn read_entries(&mut self, name: &str, path: &Path) -> Option<Vec<Entry>> {
        let mut entries = match self.context.files().list(path, &self.context.user) {
            Ok(entries) => entries.into_iter().cloned().collect::<Vec<_>>(),
            Err(FileError::Denied) => {
                self.add_error(&format!("cannot open directory {name}: Permission denied"));
                return None;
            }
            Err(error) => {
                self.add_error(&format!(
                    "cannot access {name}: {}",
                    wording::linux_error(error)
                ));
                return None;
            }
        };

        if self.options.has('a') {
            entries.push(self.entry_named(".", path));
            entries.push(self.entry_named("..", &path.parent()));
        } else if !self.options.has('A') {
            entries.retain(|entry| !entry.name.starts_with('.'));
        }
        self.sort(&mut entries);
        Some(entries)
    }

    fn add_error(&mut self, message: &str) {
        let _ = writeln!(self.errors, "ls: {message}");
    }

    /// Sorts by name (the default), newest first (`-t`), or largest first (`-S`). Ties are broken
    /// by name, and `-r` reverses the whole order.
    fn sort(&self, entries: &mut [Entry]) {
        entries.sort_by_cached_key(|entry| collation::collation_key(&entry.name));
        if self.options.has('t') {
            entries.sort_by_key(|entry| Reverse(entry.modified));
        } else if self.options.has('S') {
            entries.sort_by_key(|entry| Reverse(entry.size()));
        }
        if self.options.has('r') {
            entries.reverse();
        }
    }

    /// Returns a copy of the entry at `path`, renamed to `name` (such as `.` or `..`). The file
    /// system has no entry for the root directory, so this synthesizes one.
    fn entry_named(&self, name: &str, path: &Path) -> Entry {
        let entry = self.context.files().find(path, "root").ok().cloned();
        let root = Entry {
            name: String::new(),
            contents: Contents::Directory,
            owner: "root".to_owned(),
            mode: 0o755,
            modified: LabTime::default(),
        };
        Entry {
            name: name.to_owned(),
            ..entry.unwrap_or(root)
        }
    }

    /// Counts the hard links to a directory: its name in `parent`, its own `.`, and the `..` in
    /// each subdirectory.
    fn link_count(&self, entry: &Entry, parent: &Path) -> usize {
        let files = self.context.files();
        let path = files.style().resolve(parent, &entry.name);
        let children = files.list(&path, "root").unwrap_or_default();
        2 + children.iter().filter(|entry| entry.is_directory()).count()
    }

    /// Formats `entries` in the selected layout. The default is columns on a terminal and one name
    /// per line otherwise.
    fn format_entries(&self, entries: &[Entry], parent: &Path) -> String {
        if self.options.has('l') {
            return self.format_long(entries, parent);
        }

        let names: Vec<String> = entries
            .iter()
            .map(|entry| self.format_name(entry))
            .collect();
        let uses_columns = self.context.streams.output == Sink::Terminal || self.options.has('C');
        if uses_columns && !self.options.has('1') {
            format_columns(&names)
        } else {
            names.iter().map(|name| format!("{name}\n")).collect()
        }
    }

    fn format_name(&self, entry: &Entry) -> String {
        let indicator = if !self.options.has('F') {
            ""
        } else if entry.is_directory() {
            "/"
        } else if entry.mode & 0o111 != 0 {
            "*"
        } else {
            ""
        };
        format!("{}{indicator}", entry.name)
    }

    fn format_long(&self, entries: &[Entry], parent: &Path) -> String {
        let owner_width = entries
            .iter()
            .map(|entry| entry.owner.len())
            .max()
            .unwrap_or(0);
        let size_width = entries
            .iter()
            .map(|entry| self.format_size(entry).len())
            .max()
            .unwrap_or(0);

        let mut output = String::new();
        for entry in entries {
            let (kind, links) = if entry.is_directory() {
                ('d', self.link_count(entry, parent))
            } else {
                ('-', 1)
            };
            let mode = permissions::format_mode(entry.mode);
            let owner = &entry.owner;
            let size = self.format_size(entry);
            let time = self.format_time(entry.modified);
            let name = self.format_name(entry);
            let _ = writeln!(
                output,
                "{kind}{mode} {links} {owner:<owner_width$} {owner:<owner_width$} \
                 {size:>size_width$} {time} {name}"
            );
        }
        output
    }

    fn format_size(&self, entry: &Entry) -> String {
        if self.options.has('h') {
            human_readable(entry.size())
        } else {
            entry.size().to_string()
        }
    }

    /// Formats a modification time. If it's more than six months ago, the year is shown instead of
    /// the time of day.
    fn format_time(&self, modified: LabTime) -> String {
        const SIX_MONTHS_MICROS: u64 = 15_778_476 * 1_000_000;

        let age = self
            .context
            .now()
            .micros()
            .saturating_sub(modified.micros());
        let is_recent = age < SIX_MONTHS_MICROS;
        modified.format(if is_recent { "%b %e %R" } else { "%b %e  %Y" })
    }
}

/// Arranges names in columns that read from top to bottom, using as few rows as the screen width
/// allows.
fn format_columns(names: &[String]) -> String {
    if names.is_empty() {
        return String::new();
    }

    let column_width = |column: &[String]| {
        let longest = column.iter().map(|name| name.chars().count()).max();
        longest.unwrap_or(0) + COLUMN_GAP
    };
    let fits = |row_count: &usize| {
        let total_width: usize = names.chunks(*row_count).map(column_width).sum();
        // The last column doesn't need a gap.
        total_width <= SCREEN_WIDTH + COLUMN_GAP
    };
    let row_count = (1..=names.len()).find(fits).unwrap_or(names.len());

    let mut output = String::new();
    for row in 0..row_count {
        let mut line = String::new();
        for column in names.chunks(row_count) {
            if let Some(name) = column.get(row) {
                let _ = write!(line, "{name:<width$}", width = column_width(column));
            }
        }
        output += line.trim_end();
        output.push('\n');
    }
    output
}
