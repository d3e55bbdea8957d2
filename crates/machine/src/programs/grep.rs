//! `grep`, `egrep` and `fgrep`: the lines that match (`docs/reference/host.md` 5).

use std::collections::VecDeque;

use dojo_base::bytes::Bytes;
use regex_lite::Regex;
use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, launch, run::SimpleProgram},
    shell::Pattern,
    support::{
        expression::{Syntax, Wrong, any_of, compile, translate},
        filter::{Filter, Wants},
        options::{Options, flag, parse, perhaps, usage, value},
        walk::{Found, below},
        wording,
    },
};

/// Exit status after a mistake.
const TROUBLE: i32 = 2;

/// `grep`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Grep {
    /// The expression, in the syntax of `regex-lite`.
    expression: String,
    ignores_case: bool,
    /// It wants the lines that do not match.
    is_inverted: bool,
    shows: Shows,
    has_names: bool,
    has_numbers: bool,
    /// It says nothing of files that it cannot read.
    is_silent: bool,
    /// Binary files are searched like others.
    is_text: bool,
    /// Lines that are shown before and after one that is wanted.
    context: (usize, usize),
    /// Lines that are wanted of each input; `None` for all.
    limit: Option<usize>,
    /// True once a line was wanted.
    has_found: bool,
    /// True once something was shown, so that a gap in the lines is marked.
    has_shown: bool,
    input: Input,
}

/// What is written for a line that is wanted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Shows {
    /// The line.
    #[default]
    Lines,
    /// Every part of it that matches.
    Matches,
    /// Nothing, but the number of such lines at the end of the input.
    Count,
    /// The name of the input.
    Name,
    /// Nothing, but the name of an input without such a line.
    NameWithout,
    /// Nothing.
    Nothing,
}

/// The input that is read now.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Input {
    name: String,
    /// Number of the last line that was read.
    number: usize,
    /// Lines that were wanted.
    found: usize,
    /// The last lines, none of which was shown.
    before: VecDeque<Bytes>,
    /// Lines that are still to be shown.
    after: usize,
    /// Number of the last line that was shown.
    shown: usize,
}

impl Filter for Grep {
    const NAME: &'static str = "grep";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let options = options(arguments, context)?;
        let mut operands = options.operands.clone();
        let mut patterns: Vec<String> = all(&options, 'e').map(str::to_owned).collect();
        if patterns.is_empty() {
            if operands.is_empty() {
                let usage = usage(Self::NAME);
                context.error_line(&format!("{usage}Try 'grep --help' for more information."));
                return Err(TROUBLE);
            }
            patterns.push(operands.remove(0));
        }
        if let Err(wrong) = self.read_numbers(&options) {
            return Err(refuse(&wrong, context));
        }
        self.expression = match expression(&patterns.join("\n"), &options) {
            Ok(expression) => expression,
            Err(Wrong::Invalid(wrong)) => return Err(refuse(wrong, context)),
            Err(Wrong::Unsupported) => {
                return Err(context.report_unsupported(r"grep backreferences such as \1"));
            }
        };
        self.ignores_case = options.has('i') || options.has('y');
        self.is_inverted = options.has('v');
        self.has_numbers = options.has('n');
        (self.is_silent, self.is_text) = (options.has('s'), options.has('a'));
        self.shows = match () {
            () if options.has('q') => Shows::Nothing,
            () if options.has('l') => Shows::Name,
            () if options.has('L') => Shows::NameWithout,
            () if options.has('c') => Shows::Count,
            () if options.has('o') => Shows::Matches,
            () => Shows::Lines,
        };
        let is_recursive = options.has('r') || options.has('R');
        let files = if is_recursive {
            files_below(&operands, &options, context)
        } else {
            operands.clone()
        };
        if is_recursive && files.is_empty() {
            return Err(1);
        }
        let named = options
            .given
            .iter()
            .rfind(|(letter, _)| "hH".contains(*letter));
        self.has_names = named.map_or(files.len() > 1 || files != operands, |(letter, _)| {
            *letter == 'H'
        });
        Ok(files)
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.input = Input {
            name: file.unwrap_or("(standard input)").into(),
            ..Input::default()
        };
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        // The expression was checked at the start, so only a damaged record has a wrong one.
        let Ok(regex) = compile(&self.expression, self.ignores_case) else {
            return Wants::Nothing;
        };
        let is_binary = !self.is_text && bytes.contains(&0);
        let mut output = Vec::new();
        let mut wants = Wants::More;
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            wants = self.line(line, &regex, is_binary, &mut output);
            if wants != Wants::More {
                break;
            }
        }
        context.write(&output);
        wants
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let Input { name, found, .. } = &self.input;
        match self.shows {
            Shows::Count if self.has_names => context.line(&format!("{}:{found}", name)),
            Shows::Count => context.line(&found.to_string()),
            Shows::NameWithout if *found == 0 => context.line(name),
            _ => {}
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(!self.has_found)
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        let words = if self.is_silent {
            String::new()
        } else {
            format!("{file}: {}", wording::linux(error))
        };
        (words, TROUBLE)
    }
}

impl Grep {
    /// Reads the options with a number. Returns what is wrong with one.
    fn read_numbers(&mut self, options: &Options) -> Result<(), String> {
        let number = |letter| {
            options
                .get(letter)
                .map(|text| text.parse().map_err(|_| text))
                .transpose()
        };
        let lines = |letter| {
            number(letter).map_err(|text| format!("{text}: invalid context length argument"))
        };
        let around = lines('C')?;
        self.context = (
            lines('B')?.or(around).unwrap_or(0),
            lines('A')?.or(around).unwrap_or(0),
        );
        self.limit = number('m').map_err(|_| "invalid max count")?;
        Ok(())
    }

    fn line(&mut self, line: &[u8], regex: &Regex, is_binary: bool, output: &mut Vec<u8>) -> Wants {
        self.input.number += 1;
        let text = String::from_utf8_lossy(line);
        if regex.is_match(&text) == self.is_inverted {
            return self.other_line(line, output);
        }
        if self.limit == Some(self.input.found) {
            return Wants::Next;
        }
        self.has_found = true;
        self.input.found += 1;
        match self.shows {
            Shows::Nothing => return Wants::Nothing,
            Shows::NameWithout => return Wants::Next,
            Shows::Name => {
                output.extend(format!("{}\n", self.input.name).bytes());
                return Wants::Next;
            }
            Shows::Count => {}
            Shows::Lines | Shows::Matches if is_binary => {
                output.extend(format!("Binary file {} matches\n", self.input.name).bytes());
                return Wants::Next;
            }
            Shows::Lines => {
                let before = std::mem::take(&mut self.input.before);
                for (index, earlier) in before.iter().enumerate() {
                    self.show(
                        self.input.number - before.len() + index,
                        '-',
                        &earlier.0,
                        output,
                    );
                }
                self.show(self.input.number, ':', line, output);
            }
            Shows::Matches if self.is_inverted => {}
            Shows::Matches => {
                for found in regex.find_iter(&text).filter(|found| !found.is_empty()) {
                    self.show(self.input.number, ':', found.as_str().as_bytes(), output);
                }
            }
        }
        self.input.after = self.context.1;
        self.wants_more()
    }

    /// Takes a line that is not wanted, but may be near one that is.
    fn other_line(&mut self, line: &[u8], output: &mut Vec<u8>) -> Wants {
        if self.shows != Shows::Lines {
            return self.wants_more();
        }
        if self.input.after > 0 {
            self.input.after -= 1;
            self.show(self.input.number, '-', line, output);
            return self.wants_more();
        }
        self.input.before.push_back(Bytes(line.to_vec()));
        if self.input.before.len() > self.context.0 {
            self.input.before.pop_front();
        }
        Wants::More
    }

    fn wants_more(&self) -> Wants {
        let is_done =
            self.limit.is_some_and(|limit| self.input.found >= limit) && self.input.after == 0;
        if is_done { Wants::Next } else { Wants::More }
    }

    /// Writes a line, or a part of it, with what the options put before it.
    fn show(&mut self, number: usize, divider: char, text: &[u8], output: &mut Vec<u8>) {
        let has_gap = self.has_shown && (self.input.shown == 0 || number > self.input.shown + 1);
        if has_gap && self.context != (0, 0) && self.shows == Shows::Lines {
            output.extend(b"--\n");
        }
        (self.has_shown, self.input.shown) = (true, number);
        if self.has_names {
            output.extend(format!("{}{divider}", self.input.name).bytes());
        }
        if self.has_numbers {
            output.extend(format!("{number}{divider}").bytes());
        }
        output.extend(text);
        output.push(b'\n');
    }
}

/// Says what is wrong. Returns the exit status.
fn refuse(wrong: &str, context: &mut ProgramContext) -> i32 {
    context.error_line(&format!("grep: {wrong}"));
    TROUBLE
}

fn options(arguments: &[String], context: &mut ProgramContext) -> Result<Options, i32> {
    let known = [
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
        // There are no links that it would follow.
        flag('R', "dereference-recursive"),
        // The terminal shows no colours of programs.
        perhaps('#', "color"),
        perhaps('#', "colour"),
        value('+', "include").only_named(),
        value('-', "exclude").only_named(),
        value('/', "exclude-dir").only_named(),
    ];
    const OTHERS: &str = "bdDfIPTuUVzZ0123456789 binary binary-files byte-offset devices directories exclude-from file \
                          initial-tab label line-buffered null null-data perl-regexp unix-byte-offsets";
    let parsed = parse(Grep::NAME, arguments, &known, OTHERS, context);
    parsed.map_err(|status| if status == 1 { TROUBLE } else { status })
}

/// Returns the files that are named, and those below the folders that are named.
fn files_below(operands: &[String], options: &Options, context: &ProgramContext) -> Vec<String> {
    let (is_here, here) = (operands.is_empty(), [".".to_owned()]);
    let starts = if is_here { &here } else { operands };
    let fits = |letter, name: &str| {
        all(options, letter).any(|pattern| Pattern::new(pattern).matches(name))
    };
    let is_wanted = |found: &Found| {
        let mut folders: Vec<&str> = found.written.split('/').collect();
        let name = folders.pop().unwrap_or_default();
        let below = folders
            .len()
            .saturating_sub(found.depth.saturating_sub(usize::from(is_here)));
        let is_left_out =
            fits('-', name) || folders[below..].iter().any(|folder| fits('/', folder));
        found.failure.is_some() || (!options.has('+') || fits('+', name)) && !is_left_out
    };
    let is_read = |found: &Found| {
        let is_folder = context
            .files()
            .enter(&context.resolve(&found.written), "root")
            .is_ok();
        found.failure.is_some() || !is_folder
    };
    let found = starts
        .iter()
        .flat_map(|start| below(start, usize::MAX, context))
        .filter(is_read)
        .filter(is_wanted);
    found
        .map(|found| {
            if is_here {
                found.written.replacen("./", "", 1)
            } else {
                found.written
            }
        })
        .collect()
}

/// Returns all values of an option.
fn all(options: &Options, letter: char) -> impl Iterator<Item = &str> {
    options
        .given
        .iter()
        .filter(move |(given, _)| *given == letter)
        .map(|(_, value)| value.as_str())
}

/// Returns the expression for patterns, one a line.
fn expression(patterns: &str, options: &Options) -> Result<String, Wrong> {
    let syntax = match options
        .given
        .iter()
        .rfind(|(letter, _)| "EFG".contains(*letter))
    {
        Some(('E', _)) => Syntax::Extended,
        Some(('F', _)) => Syntax::Fixed,
        _ => Syntax::Basic,
    };
    if syntax != Syntax::Fixed && has_lone_class(patterns) {
        return Err(Wrong::Invalid(
            "character class syntax is [[:space:]], not [:space:]",
        ));
    }
    let translated = patterns
        .split('\n')
        .map(|pattern| translate(pattern, syntax))
        .collect::<Result<_, _>>()?;
    let any = any_of(translated);
    let expression = match () {
        () if options.has('x') => format!("^(?:{any})$"),
        () if options.has('w') => format!(r"\b{{start-half}}(?:{any})\b{{end-half}}"),
        () => any,
    };
    compile(&expression, false).map(|_| expression)
}

/// Returns true for `[:space:]` outside of other brackets. Only `grep` minds: the others look for these letters.
fn has_lone_class(pattern: &str) -> bool {
    pattern.match_indices('[').any(|(at, _)| {
        let (before, inside) = (&pattern[..at], pattern[at + 1..].trim_start_matches('^'));
        let is_inside = before.rfind('[') > before.rfind(']') || before.ends_with('\\');
        let name = inside
            .strip_prefix(':')
            .and_then(|rest| Some(rest.split_once(":]")?.0));
        !is_inside
            && name.is_some_and(|name| {
                name.bytes().all(|letter| letter.is_ascii_alphabetic()) && !name.is_empty()
            })
    })
}

/// `egrep` and `fgrep`: `grep` with an option.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct With<const OPTION: char>;

impl<const OPTION: char> SimpleProgram for With<OPTION> {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let words = ["grep".to_owned(), format!("-{OPTION}")];
        let command: Vec<String> = words.into_iter().chain(arguments.iter().cloned()).collect();
        launch::start(&command, None, Vec::new(), context, |name, _| {
            name.to_owned()
        })
    }
}
