//! The options of programs on Linux, in the form of GNU: `-n 3`, `-n3`, `-ln`, `--lines=3`, in any order.

use std::slice::Iter;

use crate::kernel::context::ProgramContext;

/// An option that a program has here.
#[derive(Clone, Copy)]
pub struct Opt {
    /// Its letter.
    pub letter: char,
    /// Its long name; empty where it has none.
    pub name: &'static str,
    /// Whether a value belongs to it.
    pub takes: Takes,
    /// The letter cannot be typed.
    pub is_only_named: bool,
}

impl Opt {
    const fn new(letter: char, name: &'static str, takes: Takes) -> Self {
        Self {
            letter,
            name,
            takes,
            is_only_named: false,
        }
    }

    /// Returns the option without its letter, which then only stands for it in the result.
    pub const fn only_named(mut self) -> Self {
        self.is_only_named = true;
        self
    }
}

/// Whether a value belongs to an option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Takes {
    /// It has none.
    Nothing,
    /// It needs one.
    Value,
    /// It may have one, directly after it: `-i.old`, `--color=auto`.
    Perhaps,
}

/// Returns an option without a value.
pub const fn flag(letter: char, name: &'static str) -> Opt {
    Opt::new(letter, name, Takes::Nothing)
}

/// Returns an option with a value.
pub const fn value(letter: char, name: &'static str) -> Opt {
    Opt::new(letter, name, Takes::Value)
}

/// Returns an option that may have a value.
pub const fn perhaps(letter: char, name: &'static str) -> Opt {
    Opt::new(letter, name, Takes::Perhaps)
}

/// The arguments of a program, read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// The letters of the options in their order, with their values; an empty text where none belongs to it.
    pub given: Vec<(char, String)>,
    /// Everything else, such as names of files.
    pub operands: Vec<String>,
}

impl Options {
    /// Returns true if an option was given.
    pub fn has(&self, letter: char) -> bool {
        self.get(letter).is_some()
    }

    /// Returns the last value of an option.
    pub fn get(&self, letter: char) -> Option<&str> {
        self.given
            .iter()
            .rfind(|(given, _)| *given == letter)
            .map(|(_, value)| value.as_str())
    }
}

/// Reads the arguments of a program. `known` are the options that it has here; `others` the letters of those that only
/// the real one has, and after a blank each of their long names.
///
/// # Errors
/// The exit status 1, after the program has said what is wrong. A program with another status replaces it.
pub fn parse(
    program: &str,
    arguments: &[String],
    known: &[Opt],
    others: &str,
    context: &mut ProgramContext,
) -> Result<Options, i32> {
    read(program, arguments, known, others, false, context)
}

/// Reads the options in front of a command that the program starts. The operands are that command with its own
/// arguments.
///
/// # Errors
/// As [`parse`].
pub fn parse_before_command(
    program: &str,
    arguments: &[String],
    known: &[Opt],
    others: &str,
    context: &mut ProgramContext,
) -> Result<Options, i32> {
    read(program, arguments, known, others, true, context)
}

fn read(
    program: &str,
    arguments: &[String],
    known: &[Opt],
    others: &str,
    is_before_command: bool,
    context: &mut ProgramContext,
) -> Result<Options, i32> {
    let mut options = Options::default();
    let mut rest = arguments.iter();
    while let Some(argument) = rest.next() {
        let taken = match argument.strip_prefix("--") {
            Some("") => {
                options.operands.extend(rest.cloned());
                break;
            }
            Some(named) => options.take_named(named, known, others, &mut rest),
            None if argument.starts_with('-') && argument != "-" => {
                options.take_letters(&argument[1..], known, others, &mut rest)
            }
            None if is_before_command => {
                options
                    .operands
                    .extend([argument].into_iter().chain(rest).cloned());
                break;
            }
            None => {
                options.operands.push(argument.clone());
                continue;
            }
        };
        match taken {
            Ok(()) => {}
            Err(Wrong::Missing(option)) => {
                return Err(context.report_unsupported(&format!("{program} {option}")));
            }
            Err(Wrong::Usage(wrong)) => {
                let usage = usage(program);
                context.error_line(&format!(
                    "{program}: {wrong}\n{usage}Try '{program} --help' for more information."
                ));
                context.refuse(program, "usage");
                return Err(1);
            }
        }
    }
    Ok(options)
}

/// Why an option cannot be taken.
enum Wrong {
    /// Only the real program has it.
    Missing(String),
    /// In the words of GNU.
    Usage(String),
}

impl Options {
    /// Takes the options of an argument such as `-ln3`.
    fn take_letters(
        &mut self,
        letters: &str,
        known: &[Opt],
        others: &str,
        rest: &mut Iter<String>,
    ) -> Result<(), Wrong> {
        let mut letters = letters.chars();
        while let Some(letter) = letters.next() {
            let option = known
                .iter()
                .find(|option| option.letter == letter && !option.is_only_named);
            let value = match option.map(|option| option.takes) {
                None if others
                    .split(' ')
                    .next()
                    .is_some_and(|others| others.contains(letter)) =>
                {
                    return Err(Wrong::Missing(format!("-{letter}")));
                }
                None => return Err(Wrong::Usage(format!("invalid option -- '{letter}'"))),
                Some(Takes::Nothing) => String::new(),
                Some(Takes::Value) if letters.as_str().is_empty() => {
                    let missing =
                        || Wrong::Usage(format!("option requires an argument -- '{letter}'"));
                    rest.next().ok_or_else(missing)?.clone()
                }
                Some(_) => std::mem::replace(&mut letters, "".chars())
                    .as_str()
                    .to_owned(),
            };
            self.given.push((letter, value));
        }
        Ok(())
    }

    /// Takes an option such as `--lines=3`, whose name may be cut off where that is clear.
    fn take_named(
        &mut self,
        written: &str,
        known: &[Opt],
        others: &str,
        rest: &mut Iter<String>,
    ) -> Result<(), Wrong> {
        let (name, value) = written
            .split_once('=')
            .map_or((written, None), |(name, value)| (name, Some(value)));
        let others = others
            .split(' ')
            .skip(1)
            .chain(["help", "version"])
            .map(|name| (name, None));
        let all = known
            .iter()
            .map(|option| (option.name, Some(option)))
            .chain(others);
        let mut fitting: Vec<(&str, Option<&Opt>)> =
            all.filter(|(own, _)| own.starts_with(name)).collect();
        fitting.sort_by_key(|(own, _)| *own != name);
        let Some((full, found)) = fitting.first().copied() else {
            return Err(Wrong::Usage(format!("unrecognized option '--{name}'")));
        };
        let letter = |option: Option<&Opt>| option.map(|option| option.letter);
        if full != name
            && fitting
                .iter()
                .any(|(_, other)| letter(*other) != letter(found))
        {
            let names: String = fitting
                .iter()
                .map(|(own, _)| format!(" '--{own}'"))
                .collect();
            return Err(Wrong::Usage(format!(
                "option '--{name}' is ambiguous; possibilities:{names}"
            )));
        }
        let Some(option) = found else {
            return Err(Wrong::Missing(format!("--{full}")));
        };
        let value = match (option.takes, value) {
            (Takes::Nothing, Some(_)) => {
                return Err(Wrong::Usage(format!(
                    "option '--{full}' doesn't allow an argument"
                )));
            }
            (Takes::Value, None) => {
                let missing = || Wrong::Usage(format!("option '--{full}' requires an argument"));
                rest.next().ok_or_else(missing)?.clone()
            }
            (_, value) => value.unwrap_or_default().to_owned(),
        };
        self.given.push((option.letter, value));
        Ok(())
    }
}

/// Returns what a program says of its use before it names its help.
pub fn usage(program: &str) -> &'static str {
    match program {
        "grep" => "Usage: grep [OPTION]... PATTERN [FILE]...\n",
        "sed" => "Usage: sed [OPTION]... {script-only-if-no-other-script} [input-file]...\n",
        _ => "",
    }
}
