//! `grep`, `egrep`, and `fgrep`, which print the lines that match a pattern
//! (`docs/reference/host.md` §5).
//!
//! As in POSIX, the *selected* lines are those that match, or those that don't if `-v` is given.

use std::collections::VecDeque;

use dojo_base::bytes::Bytes;
use regex_lite::Regex;
use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, launch, run::SimpleProgram, streams::PIPE_CAPACITY},
    shell::Pattern,
    support::{
        expression::{PatternError, Syntax, any_of, compile, translate},
        filter::{Filter, Wants},
        options::{Options, flag, optional_value, parse, usage, value},
        walk::{WalkEntry, walk_tree},
        wording,
    },
};

/// The exit status for errors. Status 1 is reserved for a search that selects no lines.
const EXIT_ERROR: i32 = 2;

// `Options` identifies each option by a character. These options have no short form, so their
// characters are arbitrary.
const INCLUDE: char = '+';
const EXCLUDE: char = '-';
const EXCLUDE_DIR: char = '/';
const LINE_BUFFERED: char = '|';

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Grep {
    /// All of the patterns, combined into one regular expression in `regex-lite` syntax.
    #[serde(rename = "expression")]
    regex_source: String,
    ignores_case: bool,
    /// Whether to select the lines that don't match (`-v`).
    is_inverted: bool,
    #[serde(rename = "shows")]
    output_mode: OutputMode,
    #[serde(rename = "has_names")]
    prints_file_names: bool,
    #[serde(rename = "has_numbers")]
    prints_line_numbers: bool,
    /// Whether to suppress errors about unreadable files (`-s`).
    is_silent: bool,
    #[serde(rename = "is_text")]
    treats_binary_as_text: bool,
    /// The number of context lines to print around each selected line, as `(before, after)`.
    context: (usize, usize),
    /// The maximum number of lines to select from each file (`-m`).
    #[serde(rename = "limit")]
    max_count: Option<usize>,
    /// Whether a line has been selected in any file so far. This determines the exit status.
    #[serde(rename = "has_found")]
    has_selected: bool,
    /// Whether any line has been printed yet. The `--` separator goes between groups of context
    /// lines, but not before the first group.
    #[serde(rename = "has_shown")]
    has_printed: bool,
    #[serde(rename = "input")]
    file: FileState,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum OutputMode {
    /// Print each selected line.
    #[default]
    Lines,
    /// Print only the matching parts of each line (`-o`).
    Matches,
    /// Print the number of selected lines in each file (`-c`).
    Count,
    /// Print the name of each file that has a selected line (`-l`).
    #[serde(rename = "name")]
    FilesWithMatches,
    /// Print the name of each file that has no selected lines (`-L`).
    #[serde(rename = "namewithout")]
    FilesWithoutMatch,
    /// Print nothing, and exit at the first selected line (`-q`).
    #[serde(rename = "nothing")]
    Quiet,
}

/// The progress of the search through the current file.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct FileState {
    name: String,
    /// The 1-based line number of the last line read.
    #[serde(rename = "number")]
    line_number: usize,
    #[serde(rename = "found")]
    selected_count: usize,
    /// The most recent unprinted lines, which become context if the next line is selected.
    #[serde(rename = "before")]
    leading_context: VecDeque<Bytes>,
    /// How many more lines to print as context after the last selected line.
    #[serde(rename = "after")]
    trailing_remaining: usize,
    /// The line number of the last line printed from this file, or 0 if there isn't one.
    #[serde(rename = "shown")]
    last_printed_line: usize,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_binary: bool,
}

impl Filter for Grep {
    const NAME: &'static str = "grep";
    const REJECTS_OWN_OUTPUT: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let options = parse_options(arguments, context)?;
        let mut operands = options.operands.clone();
        let mut patterns: Vec<String> = option_values(&options, 'e').map(str::to_owned).collect();
        if patterns.is_empty() {
            if operands.is_empty() {
                let usage = usage(Self::NAME);
                context
                    .print_error_line(&format!("{usage}Try 'grep --help' for more information."));
                return Err(EXIT_ERROR);
            }
            patterns.push(operands.remove(0));
        }

        if let Err(message) = self.parse_numeric_options(&options) {
            return Err(report_error(&message, context));
        }
        self.regex_source = match build_regex_source(&patterns.join("\n"), &options) {
            Ok(source) => source,
            Err(PatternError::Invalid(message)) => return Err(report_error(message, context)),
            Err(PatternError::Unsupported(feature)) => {
                return Err(context.report_unsupported(&format!("grep {feature}")));
            }
        };

        if options.has(LINE_BUFFERED) {
            context.disable_buffering();
        }
        self.ignores_case = options.has('i') || options.has('y');
        self.is_inverted = options.has('v');
        self.prints_line_numbers = options.has('n');
        self.is_silent = options.has('s');
        self.treats_binary_as_text = options.has('a');
        self.output_mode = output_mode(&options);

        let is_recursive = options.has('r') || options.has('R');
        let files = if is_recursive {
            files_to_search(&operands, &options, context)
        } else {
            operands.clone()
        };
        if is_recursive && files.is_empty() {
            return Err(1);
        }

        self.prints_file_names = match last_of(&options, "hH") {
            Some(letter) => letter == 'H',
            None => files.len() > 1 || files != operands,
        };
        Ok(files)
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = FileState {
            name: file.unwrap_or("(standard input)").into(),
            ..FileState::default()
        };
    }

    fn read_size(&self, _unread: &[u8]) -> usize {
        PIPE_CAPACITY
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        // `start` validated the patterns, so compiling fails only if the saved state is corrupt.
        let Ok(regex) = compile(&self.regex_source, self.ignores_case) else {
            return Wants::Nothing;
        };

        self.file.is_binary |= !self.treats_binary_as_text && bytes.contains(&0);
        let mut output = Vec::new();
        let mut wants = Wants::MoreInput;
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            wants = self.process_line(line, &regex, self.file.is_binary, &mut output);
            if wants != Wants::MoreInput {
                break;
            }
        }
        context.write(&output);
        wants
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let FileState {
            name,
            selected_count,
            ..
        } = &self.file;
        match self.output_mode {
            OutputMode::Count if self.prints_file_names => {
                context.print_line(&format!("{name}:{selected_count}"));
            }
            OutputMode::Count => context.print_line(&selected_count.to_string()),
            OutputMode::FilesWithoutMatch if *selected_count == 0 => context.print_line(name),
            _ => {}
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(!self.has_selected)
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        let message = if self.is_silent {
            String::new()
        } else {
            format!("{file}: {}", wording::linux_error(error))
        };
        (message, EXIT_ERROR)
    }
}

impl Grep {
    /// Parses `-A`, `-B`, `-C`, and `-m`. Fails with GNU `grep`'s error message if a value isn't a
    /// number.
    fn parse_numeric_options(&mut self, options: &Options) -> Result<(), String> {
        let number = |letter| {
            options
                .get(letter)
                .map(|text| text.parse().map_err(|_| text))
                .transpose()
        };
        let context_length = |letter| {
            number(letter).map_err(|text| format!("{text}: invalid context length argument"))
        };

        let around = context_length('C')?;
        let before = context_length('B')?.or(around).unwrap_or(0);
        let after = context_length('A')?.or(around).unwrap_or(0);
        self.context = (before, after);
        self.max_count = number('m').map_err(|_| "invalid max count")?;
        Ok(())
    }

    fn process_line(
        &mut self,
        line: &[u8],
        regex: &Regex,
        is_binary: bool,
        output: &mut Vec<u8>,
    ) -> Wants {
        self.file.line_number += 1;
        let text = String::from_utf8_lossy(line);
        if regex.is_match(&text) == self.is_inverted {
            return self.skip_line(line, output);
        }
        if self.max_count == Some(self.file.selected_count) {
            return Wants::NextInput;
        }

        self.has_selected = true;
        self.file.selected_count += 1;
        match self.output_mode {
            OutputMode::Quiet => return Wants::Nothing,
            OutputMode::FilesWithoutMatch => return Wants::NextInput,
            OutputMode::FilesWithMatches => {
                output.extend(format!("{}\n", self.file.name).bytes());
                return Wants::NextInput;
            }
            OutputMode::Count => {}
            OutputMode::Lines | OutputMode::Matches if is_binary => {
                output.extend(format!("Binary file {} matches\n", self.file.name).bytes());
                return Wants::NextInput;
            }
            OutputMode::Lines => {
                let leading = std::mem::take(&mut self.file.leading_context);
                for (index, context_line) in leading.iter().enumerate() {
                    let number = self.file.line_number - leading.len() + index;
                    self.print_line(number, '-', &context_line.0, output);
                }
                self.print_line(self.file.line_number, ':', line, output);
            }
            OutputMode::Matches if self.is_inverted => {}
            OutputMode::Matches => {
                for found in regex.find_iter(&text).filter(|found| !found.is_empty()) {
                    self.print_line(
                        self.file.line_number,
                        ':',
                        found.as_str().as_bytes(),
                        output,
                    );
                }
            }
        }

        self.file.trailing_remaining = self.context.1;
        self.wants_more()
    }

    /// Handles a line that the search didn't select. The line may still be printed as context.
    fn skip_line(&mut self, line: &[u8], output: &mut Vec<u8>) -> Wants {
        if self.output_mode != OutputMode::Lines {
            return self.wants_more();
        }
        if self.file.trailing_remaining > 0 {
            self.file.trailing_remaining -= 1;
            self.print_line(self.file.line_number, '-', line, output);
            return self.wants_more();
        }

        self.file.leading_context.push_back(Bytes(line.to_vec()));
        if self.file.leading_context.len() > self.context.0 {
            self.file.leading_context.pop_front();
        }
        Wants::MoreInput
    }

    fn wants_more(&self) -> Wants {
        let is_done = self
            .max_count
            .is_some_and(|limit| self.file.selected_count >= limit)
            && self.file.trailing_remaining == 0;
        if is_done {
            Wants::NextInput
        } else {
            Wants::MoreInput
        }
    }

    /// Appends `text` to `output`, prefixed with the file name and line number if the options call
    /// for them. `separator` is `:` for a selected line and `-` for a context line.
    fn print_line(&mut self, number: usize, separator: char, text: &[u8], output: &mut Vec<u8>) {
        let has_gap = self.has_printed
            && (self.file.last_printed_line == 0 || number > self.file.last_printed_line + 1);
        if has_gap && self.context != (0, 0) && self.output_mode == OutputMode::Lines {
            output.extend(b"--\n");
        }
        self.has_printed = true;
        self.file.last_printed_line = number;

        if self.prints_file_names {
            output.extend(format!("{}{separator}", self.file.name).bytes());
        }
        if self.prints_line_numbers {
            output.extend(format!("{number}{separator}").bytes());
        }
        output.extend(text);
        output.push(b'\n');
    }
}

fn report_error(message: &str, context: &mut ProgramContext) -> i32 {
    context.print_error_line(&format!("grep: {message}"));
    EXIT_ERROR
}

fn parse_options(arguments: &[String], context: &mut ProgramContext) -> Result<Options, i32> {
    let supported = [
        flag('E', "extended-regexp"),
        flag('F', "fixed-strings"),
        flag('G', "basic-regexp"),
        value('e', "regexp"),
        flag('i', "ignore-case"),
        flag('y', ""),
        flag('v', "invert-match"),
        flag('w', "word-regexp"),
        flag('x', "line-regexp"),
        flag('c', "count"),
        flag('l', "files-with-matches"),
        flag('L', "files-without-match"),
        flag('o', "only-matching"),
        flag('q', "quiet"),
        flag('q', "silent"),
        flag('s', "no-messages"),
        value('m', "max-count"),
        flag('n', "line-number"),
        flag('h', "no-filename"),
        flag('H', "with-filename"),
        value('A', "after-context"),
        value('B', "before-context"),
        value('C', "context"),
        flag('a', "text"),
        flag('r', "recursive"),
        // The file system has no symbolic links, so `-R` is the same as `-r`.
        flag('R', "dereference-recursive"),
        // `--color` is accepted but ignored, because emulated programs don't print color codes.
        optional_value('#', "color"),
        optional_value('#', "colour"),
        flag(LINE_BUFFERED, "line-buffered").long_only(),
        value(INCLUDE, "include").long_only(),
        value(EXCLUDE, "exclude").long_only(),
        value(EXCLUDE_DIR, "exclude-dir").long_only(),
    ];
    parse(Grep::NAME, arguments, &supported, context)
        .map_err(|status| if status == 1 { EXIT_ERROR } else { status })
}

fn output_mode(options: &Options) -> OutputMode {
    if options.has('q') {
        OutputMode::Quiet
    } else if options.has('l') {
        OutputMode::FilesWithMatches
    } else if options.has('L') {
        OutputMode::FilesWithoutMatch
    } else if options.has('c') {
        OutputMode::Count
    } else if options.has('o') {
        OutputMode::Matches
    } else {
        OutputMode::Lines
    }
}

/// Recursively lists the files under `operands`, or under the working directory if `operands` is
/// empty. Unreadable paths are included so that their errors get reported.
fn files_to_search(
    operands: &[String],
    options: &Options,
    context: &ProgramContext,
) -> Vec<String> {
    let is_default_root = operands.is_empty();
    let default_roots = [".".to_owned()];
    let roots = if is_default_root {
        &default_roots
    } else {
        operands
    };

    let mut files = Vec::new();
    for found in roots
        .iter()
        .flat_map(|root| walk_tree(root, usize::MAX, context))
    {
        let is_directory = context
            .files()
            .check_can_enter(&context.resolve(&found.path), "root")
            .is_ok();
        if found.error.is_none() && (is_directory || is_excluded(&found, is_default_root, options))
        {
            continue;
        }

        files.push(if is_default_root {
            found.path.replacen("./", "", 1)
        } else {
            found.path
        });
    }
    files
}

/// Returns `true` if `--include`, `--exclude`, or `--exclude-dir` rules out a file.
fn is_excluded(found: &WalkEntry, is_default_root: bool, options: &Options) -> bool {
    let matches_option = |option, name: &str| {
        option_values(options, option).any(|glob| Pattern::new(glob).matches(name))
    };

    let mut parents: Vec<&str> = found.path.split('/').collect();
    let name = parents.pop().unwrap_or_default();

    // `--exclude-dir` applies to the root of the search and everything below it, but not to the
    // implicit `.` that's searched when there are no operands.
    let checked_count = if is_default_root {
        found.depth.saturating_sub(1)
    } else {
        found.depth
    };
    let checked_parents = &parents[parents.len().saturating_sub(checked_count)..];

    (options.has(INCLUDE) && !matches_option(INCLUDE, name))
        || matches_option(EXCLUDE, name)
        || checked_parents
            .iter()
            .any(|parent| matches_option(EXCLUDE_DIR, parent))
}

/// Returns every value of a repeatable option, in command-line order.
fn option_values(options: &Options, option: char) -> impl Iterator<Item = &str> {
    options
        .occurrences
        .iter()
        .filter(move |(letter, _)| *letter == option)
        .map(|(_, value)| value.as_str())
}

/// Returns whichever option in `letters` comes last on the command line. Use this for options that
/// override each other.
fn last_of(options: &Options, letters: &str) -> Option<char> {
    options
        .occurrences
        .iter()
        .map(|(letter, _)| *letter)
        .rfind(|letter| letters.contains(*letter))
}

/// Translates newline-separated `patterns` into one `regex-lite` expression and checks that it
/// compiles.
fn build_regex_source(patterns: &str, options: &Options) -> Result<String, PatternError> {
    let syntax = match last_of(options, "EFG") {
        Some('E') => Syntax::Extended,
        Some('F') => Syntax::Fixed,
        _ => Syntax::Basic,
    };
    if syntax != Syntax::Fixed && has_bare_character_class(patterns) {
        return Err(PatternError::Invalid(
            "character class syntax is [[:space:]], not [:space:]",
        ));
    }

    let translated = patterns
        .split('\n')
        .map(|pattern| translate(pattern, syntax))
        .collect::<Result<_, _>>()?;
    let alternation = any_of(translated);
    let source = if options.has('x') {
        format!("^(?:{alternation})$")
    } else if options.has('w') {
        format!(r"\b{{start-half}}(?:{alternation})\b{{end-half}}")
    } else {
        alternation
    };

    compile(&source, false)?;
    Ok(source)
}

/// Returns `true` if `pattern` has a class such as `[:space:]` outside a bracket expression. Only
/// `grep` rejects this mistake. Other programs treat the class as a set of literal characters.
fn has_bare_character_class(pattern: &str) -> bool {
    pattern.match_indices('[').any(|(offset, _)| {
        let before = &pattern[..offset];
        let is_nested = before.rfind('[') > before.rfind(']');
        if is_nested || before.ends_with('\\') {
            return false;
        }

        pattern[offset + 1..]
            .trim_start_matches('^')
            .strip_prefix(':')
            .and_then(|rest| rest.split_once(":]"))
            .is_some_and(|(name, _)| {
                !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphabetic())
            })
    })
}

/// An alias that runs `grep` with an extra option: `egrep` adds `-E`, and `fgrep` adds `-F`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct GrepAlias<const OPTION: char>;

impl<const OPTION: char> SimpleProgram for GrepAlias<OPTION> {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let mut command = vec!["grep".to_owned(), format!("-{OPTION}")];
        command.extend_from_slice(arguments);
        launch::start(&command, None, Vec::new(), context, |name, _| {
            name.to_owned()
        })
    }
}
