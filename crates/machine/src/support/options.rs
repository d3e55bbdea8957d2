//! GNU-style option parsing for Linux programs.
//!
//! The parser accepts `-n 3`, `-n3`, `-ln`, `--lines=3`, and unambiguous abbreviations of long
//! options. Options and operands can appear in any order.

use std::slice::Iter;

use dojo_base::reason::Reason;

use super::real_options;
use crate::kernel::context::ProgramContext;

/// The definition of a command-line option: its short and long names, and whether it takes a value.
#[derive(Clone, Copy)]
pub struct Opt {
    /// The short option's letter, which is also the key for looking up the option in [`Options`].
    pub letter: char,
    /// The long option without its dashes, or an empty string if there's no long form.
    pub name: &'static str,
    /// Whether a value follows the option.
    pub arity: Arity,
    /// Whether the option has no short form. If so, `letter` is only a lookup key and isn't
    /// accepted on the command line.
    pub is_long_only: bool,
}

impl Opt {
    const fn new(letter: char, name: &'static str, arity: Arity) -> Self {
        Self {
            letter,
            name,
            arity,
            is_long_only: false,
        }
    }

    /// Disables the short form. The letter still identifies the option in [`Options`].
    pub const fn long_only(mut self) -> Self {
        self.is_long_only = true;
        self
    }
}

/// Whether an option takes a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arity {
    /// The option takes no value.
    Flag,
    /// The option requires a value, either attached (`-n3`) or as the next argument (`-n 3`).
    RequiredValue,
    /// The value is optional and must be attached, as in `-i.old` or `--color=auto`.
    OptionalValue,
}

/// Defines an option that doesn't take a value.
pub const fn flag(letter: char, name: &'static str) -> Opt {
    Opt::new(letter, name, Arity::Flag)
}

/// Defines an option that requires a value.
pub const fn value(letter: char, name: &'static str) -> Opt {
    Opt::new(letter, name, Arity::RequiredValue)
}

/// Defines an option that can have an attached value, as in `-i.old` or `--color=auto`.
pub(crate) const fn optional_value(letter: char, name: &'static str) -> Opt {
    Opt::new(letter, name, Arity::OptionalValue)
}

/// A program's parsed arguments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// Each option's letter and value, in command-line order. The value is an empty string if the
    /// option doesn't have one.
    pub occurrences: Vec<(char, String)>,
    /// The arguments that aren't options, such as file names.
    pub operands: Vec<String>,
}

impl Options {
    /// Returns `true` if the option `letter` was given at least once.
    pub fn has(&self, letter: char) -> bool {
        self.get(letter).is_some()
    }

    /// Returns an option's value. If the option is repeated, the last value wins.
    pub fn get(&self, letter: char) -> Option<&str> {
        self.occurrences
            .iter()
            .rfind(|(option, _)| *option == letter)
            .map(|(_, value)| value.as_str())
    }

    /// Returns whichever option in `letters` appears last, along with its value. This is for
    /// options that override each other.
    pub fn last_of(&self, letters: &str) -> Option<(char, &str)> {
        self.occurrences
            .iter()
            .rfind(|(letter, _)| letters.contains(*letter))
            .map(|(letter, value)| (*letter, value.as_str()))
    }
}

/// Returns the real program's options with their dashes, separated by whitespace. It's called only
/// for an argument that isn't exactly a supported option, because the list may need a download.
type RealOptions<'a> = &'a dyn Fn() -> &'static str;

/// Parses a program's arguments. An option that isn't `supported` gets a notice if
/// `real_options.txt` lists it for `program`.
///
/// # Errors
/// Reports the problem and returns the exit status, which is 1 for a usage error and 127 for an
/// option that isn't simulated.
pub(crate) fn parse(
    program: &str,
    arguments: &[String],
    supported: &[Opt],
    context: &mut ProgramContext,
) -> Result<Options, i32> {
    let real = || real_options::of(program, context.world.extension());
    parse_arguments(arguments, supported, &real, false)
        .map_err(|error| error.report(program, context))
}

/// Parses arguments like [`parse`], but stops at the first operand. This is for programs that run
/// another command: the returned operands are that command and its arguments.
pub(crate) fn parse_before_command(
    program: &str,
    arguments: &[String],
    supported: &[Opt],
    context: &mut ProgramContext,
) -> Result<Options, i32> {
    let real = || real_options::of(program, context.world.extension());
    parse_arguments(arguments, supported, &real, true)
        .map_err(|error| error.report(program, context))
}

/// Parses the arguments of a program that an extension adds. `unsupported` lists the real program's
/// other options, as in `"-x -y --color"`.
///
/// # Errors
/// Reports the problem and returns the exit status, which is 1 for a usage error and 127 for an
/// option that isn't simulated.
pub fn parse_for_extension(
    program: &str,
    arguments: &[String],
    supported: &[Opt],
    unsupported: &'static str,
    context: &mut ProgramContext,
) -> Result<Options, i32> {
    parse_arguments(arguments, supported, &|| unsupported, false)
        .map_err(|error| error.report(program, context))
}

fn parse_arguments(
    arguments: &[String],
    supported: &[Opt],
    real: RealOptions,
    stop_at_operand: bool,
) -> Result<Options, OptionError> {
    let mut options = Options::default();
    let mut rest = arguments.iter();
    while let Some(argument) = rest.next() {
        if argument == "--" {
            break;
        }

        if let Some(long) = argument.strip_prefix("--") {
            options.parse_long(long, supported, real, &mut rest)?;
        } else if argument.starts_with('-') && argument != "-" {
            options.parse_short(&argument[1..], supported, real, &mut rest)?;
        } else {
            options.operands.push(argument.clone());
            if stop_at_operand {
                break;
            }
        }
    }
    options.operands.extend(rest.cloned());
    Ok(options)
}

enum OptionError {
    /// The real program has this option, but it isn't simulated. Holds the option with its dashes.
    Unsupported(String),
    /// The option is invalid. Contains the error message that GNU tools print.
    Usage(String),
}

impl OptionError {
    fn report(self, program: &str, context: &mut ProgramContext) -> i32 {
        match self {
            Self::Unsupported(option) => context.report_unsupported(&format!("{program} {option}")),
            Self::Usage(message) => {
                let usage = usage(program);
                context.print_error_line(&format!(
                    "{program}: {message}\n{usage}Try '{program} --help' for more information."
                ));
                context.reject(program, Reason::Usage);
                1
            }
        }
    }
}

impl Options {
    /// Parses a group of short options such as `-ln3`. `group` excludes the leading dash.
    fn parse_short(
        &mut self,
        group: &str,
        supported: &[Opt],
        real: RealOptions,
        rest: &mut Iter<String>,
    ) -> Result<(), OptionError> {
        let mut letters = group.chars();
        while let Some(letter) = letters.next() {
            let option = supported
                .iter()
                .find(|option| option.letter == letter && !option.is_long_only);
            let Some(option) = option else {
                let typed = format!("-{letter}");
                if real().split_ascii_whitespace().any(|word| word == typed) {
                    return Err(OptionError::Unsupported(typed));
                }
                return Err(OptionError::Usage(format!("invalid option -- '{letter}'")));
            };

            if option.arity == Arity::Flag {
                self.occurrences.push((letter, String::new()));
                continue;
            }

            // An option that takes a value ends the group.
            let attached = letters.as_str();
            let value = if attached.is_empty() && option.arity == Arity::RequiredValue {
                rest.next().cloned().ok_or_else(|| {
                    OptionError::Usage(format!("option requires an argument -- '{letter}'"))
                })?
            } else {
                attached.to_owned()
            };
            self.occurrences.push((letter, value));
            break;
        }
        Ok(())
    }

    /// Parses a long option such as `--lines=3`. `argument` excludes the leading dashes.
    fn parse_long(
        &mut self,
        argument: &str,
        supported: &[Opt],
        real: RealOptions,
        rest: &mut Iter<String>,
    ) -> Result<(), OptionError> {
        let (prefix, attached) = match argument.split_once('=') {
            Some((prefix, value)) => (prefix, Some(value)),
            None => (argument, None),
        };
        let option = find_long(prefix, supported, real)?;
        let name = option.name;

        let value = match (option.arity, attached) {
            (Arity::Flag, Some(_)) => {
                return Err(OptionError::Usage(format!(
                    "option '--{name}' doesn't allow an argument"
                )));
            }
            (Arity::RequiredValue, None) => rest.next().cloned().ok_or_else(|| {
                OptionError::Usage(format!("option '--{name}' requires an argument"))
            })?,
            _ => attached.unwrap_or_default().to_owned(),
        };
        self.occurrences.push((option.letter, value));
        Ok(())
    }
}

/// Finds a long option by its full name or an unambiguous prefix.
fn find_long<'a>(
    prefix: &str,
    supported: &'a [Opt],
    real: RealOptions,
) -> Result<&'a Opt, OptionError> {
    let named = |name: &str| supported.iter().find(|option| option.name == name);
    if let Some(option) = named(prefix) {
        return Ok(option);
    }

    let unsupported_names = real()
        .split_ascii_whitespace()
        .filter_map(|word| word.strip_prefix("--"))
        .filter(|name| named(name).is_none())
        .chain(["help", "version"]);
    let mut candidates: Vec<(&str, Option<&Opt>)> = supported
        .iter()
        .map(|option| (option.name, Some(option)))
        .chain(unsupported_names.map(|name| (name, None)))
        .filter(|(name, _)| name.starts_with(prefix))
        .collect();

    // Move an exact match to the front.
    if let Some(exact) = candidates.iter().position(|(name, _)| *name == prefix) {
        candidates.swap(0, exact);
    }
    let Some(&(name, option)) = candidates.first() else {
        return Err(OptionError::Usage(format!(
            "unrecognized option '--{prefix}'"
        )));
    };

    // Long names that share a letter are aliases, so they don't make a prefix ambiguous.
    let letter = option.map(|option| option.letter);
    let are_aliases = candidates
        .iter()
        .all(|(_, candidate)| candidate.map(|option| option.letter) == letter);
    if name != prefix && !are_aliases {
        let names: String = candidates
            .iter()
            .map(|(name, _)| format!(" '--{name}'"))
            .collect();
        return Err(OptionError::Usage(format!(
            "option '--{prefix}' is ambiguous; possibilities:{names}"
        )));
    }

    option.ok_or_else(|| OptionError::Unsupported(format!("--{name}")))
}

/// Returns the usage line that `program` prints after an invalid option, or an empty string if it
/// doesn't print one.
pub fn usage(program: &str) -> &'static str {
    match program {
        "grep" => "Usage: grep [OPTION]... PATTERN [FILE]...\n",
        "sed" => "Usage: sed [OPTION]... {script-only-if-no-other-script} [input-file]...\n",
        _ => "",
    }
}
