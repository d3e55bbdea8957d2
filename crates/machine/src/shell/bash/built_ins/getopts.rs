//! `getopts`, which parses one of a script's options each time it's called.

use crate::{
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{Expander, Halt},
    },
};

const USAGE: &str = "getopts optstring name [arg]";

/// What `getopts` found at the current position.
enum Found {
    End,
    Option(char, Option<String>),
    Unknown(char),
    MissingArgument(char),
}

/// A position in the arguments.
struct Cursor {
    /// The 0-based index of the current argument.
    index: usize,
    /// How many letters of a group such as `-abc` have been handled.
    offset: usize,
}

impl Cursor {
    fn next(&mut self, letters: &str, arguments: &[String]) -> Found {
        let argument = arguments.get(self.index).map_or("", String::as_str);
        if argument == "--" {
            self.index += 1;
            return Found::End;
        }
        let group = argument.strip_prefix('-').unwrap_or_default();
        if self.offset >= group.chars().count() {
            self.offset = 0;
        }
        let mut group = group.chars().skip(self.offset);
        let Some(letter) = group.next() else {
            self.index = self.index.min(arguments.len());
            return Found::End;
        };

        let attached: String = group.collect();
        let is_known = letter != ':' && letters.contains(letter);
        let takes_argument = is_known && letters.contains(&format!("{letter}:"));
        if takes_argument || attached.is_empty() {
            self.index += 1;
            self.offset = 0;
        } else {
            self.offset += 1;
        }

        if !is_known {
            Found::Unknown(letter)
        } else if !takes_argument {
            Found::Option(letter, None)
        } else if !attached.is_empty() {
            Found::Option(letter, Some(attached))
        } else if let Some(next) = arguments.get(self.index) {
            self.index += 1;
            Found::Option(letter, Some(next.clone()))
        } else {
            Found::MissingArgument(letter)
        }
    }
}

impl Shell {
    pub(super) fn run_getopts(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let flags = match self.parse_flags(arguments, "", USAGE, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(status),
        };
        let [letters, name, explicit @ ..] = flags.operands else {
            return Ok(self.usage_error("", USAGE, context));
        };
        let position = self.variable("OPTIND", context).unwrap_or_default();
        let mut cursor = Cursor {
            index: position.parse::<usize>().unwrap_or(1).saturating_sub(1),
            offset: self.bash.option_offset,
        };
        let found = match explicit {
            [] => cursor.next(letters, &self.bash.arguments),
            _ => cursor.next(letters, explicit),
        };

        // A leading colon means that the script reports errors itself.
        let is_silent = letters.starts_with(':');
        let status = i32::from(matches!(found, Found::End));
        let (result, argument) = match found {
            Found::End => ('?', None),
            Found::Option(letter, argument) => (letter, argument),
            Found::Unknown(letter) if is_silent => ('?', Some(letter.to_string())),
            Found::MissingArgument(letter) if is_silent => (':', Some(letter.to_string())),
            Found::Unknown(letter) => {
                self.report_bad_option("illegal option", letter, context);
                ('?', None)
            }
            Found::MissingArgument(letter) => {
                self.report_bad_option("option requires an argument", letter, context);
                ('?', None)
            }
        };

        let mut expander = Expander::for_built_in(self, context);
        expander.assign_reference("OPTIND", &(cursor.index + 1).to_string())?;
        expander.shell.bash.option_offset = cursor.offset;
        match argument {
            Some(argument) => expander.assign_reference("OPTARG", &argument)?,
            None => expander.shell.unset("OPTARG", expander.context),
        }
        match expander.assign_reference(name, &result.to_string()) {
            // A read-only variable counts as a usage error.
            Err(halt @ Halt::Strict(_)) if status == 0 => {
                self.report_failure("", halt, context).map(|_| 2)
            }
            result => result.map(|()| status),
        }
    }

    fn report_bad_option(&self, problem: &str, letter: char, context: &mut ProgramContext) {
        if self.variable("OPTERR", context).as_deref() != Some("0") {
            context.print_error_line(&format!("{}: {problem} -- {letter}", self.script_name()));
        }
    }
}
