//! `ls`: what a folder of Linux looks like (`docs/reference/host.md` 5).

use std::fmt::Write;

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use crate::{
    files::{Contents, Entry, FileError, Path},
    kernel::{context::ProgramContext, run::SimpleProgram, streams::Sink},
    support::{
        collation::place,
        options::{Options, flag, parse, value},
        permissions,
        sizes::human,
        wording,
    },
};

/// Options that only the real one has.
const OTHERS: &str = "bBcDfgGHiIkLmnNopqQsTuUvwxXZ author block-size context dereference escape file-type format \
                      full-time group-directories-first hide ignore ignore-backups indicator-style inode literal \
                      no-group numeric-uid-gid quote-name quoting-style show-control-chars si size sort tabsize time \
                      time-style width";

/// `ls`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ls;

/// Columns of the emulated screen.
const SCREEN: usize = 80;

/// Exit status after a serious mistake.
const TROUBLE: i32 = 2;

impl SimpleProgram for Ls {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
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
            // Colours are not shown.
            value('\0', "color"),
        ];
        // A colour needs no value.
        let arguments: Vec<String> = arguments
            .iter()
            .filter(|word| *word != "--color")
            .cloned()
            .collect();
        let options = match parse("ls", &arguments, &known, OTHERS, context) {
            Ok(options) => options,
            Err(1) => return TROUBLE,
            Err(status) => return status,
        };
        let named = if options.operands.is_empty() {
            vec![".".to_owned()]
        } else {
            options.operands.clone()
        };
        let mut listing = Listing {
            context,
            options,
            text: String::new(),
            complaints: String::new(),
        };
        listing.all(named);
        let Listing {
            text, complaints, ..
        } = listing;
        context.error(&complaints);
        context.print(&text);
        if complaints.is_empty() { 0 } else { TROUBLE }
    }
}

struct Listing<'a, 'b> {
    context: &'a ProgramContext<'b>,
    options: Options,
    text: String,
    complaints: String,
}

impl Listing<'_, '_> {
    /// Lists files first, and then what is in each folder.
    fn all(&mut self, named: Vec<String>) {
        let (mut files, mut folders) = (Vec::new(), Vec::new());
        for name in named {
            let path = self.context.resolve(&name);
            let found = match path.parts() {
                [] => Ok(self.dot(&name, &path)),
                _ => self
                    .context
                    .files()
                    .find(&path, &self.context.user)
                    .cloned(),
            };
            match found {
                Ok(entry) if entry.is_folder() && !self.options.has('d') => {
                    folders.push((name, path))
                }
                Ok(entry) => files.push(Entry { name, ..entry }),
                Err(error) => {
                    self.complain(&format!("cannot access {name}: {}", wording::linux(error)))
                }
            }
        }
        let is_titled =
            files.len() + folders.len() > 1 || self.options.has('R') || !self.complaints.is_empty();
        self.sort(&mut files);
        let here = self.context.folder.clone();
        self.text = self.names(&files.iter().collect::<Vec<_>>(), &here);
        // The first one is at the end.
        folders.sort_by_cached_key(|(name, _)| std::cmp::Reverse(place(name)));
        while let Some((name, path)) = folders.pop() {
            let mut entries = match self.context.files().list(&path, &self.context.user) {
                Ok(entries) => entries.into_iter().cloned().collect::<Vec<_>>(),
                Err(FileError::Denied) => {
                    self.complain(&format!("cannot open directory {name}: Permission denied"));
                    continue;
                }
                Err(error) => {
                    self.complain(&format!("cannot access {name}: {}", wording::linux(error)));
                    continue;
                }
            };
            entries.retain(|entry| {
                self.options.has('a') || self.options.has('A') || !entry.name.starts_with('.')
            });
            if self.options.has('a') {
                entries.extend([self.dot(".", &path), self.dot("..", &path.parent())]);
            }
            self.sort(&mut entries);
            if is_titled {
                let space = if self.text.is_empty() { "" } else { "\n" };
                let _ = writeln!(self.text, "{space}{name}:");
            }
            if self.options.has('l') {
                let blocks: u64 = entries
                    .iter()
                    .map(|entry| entry.size().div_ceil(4096) * 4)
                    .sum();
                let _ = writeln!(self.text, "total {blocks}");
            }
            self.text += &self.names(&entries.iter().collect::<Vec<_>>(), &path);
            if self.options.has('R') {
                let inner = entries
                    .iter()
                    .filter(|entry| entry.is_folder() && !matches!(&*entry.name, "." | ".."));
                let above = name.trim_end_matches('/');
                folders.extend(
                    inner
                        .rev()
                        .map(|entry| (format!("{above}/{}", entry.name), path.join(&entry.name))),
                );
            }
        }
    }

    fn complain(&mut self, words: &str) {
        let _ = writeln!(self.complaints, "ls: {words}");
    }

    /// Sorts entries by name, or as the options ask.
    fn sort(&self, entries: &mut [Entry]) {
        entries.sort_by_cached_key(|entry| place(&entry.name));
        if self.options.has('t') {
            entries.sort_by_key(|entry| std::cmp::Reverse(entry.modified));
        } else if self.options.has('S') {
            entries.sort_by_key(|entry| std::cmp::Reverse(entry.size()));
        }
        if self.options.has('r') {
            entries.reverse();
        }
    }

    /// Returns the entry of a folder under the name `.` or `..`.
    fn dot(&self, name: &str, path: &Path) -> Entry {
        let found = self.context.files().find(path, "root").ok().cloned();
        let root = Entry {
            name: String::new(),
            contents: Contents::Folder,
            owner: "root".to_owned(),
            mode: 0o755,
            modified: LabTime::default(),
        };
        Entry {
            name: name.to_owned(),
            ..found.unwrap_or(root)
        }
    }

    /// Counts the names of a folder: its own, its `.`, and the `..` of each folder in it.
    fn links(&self, entry: &Entry, folder: &Path) -> usize {
        let files = self.context.files();
        let path = files.style().resolve(folder, &entry.name);
        let inside = files.list(&path, "root").unwrap_or_default();
        2 + inside.iter().filter(|entry| entry.is_folder()).count()
    }

    /// Returns entries of a folder in the form that the options ask for. Names stand in columns on a terminal only.
    fn names(&self, entries: &[&Entry], folder: &Path) -> String {
        if self.options.has('l') {
            return self.rows(entries, folder);
        }
        let names: Vec<String> = entries.iter().map(|entry| self.name(entry)).collect();
        let is_in_columns = self.context.streams.output == Sink::Terminal || self.options.has('C');
        match is_in_columns && !self.options.has('1') {
            true => columns(&names.iter().map(String::as_str).collect::<Vec<_>>()),
            false => names.iter().map(|name| format!("{name}\n")).collect(),
        }
    }

    /// Returns the name of an entry, with a sign for its kind where that is asked for.
    fn name(&self, entry: &Entry) -> String {
        let sign = match entry {
            _ if !self.options.has('F') => "",
            entry if entry.is_folder() => "/",
            entry if entry.mode & 0o111 != 0 => "*",
            _ => "",
        };
        format!("{}{sign}", entry.name)
    }

    /// Returns the rows of `ls -l`, each column as wide as its widest cell.
    fn rows(&self, entries: &[&Entry], folder: &Path) -> String {
        let size = |entry: &Entry| {
            if self.options.has('h') {
                human(entry.size())
            } else {
                entry.size().to_string()
            }
        };
        let owners = entries
            .iter()
            .map(|entry| entry.owner.len())
            .max()
            .unwrap_or(0);
        let sizes = entries
            .iter()
            .map(|entry| size(entry).len())
            .max()
            .unwrap_or(0);
        let mut rows = String::new();
        for entry in entries {
            let (kind, links) = if entry.is_folder() {
                ('d', self.links(entry, folder))
            } else {
                ('-', 1)
            };
            let (mode, owner, size, when) = (
                permissions::shown(entry.mode),
                &entry.owner,
                size(entry),
                self.when(entry.modified),
            );
            let name = self.name(entry);
            let _ = writeln!(
                rows,
                "{kind}{mode} {links} {owner:<owners$} {owner:<owners$} {size:>sizes$} {when} {name}"
            );
        }
        rows
    }

    /// Returns month, day and time of day; the year instead of the time for a change more than half a year ago.
    fn when(&self, modified: LabTime) -> String {
        const HALF_A_YEAR_MICROS: u64 = 15_778_476 * 1_000_000;
        let is_recent = self
            .context
            .now()
            .micros()
            .saturating_sub(modified.micros())
            < HALF_A_YEAR_MICROS;
        modified.format(if is_recent { "%b %e %R" } else { "%b %e  %Y" })
    }
}

/// Returns names in columns, filled downwards, in as few rows as the screen allows.
fn columns(names: &[&str]) -> String {
    if names.is_empty() {
        return String::new();
    }
    let width = |column: &[&str]| {
        column
            .iter()
            .map(|name| name.chars().count())
            .max()
            .unwrap_or(0)
    };
    let fits = |rows: &usize| {
        names
            .chunks(*rows)
            .map(|column| width(column) + 2)
            .sum::<usize>()
            <= SCREEN + 2
    };
    let rows = (1..=names.len()).find(fits).unwrap_or(names.len());
    let columns: Vec<&[&str]> = names.chunks(rows).collect();
    let mut text = String::new();
    for row in 0..rows {
        let mut line = String::new();
        for column in &columns {
            if let Some(name) = column.get(row) {
                let _ = write!(line, "{name:<width$}", width = width(column) + 2);
            }
        }
        text += line.trim_end();
        text.push('\n');
    }
    text
}
