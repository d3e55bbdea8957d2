//! `set` and `shopt`, which change the shell's options.

use super::listing;
use crate::{
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{Halt, Version, history::NO_EXPANSION_OPTION},
    },
};

const SET_USAGE: &str = "set [-abefhkmnptuvxBCHP] [-o option-name] [--] [arg ...]";
const SHOPT_USAGE: &str = "shopt [-pqsu] [-o] [optname ...]";

/// The simulated `set` options that have a letter.
const LETTERS: [(char, &str); 6] = [
    ('a', "allexport"),
    ('e', "errexit"),
    ('E', "errtrace"),
    ('f', "noglob"),
    ('u', "nounset"),
    ('x', "xtrace"),
];

/// Bash's other `set` options.
const UNSIMULATED_LETTERS: &str = "bhikmnprtvBCHPT";
const UNSIMULATED_NAMES: &str = "braceexpand emacs functrace hashall histexpand history ignoreeof \
    interactive-comments keyword monitor noclobber noexec nolog notify onecmd physical posix \
    privileged verbose vi";

/// The simulated `shopt` options. They all start out off.
const SHOPT_NAMES: [&str; 4] = ["expand_aliases", "extglob", "inherit_errexit", "nullglob"];

impl Shell {
    /// Runs `set`, which changes options or positional parameters. With no arguments, it lists the
    /// variables that have been set.
    pub(super) fn run_set(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        if arguments.is_empty() {
            listing::assignments(self, context);
            return Ok(0);
        }

        let original = (self.bash.options.clone(), self.bash.named_options.clone());
        let mut rest = arguments.iter().peekable();
        let mut replaces_arguments = false;
        while let Some(group) = rest.next_if(|argument| argument.starts_with(['-', '+'])) {
            if group == "--" || group == "-" {
                replaces_arguments = group == "--";
                self.bash
                    .options
                    .retain(|letter| replaces_arguments || letter != 'x');
                break;
            }
            let (sign, letters) = group.split_at(1);
            for letter in letters.chars() {
                let name = match LETTERS.iter().find(|(other, _)| *other == letter) {
                    Some((_, name)) => name,
                    None if letter == 'o' => rest.next().map_or("", String::as_str),
                    None if letter == 'H' && self.bash.started_interactively() => "histexpand",
                    None if UNSIMULATED_LETTERS.contains(letter) => {
                        report_no_effect(&format!("set {sign}{letter}"), context);
                        continue;
                    }
                    // These are special to Bash's option parser, so they fail in other ways.
                    None if matches!(letter, '?' | ';') => {
                        return Err(Halt::Unsupported(format!("set {sign}{letter}")));
                    }
                    None => {
                        // Bash checks every letter before it applies any.
                        (self.bash.options, self.bash.named_options) = original;
                        let problem = format!("{sign}{letter}: invalid option");
                        return Ok(self.usage_error(&problem, SET_USAGE, context));
                    }
                };
                if !self.set_option(name, sign == "-", context)? {
                    self.print_error(&format!("set: {name}: invalid option name"), context);
                    return Ok(2);
                }
            }
        }

        if replaces_arguments || rest.peek().is_some() {
            self.replace_arguments(rest.cloned().collect());
        }
        Ok(0)
    }

    /// Applies `set -o name` or `set +o name`. Returns `false` if Bash has no such option.
    fn set_option(
        &mut self,
        name: &str,
        enables: bool,
        context: &mut ProgramContext,
    ) -> Result<bool, Halt> {
        if let Some((letter, _)) = LETTERS.iter().find(|(_, other)| *other == name) {
            self.bash.set_option(*letter, enables);
        } else if name == "pipefail" {
            self.set_named_option(name, enables);
        } else if name == "histexpand" && self.bash.started_interactively() {
            self.set_named_option(NO_EXPANSION_OPTION, !enables);
        } else if name.is_empty() || name.starts_with(['-', '+']) {
            return Err(Halt::Unsupported("listing options with set -o".to_owned()));
        } else if UNSIMULATED_NAMES
            .split_ascii_whitespace()
            .any(|it| it == name)
        {
            let sign = if enables { '-' } else { '+' };
            report_no_effect(&format!("set {sign}o {name}"), context);
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    pub(super) fn run_shopt(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let flags = match self.parse_flags(arguments, "opqsu", SHOPT_USAGE, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(status),
        };
        if flags.operands.is_empty() || flags.has('o') {
            return Err(Halt::Unsupported("this form of shopt".to_owned()));
        }

        if flags.has('s') && flags.has('u') {
            return Err(Halt::Error(
                "cannot set and unset shell options simultaneously".to_owned(),
            ));
        }

        let mut status = 0;
        for name in flags.operands {
            if name == "inherit_errexit" && Version::of(context) == Version::V4_2 {
                return Err(Halt::Error(format!("{name}: invalid shell option name")));
            } else if name == "expand_aliases" && self.bash.started_interactively() {
                if !flags.has('s') {
                    context
                        .console
                        .notice("This lab always expands aliases at the prompt.");
                }
                continue;
            } else if !SHOPT_NAMES.contains(&name.as_str()) {
                report_no_effect(&format!("shopt {name}"), context);
                continue;
            } else if flags.any_of("su").is_some() {
                if name == "expand_aliases" && flags.has('s') {
                    context.console.notice(
                        "This lab expands an alias when a command runs. A real shell expands it \
                         earlier, when it reads the line.",
                    );
                }
                self.set_named_option(name, flags.has('s'));
                continue;
            }

            let is_on = self.bash.has_named_option(name);
            status |= i32::from(!is_on);
            let (letter, word) = if is_on { ('s', "on") } else { ('u', "off") };
            if flags.has('q') {
                continue;
            }
            if flags.has('p') {
                context.print_line(&format!("shopt -{letter} {name}"));
            } else {
                context.print_line(&format!("{name:<15}\t{word}"));
            }
        }
        Ok(status)
    }

    fn set_named_option(&mut self, name: &str, enables: bool) {
        if enables {
            self.bash.named_options.insert(name.to_owned());
        } else {
            self.bash.named_options.remove(name);
        }
    }
}

pub(crate) fn report_no_effect(command: &str, context: &mut ProgramContext) {
    let message = format!("{command} has no effect in the simulator.");
    context.console.notice(message);
}
