//! Parses a built-in's single-letter options.

use crate::{kernel::context::ProgramContext, shell::Shell};

const EXIT_USAGE: i32 = 2;

/// The options that a built-in was given, and the arguments that follow them.
pub(crate) struct Flags<'a> {
    options: Vec<(char, &'a str)>,
    pub operands: &'a [String],
}

impl<'a> Flags<'a> {
    pub(super) fn has(&self, letter: char) -> bool {
        self.value(letter).is_some()
    }

    /// Returns the argument of the option's last occurrence.
    pub(super) fn value(&self, letter: char) -> Option<&'a str> {
        let (_, value) = self.options.iter().rfind(|(other, _)| *other == letter)?;
        Some(value)
    }

    /// Returns whichever of `letters` was given last.
    pub(super) fn last_of(&self, letters: &str) -> Option<char> {
        let mut given = self.options.iter().map(|(letter, _)| *letter);
        given.rfind(|letter| letters.contains(*letter))
    }

    /// Returns the first of `letters` that was given.
    pub(crate) fn any_of(&self, letters: &str) -> Option<char> {
        letters.chars().find(|letter| self.has(*letter))
    }
}

impl Shell {
    /// Parses options as described by `letters`, where a colon follows each letter that takes an
    /// argument. On failure, prints an error and `usage`, and returns the exit status.
    ///
    /// `usage` starts with the built-in's name.
    pub(super) fn parse_flags<'a>(
        &self,
        arguments: &'a [String],
        letters: &str,
        usage: &str,
        context: &mut ProgramContext,
    ) -> Result<Flags<'a>, i32> {
        parse(arguments, letters).map_err(|problem| self.usage_error(&problem, usage, context))
    }

    /// Prints `problem` and `usage`, and returns the exit status.
    pub(super) fn usage_error(
        &self,
        problem: &str,
        usage: &str,
        context: &mut ProgramContext,
    ) -> i32 {
        let name = usage.split(' ').next().unwrap_or_default();
        if !problem.is_empty() {
            self.print_error(&format!("{name}: {problem}"), context);
        }
        context.print_error_line(&format!("{name}: usage: {usage}"));
        EXIT_USAGE
    }
}

fn parse<'a>(mut operands: &'a [String], letters: &str) -> Result<Flags<'a>, String> {
    let mut options = Vec::new();
    while let Some((argument, rest)) = operands.split_first()
        && let Some(group) = argument.strip_prefix('-').filter(|group| !group.is_empty())
    {
        operands = rest;
        if group == "-" {
            break;
        }
        for (index, letter) in group.char_indices() {
            if letter == ':' || !letters.contains(letter) {
                return Err(format!("-{letter}: invalid option"));
            }
            if !letters.contains(&format!("{letter}:")) {
                options.push((letter, ""));
                continue;
            }

            let mut value = &group[index + 1..];
            if value.is_empty() {
                let (next, rest) = operands
                    .split_first()
                    .ok_or_else(|| format!("-{letter}: option requires an argument"))?;
                (value, operands) = (next, rest);
            }
            options.push((letter, value));
            break;
        }
    }
    Ok(Flags { options, operands })
}
