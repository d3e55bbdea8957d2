//! `sed`: lines, changed by a script (`docs/reference/host.md` 5).

mod script;

use std::{
    borrow::Cow,
    collections::{BTreeMap, VecDeque},
};

use dojo_base::bytes::Bytes;
use regex_lite::Regex;
use serde::{Deserialize, Serialize};

use self::script::{Action, Address, End, Lines, Mistake, Part, SedCommand, Substitution};
use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        expression::compile,
        filter::{Filter, Wants},
        options::{Options, flag, parse, perhaps, usage, value},
        wording,
    },
};

/// Exit status where the work could not be finished.
const PANIC: i32 = 4;

/// Bytes that a line can grow to.
const LINE_MAX: usize = 16 << 20;

/// `sed`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sed {
    script: String,
    is_extended: bool,
    /// It prints only what the script prints.
    is_quiet: bool,
    /// Each file has a last line, and numbers of its own.
    is_separate: bool,
    /// It changes the files. A copy of each keeps this ending, if there is one.
    edits: Option<String>,
    /// The file that is read now.
    file: String,
    /// Lines that were not read yet, with their line breaks.
    lines: VecDeque<String>,
    /// Number of the last line that was read.
    number: usize,
    /// The line that the commands change; `None` between two lines.
    line: Option<String>,
    /// The line has no line break.
    is_open: bool,
    /// The next command for the line.
    at: usize,
    /// The next command has waited for a line, and is for this one.
    is_chosen: bool,
    /// Commands in the middle of their lines, with the number of the last one.
    ranges: BTreeMap<usize, usize>,
    /// The last expression that was used: an empty one stands for it.
    #[serde(default)]
    last_regex: String,
    /// Texts that follow the line.
    appended: Vec<String>,
    output: Bytes,
    /// The output has ended without a line break.
    is_output_open: bool,
    status: i32,
}

/// What follows after the commands for a line.
enum After {
    /// The next line.
    NextLine,
    /// More input has to come first.
    Wait,
    /// The end.
    Quit,
}

impl Filter for Sed {
    const NAME: &'static str = "sed";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('n', "quiet"),
            flag('n', "silent"),
            value('e', "expression"),
            perhaps('i', "in-place"),
            flag('E', "regexp-extended"),
            flag('r', ""),
            flag('s', "separate"),
            flag('u', "unbuffered"),
        ];
        let Options {
            given,
            mut operands,
        } = parse(Self::NAME, arguments, &known, "flz", context)?;
        let has = |letter| given.iter().any(|(given, _)| *given == letter);
        let mut scripts: Vec<String> = given
            .iter()
            .filter(|(letter, _)| *letter == 'e')
            .map(|(_, script)| script.clone())
            .collect();
        if scripts.is_empty() {
            if operands.is_empty() {
                context.error_line(usage(Self::NAME).trim_end());
                return Err(1);
            }
            scripts.push(operands.remove(0));
        }
        (self.is_quiet, self.is_extended) = (has('n'), has('E') || has('r'));
        self.edits = given
            .iter()
            .rfind(|(letter, _)| *letter == 'i')
            .map(|(_, ending)| ending.clone());
        self.is_separate = has('s') || self.edits.is_some();
        match script::read(&scripts.join("\n"), self.is_extended) {
            Ok(_) => self.script = scripts.join("\n"),
            Err(Mistake::Unsupported(what)) => return Err(context.report_unsupported(&what)),
            Err(Mistake::At(at, words)) => {
                let (expression, at) = place(&scripts, at);
                context.error_line(&format!(
                    "sed: -e expression #{expression}, char {at}: {words}"
                ));
                return Err(1);
            }
        }
        if self.edits.is_some() && operands.is_empty() {
            context.error_line("sed: no input files");
            return Err(PANIC);
        }
        Ok(operands)
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file.unwrap_or("-").into();
        if self.is_separate {
            self.number = 0;
        }
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let text = String::from_utf8_lossy(bytes);
        self.lines
            .extend(text.split_inclusive('\n').map(String::from));
        let wants = self.run(false, context);
        if wants == Wants::Nothing {
            self.save(context);
        }
        wants
    }

    fn end(&mut self, context: &mut ProgramContext) {
        if self.is_separate {
            self.run(true, context);
            self.save(context);
        }
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        self.run(true, context);
        self.status
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        match error {
            FileError::IsAFolder if self.edits.is_some() => {
                (format!("couldn't edit {file}: not a regular file"), PANIC)
            }
            FileError::IsAFolder => (
                format!("read error on {file}: {}", wording::linux(error)),
                PANIC,
            ),
            error => (format!("can't read {file}: {}", wording::linux(error)), 2),
        }
    }
}

impl Sed {
    /// Carries out the script for the lines that are there. The last of them may be the last of the input.
    fn run(&mut self, is_end: bool, context: &mut ProgramContext) -> Wants {
        // The script was checked at the start, so only a damaged record has a wrong one.
        let Ok(script) = script::read(&self.script, self.is_extended) else {
            return Wants::Nothing;
        };
        let mut wants = Wants::More;
        while self.line.is_some() || self.read_line() {
            match self.carry_out(&script, is_end) {
                After::NextLine => {}
                After::Wait => break,
                After::Quit => {
                    self.lines.clear();
                    wants = Wants::Nothing;
                }
            }
        }
        if self.edits.is_none() {
            context.write(&std::mem::take(&mut self.output.0));
        }
        if self.line.as_ref().is_some_and(|line| line.len() > LINE_MAX) {
            context.error_line("sed: couldn't re-allocate memory");
            (self.line, self.status) = (None, PANIC);
            return Wants::Nothing;
        }
        wants
    }

    /// Reads the next line. Returns false if none is there.
    fn read_line(&mut self) -> bool {
        let Some(mut line) = self.lines.pop_front() else {
            return false;
        };
        self.is_open = !line.ends_with('\n');
        line.truncate(line.len() - usize::from(!self.is_open));
        self.number += 1;
        self.line = Some(line);
        true
    }

    /// Carries out the commands for the present line.
    fn carry_out(&mut self, script: &[SedCommand], is_end: bool) -> After {
        let mut prints = !self.is_quiet;
        let mut after = After::NextLine;
        while let Some(command) = script.get(self.at) {
            if !std::mem::take(&mut self.is_chosen) {
                let Some(is_chosen) = self.is_for_line(command, is_end) else {
                    return After::Wait;
                };
                if is_chosen == command.is_negated {
                    self.at = if let Action::Block(end) = command.action {
                        end
                    } else {
                        self.at + 1
                    };
                    continue;
                }
            }
            match &command.action {
                Action::Block(_) => {}
                Action::Substitute(substitution) => {
                    if !self.substitute(substitution) {
                        return After::Wait;
                    }
                }
                Action::Delete => {
                    prints = false;
                    break;
                }
                Action::Print => self.print_line(),
                Action::PrintNumber => self.print(&self.number.to_string(), false),
                Action::Quit {
                    status,
                    prints: is_printed,
                } => {
                    (self.status, after) = (*status, After::Quit);
                    prints &= is_printed;
                    break;
                }
                Action::Append(text) => self.appended.push(text.as_str().into()),
                Action::Insert(text) => self.print(text, false),
                Action::Change(text) => {
                    if !self.ranges.contains_key(&self.at) {
                        self.print(text, false);
                    }
                    prints = false;
                    break;
                }
                Action::Translate(pairs) => {
                    let replace = |from| {
                        pairs
                            .iter()
                            .find(|(own, _)| *own == from)
                            .map_or(from, |(_, to)| *to)
                    };
                    self.line = self
                        .line
                        .take()
                        .map(|line| line.chars().map(replace).collect::<String>());
                }
                Action::Next | Action::Join if self.lines.is_empty() && is_end => break,
                Action::Next | Action::Join if self.lines.is_empty() => {
                    self.is_chosen = true;
                    return After::Wait;
                }
                Action::Next => {
                    if prints {
                        self.print_line();
                    }
                    self.print_appended();
                    self.read_line();
                }
                Action::Join => {
                    self.print_appended();
                    let before = self.line.take().unwrap_or_default();
                    self.read_line();
                    self.line = self.line.take().map(|line| format!("{before}\n{}", line));
                }
            }
            self.at += 1;
        }
        if prints {
            self.print_line();
        }
        self.print_appended();
        (self.line, self.at) = (None, 0);
        after
    }

    /// Returns true if a command is for the present line; `None` where that is not known before more input comes.
    fn is_for_line(&mut self, command: &SedCommand, is_end: bool) -> Option<bool> {
        let (start, end) = match &command.lines {
            None => return Some(true),
            Some(Lines::One(address)) => return self.is_at(address, is_end),
            Some(Lines::Range(start, end)) => (start, end),
        };
        if let Some(last) = self.ranges.get(&self.at).copied() {
            let is_last =
                self.number >= last || matches!(end, End::Matches(regex) if self.matches(regex));
            if is_last {
                self.ranges.remove(&self.at);
            }
            return Some(self.number <= last);
        }
        if !self.is_at(start, is_end)? {
            return Some(false);
        }
        let last = match end {
            End::Number(number) => *number,
            End::After(count) => self.number.saturating_add(*count),
            End::Last | End::Matches(_) => usize::MAX,
        };
        if last > self.number {
            self.ranges.insert(self.at, last);
        }
        Some(true)
    }

    fn is_at(&mut self, address: &Address, is_end: bool) -> Option<bool> {
        Some(match address {
            Address::Number(number) => self.number == *number,
            Address::Last if self.lines.is_empty() && !is_end => return None,
            Address::Last => self.lines.is_empty(),
            Address::Matches(regex) => self.matches(regex),
            Address::Every { first, step: 0 } => self.number == *first,
            Address::Every { first, step } => {
                self.number >= *first && (self.number - first).is_multiple_of(*step)
            }
        })
    }

    fn matches(&mut self, regex: &Regex) -> bool {
        self.used(regex)
            .is_match(self.line.as_ref().map_or("", |line| &**line))
    }

    /// Returns the expression that is meant, which is now the last one.
    fn used<'r>(&mut self, regex: &'r Regex) -> Cow<'r, Regex> {
        if regex.as_str().is_empty() {
            // The expression was checked at the start, so only a damaged record has a wrong one.
            return compile(&self.last_regex, false).map_or(Cow::Borrowed(regex), Cow::Owned);
        }
        if &*self.last_regex != regex.as_str() {
            self.last_regex = regex.as_str().into();
        }
        Cow::Borrowed(regex)
    }

    /// Replaces what matches in the line. Returns false if the line becomes too long.
    fn substitute(&mut self, substitution: &Substitution) -> bool {
        let Substitution {
            regex,
            by,
            first,
            all,
            prints,
        } = substitution;
        let regex = self.used(regex);
        let line = self.line.take().unwrap_or_default();
        let (mut changed, mut end) = (String::new(), None);
        let count = if *all { usize::MAX } else { 1 };
        for captures in regex.captures_iter(&line).skip(first - 1).take(count) {
            let found = captures.get(0).map_or(0..0, |found| found.range());
            changed += &line[end.unwrap_or(0)..found.start];
            for part in by {
                changed += match part {
                    Part::Text(text) => text,
                    Part::Group(group) => captures.get(*group).map_or("", |found| found.as_str()),
                };
            }
            end = Some(found.end);
            if changed.len() > LINE_MAX {
                self.line = Some(changed);
                return false;
            }
        }
        let Some(end) = end else {
            self.line = Some(line);
            return true;
        };
        self.line = Some(changed + &line[end..]);
        if *prints {
            self.print_line();
        }
        true
    }

    fn print_line(&mut self) {
        let line = self.line.take().unwrap_or_default();
        self.print(&line, self.is_open);
        self.line = Some(line);
    }

    fn print_appended(&mut self) {
        for text in std::mem::take(&mut self.appended) {
            self.print(&text, false);
        }
    }

    /// Writes a line, without a line break if it `is_open`. The next one comes after a line break nevertheless.
    fn print(&mut self, text: &str, is_open: bool) {
        if std::mem::replace(&mut self.is_output_open, is_open) {
            self.output.0.push(b'\n');
        }
        self.output.0.extend_from_slice(text.as_bytes());
        if !is_open {
            self.output.0.push(b'\n');
        }
    }

    /// Writes the changed file in place of the old one.
    fn save(&mut self, context: &mut ProgramContext) {
        let Some(ending) = &self.edits else { return };
        let (bytes, path) = (
            std::mem::take(&mut self.output.0),
            context.resolve(&self.file),
        );
        self.is_output_open = false;
        let (user, now) = (context.user.clone(), context.now());
        // A real sed writes a new file in the folder first.
        let folder = self.file.rsplit_once('/').map_or(".", |(folder, _)| folder);
        let new = path.parent().join("sedlNfc0b");
        if !context.files().may_write(&new, &user) {
            context.error_line(&format!(
                "sed: couldn't open temporary file {folder}/sedlNfc0b: Permission denied"
            ));
            self.status = PANIC;
            return;
        }
        let copy = path
            .parent()
            .join(&format!("{}{ending}", path.name().unwrap_or_default()));
        let files = context.files_mut();
        let copied = if ending.is_empty() {
            Ok(())
        } else {
            files
                .copy(&path, &copy, &user, now)
                .map_err(|_| FileError::Denied)
        };
        if let Err(error) = copied.and_then(|()| files.write(&path, bytes, &user, now)) {
            context.error_line(&format!(
                "sed: cannot rename {folder}/sedlNfc0b: {}",
                wording::linux(error)
            ));
            self.status = PANIC;
        }
    }
}

/// Returns the number of the expression, and the place in it, for a place in all of them.
fn place(scripts: &[String], mut at: usize) -> (usize, usize) {
    for (index, script) in scripts.iter().enumerate() {
        let length = script.chars().count();
        if at <= length {
            return (index + 1, at);
        }
        at -= length + 1;
    }
    (scripts.len(), 0)
}
