//! Parses `jq`'s command line.

use super::{
    EXIT_USAGE, Jq,
    json::{self, COMPACT, to_json},
    version::Version,
    warnings,
};
use crate::kernel::context::ProgramContext;

/// The supported long options, with their short forms.
const LONG_OPTIONS: [(&str, char); 8] = [
    ("compact-output", 'c'),
    ("exit-status", 'e'),
    ("join-output", 'j'),
    ("monochrome-output", 'M'),
    ("null-input", 'n'),
    ("raw-output", 'r'),
    ("slurp", 's'),
    ("sort-keys", 'S'),
];
const SHORT_OPTIONS: &str = "cejMnrsS";

const UNSUPPORTED_LONG_OPTIONS: &str = "\
    args ascii-output color-output from-file help indent jsonargs raw-input rawfile seq slurpfile \
    stream tab argfile raw-output0 stream-errors binary build-configuration \
    debug-dump-disasm debug-trace run-tests";
const UNSUPPORTED_SHORT_OPTIONS: &str = "abCfhLRV";

impl Jq {
    /// Parses the command line, stores the options and filter, and returns the input file names.
    pub(super) fn parse_arguments(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let mut files = Vec::new();
        let mut rest = arguments.iter();
        while let Some(argument) = rest.next() {
            if let Some(option @ ("arg" | "argjson")) = argument.strip_prefix("--") {
                let Some((name, value)) = rest.next().zip(rest.next()) else {
                    let message =
                        format!("--{option} takes two parameters (e.g. --{option} varname value)");
                    return Err(report_usage_error(&message, context));
                };
                let json = if option == "arg" {
                    to_json(&value.as_str().into(), COMPACT)
                } else {
                    value.clone()
                };
                self.warn(
                    warnings::for_json(&json, Version::installed(context)),
                    context,
                );
                if json::parse_one(&json).is_err() {
                    let message = format!("Invalid JSON text passed to --{option}");
                    return Err(report_usage_error(&message, context));
                }
                self.arguments.push((format!("${name}"), json));
            } else if argument == "--" {
                if self.filter.is_none() {
                    if Version::installed(context) == Version::V1_5 {
                        context.print_error_line(super::USAGE_IN_1_5);
                        return Err(EXIT_USAGE);
                    }
                    self.filter = rest.next().cloned();
                }
                files.extend(rest.by_ref().cloned());
            } else if argument == "--unbuffered" {
                context.disable_buffering();
            } else if argument == "--version" {
                let name = Version::installed(context).name();
                context.print(&format!("{name}\n"));
                return Err(0);
            } else if is_option(argument) {
                self.parse_flags(argument, context)?;
            } else if self.filter.is_none() {
                self.filter = Some(argument.as_str().into());
            } else {
                files.push(argument.clone());
            }
        }
        Ok(files)
    }

    /// Adds one long option, or a group of short options such as `-rc`, to `flags`. If an option is
    /// unknown or unsupported, reports it and returns the exit status.
    fn parse_flags(&mut self, argument: &str, context: &mut ProgramContext) -> Result<(), i32> {
        if let Some(name) = argument.strip_prefix("--") {
            if let Some((_, letter)) = LONG_OPTIONS.iter().find(|(long, _)| *long == name) {
                self.flags.push(*letter);
                return Ok(());
            }
            if UNSUPPORTED_LONG_OPTIONS
                .split_whitespace()
                .any(|long| long == name)
            {
                return Err(context.report_unsupported(&format!("jq {argument}")));
            }
        } else {
            let letters = &argument[1..];
            let Some(letter) = letters.chars().find(|letter| {
                !SHORT_OPTIONS.contains(*letter) || letters.matches(*letter).count() > 1
            }) else {
                self.flags += letters;
                return Ok(());
            };
            if UNSUPPORTED_SHORT_OPTIONS.contains(letter) {
                return Err(context.report_unsupported(&format!("jq -{letter}")));
            }
        }
        Err(report_usage_error(
            &format!("Unknown option {argument}"),
            context,
        ))
    }
}

/// Distinguishes an option from a filter that starts with a minus sign, such as `-1` or `-.count`.
fn is_option(argument: &str) -> bool {
    argument
        .strip_prefix('-')
        .is_some_and(|rest| rest.starts_with(|it: char| it == '-' || it.is_ascii_alphabetic()))
}

fn report_usage_error(message: &str, context: &mut ProgramContext) -> i32 {
    context.print_error_line(&format!(
        "jq: {message}\n\
         Use jq --help for help with command-line options,\n\
         or see the jq manpage, or online docs  at https://stedolan.github.io/jq"
    ));
    EXIT_USAGE
}
