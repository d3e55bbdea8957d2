//! `sed`, the stream editor, modeled on GNU sed (`docs/reference/host.md` §5).
//!
//! [`Sed`] runs one *cycle* per line: it reads the line into the pattern space, runs the commands
//! that [`script`] parsed, and prints the result. A cycle can pause at any command and resume
//! later, because the `$` address and the `n` and `N` commands may have to wait for more input.

mod script;

use std::{
    borrow::Cow,
    collections::{BTreeMap, VecDeque},
};

use dojo_base::bytes::Bytes;
use regex_lite::Regex;
use serde::{Deserialize, Serialize};

use self::script::{
    Action, Address, Command, ParseError, RangeEnd, ReplacementPart, Selector, Substitution,
};
use crate::{
    files::FileError,
    kernel::{context::ProgramContext, run::READ_SIZE},
    support::{
        expression::compile,
        filter::{Filter, Wants},
        options::{flag, optional_value, parse, usage, value},
        wording,
    },
};

const EXIT_UNREADABLE_INPUT: i32 = 2;

/// The exit status for an I/O error or another serious failure.
const EXIT_IO_ERROR: i32 = 4;

/// The maximum size of the pattern space, in bytes.
const MAX_LINE_LEN: usize = 16 << 20;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sed {
    /// The script's source. A parsed script can't be serialized, so it's parsed again for each
    /// batch of input.
    script: String,
    is_extended: bool,
    /// Whether to skip printing the pattern space at the end of each cycle (`-n`).
    is_quiet: bool,
    /// Whether line numbers and `$` refer to each file instead of the combined input (`-s`).
    is_separate: bool,
    /// The backup file suffix for in-place editing (`-i`), or `None` without `-i`. An empty suffix
    /// means that no backup is saved.
    #[serde(rename = "edits")]
    in_place_suffix: Option<String>,
    /// The path of the current input file, or `-` for standard input.
    file: String,
    /// Input lines that haven't been processed yet, including their newlines.
    #[serde(rename = "lines")]
    pending_lines: VecDeque<String>,
    #[serde(rename = "number")]
    line_number: usize,
    /// The text that the commands operate on, or `None` between cycles.
    #[serde(rename = "line")]
    pattern_space: Option<String>,
    /// Whether the current input line had no trailing newline.
    #[serde(rename = "is_open")]
    lacks_newline: bool,
    /// The index of the next command to run in this cycle.
    #[serde(rename = "at")]
    command_index: usize,
    /// Whether the cycle paused after the current command's address had matched. If so, the address
    /// isn't tested again when the cycle resumes.
    #[serde(rename = "is_chosen")]
    is_command_selected: bool,
    /// The address ranges that are currently open, as a map from command index to the range's last
    /// line number. The line number is `usize::MAX` if the range ends at a pattern or `$`.
    #[serde(rename = "ranges")]
    active_ranges: BTreeMap<usize, usize>,
    /// The source of the most recently used regular expression. An empty pattern (`//`) reuses it.
    #[serde(default)]
    last_regex: String,
    /// Text that `a` commands have queued to print after the current line.
    appended: Vec<String>,
    output: Bytes,
    /// Whether the last output had no trailing newline, so one is needed before any more output.
    #[serde(rename = "is_output_open")]
    output_lacks_newline: bool,
    status: i32,
    /// Whether to read and write one line at a time (`-u`).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_unbuffered: bool,
}

/// The reason [`Sed::run_cycle`] stopped processing the current line.
enum CycleEnd {
    /// The script finished with the current line, so `sed` can read the next one.
    NextLine,
    /// The script paused because it needs more input or the pattern space has grown too large.
    Wait,
    /// The script ran `q` or `Q`.
    Quit,
}

impl Filter for Sed {
    const NAME: &'static str = "sed";
    const FLUSHES_ON_ERROR: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('n', "quiet"),
            flag('n', "silent"),
            value('e', "expression"),
            optional_value('i', "in-place"),
            flag('E', "regexp-extended"),
            flag('r', ""),
            flag('s', "separate"),
            flag('u', "unbuffered"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;

        let mut operands = options.operands.clone();
        let mut scripts: Vec<String> = options
            .occurrences
            .iter()
            .filter(|(letter, _)| *letter == 'e')
            .map(|(_, script)| script.clone())
            .collect();
        if scripts.is_empty() {
            if operands.is_empty() {
                context.print_error_line(usage(Self::NAME).trim_end());
                return Err(1);
            }
            scripts.push(operands.remove(0));
        }

        self.is_unbuffered = options.has('u');
        if self.is_unbuffered {
            context.disable_buffering();
        }
        self.is_quiet = options.has('n');
        self.is_extended = options.has('E') || options.has('r');
        self.in_place_suffix = options.get('i').map(str::to_owned);
        self.is_separate = options.has('s') || self.in_place_suffix.is_some();

        let source = scripts.join("\n");
        match script::parse(&source, self.is_extended) {
            Ok(_) => self.script = source,
            Err(ParseError::Unsupported(feature)) => {
                return Err(context.report_unsupported(&feature));
            }
            Err(ParseError::Syntax(offset, message)) => {
                let (expression, column) = locate_error(&scripts, offset);
                context.print_error_line(&format!(
                    "sed: -e expression #{expression}, char {column}: {message}"
                ));
                return Err(1);
            }
        }

        if self.in_place_suffix.is_some() && operands.is_empty() {
            context.print_error_line("sed: no input files");
            return Err(EXIT_IO_ERROR);
        }
        Ok(operands)
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file.unwrap_or("-").into();
        if self.is_separate {
            self.line_number = 0;
        }
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn read_size(&self, unread: &[u8]) -> usize {
        // Reading one line at a time is slow, and matters only if input can be left over.
        let might_quit = self.script.contains(['q', 'Q']);
        match unread.iter().position(|byte| *byte == b'\n') {
            Some(end) if self.is_unbuffered && might_quit => end + 1,
            _ => READ_SIZE,
        }
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let text = String::from_utf8_lossy(bytes);
        self.pending_lines
            .extend(text.split_inclusive('\n').map(String::from));
        let wants = self.run(false, context);
        if wants == Wants::Nothing {
            self.write_in_place(context);
        }
        wants
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        if self.is_separate {
            self.run(true, context);
            self.write_in_place(context);
        }
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        self.run(true, context);
        self.status
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        match error {
            FileError::IsADirectory if self.in_place_suffix.is_some() => (
                format!("couldn't edit {file}: not a regular file"),
                EXIT_IO_ERROR,
            ),
            FileError::IsADirectory => (
                format!("read error on {file}: {}", wording::linux_error(error)),
                EXIT_IO_ERROR,
            ),
            error => (
                format!("can't read {file}: {}", wording::linux_error(error)),
                EXIT_UNREADABLE_INPUT,
            ),
        }
    }
}

impl Sed {
    /// Runs the script on the pending lines. `is_eof` means that no more input will follow.
    fn run(&mut self, is_eof: bool, context: &mut ProgramContext) -> Wants {
        // `start` already validated the script, so this fails only if a saved session is corrupt.
        let Ok(script) = script::parse(&self.script, self.is_extended) else {
            return Wants::Nothing;
        };

        let mut wants = Wants::MoreInput;
        while self.pattern_space.is_some() || self.read_line() {
            match self.run_cycle(&script, is_eof) {
                CycleEnd::NextLine => {}
                CycleEnd::Wait => break,
                CycleEnd::Quit => {
                    self.pending_lines.clear();
                    wants = Wants::Nothing;
                }
            }
        }

        if self.in_place_suffix.is_none() {
            context.write(&std::mem::take(&mut self.output.0));
        }
        if self
            .pattern_space
            .as_ref()
            .is_some_and(|line| line.len() > MAX_LINE_LEN)
        {
            context.print_error_line("sed: couldn't re-allocate memory");
            self.pattern_space = None;
            self.status = EXIT_IO_ERROR;
            return Wants::Nothing;
        }
        wants
    }

    /// Moves the next pending line into the pattern space. Returns `false` if no lines are pending.
    fn read_line(&mut self) -> bool {
        let Some(mut line) = self.pending_lines.pop_front() else {
            return false;
        };
        self.lacks_newline = !line.ends_with('\n');
        if !self.lacks_newline {
            line.pop();
        }
        self.line_number += 1;
        self.pattern_space = Some(line);
        true
    }

    /// Runs the script on the pattern space, starting from `command_index`.
    fn run_cycle(&mut self, script: &[Command], is_eof: bool) -> CycleEnd {
        let mut auto_print = !self.is_quiet;
        let mut cycle_end = CycleEnd::NextLine;
        while let Some(command) = script.get(self.command_index) {
            if !std::mem::take(&mut self.is_command_selected) {
                let Some(is_selected) = self.selects(command, is_eof) else {
                    return CycleEnd::Wait;
                };
                if is_selected == command.is_negated {
                    self.command_index = if let Action::Block(end) = command.action {
                        end
                    } else {
                        self.command_index + 1
                    };
                    continue;
                }
            }

            match &command.action {
                Action::Block(_) => {}
                Action::Substitute(substitution) => {
                    if !self.substitute(substitution) {
                        return CycleEnd::Wait;
                    }
                }
                Action::Delete => {
                    auto_print = false;
                    break;
                }
                Action::Print => self.print_line(),
                Action::PrintLineNumber => self.print(&self.line_number.to_string(), false),
                Action::Quit { status, prints } => {
                    self.status = *status;
                    cycle_end = CycleEnd::Quit;
                    auto_print &= prints;
                    break;
                }
                Action::Append(text) => self.appended.push(text.as_str().into()),
                Action::Insert(text) => self.print(text, false),
                Action::Change(text) => {
                    // For a range, print the text only once, at the last line.
                    if !self.active_ranges.contains_key(&self.command_index) {
                        self.print(text, false);
                    }
                    auto_print = false;
                    break;
                }
                Action::Transliterate(pairs) => {
                    if let Some(line) = &mut self.pattern_space {
                        *line = transliterate(line, pairs);
                    }
                }
                Action::Next | Action::AppendNext if self.pending_lines.is_empty() && is_eof => {
                    break;
                }
                Action::Next | Action::AppendNext if self.pending_lines.is_empty() => {
                    self.is_command_selected = true;
                    return CycleEnd::Wait;
                }
                Action::Next => {
                    if auto_print {
                        self.print_line();
                    }
                    self.print_appended();
                    self.read_line();
                }
                Action::AppendNext => {
                    self.print_appended();
                    let previous = self.pattern_space.take().unwrap_or_default();
                    self.read_line();
                    self.pattern_space = self
                        .pattern_space
                        .take()
                        .map(|line| format!("{previous}\n{line}"));
                }
            }
            self.command_index += 1;
        }

        if auto_print {
            self.print_line();
        }
        self.print_appended();
        self.pattern_space = None;
        self.command_index = 0;
        cycle_end
    }

    /// Returns whether `command`'s address or range selects the current line, and updates
    /// `active_ranges`. Returns `None` if the answer depends on input that hasn't arrived yet.
    fn selects(&mut self, command: &Command, is_eof: bool) -> Option<bool> {
        let (start, end) = match &command.selector {
            None => return Some(true),
            Some(Selector::Single(address)) => return self.matches_address(address, is_eof),
            Some(Selector::Range(start, end)) => (start, end),
        };

        if let Some(last) = self.active_ranges.get(&self.command_index).copied() {
            let is_last = match end {
                RangeEnd::Number(_) | RangeEnd::Offset(_) => self.line_number >= last,
                RangeEnd::Regex(regex) => self.matches(regex),
                RangeEnd::Last => self.matches_address(&Address::Last, is_eof)?,
            };
            if is_last {
                self.active_ranges.remove(&self.command_index);
            }
            return Some(self.line_number <= last);
        }

        if !self.matches_address(start, is_eof)? {
            return Some(false);
        }
        let last = match end {
            RangeEnd::Number(number) => *number,
            RangeEnd::Offset(count) => self.line_number.saturating_add(*count),
            RangeEnd::Last if self.matches_address(&Address::Last, is_eof)? => self.line_number,
            RangeEnd::Last | RangeEnd::Regex(_) => usize::MAX,
        };
        if last > self.line_number {
            self.active_ranges.insert(self.command_index, last);
        }
        Some(true)
    }

    /// Returns whether `address` matches the current line. For `$`, returns `None` if more input
    /// might still arrive.
    fn matches_address(&mut self, address: &Address, is_eof: bool) -> Option<bool> {
        Some(match address {
            Address::Number(number) => self.line_number == *number,
            Address::Last if self.pending_lines.is_empty() && !is_eof => return None,
            Address::Last => self.pending_lines.is_empty(),
            Address::Regex(regex) => self.matches(regex),
            Address::Step { first, step: 0 } => self.line_number == *first,
            Address::Step { first, step } => {
                self.line_number >= *first && (self.line_number - first).is_multiple_of(*step)
            }
        })
    }

    fn matches(&mut self, regex: &Regex) -> bool {
        self.resolve_regex(regex)
            .is_match(self.pattern_space.as_deref().unwrap_or(""))
    }

    /// Returns the most recently used regular expression if `regex` is empty. Otherwise, returns
    /// `regex` and records it as the most recent.
    fn resolve_regex<'r>(&mut self, regex: &'r Regex) -> Cow<'r, Regex> {
        if regex.as_str().is_empty() {
            // `last_regex` came from a compiled pattern, so compiling it again fails only if a
            // saved session is corrupt.
            return compile(&self.last_regex, false).map_or(Cow::Borrowed(regex), Cow::Owned);
        }
        if self.last_regex != regex.as_str() {
            self.last_regex = regex.as_str().into();
        }
        Cow::Borrowed(regex)
    }

    /// Runs an `s` command. Returns `false` if the pattern space grows past [`MAX_LINE_LEN`].
    fn substitute(&mut self, substitution: &Substitution) -> bool {
        let Substitution {
            regex,
            replacement,
            occurrence,
            is_global,
            prints,
        } = substitution;
        let regex = self.resolve_regex(regex);
        let line = self.pattern_space.take().unwrap_or_default();

        let max_replacements = if *is_global { usize::MAX } else { 1 };
        let mut result = String::new();
        let mut last_end = None;
        for captures in regex
            .captures_iter(&line)
            .skip(occurrence - 1)
            .take(max_replacements)
        {
            let range = captures.get(0).map_or(0..0, |found| found.range());
            result += &line[last_end.unwrap_or(0)..range.start];
            for part in replacement {
                result += match part {
                    ReplacementPart::Text(text) => text,
                    ReplacementPart::Group(group) => {
                        captures.get(*group).map_or("", |found| found.as_str())
                    }
                };
            }
            last_end = Some(range.end);
            if result.len() > MAX_LINE_LEN {
                self.pattern_space = Some(result);
                return false;
            }
        }

        let Some(end) = last_end else {
            self.pattern_space = Some(line);
            return true;
        };
        self.pattern_space = Some(result + &line[end..]);
        if *prints {
            self.print_line();
        }
        true
    }

    fn print_line(&mut self) {
        let line = self.pattern_space.take().unwrap_or_default();
        self.print(&line, self.lacks_newline);
        self.pattern_space = Some(line);
    }

    fn print_appended(&mut self) {
        for text in std::mem::take(&mut self.appended) {
            self.print(&text, false);
        }
    }

    /// Appends a line to the output. If `lacks_newline` is set, the trailing newline is written
    /// only if more output follows.
    fn print(&mut self, text: &str, lacks_newline: bool) {
        if std::mem::replace(&mut self.output_lacks_newline, lacks_newline) {
            self.output.0.push(b'\n');
        }
        self.output.0.extend_from_slice(text.as_bytes());
        if !lacks_newline {
            self.output.0.push(b'\n');
        }
    }

    /// Replaces the current file with the output, saving a backup first if one was requested. Does
    /// nothing unless `-i` was given.
    fn write_in_place(&mut self, context: &mut ProgramContext) {
        let Some(suffix) = &self.in_place_suffix else {
            return;
        };
        let bytes = std::mem::take(&mut self.output.0);
        self.output_lacks_newline = false;
        let path = context.resolve(&self.file);
        let user = context.user.clone();
        let now = context.now();

        // GNU sed writes a temporary file first, so the directory has to be writable.
        let directory = self
            .file
            .rsplit_once('/')
            .map_or(".", |(directory, _)| directory);
        let temporary_path = path.parent().join("sedlNfc0b");
        if !context.files().can_write(&temporary_path, &user) {
            context.print_error_line(&format!(
                "sed: couldn't open temporary file {directory}/sedlNfc0b: Permission denied"
            ));
            self.status = EXIT_IO_ERROR;
            return;
        }

        context.report_replaced_file(&path);
        let backup_path = path
            .parent()
            .join(&format!("{}{suffix}", path.name().unwrap_or_default()));
        let files = context.files_mut();
        let backup = if suffix.is_empty() {
            Ok(())
        } else {
            files
                .copy(&path, &backup_path, &user, now)
                .map_err(|_| FileError::Denied)
        };
        if let Err(error) = backup.and_then(|()| files.write(&path, bytes, &user, now)) {
            context.print_error_line(&format!(
                "sed: cannot rename {directory}/sedlNfc0b: {}",
                wording::linux_error(error)
            ));
            self.status = EXIT_IO_ERROR;
        }
    }
}

fn transliterate(line: &str, pairs: &[(char, char)]) -> String {
    line.chars()
        .map(|character| {
            pairs
                .iter()
                .find(|(from, _)| *from == character)
                .map_or(character, |(_, to)| *to)
        })
        .collect()
}

/// Converts a character offset in the combined script to `(expression, offset)`, where `expression`
/// numbers the `-e` expressions from 1 and `offset` is relative to that expression.
fn locate_error(scripts: &[String], mut offset: usize) -> (usize, usize) {
    for (index, script) in scripts.iter().enumerate() {
        let length = script.chars().count();
        if offset <= length {
            return (index + 1, offset);
        }
        offset -= length + 1;
    }
    (scripts.len(), 0)
}
